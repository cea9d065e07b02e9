// An ABCI application without libraries. It hashes its transactions, and removes a validator that has signed twice.
// It keeps nothing on disk, so CometBFT replays all blocks at each start.
//   bft scenario run double-sign --node cometbft --app "node slashing-app.mjs"
import { createHash } from "node:crypto";
import { createServer } from "node:net";

const sha256 = (...parts) => createHash("sha256").update(Buffer.concat(parts)).digest();

/** The validators' public keys, by address. */
const validators = new Map();
let state = Buffer.alloc(0);

// All numbers are those of the fields in CometBFT's abci/types.proto.

function initChain(request) {
  // If only CometBFT has restarted, it replays all blocks too.
  state = Buffer.alloc(0);
  for (const validator of fields(request, 4)) {
    const [key] = fields(validator, 1);
    validators.set(sha256(...fields(key, 1)).toString("hex", 0, 20), key);
  }
  return [];
}

function finalizeBlock(request) {
  const transactions = fields(request, 1);
  for (const transaction of transactions) state = sha256(state, transaction);
  const removals = fields(request, 3).flatMap((misbehavior) => {
    const address = fields(fields(misbehavior, 2)[0], 1)[0].toString("hex");
    const key = validators.get(address);
    // More evidence can follow, but a validator must be removed only once.
    validators.delete(address);
    return key === undefined ? [] : [field(3, field(1, key))];
  });
  return [...transactions.map(() => field(2)), ...removals, field(5, state)];
}

const prepareProposal = (request) => fields(request, 2).map((transaction) => field(1, transaction));
const acceptProposal = () => [Buffer.from([8, 1])];

/** All other requests get an empty response. */
const HANDLERS = { 5: initChain, 16: prepareProposal, 17: acceptProposal, 20: finalizeBlock };

createServer({ noDelay: true }, (socket) => {
  let unread = Buffer.alloc(0);
  socket.on("error", () => socket.destroy());
  socket.on("data", (bytes) => {
    unread = Buffer.concat([unread, bytes]);
    for (let [size, at] = readNumber(unread, 0); at + size <= unread.length; [size, at] = readNumber(unread, 0)) {
      const message = unread.subarray(at, at + size);
      unread = unread.subarray(at + size);
      const kind = readNumber(message, 0)[0] >> 3;
      const response = HANDLERS[kind]?.(fields(message, kind)[0]) ?? [];
      socket.write(withLength(field(kind + 1, ...response)));
    }
  });
}).listen(Number(process.env.ABCI_PORT), "127.0.0.1");

// As much of Protocol Buffers as this needs.

function readNumber(bytes, at) {
  const byte = bytes[at] ?? 0;
  if (byte < 128) return [byte, at + 1];
  const [rest, end] = readNumber(bytes, at + 1);
  return [byte - 128 + 128 * rest, end];
}

function fields(message, number) {
  const found = [];
  for (let at = 0; at < message.length;) {
    const [tag, afterTag] = readNumber(message, at);
    const [size, start] = readNumber(message, afterTag);
    const hasBytes = tag % 8 === 2;
    at = hasBytes ? start + size : start;
    if (tag >> 3 === number) found.push(message.subarray(start, at));
  }
  return found;
}

function numberBytes(number) {
  return number < 128 ? [number] : [128 + (number % 128), ...numberBytes(number >> 7)];
}

function withLength(bytes) {
  return Buffer.concat([Buffer.from(numberBytes(bytes.length)), bytes]);
}

function field(number, ...parts) {
  return Buffer.concat([Buffer.from(numberBytes(8 * number + 2)), withLength(Buffer.concat(parts))]);
}
