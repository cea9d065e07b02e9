import { EMPTY_DIGEST, range, VIEWS_PER_EPOCH, without } from "@bft/core";
import { historyItems } from "../../src/dashboard/history/history.js";
import { lineText } from "../../src/terminal/line.js";
import { idsIn, pattern } from "./claims.js";
import type { RandomRun } from "./random-run.js";
import { answerIn, Truth } from "./truth.js";
import { watched } from "./watched.js";

type HistoryClaim = readonly [pattern: string, holds: (truth: Truth, ...groups: string[]) => boolean];

const every = (ids: string, holds: (id: number) => boolean) => idsIn(ids).every(holds);
const hasAsked = (truth: Truth, words: RegExp) => truth.all("view-change-started").some(({ because }) => words.test(because));
const hasEntered = (truth: Truth, id: string, view: string) =>
  truth.all("view-entered").some((event) => event.view === Number(view) && event.primary === Number(id));

function isReason(truth: Truth, reason: string): boolean {
  if (reason.startsWith("a request timed out after ")) return hasAsked(truth, /^request \S+ was not executed within/);
  if (reason === "the new cluster had no leader") return hasAsked(truth, /^no leader was elected/);
  if (/^no leader .*was heard until the timeout$/.test(reason)) return hasAsked(truth, /^no leader was elected|has no leader$/);
  if (reason === "a liar asked for it") return truth.all("view-change-started").some(({ replica }) => truth.wasSetToLie(replica));
  const [, others] = /^(\d+) replicas had given up on the primary$/.exec(reason) ?? [];
  if (others !== undefined) return hasAsked(truth, new RegExp(`^${others} replicas ask for view`));
  if (reason.endsWith(" handed over before it stopped")) return hasAsked(truth, / hands over$| about to stop$/);
  const [, slow] = /^(replica \d+) sent no new-view within /.exec(reason) ?? [];
  const [, silent] = /^(.*) was not heard until the timeout$/.exec(reason) ?? [];
  if (slow !== undefined) return hasAsked(truth, new RegExp(`^no new-view from ${slow} `));
  if (silent !== undefined) return hasAsked(truth, new RegExp(`^no message from ${silent}`));
  return truth.all("view-change-started").some(({ because }) => because.startsWith(reason));
}

function hasCorrectTimeout(truth: Truth): boolean {
  const lied = ({ replica, at }: { replica: number; at: number }) =>
    truth.all("behaves").findLast((each) => each.replica === replica && each.at <= at)?.behaviour;
  return truth.all("sent").some((event) => event.statement.kind === "other" && !lied(event));
}

/** Whether a replica has proved the number before `truth`'s with a chain that ends at this one. */
function hasCommitted({ run, events, seq }: Truth, before: string): boolean {
  return +before === seq - 1 && new Truth(run, +before, events).executed.some(({ chain }) => chain?.at(-1)?.seq === seq);
}

const isLate = ({ executed }, id) => executed.find(({ replica }) => replica === id).at > executed[0].at + 1000;

/** The clauses after a request's name. `truth` is about its number. */
const CLAUSES: readonly HistoryClaim[] = [
  [
    "(?:executed )?by (?:all )?(\\d+) replicas?",
    (truth, count) => new Set(truth.executed.map(({ replica }) => replica).filter((id) => !isLate(truth, id))).size === +count,
  ],
  ["later by IDS", (truth, ids) => every(ids, (id) => isLate(truth, id))],
  ["executed", (truth) => truth.executed.some(({ replica }) => replica >= 0)],
  ["skipped|since its timestamp is a repeat", (truth) => truth.executed.some(({ requests }) => requests.length === 0)],
  ["although IDS lied", (truth, ids) => every(ids, (id) => truth.wasSetToLie(id))],
  ["after a timeout", hasCorrectTimeout],
  ["after [\\w ]+", (truth) => truth.executed.some(({ view }) => view > 0)],
  ["without IDS", (truth, ids) => every(ids, (id) => truth.hasCrashed(id))],
];

function isRequestTrue(truth: Truth, text: string): boolean {
  if (text.startsWith("a fork: "))
    return new Set(truth.executed.map(({ digest, requests }) => digest + JSON.stringify(requests))).size > 1;
  if (/ waits\b| no correct replica has executed it$/.test(text))
    return truth.executed.every(({ replica }) => truth.wasSetToLie(replica));
  const [first = "", ...clauses] = text.replace(/ in [\d.]+ m?s/, "").split(/, (?=[a-z])/);
  const [name = "", value] = first.replace(": the client accepted a wrong answer", "").split(" → ");
  const isAnswered =
    value === undefined || truth.all("answered").some((event) => event.seq === truth.seq && answerIn(event) === value);
  const isExecuted = name.endsWith("…") || truth.executed.some(({ digest }) => truth.isCalled(digest, name));
  return isAnswered && isExecuted && clauses.every((clause) => holds(CLAUSES, truth, clause));
}

function hasChanged(truth: Truth, from: string, to: string, what: string): boolean {
  const changes = truth.all("link-fault").filter(({ fault }) => (fault ?? "healed") === what);
  return every(from, (id) =>
    every(to, (other) => changes.some(({ replica, towards }) => replica === id && towards.includes(other))),
  );
}

/** All executions are empty, and so are all proposals, except those that came after the decision in a view of their own. */
function isEmptyAt({ run, events }: Truth, seq: number): boolean {
  const truth = new Truth(run, seq, events);
  const decidedAt = truth.executed[0]?.at ?? Number.POSITIVE_INFINITY;
  const views = truth.said.filter(({ at }) => at <= decidedAt).map(({ view }) => view);
  const proposals = truth.messages(0, null).filter(({ view }) => views.includes(view));
  return [...proposals, ...truth.executed].every(({ digest }) => digest === EMPTY_DIGEST);
}

const CLAIMS: readonly HistoryClaim[] = [
  [
    "SEQ (\\d+)  an empty proposal(?:, whose votes committed SEQ (\\d+))?",
    (truth, seq, before) =>
      isEmptyAt(truth, +seq) && (before === undefined || hasCommitted(new Truth(truth.run, +seq, truth.events), before)),
  ],
  ["\\w[\\w ]*s (\\d+ to \\d+)  empty proposals", (truth, numbers) => every(numbers, (seq) => isEmptyAt(truth, seq))],
  [
    "\\w[\\w ]*s (\\d+ to \\d+)  \\d+ operations, executed",
    (truth, numbers) => every(numbers, (number) => truth.all("executed").some(({ seq }) => seq === number)),
  ],
  [
    "A new epoch begins whenever a replica joins or leaves: \\w+ (\\d+) is \\w+ (\\d+) of epoch (\\d+)(?:, with \\w+ (\\d+))?\\.",
    (truth, view, own, epoch, id) =>
      +view === +epoch * VIEWS_PER_EPOCH + +own && (id === undefined || hasEntered(truth, id, view)),
  ],
  ["request  (.*) waits", (truth, operation) => truth.all("invoked").some(({ operations }) => operations.includes(operation))],
  ["SEQ (\\d+)  (.*)", ({ run, events }, seq, text) => isRequestTrue(new Truth(run, Number(seq), events), text)],
  ["IDS(?:, the \\w+,)? went down\\.", (truth, ids) => every(ids, (id) => truth.hasCrashed(id))],
  [
    "IDS came back\\.",
    (truth, ids) => every(ids, (id) => truth.all("started").filter(({ replica }) => replica === id).length > 1),
  ],
  ["IDS (?:was|were) paused\\.", (truth, ids) => every(ids, (id) => truth.hasSuffered(id, "pause"))],
  ["IDS continued\\.", (truth, ids) => every(ids, (id) => truth.hasSuffered(id, "resume"))],
  ["IDS (?:was|were) set to lie.*\\.", (truth, ids) => every(ids, (id) => truth.wasSetToLie(id))],
  [
    "IDS stopped lying\\.",
    (truth, ids) => every(ids, (id) => truth.all("behaves").some((each) => each.replica === id && each.behaviour === null)),
  ],
  [
    "The links from IDS to IDS(?:, and from IDS to IDS|(, and back,))? were (cut|healed)\\.",
    (truth, from, to, also, alsoTo, back, what) =>
      hasChanged(truth, from, to, what) &&
      (also === undefined || hasChanged(truth, also, alsoTo, what)) &&
      (back === undefined || hasChanged(truth, to, from, what)),
  ],
  [
    "Links between IDS were (cut|healed)\\.",
    (truth, ids, what) =>
      every(ids, (id) =>
        idsIn(ids).some((other) => hasChanged(truth, `${id}`, `${other}`, what) || hasChanged(truth, `${other}`, `${id}`, what)),
      ),
  ],
  [
    "Replica (\\d+) was cut off from the others\\.",
    (truth, id) => {
      const others = without(range(truth.run.replicas), +id).join(", ");
      return hasChanged(truth, id, others, "cut") && hasChanged(truth, others, id, "cut");
    },
  ],
  ["Link faults were removed\\.", (truth) => truth.all("link-fault").some(({ fault }) => fault === null)],
  [
    "IDS got proof that replica (\\d+) lied: it signed two conflicting \\S+ messages\\.",
    (truth, ids, liar) =>
      every(ids, (id) => truth.all("evidence").some(({ replica, accused }) => replica === id && accused === +liar)),
  ],
  [
    "IDS asked for \\w+ (\\d+): (.*)\\.",
    (truth, ids, view, reason) =>
      isReason(truth, reason) &&
      every(ids, (id) => truth.all("view-change-started").some((each) => each.replica === id && each.view === +view)),
  ],
  [
    "View change: (.*?)(?:, so (?:the lying )?primary (\\d+) was replaced)?\\. The replicas take turns, so replica (\\d+) became the primary of view (\\d+)\\.",
    (truth, reason, former, id, view) =>
      isReason(truth, reason) &&
      hasEntered(truth, id, view) &&
      (former === undefined || +former === (+view - 1) % truth.run.replicas) &&
      +id === +view % truth.run.replicas,
  ],
  [
    "[\\w ]+: (.*)\\. Replica (\\d+) (?:got a quorum of votes, and )?became the leader of \\w+ (\\d+)\\.",
    (truth, reason, id, view) => isReason(truth, reason) && hasEntered(truth, id, view),
  ],
  [
    "IDS timed out, because SEQ (\\d+) was not decided in time\\.(?: Then it was replica (\\d+)'s turn, as the \\w+ of \\w+ (\\d+)\\.)?",
    ({ run, events }, ids, seq, id, view) => {
      const truth = new Truth(run, Number(seq), events);
      const hasProposed = id === undefined || truth.messages(0, Number(view)).some(({ from }) => from === Number(id));
      return hasProposed && every(ids, (each) => truth.all("timer-fired").some(({ replica }) => replica === each));
    },
  ],
];

function holds(claims: readonly HistoryClaim[], truth: Truth, text: string): boolean {
  return claims.some(([known, isTrue]) => {
    const groups = pattern(`^${known}$`).exec(text)?.slice(1);
    return groups !== undefined && isTrue(truth, ...groups);
  });
}

export const isTrueItem = (truth: Truth, text: string) => holds(CLAIMS, truth, text);

/** Returns the items of the dashboard's history that are false, or that no claim knows. */
export function falseHistory(run: RandomRun): readonly string[] {
  const truth = new Truth(run, 0, run.events);
  const items = historyItems(watched(run.events, run.protocol, 1, { columns: 80, rows: 24 }), 100, 200);
  return items.map(({ sentences }) => sentences.map(lineText).join(" ")).filter((text) => !holds(CLAIMS, truth, text));
}
