import { mostFaulty } from "@bft/core";
import type { Tuning } from "../../tuning/table.ts";
import { batchAt, type Count } from "./ballots.ts";
import { leaderIn, type Snapshot } from "./cluster.ts";
import { type Ballot, Certificate, partsIn, textOf } from "./envelopes.ts";
import type { NodeState } from "./node-state.ts";

/** How close a snapshot is to a fork. Snapshots with the same `name` share the time that `weight` gives them. */
export interface ForkScore {
  readonly name: string;
  readonly weight: number;
}

/** Only the latest changes of the value count. */
const HISTORY_MAX = 3;

/**
 * A fork needs enough votes for two batches with one number. So snapshots are told apart by the order in which batches
 * got enough votes, if the liars add theirs, and by whether a replica has executed more than the others.
 */
export function scoreOf(snapshot: Snapshot, count: Count, weights: Tuning["score"]): ForkScore {
  const { roles, nodes } = snapshot;
  const { phases = [] } = roles.setting.module;
  const states = roles.correct.map((id) => nodes[id] as NodeState);
  const decided = Math.min(...states.map(({ executed }) => executed.length));
  const ahead = states.flatMap(({ executed }) => executed[decided]?.digest ?? []);
  const isOpen = ({ seq }: Ballot) => seq > decided || seq === 0;
  const isNext = (ballot: Ballot) => isOpen(ballot) && ballot.seq <= decided + 1;
  const { begun, full, decidable, hasDoubleVote } = count;
  // Until a batch has enough votes, single ones count.
  const isWeak = !full.some(isNext);
  const next = (isWeak ? begun : full).filter(isNext);
  const batches = [...new Set(next.map(({ batch }) => batch))];
  const [executed] = ahead;
  const decisive = next.findLast(({ batch }) => batch === executed);
  // In a chain, this can be harmless, because a later block can return to an earlier branch.
  const undermining = next.filter((ballot) => decisive !== undefined && beats(ballot, decisive));
  // Enough votes of the second kind decide a batch.
  const isOverruled = !isWeak && next.some((ballot) => next.some((other) => other.kind === phases[2] && beats(ballot, other)));
  // A correct replica has voted twice, or a rival of a batch that seems decided has got enough votes in a later view.
  const isSuspicious = hasDoubleVote || isOverruled || undermining.some((ballot) => ballot === full.at(-1));
  const against = executed === undefined ? 0 : quorumsAgainst(full, decided + 1, executed);
  const undermined = Math.min(HISTORY_MAX, Math.max(against, Math.sign(undermining.length)));
  const isContested = batches.length > 1;
  if (decided !== roles.setting.decidedBefore || ahead.length > Math.max(1, mostFaulty(roles.setting.plan))) {
    const name = [Math.min(decided, 2), Math.min(ahead.length, 2), isContested, isSuspicious, undermined].join(" ");
    return { name, weight: isSuspicious || undermined > 0 ? weights.settledButSuspicious : weights.settled };
  }
  const history = turnsIn(next, phases).map(({ kind, batch }) => `${kind}${Math.min(batches.indexOf(batch), 2)}`);
  // In a chain, it also matters how many blocks follow, and whether some of them are rivals.
  const later = full.filter(({ seq }) => seq > decided + 1);
  const following = new Set(later.map(({ seq }) => seq)).size;
  const hasRivals = new Set(later.map(({ key }) => key)).size > following;
  // An executed batch is more easily lost if few of the others can prove it, and if many remember its rivals.
  const nothing = roles.setting.batches.at(-1)?.digest;
  const others = executed === undefined ? [] : states.filter((state) => state.executed.length === decided);
  const knowing = executed === undefined ? null : others.filter((state) => canProve(state, executed, nothing)).length;
  const doubting = others.filter((state) => batches.some((batch) => batch !== executed && remembers(state, batch))).length;
  // A batch that has too few votes can still come back in a view change.
  const hasDissent = batches.length === 1 && begun.some((ballot) => isNext(ballot) && ballot.batch !== batches[0]);
  // Safety rests on the replicas that carry a possible decision into later views.
  const possible = decidable.find(isNext);
  const unaware = possible && states.filter((state) => isUnawareOf(possible, state, decided)).length;
  const isSkipping = possible !== undefined && executed === undefined && states.some(({ view }) => view < possible.view);
  const secrecy = executed === undefined ? secrecyOf(snapshot, full.at(-1)) : 0;
  // A liar can propose a rival once a batch is executed.
  const isLiarsTurn = executed !== undefined && roles.liars.includes(leaderIn(snapshot));
  const factors = [
    isContested ? weights.contested : 1,
    !isWeak && executed === undefined ? weights.undecided : 1,
    hasDissent ? weights.dissent : 1,
    isWeak && isContested ? weights.weaklyContested : 1,
    batches.length > 2 ? weights.crowded : 1,
    knowing === null ? 1 : ((1 + doubting) / (1 + knowing)) ** weights.doubt,
    weights.undermined ** undermined,
    isLiarsTurn ? weights.liarsTurn : 1,
    isSuspicious ? weights.suspicious : 1,
    (roles.restarts === true ? weights.secrecy : 1) ** secrecy,
    isSkipping ? weights.skipping : 1,
    weights.unaware ** Math.min(HISTORY_MAX, unaware ?? 0),
  ];
  const name = [
    leftoversIn(snapshot),
    knowing,
    doubting,
    ...history,
    isWeak,
    hasDissent,
    Math.min(following, 3),
    hasRivals,
    undermined,
    isLiarsTurn,
    isSuspicious,
    unaware,
    isSkipping,
    secrecy,
  ].join(" ");
  return { name, weight: factors.reduce((a, b) => a * b) };
}

/** The latest view of the heights before the one in dispute. Liars can reuse what was signed in those views. */
export function leftoversIn({ roles: { setting, correct }, log }: Snapshot): number {
  if (setting.decidedBefore === 0) return 0;
  const earlier = log.filter(({ author, envelope }) => envelope.seq === setting.decidedBefore && correct.includes(author));
  return Math.min(HISTORY_MAX, Math.max(0, ...earlier.map(({ envelope }) => envelope.view)));
}

/**
 * 0 unless the next leader alone can prove this quorum. That leader can build on the quorum, while the others report
 * that there was none. The result then grows with the replicas that have left the quorum's view.
 */
function secrecyOf(snapshot: Snapshot, quorum: Ballot | undefined): number {
  if (quorum === undefined) return 0;
  const { roles, nodes } = snapshot;
  const nothing = roles.setting.batches.at(-1)?.digest;
  const holders = roles.correct.filter((id) => canProve(nodes[id] as NodeState, quorum.batch, nothing));
  if (holders.length !== 1 || holders[0] !== leaderIn(snapshot)) return 0;
  return Math.min(HISTORY_MAX, roles.correct.filter((id) => (nodes[id] as NodeState).view > quorum.view).length);
}

/** Whether the replica has left the ballot's view without executing or remembering its batch. */
export function isUnawareOf({ view, batch }: Ballot, state: NodeState, decided: number): boolean {
  return state.view > view && state.executed.length === decided && !remembers(state, batch);
}

/** How many ballots have had enough votes for another batch at `seq`, in views after the last one for this batch. */
function quorumsAgainst(full: readonly Ballot[], seq: number, batch: string): number {
  const since = full.findLast((ballot) => batchAt(ballot, seq) === batch)?.view ?? Number.POSITIVE_INFINITY;
  return full.filter((ballot) => ballot.view > since && (batchAt(ballot, seq) ?? batch) !== batch).length;
}

function beats(ballot: Ballot, other: Ballot): boolean {
  return ballot.seq === other.seq && ballot.batch !== other.batch && ballot.view > other.view;
}

/** For the latest times that the votes have turned to another batch: the last phase that it has reached then. */
function turnsIn(ballots: readonly Ballot[], phases: readonly string[]): readonly Ballot[] {
  const turns: Ballot[] = [];
  for (const ballot of ballots) {
    const last = turns.at(-1);
    if (last?.batch !== ballot.batch) turns.push(ballot);
    else if (phases.indexOf(ballot.kind) > phases.indexOf(last.kind)) turns[turns.length - 1] = ballot;
  }
  return turns.slice(-HISTORY_MAX);
}

function canProve({ memory }: NodeState, digest: string, nothing?: string): boolean {
  const names = (certificate: Certificate) => (certificate["digest"] === null ? nothing : certificate["digest"]) === digest;
  return partsIn([...memory.values()]).some((part) => part instanceof Certificate && names(part));
}

/** The certificates that `bft` keeps for a file bind no replica. Their fields have a space in the name. */
function remembers({ memory }: NodeState, digest: string): boolean {
  for (const fields of memory.values())
    for (const field in fields) if (!field.includes(" ") && textOf(fields[field]).includes(digest)) return true;
  return false;
}
