import {
  callService,
  clientCodec,
  type Effect,
  getOrCreate,
  type Input,
  type Machine,
  type MachineStatus,
  MerkleStore,
  PrefixStore,
  type Protocol,
  type ReplicaId,
  replicaPrincipal,
  type SeqNum,
  type SessionId,
  type SignedOf,
  stakesField,
  type View,
} from "@bft/core";
import { signAs } from "@bft/lies";
import { countWork } from "../base/work.ts";
import type { Decision } from "./blocks.ts";
import { fieldAdapter } from "./field-adapter.ts";
import type { Journal } from "./journal.ts";
import { codec, digestOf, idOf, type Json, type Line, lineOf, type ProgramMessage, requestLine, type Said } from "./lines.ts";
import { type Action, type Asked, askedIn, type Program, ProgramError, readActions, shown } from "./program.ts";
import { Reports } from "./reports.ts";
import { topicIn } from "./topic.ts";

const TURNS_MAX = 1_000;

const UNDECLARED =
  'can "append" only if it has answered "init" with what it tolerates, such as {"do":"declare","tolerates":"crashes"}';

const CANNOT_FETCH = 'can "fetch" only if it has declared "asksForBlocks":true';
/** The machine's own timer, which stands for the way of a fetch and its answer. */
const FETCH_TIMER = "answer to a fetch";

/** The simulator cannot read a program's messages, so nothing about its memory is known. */
export const NOTHING_RETAINED = { slots: 0, votes: 0, requests: 0, batches: 0, viewChanges: 0, checkpointVotes: 0, snapshots: 0 };

type Reply = Extract<Effect<ProgramMessage>, { readonly kind: "reply" }>;

type SavedRecord = Readonly<{ save: Json } | { append: Json } | { execute: Asked } | { decide: Decision }>;

const [utf8, decoder] = [new TextEncoder(), new TextDecoder()];

/** Runs a user's program as a replica. The program only orders the requests. The machine executes and answers them. */
export function programMachine(
  ask: Program["ask"],
  journal: Journal,
  ...[{ self, replicas, faults }, ports, service, disk]: Parameters<Protocol["replica"]>
): Machine<ProgramMessage> {
  const seed = journal.seedOf(self, disk.session ?? 0);
  const { plan, declared, now, quorums, canAsk } = journal.run;
  const uses = declared?.uses ?? [];
  const { asksForBlocks = false, deliversOnce = false } = declared ?? {};
  const keepsDecisions = uses.includes("blocks") || asksForBlocks || deliversOnce;
  /** Those on its disk, and those since its start. */
  const decidedHeights = new Set<number>();
  let isFetching = false;
  const reports = new Reports();
  /** The requests that this replica has heard of and not executed, by id. */
  const pool = new Map<string, string>();
  let decided: Decision | null = null;
  /** The highest block that the program has got from `journal.blocks`. */
  let received = -1;
  /** Set if the program has failed while it was asked for a lie, or as a twin. */
  let failure: ProgramError | null = null;
  const store = new MerkleStore();
  const values = new PrefixStore(store, "s/");
  const executed: string[] = [];
  const replies = new Map<string, Reply>();
  const timersEverSet = new Set<string>();
  let isTimeout = false;
  let saved: Json = null;
  /** What the program has appended since it last saved something. */
  let appended: Json[] = [];
  let effects: Effect<ProgramMessage>[] = [];
  /** The program's messages to itself arrive at once. */
  let unread: SignedOf<Said>[] = [];
  const fields = fieldAdapter((line) => attempt(() => answerTo(line)) ?? []);

  for (const record of disk.records) {
    const read = JSON.parse(decoder.decode(record)) as SavedRecord;
    if ("save" in read) [saved, appended] = [read.save, []];
    else if ("append" in read) appended.push(read.append);
    else if ("decide" in read) apply(read.decide);
    else execute(read.execute);
  }
  return { step, inspect, reasonToDrop: () => null, state: () => store.snapshot() };

  function step(input: Input<ProgramMessage>): readonly Effect<ProgramMessage>[] {
    // A timer that the program never set belongs to this replica's lie.
    if (input.kind === "timer-fired" && !timersEverSet.has(input.timer)) return [];
    // A liar can pass on a reply that was meant for a client. Programs have no line for that.
    if (input.kind === "message" && input.signed.kind !== "message" && input.signed.kind !== "request") return [];
    effects = [];
    isTimeout = input.kind === "timer-fired";
    journal.ownMessages = [];
    attempt(() => {
      tell(lineFor(input));
      if (uses.includes("blocks") && !asksForBlocks) catchUp();
    });
    // An engine may stop if it sees that its key has signed something else. A twin then just falls silent.
    // So does a liar whose adapter has failed to encode an invented lie.
    const mayStop = (declared !== null && plan.twins.includes(self)) || journal.canInvent(self);
    if (failure !== null && !mayStop) throw failure;
    return effects;
  }

  function attempt<T>(talk: () => T): T | null {
    try {
      return failure === null ? talk() : null;
    } catch (error) {
      if (!(error instanceof ProgramError)) throw error;
      failure = error;
      return null;
    }
  }

  function tell(first: string): void {
    unread = [];
    for (const action of answerTo(first)) carryOut(action);
    for (let turns = 1; unread.length > 0; turns++) {
      if (turns === TURNS_MAX) throw new ProgramError("sends messages to itself without end");
      const signed = unread.shift() as SignedOf<Said>;
      journal.ownMessages.push({ signed, after: effects.length });
      for (const action of answerTo(lineOf(signed))) carryOut(action);
    }
  }

  function answerTo(text: string): readonly Action[] {
    // The replica's clock has the speed of its timers. The small addend keeps rounding from making a timer early.
    const time = uses.includes("time") ? `,"now":${Math.floor(now() * (plan.settings.clockRates[self] ?? 1) + 1e-6)}` : "";
    const waiting = uses.includes("pool") ? `,"pool":${JSON.stringify([...pool.values()])}` : "";
    const line = time === "" && waiting === "" ? text : `${text.slice(0, -1)}${time}${waiting}}`;
    countWork("line for a program");
    return readActions(ask(line), line, replicas, journal.genuineRequests);
  }

  function catchUp(): void {
    const next = () => journal.blocks.dueAfter(Math.max(received, decided?.height ?? -1), now());
    for (let block = next(); block !== null; block = next()) {
      received = block.height;
      effects.push({ kind: "block-received", height: block.height });
      tell(JSON.stringify({ type: "block", ...block }));
    }
  }

  /** A fetch that is under way also answers the later ones. */
  function fetch(): void {
    if (!asksForBlocks) throw new ProgramError(CANNOT_FETCH);
    if (!isFetching) carryOut({ do: "timer", name: FETCH_TIMER, ms: Math.max(1, 2 * plan.network.delayMsMax) });
    isFetching = true;
  }

  function fetchedLine(): string {
    isFetching = false;
    const isReachable = (holder: number) => holder !== self && canAsk(self, holder);
    const blocks = journal.blocks.fetchedAfter(decided?.height ?? -1, now(), isReachable);
    for (const { height } of blocks) effects.push({ kind: "block-received", height });
    return JSON.stringify({ type: "blocks", blocks });
  }

  /** A lie changes nothing but the message, so only the program's `send` actions count. */
  function lieAbout(body: Json, name: string, to: readonly number[]) {
    const actions = attempt(() => answerTo(JSON.stringify({ type: "lie", name, to, body })));
    return (actions ?? []).filter((action) => action.do === "send");
  }

  function lineFor(input: Input<ProgramMessage>): string {
    const text = (line: Line) => JSON.stringify(line);
    if (input.kind === "start") {
      const more = seed === null ? {} : { appended, seed, ...(keepsDecisions && { decided }) };
      // `type` must come first, because grader/src/programs.ts recognises this line by its beginning.
      return text({ type: "init", id: self, n: replicas, f: faults, ...stakesField(plan), saved, executed, ...more });
    }
    if (input.kind === "timer-fired" && input.timer === FETCH_TIMER && isFetching) return fetchedLine();
    if (input.kind === "timer-fired") return text({ type: "timer", name: input.timer });
    const { signed } = input;
    if (signed.kind === "request") {
      // A client that repeats an executed request has missed the reply.
      const reply = replies.get(idOf(signed.message));
      const request = requestLine(signed);
      if (reply !== undefined) effects.push(reply);
      else pool.set(request.id, `${request.id} ${request.op}`);
      journal.hearRequest(request);
    }
    if (signed.kind === "message") journal.hear(self, signed);
    return lineOf(signed);
  }

  function carryOut(action: Action): void {
    switch (action.do) {
      case "send":
        return send(action.to, action.body);
      case "execute":
        if (journal.genuineRequests?.has(`${idOf(action)} ${action.op}`) === false) return;
        journal.actionsBefore = effects.length;
        persist({ execute: action });
        effects.push(...execute(action));
        return;
      case "timer": {
        const { name: timer, ms: delayMs } = action;
        timersEverSet.add(timer);
        effects.push(delayMs === null ? { kind: "cancel-timer", timer } : { kind: "start-timer", timer, delayMs });
        return;
      }
      case "save":
        return persist({ save: action.state }, action.sync);
      case "append":
        if (seed === null) throw new ProgramError(UNDECLARED);
        return persist({ append: action.entry }, action.sync);
      case "decide":
        return decide(action);
      case "fetch":
        return fetch();
      case "vote":
        journal.voted(reports, action);
        return void effects.push(...reports.eventsFor(action));
      case "round":
      case "lock":
        return void effects.push(...reports.eventsFor(action));
      case "declare":
      case "fields":
    }
  }

  function decide({ height, value, requests, block }: Decision): void {
    const decision = { height, value, requests, block };
    const again = deliversOnce && decidedHeights.has(height);
    // The event comes before the record, because a decision counts even if a crash makes the replica forget it.
    effects.push({ kind: "decided", height, value, ...(again && { again }) });
    journal.blocks.add(self, decision, now());
    if (requests.length > 0 || keepsDecisions) persist({ decide: decision });
    effects.push(...apply(decision));
  }

  /** A request can be in two blocks, because clients ask again. It is executed only once. */
  function apply(decision: Decision): readonly Effect<ProgramMessage>[] {
    decidedHeights.add(decision.height);
    if (decision.height > (decided?.height ?? -1)) decided = decision;
    const requests = decision.requests.flatMap((entry) => askedIn(entry) ?? []);
    return requests.flatMap((request) => (replies.has(idOf(request)) ? [] : execute(request)));
  }

  function send(to: readonly number[], body: Json): void {
    const signed = sign(body);
    journal.spoke(self, replicas, body);
    const place = reports.placeOf(body, (decided?.height ?? executed.length) + 1);
    const topic = topicIn(body, reports.round);
    if (isTimeout) getOrCreate(journal.saidOnTimeout, self, () => new Map()).set(topic.type, body);
    journal.wrote(signed, reports, {
      place,
      topic,
      fields,
      lie: (name, deceived) => lieAbout(body, name, deceived),
    });
    const others = to.filter((id) => id !== self);
    if (others.length === replicas - 1) effects.push({ kind: "broadcast", signed });
    else effects.push(...others.map((id) => ({ kind: "send", to: id as ReplicaId, signed }) as const));
    if (to.includes(self)) unread.push(signed);
  }

  function sign(body: Json): SignedOf<Said> {
    const message = { kind: "message", from: self, body } as const;
    try {
      return signAs(replicaPrincipal(self), ports, message, codec.encode(message));
    } catch (error) {
      // Encoding is recursive, so a deeply nested body overflows the stack.
      throw error instanceof RangeError ? new ProgramError("nests lists or objects too deeply") : error;
    }
  }

  function persist(record: SavedRecord, sync = true): void {
    effects.push({ kind: "persist", record: utf8.encode(JSON.stringify(record)), sync });
  }

  /** Doesn't filter duplicates: if a program executes a request twice, the checkers must see that. */
  function execute({ client, timestamp, op }: Asked): readonly Effect<ProgramMessage>[] {
    const id = idOf({ client, timestamp });
    const operations = op.split("; ");
    const [seq, view] = [executed.push(id) as SeqNum, 0 as View];
    const results = callService({ service, store }, values, { client, seq }, operations);
    const request = { client, timestamp, operations, results };
    const message = { ...request, kind: "reply", session: 0 as SessionId, view, seq, ordered: true } as const;
    const signed = signAs(replicaPrincipal(self), ports, message, clientCodec.encode(message));
    const reply: Reply = { kind: "reply", to: client, signed };
    replies.set(id, reply);
    pool.delete(id);
    const digest = digestOf(id, op);
    return [{ kind: "executed", seq, view, digest, requests: [request] }, reply];
  }

  function inspect(): MachineStatus {
    const lastExecuted = executed.length;
    const { view } = journal;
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
      quorum: quorums(replicas, faults, plan.stakes).quorum,
      retained: NOTHING_RETAINED,
    };
  }
}

/** Traces show only the start of a record, because a program can save megabytes with each answer. */
const DESCRIBED_BYTES = 512;

export function describeRecord(record: Uint8Array) {
  const start = decoder.decode(record.subarray(0, DESCRIBED_BYTES));
  const [before = "", action = ""] = /^\{"(\w+)":/.exec(start) ?? [];
  if (action === "decide") return { action: "execute", value: `height ${/\d+/.exec(start)?.[0]}` };
  if (action === "execute") return { action, value: idOf(JSON.parse(decoder.decode(record)).execute) };
  return { action, value: shown(start.slice(before.length, record.length > DESCRIBED_BYTES ? undefined : -1)) };
}
