import { expect } from "chai";
import type { AskApplication } from "../../src/abci/calls.ts";
import * as abci from "../../src/abci/messages.ts";
import { encodeField, NO_BYTES, withValues } from "../../src/abci/protobuf.ts";
import type { ExtendedCommit } from "../../src/interface.ts";
import { Liar, type LieOrder } from "../../src/lies/liar.ts";
import type { ChainFeature } from "../../src/lies/lie.ts";
import { resultAtObstacle, resultOf } from "../../src/lies/outcome.ts";
import { fateOf, fateText, type ToldLie } from "../../src/lies/told.ts";
import { addressOf, bytesOf, commitAt, injected, lieNamed, OWN } from "./support.ts";

const HEIGHT = 9;
const MEMPOOL = bytesOf("a=1", "b=2");

function liarWith(name: string, seed = 0) {
  const liar = new Liar({ replica: 1, address: OWN, onTold() {}, async beforeVote() {}, onDecision() {} });
  const order: LieOrder = { lie: lieNamed(name), seed, told: [], count: 0, missed: 0, whyMissed: null };
  liar.order = order;
  return { liar, order };
}

/** Lets the liar propose, with an application that makes these transactions of a commit. */
async function proposalOf(liar: Liar, inject: (commit: ExtendedCommit) => readonly Buffer[] | null, bytesMax = 10_000n) {
  const fields = [encodeField(1, bytesMax), withValues([], 2, MEMPOOL), encodeField(5, BigInt(HEIGHT))];
  const given: ExtendedCommit[] = [];
  const answer = await liar.handlers.PrepareProposal(abci.withCommit(Buffer.concat(fields), commitAt(8)), async (request) => {
    const { commit, mempool } = abci.readPrepareProposal(request);
    given.push(commit);
    const own = inject(commit);
    return own && abci.withProposal(NO_BYTES, [...own, ...mempool]);
  });
  return { txs: answer && abci.proposalIn(answer), given };
}

function blockOf(txs: readonly Buffer[], proposer: string): Buffer {
  return Buffer.concat([withValues([], 1, txs), encodeField(5, BigInt(HEIGHT)), encodeField(8, Buffer.from(proposer, "hex"))]);
}

const answers: AskApplication = async () => NO_BYTES;
const mustNotBeAsked: AskApplication = () => expect.fail("the liar's own application has seen the lie");
const inOwnFormat = ({ votes }: ExtendedCommit) => bytesOf(votes.map(({ address }) => address).join("|"));

describe("a liar on an ABCI connection", () => {
  it("hides its false proposal from its own application, but no other proposal", async () => {
    const { liar } = liarWith("tx-invalid");
    const txs = (await proposalOf(liar, () => [])).txs ?? [];
    expect(await liar.handlers.ProcessProposal(blockOf(txs, OWN), mustNotBeAsked)).to.deep.equal(abci.ACCEPTANCE);
    expect(await liar.handlers.ProcessProposal(blockOf(txs, addressOf(2)), answers)).to.equal(null);
  });

  it("counts a lie as decided only if the block is its own proposal", async () => {
    for (const [proposer, fate] of [
      [OWN, "decided"],
      [addressOf(2), "unanswered"],
    ] as const) {
      const { liar, order } = liarWith("tx-omit");
      await proposalOf(liar, () => []);
      await liar.handlers.FinalizeBlock(blockOf([], proposer), answers);
      expect(order.told.map(fateOf)).to.deep.equal([fate]);
    }
  });

  it("proposes nothing that would make its engine panic for its size", async () => {
    const { liar, order } = liarWith("tx-oversize");
    expect((await proposalOf(liar, () => [], 1_000n)).txs).to.equal(null);
    expect(order).to.include({ count: 0, missed: 1 });
  });

  it("proposes nothing that is too large for its transport, and says so", async () => {
    const { liar, order } = liarWith("tx-invalid");
    const request = Buffer.concat([encodeField(1, 10_000n), encodeField(5, BigInt(HEIGHT))]);
    expect(await liar.handlers.PrepareProposal(request, answers, 1)).to.equal(null);
    expect(order.whyMissed).to.contain("too large; CometBFT takes at most 1 byte");
  });

  it("gives the vote with its false extension to a lie that also changes the commit or the proposal", async () => {
    const got: unknown[] = [];
    const spy = (truth: unknown) => void got.push(truth) ?? null;
    for (const part of [{ commit: [spy] }, { proposal: [spy] }]) {
      const { liar, order } = liarWith("extension-false");
      liar.order = { ...order, lie: { ...order.lie, ...part } };
      await liar.handlers.ExtendVote(encodeField(2, BigInt(HEIGHT - 1)), async () => encodeField(1, Buffer.from("100")));
      expect((await proposalOf(liar, (commit) => [injected(commit)])).txs).to.equal(null);
    }
    expect(got).to.deep.equal([commitAt(8), [injected(commitAt(8)), ...MEMPOOL]]);
  });

  it("splices a false commit without showing it to its application", async () => {
    const { txs, given } = await proposalOf(liarWith("commit-repeat", 1).liar, (commit) => [injected(commit)]);
    expect(given).to.have.length(1);
    expect(abci.readCommit(txs?.[0]?.subarray(2) ?? NO_BYTES).votes).to.have.length(5);
  });

  it("lets an application with its own format write the false commit, and doesn't vouch for the result", async () => {
    const { liar, order } = liarWith("commit-repeat");
    const { txs } = await proposalOf(liar, inOwnFormat);
    expect(String(txs?.[0])).to.equal([OWN, OWN, OWN, OWN].join("|"));
    expect(order.told[0]).to.include({ isExact: false });
  });

  it("tells no other lie than was meant if its application refuses the false commit", async () => {
    const { liar, order } = liarWith("commit-repeat", 1);
    const { txs } = await proposalOf(liar, (commit) => (commit.votes.length === 4 ? inOwnFormat(commit) : []));
    expect(txs).to.equal(null);
    expect(order.whyMissed).to.contain("its own application has refused the false commit");
  });

  it("lets no commit speak for a false vote if it has also voted honestly at that height", async () => {
    const vote = (liar: Liar) =>
      liar.handlers.ExtendVote(encodeField(2, BigInt(HEIGHT - 1)), async () => encodeField(1, MEMPOOL[0]));
    const first = liarWith("extension-false");
    await vote(first.liar);
    first.liar.order = null;
    await vote(first.liar);
    await first.liar.handlers.FinalizeBlock(blockOf([], addressOf(2)), answers);
    expect(first.order.told.map(({ block }) => block)).to.deep.equal(["replaced"]);

    first.liar.order = first.order;
    expect(await vote(first.liar)).to.equal(null);
  });

  it("keeps its false extension from its application, and injects it only if that is the lie", async () => {
    for (const name of ["extension-false", "extension-inject"]) {
      const { liar } = liarWith(name);
      await liar.handlers.ExtendVote(encodeField(2, BigInt(HEIGHT - 1)), async () => encodeField(1, Buffer.from("100")));
      const verified = await liar.handlers.VerifyVoteExtension(encodeField(2, Buffer.from(OWN, "hex")), mustNotBeAsked);
      expect(verified).to.deep.equal(abci.ACCEPTANCE);
      const { txs, given } = await proposalOf(liar, (commit) => [injected(commit)]);
      expect(given.map(({ votes }) => votes[1]?.flag)).to.deep.equal(["absent"]);
      expect(txs?.[0]).to.deep.equal(name === "extension-inject" ? injected(commitAt(8)) : undefined);
    }
  });
});

describe("the wait for a lie", () => {
  const progress = (blocks: number, ...seen: ChainFeature[]) => ({ blocks, top: 20, blocksPerTurn: 4, seen: new Set(seen) });
  const TOLD: ToldLie = {
    ...{ replica: 1, lie: "", seed: 0, part: "extension", height: 9, change: "", bytes: "", block: "has it" },
    ...{ isExact: true, mustBeRefused: false, wasLate: false, wasInvalid: false, refusedBy: [], acceptedBy: [], droppedBy: [0] },
  };

  it("ends early on a chain without vote extensions, and says what is lacking", () => {
    const { order } = liarWith("extension-late");
    expect(resultOf(order, progress(1))).to.equal(null);
    expect(resultOf(order, progress(4))).to.include({ told: null, lacking: "extensions" });
    expect(resultOf(order, progress(4, "extensions"))).to.equal(null);
  });

  it("goes on if a vote that should be verified has come late by chance", () => {
    const withLie = (told: ToldLie) => ({ ...liarWith("extension-false").order, told: [told], count: 1 });
    expect(resultOf(withLie(TOLD), progress(2, "extensions"))).to.equal(null);
    const dropped = { ...TOLD, block: "lacks it" } as const;
    expect(resultOf(withLie(dropped), progress(2, "extensions"))?.told).to.equal(dropped);
  });

  it("names the extension that was to be injected, if the chain halts before that", () => {
    const order = { ...liarWith("extension-inject").order, told: [TOLD] };
    expect(resultAtObstacle(order, "replica 0 has failed").told).to.equal(TOLD);
  });

  it("claims no refusal that no log shows", () => {
    expect(fateText({ ...TOLD, part: "proposal", block: "lacks it" })).to.contain("no log shows a refusal");
  });
});
