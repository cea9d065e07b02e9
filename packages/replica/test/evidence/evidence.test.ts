import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type MessageBase, type ReplicaId, replicaId, replicaPrincipal, type SignedOf } from "@bft/core";
import { verifyProof } from "@bft/core/evidence";
import { protocolNamed } from "@bft/core/protocols";
import { portsOf } from "@bft/net";
import { expect } from "chai";
import { type ClusterConfig, openKeyring } from "../../src/cluster/config.ts";
import { createCluster } from "../../src/cluster/new-cluster.ts";
import { ClusterPaths } from "../../src/cluster/paths.ts";
import { crossExamine } from "../../src/evidence/cross-examination.ts";
import {
  EvidenceFolder,
  type FoundProof,
  PROOF_BYTES_MAX,
  proofText,
  replyComparison,
  verifyProofText,
} from "../../src/evidence/proofs.ts";
import { RecordingWriter } from "../../src/recording/recording.ts";
import { Folders } from "../support/folders.ts";

const PBFT = protocolNamed("pbft");
const [a, b] = ["aa".repeat(32), "bb".repeat(32)];

describe("evidence files", () => {
  const folders = new Folders();
  let dir: string;
  let config: ClusterConfig;
  let other: ClusterConfig;

  before(async () => {
    dir = folders.make();
    [config, other] = (await Promise.all(
      [dir, folders.make()].map((each) => createCluster({ dir: each, faults: 1, service: "kv", basePort: null })),
    )) as [ClusterConfig, ClusterConfig];
  });
  after(() => folders.remove());

  function signed(by: number, message: MessageBase): SignedOf<MessageBase> {
    const signer = replicaPrincipal(replicaId(by));
    const keyring = openKeyring(config, signer, new ClusterPaths(dir).replicaKey(by));
    const payload = PBFT.codec.encode(message as never);
    return { kind: message.kind, signer, message, payload, signature: portsOf(keyring).sign(payload), attachment: null };
  }

  function vote(by: number, kind: string, seq: number, digest: string): SignedOf<MessageBase> {
    return signed(by, { kind, view: 0, seq, digest } as MessageBase);
  }

  function proof(by = 2, seq = 5): FoundProof {
    return {
      accused: by,
      rule: "two-commits",
      first: vote(by, "commit", seq, a),
      second: vote(by, "commit", seq, b),
    };
  }

  function folder(): { readonly path: string; readonly kept: EvidenceFolder } {
    const path = folders.make();
    return { path, kept: new EvidenceFolder(path, config) };
  }

  it("name the messages of a one-file protocol as its table does", () => {
    const protocol = protocolNamed("tendermint");
    const prevote = (digest: string) => {
      const body = JSON.stringify({ height: 1, round: 0, digest });
      const message = { kind: "own", epoch: 0, name: "prevote", body, batches: [], certificates: [] };
      return { payload: protocol.codec.encode(message as never), signature: new Uint8Array(64) };
    };
    const verdict = verifyProof(
      { accused: 1, first: prevote(a), second: prevote(b) },
      { protocol, replicas: 4, verify: () => true },
    );
    expect(verdict).to.include({ ok: true, first: "prevote", second: "prevote" });
  });

  it("a proof can be verified with only the public keys", () => {
    const verdict = verifyProofText(proofText(proof(), config), config);
    expect(verdict).to.deep.include({ ok: true, accused: 2, rule: "two-commits", seq: 5 });
  });

  for (const [title, change, reason] of [
    ["that accuses the wrong replica", (text: string) => text.replace('"accused": 2', '"accused": 1'), "signature-invalid"],
    ["against a replica that does not exist", (text: string) => text.replace('"accused": 2', '"accused": 9'), "unknown-replica"],
    ["from another protocol", (text: string) => text.replace('"pbft"', '"raft"'), "other-cluster"],
    ["that is not JSON", (text: string) => text.slice(1), "not-a-proof-file"],
    ["with a missing field", (text: string) => text.replace('"second"', '"third"'), "not-a-proof-file"],
    ["with invalid base64", (text: string) => text.replace(/"payload": "/, '"payload": "*'), "not-a-proof-file"],
    [
      "with a signature of several megabytes",
      (text: string) => text.replace(/"signature": "[^"]*"/, `"signature": "${"AAAA".repeat(2 << 20)}"`),
      "signature-invalid",
    ],
    ["with an empty signature", (text: string) => text.replace(/"signature": "[^"]*"/, '"signature": ""'), "signature-invalid"],
    ["that is too large", (text: string) => text + " ".repeat(PROOF_BYTES_MAX), "too-large"],
    ["that is empty", () => "", "not-a-proof-file"],
  ] as const)
    it(`a proof ${title} is rejected`, () => {
      expect(verifyProofText(change(proofText(proof(), config)), config)).to.deep.equal({ ok: false, reason });
    });

  it("a proof from another cluster is rejected", () => {
    expect(verifyProofText(proofText(proof(), config), other)).to.deep.equal({ ok: false, reason: "other-cluster" });
    const renamed = proofText(proof(), config).replace(config.clusterId, other.clusterId);
    expect(verifyProofText(renamed, other)).to.deep.equal({ ok: false, reason: "signature-invalid" });
  });

  it("identical messages or messages with invalid signatures are not accepted as proof", () => {
    const context = { protocol: PBFT, replicas: 4, verify: () => false };
    expect(verifyProof(proof(), context)).to.deep.equal({ ok: false, reason: "signature-invalid" });
    const same = { accused: 2, first: vote(2, "commit", 5, a), second: vote(2, "commit", 5, a) };
    expect(verifyProof(same, { ...context, verify: () => true })).to.deep.equal({ ok: false, reason: "no-contradiction" });
  });

  it("the same proof is stored only once", () => {
    const { path, kept } = folder();
    const { first, second } = proof();
    kept.keep(proof());
    kept.keep({ ...proof(), first: second, second: first });
    expect(readdirSync(path)).to.have.lengthOf(1);
    expect(kept.proofs().map(({ accused, rule, view, seq }) => ({ accused, rule, view, seq }))).to.deep.equal([
      { accused: 2, rule: "two-commits", view: 0, seq: 5 },
    ]);
  });

  it("at most 100 proofs are stored against each replica", () => {
    const { path, kept } = folder();
    for (let seq = 1; seq <= 105; seq++) kept.keep(proof(2, seq));
    expect(readdirSync(path)).to.have.lengthOf(100);
    expect(kept.keep(proof(2, 200))).to.equal(null);
    expect(kept.keep(proof(3, 1))).to.be.a("string");
    const next = new EvidenceFolder(path, { ...config, clusterId: "c1".repeat(16) });
    expect(next.keep(proof(2, 200)), "the members have changed since").to.be.a("string");
  });

  it("invalid proofs and unrelated files in the folder are ignored", () => {
    const { path, kept } = folder();
    const file = kept.keep(proof()) ?? "";
    writeFileSync(
      join(path, "replica-1-two-commits-0123456789ab.json"),
      readFileSync(file, "utf8").replace('"accused": 2', '"accused": 1'),
    );
    writeFileSync(join(path, "notes.txt"), "not ours");
    mkdirSync(join(path, "replica-1-two-commits-ba9876543210.json"));
    expect(kept.proofs().map(({ accused }) => accused)).to.deep.equal([2]);
    expect(new EvidenceFolder(join(path, "nowhere"), config).proofs()).to.deep.equal([]);
    expect(kept.convicted(), "there is no valid proof against replica 1").to.deep.equal([2]);
    expect(new EvidenceFolder(join(path, "nowhere"), config).convicted()).to.deep.equal([]);
  });

  it("a proof is stored if a replica gives a client two different answers to the same request", () => {
    const path = folders.make();
    const unsigned = folders.make();
    const comparisons = [replyComparison(path, config), replyComparison(unsigned, { ...config, auth: "macs" })];
    const hear = (by: number, timestamp: number, value: string) => {
      const reply = {
        kind: "reply",
        view: 0,
        client: 0,
        session: 0,
        timestamp,
        seq: 5,
        ordered: true,
        results: [{ ok: true, value }],
      };
      for (const compare of comparisons) compare(signed(by, reply) as never);
    };
    for (const value of ["1", "1"]) hear(1, 7, value);
    for (const value of ["1", "2", "3"]) hear(2, 7, value);
    for (const timestamp of [8, 9]) hear(3, timestamp, String(timestamp));
    expect(new EvidenceFolder(path, config).proofs().map(({ accused, rule, seq }) => ({ accused, rule, seq }))).to.deep.equal([
      { accused: 2, rule: "two-replies", seq: 5 },
    ]);
    expect(readdirSync(unsigned), "a MAC proves nothing to others").to.deep.equal([]);
  });

  it("contradictory votes are found even if one is quoted inside another replica's message", async () => {
    const quoting = {
      kind: "committed",
      seq: 7,
      commits: [vote(3, "commit", 7, a)].map(({ signer, message, payload, signature }) => ({
        signerId: signer.id,
        message,
        payload,
        signature,
      })),
      last: true,
    };
    const forged = { ...vote(1, "commit", 5, b), signature: new Uint8Array(64) };
    const told: readonly (readonly SignedOf<MessageBase>[])[] = [
      [vote(2, "commit", 5, a), vote(1, "commit", 5, a), signed(0, quoting)],
      [vote(2, "commit", 5, b), forged, vote(3, "commit", 7, b)],
    ];
    for (const [replica, messages] of told.entries()) await record(dir, config, replica, messages);
    const { witnesses, messages, proofs } = crossExamine(dir, config);
    expect(witnesses).to.deep.equal([0, 1]);
    expect(messages).to.equal(7);
    expect(proofs.map(({ accused, rule }) => `${accused} ${rule}`).sort()).to.deep.equal(["2 two-commits", "3 two-commits"]);
    for (const found of proofs) expect(verifyProofText(proofText(found, config), config).ok).to.equal(true);
  });
});

async function record(
  dir: string,
  config: ClusterConfig,
  replica: number,
  messages: readonly SignedOf<MessageBase>[],
): Promise<void> {
  const writer = new RecordingWriter({
    folder: new ClusterPaths(dir).recording(replica),
    clusterId: config.clusterId,
    replica,
    protocol: config.protocol,
    base: { config: {} as never, saved: { state: null, records: [], lost: false } },
    onStopped: (error) => {
      throw error;
    },
  });
  for (const signed of messages) writer.add({ kind: "message", signed, via: replicaPrincipal(0 as ReplicaId) }, []);
  await writer.close();
}
