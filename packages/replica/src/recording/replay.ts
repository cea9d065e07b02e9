import {
  type DecodeError,
  type Effect,
  type Input,
  type Machine,
  type MachineStatus,
  type MessageBase,
  type Ports,
  type Principal,
  type Protocol,
  principalName,
  RecoveryError,
  replicaId,
  replicaPrincipal,
  type Service,
} from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { type Keyring, type PublicKeys, portsOf, SIGNATURE_BYTES, sha256 } from "@bft/net";
import { type ClusterConfig, openKeyring, publicKeysOf } from "../cluster/config.js";
import { accessTo, ClusterPaths, hasEnded } from "../cluster/paths.js";
import { keyFileOf } from "../cluster/replica-keys.js";
import { serviceOf } from "../cluster/service.js";
import { bootId, traceNow } from "../disk/machine-clock.js";
import { ClusterError, orNull, reasonOf } from "../errors.js";
import { measuredClock } from "../trace/replica-clock.js";
import type { RecordedBase } from "./base.js";
import { type EffectMark, effectMark, markKind, type RawInput, type RecordedInput, type RecordingHeader } from "./format.js";
import { type RecordingPart, readRecording } from "./recording-reader.js";

export interface ReplayedInput {
  readonly life: number;
  readonly number: number;
  readonly at: number;
  readonly input: Input<MessageBase>;
  readonly effects: readonly Effect<MessageBase>[];
  readonly recorded: readonly string[];
  readonly divergence: Divergence | null;
}

/** The first effect that differs from the recording. */
export interface Divergence {
  readonly index: number;
  /** The kind of the recorded effect, and the kind of the new effect. Each is null if that effect doesn't exist. */
  readonly recorded: string | null;
  readonly now: string | null;
  readonly thrown: string | null;
}

export type ReplayEvent =
  /** A run of the process begins. If it can't be replayed, `missing` says why. */
  | ({ readonly kind: "life"; readonly missing: string | null } & Pick<RecordingHeader, "life" | "inputsBefore" | "boot">)
  | ({ readonly kind: "input" } & ReplayedInput)
  /** An input that was not replayed. If the replay stopped here, `because` says why. */
  | ({ readonly kind: "skipped"; readonly because: string | null } & Pick<ReplayedInput, "life" | "number" | "at">)
  | Extract<RecordingPart, { kind: "torn" | "unreadable" }>
  /** A run ends. `status` is null if the replay stopped earlier. */
  | { readonly kind: "ended"; readonly life: number; readonly status: MachineStatus | null };

export interface ReplayWith {
  readonly ports: Ports;
  readonly service: Service;
  /** Defaults to `protocolNamed`. Some tests use a modified protocol here, so that the replay differs from the recording. */
  readonly protocolOf?: (name: string) => Protocol;
}

/**
 * The core is pure, so the same inputs always have the same effects. If an effect differs from the recording, the rest of the run
 * is skipped.
 */
export class Replay {
  readonly #recording: Iterable<RecordingPart>;
  readonly #with: ReplayWith;
  /** Null if the rest of the current run can't be replayed. */
  #replica: { readonly machine: Machine<MessageBase>; readonly protocol: Protocol } | null = null;

  constructor(recording: Iterable<RecordingPart>, parts: ReplayWith) {
    this.#recording = recording;
    this.#with = parts;
  }

  status(): MachineStatus | null {
    return this.#replica?.machine.inspect() ?? null;
  }

  *events(): Generator<ReplayEvent> {
    let current: number | null = null;
    for (const part of this.#recording) {
      if (part.kind === "life") {
        if (current !== null) yield { kind: "ended", life: current, status: this.status() };
        current = part.life;
        const { inputsBefore, boot, protocol } = part.header;
        const missing = part.missing ?? this.#begin(protocol, part.base);
        if (missing !== null) this.#replica = null;
        yield { kind: "life", life: part.life, missing, inputsBefore, boot };
      } else if (part.kind === "input") {
        const { life, number, recorded } = part;
        yield { life, number, at: recorded.at, ...this.#replayInput(recorded) };
      } else yield part;
    }
    if (current !== null) yield { kind: "ended", life: current, status: this.status() };
  }

  #begin(name: string, { config, saved }: RecordedBase): string | null {
    const { ports, service, protocolOf = protocolNamed } = this.#with;
    const protocol = orNull(() => protocolOf(name));
    if (protocol === null) return "unknown-protocol";
    try {
      this.#replica = { machine: protocol.replica(config, ports, service, saved), protocol };
      return null;
    } catch (error) {
      // The recorded configuration or state might be invalid.
      if (error instanceof RangeError || error instanceof RecoveryError) return `damaged: ${error.message}`;
      throw error;
    }
  }

  #replayInput({ input: raw, marks }: RecordedInput) {
    if (this.#replica === null) return { kind: "skipped", because: null } as const;
    const { machine, protocol } = this.#replica;
    const input = inputOf(raw, protocol);
    if ("code" in input) {
      this.#replica = null;
      return { kind: "skipped", because: `${input.code}: ${input.detail}` } as const;
    }
    const recorded = marks.map(markKind);
    let effects: readonly Effect<MessageBase>[] = [];
    let divergence: Divergence | null;
    try {
      effects = machine.step(input);
      divergence = firstDifference(marks, effects);
    } catch (error) {
      const thrown = error instanceof Error ? error.message : String(error);
      divergence = { index: 0, recorded: recorded[0] ?? null, now: null, thrown };
    }
    if (divergence !== null) this.#replica = null;
    return { kind: "input", input, effects, recorded, divergence } as const;
  }
}

export function inputOf(raw: RawInput, { codec }: Pick<Protocol, "codec">): Input<MessageBase> | DecodeError {
  if (raw.kind !== "message") return raw;
  const { signer, via, payload, signature, attachment } = raw;
  const decoded = codec.decode(payload);
  if (!decoded.ok) return decoded.error;
  const { message } = decoded;
  return { kind: "message", via, signed: { kind: message.kind, signer, message, payload, signature, attachment } };
}

function firstDifference(recorded: readonly EffectMark[], effects: readonly Effect<MessageBase>[]): Divergence | null {
  const now = effects.map(effectMark);
  const length = Math.max(recorded.length, now.length);
  const index = Array.from({ length }).findIndex((_, i) => {
    const [one, other, effect] = [recorded[i], now[i], effects[i]];
    return one?.code !== other?.code || (one?.sum !== other?.sum && !(effect && lacksSignature(effect)));
  });
  if (index < 0) return null;
  const kindOf = (mark: EffectMark | undefined) => (mark === undefined ? null : markKind(mark));
  return { index, recorded: kindOf(recorded[index]), now: kindOf(now[index]), thrown: null };
}

/** Selects one run of a replica, or all runs if `life` is null. */
export type ReplayWish = Readonly<{ dir: string; cluster: ClusterConfig; replica: number; life: number | null }>;

/** Replays a replica with its service, and with its key if the folder has that key. Doesn't change any files. */
export class ReplicaReplay extends Replay {
  /** @throws ClusterError if the replica's key or service can't be used */
  constructor(wish: ReplayWish) {
    const service = serviceOf(wish.dir, wish.cluster);
    const { dir, cluster, replica } = wish;
    const ports =
      accessTo(dir, cluster, replica) === "here" && !hasEnded(dir)
        ? portsOf(keyringOf(wish))
        : portsWithoutKey(publicKeysOf(cluster), replicaPrincipal(replicaId(replica)));
    super(recordedParts(wish), { service, ports });
  }
}

export function* recordedParts({ dir, cluster, replica, life }: ReplayWish): Generator<RecordingPart> {
  const folder = new ClusterPaths(dir).recording(replica);
  /** Ignores limits and timeouts, because they can change between runs. */
  const fits = ({ config }: RecordedBase) =>
    config.self === replica &&
    config.replicas === cluster.replicas.length &&
    config.faults === cluster.faults &&
    config.clients === cluster.clients.length;
  for (const part of readRecording({ folder, clusterId: cluster.clusterId, replica }))
    if (life === null || part.kind === "unreadable" || part.life === life)
      yield part.kind === "life" && part.base !== null && !fits(part.base) ? { ...part, base: null, missing: "damaged" } : part;
}

/** Converts a time in a replica's recording to milliseconds since 1970. Returns null if its computer has restarted since then. */
export function calendarTime(
  { dir, replica }: Pick<ReplayWish, "dir" | "replica">,
  at: number,
  boot: string | null,
): number | null {
  const measured = measuredClock(new ClusterPaths(dir), replica);
  if (measured !== null) return measured.boot === boot ? at - measured.aheadMs : null;
  return boot === null || boot !== bootId() ? null : Date.now() - (traceNow() - at);
}

function keyringOf({ dir, cluster, replica }: ReplayWish): Keyring {
  try {
    return openKeyring(cluster, replicaPrincipal(replicaId(replica)), keyFileOf(new ClusterPaths(dir), cluster, replica));
  } catch (error) {
    throw new ClusterError("cluster-damaged", `replica ${replica} cannot be replayed without its key: ${reasonOf(error)}`, {
      cause: error,
    });
  }
}

/** Takes the place of each signature that needs the replica's own key. No real signature begins like this. */
const MARK = Buffer.from("needs the key of the replica");

/** The operator can replay a replica without its key. Only the replica's own signatures are then missing. */
function portsWithoutKey(keys: PublicKeys, self: Principal): Ports {
  const sign = (payload: Uint8Array) => {
    const digest = Buffer.from(sha256(payload), "hex");
    return new Uint8Array(Buffer.concat([MARK, digest, Buffer.alloc(SIGNATURE_BYTES)], SIGNATURE_BYTES));
  };
  return {
    hash: sha256,
    sign,
    verify: (signer, payload, signature) =>
      principalName(signer) === principalName(self) && hasMark(signature)
        ? sign(payload).every((byte, index) => byte === signature[index])
        : keys.verifyMessage(signer, payload, signature),
  };
}

/** True if the effect contains `MARK` instead of a signature. Its checksum then can't match the recording. */
function lacksSignature(effect: Effect<MessageBase>): boolean {
  switch (effect.kind) {
    case "persist":
      return hasMark(effect.record);
    case "send":
    case "reply":
    case "broadcast":
      return hasMark(effect.signed.signature);
    case "checkpoint-stable":
      return effect.records.some(hasMark);
    default:
      return false;
  }
}

function hasMark(bytes: Uint8Array): boolean {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).includes(MARK);
}
