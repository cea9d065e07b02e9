import { mock } from "node:test";

/** Fakes the timers before the step `when`, and prints how its calls end. The cluster in `idle` is not running. */
const [when, dir = "", idle = ""] = process.argv.slice(2);
const HOUR_MS = 3_600_000;
const endOf = (call: Promise<unknown>) => call.catch((error) => error.code);

if (when === "import") mock.timers.enable();
const { connect } = await import("bft-cli/client");
if (when === "connect") mock.timers.enable();
const cluster = await connect({ dir, timeoutMs: HOUR_MS });
const stopped = await connect({ dir: idle, timeoutMs: HOUR_MS });
if (when === "submit") mock.timers.enable();

const answered = await cluster.submit("set faked 1");
const byRealTime = await endOf(stopped.submit("get x", { timeoutMs: 50 }));
const byFakeTime = endOf(stopped.submit("get x"));
mock.timers.tick(HOUR_MS);
const closed = endOf(stopped.submit("get x"));
await stopped.close();
mock.timers.reset();
const afterwards = await cluster.submit("set faked 2");
await cluster.close();
process.stdout.write([answered, byRealTime, await byFakeTime, await closed, afterwards].join(" "));
