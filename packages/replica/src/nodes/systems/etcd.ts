// Runs unchanged members of etcd. docs/node-files.md explains each field.
import { createHash } from "node:crypto";
import type { Node, NodeSystem } from "../interface.js";

// The parts of etcd's answers that this file reads.
type Headed = { header: { revision: string; member_id: string } };
type Status = Headed & { leader?: string; raftTerm: string };
type Range = { kvs?: { key: string; value?: string }[] };
type Members = { members: { ID: string; name?: string }[] };

const call = <Answer>(node: Node, method: string, body = {}) => node.http<Answer>(`/v3/${method}`, body);
const statusOf = (node: Node) => call<Status>(node, "maintenance/status");
const url = (port: number) => `http://127.0.0.1:${port}`;
const toBase64 = (text: string) => Buffer.from(text).toString("base64");
const fromBase64 = (text = "") => Buffer.from(text, "base64").toString();

/** etcd has no blocks, so each revision counts as one. An empty store has revision 1. */
const heightOf = ({ header }: Headed) => Number(header.revision) - 1;

export default {
  title: "etcd",
  tolerates: "crashes",
  wiring: "shared",
  program: {
    version: ["etcd", "--version"],
    accepts: /Version: 3\.[4-6]\./,
    advice: "get a version from 3.4 to 3.6, such as with: conda install -c conda-forge etcd",
  },
  idles: true,
  failure: /^panic: |^fatal error: /,

  commands(node, { replicas, portTo }) {
    const flags = {
      name: node.id,
      "data-dir": `${node.dir}/data`,
      "listen-peer-urls": url(node.peerPort),
      "initial-advertise-peer-urls": url(portTo(node, node)),
      "listen-client-urls": url(node.clientPort),
      "advertise-client-urls": url(node.clientPort),
      "initial-cluster": replicas.map((peer) => `${peer.id}=${url(portTo(peer, peer))}`).join(),
    };
    return [{ words: ["etcd", ...Object.entries(flags).map(([name, value]) => `--${name}=${value}`)] }];
  },

  height: async (node) => heightOf(await statusOf(node)),
  isReady: async (node) => (await statusOf(node)).leader !== undefined,

  async blockAt(node, height) {
    const revision = height + 1;
    const allKeys = { key: toBase64("\0"), range_end: toBase64("\0") };
    // A serializable read comes from the member's own copy.
    const written = { ...allKeys, revision, min_mod_revision: revision, serializable: true };
    const { kvs = [] } = await call<Range>(node, "kv/range", written);
    return {
      hash: createHash("sha256").update(JSON.stringify(kvs)).digest("hex"),
      operations: kvs.map(({ key, value }) => `${fromBase64(key)}=${fromBase64(value)}`),
    };
  },

  sample: (word) => `bft=${word}`,

  async submit(node, operation) {
    const [, key, value = ""] = /^([^=]+)=(.*)$/s.exec(operation) ?? [];
    if (key === undefined) throw new Error("an operation for etcd has a key and a value, such as x=1");
    return { height: heightOf(await call<Headed>(node, "kv/put", { key: toBase64(key), value: toBase64(value) })) };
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
