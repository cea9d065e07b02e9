import { connect, type Socket } from "node:net";
import { expect } from "chai";
import { encoded, OneReplica, readReplies, startRedis } from "./support.ts";

const [ABORTED, EXECUTED] = ["*-1\r\n", "*1\r\n+PONG\r\n"];

describe("WATCH with two gateways", () => {
  const ends: (() => void)[] = [];
  afterEach(() => {
    for (const end of ends.splice(0)) end();
  });

  async function programs(options: Parameters<typeof startRedis>[0] = {}) {
    const replica = new OneReplica();
    async function program() {
      const { port, close } = await startRedis({ replica, ...options });
      const socket: Socket = connect(port, "127.0.0.1");
      ends.push(close, () => socket.destroy());
      return async (...commands: readonly string[]) => {
        socket.write(Buffer.concat(commands.map(encoded)));
        return (await readReplies(socket, commands.length)).at(-1);
      };
    }
    return { one: await program(), other: await program() };
  }

  const CASES = {
    "set x B; set x A": ABORTED,
    "set x A; watch x": ABORTED,
    "set none 1; del none": ABORTED,
    "expire x 1000": ABORTED,
    "get x; setnx x B; del none; set y 1; watch x": EXECUTED,
  };
  for (const [commands, reply] of Object.entries(CASES))
    it(`${reply === ABORTED ? "aborts" : "executes"} a transaction after: ${commands}`, async () => {
      const { one, other } = await programs();
      await one("set x A", "watch x none");
      await other(...commands.split("; "));
      expect(await one("multi", "ping", "exec")).to.equal(reply);
    });

  it("leaves marks that no program sees, and that end after an hour", async () => {
    let now = 1_000;
    const { one, other } = await programs({ now: () => now });
    await one("watch x");
    expect(await other("dbsize")).to.equal(":0\r\n");
    now += 3_600_000;
    expect(await one("multi", "ping", "exec")).to.equal(ABORTED);
  });
});
