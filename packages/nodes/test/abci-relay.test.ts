import { once } from "node:events";
import { connect as connectHttp2, createServer as createHttp2Server } from "node:http2";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { buffer } from "node:stream/consumers";
import { expect } from "chai";
import type { CallHandler, CallHandlers } from "../src/abci/calls.ts";
import { METHODS } from "../src/abci/messages.ts";
import { boundsOf, encodeField, fieldsOf, NO_BYTES, withLength } from "../src/abci/protobuf.ts";
import { openAbciRelay } from "../src/abci/relay.ts";

const frameOf = (number: number, body: Buffer | string) => withLength(encodeField(number, Buffer.from(body)));
const FLUSH = frameOf(2, NO_BYTES);
const FLUSHED = frameOf(3, NO_BYTES);

const watches: CallHandler = (request, ask) => ask(request).then(() => null);
const asksTwice: CallHandler = async (request, ask) => Buffer.from(`${await ask(request)} ${await ask(Buffer.from("again"))}`);

describe("the relay on an ABCI connection", () => {
  let closers: (() => unknown)[] = [];
  afterEach(() => {
    for (const close of closers) close();
    closers = [];
  });

  async function relayTo(app: Server, PrepareProposal = watches): Promise<number> {
    await once(app.listen(0, "127.0.0.1"), "listening");
    const handlers = { ...Object.fromEntries(Object.keys(METHODS).map((name) => [name, watches])), PrepareProposal };
    const relay = await openAbciRelay((app.address() as AddressInfo).port, handlers as CallHandlers);
    closers.push(relay.close, () => app.close());
    return relay.port;
  }

  describe("over a socket", () => {
    /** Echoes each body. Like CometBFT's own server, it keeps its answers until a Flush. */
    function echoing(received: Buffer[] = []): Server {
      return createServer((socket) => {
        let [unread, answers] = [NO_BYTES, NO_BYTES];
        socket.on("data", (chunk: Buffer) => {
          received.push(chunk);
          unread = Buffer.concat([unread, chunk]);
          for (let next = boundsOf(unread); next && next.end <= unread.length; next = boundsOf(unread)) {
            const [{ number = 0, value = NO_BYTES } = {}] = fieldsOf(unread.subarray(next.start, next.end));
            unread = unread.subarray(next.end);
            answers = Buffer.concat([answers, frameOf(number + 1, value as Buffer)]);
            if (number !== 2) continue;
            socket.write(answers);
            answers = NO_BYTES;
          }
        });
      });
    }

    function engineAt(port: number): Socket {
      const engine = connect({ port, host: "127.0.0.1", noDelay: true });
      closers.push(() => engine.destroy());
      return engine;
    }

    async function expectAnswers(engine: Socket, ...frames: readonly Buffer[]): Promise<void> {
      const wanted = Buffer.concat(frames);
      let got = NO_BYTES;
      for await (const chunk of engine) {
        got = Buffer.concat([got, chunk]);
        if (got.length >= wanted.length) break;
      }
      expect(got.equals(wanted), got.toString("hex", 0, 100)).to.equal(true);
    }

    it("passes on byte for byte what it doesn't change, also an unknown method and a length with spare bytes", async () => {
      const received: Buffer[] = [];
      const engine = engineAt(await relayTo(echoing(received)));
      const large = Buffer.alloc(300_000, 7);
      const unusual = Buffer.from([0x83, 0x00, ...encodeField(METHODS.CheckTx.field, Buffer.from("x"))]);
      const requests = Buffer.concat([unusual, frameOf(METHODS.PrepareProposal.field, large), frameOf(77, "new"), FLUSH]);
      for (const [start, end] of [[0, 1], [1, 7], [7]])
        await new Promise((sent) => engine.write(requests.subarray(start, end), sent));
      await expectAnswers(engine, frameOf(9, "x"), frameOf(17, large), frameOf(78, "new"), FLUSHED);
      expect(Buffer.concat(received).equals(requests)).to.equal(true);
    });

    it("keeps the order of the answers if it asks twice, or answers by itself", async () => {
      for (const [handler, answer] of [
        [asksTwice, "first again"],
        [async () => Buffer.from("own"), "own"],
        [() => Promise.reject(new Error("a bug in a lie")), "first"],
      ] as const) {
        const engine = engineAt(await relayTo(echoing(), handler));
        engine.write(Buffer.concat([frameOf(8, "before"), frameOf(16, "first"), FLUSH]));
        await expectAnswers(engine, frameOf(9, "before"), frameOf(17, answer), FLUSHED);
      }
    });

    it("passes on an exception, and hangs up when the application does", async () => {
      const exception = frameOf(1, "no money");
      const engine = engineAt(await relayTo(createServer((socket) => socket.once("data", () => socket.end(exception)))));
      engine.write(Buffer.concat([frameOf(16, "first"), FLUSH]));
      expect(await buffer(engine)).to.deep.equal(exception);
    });

    it("hangs up if the application announces a message beyond the limit", async () => {
      const endless = Buffer.from([0xff, 0xff, 0xff, 0xff, 0x7f]);
      const engine = engineAt(
        await relayTo(
          createServer((socket) =>
            socket
              .on("error", () => {})
              .resume()
              .write(endless),
          ),
        ),
      );
      engine.write(FLUSH);
      expect(await buffer(engine)).to.have.length(0);
    });
  });

  describe("over gRPC", () => {
    const withPrefix = (text: string) => Buffer.concat([Buffer.from([0, 0, 0, 0, text.length]), Buffer.from(text)]);

    function echoing(): Server {
      return createHttp2Server().on("stream", async (stream, headers) => {
        const body = await buffer(stream);
        if (headers[":path"]?.endsWith("/FinalizeBlock"))
          return stream.respond({ ":status": 200, "grpc-status": "2", "grpc-message": "no money" }, { endStream: true });
        stream.respond({ ":status": 200 }, { waitForTrailers: true });
        stream.on("wantTrailers", () => stream.sendTrailers({ "grpc-status": "0" })).end(body);
      });
    }

    it("tells its handler that CometBFT takes no answer above 4 MiB", async () => {
      const port = await relayTo(echoing(), async (_, __, bytesMax) => Buffer.from(String(bytesMax)));
      const engine = connectHttp2(`http://127.0.0.1:${port}`);
      closers.push(() => engine.destroy());
      const stream = engine.request({ ":method": "POST", ":path": "/tendermint.abci.ABCI/PrepareProposal" });
      expect(await buffer(stream.end(withPrefix("first")))).to.deep.equal(withPrefix("4194304"));
    });

    it("passes on answers and errors, and changes only the call that it should", async () => {
      const engine = connectHttp2(`http://127.0.0.1:${await relayTo(echoing(), asksTwice)}`);
      closers.push(() => engine.destroy());
      async function call(method: string) {
        const stream = engine.request({ ":method": "POST", ":path": `/tendermint.abci.ABCI/${method}` });
        const fields: Record<string, unknown> = {};
        for (const event of ["response", "trailers"]) stream.on(event, (more) => Object.assign(fields, more));
        const body = await buffer(stream.end(withPrefix("first")));
        return [body, fields["grpc-status"], fields["grpc-message"]];
      }
      expect(await call("Info")).to.deep.equal([withPrefix("first"), "0", undefined]);
      expect(await call("PrepareProposal")).to.deep.equal([withPrefix("first again"), "0", undefined]);
      expect(await call("FinalizeBlock")).to.deep.equal([NO_BYTES, "2", "no money"]);
    });
  });
});
