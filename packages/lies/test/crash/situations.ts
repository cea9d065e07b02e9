import type { Action, Plan } from "@bft/sim";
import { WHOLE } from "../../../sim/test/support/network.ts";

/** Events that let a lie take effect. `others` returns all replicas except the given ones. Replica 0 is the first leader. */
export type Situation = (others: (...ids: readonly number[]) => readonly number[]) => readonly Action[];

const set = (at: number, client: number, key: string, value: string | number): Action => ({
  at,
  kind: "submit",
  client,
  operations: [`set ${key} ${value}`],
  readOnly: false,
});

const get = (at: number, client: number, key: string): Action => ({
  at,
  kind: "submit",
  client,
  operations: [`get ${key}`],
  readOnly: false,
});

/** Both clients write in turn, and never at the same time. */
const writes = (from: number, count: number): readonly Action[] =>
  Array.from({ length: count }, (_, i) => set(from + 40 * i, i % 2, `k${i % 3}`, `${from}-${i}`));

const cut = (at: number, some: readonly number[], rest: readonly number[]): readonly Action[] => [
  { at, kind: "cut", from: some, to: rest },
  { at, kind: "cut", from: rest, to: some },
];

const crash = (at: number, replica: number): Action => ({ at, kind: "crash", replica, effects: 0, torn: 0 });
const restart = (at: number, replica: number): Action => ({ at, kind: "restart", replica });
const mend = (at: number): Action => ({ at, kind: "mend" });

export const atWork: Situation = () => writes(500, 60);

/** Replica 2 misses what replicas 0 and 1 choose. Then replica 0 stops, and replica 2 continues with replica 1. */
export const leaderStops: Situation = (others) => [
  ...writes(500, 6),
  ...cut(1000, [2], others(2)),
  ...writes(1100, 10),
  crash(2000, 0),
  mend(2001),
  ...writes(2600, 10),
  restart(4500, 0),
  ...writes(5000, 6),
];

/** Like `leaderStops`, but replica 1 restarts when replica 0 stops. */
export const acceptorRestarts: Situation = (others) => [
  ...writes(500, 60),
  ...cut(3000, [2], others(2)),
  ...writes(3100, 10),
  crash(4000, 0),
  crash(4000, 1),
  restart(4001, 1),
  mend(4002),
  ...writes(4600, 10),
  restart(6500, 0),
  ...writes(7000, 6),
];

/** Replicas 0 and 2 cannot reach each other, but replica 1 reaches both. Each client reaches only one of the two. */
export const between: Situation = () => [
  ...writes(500, 6),
  ...cut(1000, [0], [2]),
  { at: 1000, kind: "cut-client", client: 1, replicas: [0] },
  { at: 1000, kind: "cut-client", client: 0, replicas: [2] },
  ...writes(2500, 20),
  mend(4500),
  ...writes(5000, 6),
];

/** Replica 0 leads, and is cut off from the other replicas. Client 0 writes, and replica 0 stops. Then both clients read. */
export const leaderAlone: Situation = (others) => [
  set(500, 0, "x", 1),
  set(600, 1, "y", 1),
  ...cut(1000, [0], others(0)),
  set(1100, 0, "x", 2),
  crash(2500, 0),
  mend(2600),
  get(4000, 0, "x"),
  get(5000, 1, "x"),
];

/** Replica 0 is cut off, and client 0 works with a new leader. Client 1 then reads, and still asks replica 0 first. */
export const leaderLeftBehind: Situation = (others) => [
  set(500, 0, "x", 1),
  set(600, 1, "y", 1),
  ...cut(1000, [0], others(0)),
  // Otherwise, the new leader would announce itself to this client.
  { at: 1000, kind: "cut-client", client: 1, replicas: others(0) },
  set(1100, 0, "x", 2),
  mend(4500),
  get(5000, 1, "x"),
  get(5500, 0, "x"),
];

export interface PlanOf {
  readonly protocol: Plan["protocol"];
  readonly situation: Situation;
  readonly liar: { readonly replica: number; readonly behaviour: string } | null;
  readonly seed: number;
  /** The replicas that must make progress in the end. Empty if the test is only about safety. */
  readonly core: readonly number[];
}

/** A cluster with f = 1 and two clients on a quiet network, in which the situation occurs. */
export function planOf({ protocol, situation, liar, seed, core }: PlanOf): Plan {
  const replicas = protocol === "pbft" ? 4 : 3;
  const all = Array.from({ length: replicas }, (_, id) => id);
  return {
    seed,
    protocol,
    service: "kv",
    faults: 1,
    replicas,
    clients: 2,
    settings: {
      checkpointInterval: 64,
      pipelineDepth: 16,
      batchOperationsMax: 64,
      clientWindow: 8,
      viewChangeTimeoutMs: 300,
      statusIntervalMs: 50,
      clientRetryMs: 150,
      reads: "ordered",
      compact: true,
      digestsPerStep: 200,
      batchBytesMax: 8_192,
      operationSteps: 0,
      answerBytesMax: 1 << 20,
      clockRates: all.map(() => 1),
    },
    network: WHOLE,
    liars: liar === null ? [] : [liar],
    twins: [],
    lyingClients: [],
    actions: [...situation((...ids) => all.filter((id) => !ids.includes(id)))].sort((a, b) => a.at - b.at),
    heal: { at: 9000, core, withinMs: 20_000 },
  };
}
