import { ascending, distinct, groupBy, isObject } from "../../../base/collections.ts";
import { isNatural } from "../../../base/ids.ts";
import { stakeOf } from "../../../base/stakes.ts";
import type { SlotStatus } from "../../machine.ts";
import { Batch, EMPTY_DIGEST, slotOf } from "../../replication/batch.ts";
import { viewIn } from "../../replication/epochs.ts";
import type { Protocol as RuntimeProtocol } from "../../replication/protocol.ts";
import type { CertifiedBlock, ProofPart } from "../../trace/events.ts";
import type { Statement } from "../../trace/statements.ts";
import type { RuntimeProtocol as Expanded } from "../expanded.ts";
import type { Protocol } from "../interface.ts";
import { type Fields, fieldsIn, isDigest } from "../json.ts";
import { inOrder } from "../table/check.ts";
import { tableOf } from "../table/table.ts";
import { votesToDecide } from "../thresholds.ts";
import { codec, type ProtocolMessage, type RuntimeMessage } from "./messages.ts";
import type { Decision, Executed, RuntimeState } from "./state.ts";
import { CERTIFICATE, Certified, fieldsOf, partsIn } from "./values.ts";

/**
 * With two rounds of votes, traces use the words of PBFT. With one round, they use the words of Raft and Multi-Paxos.
 */
export function statementsOf({ phases = [] }: Protocol): readonly string[] {
  if (phases.length === 3) return ["pre-prepare", "prepare", "commit"];
  return phases.length === 2 ? ["accept", "accepted"] : [];
}

export function statementIn(own: Protocol, message: RuntimeMessage, replicas: number): Statement {
  if (message.kind === "checkpoint") return message;
  if (message.kind !== "own") return { kind: "other", message: message.kind };
  const kind = statementsOf(own)[own.phases?.indexOf(message.name) ?? -1];
  const about = kind === undefined ? null : topicIn(own, message);
  if (about === null) {
    const view = fieldsOf(message)?.[own.words?.view ?? "view"];
    return { kind: "other", message: message.name, ...(isNatural(view) && { ofView: viewIn(message.epoch, view, replicas) }) };
  }
  const { seq, digest } = about;
  const view = viewIn(message.epoch, about.view, replicas);
  if (kind === "accept") return { kind, view, values: [{ seq, digest }] };
  return { kind, view, seq, digest } as Statement;
}

export function topicIn(own: Protocol, message: ProtocolMessage): Topic | null {
  return topicOf(own, message.name, fieldsOf(message) ?? {});
}

/**
 * Converts messages to plain objects and back, so that users can write lies. A batch appears only as its digest, and a
 * certificate only as its index and common fields. So a lie can move batches and certificates, but not forge them.
 */
export function plainOf(protocol: Protocol): NonNullable<RuntimeProtocol<RuntimeMessage>["plain"]> {
  const { certificates: rules = {} } = protocol;
  const table = tableOf(protocol);
  const commonIn = ({ certificates }: ProtocolMessage, index: unknown) => {
    const certificate = certificates[Number(index)];
    const vote = codec.decode(certificate?.payloads[0] ?? new Uint8Array());
    const fields = vote.ok && vote.message.kind === "own" ? fieldsIn(vote.message.body) : null;
    return (rules[certificate?.name ?? ""]?.same ?? []).map((name) => [name, fields?.[name]] as const);
  };
  return {
    certificates: rules,
    table,
    module: protocol,
    read(message) {
      if (message.kind !== "own") return message;
      const fields = fieldsIn(message.body, (value) =>
        CERTIFICATE in value ? { ...value, ...Object.fromEntries(commonIn(message, value[CERTIFICATE])) } : value,
      );
      return { ...fields, kind: message.name };
    },
    write(lie, truth) {
      if (truth.kind !== "own") return lie as RuntimeMessage;
      const { kind: name, ...fields } = lie;
      // The lie keeps only the parts that it still refers to. Otherwise, the receivers would drop it as padded.
      const indexes: unknown[] = [];
      const body = JSON.stringify(inOrder(table?.get(name), fields), (_, value: unknown) => {
        if (!isObject(value) || !(CERTIFICATE in value)) return value;
        if (!indexes.includes(value[CERTIFICATE])) indexes.push(value[CERTIFICATE]);
        return { [CERTIFICATE]: indexes.indexOf(value[CERTIFICATE]) };
      });
      const certificates = indexes.flatMap((index) => truth.certificates[Number(index)] ?? []);
      // `Writer` lists the batches in the order of their first references.
      const references = distinct(truth.body.match(BATCH_REFERENCES) ?? []);
      const batches = truth.batches.filter((_, index) => body.includes(references[index] ?? ""));
      return { ...truth, name, body, batches, certificates };
    },
  };
}

const BATCH_REFERENCES = /\{"\(batch\)":"[0-9a-f]{64}"\}/g;

type Topic = Readonly<{ seq: number; view: number; digest: string }>;

/**
 * Whether the digest null in this kind of `phases` means a vote for no batch (nil). That is so if the file has two
 * kinds of votes, or says what decides. Otherwise, null stands for the empty batch.
 */
function canBeNil({ phases = [], paths = [] }: Expanded, kind: string): boolean {
  return kind !== phases[0] && (phases.length > 2 || paths.length > 0);
}

/**
 * A vote for nil has no topic, so nothing counts it towards a decision.
 * This is not only for display: through `Instance.lastVoted`, it decides whether a replica reports that it is stuck.
 */
export function topicOf(own: Protocol, kind: string, fields: Fields): Topic | null {
  const { words = {}, phases = [] } = own;
  if (!phases.includes(kind)) return null;
  const digest = fields["digest"] === null && !canBeNil(own, kind) ? EMPTY_DIGEST : fields["digest"];
  const seq = fields[words.seq ?? "seq"];
  const view = fields[words.view ?? "view"];
  return isNatural(seq) && isNatural(view) && isDigest(digest) ? { seq, view, digest } : null;
}

/** A proposal or vote, or all votes of a certificate. */
export interface Said extends Topic {
  readonly kind: string;
  readonly by: readonly number[];
  readonly batch: unknown;
}

/**
 * Finds the proposals and votes in a message and its certificates.
 * It ignores other fields, because a liar can put anything there.
 */
export function* saidIn(own: Protocol, message: Fields, by: number): Iterable<Said> {
  const kind = typeof message["kind"] === "string" ? message["kind"] : "";
  const topic = topicOf(own, kind, message);
  if (topic !== null) yield { ...topic, kind, by: [by], batch: message["batch"] };
  for (const name of Object.keys(own.certificates ?? {})) yield* provenBy(own, message[name]);
}

function* provenBy(own: Protocol, certificate: unknown): Iterable<Said> {
  if (!(certificate instanceof Certified)) return;
  const kind = String(certificate.votes[0]?.message.kind);
  const topic = topicOf(own, kind, certificate);
  if (topic !== null) yield { ...topic, kind, by: Certified.packed(certificate).votes.map(({ signer }) => signer), batch: null };
}

/** Finds messages and certificates in the protocol's memory, or in the proof of a decision. */
export function* saidAmong(own: Protocol, values: readonly unknown[], by: number): Iterable<Said> {
  for (const value of values) {
    if (typeof value !== "object") continue;
    yield* provenBy(own, value);
    for (const each of [value].flat())
      if (isObject(each) && !(each instanceof Batch || each instanceof Certified)) yield* saidIn(own, each, by);
  }
}

/** The view of the certificate that proves a decision. Null if `because` has none for that batch. */
export function provenView(own: Protocol, { seq, batch, because }: Decision): number | null {
  for (const name of because === null ? [] : Object.keys(own.certificates ?? {})) {
    const certificate = because?.[name];
    const topic = certificate instanceof Certified && topicOf(own, own.certificates?.[name]?.of ?? "", certificate);
    if (topic && topic.seq === seq && topic.digest === batch.digest) return topic.view;
  }
  return null;
}

/** The certified blocks in a decision's proof, from the decided one on. Empty unless a later block is among them. */
export function chainIn({ protocol, config }: RuntimeState, { seq, epoch, because }: Decision): readonly CertifiedBlock[] {
  const certificates = partsIn([because]).filter((part) => part instanceof Certified);
  const blocks = certificates.flatMap((certificate) =>
    Array.from(provenBy(protocol, certificate), (said) => ({
      seq: said.seq,
      view: viewIn(epoch, said.view, config.replicas),
      certificate: Certified.packed(certificate).name,
      voters: ascending(said.by),
    })),
  );
  if (blocks.every((block) => block.seq <= seq)) return [];
  const bySeq = new Map(blocks.map((block) => [block.seq, block]));
  return [...bySeq.values()].filter((block) => block.seq >= seq).sort((a, b) => a.seq - b.seq);
}

/** The certificates in a decision's proof. Empty if they only say what screens assume: a quorum of the last votes. */
export function proofIn(
  { protocol, system, config }: RuntimeState,
  { epoch, because }: Decision,
  executedIn: number,
): readonly ProofPart[] {
  const { certificates = {}, phases = [], paths = [], words = {} }: Expanded = protocol;
  if (because === null || (paths.length === 0 && phases.length < 3)) return [];
  const parts = Object.entries(certificates).flatMap(([certificate, { of }]) => {
    const value = because[certificate];
    // Unless the file declares them, only votes of the phases are known to decide.
    if (!(value instanceof Certified) || (paths.length === 0 && !phases.includes(of))) return [];
    const voters = ascending(Certified.packed(value).votes.map(({ signer }) => signer));
    const view = value[words.view ?? "view"];
    const isOfOtherView = isNatural(view) && view !== executedIn;
    return { certificate, of, voters, ...(isOfOtherView && { view: viewIn(epoch, view, config.replicas) }) };
  });
  const isUsual = ({ of, voters }: ProofPart) => of === phases[2] && stakeOf(system, voters) >= system.quorum;
  return paths.length === 0 && parts.some(isUsual) ? [] : parts;
}

function idsOf(said: readonly Said[]): readonly number[] {
  return ascending(new Set(said.flatMap(({ by }) => by)));
}

function votesFor({ protocol, system }: RuntimeState, said: readonly Said[], { seq, view, digest }: Topic) {
  const { phases = [], certificates = {} } = protocol;
  const votes = said.filter((each) => each.seq === seq && each.view === view && each.digest === digest);
  const of = (phase: string | undefined) => {
    // If a certificate needs fewer of the first votes, the proposal counts as its sender's vote, as in PBFT.
    const hasProposal = phase === phases[1] && Object.values(certificates).some((rule) => rule.of === phase && rule.fewer === 1);
    return idsOf(votes.filter(({ kind }) => kind === phase || (hasProposal && kind === phases[0])));
  };
  const prepares = of(phases[1]);
  const prePrepared = votes.some(({ kind }) => kind === phases[0]);
  const prepared = stakeOf(system, prepares) >= votesToDecide(protocol, system).first;
  return { prePrepared, prepares, prepared, commits: of(phases.at(-1)) };
}

/** Numbers above the window are left out, because a liar can vote for any number. */
export function undecided(r: RuntimeState, heard: readonly Said[]): readonly SlotStatus[] {
  const open = heard.filter(({ seq }) => seq > r.lastExecuted && seq <= r.high);
  const slots = [...groupBy(open, ({ seq }) => seq)].map(([seq, all]) => {
    // Keep only the latest view of each number, because all replicas vote again in a later view.
    const view = Math.max(...all.map((each) => each.view));
    const said = all.filter((each) => each.view === view);
    const { digest } = (said.find(({ kind }) => kind === r.protocol.phases?.[0]) ?? said[0]) as Said;
    const batch = said.find((each) => each.batch instanceof Batch && each.digest === digest)?.batch as Batch | undefined;
    const contrary = idsOf(said.filter((each) => each.digest !== digest));
    const progress = { ...votesFor(r, said, { seq, view, digest }), committed: false, executed: false, contrary };
    return slotOf(seq, view, { digest, summary: batch?.summary }, progress);
  });
  return slots.sort((a, b) => a.seq - b.seq);
}

export function decided(r: RuntimeState, { seq, view, batch, because }: Executed, heard: readonly Said[]): SlotStatus {
  const { digest } = batch;
  const proof = [...saidAmong(r.protocol, Object.values(because ?? {}), -1)];
  const topic = proof.find((each) => each.seq === seq && each.digest === digest) ?? { seq, view, digest };
  const votes = votesFor(r, [...proof, ...heard], topic);
  return slotOf(seq, topic.view, batch, { ...votes, prePrepared: true, committed: true, executed: true });
}
