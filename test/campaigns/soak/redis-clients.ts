import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";
import { Lab, until } from "../../support/lab.ts";
import { inProject } from "../../support/project.ts";

/**
 * `npm run campaign -- redis` kills primaries while redis-py and ioredis increment 10,000 keys and take locks. Each answered increment must
 * count exactly once, and each uncertain one at most once. Needs Debian's package python3-redis.
 */
const COUNT = Number(process.argv[2] ?? 10_000) / 2;
const PROGRAMS = 8;
/** A program takes the lock after so many increments. */
const LOCK_EVERY = 50;
/** A primary is killed after so many outcomes. */
const KILL_EVERY = 400;
const RELEASE = 'if redis.call("get",KEYS[1]) == ARGV[1] then return redis.call("del",KEYS[1]) else return 0 end';

const outcomes = new Map<string, "answered" | "uncertain">();
let sections = 0;
let kills = 0;

const lab = await Lab.open();
try {
  await lab.up();
  const gateway = lab.spawn("gateway", "--redis", "0", "--json");
  const [line] = await once(createInterface({ input: gateway.stdout as NodeJS.ReadableStream }), "line");
  const { redis: port } = JSON.parse(line) as { readonly redis: number };
  const redis = new Redis(port);
  await redis.set("soak:sum", 0);
  let isDone = false;
  const programs = [python(port), ...Array.from({ length: PROGRAMS }, (_, first) => increment(redis, first))];
  const all = Promise.all(programs).finally(() => {
    isDone = true;
  });
  await Promise.all([all, killPrimaries(() => isDone)]);
  await judge(redis);
  redis.disconnect();
} catch (error) {
  process.stderr.write((await lab.run("status")).stdout);
  throw error;
} finally {
  await lab.close();
}

async function killPrimaries(isDone: () => boolean): Promise<void> {
  while (!isDone()) {
    const before = outcomes.size;
    await until("the programs continue", () => isDone() || outcomes.size >= before + KILL_EVERY);
    if (isDone()) return;
    const primary = await currentPrimary();
    await lab.kill(primary);
    kills += 1;
    const after = outcomes.size;
    await until("there are answers without the primary", () => isDone() || outcomes.size > after + PROGRAMS);
    await lab.restart(primary);
  }
}

/** Returns the primary of the latest view. Unlike for `lab.leader`, other replicas can still be in an earlier one. */
async function currentPrimary(): Promise<number> {
  let primary = -1;
  await until("the latest view has a running primary", async () => {
    const found = await Promise.all([0, 1, 2, 3].map((id) => lab.status(id).catch(() => null)));
    const [latest] = found.flatMap((status) => status?.machine ?? []).sort((a, b) => b.view - a.view);
    primary = latest?.primary ?? -1;
    return (found[primary] ?? null) !== null;
  });
  return primary;
}

async function python(port: number): Promise<void> {
  const args = [inProject("test", "campaigns", "soak", "redis-clients.py"), port, COUNT, PROGRAMS].map(String);
  const child = spawn("/usr/bin/python3", args, { stdio: ["ignore", "pipe", "inherit"] });
  const exited = once(child, "exit");
  for await (const text of createInterface({ input: child.stdout })) {
    const [what, key = ""] = text.split(" ");
    if (what === "locked") sections += 1;
    else outcomes.set(key, what as "answered" | "uncertain");
  }
  const [code] = await exited;
  if (code !== 0) throw new Error(`the Python program failed with exit code ${code}`);
}

async function increment(redis: Redis, first: number): Promise<void> {
  for (let i = first; i < COUNT; i += PROGRAMS) {
    const answer = await sure(() => redis.incr(`soak:js:${i}`));
    outcomes.set(`soak:js:${i}`, answer === null ? "uncertain" : "answered");
    if (i % LOCK_EVERY !== 0) continue;
    await countUnderLock(redis);
    sections += 1;
  }
}

async function countUnderLock(redis: Redis): Promise<void> {
  const token = randomUUID();
  const isMine = async () => (await repeat(() => redis.get("soak:lock"))) === token;
  while (!(await isMine()))
    if (!(await sure(async () => (await redis.set("soak:lock", token, "PX", 600_000, "NX")) ?? 0))) await sleep(20);
  const before = Number(await repeat(() => redis.get("soak:sum")));
  await repeat(() => redis.set("soak:sum", before + 1));
  while (await isMine()) await sure(() => redis.eval(RELEASE, 1, "soak:lock", token));
}

/** Returns null if the command might or might not have taken effect. */
async function sure<T>(act: () => Promise<T>): Promise<T | null> {
  for (;;) {
    try {
      return await act();
    } catch (error) {
      if (!(error instanceof Error)) throw error;
      if (error.message.startsWith("UNCERTAIN")) return null;
      if (!error.message.startsWith("UNAVAILABLE")) throw error;
      await sleep(50);
    }
  }
}

/** For commands that can be repeated without harm. `act` can return null, too. */
async function repeat<T>(act: () => Promise<T>): Promise<T> {
  for (;;) {
    const answer = await sure(async () => ({ value: await act() }));
    if (answer !== null) return answer.value;
  }
}

async function judge(redis: Redis): Promise<void> {
  const wrong: string[] = [];
  const count = { answered: 0, uncertain: 0, executed: 0 };
  const values = await redis.pipeline([...outcomes.keys()].map((key) => ["get", key])).exec();
  for (const [i, [key, outcome]] of [...outcomes].entries()) {
    count[outcome] += 1;
    const value = Number(values?.[i]?.[1] ?? 0);
    if (outcome === "uncertain" && value === 1) count.executed += 1;
    if (value !== 1 && !(outcome === "uncertain" && value === 0)) wrong.push(`${key} is ${value}, but was ${outcome}`);
  }
  const sum = Number(await redis.get("soak:sum"));
  if (sum !== sections) wrong.push(`${sections} programs have added 1 under the lock, but the sum is ${sum}`);
  if ((await redis.exists("soak:lock")) !== 0) wrong.push("the lock was not released");
  if (outcomes.size !== 2 * COUNT) wrong.push(`there are only ${outcomes.size} outcomes`);
  const { answered, uncertain, executed } = count;
  process.stdout.write(
    `${answered} increments were answered, ${uncertain} are uncertain (${executed} of them counted), ${kills} primaries were killed, and the lock was taken ${sections} times\n`,
  );
  for (const each of wrong) process.stdout.write(`failed: ${each}\n`);
  if (wrong.length > 0) process.exitCode = 1;
}
