// An ABCI application without libraries. It stores transactions such as x=1 on disk, and serves snapshots.
//   bft up --node cometbft --app "node snapshot-app.mjs" --detach
//   bft restart 3 --wipe --state-sync
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";

const HOME = `${process.env.ABCI_HOME}/app`;
const STATE = `${HOME}/state.json`;
const SNAPSHOTS = `${HOME}/snapshots`;
const SNAPSHOT_EVERY = 5;
const SNAPSHOTS_KEPT = 40;
const ACCEPT = 1;
const REJECT_SNAPSHOT = 5;

const sha256 = (bytes) => createHash("sha256").update(bytes).digest();

mkdirSync(SNAPSHOTS, { recursive: true });
/** The state after the latest Commit, and after the latest FinalizeBlock. */
let committed = existsSync(STATE) ? JSON.parse(readFileSync(STATE)) : { height: 0, pairs: [] };
let pending = committed;
/** The hash that the offered snapshot must have. */
let trustedHash = null;

const hashOf = (state) => (state.height === 0 ? Buffer.alloc(0) : sha256(JSON.stringify(state)));

/** A crash leaves the old file or the new one. */
function save(file, state) {
  writeFileSync(`${STATE}.tmp`, JSON.stringify(state), { flush: true });
  renameSync(`${STATE}.tmp`, file);
}

// All numbers are those of the fields in CometBFT's abci/types.proto.

const info = () => [numberField(4, committed.height), field(5, hashOf(committed))];
const query = (request) => [field(7, Buffer.from(new Map(committed.pairs).get(String(fields(request, 1)[0])) ?? ""))];
const prepareProposal = (request) => fields(request, 2).map((transaction) => field(1, transaction));
const processProposal = () => [numberField(1, ACCEPT)];

function finalizeBlock(request) {
  const transactions = fields(request, 1);
  const pairs = new Map(committed.pairs);
  for (const transaction of transactions) {
    const [key, ...value] = String(transaction).split("=");
    pairs.set(key, value.join("="));
  }
  pending = { height: fields(request, 5)[0], pairs: [...pairs] };
  return [...transactions.map(() => field(2)), field(5, hashOf(pending))];
}

function commit() {
  committed = pending;
  save(STATE, committed);
  if (committed.height % SNAPSHOT_EVERY === 0) {
    save(`${SNAPSHOTS}/${committed.height}`, committed);
    rmSync(`${SNAPSHOTS}/${committed.height - SNAPSHOT_EVERY * SNAPSHOTS_KEPT}`, { force: true });
  }
  return [];
}

/** Each snapshot has format 1, and one chunk. */
function listSnapshots() {
  return readdirSync(SNAPSHOTS).map((height) => {
    const hash = sha256(readFileSync(`${SNAPSHOTS}/${height}`));
    return field(1, numberField(1, Number(height)), numberField(2, 1), numberField(3, 1), field(4, hash));
  });
}

function offerSnapshot(request) {
  [trustedHash] = fields(request, 2);
  return [numberField(1, ACCEPT)];
}

function loadSnapshotChunk(request) {
  const file = `${SNAPSHOTS}/${fields(request, 1)[0]}`;
  return existsSync(file) ? [field(1, readFileSync(file))] : [];
}

function applySnapshotChunk(request) {
  const [chunk = ""] = fields(request, 2);
  if (!sha256(chunk).equals(trustedHash)) return [numberField(1, REJECT_SNAPSHOT)];
  committed = JSON.parse(chunk);
  save(STATE, committed);
  return [numberField(1, ACCEPT)];
}

/** All other requests get an empty response. */
const HANDLERS = {
  3: info,
  6: query,
  11: commit,
  12: listSnapshots,
  13: offerSnapshot,
  14: loadSnapshotChunk,
  15: applySnapshotChunk,
  16: prepareProposal,
  17: processProposal,
  20: finalizeBlock,
};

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
    if (tag >> 3 === number) found.push(hasBytes ? message.subarray(start, at) : size);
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

function numberField(number, value) {
  return Buffer.from([...numberBytes(8 * number), ...numberBytes(value)]);
}
