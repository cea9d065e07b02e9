import { mkdirSync, readFileSync, statSync, utimesSync } from "node:fs";
import { join } from "node:path";
import { natural, readJson } from "@bft/basics/decode";
import { orNull } from "@bft/basics/errors";
import { namesIn, replaceFile } from "@bft/basics/files";
import { type ClientMessage, type Ports, type SignedOf, toHex } from "@bft/core";
import { type ProofRefusal, type ProofVerdict, verifyProof } from "@bft/core/evidence";
import { protocolNamed } from "@bft/core/protocols";
import { type PublicKeys, SIGNATURE_BYTES, sha256 } from "@bft/net";
import * as v from "valibot";
import { type ClusterConfig, publicKeysOf } from "../cluster/config.ts";
import { beginningOf } from "../trace/packing.ts";

/** Enough for two frames of 8 MiB in base64. */
export const PROOF_BYTES_MAX = 24 << 20;

/** Valibot's own check for base64 overflows the stack on strings of several megabytes. */
const base64 = v.pipe(
  v.string(),
  v.check((text) => Buffer.from(text, "base64").toString("base64") === text, "expected base64"),
  v.transform((text): Uint8Array => new Uint8Array(Buffer.from(text, "base64"))),
);
const signedBytes = v.object({ kind: v.string(), payload: base64, signature: base64 });

/**
 * The file of a proof (docs/clusters/inspect.md). `rule` and `kind` are only for people, and the check ignores them.
 */
const proofFileSchema = v.object({
  version: v.literal(1),
  clusterId: v.string(),
  protocol: v.string(),
  accused: natural,
  rule: v.string(),
  first: signedBytes,
  second: signedBytes,
});

export type ProofFileVerdict =
  | Extract<ProofVerdict, { ok: true }>
  | { readonly ok: false; readonly reason: ProofRefusal | "too-large" | "not-a-proof-file" | "other-cluster" };

export type FoundProof = Readonly<Omit<v.InferOutput<typeof proofFileSchema>, "version" | "clusterId" | "protocol">>;

export function proofText({ accused, rule, first, second }: FoundProof, { clusterId, protocol }: ClusterConfig): string {
  const part = ({ kind, payload, signature }: FoundProof["first"]) => ({
    kind,
    payload: Buffer.from(payload).toString("base64"),
    signature: Buffer.from(signature).toString("base64"),
  });
  const messages = { first: part(first), second: part(second) };
  const file: v.InferInput<typeof proofFileSchema> = { version: 1, clusterId, protocol, accused, rule, ...messages };
  return `${JSON.stringify(file, null, 2)}\n`;
}

/** The text can be hostile. `keys` are slow to load, so pass them if you check many proofs. */
export function verifyProofText(text: string, config: ClusterConfig, keys = publicKeysOf(config)): ProofFileVerdict {
  if (text.length > PROOF_BYTES_MAX) return { ok: false, reason: "too-large" };
  const proof = readJson(proofFileSchema, text);
  if (proof === null) return { ok: false, reason: "not-a-proof-file" };
  if (proof.clusterId !== config.clusterId || proof.protocol !== config.protocol) return { ok: false, reason: "other-cluster" };
  return verdictOn(proof, config, keys.verifyMessage);
}

export function verdictOn(pair: Omit<FoundProof, "rule">, config: ClusterConfig, verify: Ports["verify"]): ProofVerdict {
  return verifyProof(pair, { protocol: protocolNamed(config.protocol), replicas: config.replicas.length, verify });
}

/** Without this limit, a liar could fill the disk. */
const PROOFS_PER_REPLICA_MAX = 100;

/** The cluster's id is within this many bytes of the start of a proof file. */
const BEGINNING_BYTES = 200;

const NAME = /^replica-\d{1,5}-[a-z-]+-[0-9a-f]{12}\.json$/;

export interface KeptProof extends Omit<Extract<ProofVerdict, { ok: true }>, "ok"> {
  readonly file: string;
  /** In milliseconds since 1970. */
  readonly foundAtMs: number;
}

/** One file per proof. The same proof always gets the same file name. */
export class EvidenceFolder {
  readonly #folder: string;
  readonly #config: ClusterConfig;
  readonly #sufficient = new Set<number>();

  constructor(folder: string, config: ClusterConfig) {
    this.#folder = folder;
    this.#config = config;
  }

  /** Returns the proof's path, or null if there are enough proofs against the replica, or if messages are unsigned. */
  keep(proof: FoundProof): string | null {
    if (this.#config.auth === "none") return null;
    mkdirSync(this.#folder, { recursive: true, mode: 0o700 });
    const names = this.#names();
    const name = proofNameOf(proof);
    const file = join(this.#folder, name);
    if (names.includes(name)) return file;
    if (this.#isEnough(againstIn(names, proof.accused), proof.accused)) return null;
    replaceFile(file, proofText(proof, this.#config));
    return file;
  }

  /**
   * Counts only proofs since the last change of the members, before which another replica might have had this id
   * (docs/design/changes.md#reconfiguration).
   */
  #isEnough(names: readonly string[], accused: number): boolean {
    if (this.#sufficient.has(accused)) return true;
    if (names.length < PROOFS_PER_REPLICA_MAX) return false;
    const isOurs = (name: string) => beginningOf(join(this.#folder, name), BEGINNING_BYTES).includes(this.#config.clusterId);
    const isEnough = names.filter(isOurs).length >= PROOFS_PER_REPLICA_MAX;
    if (isEnough) this.#sufficient.add(accused);
    return isEnough;
  }

  keepText(text: string, foundAtMs: number): void {
    if (!verifyProofText(text, this.#config).ok) return;
    const file = this.keep(readJson(proofFileSchema, text) as FoundProof);
    if (file !== null) utimesSync(file, foundAtMs / 1000, foundAtMs / 1000);
  }

  proofs(): readonly KeptProof[] {
    const keys = publicKeysOf(this.#config);
    return this.#names().flatMap((name) => this.#read(name, keys) ?? []);
  }

  /** Stops at the first valid proof against each replica, because checking all proofs would delay a replica's start. */
  convicted(): readonly number[] {
    const names = this.#names();
    if (names.length === 0) return [];
    const keys = publicKeysOf(this.#config);
    const isConvicted = (id: number) => againstIn(names, id).some((name) => this.#read(name, keys)?.accused === id);
    return this.#config.replicas.map(({ id }) => id).filter(isConvicted);
  }

  #read(name: string, keys: PublicKeys): KeptProof | null {
    const file = join(this.#folder, name);
    return orNull(() => {
      const { size, mtimeMs: foundAtMs } = statSync(file);
      if (size > PROOF_BYTES_MAX) return null;
      const verdict = verifyProofText(readFileSync(file, "utf8"), this.#config, keys);
      if (!verdict.ok) return null;
      const { ok: _, ...proof } = verdict;
      return { file, ...proof, foundAtMs };
    });
  }

  #names(): readonly string[] {
    return namesIn(this.#folder)
      .filter((name) => NAME.test(name))
      .sort();
  }
}

function againstIn(names: readonly string[], accused: number): readonly string[] {
  return names.filter((name) => name.startsWith(`replica-${accused}-`));
}

/** The name doesn't depend on the order of the two messages. */
function proofNameOf({ accused, rule, first, second }: FoundProof): string {
  const both = [toHex(first.signature), toHex(second.signature)].sort();
  return `replica-${accused}-${rule}-${sha256(Buffer.from(both.join())).slice(0, 12)}.json`;
}

/** A client remembers only this many requests, because contradictory replies arrive close together. */
const REQUESTS_MAX = 128;

/** A reply's signature and payload. For the garbage collector, one string is far less work than arrays of bytes. */
type PackedReply = string;

function packReply({ signature, payload }: FoundProof["first"]): PackedReply {
  return Buffer.concat([signature, payload]).toString("latin1");
}

function unpackReply(packed: PackedReply): FoundProof["first"] {
  const bytes = new Uint8Array(Buffer.from(packed, "latin1"));
  return { kind: "reply", signature: bytes.subarray(0, SIGNATURE_BYTES), payload: bytes.subarray(SIGNATURE_BYTES) };
}

/**
 * The returned function takes a client's verified messages. It keeps a proof if a replica contradicts its own reply.
 */
export function replyComparison(folder: string, config: ClusterConfig): (signed: SignedOf<ClientMessage>) => void {
  // Without signatures, an answer proves nothing to others.
  if (config.auth !== "signatures") return () => undefined;
  const evidence = new EvidenceFolder(folder, config);
  /** Each replica's first reply to each request, by timestamp. Null once the replica has contradicted that reply. */
  const firstReplies = config.replicas.map(() => new Map<number, PackedReply | null>());
  return ({ kind, signer, message, payload, signature }) => {
    // Correct answers to an unordered read can differ.
    if (message.kind !== "reply" || signer.role !== "replica" || !message.ordered) return;
    const replies = firstReplies[signer.id];
    const first = replies?.get(message.timestamp);
    const second = { kind, payload, signature };
    if (replies === undefined || first === null) return;
    if (first === undefined) {
      replies.set(message.timestamp, packReply(second));
      if (replies.size > REQUESTS_MAX) replies.delete(replies.keys().next().value as number);
      return;
    }
    const pair = { accused: signer.id, first: unpackReply(first), second };
    // The client has already verified both signatures.
    const verdict = verdictOn(pair, config, () => true);
    if (!verdict.ok) return;
    replies.set(message.timestamp, null);
    // The client can continue without the proof.
    orNull(() => evidence.keep({ ...pair, rule: verdict.rule }));
  };
}
