import type { DecodeError, Effect, Input, Machine, MachineStatus, MessageBase, Ports, Protocol, Service } from "@bft/core";
import { RecoveryError, replicaId, replicaPrincipal } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { type Keyring, portsOf, SIGNATURE_BYTES, sha256 } from "@bft/net";
import { type ClusterConfig, openKeyring, publicKeysOf } from "../cluster/config.js";
import { accessTo, ClusterPaths, hasEnded } from "../cluster/paths.js";
import { keyFileOf } from "../cluster/replica-keys.js";
import { serviceOf } from "../cluster/service.js";
import { bootId, traceNow } from "../disk/machine-clock.js";
import { ClusterError, orNull, reasonOf } from "../errors.js";
import { measuredClock } from "../trace/replica-clock.js";
import type { RecordedBase } from "./base.js";
import { type EffectMark, effectMark, markKind, type RawInput, type RecordedInput, type RecordingHeader } from "./format.js";
import { type NoBase, type RecordingPart, readRecording } from "./recording-reader.js";

/** The first effect that differs from the recording. `recorded` and `now` are kinds of effects, or null if there is no effect. */
type Divergence = Readonly<{ index: number; recorded: string | null; now: string | null; thrown: string | null }>;

/** Why a run can't be replayed to its end. */
export interface NotDone {
  readonly kind: NoBase | "unknown-protocol" | "diverged";
  readonly detail: string | null;
}

type Replayed =
  | {
      readonly kind: "input";
      readonly input: Input<MessageBase>;
      readonly effects: readonly Effect<MessageBase>[];
      readonly recorded: readonly string[];
      readonly divergence: Divergence | null;
    }
  /** If the replay stopped at this input, `because` says why. */
  | { readonly kind: "skipped"; readonly because: string | null };

export type ReplayEvent =
  /** A run of the process begins. */
  | ({ readonly kind: "life"; readonly notDone: NotDone | null } & Pick<RecordingHeader, "life" | "inputsBefore" | "boot">)
  | (Replayed & Readonly<Record<"life" | "number" | "at", number>>)
  | Extract<RecordingPart, { kind: "torn" | "unreadable" }>
  /** `status` is null if the replay stopped earlier. */
  | { readonly kind: "ended"; readonly life: number; readonly status: MachineStatus | null };

interface ReplayWith {
  readonly ports: Ports;
  readonly service: Service;
  /** Tests pass a modified protocol, so that the replay differs. */
  readonly protocolOf?: (name: string) => Protocol;
}

/** The core is pure, so the same inputs must have the same effects. After a difference, the rest of the run is skipped. */
export function replayOf(recording: Iterable<RecordingPart>, { ports, service, protocolOf = protocolNamed }: ReplayWith) {
  /** Null if the rest of the current run can't be replayed. */
  let replica: { readonly machine: Machine<MessageBase>; readonly protocol: Protocol } | null = null;
  const status = () => replica?.machine.inspect() ?? null;
  return { events, status };

  function* events(): Generator<ReplayEvent> {
    let current: number | null = null;
    for (const part of recording) {
      if (part.kind === "life") {
        if (current !== null) yield { kind: "ended", life: current, status: status() };
        current = part.life;
        const { inputsBefore, boot, protocol } = part.header;
        yield { kind: "life", life: part.life, notDone: begin(protocol, part.base), inputsBefore, boot };
      } else if (part.kind === "input") {
        const { life, number, recorded } = part;
        yield { life, number, at: recorded.at, ...replayInput(recorded) };
      } else yield part;
    }
    if (current !== null) yield { kind: "ended", life: current, status: status() };
  }

  function begin(name: string, base: RecordedBase | NoBase): NotDone | null {
    replica = null;
    if (typeof base === "string") return { kind: base, detail: null };
    const protocol = orNull(() => protocolOf(name));
    if (protocol === null) return { kind: "unknown-protocol", detail: null };
    try {
      replica = { machine: protocol.replica(base.config, ports, service, base.saved), protocol };
      return null;
    } catch (error) {
      if (error instanceof RangeError || error instanceof RecoveryError) return { kind: "damaged", detail: error.message };
      throw error;
    }
  }

  function replayInput({ input: raw, marks }: RecordedInput): Replayed {
    if (replica === null) return { kind: "skipped", because: null };
    const { machine, protocol } = replica;
    const input = inputOf(raw, protocol);
    if ("code" in input) {
      replica = null;
      return { kind: "skipped", because: `${input.code}: ${input.detail}` };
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
    if (divergence !== null) replica = null;
    return { kind: "input", input, effects, recorded, divergence };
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

/** Uses the replica's service, and its key if the key is here. @throws ClusterError if either can't be used */
export function replayReplica(wish: ReplayWish) {
  const { dir, cluster, replica } = wish;
  const service = serviceOf(dir, cluster);
  const hasKey = accessTo(dir, cluster, replica) === "here" && !hasEnded(dir);
  return replayOf(recordedParts(wish), { service, ports: hasKey ? portsOf(keyringOf(wish)) : portsWithoutKey(wish) });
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
      yield part.kind === "life" && typeof part.base !== "string" && !fits(part.base) ? { ...part, base: "damaged" } : part;
}

/** Converts a recorded time to milliseconds since 1970. Returns null if the replica's machine has restarted since. */
export function calendarTime({ dir, replica }: ReplayWish, at: number, boot: string | null): number | null {
  const measured = measuredClock(new ClusterPaths(dir), replica);
  if (measured !== null) return measured.boot === boot ? at - measured.aheadMs : null;
  return boot === null || boot !== bootId() ? null : Date.now() - (traceNow() - at);
}

function keyringOf({ dir, cluster, replica }: ReplayWish): Keyring {
  try {
    return openKeyring(cluster, replicaPrincipal(replicaId(replica)), keyFileOf(new ClusterPaths(dir), cluster, replica));
  } catch (error) {
    const message = `replica ${replica} cannot be replayed without its key: ${reasonOf(error)}`;
    throw new ClusterError("cluster-damaged", message, { cause: error });
  }
}

/** Without the replica's key, a replay makes up signatures that begin with this mark. No real signature does. */
const MARK = Buffer.from("needs the key of the replica");

function portsWithoutKey({ cluster, replica }: ReplayWish): Ports {
  const keys = publicKeysOf(cluster);
  const sign = (payload: Uint8Array) => {
    const digest = Buffer.from(sha256(payload), "hex");
    return new Uint8Array(Buffer.concat([MARK, digest, Buffer.alloc(SIGNATURE_BYTES)], SIGNATURE_BYTES));
  };
  return {
    hash: sha256,
    sign,
    verify: (signer, payload, signature) =>
      signer.role === "replica" && signer.id === replica && hasMark(signature)
        ? sign(payload).every((byte, index) => byte === signature[index])
        : keys.verifyMessage(signer, payload, signature),
  };
}

/** The checksum of an effect with a made-up signature can't match the recording. */
function lacksSignature(effect: Effect<MessageBase>): boolean {
  if (effect.kind === "persist") return hasMark(effect.record);
  if (effect.kind === "checkpoint-stable") return effect.records.some(hasMark);
  return "signed" in effect && hasMark(effect.signed.signature);
}

function hasMark(bytes: Uint8Array): boolean {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).includes(MARK);
}
