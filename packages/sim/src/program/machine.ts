import {
  type ClientId,
  callService,
  clientCodec,
  type Effect,
  type Input,
  type Machine,
  type MachineStatus,
  MerkleStore,
  type Ports,
  PrefixStore,
  type ReplicaConfig,
  type ReplicaId,
  replicaPrincipal,
  type SavedState,
  type SeqNum,
  type Service,
  type SessionId,
  type SignedOf,
  type Timestamp,
  type View,
} from "@bft/core";
import { signAs } from "../world/keys.js";
import { type Action, readActions } from "./actions.js";
import type { Journal } from "./journal.js";
import { idOf, type Json, type Line } from "./lines.js";
import { codec, lineOf, type ProgramMessage, requestLine, type Said } from "./messages.js";
import { type Program, ProgramError, shown } from "./program.js";

/** A program must not send itself messages forever. */
const TURNS_MAX = 1_000;
/** The error for a message that is nested too deeply. Encoding takes one call for each level, so the stack would overflow. */
const TOO_DEEP = "nests lists or objects too deeply";

const UNDECLARED =
  'can "append" only if it has answered "init" with what it tolerates, such as {"do":"declare","tolerates":"crashes"}';

/** The simulator cannot read a program's messages, so nothing about its memory is known. */
export const NOTHING_RETAINED = { slots: 0, votes: 0, requests: 0, batches: 0, viewChanges: 0, checkpointVotes: 0, snapshots: 0 };

type Reply = Extract<Effect<ProgramMessage>, { readonly kind: "reply" }>;

type Executed = Extract<Action, { readonly do: "execute" }>;

/** A record on a program's disk, as JSON. Each `save`, `append` and `execute` action writes one. */
type SavedRecord = { readonly save: Json } | { readonly append: Json } | { readonly execute: Executed };

const [utf8, decoder] = [new TextEncoder(), new TextDecoder()];

/** Runs a user's program as a replica. The program only decides the order of the requests. This class executes and answers them. */
export class ProgramMachine implements Machine<ProgramMessage> {
  readonly #program: Program;
  readonly #journal: Journal;
  readonly #config: ReplicaConfig;
  readonly #ports: Ports;
  readonly #service: Service;
  readonly #store = new MerkleStore();
  readonly #values = new PrefixStore(this.#store, "s/");
  readonly #executed: string[] = [];
  readonly #replies = new Map<string, Reply>();
  /** The names of all timers that the program has ever set. */
  readonly #timers = new Set<string>();
  #saved: Json = null;
  /** What the program has appended since it last saved something. */
  #appended: Json[] = [];
  /** Null if the program has not declared what it tolerates. */
  readonly #seed: number | null;
  #effects: Effect<ProgramMessage>[] = [];
  /** What the program has not read yet. Its messages to itself arrive at once. */
  #unread: string[] = [];

  constructor(program: Program, journal: Journal, config: ReplicaConfig, ports: Ports, service: Service, saved: SavedState) {
    this.#program = program;
    this.#journal = journal;
    this.#config = config;
    this.#ports = ports;
    this.#service = service;
    this.#seed = journal.seedOf(config.self, saved.session ?? 0);
    for (const record of saved.records) {
      const read = JSON.parse(decoder.decode(record)) as SavedRecord;
      if ("save" in read) [this.#saved, this.#appended] = [read.save, []];
      else if ("append" in read) this.#appended.push(read.append);
      else this.#execute(read.execute);
    }
  }

  /** @throws ProgramError if the program breaks the rules */
  step(input: Input<ProgramMessage>): readonly Effect<ProgramMessage>[] {
    // Ignore timers that the program never set. They belong to a liar.
    if (input.kind === "timer-fired" && !this.#timers.has(input.timer)) return [];
    this.#effects = [];
    this.#unread = [this.#lineOf(input)];
    for (let turns = 0; this.#unread.length > 0; turns++) {
      if (turns === TURNS_MAX) throw new ProgramError("sends messages to itself without end");
      const line = this.#unread.shift() as string;
      for (const action of readActions(this.#program.ask(line), line, this.#config.replicas)) this.#carryOut(action);
    }
    return this.#effects;
  }

  #lineOf(input: Input<ProgramMessage>): string {
    const { self, replicas, faults } = this.#config;
    const text = (line: Line) => JSON.stringify(line);
    if (input.kind === "start") {
      const more = this.#seed === null ? {} : { appended: this.#appended, seed: this.#seed };
      return text({ type: "init", id: self, n: replicas, f: faults, saved: this.#saved, executed: this.#executed, ...more });
    }
    if (input.kind === "timer-fired") return text({ type: "timer", name: input.timer });
    const { signed } = input;
    if (signed.kind === "request") {
      // If the client asks again, the answer was lost. Send the answer again, so that the program need not do so.
      const reply = this.#replies.get(idOf(signed.message));
      if (reply !== undefined) this.#effects.push(reply);
      this.#journal.hearRequest(requestLine(signed));
    }
    if (signed.kind === "message") this.#journal.hear(self, signed);
    return lineOf(signed);
  }

  #carryOut(action: Action): void {
    switch (action.do) {
      case "send":
        return this.#send(action.to, action.body);
      case "execute":
        this.#journal.actionsBefore = this.#effects.length;
        this.#persist({ execute: action });
        this.#effects.push(...this.#execute(action));
        return;
      case "timer": {
        const { name: timer, ms: delayMs } = action;
        this.#timers.add(timer);
        this.#effects.push(delayMs === null ? { kind: "cancel-timer", timer } : { kind: "start-timer", timer, delayMs });
        return;
      }
      case "save":
        return this.#persist({ save: action.state }, action.sync);
      case "append":
        if (this.#seed === null) throw new ProgramError(UNDECLARED);
        return this.#persist({ append: action.entry }, action.sync);
      case "declare":
    }
  }

  #send(to: readonly number[], body: Json): void {
    const { self, replicas } = this.#config;
    const signed = signedBy(self, body, this.#ports);
    this.#journal.spoke(self, replicas, body);
    const others = to.filter((id) => id !== self);
    if (others.length === replicas - 1) this.#effects.push({ kind: "broadcast", signed });
    else this.#effects.push(...others.map((id) => ({ kind: "send", to: id as ReplicaId, signed }) as const));
    if (to.includes(self)) this.#unread.push(lineOf(signed));
  }

  #persist(record: SavedRecord, sync = true): void {
    this.#effects.push({ kind: "persist", record: utf8.encode(JSON.stringify(record)), sync });
  }

  /** Doesn't filter duplicates: if a program executes a request twice, the checkers must see that. */
  #execute({ client, number, op }: Executed): readonly Effect<ProgramMessage>[] {
    const id = idOf({ client, timestamp: number });
    const operations = op.split("; ");
    const [seq, view] = [this.#executed.push(id) as SeqNum, 0 as View];
    const host = { service: this.#service, store: this.#store };
    const results = callService(host, this.#values, { client: client as ClientId, seq }, operations);
    const request = { client: client as ClientId, timestamp: number as Timestamp, operations, results };
    const message = { ...request, kind: "reply", session: 0 as SessionId, view, seq, ordered: true } as const;
    const signed = signAs(replicaPrincipal(this.#config.self), this.#ports, message, clientCodec.encode(message));
    const reply: Reply = { kind: "reply", to: request.client, signed };
    this.#replies.set(id, reply);
    const digest = this.#ports.hash(utf8.encode(`${id} ${op}`));
    return [{ kind: "executed", seq, view, digest, requests: [request] }, reply];
  }

  reasonToDrop(): null {
    return null;
  }

  state() {
    return this.#store.snapshot();
  }

  inspect(): MachineStatus {
    const { replicas, faults, self } = this.#config;
    const lastExecuted = this.#executed.length;
    const { view } = this.#journal;
    const primary = view % replicas;
    return {
      view,
      primary,
      isPrimary: primary === self,
      viewChange: null,
      lastExecuted,
      lowWaterMark: 0,
      highWaterMark: lastExecuted,
      queued: 0,
      waiting: [],
      wants: [],
      checkpointVotes: [],
      checkpoint: { seq: 0, stateDigest: "" },
      abstaining: null,
      transfer: null,
      slots: [],
      quorum: this.#journal.quorums(replicas, faults).quorum,
      retained: NOTHING_RETAINED,
    };
  }
}

/** @throws ProgramError if the body is nested too deeply */
function signedBy(self: ReplicaId, body: Json, ports: Ports): SignedOf<Said> {
  const message = { kind: "message", from: self, body } as const;
  try {
    return signAs(replicaPrincipal(self), ports, message, codec.encode(message));
  } catch (error) {
    throw error instanceof RangeError ? new ProgramError(TOO_DEEP) : error;
  }
}

/** Only this many bytes of a record are shown, because a program can save megabytes with each answer. */
const DESCRIBED_BYTES = 512;

export function describeRecord(record: Uint8Array) {
  const start = decoder.decode(record.subarray(0, DESCRIBED_BYTES));
  const [before = "", action = ""] = /^\{"(\w+)":/.exec(start) ?? [];
  if (action !== "execute")
    return { action, value: shown(start.slice(before.length, record.length > DESCRIBED_BYTES ? undefined : -1)) };
  const { client, number } = JSON.parse(decoder.decode(record)).execute as Executed;
  return { action, value: idOf({ client, timestamp: number }) };
}
