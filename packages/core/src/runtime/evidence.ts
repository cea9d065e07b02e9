import { bytesEqual } from "../base/bytes.ts";
import { getOrCreate } from "../base/collections.ts";
import { isNatural, replicaId, replicaPrincipal } from "../base/ids.ts";
import type { MessageBase, Ports } from "../base/messages.ts";
import { epochOf } from "./replication/epochs.ts";
import { messageKindOf } from "./replication/message-kinds.ts";
import type { Claimed, Reply } from "./replication/messages.ts";
import type { Protocol } from "./replication/protocol.ts";
import type { Statement } from "./trace/statements.ts";

/** A signed message. A `Finding` refers to the message by its `tag`. */
export interface Deposition<Tag> {
  readonly signer: number;
  readonly statement: Statement;
  readonly payload: Uint8Array;
  readonly reply: Pick<Reply, "client" | "timestamp" | "seq" | "ordered" | "results"> | null;
  readonly tag: Tag;
}

/** How two messages can contradict each other (docs/clusters/inspect.md). */
export type Rule =
  | "two-pre-prepares"
  | "two-prepares"
  | "two-commits"
  | "two-checkpoints"
  | "two-view-changes"
  | "two-new-views"
  | "hidden-certificate"
  | "two-proposals"
  | "two-replies";

type Contradiction = Readonly<{ rule: Rule; view: number | null; seq: number | null }>;

export type Finding<Tag> = Readonly<{ accused: number; first: Tag; second: Tag }> & Contradiction;

/**
 * A subject is a question, such as "the prepare for view 2 and number 7".
 * A correct replica signs only one value for it.
 */
type Commitment = Contradiction & Readonly<{ subject: string; value: unknown }>;

function commitment(rule: Rule, view: number | null, seq: number | null, value: unknown, subject = `${view} ${seq}`): Commitment {
  return { rule, view, seq, value, subject: `${rule} ${subject}` };
}

function commitmentsIn({ statement, payload, reply }: Deposition<unknown>): readonly Commitment[] {
  if (reply !== null) {
    // §4.1: a request is executed only once, at one sequence number.
    const { client, timestamp, seq, ordered, results } = reply;
    return ordered ? [commitment("two-replies", null, seq, { seq, results }, `${client} ${timestamp}`)] : [];
  }
  switch (statement.kind) {
    case "pre-prepare":
    case "prepare":
    case "commit":
      return [commitment(`two-${statement.kind}s`, statement.view, statement.seq, statement.digest)];
    case "checkpoint":
      return [commitment("two-checkpoints", null, statement.seq, statement.stateDigest)];
    case "view-change":
      return [commitment("two-view-changes", statement.newView, null, payload)];
    case "new-view":
      return [commitment("two-new-views", statement.view, null, payload)];
    case "accept":
      return statement.values.map(({ seq, digest }) => commitment("two-proposals", statement.view, seq, digest));
    default:
      // Other messages prove no lie.
      // For example, a lying Raft leader can make a correct replica acknowledge two entries in one slot.
      return [];
  }
}

function equal(a: unknown, b: unknown): boolean {
  return a instanceof Uint8Array && b instanceof Uint8Array ? bytesEqual(a, b) : JSON.stringify(a) === JSON.stringify(b);
}

/**
 * Finds a view-change that omits a prepared batch (§4.4).
 * A commit from the same replica proves that the batch was prepared.
 */
function hiddenCertificate(a: Statement, b: Statement): Contradiction | null {
  if (a.kind === "view-change") return b.kind === "commit" ? hiddenCertificate(b, a) : null;
  if (a.kind !== "commit" || b.kind !== "view-change") return null;
  const { view, seq } = a;
  const { newView, stableSeq, prepared } = b;
  // A view-change contains only certificates of its own epoch.
  const mustContain = view < newView && epochOf(view) === epochOf(newView) && seq > stableSeq;
  const isHidden = mustContain && !prepared.some((each) => each.seq === seq && each.view >= view);
  return isHidden ? { rule: "hidden-certificate", view: newView, seq } : null;
}

/** The limit is per signer. Under full load, it covers a few seconds or minutes. */
const SUBJECTS_MAX = 20_000;
const KEPT_PART = 0.9;
const VIEW_CHANGES_MAX = 100;

class Signer<Tag> {
  /**
   * The first message about each subject.
   * Its signature is unchecked: if it turns out to be forged, a genuine message replaces it.
   */
  readonly messages = new Map<string, Deposition<Tag>>();
  readonly viewChanges: Deposition<Tag>[] = [];
  highestWanted = 0;
  readonly found = new Set<string>();
}

/** Checks signatures (with `genuine`) only after finding a contradiction. */
export class EvidenceBook<Tag> {
  readonly #signers = new Map<number, Signer<Tag>>();
  readonly #genuine: (deposition: Deposition<Tag>) => boolean;
  readonly #subjectsMax: number;

  constructor(genuine: (deposition: Deposition<Tag>) => boolean, subjectsMax = SUBJECTS_MAX) {
    this.#genuine = genuine;
    this.#subjectsMax = subjectsMax;
  }

  add(deposition: Deposition<Tag>): Finding<Tag> | null {
    const signer = getOrCreate(this.#signers, deposition.signer, () => new Signer<Tag>());
    return this.#contradicted(signer, deposition) ?? this.#hidden(signer, deposition);
  }

  #contradicted({ messages, found }: Signer<Tag>, deposition: Deposition<Tag>): Finding<Tag> | null {
    for (const { subject, value, ...contradiction } of commitmentsIn(deposition)) {
      const before = messages.get(subject);
      if (before !== undefined) {
        const isSame = commitmentsIn(before).some((each) => each.subject === subject && equal(each.value, value));
        if (isSame || found.has(subject) || !this.#genuine(deposition)) continue;
        if (this.#genuine(before)) {
          found.add(subject);
          return findingOf(contradiction, before, deposition);
        }
      }
      messages.set(subject, deposition);
      if (messages.size <= this.#subjectsMax) continue;
      // Finding the oldest key takes a while after many deletions, so delete several at once.
      for (const oldest of messages.keys()) {
        if (messages.size <= KEPT_PART * this.#subjectsMax) break;
        messages.delete(oldest);
        // A liar could otherwise fill the memory with contradictions.
        found.delete(oldest);
      }
    }
    return null;
  }

  #hidden(signer: Signer<Tag>, deposition: Deposition<Tag>): Finding<Tag> | null {
    const { messages, viewChanges, found } = signer;
    const { statement } = deposition;
    const { kind } = statement;
    if (kind !== "commit" && kind !== "view-change") return null;
    // A view-change says nothing about commits in its new view or later, so almost all commits need no check.
    if (kind === "commit" && statement.view >= signer.highestWanted) return null;
    if (kind === "view-change") signer.highestWanted = Math.max(signer.highestWanted, statement.newView);
    for (const before of kind === "commit" ? viewChanges : messages.values()) {
      const contradicts = hiddenCertificate(before.statement, statement);
      if (contradicts === null) continue;
      const subject = `${contradicts.rule} ${contradicts.view}`;
      if (found.has(subject) || !this.#genuine(before) || !this.#genuine(deposition)) continue;
      found.add(subject);
      return findingOf(contradicts, before, deposition);
    }
    if (kind === "view-change") viewChanges.push(deposition);
    if (viewChanges.length > VIEW_CHANGES_MAX) viewChanges.shift();
    return null;
  }
}

function findingOf<Tag>(found: Contradiction, first: Deposition<Tag>, second: Deposition<Tag>): Finding<Tag> {
  return { accused: second.signer, first: first.tag, second: second.tag, ...found };
}

/** Finds the signed messages inside a message, such as the votes in certificates. Checks no signatures. */
export function* claimsIn(value: unknown): Generator<Claimed<MessageBase>> {
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return;
  if ("signature" in value && "message" in value) yield value as Claimed<MessageBase>;
  for (const each of Object.values(value)) yield* claimsIn(each);
}

export type Proof = Readonly<{ accused: number; first: SignedBytes; second: SignedBytes }>;

export type SignedBytes = Readonly<{ payload: Uint8Array; signature: Uint8Array }>;

export type ProofVerdict = ({ readonly ok: true } & Finding<string>) | { readonly ok: false; readonly reason: ProofRefusal };

export type ProofRefusal = "unknown-replica" | "signature-invalid" | "not-a-message" | "no-contradiction";

export interface ProofContext {
  readonly protocol: Pick<Protocol, "codec" | "telling" | "toleratesLies">;
  readonly replicas: number;
  readonly verify: Ports["verify"];
}

/** Never throws, even for hostile data. */
export function verifyProof({ accused, first, second }: Proof, { protocol, replicas, verify }: ProofContext): ProofVerdict {
  const refused = (reason: ProofRefusal): ProofVerdict => ({ ok: false, reason });
  if (!isNatural(accused) || accused >= replicas) return refused("unknown-replica");
  const signer = replicaPrincipal(replicaId(accused));
  if (![first, second].every(({ payload, signature }) => verify(signer, payload, signature))) return refused("signature-invalid");
  const book = new EvidenceBook<string>(() => true);
  let found: Finding<string> | null = null;
  for (const { payload } of [first, second]) {
    const decoded = protocol.codec.decode(payload);
    if (!decoded.ok) return refused("not-a-message");
    const { message } = decoded;
    found = book.add({
      signer: accused,
      ...bindingOf(message, accused, protocol, replicas),
      payload,
      tag: messageKindOf({ kind: message.kind, message }),
    });
  }
  return found === null ? refused("no-contradiction") : { ok: true, ...found };
}

export function bindingOf(
  message: MessageBase,
  signer: number,
  { telling, toleratesLies }: Pick<Protocol, "telling" | "toleratesLies">,
  replicas: number,
): Pick<Deposition<unknown>, "statement" | "reply"> {
  // If the protocol trusts its leader, a lying leader can make a correct replica give two different replies.
  const reply = toleratesLies && message.kind === "reply" ? (message as Reply) : null;
  return { statement: telling.statementOf(message, { to: signer, replicas }), reply };
}
