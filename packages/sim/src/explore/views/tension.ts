import { getOrCreate } from "@bft/core";
import type { ActorState } from "./actor.js";
import { Certificate, type Envelope, partsIn } from "./envelopes.js";
import type { Situation } from "./scene.js";
import type { Setting } from "./setting.js";

/** How close a situation is to a fork. Situations with the same `name` share the time that `weight` gives them. */
export interface Tension {
  readonly name: string;
  readonly weight: number;
  /** A batch seems to be decided, but another one has got enough votes in a later view. */
  readonly isOverruled: boolean;
}

/** What a vote is for. Votes with the same `key` count together. */
type Ballot = Readonly<{ key: string; kind: string; view: number; seq: number; batch: string; needed: number }>;

/** Only the latest changes of the value count. */
const HISTORY_MAX = 3;

/**
 * A fork needs enough votes for two batches with one number. So situations are told apart by the order in which batches
 * got enough votes, if the liars add theirs, and by whether a replica has executed more than the others.
 */
export function tensionOf(situation: Situation): Tension {
  const { cast, actors } = situation;
  const states = cast.correct.map((id) => actors[id] as ActorState);
  const decided = Math.min(...states.map(({ executed }) => executed.length));
  const ahead = states.flatMap(({ executed }) => executed[decided]?.digest ?? []);
  const isOpen = ({ seq }: Ballot) => seq > decided || seq === 0;
  const { begun, full } = ballotsIn(situation);
  const ballots = full.filter(isOpen);
  const next = ballots.filter(({ seq }) => seq <= decided + 1);
  const batches = [...new Set(next.map(({ batch }) => batch))];
  const [executed] = ahead;
  const isOverruled = next.some((ballot) => overrules(ballot, ballots, executed, cast.setting.module.phases?.[2]));
  const isContested = batches.length > 1;
  if (decided > 0 || ahead.length > 1)
    return { name: `${Math.min(decided, 2)} ${Math.min(ahead.length, 2)} ${isContested}`, weight: 0.25, isOverruled };
  // For each time that the votes have turned to another batch: the last phase that it has reached then.
  const turns: Ballot[] = [];
  const phaseOf = ({ kind }: Ballot) => cast.setting.module.phases?.indexOf(kind) ?? 0;
  for (const ballot of next) {
    const last = turns.at(-1);
    if (last?.batch !== ballot.batch) turns.push(ballot);
    else if (phaseOf(ballot) > phaseOf(last)) turns[turns.length - 1] = ballot;
  }
  const history = turns.slice(-HISTORY_MAX).map(({ kind, batch }) => `${kind}${Math.min(batches.indexOf(batch), 2)}`);
  // In a chain, it also matters how many blocks follow, and whether some of them are rivals.
  const later = ballots.filter(({ seq }) => seq > decided + 1);
  const following = new Set(later.map(({ seq }) => seq)).size;
  const hasRivals = new Set(later.map(({ key }) => key)).size > following;
  // The fewer replicas can prove an executed batch, the more easily it is lost.
  const knowing = executed === undefined ? null : states.filter((state) => canProve(state, executed, decided)).length;
  // A batch that has too few votes can still come back in a view change.
  const isRival = (ballot: Ballot) => isOpen(ballot) && ballot.seq <= decided + 1 && ballot.batch !== batches[0];
  const hasDissent = batches.length === 1 && begun.some(isRival);
  const factors = [
    isContested ? 2 : 1,
    hasDissent ? 1.5 : 1,
    batches.length > 2 ? 0.2 : 1,
    knowing === null ? 1 : 4 / (1 + knowing),
    isOverruled ? 32 : 1,
  ];
  const name = [knowing, ...history, hasDissent, Math.min(following, 3), hasRivals, isOverruled].join(" ");
  return { name, weight: factors.reduce((a, b) => a * b), isOverruled };
}

/** @param lastPhase the second kind of votes, if there is one. Enough of those decide a batch. */
function overrules(ballot: Ballot, all: readonly Ballot[], executed?: string, lastPhase?: string): boolean {
  const isBeaten = ({ seq, batch, view }: Ballot) => seq === ballot.seq && batch !== ballot.batch && view < ballot.view;
  if (all.some((other) => other.kind === lastPhase && isBeaten(other))) return true;
  const decisive = all.findLast(({ seq, batch }) => seq === ballot.seq && batch === executed);
  return decisive !== undefined && isBeaten(decisive);
}

/** Whether a replica that has not executed the batch remembers a certificate for it. */
function canProve({ memory, executed }: ActorState, digest: string, decided: number): boolean {
  return (
    executed.length === decided &&
    partsIn([...memory.values()]).some((part) => part instanceof Certificate && part["digest"] === digest)
  );
}

/** The ballots that have `begun` have a vote. The `full` ones are in the order in which they got enough votes. */
function ballotsIn({ cast: { setting, liars, correct }, log }: Situation): Record<"begun" | "full", readonly Ballot[]> {
  const voters = new Map<string, Set<number>>();
  const begun: Ballot[] = [];
  const full: Ballot[] = [];
  for (const { envelope, author } of log) {
    const ballot = correct.includes(author) ? ballotOf(setting, envelope) : null;
    if (ballot === null) continue;
    const known = getOrCreate(voters, ballot.key, () => new Set<number>());
    if (known.size === 0) begun.push(ballot);
    if (!known.has(author) && known.add(author).size === Math.max(1, ballot.needed - liars.length)) full.push(ballot);
  }
  return { begun, full };
}

const ballots = new WeakMap<Envelope, Ballot | null>();

/** Null unless the envelope is a vote for a batch or a block. */
function ballotOf({ tallies, module, quorum }: Setting, envelope: Envelope): Ballot | null {
  const known = ballots.get(envelope);
  if (known !== undefined) return known;
  const { message, view } = envelope;
  const { kind } = message;
  const tally = tallies.filter(({ of }) => of === kind).sort((a, b) => a.needed - b.needed)[0];
  const isVote = tally !== undefined || (module.phases?.indexOf(kind) ?? 0) > 0;
  const names = (tally?.same ?? ["digest"]).map((field) => message[field]).filter((value) => typeof value === "string");
  const seq = Number(envelope.seq ?? 0);
  const batch = String("digest" in message ? message["digest"] : names);
  const key = `${kind} ${view} ${seq} ${names}`;
  const ballot = isVote && names.length > 0 ? { key, kind, view, seq, batch, needed: tally?.needed ?? quorum } : null;
  ballots.set(envelope, ballot);
  return ballot;
}
