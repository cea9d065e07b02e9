import { PassThrough } from "node:stream";
import { expect } from "chai";
import { UNUSED_RELAYS } from "../src/supervisor/relays.ts";
import { serve } from "../src/supervisor/serve.ts";

/** The supervisor's reply to a change of links, and how many changes have reached the relays. */
async function asked(kind: string, peak: number, wasUsed: boolean) {
  let changes = 0;
  const socket = new PassThrough();
  const written = new Promise<string>((write) => Object.assign(socket, { write }));
  serve({ moment: { peak }, relays: { wasUsed, change: () => ++changes } } as never, socket as never);
  socket.push(`${JSON.stringify({ command: "links", asked: [{ from: 0, change: { kind, towards: [1] } }] })}\n`);
  const reply = JSON.parse(await written);
  socket.destroy();
  return { ...reply, changes };
}

describe("a link fault between nodes", () => {
  it("is refused if they have decided something without any relay", async () => {
    expect(await asked("cut", 1, false)).to.deep.equal({ ok: false, code: "refused", message: UNUSED_RELAYS, changes: 0 });
  });

  it("is caused if they use the relays or might still do so, and can always be healed", async () => {
    const replies = [await asked("cut", 1, true), await asked("cut", 0, false), await asked("clear", 1, false)];
    expect(replies).to.deep.equal(Array(3).fill({ ok: true, changes: 1 }));
  });
});
