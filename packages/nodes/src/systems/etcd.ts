// Runs unchanged members of etcd. docs/nodes/custom.md explains such a file.
import { createHash } from "node:crypto";
import { existsSync, writeFileSync } from "node:fs";
import type { Block, ErrorDetails, Node, NodeSystem } from "../interface.ts";

/** Variables such as ETCD_CONFIG_FILE or ETCD_WAL_DIR can lead to a real member. These stay, as they name no place. */
const KEPT = "UNSUPPORTED_ARCH|LOG_LEVEL|SNAPSHOT_COUNT|AUTO_COMPACTION_|QUOTA_|MAX_|HEARTBEAT_INTERVAL|ELECTION_TIMEOUT";
const UNSET = new RegExp(`^(ETCD_(?!${KEPT})|NOTIFY_SOCKET$|GOFAIL_|GRPC_|OTEL_)|_proxy$`, "i");

/** Errors that pass once the member has a leader, or if another member is asked. */
const PASSING = /timed out|deadline exceeded|leader|too many requests|server stopped|ECONN|hang up/;

/** Only a larger database sends its changes in fragments, because etcd is slow to divide many small changes. */
const WHOLE_BYTES_MAX = 32 << 20;
/** One watch ends after this many fragments, if a revision is complete by then. */
const FRAGMENTS_MAX = 16;
const FRAGMENTS_MS = 2_000;

// The parts of etcd's answers that this file reads.
type Headed = { header: { revision: string; member_id: string } };
type Status = Headed & { leader?: string; raftTerm: string; dbSize: string };
type Pair = { key: string; mod_revision: string; value?: string; create_revision?: string; version?: string; lease?: string };
type Range = Headed & { kvs?: Pair[] };
type Change = { type?: "PUT" | "DELETE"; kv: Pair };
type Watched = { events?: Change[]; fragment?: boolean; canceled?: boolean; compact_revision?: string };
type Members = { members: { ID: string; name?: string; peerURLs: string[]; isLearner?: boolean }[] };

const call = <Answer>(node: Node, method: string, body = {}) => node.http<Answer>(`/v3/${method}`, body);
const statusOf = (node: Node) => call<Status>(node, "maintenance/status");
const url = (port: number) => `http://127.0.0.1:${port}`;
const toBase64 = (text: string) => Buffer.from(text).toString("base64");
const fromBase64 = (text = "") => Buffer.from(text, "base64").toString();
const withDetails = (error: Error, details: ErrorDetails) => Object.assign(error, details);

/** This file marks a member that has joined after the cluster began. */
const markOf = (node: Node) => `${node.dir}/joined-later`;

/** etcd has no blocks, so each revision counts as one. An empty store has revision 1. */
const heightOf = ({ header }: Headed) => Number(header.revision) - 1;

/** A watch reads the member's own copy. Unlike a range, it shows deletions, and doesn't scan all keys. */
async function* watchFrom(node: Node, revision: number, fragment: boolean): AsyncIterable<Watched> {
  const allKeys = { key: toBase64("\0"), range_end: toBase64("\0") };
  // A compaction can remove the deletions of its own revision. So a revision is whole only if the one before is there.
  const create_request = { ...allKeys, start_revision: revision - 1, fragment };
  for await (const answer of node.stream<{ result?: Watched }>("/v3/watch", { create_request })) {
    const { result } = answer;
    if (result?.compact_revision)
      throw withDetails(new Error("it has been compacted"), { prunedBelow: Number(result.compact_revision) });
    if (result === undefined || result.canceled) throw new Error(`the watch has ended: ${JSON.stringify(answer)}`);
    yield result;
  }
}

/** The changes of this revision and of some later ones, by revision. */
async function changesFrom(node: Node, revision: number, inFragments: boolean): Promise<Change[][]> {
  const revisions: Change[][] = [];
  const deadline = performance.now() + FRAGMENTS_MS;
  let fragments = 0;
  for await (const { events = [], fragment } of watchFrom(node, revision, inFragments)) {
    for (const change of events) {
      const index = Number(change.kv.mod_revision) - revision;
      if (index > revisions.length) throw new Error(`the watch has skipped revision ${revision + revisions.length}`);
      if (index === revisions.length) revisions.push([]);
      revisions[index]?.push(change);
    }
    fragments += 1;
    const complete = fragment ? revisions.slice(0, -1) : revisions;
    const isEnough = !fragment || fragments >= FRAGMENTS_MAX || performance.now() > deadline;
    if (complete.length > 0 && isEnough) return complete;
  }
  throw new Error("the watch has ended");
}

function blockOf(changes: readonly Change[]): Block {
  const fields = changes.map(({ type = "PUT", kv }) => [type, kv.key, kv.value, kv.create_revision, kv.version, kv.lease]);
  const puts = changes.filter(({ type }) => type !== "DELETE");
  return {
    hash: createHash("sha256").update(JSON.stringify(fields)).digest("hex"),
    operations: puts.map(({ kv }) => `${fromBase64(kv.key)}=${fromBase64(kv.value)}`),
  };
}

/** A read has no value. */
function parse(operation: string): { key: string; value: string | undefined } {
  const forms = [/^([^=]+)=(.*)$/s, /^set (\S+) (.+)$/s, /^get (\S+)$/];
  const [, key, value] = forms.map((form) => form.exec(operation)).find(Boolean) ?? [];
  if (key === undefined) throw new Error('an operation for etcd looks like x=1, "set x 1" or "get x"');
  return { key, value };
}

export default {
  title: "etcd",
  tolerates: "crashes",
  wiring: "shared",
  program: {
    version: ["etcd", "--version"],
    accepts: /Version: 3\.[4-7]\./,
    advice: "get a version from 3.4 to 3.7, such as with: conda install -c conda-forge etcd",
  },
  idles: true,
  isStore: true,
  survivesPowerFailures: true,
  failure: /^panic: |^fatal error: /,
  wipe: { keeps: [], votes: [], retryAfter: /cannot fetch cluster info|error validating peerURLs/ },

  // A member must never return without its log. So it is removed, and added as a new one.
  async setUpWiped(node, { sources: [source] }, { portTo }) {
    if (existsSync(`${node.dir}/data/member/wal`)) return;
    if (source === undefined) throw new Error("no other member answers");
    const address = url(portTo(node, node));
    // After a read, the source knows the present members.
    await call(source, "kv/range", { key: toBase64("bft") });
    const { members } = await call<Members>(source, "cluster/member/list");
    const old = members.find(({ peerURLs }) => peerURLs.includes(address));
    // A member that has never run has no name.
    if (old?.name) await call(source, "cluster/member/remove", { ID: old.ID });
    if (old === undefined || old.name) await call(source, "cluster/member/add", { peerURLs: [address] });
    writeFileSync(markOf(node), "");
  },

  commands(node, { replicas, portTo }) {
    const flags = {
      name: node.id,
      "data-dir": `${node.dir}/data`,
      "listen-peer-urls": url(node.peerPort),
      "initial-advertise-peer-urls": url(portTo(node, node)),
      "listen-client-urls": url(node.clientPort),
      "advertise-client-urls": url(node.clientPort),
      "initial-cluster-state": existsSync(markOf(node)) ? "existing" : "new",
      "initial-cluster": replicas.map((peer) => `${peer.id}=${url(portTo(peer, peer))}`).join(),
    };
    return [{ words: ["etcd", ...Object.entries(flags).map(([name, value]) => `--${name}=${value}`)], unset: UNSET }];
  },

  height: async (node) => heightOf(await statusOf(node)),
  isReady: async (node) => (await statusOf(node)).leader !== undefined,

  async blockAt(node, height) {
    const isLarge = Number((await statusOf(node)).dbSize) > WHOLE_BYTES_MAX;
    const [changes = [], ...later] = await changesFrom(node, height + 1, isLarge).catch((error: Error) => {
      // etcd 3.4.16 sends at most 4 MB at once.
      if (!error.message.includes("larger than max")) throw error;
      return changesFrom(node, height + 1, true);
    });
    return { ...blockOf(changes), nextBlocks: later.map(blockOf) };
  },

  sample: (word) => `bft=${word}`,
  load: (_, { key, value }) => `${key}=${value}`,

  async submit(node, operation) {
    const { key, value } = parse(operation);
    // A write that a member passes to a dead leader is lost, and a second one might take effect twice.
    // So each write follows a read, which succeeds only if the leader has a quorum, and which is safe to repeat.
    const read = await call<Range>(node, "kv/range", { key: toBase64(key), count_only: value !== undefined }).catch(
      (error: Error) => {
        throw withDetails(error, { canRetry: PASSING.test(error.message) });
      },
    );
    if (value === undefined) return { height: heightOf(read), valueRead: read.kvs?.[0] ? fromBase64(read.kvs[0].value) : null };
    const written = await call<Headed>(node, "kv/put", { key: toBase64(key), value: toBase64(value) });
    return { height: heightOf(written), listedAs: `${key}=${value}` };
  },

  async voters(node, { replicas, portTo }) {
    const { members } = await call<Members>(node, "cluster/member/list");
    const replicaAt = (urls: string[]) => replicas.find((peer) => urls.includes(url(portTo(peer, peer))))?.id ?? null;
    return members.filter(({ isLearner }) => !isLearner).map(({ peerURLs }) => ({ replica: replicaAt(peerURLs), stake: 1 }));
  },

  async position(node) {
    const status = await statusOf(node);
    const { members } = await call<Members>(node, "cluster/member/list");
    const name = members.find(({ ID }) => ID === status.leader)?.name;
    const role = status.leader === status.header.member_id ? "leader" : "follower";
    return {
      height: heightOf(status) + 1,
      round: Number(status.raftTerm),
      step: status.leader === undefined ? "no leader" : role,
      leader: name === undefined ? null : Number(name),
    };
  },
} satisfies NodeSystem;
