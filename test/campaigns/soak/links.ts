// `npm run campaign -- links --protocol bullshark --behaviour dangling-links --rounds 100000` shows that a DAG's memory and
// disk stay flat. Four real machines run in this process, in virtual time and with cheap signatures. Nothing else keeps
// any history, as the simulator's checkers would. Replica 3 is the liar.
import { parseArgs } from "node:util";
import { Random } from "@bft/basics/random";
import {
  type Effect,
  type Input,
  NOTHING_SAVED,
  type ReplicaId,
  range,
  replicaPrincipal,
  SERVICES,
  type Service,
  type Signed,
  sum,
  without,
} from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { behaviourOf } from "@bft/lies";
import { DEFAULT_LIMITS } from "@bft/replica";
import { requestOf } from "../../../packages/core/test/support/forge.ts";
import { portsOf } from "../../../packages/core/test/support/keys.ts";
import { Scheduler } from "../../../packages/sim/src/world/scheduler.ts";

const IDS = range(4) as ReplicaId[];
const LIAR = 3;
const DELAY_MS = 5;
/** Enough for a request in most blocks. */
const CLIENTS = 12;
const ROWS_MAX = 10;
const ROW_ROUNDS_MIN = 3_000;
/** The memory goes up and down by more than a tenth, so a row has the mean memory at so many checkpoints. */
const SAMPLES = 32;
/** Until this round, the stores with a limit fill up. The largest has the batches of 16 checkpoint intervals. */
const WARM_UP = 3_000;
/** No row may exceed the first one by more than this factor. */
const GROWTH_MAX = 1.1;
const STALL_MS = 60_000;

const { values } = parseArgs({
  options: {
    protocol: { type: "string", default: "mysticeti" },
    behaviour: { type: "string" },
    rounds: { type: "string", default: "100000" },
  },
});
const rounds = Number(values.rounds) - WARM_UP;
const rowCount = Math.min(ROWS_MAX, Math.floor(rounds / ROW_ROUNDS_MIN));
if (!(rowCount >= 2)) {
  process.stderr.write(`error: --rounds must be at least ${WARM_UP + 2 * ROW_ROUNDS_MIN}, not ${values.rounds}\n`);
  process.exit(2);
}
const scheduler = new Scheduler();
/** What replica 0 has done. `logBytesMax` counts from the last row. */
const seen = { round: 0, stableRound: 0, committedAt: 0, requests: 0, logBytes: 0, logBytesMax: 0 };
const replicas = IDS.map(replicaOf);

/** Returns the function that gives this replica an input. */
function replicaOf(self: ReplicaId): (input: Input) => void {
  const config = {
    ...DEFAULT_LIMITS,
    self,
    replicas: IDS.length,
    faults: 1,
    clients: CLIENTS,
    viewChangeTimeoutMs: 1_000,
    statusIntervalMs: 250,
  };
  const via = replicaPrincipal(self);
  const context = {
    config,
    ports: portsOf(via),
    service: SERVICES.get("kv") as Service,
    state: null,
    random: new Random(1),
    accomplices: [self],
  };
  const machine = protocolNamed(values.protocol).replica(config, context.ports, context.service, NOTHING_SAVED);
  const lie =
    self === LIAR && values.behaviour !== undefined ? behaviourOf(values.protocol, values.behaviour).create(context) : null;
  const timers = new Map<string, Effect>();

  function carryOut(effect: Effect): void {
    if (self === 0) observe(effect);
    if (effect.kind === "send") send(effect.to, effect.signed, via);
    if (effect.kind === "broadcast") for (const to of without(IDS, self)) send(to, effect.signed, via);
    if ("timer" in effect) timers.set(effect.timer, effect);
    if (effect.kind === "start-timer")
      scheduler.after(
        effect.delayMs,
        () => timers.get(effect.timer) === effect && take({ kind: "timer-fired", timer: effect.timer }),
      );
  }

  function take(input: Input): void {
    const honest = machine.step(input);
    for (const effect of lie?.(input, honest) ?? honest) carryOut(effect);
  }
  return take;
}

function send(to: number, signed: Signed, via = signed.signer): void {
  scheduler.after(DELAY_MS, () => replicas[to]?.({ kind: "message", signed, via }));
}

/** Each client asks a correct replica. */
function submit(client: number, timestamp: number): void {
  seen.requests += 1;
  send(client % LIAR, requestOf(`set x ${timestamp}`, client, timestamp, timestamp));
}

function observe(effect: Effect): void {
  if (effect.kind === "leader-decided") Object.assign(seen, { round: effect.round, committedAt: scheduler.now });
  if (effect.kind === "executed") for (const { client, timestamp } of effect.requests) submit(client, timestamp + 1);
  if (effect.kind === "persist") seen.logBytes += effect.record.length;
  if (effect.kind === "checkpoint-stable") seen.logBytes = sum(effect.records, ({ length }) => length);
  if (effect.kind === "checkpoint-stable") seen.stableRound = seen.round;
  seen.logBytesMax = Math.max(seen.logBytesMax, seen.logBytes);
}

function print(...cells: readonly (string | number)[]): void {
  process.stdout.write(`${cells.map((cell) => String(cell).padStart(18)).join("")}\n`);
}

/** Runs to the first checkpoint after this round, and returns the bytes that the whole process then uses. */
function memoryAt(round: number): number {
  while (seen.stableRound < round) {
    if (!scheduler.step() || scheduler.now > seen.committedAt + STALL_MS)
      throw new Error(`nothing is committed after round ${seen.round}`);
    if (seen.round > seen.stableRound + ROW_ROUNDS_MIN)
      throw new Error(`the log is not compacted after round ${seen.stableRound}`);
  }
  globalThis.gc?.();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

function measureRow(row: number) {
  seen.logBytesMax = 0;
  const memory = sum(range(SAMPLES, 1), (nth) => memoryAt(WARM_UP + ((row + nth / SAMPLES) * rounds) / rowCount)) / SAMPLES;
  print(seen.round, seen.requests, Math.round(memory / 1024), Math.round(seen.logBytesMax / 1024));
  return { memory, disk: seen.logBytesMax };
}

for (const take of replicas) take({ kind: "start" });
for (const client of range(CLIENTS)) submit(client, 1);
print("round", "requests", "memory, KiB", "largest log, KiB");
memoryAt(WARM_UP);
const rows = range(rowCount).map(measureRow);
for (const what of ["memory", "disk"] as const) {
  const growth = Math.max(...rows.map((row) => row[what])) / (rows[0]?.[what] ?? 0);
  const isFlat = growth <= GROWTH_MAX;
  process.stdout.write(
    `${what} is ${isFlat ? "flat" : "NOT flat"}: up to ${(100 * (growth - 1)).toFixed(1)}% above the first row\n`,
  );
  if (!isFlat) process.exitCode = 1;
}
