import {
  areAlike,
  distinct,
  epochOf,
  groupBy,
  isObject,
  jsonIn,
  type ProtocolMessage,
  stakeOf,
  VIEWS_PER_EPOCH,
  viewInEpoch,
} from "@bft/core";
import { hasCertificate, thresholdOf } from "../../recording/certificates.ts";
import type { Letter, MessageFields } from "../../recording/notes.ts";
import { NIL, type Saying } from "../../recording/reading.ts";
import type { TraceSlice } from "../../recording/trace-slice.ts";
import type { RuleCall } from "../evaluations.ts";
import { lastStepOf } from "../last-step.ts";
import { sendersOf } from "../names.ts";
import type { ReplicaObstacles } from "../obstacles.ts";

// What a replica in a dead end waits for. Its rules say that best. Without a tracer, its last vote has to do.

/** A message, with the `fields` that the rules see. */
export type ReadLetter = Letter & Saying & Readonly<{ fields: MessageFields }>;

/** Messages that agree in `fields`, of which a replica has too few. `has` and `needs` are amounts of stake. */
export interface ShortBallot extends Pick<Saying, "kind" | "view" | "seq" | "digest"> {
  readonly fields: MessageFields;
  readonly senders: readonly number[];
  readonly has: number;
  readonly needs: number;
  /** The statement that has asked, if that was in the last run of `advance`. */
  readonly call: RuleCall | null;
}

/** A replica waits for messages of one kind and view. It would be enough to complete one of the `ballots`. */
export interface ReplicaWait extends Pick<Saying, "kind" | "view"> {
  readonly replica: number;
  readonly ballots: readonly ShortBallot[];
  readonly isProposal: boolean;
}

/** All messages of the run that have a part in a decision. */
export function saidIn({ sayings }: TraceSlice): readonly ReadLetter[] {
  return [...sayings].map(([letter, saying]) => {
    const body = letter.signed.kind === "own" ? jsonIn((letter.signed.message as ProtocolMessage).body) : null;
    return { ...letter, ...saying, fields: { ...(isObject(body) && body), kind: saying.kind } };
  });
}

export function fits({ fields }: ReadLetter, wanted: Pick<ShortBallot, "fields">): boolean {
  return areAlike(Object.keys(wanted.fields), fields, wanted.fields);
}

/** The most telling wait comes first. */
export function waitsOf(
  slice: TraceSlice,
  said: readonly ReadLetter[],
  replica: number,
  { lacks, unformed }: ReplicaObstacles,
): readonly ReplicaWait[] {
  const current = slice.standingOf(replica);
  const ballotsIn = (calls: readonly RuleCall[]) => calls.flatMap((call) => askedIn(slice, said, replica, current, call) ?? []);
  const earlier = ballotsIn(unformed).filter(({ view, seq }) => (view ?? current) >= current && (seq ?? slice.seq) >= slice.seq);
  const asked = [...ballotsIn(lacks), ...earlier.map((each) => ({ ...each, call: null }))];
  const proposing = slice.protocol.words.phases[0]?.name;
  const hasVoted = slice.sentBy(replica).some(({ view, phase, digest }) => view === current && phase === 1 && digest !== NIL);
  const isOpen = ({ kind, view, has }: ShortBallot) =>
    kind === proposing ? has === 0 && view === current && !hasVoted && slice.leaderOf(view) !== replica : has > 0;
  const open = asked.filter(isOpen);
  const ballots = open.length > 0 ? open : lastVoteOf(slice, said, replica);
  const waits = [...groupBy(ballots, ({ kind, view }) => `${kind} ${view}`).values()].map((all): ReplicaWait => {
    const [{ kind, view }] = all;
    return { replica, kind, view, ballots: nearest(all), isProposal: kind === proposing };
  });
  const isPast = ({ view }: ReplicaWait) => Number((view ?? current) < current);
  const ownTick = ({ kind, view }: ReplicaWait) =>
    said.findLast((each) => each.from === replica && each.kind === kind && each.view === view)?.tick ?? 0;
  return waits.sort((a, b) => isPast(a) - isPast(b) || ownTick(b) - ownTick(a) || Number(b.isProposal) - Number(a.isProposal));
}

function askedIn(
  slice: TraceSlice,
  said: readonly ReadLetter[],
  replica: number,
  current: number,
  call: RuleCall,
): ShortBallot | null {
  const { reader, replicas, certificates, plan } = slice;
  if (call.shortage === undefined) return null;
  const { fields, seat, needs: size } = call.shortage;
  const { kind } = fields;
  const senders = call.shortage.senders().map((other) => (other - seat + replica + replicas) % replicas);
  const needs = typeof size === "number" ? size : (certificates.find(({ name }) => name === size)?.needs ?? 0);
  const has = stakeOf(plan, senders);
  if (typeof kind !== "string" || has >= needs) return null;
  const named = reader.viewIn(fields);
  // The rules can also hear all views, and pick the messages themselves.
  const views = distinct(senders.map((id) => said.findLast((each) => each.from === id && fits(each, { fields }))?.view ?? null));
  const common = typeof size === "number" && views.length === 1 ? (views[0] ?? null) : null;
  const view = named === null ? common : epochOf(current) * VIEWS_PER_EPOCH + viewInEpoch(named);
  // The rules can name a block by its hash alone, and the messages then tell its batch.
  const place = ["kind", "view", "seq", slice.protocol.words.view, slice.protocol.words.seq];
  const isNarrow = Object.keys(fields).some((field) => !place.includes(field));
  const digests = distinct(said.filter((each) => isNarrow && fits(each, { fields })).map(({ digest }) => digest));
  const digest = digests.length === 1 ? (digests[0] ?? null) : null;
  return { kind, view, seq: reader.seqIn(fields), digest, fields, senders, has, needs, call };
}

function lastVoteOf(slice: TraceSlice, said: readonly ReadLetter[], replica: number): readonly ShortBallot[] {
  const vote = lastStepOf(slice, replica);
  const own = said.find(({ signed }) => signed === vote?.signed);
  if (vote === undefined || own === undefined || !slice.isVote(vote) || hasCertificate(slice, vote, replica, slice.end))
    return [];
  const senders = sendersOf(slice.had(vote, replica, slice.end));
  const [has, needs] = [stakeOf(slice.plan, senders), thresholdOf(slice, vote)?.stake ?? 0];
  const same = slice.tallies.find(({ of }) => of === vote.kind)?.same;
  if (same === undefined || has >= needs || !senders.includes(replica) || vote.to.size < 2) return [];
  const fields = Object.fromEntries(["kind", ...same].map((field) => [field, own.fields[field]]));
  return [{ ...own, fields, senders, has, needs, call: null }];
}

/** For the same senders and batch, the ballot that needs least. A count of all votes comes last, if it adds any. */
function nearest(ballots: readonly ShortBallot[]): readonly ShortBallot[] {
  const keyOf = ({ senders, digest }: ShortBallot) => `${senders.toSorted()} ${digest}`;
  const isBroad = ({ call }: ShortBallot) => Number(call?.shortage?.isBroad === true);
  const byNeed = ballots.toSorted((a, b) => a.needs - b.needs || isBroad(a) - isBroad(b));
  const all = [...groupBy(byNeed, keyOf).values()].map(([first]) => first);
  const isImplied = (one: ShortBallot) =>
    one.digest === null && all.some(({ digest, senders }) => digest !== null && one.senders.every((id) => senders.includes(id)));
  const isOfAll = ({ digest }: ShortBallot) => Number(digest === null);
  return all
    .filter((each) => !isImplied(each))
    .sort((a, b) => isOfAll(a) - isOfAll(b) || b.has - a.has || Math.min(...a.senders) - Math.min(...b.senders));
}
