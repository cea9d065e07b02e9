import { ascending, isObject } from "../../collections.js";
import { isNatural } from "../../ids.js";
import type { SlotStatus } from "../../machine.js";
import { Batch, EMPTY_DIGEST, slotOf } from "../../replication/batch.js";
import type { Protocol } from "../interface.js";
import { type Fields, isDigest } from "../json.js";
import type { Executed, HostState } from "./state.js";
import { Certified } from "./values.js";

export type Phases = Pick<Protocol, "phases" | "words" | "certificates">;
type Topic = Readonly<{ seq: number; view: number; digest: string }>;

/**
 * Returns null for a vote for nil, and if the fields do not tell what the message is about.
 * A vote with a `digest` of null is for nil if the protocol has two kinds of votes. Any other `digest` of null means an empty batch.
 */
export function topicOf({ words = {}, phases = [] }: Phases, kind: string, fields: Fields): Topic | null {
  if (!phases.includes(kind)) return null;
  const isNil = fields["digest"] === null && phases.length > 2 && kind !== phases[0];
  const digest = fields["digest"] === null && !isNil ? EMPTY_DIGEST : fields["digest"];
  const [seq, view] = [fields[words.seq ?? "seq"], fields[words.view ?? "view"]];
  return isNatural(seq) && isNatural(view) && isDigest(digest) ? { seq, view, digest } : null;
}

/** A proposal or vote, or all votes of a certificate. */
export interface Said {
  readonly kind: string;
  readonly topic: Topic;
  readonly by: readonly number[];
  readonly batch: unknown;
}

/** Searches only the message and its certificates, because a liar can put anything into other fields. */
export function* saidIn(own: Phases, message: Fields, by: number): Iterable<Said> {
  const kind = typeof message["kind"] === "string" ? message["kind"] : "";
  const topic = topicOf(own, kind, message);
  if (topic !== null) yield { kind, topic, by: [by], batch: message["batch"] };
  for (const name of Object.keys(own.certificates ?? {})) yield* provenBy(own, message[name]);
}

function* provenBy(own: Phases, certificate: unknown): Iterable<Said> {
  const votes = certificate instanceof Certified ? certificate.votes : [];
  const kind = String(votes[0]?.message.kind);
  const topic = topicOf(own, kind, certificate as Certified);
  if (topic !== null) yield { kind, topic, by: votes.map(({ from }) => from), batch: null };
}

/** Finds messages and certificates in the protocol's memory, or in the proof of a decision. */
export function* saidAmong(own: Phases, values: readonly unknown[], by: number): Iterable<Said> {
  for (const value of values) {
    if (typeof value !== "object") continue;
    yield* provenBy(own, value);
    for (const each of [value].flat())
      if (isObject(each) && !(each instanceof Batch || each instanceof Certified)) yield* saidIn(own, each, by);
  }
}

function isAbout({ topic }: Said, { seq, digest }: Pick<Topic, "seq" | "digest">): boolean {
  return topic.seq === seq && topic.digest === digest;
}

function idsOf(said: readonly Said[]): readonly number[] {
  return ascending(new Set(said.flatMap(({ by }) => by)));
}

/** `prepared` is true if a quorum of first-round votes locks the batch. */
function votesFor({ protocol: own, system }: HostState, said: readonly Said[], topic: Topic) {
  const votes = said.filter((each) => each.topic.view === topic.view && isAbout(each, topic));
  const [proposal, first] = own.phases ?? [];
  const of = (phase: string | undefined) => idsOf(votes.filter(({ kind }) => kind === phase));
  const prepares = of(first);
  return {
    prePrepared: votes.some(({ kind }) => kind === proposal),
    prepares,
    prepared: prepares.length >= system.quorum,
    commits: of(own.phases?.at(-1)),
  };
}

/** The batches in progress. Numbers above the window are left out, because a liar can vote for any number. */
export function undecided(r: HostState, all: Iterable<Said>): readonly SlotStatus[] {
  const bySeq = new Map<number, Said[]>();
  for (const said of all) {
    const { seq, view } = said.topic;
    const others = bySeq.get(seq) ?? [];
    const latest = others[0]?.topic.view ?? -1;
    // Keep only the latest view of each number, because all replicas vote again in a later view.
    if (seq > r.lastExecuted && seq <= r.high && view >= latest) bySeq.set(seq, view === latest ? [...others, said] : [said]);
  }
  const slots = [...bySeq.values()].map((said): SlotStatus => {
    const { topic } = (said.find(({ kind }) => kind === r.protocol.phases?.[0]) ?? said[0]) as Said;
    const { seq, view, digest } = topic;
    const batch = said.find((each) => each.batch instanceof Batch && isAbout(each, topic))?.batch;
    const summary = batch instanceof Batch ? batch.summary : undefined;
    const contrary = idsOf(said.filter((each) => !isAbout(each, topic)));
    const progress = { ...votesFor(r, said, topic), committed: false, executed: false, contrary };
    return slotOf(seq, view, { digest: digest as Batch["digest"], summary }, progress);
  });
  return slots.sort((a, b) => a.seq - b.seq);
}

/** An executed batch, with the votes in its proof and those that this replica has heard. */
export function decided(r: HostState, { seq, view, batch, because }: Executed, heard: readonly Said[]): SlotStatus {
  const proof = [...saidAmong(r.protocol, Object.values(because ?? {}), -1)];
  const topic = proof.find((each) => isAbout(each, { seq, digest: batch.digest }))?.topic ?? { seq, view, digest: batch.digest };
  const votes = votesFor(r, [...proof, ...heard.filter((each) => each.topic.seq === seq)], topic);
  return slotOf(seq, topic.view, batch, { ...votes, prePrepared: true, committed: true, executed: true });
}
