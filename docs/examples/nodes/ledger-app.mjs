// An ABCI application without libraries. Each transaction `account=amount` adds to an account, and must count only once.
// It has a bug, which docs/nodes/tutorial.md finds and fixes.
//   bft up --node cometbft --app "node ledger-app.mjs"
import { createHash } from "node:crypto";
import { createServer } from "node:net";

const [ACCEPT, REJECT] = [1, 2];
const [OK, REFUSED] = [0, 1];

let ledger;

function initChain() {
  ledger = { balances: new Map(), executed: new Set(), deposits: 0, hash: Buffer.alloc(0) };
  return [];
}

const DEPOSIT = /^(\w{1,32})=(\d{1,18})$/;
const isDeposit = (transaction) => DEPOSIT.test(transaction.toString());

function execute(transaction) {
  const [text, account, amount] = DEPOSIT.exec(transaction.toString());
  if (ledger.executed.has(text)) return REFUSED;
  ledger.executed.add(text);
  ledger.balances.set(account, (ledger.balances.get(account) ?? 0n) + BigInt(amount));
  ledger.deposits += 1;
  ledger.hash = createHash("sha256").update(ledger.hash).update(text).digest();
  return OK;
}

// All numbers are those of the fields in CometBFT's abci/types.proto.

const checkTx = (request) => [number(1, fields(request, 1).some(isDeposit) ? OK : REFUSED)];
const prepareProposal = (request) => fields(request, 2).map((transaction) => field(1, transaction));

function processProposal(request) {
  const transactions = fields(request, 1);
  const isValid = transactions.length <= 10_000;
  return [number(1, isValid ? ACCEPT : REJECT)];
}

function finalizeBlock(request) {
  const results = fields(request, 1).map((transaction) => field(2, number(1, execute(transaction))));
  return [...results, field(5, ledger.hash)];
}

/** Answers each query with the totals, in the field `log`. */
function query() {
  return [field(3, Buffer.from(JSON.stringify({ deposits: ledger.deposits, different: ledger.executed.size })))];
}

/** All other requests get an empty response. */
const HANDLERS = { 5: initChain, 6: query, 8: checkTx, 16: prepareProposal, 17: processProposal, 20: finalizeBlock };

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

function number(fieldNumber, value) {
  return Buffer.from([...numberBytes(8 * fieldNumber), ...numberBytes(value)]);
}
