import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readChain } from "@bft/testing/application/file";
import type { VerdictJson } from "@bft/testing/report/json";
import { expect } from "chai";
import { stranger } from "../../../packages/nodes/test/cosmos/support.ts";
import { Lab } from "../../support/lab.ts";
import { testOfToyChain } from "./cosmos-support.ts";
import type { Variant } from "./toy-chain.ts";

type Result = VerdictJson & { code: number | null };

const [OPEN, BID] = ["toy.auction.v1.MsgOpen", "toy.auction.v1.MsgBid"];
/** Most of the time goes into starts of the toy, so only one test has restarts. */
const NO_RESTARTS = ["--faults", "long-gaps"];
const ONE_NODE = ["--f", "0", ...NO_RESTARTS];

describe("bft test --node cosmos", function () {
  this.timeout(300_000);
  let lab: Lab;

  async function run(variant: Variant, ...flags: string[]): Promise<Result> {
    const { code, stdout, stderr } = await lab.run(...testOfToyChain(lab, variant), "--json", ...flags);
    expect(stdout, stderr).to.contain('"outcome"');
    return { ...JSON.parse(stdout), code };
  }
  const search = (variant: Variant, work: number, ...flags: string[]) =>
    run(variant, "--work", `${work}`, "--seed", "1", "--jobs", "1", "--no-fail-if-short", ...flags);
  const replay = (variant: Variant) => run(variant, "--replay-only");
  const idsIn = ({ findings }: Result) => findings.map(({ id }) => id);

  describe("in a search", () => {
    beforeEach(async () => {
      lab = await Lab.open();
    });
    afterEach(() => lab.close());

    it("passes a correct chain, and lists the kinds of message that have succeeded", async () => {
      const { code, obstacles, application } = await search("correct", 2);
      expect([code, obstacles]).to.deep.equal([0, []]);
      const kinds = Object.entries(application?.messages ?? {});
      expect(kinds.map(([kind, { succeeded, isReserved }]) => [kind, succeeded > 0, isReserved])).to.deep.equal([
        ["cosmos.bank.v1beta1.MsgSend", true, false],
        [BID, true, false],
        ["toy.auction.v1.MsgClose", true, false],
        [OPEN, true, false],
        ["toy.auction.v1.MsgUpdateParams", false, true],
      ]);
      expect(application?.genesisChanges?.join()).to.match(/funded 12 accounts with stake.*shortened the periods of auction/);
    });

    it("has no verdict while no message of an own module succeeds, unless --without leaves that out", async () => {
      const { code, obstacles, application } = await search("has-vault", 1, ...ONE_NODE);
      expect(code).to.equal(2);
      expect(obstacles.join("\n")).to.match(
        /no message of the module toy\.vault has succeeded.*--examples.*--without toy\.vault /,
      );
      expect(application?.messages?.["toy.vault.v1.MsgUnlock"]).to.include({ succeeded: 0, error: "the secret is wrong" });

      const without = await search("has-vault", 1, ...ONE_NODE, "--without", "toy.vault");
      expect([without.code, without.obstacles]).to.deep.equal([0, []]);
      expect(without.notTested).to.include("toy.vault, which --without leaves out");
    });

    it("plays the examples without faults at first, so that it blames none that works", async () => {
      const seller = stranger(1);
      // The toy derives the id from the height, so the bid fails if a liar delays the auction.
      const messages = [
        { "@type": `/${OPEN}`, seller, price: { denom: "stake", amount: "5" } },
        { "@type": `/${BID}`, bidder: seller, auction_id: "7200", amount: "6", refund_to: seller },
        { "@type": `/${BID}`, bidder: seller, auction_id: "1", amount: "6", refund_to: seller },
      ];
      mkdirSync(join(lab.dir, "examples"));
      for (const [index, message] of messages.entries())
        writeFileSync(join(lab.dir, "examples", `${index + 1}.json`), JSON.stringify({ body: { messages: [message] } }));
      const { notTested } = await search("correct", 1, "--behaviour", "tx-omit", "--examples", "examples");
      expect(notTested.filter((text) => text.includes("example"))).to.deep.equal([
        "examples/3.json, which fails with: there is no auction 1",
      ]);
    });

    it("needs --app, because a pass for another chain would mislead", async () => {
      const { code, stderr } = await lab.run("test", "--node", "cosmos");
      expect(code).to.equal(2);
      expect(stderr).to.contain("--node cosmos needs --app with the program of a chain");
    });

    it("gives non-determinism in two kinds of message two ids", async () => {
      const first = await search("opens-at-random", 1, ...NO_RESTARTS);
      const second = await search("bids-at-random", 1, ...NO_RESTARTS);
      expect([first, second].map(({ findings }) => findings.map(({ needs }) => needs))).to.deep.equal([
        [["non-determinism", OPEN]],
        [["non-determinism", BID, OPEN]],
      ]);
      expect(idsIn(first)).to.not.deep.equal(idsIn(second));
    });
  });

  describe("with a halt that needs two messages about the same auction", () => {
    let found: Result;
    let file: string;
    let text: string;
    before(async () => {
      lab = await Lab.open();
      found = await search("overflows", 2, ...NO_RESTARTS);
      expect([found.code, found.findings.map(({ checker }) => checker)]).to.deep.equal([1, ["crash"]]);
      file = join(lab.dir, found.findings[0]?.file ?? "");
      text = readFileSync(file, "utf8");
    });
    afterEach(() => writeFileSync(file, text));
    after(() => lab.close());

    it("shrinks it to those, although the auction then gets another id", () => {
      const [first, ...later] = readChain(text).steps;
      const sent = later.map(({ signed = [] }) => signed.flatMap(({ messages }) => messages));
      expect(first).to.deep.equal({});
      expect(sent.map((messages) => messages.map((message) => message["@type"]))).to.deep.equal([[`/${OPEN}`], [`/${BID}`]]);
      // That is the first auction of the second block.
      expect(sent[1]?.[0]).to.include({ auction_id: "7200" });
    });

    it("reports the error, and the messages with their fields", () => {
      const report = found.findings[0]?.story.join("\n");
      expect(report).to.match(/error +RangeError: Uint64\(\) out of bounds/);
      expect(report).to.match(
        /messages +height 2: (.+) sends toy\.auction\.v1\.MsgOpen \{ seller: \1, price: .+ \} -> auction_id 7200\n/,
      );
      expect(report).to.match(
        /height 3: (.+) sends toy\.auction\.v1\.MsgBid \{ bidder: \1, auction_id: 7200, amount: (-\d+|\d{20,}), /,
      );
    });

    it("replays it, also on a chain that gives other ids", async () => {
      const again = await replay("overflows-with-other-ids");
      expect([again.code, idsIn(again)]).to.deep.equal([1, idsIn(found)]);
      expect(again.findings[0]?.story.join("\n")).to.contain("auction_id: 500200");
    });

    it("counts it as fixed although a step wishes for a fault, unless that fault had happened", async () => {
      async function replayAfter(caused: readonly string[]): Promise<Result> {
        const saved = JSON.parse(text);
        // The toy makes no snapshots.
        saved.steps.at(-1).wipe = { node: 0, syncs: true, only: true };
        writeFileSync(file, JSON.stringify({ ...saved, caused }));
        return replay("correct");
      }
      const fixed = await replayAfter(readChain(text).caused ?? expect.fail("the file doesn't say which faults have happened"));
      expect([fixed.code, fixed.findings, fixed.obstacles]).to.deep.equal([0, [], []]);

      const doubted = await replayAfter(["state-sync"]);
      expect(doubted.code).to.equal(2);
      expect(JSON.stringify(doubted.replays)).to.contain("its fault state-sync no longer happens");
    });
  });
});
