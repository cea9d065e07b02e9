// The toy application as a process. Its arguments can be those of `OWN_WORDS`, and the name of a mistake.
import { appendFileSync, existsSync, readFileSync, renameSync, writeFileSync, writeSync } from "node:fs";
import { createServer as createGrpcServer } from "node:http2";
import { createServer } from "node:net";
import { buffer } from "node:stream/consumers";
import { type AbciMethod, METHODS } from "../../../packages/nodes/src/abci/messages.ts";
import { boundsOf, encodeField, fieldsOf, NO_BYTES, withLength } from "../../../packages/nodes/src/abci/protobuf.ts";
import { type Mistake, toyApp } from "../../../packages/nodes/test/engine/toy-app.ts";

const FLUSH = 2;
const OWN_WORDS = [
  "grpc",
  "records",
  "lacks-flush",
  "starts-slowly",
  "ends-at-hangup",
  "lacks-finalize",
  "answers-hugely",
  "floods",
  "has-deadline",
  "holds-groups",
  "ends-in-check",
  "ends-in-block",
  "only-replica-2",
];
const words = process.argv.slice(2);
const home = process.env["ABCI_HOME"];
const file = `${home}/toy.json`;
const disk = {
  read: () => (existsSync(file) ? readFileSync(file, "utf8") : null),
  write(text: string) {
    writeFileSync(`${file}.new`, text);
    renameSync(`${file}.new`, file);
  },
};
const app = toyApp(disk, words.find((word) => !OWN_WORDS.includes(word)) as Mistake | undefined);

function answerTo(method: AbciMethod | undefined, request: Buffer): Buffer | null {
  if (method === undefined) return NO_BYTES;
  if (words.includes("records")) appendFileSync(`${home}.calls`, `${method} ${request.toString("base64")}\n`);
  if (words.includes("answers-hugely") && method === "FinalizeBlock") return encodeField(1, Buffer.alloc(129 << 20));
  if (words.includes("floods") && method === "FinalizeBlock") writeSync(1, Buffer.alloc(5 << 20, "."));
  const endsIn = words.includes("ends-in-check") ? "CheckTx" : words.includes("ends-in-block") && "FinalizeBlock";
  const isAffected = !words.includes("only-replica-2") || home?.includes("replica-2");
  if (method === endsIn && isAffected && request.includes("poison")) process.exit(1);
  // A file beside the node's folder stands for the wall clock.
  if (words.includes("has-deadline") && method === "FinalizeBlock" && existsSync(`${home}.later`))
    return Buffer.concat([app(method, request) ?? NO_BYTES, encodeField(5, Buffer.from("expired"))]);
  return app(method, request);
}

const names = Object.keys(METHODS) as AbciMethod[];

const overSocket = createServer({ noDelay: true }, (socket) => {
  let unread = NO_BYTES;
  let hasChain = false;
  socket.on("error", () => socket.destroy());
  if (words.includes("ends-at-hangup")) socket.on("close", () => process.exit());
  socket.on("data", (chunk: Buffer) => {
    unread = Buffer.concat([unread, chunk]);
    // This stands for an application that needs longer for two calls than one may take.
    const isGroup = unread.includes("a=1") && unread.includes("b=2") && unread[1] === 8 * METHODS.CheckTx.field + 2;
    if (words.includes("holds-groups") && isGroup) return writeFileSync(`${home}.held`, "");
    for (let next = boundsOf(unread); next !== null && next.end <= unread.length; next = boundsOf(unread)) {
      for (const { number, value } of fieldsOf(unread.subarray(next.start, next.end))) {
        const answer = answerTo(
          names.find((name) => METHODS[name].field === number),
          value as Buffer,
        );
        if (answer === null) return void socket.pause();
        hasChain ||= number === METHODS.InitChain.field;
        // Without an answer to its first Flush, bft waits long to find out which transport the application speaks.
        const isRefused = words.includes("lacks-flush") && number === FLUSH && hasChain;
        const isUnknown = words.includes("lacks-finalize") && number === METHODS.FinalizeBlock.field;
        const exception = encodeField(1, encodeField(1, Buffer.from(isUnknown ? "Unknown request" : "no Flush")));
        socket.write(withLength(isRefused || isUnknown ? exception : encodeField(number + 1, answer)));
      }
      unread = unread.subarray(next.end);
    }
  });
});

let echoes = 0;
const overGrpc = createGrpcServer().on("stream", async (stream, headers) => {
  stream.on("error", () => stream.destroy());
  const request = (await buffer(stream.iterator({ destroyOnReturn: false }))).subarray(5);
  try {
    if (words.includes("starts-slowly") && headers[":path"]?.endsWith("/Echo") && ++echoes < 4) throw new Error("not yet");
    if (words.includes("lacks-flush") && headers[":path"]?.endsWith("/Flush")) throw new Error("no Flush");
    const answer =
      answerTo(
        names.find((name) => headers[":path"]?.endsWith(`/${name}`)),
        request,
      ) ?? NO_BYTES;
    const prefix = Buffer.alloc(5);
    prefix.writeUInt32BE(answer.length, 1);
    stream.respond({ "content-type": "application/grpc" }, { waitForTrailers: true });
    stream.on("wantTrailers", () => stream.sendTrailers({ "grpc-status": "0" })).end(Buffer.concat([prefix, answer]));
  } catch (error) {
    stream.respond({ "grpc-status": "2", "grpc-message": encodeURIComponent(String(error)) }, { endStream: true });
  }
});

(words.includes("grpc") ? overGrpc : overSocket).listen(Number(process.env["ABCI_PORT"]), "127.0.0.1");
