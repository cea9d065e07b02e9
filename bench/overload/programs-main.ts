import { Agent, request } from "node:http";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { range, sum } from "@bft/core";
import type { Cluster, connect } from "../../packages/cli/src/client.ts";
import type { Order, Setup, Tally } from "./programs.ts";

// The process with the programs that overload a cluster. It answers each `Order` with a `Tally`.

const KEYS = 100;
const TICK_MS = 10;
/** If the process is behind, it must still read answers. So one tick makes at most the calls of this time. */
const CATCH_UP_SECONDS = 0.2;

/** Makes the call with this number, and returns whether it was answered in time. */
type Call = (number: number) => Promise<boolean>;

const setup = JSON.parse(process.argv[2] ?? "") as Setup;
const calls = range(KEYS).map((key) => range(setup.writesPerCall).map(() => `set k${key} ${"v".repeat(setup.valueBytes)}`));

async function throughLibrary({ clone, dir, programs, timeoutMs }: Setup): Promise<Call> {
  const file = pathToFileURL(join(clone, "packages", "cli", "bundle", "client.js"));
  const library: { readonly connect: typeof connect } = await import(file.href);
  const clients: Cluster[] = [];
  for (const _ of range(programs)) clients.push(await library.connect({ dir, timeoutMs }));
  await Promise.all(clients.map((client) => client.submit("set a 1")));
  return (number) =>
    (clients[number % programs] as Cluster).submitAll(calls[number % KEYS] ?? []).then(
      (results) => results.every(({ ok }) => ok),
      () => false,
    );
}

function throughGateway(port: number): Call {
  const options = { host: "127.0.0.1", port, path: "/operations", method: "POST", agent: new Agent({ keepAlive: true }) };
  const bodies = calls.map((operations) => Buffer.from(JSON.stringify({ operations })));
  return (number) =>
    new Promise((resolve) => {
      const deadline = performance.now() + setup.timeoutMs;
      request(options, (response) => {
        response.resume().on("close", () => resolve(response.statusCode === 200 && performance.now() < deadline));
      })
        .on("error", () => resolve(false))
        .end(bodies[number % KEYS]);
    });
}

async function closedLoop(call: Call, open: number, count: number): Promise<Tally> {
  const began = performance.now();
  let made = 0;
  const loop = async (first: number) => {
    let answered = 0;
    while (made < count) {
      made += 1;
      if (await call(first)) answered += 1;
    }
    return answered;
  };
  const answered = sum(await Promise.all(range(open).map(loop)), (each) => each);
  return { made, answered, seconds: (performance.now() - began) / 1000 };
}

/** Calls that are still open at the end go on, and their answers count for the next open loop. */
async function openLoop(call: Call, perSecond: number, seconds: number): Promise<Tally> {
  const began = performance.now();
  const elapsed = () => (performance.now() - began) / 1000;
  const before = answeredInOpenLoops;
  let made = 0;
  while (elapsed() < seconds) {
    const due = Math.min(elapsed() * perSecond, made + CATCH_UP_SECONDS * perSecond);
    for (; made < due; made++) void call(made).then(countAnswer);
    await sleep(TICK_MS);
  }
  return { made, answered: answeredInOpenLoops - before, seconds: elapsed() };
}

let answeredInOpenLoops = 0;

function countAnswer(isAnswered: boolean): void {
  if (isAnswered) answeredInOpenLoops += 1;
}

const call = setup.gatewayPort === undefined ? await throughLibrary(setup) : throughGateway(setup.gatewayPort);
process.on("message", async (order: Order) => {
  process.send?.(
    await ("open" in order ? closedLoop(call, order.open, order.calls) : openLoop(call, order.perSecond, order.seconds)),
  );
});
process.on("disconnect", () => process.exit());
process.send?.("connected");
