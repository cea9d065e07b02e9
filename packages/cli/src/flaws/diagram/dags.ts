import { counted } from "@bft/basics/format";
import { type DagBlock, distinct, listed, without } from "@bft/core";
import { span } from "../../terminal/line.ts";
import type { LessonRun } from "./lesson-run.ts";
import { BLANK, briefList, type LessonStep, type StepCell, type StepDrawer, slots } from "./step.ts";

// The steps of a DAG protocol. Their "view" is the round of a leader's block, which the following rounds decide.

/** The blocks that one replica has, or else that any correct replica has. */
function blocksIn(run: LessonRun, round: number, holder?: number): readonly DagBlock[] {
  const holders = holder === undefined ? run.correct : [holder];
  const added = run.events.flatMap((each) => (each.kind === "block-added" && holders.includes(each.replica) ? each : []));
  return added.filter((each) => each.round === round);
}

export function leaderBlockIn(run: LessonRun, round: number): DagBlock | undefined {
  return blocksIn(run, round).find(({ isLeader }) => isLeader);
}

function authorsOf(blocks: readonly DagBlock[]): readonly number[] {
  return distinct(blocks.map(({ author }) => author));
}

/** The blocks of the next round that link to the leader's block. */
function votesFor(run: LessonRun, round: number): readonly DagBlock[] {
  const leader = leaderBlockIn(run, round);
  return blocksIn(run, round + 1).filter(({ links }) => leader !== undefined && links.includes(leader.block));
}

/** The blocks two rounds later that link to a quorum of votes. */
function certificatesFor(run: LessonRun, round: number, holder?: number): readonly DagBlock[] {
  const votes = votesFor(run, round);
  const votersIn = ({ links }: DagBlock) => authorsOf(votes.filter(({ block }) => links.includes(block)));
  return blocksIn(run, round + 2, holder).filter((block) => votersIn(block).length >= run.quorum);
}

/** A row with each replica's own block of a round. */
function roundOf(run: LessonRun, round: number, cellOf: (block: DagBlock) => StepCell, missing = BLANK): LessonStep {
  const cells = run.replicas.map((id): StepCell => {
    const block = blocksIn(run, round).find(({ author }) => author === id);
    if (block === undefined) return blocksIn(run, round + 1).some(({ author }) => author === id) ? missing : BLANK;
    const { words, detail } = cellOf(block);
    const deed = { gist: "block", verb: "make", object: `its block of round ${round}` };
    return { words: run.liars.includes(id) ? span(words.text, "lying") : words, detail, deed };
  });
  return { label: `round ${round}`, cells };
}

const PLAIN_BLOCK: StepCell = { words: span("a block", "dim") };

/** The digests of the batches that replicas execute first. A fork has two. */
function rivalsIn({ executions }: LessonRun): readonly string[] {
  return distinct(executions.map(({ digest }) => digest));
}

/** The round before the leader's, with the requests about whose order the replicas disagree. */
export const rivalBlocks: StepDrawer = (run, round) =>
  roundOf(run, round - 1, ({ digest }) =>
    rivalsIn(run).includes(digest) ? { words: span(`block with ${run.names.of(digest)}`) } : PLAIN_BLOCK,
  );

/** The blocks to which a path of links leads from this one. */
function historyOf(run: LessonRun, top: DagBlock): readonly DagBlock[] {
  const history = [top];
  for (let round = top.round - 1; round > 0; round--)
    history.push(...blocksIn(run, round).filter(({ block }) => history.some(({ links }) => links.includes(block))));
  return history;
}

/** `noun` is the protocol's word for the leader's block. */
export function leaderBlock(noun: string): StepDrawer {
  return (run, round) =>
    roundOf(run, round, (block) => {
      if (!block.isLeader) return PLAIN_BLOCK;
      const reached = rivalsIn(run).filter((rival) => historyOf(run, block).some(({ digest }) => digest === rival));
      const names = reached.map((digest) => run.names.of(digest)).sort();
      const detail = span(`reaches ${names.length === 1 ? "only " : ""}${listed(names)}`);
      return { words: span(noun, "strong"), detail: names.length === 0 ? undefined : detail };
    });
}

export const votingBlocks: StepDrawer = (run, round) =>
  roundOf(run, round + 1, ({ author }) => {
    const isVote = authorsOf(votesFor(run, round)).includes(author);
    return { words: isVote ? span("votes for it") : span("no vote", "dim") };
  });

export const certifyingBlocks: StepDrawer = (run, round) => {
  const certifiers = authorsOf(certificatesFor(run, round));
  const cellOf = ({ author }: DagBlock) => ({
    words: certifiers.includes(author) ? span("certificate") : span("no certificate", "dim"),
  });
  return roundOf(run, round + 2, cellOf, { words: span("jumps over it", "warn") });
};

function decisionOf(run: LessonRun, round: number, id: number) {
  const decisions = run.events.flatMap((each) => (each.kind === "leader-decided" ? each : []));
  return decisions.find((each) => each.replica === id && each.round === round);
}

/** Mysticeti commits a leader's block once it has a quorum of certificates. */
export const certificateCount: StepDrawer = (run, round) => {
  const cells = run.replicas.map((id): StepCell => {
    if (run.liars.includes(id)) return BLANK;
    const { length } = authorsOf(certificatesFor(run, round, id));
    const isCommitted = (decisionOf(run, round, id)?.block ?? null) !== null;
    const tone = isCommitted ? "good" : "warn";
    const words = span(`${slots(length, run.quorum)} ${isCommitted ? "enough" : "too few"}`, tone);
    return { words, detail: span(`${length} of ${run.quorum} needed`, tone) };
  });
  return { label: "commit?", cells };
};

/** Bullshark commits an anchor once it has f+1 votes. A replica reports which votes it has counted. */
export const anchorDecision: StepDrawer = (run, round) => {
  const needed = run.plan.faults + 1;
  const cells = run.replicas.map((id): StepCell => {
    const decision = decisionOf(run, round, id);
    if (decision === undefined) return BLANK;
    const { block, grounds } = decision;
    const voters = grounds?.counted.find(({ role }) => role === "vote")?.authors ?? [];
    const verb = block === null ? "skip" : "commit";
    const lacked = without(authorsOf(votesFor(run, round)), ...voters);
    const because = grounds === undefined ? "" : `, because ${grounds.because}`;
    return {
      words: span(`${slots(voters.length, needed)} ${verb}s it`, block === null ? "warn" : "good"),
      detail:
        block === null ? span(`misses ${counted(lacked.length, "vote")}`, "warn") : span(`from ${briefList(voters)}`, "dim"),
      deed: { gist: verb, verb, object: `this anchor${because}` },
    };
  });
  return { label: "commit?", needed, cells };
};

export const firstExecution: StepDrawer = (run) => {
  const cells = run.replicas.map((id): StepCell => {
    const executed = run.executions.find(({ replica }) => replica === id);
    return executed === undefined ? BLANK : { words: span(`${run.names.of(executed.digest)} first`, "badBar") };
  });
  return { label: "execute", cells };
};
