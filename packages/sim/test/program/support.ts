import {
  type ClientId,
  clientCodec,
  clientPrincipal,
  type Effect,
  type Machine,
  type Principal,
  type ReplicaConfig,
  type ReplicaId,
  replicaPrincipal,
  type Service,
  type SessionId,
  type SignedOf,
  succeeded,
  type Timestamp,
} from "@bft/core";
import { PBFT, type PbftMessage } from "@bft/core/pbft";
import { addSimProtocol, type Line, type Program, type ProgramProtocol, programProtocol } from "@bft/sim/program";
import { simPorts } from "../../../lies/src/base/keys.ts";

type Saved = { readonly lives: number; readonly records: readonly string[] };
type Carried = Readonly<Record<"type" | "payload" | "signature" | "attachment", string>> & { readonly signer: Principal };
type Request = Extract<Line, { readonly type: "request" }>;

const text = (bytes: Uint8Array | null) => Buffer.from(bytes ?? []).toString("base64");
const bytes = (written: string) => new Uint8Array(Buffer.from(written, "base64"));

/**
 * The built-in PBFT as a program that `bft grade` can judge. It can't be such a program by itself: its messages are bytes, and the keys of
 * the simulator sign them.
 */
export class PbftProgram implements Program {
  readonly #settings: Partial<ReplicaConfig>;
  #machine: Machine<PbftMessage> | null = null;
  #self = 0 as ReplicaId;
  #others: readonly number[] = [];
  #saved: Saved = { lives: 0, records: [] };
  /** The requests that the machine has executed. */
  readonly #executed: Readonly<Record<"id" | "op", string>>[] = [];
  /** How many of them bft knows of. */
  #told = 0;

  constructor(settings: Partial<ReplicaConfig> = {}) {
    this.#settings = settings;
  }

  ask(text: string): string {
    const line = JSON.parse(text) as Line;
    const before = this.#saved;
    const effects = line.type === "init" ? this.#start(line) : this.#hear(line);
    const actions = [...effects.flatMap((effect) => this.#actionsFor(effect)), ...this.#executions()];
    return JSON.stringify(this.#saved === before ? actions : [{ do: "save", state: this.#saved }, ...actions]);
  }

  end(): void {}

  #start({ id, n, f, saved, executed }: Extract<Line, { readonly type: "init" }>): readonly Effect<PbftMessage>[] {
    this.#self = id as ReplicaId;
    this.#others = Array.from({ length: n }, (_, each) => each).filter((each) => each !== id);
    const before = (saved as Saved | null) ?? this.#saved;
    this.#saved = { ...before, lives: before.lives + 1 };
    this.#told = executed.length;
    const config: ReplicaConfig = {
      self: this.#self,
      replicas: n,
      faults: f,
      clients: 8,
      checkpointInterval: 256,
      viewChangeTimeoutMs: 500,
      statusIntervalMs: 200,
      pipelineDepth: 4,
      batchOperationsMax: 8,
      batchBytesMax: 65_536,
      operationBytesMax: 8_192,
      clientWindow: 1,
      ...this.#settings,
    };
    const execute: Service["execute"] = (_, operation) => {
      const [id = ""] = operation.split(" ", 1);
      this.#executed.push({ id, op: operation.slice(id.length + 1) });
      return succeeded(null);
    };
    const machine = PBFT.replica(
      config,
      simPorts(replicaPrincipal(this.#self)),
      { name: "order", usage: "", execute },
      {
        state: null,
        records: this.#saved.records.map(bytes),
        lost: false,
        session: this.#saved.lives as SessionId,
      },
    );
    this.#machine = machine;
    return machine.step({ kind: "start" });
  }

  #hear(line: Exclude<Line, { readonly type: "init" }>): readonly Effect<PbftMessage>[] {
    const machine = this.#machine as Machine<PbftMessage>;
    if (line.type === "timer") return machine.step({ kind: "timer-fired", timer: line.name });
    const signed = line.type === "request" ? signedRequest(line) : readSigned(line.body as unknown as Carried);
    const via = line.type === "request" ? signed?.signer : replicaPrincipal(line.from as ReplicaId);
    if (signed === null || via === undefined || machine.reasonToDrop(via, signed.message) !== null) return [];
    return machine.step({ kind: "message", signed, via });
  }

  #actionsFor(effect: Effect<PbftMessage>): readonly object[] {
    switch (effect.kind) {
      case "persist":
        this.#saved = { ...this.#saved, records: [...this.#saved.records, text(effect.record)] };
        return [];
      case "send":
      case "broadcast": {
        const { kind: type, signer, payload, signature, attachment } = effect.signed;
        const body: Carried = { type, signer, payload: text(payload), signature: text(signature), attachment: text(attachment) };
        return [{ do: "send", to: effect.kind === "send" ? effect.to : this.#others, body }];
      }
      case "start-timer":
        return [{ do: "timer", name: effect.timer, ms: effect.delayMs }];
      case "cancel-timer":
        return [{ do: "timer", name: effect.timer, ms: null }];
      default:
        return [];
    }
  }

  #executions(): readonly object[] {
    const requests = this.#executed.slice(this.#told);
    this.#told += requests.length;
    return requests.map((request) => ({ do: "execute", request }));
  }
}

/** The client's request, as the built-in PBFT reads it. */
function signedRequest({ id, op }: Request): SignedOf<PbftMessage> {
  const [client = 0, number = 0] = id.slice(1).split(".").map(Number);
  const timestamp = number as Timestamp;
  const place = { client: client as ClientId, session: 1 as SessionId, after: 0 as Timestamp, timestamp, previous: null };
  const operations = [`${id} ${op}`];
  const message = { kind: "request", ...place, operations, readOnly: false, oldest: timestamp, repliers: null } as const;
  const [signer, payload] = [clientPrincipal(place.client), clientCodec.encode(message)];
  return { kind: "request", signer, message, payload, signature: simPorts(signer).sign(payload), attachment: null };
}

/** Returns null unless a replica or client really signed this. */
function readSigned(body: Carried): SignedOf<PbftMessage> | null {
  try {
    const { signer, payload, signature, attachment } = body;
    const signed = {
      signer,
      payload: bytes(payload),
      signature: bytes(signature),
      attachment: attachment === "" ? null : bytes(attachment),
    };
    const decoded = PBFT.codec.decode(signed.payload);
    if (!decoded.ok || !simPorts(signer).verify(signer, signed.payload, signed.signature)) return null;
    return { ...signed, kind: decoded.message.kind, message: decoded.message } as SignedOf<PbftMessage>;
  } catch {
    return null;
  }
}

/** Makes programs usable in worlds. */
export function protocolOf(name: string, start: () => Program): ProgramProtocol {
  const protocol = programProtocol(name, start);
  addSimProtocol(protocol);
  return protocol;
}
