import { once } from "node:events";
import { connect } from "node:net";
import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import { expect } from "chai";
import { SettableClocks } from "../support/clocks.ts";
import { Lab, PATIENCE_MS, until } from "../support/lab.ts";

const HOUR = 3_600_000;

describe("a cluster on a host whose clocks jump", () => {
  let lab: Lab;
  beforeEach(async () => {
    lab = await Lab.open();
    lab.reusesProcesses = false;
  });
  afterEach(() => lab.close());

  async function upWithClocks(system: "linux" | "macos", ...flags: readonly string[]): Promise<SettableClocks> {
    const clocks = new SettableClocks(lab.dir, system);
    lab.env["NODE_OPTIONS"] = clocks.nodeOptions;
    await lab.ok("up", "--detach", ...flags);
    return clocks;
  }

  it("has the right time again after a sleep that only the wall clock shows", async () => {
    const clocks = await upWithClocks("linux", "--protocol", "raft");
    const gateway = lab.spawn("gateway", "--redis", "0", "--json");
    const [line] = await once(createInterface({ input: gateway.stdout as Readable }), "line");
    const socket = connect(JSON.parse(line).redis, "127.0.0.1");
    const ask = async (command: string) => {
      socket.write(`${command}\r\n`);
      return String((await once(socket, "data"))[0]).trim();
    };
    try {
      await until("a key has a deadline", async () => (await ask("SET session a EX 3600")) === "+OK");
      clocks.step(8 * HOUR);
      await until("the key has ended", async () => (await ask("GET session")) === "$-1");
    } finally {
      socket.destroy();
    }
  });

  it("keeps the order of events, and labels each with what the wall clock showed", async () => {
    const clocks = await upWithClocks("macos", "--view-timeout", "60s");
    const feed: { event: string; atMs: number; text?: string }[] = [];
    const dashboard = lab.spawn("dashboard", "--json");
    createInterface({ input: dashboard.stdout as Readable }).on("line", (line) => feed.push(JSON.parse(line)));
    const jumps = [() => clocks.step(-HOUR), () => clocks.step(3 * HOUR), () => clocks.sleep(5 * HOUR)];
    for (const [index, jump] of jumps.entries()) {
      jump();
      const beforeMs = clocks.wallMs;
      await lab.ok("submit", `set x ${index}`);
      const told = () => feed.find(({ text }) => text?.includes(`set x ${index}`));
      await until(`the dashboard tells of operation ${index}`, () => told() !== undefined);
      expect(told()?.atMs).to.be.within(beforeMs - 100, clocks.wallMs + 100);
    }
    // The latest event now has an earlier label than all the others.
    await lab.ok("link", "2", "3", "--delay", "1ms");
    clocks.step(-20 * HOUR);
    const beforeMs = clocks.wallMs;
    await lab.ok("kill", "2,3");
    const { verdict } = JSON.parse((await lab.run("status", "--json")).stdout);
    expect(verdict.kind).to.equal("stalled");
    expect(verdict.sinceMs).to.be.within(beforeMs - 100, beforeMs + PATIENCE_MS);
  });
});
