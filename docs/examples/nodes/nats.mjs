// NATS JetStream 2.10 or later: bft up --node ./nats.mjs
// One stream has a copy on each server, and each of its messages counts as a block.
// --app is the server's sync_interval. NATS itself has the default 2m, with which a power failure loses messages.
import { randomUUID } from "node:crypto";
import { writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";

const STREAM = "BFT";
const SUBJECT = "operations";
const ANSWER_MS = 4000;
const BLOCKS_AT_ONCE = 100;
const DEAF_MS = 5000;
/** NATS allows no more copies of a stream. */
const COPIES_MAX = 5;

/** The messages that arrive on a connection, as { subject, status, body }. */
async function* messagesFrom(socket) {
  let unread = Buffer.alloc(0);
  for await (const chunk of socket) {
    unread = Buffer.concat([unread, chunk]);
    while (unread.includes("\r\n")) {
      const start = unread.indexOf("\r\n") + 2;
      const [verb, subject, ...rest] = unread.toString("utf8", 0, start).trim().split(" ");
      if (verb !== "MSG" && verb !== "HMSG") {
        unread = unread.subarray(start);
        continue;
      }
      const end = start + Number(rest.at(-1));
      if (unread.length < end + 2) break;
      const bodyStart = verb === "HMSG" ? start + Number(rest.at(-2)) : start;
      const status = unread.toString("utf8", start, bodyStart).match(/^NATS\S+ (\d+)/)?.[1];
      yield { subject, status, body: unread.toString("utf8", bodyStart, end) };
      unread = unread.subarray(end + 2);
    }
  }
}

/** Publishes each text, and returns the replies in the same order. */
async function ask(node, subject, texts) {
  const inboxes = texts.map(() => `_INBOX.${randomUUID()}`);
  const socket = connect({ host: "127.0.0.1", port: node.clientPort, signal: AbortSignal.timeout(ANSWER_MS) });
  socket.write(`CONNECT ${JSON.stringify({ verbose: false, headers: true, no_responders: true })}\r\n`);
  for (const [index, text] of texts.entries()) {
    socket.write(`SUB ${inboxes[index]} ${index}\r\n`);
    socket.write(`PUB ${subject} ${inboxes[index]} ${Buffer.byteLength(text)}\r\n${text}\r\n`);
  }
  const replies = new Map();
  for await (const message of messagesFrom(socket)) {
    replies.set(message.subject, message);
    if (replies.size === texts.length) return inboxes.map((inbox) => replies.get(inbox));
  }
  throw new Error("the server has closed the connection");
}

async function call(node, subject, text) {
  const [{ status, body }] = await ask(node, subject, [text]);
  if (status === "503") throw Object.assign(new Error("the stream has no leader"), { canRetry: true });
  const answer = JSON.parse(body);
  if (answer.error) throw new Error(answer.error.description);
  return answer;
}

/** What this server says about its own copy of the stream. */
async function streamOn(node) {
  const url = `http://127.0.0.1:${node.sparePorts[0]}/jsz?accounts=true&streams=true`;
  const report = await (await fetch(url, { signal: AbortSignal.timeout(ANSWER_MS) })).json();
  return report.account_details?.[0]?.stream_detail?.find(({ name }) => name === STREAM);
}

async function height(node) {
  return (await streamOn(node))?.state.last_seq ?? 0;
}

const streamOf = ({ replicas }) => ({ name: STREAM, subjects: [SUBJECT], num_replicas: replicas.length, allow_direct: true });

/** By id, since when a server has not answered direct reads. */
const deafSince = new Map();

/** After a restart, a follower can fail to answer direct reads until the leader changes, or until this setting does. */
async function wakeIfDeaf(node, cluster) {
  if (!deafSince.has(node.id)) deafSince.set(node.id, performance.now());
  if (performance.now() - deafSince.get(node.id) < DEAF_MS) return;
  deafSince.delete(node.id);
  for (const allow_direct of [false, true])
    await call(node, `$JS.API.STREAM.UPDATE.${STREAM}`, JSON.stringify({ ...streamOf(cluster), allow_direct }));
}

function routingOf(node, peers, portTo) {
  // Another server must not answer a read of this server's copy.
  const ownReads = { deny: ["$JS.API.DIRECT.>"] };
  return {
    name: "bft",
    listen: `127.0.0.1:${node.peerPort}`,
    advertise: `127.0.0.1:${portTo(node, node)}`,
    routes: peers.map((peer) => `nats://127.0.0.1:${portTo(peer, peer)}`),
    permissions: { import: ownReads, export: ownReads },
  };
}

function configOf(node, { replicas, portTo, app }) {
  const peers = replicas.filter((peer) => peer.id !== node.id);
  return {
    server_name: `replica-${node.id}`,
    listen: `127.0.0.1:${node.clientPort}`,
    http: `127.0.0.1:${node.sparePorts[0]}`,
    jetstream: { store_dir: "store", sync_interval: app },
    // NATS refuses a cluster without routes, so a single server gets none.
    ...(peers.length > 0 && { cluster: routingOf(node, peers, portTo) }),
  };
}

export default {
  title: "NATS JetStream",
  tolerates: "crashes",
  wiring: "shared",
  idles: true,
  defaultApp: "always",
  program: {
    version: ["nats-server", "--version"],
    accepts: /v2\.\d\d/,
    advice: "get it with: go install github.com/nats-io/nats-server/v2@v2.12.1",
  },
  failure: /^panic: |^fatal error: |\[FTL\]/,

  setUp({ replicas }) {
    if (replicas.length > COPIES_MAX) throw new Error(`a stream has at most ${COPIES_MAX} copies; use --f 2 or less`);
  },
  commands(node, cluster) {
    writeFileSync(join(node.dir, "server.conf"), JSON.stringify(configOf(node, cluster), null, 2));
    return [{ words: ["nats-server", "--config", "server.conf"] }];
  },
  async setUpRunning(cluster) {
    await call(cluster.replicas[0], `$JS.API.STREAM.CREATE.${STREAM}`, JSON.stringify(streamOf(cluster)));
  },
  async isReady(node, { replicas }) {
    const stream = await streamOn(node);
    return replicas.length === 1 ? stream !== undefined : Boolean(stream?.cluster?.leader);
  },
  height,
  async blockAt(node, first, cluster) {
    const count = Math.min(BLOCKS_AT_ONCE, Math.max(1, (await height(node)) - first + 1));
    const questions = Array.from({ length: count }, (_, index) => JSON.stringify({ seq: first + index }));
    const replies = await ask(node, `$JS.API.DIRECT.GET.${STREAM}`, questions);
    if (replies[0].status === "503") void wakeIfDeaf(node, cluster).catch(() => undefined);
    else deafSince.delete(node.id);
    const missing = replies.findIndex(({ status }) => status !== undefined);
    if (missing === 0) throw new Error(`the server answers with status ${replies[0].status}`);
    const found = missing < 0 ? replies : replies.slice(0, missing);
    const [block, ...nextBlocks] = found.map(({ body }) => ({ hash: Buffer.from(body).toString("hex"), operations: [body] }));
    return { ...block, nextBlocks };
  },
  submit: async (node, operation) => ({ height: (await call(node, SUBJECT, operation)).seq }),
  sample: (word) => word,
};
