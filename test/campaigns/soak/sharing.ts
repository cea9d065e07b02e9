// `npm run campaign -- sharing` makes 100,000 additions on one connection, while replicas are killed, lie and stall, and
// while the program gives up calls. Each addition has a counter of its own, which shows how often it was executed.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { parseArgs } from "node:util";
import { isCrowdedOut, range, sum, type TraceEvent } from "@bft/core";
import { type CallOptions, type Cluster, ClusterError, connect } from "bft-cli/client";
import { expect } from "chai";
import { Lab, PATIENCE_MS, until } from "../../support/lab.ts";

const CALLERS = 200;
/** This many of the callers give up their calls after at most `IMPATIENT_MS`. */
const IMPATIENT_CALLERS = 20;
const IMPATIENT_MS = 200;
/** One call in so many comes after a call that uses up all steps of its request. */
const SPIN_EVERY = 1_000;
const COUNTERS_PER_READ = 1_000;

const SERVICE = `export default (store, operation) => {
  const [word, id] = operation.split(" ");
  const countOf = (id) => Number(store.get(String(id)) ?? 0);
  if (word === "spin") for (;;);
  if (word === "counts") return Array.from({ length: ${COUNTERS_PER_READ} }, (_, i) => countOf(Number(id) + i)).join();
  const count = countOf(id) + 1;
  store.put(id, String(count));
  return count;
};
`;

/** What a program can be told about an addition, and how often the addition may then have been executed. */
const ALLOWED = {
  acknowledged: [1],
  "timed out, might have executed": [0, 1],
  "aborted, might have executed": [0, 1],
  "timed out, not executed": [0],
  "aborted, not executed": [0],
} as const;
type Fate = keyof typeof ALLOWED;
const FATES = Object.keys(ALLOWED) as readonly Fate[];

const print = (line: string) => process.stdout.write(`${line}\n`);

class Additions {
  /** By the id of the addition. */
  readonly fates = new Map<number, Fate>();
  readonly #counts = new Map<Fate, number>();
  readonly #cluster: Cluster;
  #made = 0;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  count(fate: Fate): number {
    return this.#counts.get(fate) ?? 0;
  }

  /** Makes additions until `faults` has ended. */
  async during(faults: () => Promise<void>): Promise<void> {
    let isOver = false;
    const callers = range(CALLERS).map(async (caller) => {
      while (!isOver) await this.#add(caller < IMPATIENT_CALLERS);
    });
    const ended = faults().finally(() => {
      isOver = true;
    });
    await Promise.all([ended, ...callers]);
  }

  /** Waits for this many further acknowledgements. A patient caller fails if they don't come. */
  async acknowledged(more: number): Promise<void> {
    const wanted = this.count("acknowledged") + more;
    while (this.count("acknowledged") < wanted) await setTimeout(20);
  }

  async #add(isImpatient: boolean): Promise<void> {
    const id = this.#made++;
    const spin = id % SPIN_EVERY === 0 ? this.#cluster.submit("spin").catch((error: Error) => error.message) : null;
    const fate = await this.#fateOf(id, isImpatient ? givingUp(id) : undefined);
    this.fates.set(id, fate);
    this.#counts.set(fate, this.count(fate) + 1);
    if (spin !== null) expect(await spin).to.equal("the operation used more than 1,000,000 steps");
  }

  async #fateOf(id: number, impatience: CallOptions | undefined): Promise<Fate> {
    try {
      expect(await this.#cluster.submit(`add ${id}`, impatience), `the answer to addition ${id}`).to.equal("1");
      return "acknowledged";
    } catch (error) {
      if (impatience === undefined || !(error instanceof ClusterError)) throw error;
      expect(error.code, error.message).to.be.oneOf(impatience.signal ? ["aborted"] : ["no-quorum", "window-full"]);
      return `${impatience.signal ? "aborted" : "timed out"}, ${error.mayHaveExecuted ? "might have executed" : "not executed"}`;
    }
  }
}

function givingUp(id: number): CallOptions {
  const afterMs = 1 + Math.floor(Math.random() * IMPATIENT_MS);
  return id % 2 === 0 ? { timeoutMs: afterMs } : { signal: AbortSignal.timeout(afterMs) };
}

/** Each fault fails unless it has had its effect. `load` waits for the fault's share of the additions. */
function faultsOf(lab: Lab, additions: Additions, load: () => Promise<void>): readonly (() => Promise<string>)[] {
  let liar = 0;
  async function killPrimary(): Promise<string> {
    const primary = await lab.leader();
    await lab.kill(primary);
    await load();
    const next = await lab.leader();
    await lab.restart(primary);
    const { lastExecuted } = (await lab.status(next)).machine;
    await lab.converge([primary, next], lastExecuted);
    return `killed the primary, replica ${primary}; replica ${next} took over`;
  }
  async function lie(behaviour: string): Promise<string> {
    await lab.lie(liar, behaviour);
    const before = (await lab.status(liar)).liesTold;
    await load();
    await until(`replica ${liar} has lied`, async () => (await lab.status(liar)).liesTold > before);
    await lab.lie(liar, null);
    return `replica ${liar} lied: ${behaviour}`;
  }
  async function equivocate(): Promise<string> {
    liar = await lab.leader();
    return lie("equivocate");
  }
  async function stall(): Promise<string> {
    await lab.pause(2, 3);
    await until("calls have failed in every way", () => FATES.every((fate) => additions.count(fate) > 0));
    await lab.resume(2, 3);
    await load();
    return "paused replicas 2 and 3";
  }
  return [killPrimary, stall, killPrimary, equivocate, () => lie("wrong-reply")];
}

async function checkCounters(cluster: Cluster, additions: Additions): Promise<void> {
  const counters: number[] = [];
  while (counters.length < additions.fates.size)
    counters.push(
      ...String(await cluster.submit(`counts ${counters.length}`))
        .split(",")
        .map(Number),
    );
  for (const fate of FATES) {
    const ids = [...additions.fates].flatMap(([id, told]) => (told === fate ? id : []));
    for (const id of ids) expect(counters[id], `executions of addition ${id} (${fate})`).to.be.oneOf(ALLOWED[fate]);
    print(`${fate}: ${ids.length} additions, ${sum(ids, (id) => counters[id] ?? 0)} executions`);
  }
}

function checkSharing(lab: Lab): void {
  const history = readFileSync(join(lab.cluster, "history", "client-0.jsonl"), "utf8");
  const events = history
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line) as TraceEvent);
  const requests = events.filter((event) => event.kind === "invoked");
  const sent = sum(requests, ({ operations }) => operations.length);
  const shared = sum(requests, ({ operations, shared }) => (shared ? operations.length : 0));
  const crowdedOut = sum(events, (event) => (event.kind === "answered" ? event.results.filter(isCrowdedOut).length : 0));
  print(`${requests.length} requests had ${sent} calls; ${shared} shared their request, and ${crowdedOut} were crowded out`);
  expect(shared, "calls that shared their request").to.be.above(0.8 * sent);
  expect(crowdedOut, "calls that were crowded out").to.be.above(0);
}

const { values } = parseArgs({ options: { additions: { type: "string", default: "100000" } } });
if (!/^[1-9]\d{0,5}$/.test(values.additions)) throw new RangeError("--additions must be a number from 1 to 999999");

const lab = await Lab.open();
try {
  writeFileSync(join(lab.dir, "counters.js"), SERVICE);
  await lab.ok("up", "--detach", "--service", "./counters.js");
  const cluster = await connect({ dir: lab.cluster, timeoutMs: PATIENCE_MS });
  const additions = new Additions(cluster);
  const load = (): Promise<void> => additions.acknowledged(Number(values.additions) / (faults.length + 1));
  const faults = faultsOf(lab, additions, load);
  await additions.during(async () => {
    await load();
    for (const fault of faults) print(`${await fault()}; ${additions.count("acknowledged")} additions are acknowledged`);
  });
  await checkCounters(cluster, additions);
  await cluster.close();
  checkSharing(lab);
  const verdict = await lab.ok("check");
  print(verdict.trim());
  expect(verdict).to.match(/^holds/);
} finally {
  await lab.close();
}
process.exit();
