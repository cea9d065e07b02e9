import { renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** How far each clock of a host has jumped, in milliseconds. */
type Jumps = Record<"wall" | "steady" | "uptime", number>;

/** Runs before the program. `file` has the jumps. */
const preload = (file: string, hasWholeSeconds: boolean) => `
const fs = require("node:fs"), os = require("node:os");
const { readFileSync } = fs;
const jumped = (clock) => JSON.parse(readFileSync(${JSON.stringify(file)}, "utf8"))[clock];
const real = { wall: Date.now, steady: process.hrtime.bigint, now: performance.now.bind(performance), uptime: os.uptime };
const steadyAtStart = jumped("steady");
Date.now = () => real.wall() + jumped("wall");
process.hrtime.bigint = () => real.steady() + BigInt(jumped("steady")) * 1000000n;
performance.now = () => real.now() + jumped("steady") - steadyAtStart;
process.uptime = () => performance.now() / 1000;
os.uptime = () => ${hasWholeSeconds ? "Math.floor" : "Number"}(real.uptime() + jumped("uptime") / 1000);
require("node:module").syncBuiltinESMExports();
`;

/**
 * The clocks of all Node.js processes that start with `nodeOptions`. The host's own clocks stay as they are, and so do
 * the timers of those processes.
 */
export class SettableClocks {
  /** The value for NODE_OPTIONS. */
  readonly nodeOptions: string;
  readonly #file: string;
  readonly #system: "linux" | "macos";
  readonly #jumps: Jumps = { wall: 0, steady: 0, uptime: 0 };

  constructor(dir: string, system: "linux" | "macos" = "linux") {
    this.#file = join(dir, "clocks.json");
    this.#system = system;
    this.#save();
    const program = join(dir, "clocks.cjs");
    writeFileSync(program, preload(this.#file, system === "macos"));
    this.nodeOptions = `--require ${JSON.stringify(program)}`;
  }

  /** What the wall clock of those processes shows. */
  get wallMs(): number {
    return Date.now() + this.#jumps.wall;
  }

  /** Sets the wall clock ahead, or back if `ms` is negative. */
  step(ms: number): void {
    this.#jumps.wall += ms;
    this.#save();
  }

  /** The host sleeps, and wakes up again. Only on macOS does the steady clock count that time. */
  sleep(ms: number): void {
    this.#jumps.uptime += ms;
    if (this.#system === "macos") this.#jumps.steady += ms;
    this.step(ms);
  }

  #save(): void {
    writeFileSync(`${this.#file}.new`, JSON.stringify(this.#jumps));
    renameSync(`${this.#file}.new`, this.#file);
  }
}
