import { ClusterError, orNull, reasonOf } from "@bft/basics/errors";
import {
  type DecodeError,
  type Effect,
  type Input,
  type Machine,
  type MachineStatus,
  type Ports,
  type Protocol,
  RecoveryError,
  replicaId,
  replicaPrincipal,
  type Service,
} from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { type Keyring, portsOf, SIGNATURE_BYTES, sha256, wallNow } from "@bft/net";
import { type ClusterConfig, openKeyring, publicKeysOf } from "../cluster/config.ts";
import { keyFileOf } from "../cluster/keys.ts";
import { accessTo, ClusterPaths, hasEnded } from "../cluster/paths.ts";
import { serviceOf } from "../cluster/service.ts";
import { bootId, traceNow } from "../disk/host-clock.ts";
import { checksum, type EffectMark, markKind, type RawInput, type RecordedInput } from "../recording/format.ts";
import {
  type NoBase,
  type RecordedBase,
  type RecordingHeader,
  type RecordingPart,
  readRecording,
} from "../recording/recording.ts";
import { measuredClock } from "../trace/replica-clock.ts";

/** Why a run can't be replayed to its end. */
export interface NotDone {
  readonly kind: NoBase | "unknown-protocol" | "diverged";
  readonly detail: string | null;
}

/** The first effect in which a replay differs from the recording: its kind then and now, or the error instead. */
export interface ReplayDivergence {
  readonly index: number;
  readonly recorded: string | null;
  readonly now: Effect["kind"] | null;
  readonly thrown: string | null;
}

/** One recorded input, and what the machine has made of it this time. */
export interface ReplayedInput {
  readonly number: number;
  readonly at: number;
  readonly input: Input;
  readonly effects: readonly Effect[];
  /** The kinds of the effects in the recording. */
  readonly recorded: readonly string[];
  readonly divergence: ReplayDivergence | null;
}

/** How far the replay of one life has got. A life is one run of the replica's process. */
export interface ReplayedLife {
  readonly life: number;
  notDone: NotDone | null;
  inputsGone: number;
  inputs: number;
  inputsDone: number;
  /** Counts only the effects that match the recording. */
  effects: number;
  viewsEntered: number;
  statesInstalled: number;
  /** The time of the last input, on the trace's clock. */
  until: number | null;
  readonly boot: string | null;
  tornBytes: number;
  /** The final state, if the run was replayed to its end. */
  reached: MachineStatus | null;
  lastDone: ReplayedInput | null;
}

function lifeOf({ life, inputsBefore, boot }: RecordingHeader): ReplayedLife {
  return {
    life,
    notDone: null,
    inputsGone: inputsBefore,
    inputs: 0,
    inputsDone: 0,
    effects: 0,
    viewsEntered: 0,
    statesInstalled: 0,
    until: null,
    boot,
    tornBytes: 0,
    reached: null,
    lastDone: null,
  };
}

interface ReplayWith {
  readonly ports: Ports;
  readonly service: Service;
  readonly onLife?: ((life: number) => void) | undefined;
  /** Tests pass a modified protocol, so that the replay differs. */
  readonly protocolOf?: (name: string) => Protocol;
}

/**
 * A machine is pure, so the same inputs must have the same effects. After a difference, the rest of the run is skipped.
 */
export function replayOf(recording: Iterable<RecordingPart>, { ports, service, onLife, protocolOf = protocolNamed }: ReplayWith) {
  const lives: ReplayedLife[] = [];
  let unreadable = 0;
  /** Null if the rest of the current run can't be replayed. */
  let replica: { readonly machine: Machine; readonly protocol: Protocol } | null = null;
  for (const part of recording) {
    const life = lives.at(-1);
    if (part.kind === "unreadable") unreadable += 1;
    if (part.kind === "input" && life !== undefined) addInput(life, part.number, part.recorded);
    if (part.kind === "torn" && life !== undefined) addTorn(life, part.bytes);
    if (part.kind === "life") {
      end();
      onLife?.(part.life);
      lives.push({ ...lifeOf(part.header), notDone: begin(part.header.protocol, part.base) });
    }
  }
  end();
  return { lives, unreadable };

  function begin(name: string, base: RecordedBase | NoBase): NotDone | null {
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

  function end(): void {
    const life = lives.at(-1);
    if (life !== undefined && replica !== null) life.reached = replica.machine.inspect();
    replica = null;
  }

  function addInput(life: ReplayedLife, number: number, { at, input: raw, marks }: RecordedInput): void {
    life.inputs += 1;
    life.until = at;
    if (replica === null) return;
    const input = inputOf(raw, replica.protocol);
    if ("code" in input) {
      life.notDone ??= { kind: "damaged", detail: `${input.code}: ${input.detail}` };
      replica = null;
      return;
    }
    life.lastDone = { number, at, ...step(replica.machine, input, marks) };
    const { effects, divergence } = life.lastDone;
    life.inputsDone += 1;
    life.effects += divergence?.index ?? effects.length;
    if (divergence === null) {
      life.viewsEntered += effects.filter(({ kind }) => kind === "view-entered").length;
      life.statesInstalled += effects.filter(({ kind }) => kind === "state-installed").length;
    } else {
      life.notDone = { kind: "diverged", detail: null };
      replica = null;
    }
  }
}

function addTorn(life: ReplayedLife, bytes: number): void {
  // A killed process leaves only one incomplete part, so a second one means damage.
  if (life.tornBytes > 0) life.notDone ??= { kind: "damaged", detail: "a part of it is missing" };
  life.tornBytes += bytes;
}

export function inputOf(raw: RawInput, { codec }: Pick<Protocol, "codec">): Input | DecodeError {
  if (raw.kind !== "message") return raw;
  const { signer, via, payload, signature, attachment } = raw;
  const decoded = codec.decode(payload);
  if (!decoded.ok) return decoded.error;
  const { message } = decoded;
  return { kind: "message", via, signed: { kind: message.kind, signer, message, payload, signature, attachment } };
}

function step(machine: Machine, input: Input, marks: readonly EffectMark[]): Omit<ReplayedInput, "number" | "at"> {
  let effects: readonly Effect[] = [];
  let thrown: string | null = null;
  try {
    effects = machine.step(input);
  } catch (error) {
    thrown = reasonOf(error);
  }
  let index = 0;
  while (isSame(marks[index], effects[index])) index += 1;
  const recorded = marks.map(markKind);
  const differs = index < marks.length || index < effects.length || thrown !== null;
  const divergence = differs ? { index, recorded: recorded[index] ?? null, now: effects[index]?.kind ?? null, thrown } : null;
  return { input, effects, recorded, divergence };
}

function isSame(mark: EffectMark | undefined, effect: Effect | undefined): boolean {
  if (mark === undefined || effect === undefined || markKind(mark) !== effect.kind) return false;
  return mark.sum === checksum(effect) || lacksSignature(effect);
}

/**
 * Selects one run of a replica, or all runs if `life` is null.
 * The selection ends after the input with the number `upTo`.
 */
export type ReplayWish = Readonly<{ dir: string; cluster: ClusterConfig; replica: number; life: number | null; upTo?: number }>;

/** The replay of everything that one replica has recorded. */
export interface ReplayedReplica {
  readonly lives: readonly ReplayedLife[];
  readonly unreadable: number;
  /** False if the replay ran without the replica's secret key. */
  readonly hasKey: boolean;
  /** The time of day at which the recording ends, if it is known. */
  readonly untilMs: number | null;
}

/** @throws ClusterError if the replica's service or its local key can't be used */
export function replayReplica(wish: ReplayWish, onLife?: ReplayWith["onLife"]): ReplayedReplica {
  const { dir, cluster, replica } = wish;
  const service = serviceOf(dir, cluster);
  const hasKey = accessTo(dir, cluster, replica) === "here" && !hasEnded(dir);
  const ports = hasKey ? portsOf(keyringOf(wish)) : portsWithoutKey(wish);
  const report = replayOf(recordedParts(wish), { service, onLife, ports });
  return { ...report, hasKey, untilMs: endOf(wish, report.lives) };
}

export function* recordedParts({ dir, cluster, replica, life, upTo }: ReplayWish): Generator<RecordingPart> {
  const folder = new ClusterPaths(dir).recording(replica);
  /** Doesn't compare limits and timeouts, because they can change between runs. */
  const fitsCluster = ({ config }: RecordedBase) =>
    config.self === replica &&
    config.replicas === cluster.replicas.length &&
    config.faults === cluster.faults &&
    String(config.stakes) === String(cluster.stakes) &&
    config.clients === cluster.clients.length;
  for (const part of readRecording({ folder, clusterId: cluster.clusterId, replica })) {
    if (life !== null && part.kind !== "unreadable" && part.life !== life) continue;
    const hasBase = part.kind === "life" && typeof part.base === "object";
    yield hasBase && !fitsCluster(part.base) ? { ...part, base: "damaged" } : part;
    if (part.kind === "input" && part.number === upTo) return;
  }
}

/** The time of the last input, in milliseconds since 1970. Null if the replica's machine has restarted since. */
function endOf({ dir, replica }: ReplayWish, lives: readonly ReplayedLife[]): number | null {
  const { until: at = null, boot = null } = lives.findLast(({ until }) => until !== null) ?? {};
  if (at === null) return null;
  const measured = measuredClock(new ClusterPaths(dir), replica);
  if (measured !== null) return measured.boot === boot ? at - measured.aheadMs : null;
  return boot === null || boot !== bootId() ? null : wallNow() - (traceNow() - at);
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
        ? Buffer.compare(sign(payload), signature) === 0
        : keys.verifyMessage(signer, payload, signature),
  };
}

/** With a made-up signature, an effect's checksum can't match the recording, so only its kind is compared. */
function lacksSignature(effect: Effect): boolean {
  if (effect.kind === "persist") return hasMark(effect.record);
  if (effect.kind === "checkpoint-stable") return effect.records.some(hasMark);
  return "signed" in effect && hasMark(effect.signed.signature);
}

function hasMark(bytes: Uint8Array): boolean {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).includes(MARK);
}
