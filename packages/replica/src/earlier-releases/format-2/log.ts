import { natural } from "@bft/basics/decode";
import { orNull } from "@bft/basics/errors";
import {
  ascending,
  type ClientId,
  DamageError,
  decodeWire,
  type Entry,
  getOrCreate,
  MerkleStore,
  PrefixStore,
  type SeqNum,
  type Service,
  type Snapshot,
  StepBudget,
  treeOf,
} from "@bft/core";
import * as v from "valibot";
import type { KeptSettings } from "../../cluster/config.ts";
import { entriesIn } from "../../disk/state-file.ts";

/** `decodeWire` returns large integers as bigints. */
const integer = v.pipe(v.union([v.number(), v.bigint()]), v.transform(Number), natural);
const bytes = v.instance(Uint8Array);
const texts = v.array(v.string());
const claim = v.looseTuple([integer, bytes]);
/** A request's fields: code, client, timestamp, operations, whether they only read, and `oldest`. */
const request = v.looseTuple([v.literal(1), integer, integer, texts, v.boolean(), integer]);
const commands = v.array(v.strictTuple([integer, integer, texts, integer]));

/** `oldest` is the oldest request for which the client still waited. */
type Command = readonly [client: number, timestamp: number, operations: readonly string[], oldest: number];

/** Can get a batch twice, because each segment repeats some earlier records. */
type Execute = (seq: number, batch: readonly Command[]) => void;

/** `installed` is the sequence number of the latest state that the replica has fetched from others. */
type Read = (code: unknown, fields: readonly unknown[], installed: number) => void;

/**
 * Records with the code `leaves` contain parts of a fetched state, and a record with `leaves + 1` completes that state.
 */
const LOGS = new Map([
  ["pbft", { leaves: 7, reader: pbftReader }],
  ["multipaxos", { leaves: 5, reader: paxosReader }],
  ["raft", { leaves: 4, reader: raftReader }],
]);

function pbftReader(execute: Execute): Read {
  return (code, fields) => {
    if (code !== 3) return;
    const [seq, , value] = as(v.looseTuple([integer, integer, bytes]), fields);
    const batch = decoded(v.array(claim), value).map(([, payload]): Command => {
      const [, client, timestamp, operations, , oldest] = decoded(request, payload);
      return [client, timestamp, operations, oldest];
    });
    execute(seq, batch);
  };
}

function paxosReader(execute: Execute): Read {
  const accepted = new Map<number, { readonly ballot: number; readonly value: Uint8Array }>();
  return (code, fields) => {
    if (code === 2) {
      const [seq, ballot, value] = as(v.looseTuple([integer, integer, bytes]), fields);
      if (ballot >= (accepted.get(seq)?.ballot ?? 0)) accepted.set(seq, { ballot, value });
    } else if (code === 3) {
      const [seq] = as(v.looseTuple([integer]), fields);
      // A segment can repeat this record without the value, which only an earlier segment contains.
      const value = accepted.get(seq)?.value;
      if (value !== undefined) execute(seq, decoded(commands, value));
    } else if (code === 4) {
      const [seq, , value] = as(v.looseTuple([integer, integer, bytes]), fields);
      execute(seq, decoded(commands, value));
    }
  };
}

function raftReader(execute: Execute): Read {
  const log: { readonly index: number; readonly term: number; readonly value: Uint8Array; readonly writtenIn: number }[] = [];
  let executed = 0;
  return (code, fields, installed) => {
    if (code === 2) {
      const [index, term, value, writtenIn] = as(v.looseTuple([integer, integer, bytes, integer]), fields);
      const at = log.findIndex((entry) => entry.index >= index);
      if (index <= Math.max(executed, installed) || log[at]?.term === term) return;
      // A record that a segment repeats must not overwrite the newer entry that has replaced it.
      if (writtenIn < (log.at(-1)?.writtenIn ?? 0)) return;
      if (at >= 0) log.length = at;
      log.push({ index, term, value, writtenIn });
    } else if (code === 3) {
      const [committed] = as(v.looseTuple([integer]), fields);
      while (log[0] !== undefined && log[0].index <= committed) {
        const { index, value } = log[0];
        execute(index, decoded(commands, value));
        executed = index;
        log.shift();
      }
    }
  };
}

function decoded<Schema extends v.GenericSchema>(schema: Schema, encoded: Uint8Array) {
  const result = decodeWire(encoded, { depthMax: 6, itemsMax: 1_000_000 });
  if (!result.ok) throw new DamageError(`a record cannot be read: ${result.error.detail}`);
  return as(schema, result.message);
}

function as<Schema extends v.GenericSchema>(schema: Schema, value: unknown): v.InferOutput<Schema> {
  const result = v.safeParse(schema, value);
  if (result.success) return result.output;
  throw new DamageError(`a record cannot be read: ${result.issues[0].message}`);
}

/** The first release refused all other operations of `kv`, so the replay must not execute them. */
const KV_OPERATIONS = /^(?:get|set|del|cas|scan)(?: |$)/;

/** Timestamps up to `floor` count as executed, and so do those in `replied`, which is sorted. */
type ClientRow = { floor: number; replied: number[] };

/** Repeats what a replica of the first release executed. */
export class ReplayedState {
  seq = 0;
  readonly #service: Service;
  readonly #settings: KeptSettings;
  readonly #store = new MerkleStore();
  readonly #serviceStore = new PrefixStore(this.#store, "s/");
  #clients = new Map<number, ClientRow>();

  constructor(service: Service, settings: KeptSettings, seq: number, state: readonly Entry[]) {
    this.#service = service;
    this.#settings = settings;
    this.#load(seq, state);
  }

  replay(records: Iterable<Uint8Array>): void {
    const { protocol } = this.#settings;
    const log = LOGS.get(protocol);
    if (log === undefined) throw new DamageError(`the protocol ${protocol} did not exist in its release`);
    const read = log.reader((seq, batch) => this.#executeBatch(seq, batch));
    let fetched = { seq: 0, state: [] as Entry[] };
    let installed = 0;
    for (const record of records) {
      const [code, ...fields] = decoded(v.array(v.unknown()), record);
      if (code === log.leaves) {
        const [seq, leaves] = as(v.looseTuple([integer, v.array(bytes)]), fields);
        if (seq !== fetched.seq) fetched = { seq, state: [] };
        for (const entry of leaves.flatMap(entriesIn)) fetched.state.push(entry);
      } else if (code === log.leaves + 1) {
        installed = Math.max(installed, fetched.seq);
        if (fetched.seq > this.seq) this.#load(fetched.seq, fetched.state);
      } else read(code, fields, installed);
    }
  }

  /** Returns the service's data, and the last timestamp of each client. */
  snapshot(): Snapshot {
    const tree = new MerkleStore(this.#store.snapshot());
    for (const [client, { floor, replied }] of this.#clients)
      tree.put(`c/${client}`, JSON.stringify([null, Math.max(floor, ...replied)]));
    return tree.snapshot();
  }

  #load(seq: number, entries: readonly Entry[]): void {
    this.seq = seq;
    this.#store.restore(treeOf(entries.filter(([key]) => key.startsWith("s/"))));
    this.#clients = new Map();
    for (const [key, value] of entries) {
      const [, client, timestamp] = /^c\/(\d+)(?:\/(\d+))?$/.exec(key) ?? [];
      if (client === undefined) continue;
      const row = this.#row(Number(client));
      if (timestamp === undefined) row.floor = Number((JSON.parse(value) as readonly unknown[])[0]);
      else row.replied.push(Number(timestamp));
    }
  }

  #row(client: number): ClientRow {
    return getOrCreate(this.#clients, client, () => ({ floor: 0, replied: [] }));
  }

  #executeBatch(seq: number, batch: readonly Command[]): void {
    if (seq <= this.seq) return;
    if (seq !== this.seq + 1) throw new DamageError(`the log has a gap: sequence number ${seq} follows ${this.seq}`);
    for (const command of batch) this.#execute(command, seq);
    this.seq = seq;
  }

  #execute([client, timestamp, operations, oldest]: Command, seq: number): void {
    const row = this.#row(client);
    if (timestamp <= row.floor || row.replied.includes(timestamp)) return;
    for (const operation of operations) this.#run(operation, client, seq);
    row.replied = ascending([...row.replied, timestamp]);
    const isFull = row.replied.length > this.#settings.limits.clientWindow;
    row.floor = Math.max(row.floor, oldest - 1, isFull ? (row.replied[0] as number) : 0);
    row.replied = row.replied.filter((each) => each > row.floor);
  }

  #run(operation: string, client: number, seq: number): void {
    if (this.#service.name === "kv" && !KV_OPERATIONS.test(operation)) return;
    const before = this.#store.snapshot();
    const context = { client: client as ClientId, seq: seq as SeqNum, steps: new StepBudget() };
    const result = orNull(() => this.#service.execute(this.#serviceStore, operation, context));
    if (!result?.ok) this.#store.restore(before);
  }
}
