import { parseArgs } from "node:util";
import { PROTOCOL_NAMES } from "@bft/core/protocols";
import { Lab } from "../../support/lab.ts";
import { canStepClocks } from "./carry-out.ts";
import { KINDS, type Kind } from "./plan.ts";
import { Soak } from "./soak.ts";
import { summaryOf } from "./summary.ts";

const { values } = parseArgs({
  options: {
    minutes: { type: "string", default: "30" },
    seed: { type: "string", default: String(Math.floor(Math.random() * 1_000_000)) },
    protocol: { type: "string", default: "pbft" },
    clients: { type: "string", default: "20" },
    rate: { type: "string", default: "100" },
    without: { type: "string", default: "" },
  },
});
const minutes = numberOf("minutes", values.minutes);
const seed = numberOf("seed", values.seed);
const clients = numberOf("clients", values.clients);
const rate = numberOf("rate", values.rate);
const protocol = PROTOCOL_NAMES.find((name) => name === values.protocol);
if (protocol === undefined) refuse(`there is no protocol "${values.protocol}"; choose one of: ${PROTOCOL_NAMES.join(", ")}`);

const without = values.without === "" ? [] : values.without.split(",").map(kindNamed);

const print = (line: string) => process.stdout.write(`${line}\n`);
const stop = new AbortController();
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.on(signal, () => stop.abort());

const lab = await Lab.open();
print(
  `soak for ${minutes} min, seed ${seed}, ${protocol}, ${clients} clients, ${rate} requests/s; repeat the faults with --seed ${seed}`,
);
if (process.getuid?.() !== 0) leaveOut("full disk", "only root can mount a small disk");
if (!canStepClocks)
  leaveOut("clock step", "libfaketime is not installed; on Debian, install it with: apt-get install libfaketime");
const soak = new Soak(lab, { minutes, seed, protocol, clients, rate, without }, stop, print);
let failure: string | null = null;
try {
  await soak.run();
} catch (error) {
  failure = error instanceof Error ? (error.stack ?? error.message) : String(error);
}
const interrupted = failure === null && soak.checked === null;
const { lines, shortfalls } = summaryOf(soak, minutes);
await soak.close(failure !== null);
for (const line of lines) print(line);
if (interrupted) print("interrupted");
for (const shortfall of shortfalls) print(`failed: ${shortfall}`);
if (failure === null) await lab.close();
else print(`failed: ${failure}\nthe cluster's files are kept in ${lab.cluster}`);
// Exit immediately, because the process would otherwise wait for unanswered requests.
process.exit(interrupted ? 130 : failure !== null || shortfalls.length > 0 ? 1 : 0);

function numberOf(name: string, text: string): number {
  const value = Number(text);
  return text !== "" && value >= 0 && Number.isFinite(value) ? value : refuse(`--${name} takes a number, not "${text}"`);
}

function kindNamed(text: string): Kind {
  return KINDS.find((kind) => kind === text) ?? refuse(`there is no fault "${text}"; choose from: ${KINDS.join(", ")}`);
}

function leaveOut(kind: Kind, why: string): void {
  without.push(kind);
  print(`the fault "${kind}" is left out: ${why}`);
}

function refuse(why: string): never {
  process.stderr.write(`error: ${why}\n`);
  process.exit(2);
}
