import { isObject } from "../../base/collections.ts";
import { type Principal, type ReplicaId, replicaPrincipal, type View } from "../../base/ids.ts";
import { bytes, codecOf, list, type Message as Shaped, shape, struct, text } from "../../base/wire/schema.ts";
import { type Effect, type Input, type Machine, type MachineStatus, SLOTS_SHOWN, type SlotStatus } from "../machine.ts";
import { Guard } from "../one-file/guard.ts";
import type { Message, Proof, Protocol, Replica, Rules } from "../one-file/interface.ts";
import { fieldsIn } from "../one-file/json.ts";
import { Batch, makeBatch, readBatch, slotOf } from "../replication/batch.ts";
import type { HeldStates } from "../replication/held-states.ts";
import { CLIENT_MESSAGES, type ClientMessage, claim, claimOf } from "../replication/messages.ts";
import { RecoveryError, type ReplicaBase, type SavedState } from "../replication/replica-base.ts";
import { executeRequests, onFetchSession, onRequest, reasonToDropRequest, reply } from "../replication/requests.ts";
import { plainStatus } from "../replication/status.ts";

const own = {
  name: text(100),
  /** The other fields as JSON. Each batch or proof is replaced by its index in the lists below. */
  body: text(1 << 20),
  batches: list(bytes(1 << 23), 4096),
  proofs: list(struct(claim), 1000),
};

type ProtocolMessage = Shaped<"own", typeof own>;
export type CustomMessage = ClientMessage | ProtocolMessage;

export const codec = codecOf<CustomMessage>({ ...CLIENT_MESSAGES, own: shape(20, own) }, { depthMax: 3, itemsMax: 10_000 });

const MAX = Number.MAX_SAFE_INTEGER;
const unlimited: typeof own = {
  name: text(MAX),
  body: text(MAX),
  batches: list(bytes(MAX), MAX),
  proofs: list(struct(claim), MAX),
};

/** Records have no size limits, because a replica trusts its own records. */
export const recordCodec = codecOf<ProtocolMessage>({ own: shape(20, unlimited) }, { depthMax: 3, itemsMax: MAX });

type SignedClaim = ProtocolMessage["proofs"][number];

class SignedProof implements Proof {
  readonly from: number;
  readonly message: Message;
  readonly claim: SignedClaim;

  constructor(message: Message, claim: SignedClaim) {
    this.from = claim.signerId;
    this.message = message;
    this.claim = claim;
  }
}

const BATCH = "(batch)";
const PROOF = "(proof)";

function packed({ kind, ...fields }: Message): ProtocolMessage {
  const batches: Uint8Array[] = [];
  const proofs: SignedClaim[] = [];
  const body = JSON.stringify(fields, (key, value) => {
    if (value instanceof Batch) return { [BATCH]: batches.push(value.bytes) - 1 };
    if (value instanceof SignedProof) return { [PROOF]: proofs.push(value.claim) - 1 };
    const reserved = reservedIn(key, value);
    if (reserved === undefined) return value;
    const why = reserved === "" ? "every field needs a name" : "only batches and proofs have one";
    throw new RangeError(`the field "${key}" of ${kind} cannot contain a field "${reserved}", because ${why}`);
  });
  return { kind: "own", name: kind, body, batches, proofs };
}

/** Each method returns null if the bytes or a signature is invalid. */
interface Readers {
  batch(bytes: Uint8Array): Batch | null;
  proof(claim: SignedClaim): Proof | null;
}

export function unpacked({ name: kind, body, batches, proofs }: ProtocolMessage, read: Readers): Message | null {
  const parts: Readonly<Record<string, readonly (Batch | Proof | null)[]>> = {
    [BATCH]: batches.map(read.batch),
    [PROOF]: proofs.map(read.proof),
  };
  if (Object.values(parts).some((found) => found.includes(null))) return null;
  const fields = fieldsIn(body, (value, name) => {
    const key = [BATCH, PROOF].find((each) => each in value);
    const part = key === undefined ? value : parts[key]?.[Number(value[key])];
    if (part === undefined || reservedIn(name, value) !== undefined) throw new RangeError("this part is not valid");
    return part;
  });
  return fields && { ...fields, kind };
}

/**
 * With `digest` or `from`, a nested object could imitate a batch or a proof.
 * `name` is the field that contains `value`. It is empty if `value` is the message itself.
 */
function reservedIn(name: string, value: unknown): string | undefined {
  const reserved = name === "" ? [""] : ["", "digest", "from"];
  return isObject(value) ? reserved.find((each) => each in value) : undefined;
}

/** bft writes these records itself, and the protocol never sees them: a batch was executed, or the disk was lost. */
const EXECUTED = "(executed)";
const LOST = "(lost)";
const TICK = "tick";
/**
 * Limits the signature checks for one message, so that no liar can keep this replica busy.
 * With 31 replicas, a new leader might need 21 proofs with 21 signatures each, and one signature per request.
 */
const SIGNATURES_MAX = 5_000;
/** The signatures in this many recent batches are not checked again. */
const CHECKED_MAX = 256;
/** These members of `Replica` need certificates. */
const RUNTIME_CALLS = [
  "remember",
  "rememberEach",
  "tell",
  "heard",
  "certificate",
  "fetch",
  "waited",
  "hash",
  "stakeOf",
  "leaderAt",
] as const;
const RUNTIME_ONLY = [...RUNTIME_CALLS, "oldest", "backlog", "stable", "low", "high", "nothing", "totalStake"] as const;

/**
 * Runs a protocol without certificates, as early versions of bft did.
 * Such a protocol keeps its state in its own variables, which bft cannot checkpoint.
 * So the rules in recovery/ don't apply, and the protocol itself must help replicas that are behind.
 */
export class CustomReplica implements Machine<CustomMessage>, Omit<Replica, (typeof RUNTIME_ONLY)[number]> {
  readonly id: number;
  readonly replicas: number;
  readonly faults: number;
  readonly crashes = 0;
  #quorum: number;
  #hasReadQuorum = false;
  readonly patience: number;
  readonly hasLostDisk: boolean;
  view = 0;
  readonly origin = 0;
  readonly #r: ReplicaBase<CustomMessage, ProtocolMessage>;
  readonly #guard: Guard;
  readonly #toleratesLies: boolean;
  readonly #initialDigest: string;
  readonly #rules: Rules;
  #leader: number | null = null;
  #recent: readonly SlotStatus[] = [];
  readonly #checked = new Set<string>();

  /** @throws RangeError if the protocol's code fails, RecoveryError if the records cannot be read */
  constructor(title: string, protocol: Protocol, r: ReplicaBase<CustomMessage, ProtocolMessage>, saved: SavedState) {
    const { config, system, ports } = r;
    this.#r = r;
    // The cluster's members cannot change, because such a protocol counts its batches from 0, and cannot bring a new
    // member up to date.
    r.canEnd = false;
    this.id = config.self;
    this.replicas = config.replicas;
    this.faults = config.faults;
    this.#quorum = system.quorum;
    this.patience = Math.max(2, Math.ceil(config.viewChangeTimeoutMs / config.statusIntervalMs));
    this.#toleratesLies = protocol.tolerates === "lies";
    this.#guard = new Guard(title, this.#toleratesLies);
    if (saved.state !== null) r.state.restore(saved.state.root);
    this.#initialDigest = r.state.digest(ports.hash);
    const records: Message[] = [];
    let hasLostDisk = saved.lost;
    for (const encoded of r.savedRecords(saved)) {
      const record = unpacked(encoded, this.#readers(true));
      if (record === null) throw new RecoveryError("a record cannot be read");
      if (record.kind === LOST) hasLostDisk = true;
      else if (record.kind === EXECUTED) this.#apply(record["batch"]);
      else records.push(record);
    }
    this.hasLostDisk = hasLostDisk;
    this.#rules = this.#guard.run(() => protocol.start(this as unknown as Replica));
    for (const record of records) this.#guard.run(() => this.#rules.restore?.(record));
    r.takeEffects();
  }

  get isBusy(): boolean {
    return this.waiting > 0;
  }

  get waiting(): number {
    return this.#r.pool.size;
  }

  get executed(): number {
    return this.#r.lastExecuted;
  }

  get leader(): number | null {
    return this.#leader;
  }

  set leader(leader: number | null) {
    if (leader === this.#leader) return;
    this.#leader = leader;
    if (this.#toleratesLies) this.#r.pool.clearProposed();
    // No request is lost: the clients resend their requests, and the replicas forward them to the new leader.
    else this.#r.pool.clear();
  }

  take(): Batch | null {
    const requests = this.#r.pool.take(false);
    return requests.length === 0 ? null : makeBatch(requests.map(claimOf), this.#r.ports);
  }

  execute(batch: Batch): void {
    // A liar can send any value in place of a batch. Saving that value would make the next restart fail.
    if (!(batch instanceof Batch)) throw new TypeError("only a batch can be executed");
    this.save({ kind: EXECUTED, batch });
    this.#apply(batch);
  }

  send(to: number, message: Message): Proof {
    const signed = this.#r.sign(packed(message));
    this.#r.send(to as ReplicaId, signed);
    return new SignedProof(message, claimOf(signed));
  }

  broadcast(message: Message): Proof {
    const signed = this.#r.sign(packed(message));
    this.#r.broadcast(signed);
    return new SignedProof(message, claimOf(signed));
  }

  save(record: Message): void {
    this.#r.save(packed(record));
  }

  get timeout(): number {
    return this.#r.config.viewChangeTimeoutMs;
  }

  reasonToDrop(from: Principal, message: CustomMessage): string | null {
    if (message.kind === "request" || message.kind === "fetch-session") return reasonToDropRequest(this.#r, from, message);
    return from.role === "replica" && from.id !== this.#r.self ? null : "not-from-a-replica";
  }

  get held(): HeldStates {
    return this.#r.state.held;
  }

  step(input: Input<CustomMessage>): readonly Effect<CustomMessage>[] {
    const r = this.#r;
    if (input.kind === "message") {
      const { signed } = input;
      const reason = this.reasonToDrop(signed.signer, signed.message) ?? this.#onMessage(input);
      if (reason !== null) r.drop(signed.signer, signed.kind, reason);
    } else if (input.kind === "start" || input.timer === TICK) {
      // Drop the waiting requests that have become too old to execute.
      r.forgetExecuted();
      r.pool.allowForwarding();
      if (input.kind === "timer-fired") this.#guard.run(() => this.#rules.onTick?.());
      else if (this.hasLostDisk) this.save({ kind: LOST });
      r.emit({ kind: "start-timer", timer: TICK, delayMs: r.config.statusIntervalMs });
    }
    if (this.#leader === r.self && r.pool.size > 0) this.#guard.run(() => this.#rules.onRequests?.());
    return r.takeEffects();
  }

  #onMessage({ signed, via }: Extract<Input<CustomMessage>, { kind: "message" }>): string | null {
    const r = this.#r;
    if (signed.kind === "fetch-session") return onFetchSession(r, signed.message, via);
    if (signed.kind === "request") {
      const leadership = { view: this.view as View, leader: this.#leader as ReplicaId | null, allKeep: this.#toleratesLies };
      return onRequest(r, leadership, signed, via);
    }
    if (signed.kind !== "own") return "not-for-a-replica";
    const message = unpacked(signed.message, this.#readers());
    if (message === null) return "malformed";
    const proof = new SignedProof(message, claimOf(signed));
    return this.#guard.handle(() => void this.#rules.onMessage?.(message, signed.signer.id, proof)) ?? null;
  }

  /** `trusted` skips signature checks, so it is only for own records. `depth` limits how deeply proofs nest. */
  #readers(trusted = false, depth = trusted ? Number.POSITIVE_INFINITY : 2, checks = { left: SIGNATURES_MAX }): Readers {
    const { ports, config } = this.#r;
    const isSigned = (signer: Principal, { payload, signature }: SignedClaim) =>
      trusted || (checks.left-- > 0 && ports.verify(signer, payload, signature));
    return {
      batch: (bytes) => {
        const batch = readBatch(bytes, ports.hash(bytes));
        if (batch === null || !this.#toleratesLies || this.#checked.has(batch.digest)) return batch;
        if (!batch.requests.every((claim) => isSigned({ role: "client", id: claim.message.client }, claim))) return null;
        this.#checked.add(batch.digest);
        for (const oldest of this.#checked) if (this.#checked.size > CHECKED_MAX) this.#checked.delete(oldest);
        return batch;
      },
      proof: (claim) => {
        if (depth === 0 || claim.signerId >= config.replicas) return null;
        const decoded = (trusted ? recordCodec : codec).decode(claim.payload);
        if (!decoded.ok || decoded.message.kind !== "own") return null;
        if (!isSigned(replicaPrincipal(claim.signerId as ReplicaId), claim)) return null;
        const message = unpacked(decoded.message, this.#readers(trusted, depth - 1, checks));
        return message && new SignedProof(message, claim);
      },
    };
  }

  #apply(batch: Batch): void {
    const r = this.#r;
    const view = this.view as View;
    const seq = r.nextToExecute;
    const outcome = executeRequests(r, seq, batch.commands, (request, executed) => {
      if (this.#toleratesLies || r.self === this.#leader) reply(r, view, request, executed);
    });
    r.lastExecuted = seq;
    r.emit({ kind: "executed", seq, view, digest: batch.digest, ...outcome });
    const slot = slotOf(seq, view, batch, { commits: [], committed: true, executed: true });
    this.#recent = [...this.#recent.slice(1 - SLOTS_SHOWN), slot];
  }

  get quorum(): number {
    this.#hasReadQuorum = true;
    return this.#quorum;
  }

  set quorum(stake: number) {
    this.#quorum = stake;
  }

  askedByRules() {
    return { quorum: this.#hasReadQuorum, batches: [] };
  }

  inspect(): MachineStatus {
    const r = this.#r;
    const checkpoint = { seq: 0, stateDigest: this.#initialDigest };
    return { ...plainStatus(r, this.view, this.#leader, checkpoint, r.lastExecuted + r.window), slots: this.#recent };
  }

  state() {
    return this.#r.state.snapshot();
  }
}

for (const name of RUNTIME_ONLY)
  Object.defineProperty(CustomReplica.prototype, name, {
    get(): never {
      throw new RangeError(
        `${name} works only if the protocol declares its certificates; if it has none, write: certificates: {}`,
      );
    },
  });
