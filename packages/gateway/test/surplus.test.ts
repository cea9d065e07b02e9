import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { text } from "node:stream/consumers";
import { expect } from "chai";
import { SurplusConnections } from "../src/surplus.ts";
import { portOf } from "./support.ts";

describe("the connections beyond the limit of a gateway's port", () => {
  it("are bounded too: the oldest gets its refusal, and makes room", async () => {
    const surplus = new SurplusConnections(() => "no", "after-request", 2);
    const accepted: Socket[] = [];
    const server = createServer({ allowHalfOpen: true }, (socket) => {
      accepted.push(socket);
      surplus.refuse(socket);
    });
    const port = await portOf(server);
    const answers: Promise<string>[] = [];
    while (answers.length < 3) {
      answers.push(text(connect(port, "127.0.0.1")));
      await once(server, "connection");
    }
    const areClosed = accepted.map(({ destroyed }) => destroyed);
    surplus.close();
    server.close();
    expect(areClosed).to.deep.equal([true, false, false]);
    expect(await Promise.all(answers)).to.deep.equal(["no", "no", "no"]);
  });
});
