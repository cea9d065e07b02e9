import type { KeptProof } from "@bft/replica";
import { expect } from "chai";
import { evidenceLines, verdictLines } from "../../src/evidence/evidence.ts";
import { lineText } from "../../src/terminal/line.ts";

function proof(accused: number, rule: KeptProof["rule"], seq: number, foundAtMs: number): KeptProof {
  return { file: `/c/evidence/${rule}-${seq}.json`, accused, rule, view: 0, seq, first: "commit", second: "commit", foundAtMs };
}

const text = (...parts: Parameters<typeof evidenceLines>) =>
  evidenceLines(...parts)
    .map(lineText)
    .join("\n");

describe("the output of bft evidence", () => {
  it("says what was examined if no replica is convicted", () => {
    const lines = text({ proofs: [], messages: 1234, witnesses: [0, 1, 2, 3], auth: "signatures", trace: "full" }, "pbft", 100);
    expect(lines).to.match(/^no replica is convicted: .* in 1234 signed messages from the recordings of replicas 0 to 3/);
    expect(text({ proofs: [], messages: 0, witnesses: [], auth: "signatures", trace: "full" }, "pbft", 100)).to.include(
      "nothing was examined",
    );
  });

  it("says which messages prove nothing if the cluster uses MACs", () => {
    const found: Parameters<typeof evidenceLines>[0] = { proofs: [], messages: 1, witnesses: [], auth: "macs", trace: "full" };
    const unproven = "In this cluster, commits and replies carry no signatures, so they prove nothing";
    expect(text(found, "pbft", 100)).to.include(unproven);
    expect(text({ ...found, proofs: [proof(0, "two-pre-prepares", 5, 50)] }, "pbft", 100)).to.include(unproven);
    expect(text(found, "raft", 100)).to.include("In this cluster, replies carry no signatures");
  });

  it("says how to record messages if the cluster records none", () => {
    const found: Parameters<typeof evidenceLines>[0] = {
      proofs: [],
      messages: 0,
      witnesses: [],
      auth: "signatures",
      trace: "off",
    };
    expect(text(found, "pbft", 100)).to.include("bft up --trace full");
    expect(text({ ...found, trace: "full" }, "pbft", 100)).to.not.include("bft up");
  });

  it("shows only the first proof for each rule that a replica broke", () => {
    const proofs = [
      proof(3, "two-commits", 9, 300),
      proof(0, "two-commits", 6, 200),
      proof(0, "two-commits", 5, 100),
      proof(0, "two-pre-prepares", 5, 50),
    ];
    const lines = text({ proofs, messages: 10, witnesses: [1], auth: "signatures", trace: "full" }, "pbft", 120);
    expect(lines).to.include("convicted: replicas 0 and 3, with 4 proofs");
    expect(lines).to.include("replica 0  it proposed two batches for the same sequence number and view (§4.2)");
    expect(lines).to.include("sequence number 5, view 0: commit and commit").and.not.include("sequence number 6");
    expect(lines).to.include("and 1 more proof of this kind in the same folder");
    expect(lines.indexOf("two-pre-prepares-5")).to.be.below(lines.indexOf("two-commits-5"));
  });

  it("uses the protocol's own terms", () => {
    const proofs = [{ ...proof(1, "two-proposals", 4, 1), first: "append-entries", second: "append-entries" }];
    expect(text({ proofs, messages: 1, witnesses: [0], auth: "signatures", trace: "full" }, "raft", 120)).to.include(
      "index 4, term 0: append-entries and append-entries",
    );
  });

  it("says whether a proof file proves anything", () => {
    const convicted = {
      ok: true,
      accused: 2,
      rule: "two-checkpoints",
      view: null,
      seq: 8,
      first: "checkpoint",
      second: "checkpoint",
    } as const;
    expect(verdictLines(convicted, "pbft").map(lineText)[0]).to.equal(
      "replica 2 is convicted: it reported two different states after the same sequence number (§4.3)",
    );
    expect(verdictLines({ ok: false, reason: "signature-invalid" }, "pbft").map(lineText)).to.deep.equal([
      "proves nothing: a signature is not valid, so the message was forged or changed",
    ]);
  });
});
