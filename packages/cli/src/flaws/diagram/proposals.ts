import { counted, plural } from "@bft/basics/format";
import { distinct, isObject } from "@bft/core";
import { certificatesIn } from "@bft/counterexamples";
import { span } from "../../terminal/line.ts";
import { digestIn, type LessonRun, NEVER, type SentMessage } from "./lesson-run.ts";
import { BLANK, briefList, DOWN, type StepCell, type StepDrawer } from "./step.ts";

// The steps in which a view begins: the reports to its leader, and what the leader makes of them.

interface ProposalOptions {
  readonly label?: string;
  /** If true, a cell says that its replica votes, and not only that it gets the proposal. */
  readonly showsVotes?: boolean;
  /** The field in which a replica remembers its lock. */
  readonly lock?: string | undefined;
}

/** The leader proposes, and each other replica follows it, refuses, or misses the proposal. */
export function proposal({ label = "proposal", showsVotes = true, lock }: ProposalOptions = {}): StepDrawer {
  return (run, view) => {
    const proposals = run.proposalsIn(view);
    const tick = (proposals[0] ?? run.sentIn(view).at(-1))?.tick ?? NEVER;
    const cells = run.replicas.map((id) => {
      if (run.index.isDown(id, tick)) return DOWN;
      if (id === run.leaderOf(view)) return proposerCell(run, view, id);
      if (run.liars.includes(id) || run.hasExecutedBefore(id, view) || proposals.length === 0) return BLANK;
      return receiverCell(run, view, id, { showsVotes, lock });
    });
    return { label, phase: 0, cells };
  };
}

function proposerCell(run: LessonRun, view: number, leader: number): StepCell {
  const proposals = run.proposalsIn(view);
  const name = run.names.ofAll(proposals.map(({ digest }) => digest));
  const tone = run.liars.includes(leader) ? "lying" : proposals.length === 0 ? "warn" : "strong";
  const words = span(proposals.length === 0 ? "no proposal" : `proposes ${name}`, tone);
  const detail = hasRivalReports(run, view) ? span("either is valid", "warn") : undefined;
  return { words, detail, deed: { gist: proposals.length === 0 ? "" : name, verb: "propose", object: name } };
}

function receiverCell(run: LessonRun, view: number, id: number, { showsVotes, lock }: ProposalOptions): StepCell {
  const proposals = run.proposalsIn(view);
  const vote = run.sentIn(view).find(({ from, phase }) => from === id && phase === 1);
  const followed = proposals.find(({ digest }) => digest === vote?.digest);
  if (followed !== undefined) {
    const name = run.names.of(followed.digest);
    const words = span(`${showsVotes ? "votes for" : "gets"} ${name}`);
    return { words, deed: { gist: `votes for ${name}`, verb: "vote", object: `for ${name}` } };
  }
  const refused = proposals.find(({ taken }) => taken.has(id) && (taken.get(id) ?? NEVER) <= run.leaves(id, view));
  if (refused === undefined) {
    const isLost = proposals.some(({ lost }) => lost.has(id));
    return isLost ? { words: span("message lost", "warn") } : BLANK;
  }
  const name = run.names.of(refused.digest);
  const locked = lock === undefined ? null : run.remembered(id, lock, refused.taken.get(id) ?? 0);
  const rival = reportedInNewView(run, view).find(({ digest }) => digest !== refused.digest);
  const because = rival === undefined ? "" : `, because the new-view reports ${run.names.of(rival.digest)}`;
  return {
    words: span(`refuses ${name}`, "warn"),
    detail: locked === null ? undefined : span(`locked on ${run.names.of(locked)}`, "warn"),
    deed: { gist: `refuses ${name}`, verb: "refuse", object: `to vote for ${name}${because}` },
  };
}

/** The words for each field in which a report can name a batch. The strongest evidence comes first. */
const EVIDENCE = {
  proofs: { beforeBatch: "reports", beforeView: "as of" },
  lock: { beforeBatch: "locked on", beforeView: "since" },
  certified: { beforeBatch: "certificate for", beforeView: "made in" },
  voted: { beforeBatch: "voted for", beforeView: "in" },
};

/** Each replica tells the new leader what it knows. A report is late if the leader has already spoken. */
export function reports(kind: string, label = kind): StepDrawer {
  return (run, view) => {
    const leader = run.leaderOf(view) ?? -1;
    const sent = run.sentIn(view);
    const opening = sent.find((each) => each.from === leader && each.kind !== kind)?.tick ?? NEVER;
    const isInTime = (report: SentMessage) => run.liars.includes(leader) || run.arrival(report, leader) <= opening;
    const chosen = run.replicas.map((id) => {
      const own = sent.filter((each) => each.from === id && each.kind === kind);
      return own.findLast(isInTime) ?? own[0];
    });
    // It doesn't matter when an empty report arrives.
    const late = chosen.filter((report) => report !== undefined && !isInTime(report) && evidenceIn(run, report) !== null);
    const cells = chosen.map((report) => {
      if (report === undefined) return BLANK;
      const cell = reportCell(run, view, report);
      return late.includes(report) ? { ...cell, detail: span(`${run.quorum + 1}th, too late`, "warn") } : cell;
    });
    return { label, remark: late.length > 0 ? `first ${run.quorum} count` : undefined, cells };
  };
}

function reportCell(run: LessonRun, view: number, report: SentMessage): StepCell {
  const evidence = evidenceIn(run, report);
  const isLie = run.liars.includes(report.from);
  const text = evidence?.text ?? "empty report";
  const detail = evidence?.age ?? (hasVotedInVain(run, view, report) ? "too few votes" : undefined);
  return {
    words: span(text, isLie ? "lying" : "plain"),
    detail: detail === undefined ? undefined : span(detail, isLie ? "lying" : "dim"),
    deed: { gist: text, verb: "report", object: `${run.names.of(evidence?.digest ?? null)} in the ${report.kind}` },
  };
}

/** A replica of PBFT reports a request only if it has had enough prepares, and so has gone on to commit or execute. */
function hasVotedInVain(run: LessonRun, view: number, { from, kind }: SentMessage): boolean {
  const earlier = run.sentIn(view - 1).filter((each) => each.from === from);
  const hasGoneOn = earlier.some((each) => each.kind === "commit") || run.hasExecutedBefore(from, view);
  return kind === "view-change" && run.correct.includes(from) && earlier.some((each) => each.kind === "prepare") && !hasGoneOn;
}

/** The batch that a report names, and the view from which its evidence is. */
type Evidence = Readonly<{ digest: string; view: number | null; text: string; age: string }>;

/** Null for an empty report. */
function evidenceIn(run: LessonRun, { details }: SentMessage): Evidence | null {
  for (const [field, { beforeBatch, beforeView }] of Object.entries(EVIDENCE)) {
    const value = details[field];
    const digest = digestIn(value);
    if (digest === null) continue;
    const fields = certificatesIn(value)[0]?.fields ?? value;
    const view = isObject(fields) ? run.viewIn(fields) : null;
    const age = `${beforeView} ${run.protocol.words.view} ${view}`;
    return { digest, view, text: `${beforeBatch} ${run.names.of(digest)}`, age };
  }
  return null;
}

function newViewIn(run: LessonRun, view: number) {
  const message = run.sentIn(view).find(({ kind }) => kind === "new-view");
  const [changes] = certificatesIn(message?.details);
  return message && changes && { message, ...changes };
}

/** The batches that the view-changes in PBFT's new-view report, once for each report. */
function reportedInNewView(run: LessonRun, view: number): readonly Evidence[] {
  const { kind, signers = [] } = newViewIn(run, view) ?? {};
  const included = run.sentIn(view).filter((each) => each.kind === kind && signers.includes(each.from));
  return included.flatMap((each) => evidenceIn(run, each) ?? []);
}

/** Reports are proofs, and no votes. So if two from the same view disagree, their numbers don't matter. */
function hasRivalReports(run: LessonRun, view: number): boolean {
  const reported = reportedInNewView(run, view);
  const isOneView = distinct(reported.map((each) => each.view)).length === 1;
  return isOneView && distinct(reported.map(({ digest }) => digest)).length > 1;
}

function timesText(count: number): string {
  return ["once", "twice"][count - 1] ?? `${count} times`;
}

/** PBFT's new primary passes the view-changes on, so that each backup can check its proposal. */
export const newView: StepDrawer = (run, view) => {
  const { message, signers = [] } = newViewIn(run, view) ?? {};
  const reported = reportedInNewView(run, view);
  const cells = run.replicas.map((id): StepCell => {
    if (message === undefined || (id !== message.from && !message.taken.has(id))) return BLANK;
    if (id !== message.from) {
      const name = run.names.ofAll(reported.map(({ digest }) => digest));
      return { words: span(`sees ${name}`), detail: span(`reported ${timesText(reported.length)}`, "dim") };
    }
    const tone = run.liars.includes(id) ? "lying" : "plain";
    return { words: span(`sends ${counted(signers.length, "report")}`, tone), detail: span(`from ${briefList(signers)}`, tone) };
  });
  return { label: "new-view", cells };
};

/** A liar tells replicas that a batch is decided, with or without the votes that prove it. */
export function announcement(kind: string, label = kind): StepDrawer {
  return (run) => {
    const told = run.messages.filter((each) => each.kind === kind && run.liars.includes(each.from));
    const batchOf = ({ details }: SentMessage) => digestIn(details["batch"]);
    const [proof] = told.flatMap(({ details }) => certificatesIn(details));
    const evidence = proof === undefined ? "with no votes" : `with ${proof.signers.length} ${plural(proof.kind)}`;
    const cells = run.replicas.map((id): StepCell => {
      if (told.some(({ from }) => from === id))
        return { words: span(`announces ${run.names.ofAll(told.map(batchOf))}`, "lying"), detail: span(evidence, "lying") };
      const message = told.find((each) => each.taken.has(id) || run.index.refusal(each, id) !== null);
      if (message === undefined) return BLANK;
      const name = run.names.of(batchOf(message));
      const verb = message.taken.has(id) ? "believe" : "refuse";
      return { words: span(`${verb}s ${name}`), deed: { gist: verb, verb, object: `a "${kind}" message ${evidence}` } };
    });
    return { label, cells };
  };
}
