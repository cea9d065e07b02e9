import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { Lab, until } from "../support/lab.js";

const HOURS = 8;

describe("a cluster on a laptop that has slept", () => {
  let lab: Lab;
  before(async () => {
    lab = await Lab.open();
  });
  after(() => lab.close());

  it("has the right time again", async () => {
    // Once the file `slept` exists, the wall clock of each process is ahead. Its other clocks stay as they are.
    const [clock, slept] = [join(lab.dir, "clock.cjs"), join(lab.dir, "slept")];
    const ahead = `require("node:fs").existsSync(${JSON.stringify(slept)}) ? ${HOURS * 3_600_000} : 0`;
    writeFileSync(clock, `const now = Date.now; Date.now = () => now() + (${ahead});`);
    lab.runtime = join(lab.dir, "node");
    const script = `#!/bin/sh\nNODE_OPTIONS='--require "${clock}"' exec '${process.execPath}' "$@"\n`;
    writeFileSync(lab.runtime, script, { mode: 0o755 });
    await lab.ok("up", "--detach", "--protocol", "raft");
    const gateway = lab.spawn("gateway", "--redis", "0", "--json");
    const [line] = await once(createInterface({ input: gateway.stdout as NodeJS.ReadableStream }), "line");
    const socket = connect(JSON.parse(line).redis, "127.0.0.1");
    const ask = async (command: string) => {
      socket.write(`${command}\r\n`);
      return String((await once(socket, "data"))[0]).trim();
    };
    try {
      await until("a key has a deadline", async () => (await ask("SET session a EX 3600")) === "+OK");
      writeFileSync(slept, "");
      await until("the key has ended", async () => (await ask("GET session")) === "$-1");
    } finally {
      socket.destroy();
    }
  });
});
