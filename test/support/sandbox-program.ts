import { runInNewContext } from "node:vm";

// Jest and Vitest can run a test in a new context. It has its own `Symbol`, with which `using` must work.
globalThis.Symbol = runInNewContext("Symbol");

const { connect } = await import("bft-cli/client");
const [dir = ""] = process.argv.slice(2);
await using cluster = await connect({ dir, timeoutMs: 3_600_000 });
const calls = await cluster.executed();
const answer = await cluster.submit("set sandboxed 1");
for await (const { operations } of calls) if (operations.includes("set sandboxed 1")) break;
process.stdout.write(String(answer));
