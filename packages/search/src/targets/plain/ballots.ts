import { getOrCreate, isObject, stakeIn, stakeOf, stakeOfOne } from "@bft/core";
import type { Snapshot } from "./cluster.ts";
import { type Ballot, type Envelope, type Fields, partsIn } from "./envelopes.ts";
import type { Setting } from "./setting.ts";

/** The votes of the correct replicas in a run. Liars are assumed to vote for everything. */
export interface Count {
  /** The ballots that have a vote. */
  readonly begun: readonly Ballot[];
  /** In the order in which they got enough votes. */
  readonly full: readonly Ballot[];
  /** The full ballots of the last phase that have enough votes for the largest certificate of their kind. */
  readonly decidable: readonly Ballot[];
  /** Whether a correct replica has voted for two batches in one phase of one view. */
  readonly hasDoubleVote: boolean;
}

export function countOf({ roles: { setting, liars, correct }, log }: Pick<Snapshot, "roles" | "log">): Count {
  const proposal = setting.module.phases?.[0];
  const voters = new Map<string, Set<number>>();
  /** For each phase of each view and number, the voters of all its ballots. */
  const turnouts = new Map<string, Set<number>>();
  const ledCorrectly = new Set<number>();
  const [begun, full]: [Ballot[], Ballot[]] = [[], []];
  const lying = stakeIn(setting.plan, liars, Number);
  let hasDoubleVote = false;
  for (const { envelope, author } of log) {
    if (!correct.includes(author)) continue;
    if (envelope.message.kind === proposal) ledCorrectly.add(envelope.view);
    const ballot = ballotOf(setting, envelope);
    if (ballot === null) continue;
    const known = getOrCreate(voters, ballot.key, () => new Set<number>());
    if (known.has(author)) continue;
    const turnout = getOrCreate(turnouts, ballot.phase, () => new Set<number>());
    const lies = ballot.isForBackups && !ledCorrectly.has(ballot.view) ? Math.max(0, lying - 1) : lying;
    hasDoubleVote ||= turnout.has(author);
    turnout.add(author);
    if (known.add(author).size === 1) begun.push(ballot);
    const surplus = stakeOf(setting.plan, known) - Math.max(1, ballot.needed - lies);
    if (surplus >= 0 && surplus < stakeOfOne(setting.plan, author)) full.push(ballot);
  }
  const decidable = full.filter(({ kind, key }) => {
    const stake = lying + stakeOf(setting.plan, voters.get(key) ?? []);
    return kind === setting.phases.at(-1) && setting.tallies.every(({ of, needed }) => of !== kind || stake >= needed);
  });
  return { begun, full, decidable, hasDoubleVote };
}

/** Null unless the envelope is a vote for a batch or a block. */
export function ballotOf(setting: Setting, envelope: Envelope): Ballot | null {
  if (envelope.ballot === undefined) envelope.ballot = newBallot(setting, envelope);
  return envelope.ballot;
}

/** The batch that this ballot supports for this number, with its own block or an earlier one of its chain. */
export function batchAt({ seq, batch, ancestors }: Ballot, number: number): string | undefined {
  return number === seq ? batch : ancestors[number - 1];
}

function newBallot(setting: Setting, envelope: Envelope): Ballot | null {
  const { tallies, module, quorum, batches } = setting;
  const { message, view } = envelope;
  const { kind } = message;
  const tally = tallies.filter(({ of }) => of === kind).sort((a, b) => a.needed - b.needed)[0];
  const isVote = tally !== undefined || (module.phases?.indexOf(kind) ?? 0) > 0;
  const names = (tally?.same ?? ["digest"]).map((field) => message[field]).filter((value) => typeof value === "string");
  if (!isVote || names.length === 0) return null;
  const seq = Number(envelope.seq ?? 0);
  // A block without a digest executes the empty batch.
  const batch = String("digest" in message ? (message["digest"] ?? batches.at(-1)?.digest) : names);
  const phase = `${kind} ${view} ${seq}`;
  const rule = { needed: tally?.needed ?? quorum, isForBackups: (module.certificates?.[tally?.name ?? ""]?.fewer ?? 0) > 0 };
  return { key: `${phase} ${names}`, phase, message, kind, view, seq, batch, ancestors: ancestorsOf(setting, message), ...rule };
}

/** A block names the hash of its parent, or its own id is a hash of fields that include the parent's certificate. */
function ancestorsOf(setting: Setting, block: Fields): (string | undefined)[] {
  const { hashed, seqField, batches } = setting;
  const headers = Object.values(block).map((value) => typeof value === "string" && hashed.get(value));
  const seq = Number(block[seqField]) - 1;
  const isParent = (part: unknown): part is Fields => isObject(part) && part[seqField] === seq && "digest" in part;
  const parent = [...partsIn(headers), ...headers].find(isParent);
  if (parent === undefined) return [];
  const ancestors = ancestorsOf(setting, parent);
  ancestors[seq - 1] = String(parent["digest"] ?? batches.at(-1)?.digest);
  return ancestors;
}
