import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { range } from "@bft/core";
import { expect } from "chai";
import { FLAGS, readBlock } from "../../../packages/nodes/src/abci/messages.ts";
import { bytesAt, fieldsOf, integerAt, listAt, NO_BYTES } from "../../../packages/nodes/src/abci/protobuf.ts";
import { keyFrom, readGenesis } from "../../../packages/nodes/src/engine/genesis.ts";
import type { HeightStep } from "../../../packages/nodes/src/engine/steps.ts";
import { nextTurn } from "../../../packages/nodes/src/engine/validators.ts";
import type { Node } from "../../../packages/nodes/src/interface.ts";
import { readOrigin } from "../../../packages/nodes/src/simulation/homes.ts";
import { ToyChain } from "../../../packages/nodes/test/engine/in-process.ts";
import { UPDATE_HEIGHT } from "../../../packages/nodes/test/engine/toy-app.ts";
import { Lab, until } from "../../support/lab.ts";
import { toyApplication } from "./support.ts";

// Records the calls of real nodes, lets the simulation play the same heights, and compares the requests field by field.

type Call = Readonly<{ method: string; request: Buffer }>;

const IDS = range(4);
const [LIAR, KILLED] = [1, 2];

/** By method, the field with the height, and the fields that the simulation cannot know: the block's hash and time. */
const FIELDS: Readonly<Record<string, Readonly<{ height: number; own: readonly number[] }>>> = {
  PrepareProposal: { height: 5, own: [6] },
  ProcessProposal: { height: 5, own: [4, 6] },
  ExtendVote: { height: 2, own: [1, 3] },
  VerifyVoteExtension: { height: 3, own: [1] },
  FinalizeBlock: { height: 5, own: [4, 6] },
};

/** The bytes of each field. Of those in `hidden`, only that they are there. */
function shapeOf({ method, request }: Call, hidden: readonly number[] = []): string {
  return `${method} ${fieldsOf(request).map(({ number, raw }) => (hidden.includes(number) ? number : raw.toString("hex")))}`;
}

const heightOf = ({ method, request }: Call) => Number(integerAt(fieldsOf(request), FIELDS[method]?.height ?? 0));

/** The round and the votes by which the block before this one was decided. */
function lastCommitOf(request: Buffer) {
  const commit = fieldsOf(bytesAt(fieldsOf(request), 2));
  const votes = listAt(commit, 2)
    .map(fieldsOf)
    .map((vote) => ({
      address: bytesAt(fieldsOf(bytesAt(vote, 1)), 1)
        .toString("hex")
        .toUpperCase(),
      flag: FLAGS[Number(integerAt(vote, 3))],
    }));
  return { round: Number(integerAt(commit, 1)), lacking: votes.filter(({ flag }) => flag !== "commit") };
}

describe("the simulation beside the published CometBFT", function () {
  this.timeout(600_000);
  let lab: Lab;
  let real: readonly (readonly Call[])[];
  let toy: ToyChain;
  /** A twin can propose a block without a recorded call. */
  let lastBeforeTwin = 0;
  /** The heights whose block and last commit the steps have reproduced. Timing can give others a vote for nil, for example. */
  const alike: number[] = [];

  const homeOf = (id: number) => join(lab.cluster, `replica-${id}`, "node");
  function recorded(id: number): readonly Call[] {
    const lines = existsSync(`${homeOf(id)}.calls`)
      ? readFileSync(`${homeOf(id)}.calls`, "utf8")
          .split("\n")
          .slice(0, -1)
      : [];
    return lines
      .map((line) => line.split(" "))
      .map(([method = "", text = ""]) => ({ method, request: Buffer.from(text, "base64") }));
  }
  const decided = () =>
    recorded(0)
      .filter(({ method }) => method === "FinalizeBlock")
      .map(({ request }) => request);
  const blocksMore = (count: number, from = decided().length) =>
    until(`${count} more blocks`, () => decided().length >= from + count);
  const simulated = (id: number): readonly Call[] =>
    toy.chain.nodes[id]?.log.flatMap(({ effect }) => (effect.kind === "call" ? effect : [])) ?? [];

  async function record(): Promise<void> {
    lab.env["CMT_CONSENSUS_TIMEOUT_COMMIT"] = "200ms";
    await lab.ok("up", "--detach", "--node", "cometbft", "--app", toyApplication("records"), "--stakes", "10,10,10,10");
    await lab.ok("submit", "a=1", "--timeout", "60s");
    await blocksMore(UPDATE_HEIGHT + 4);
    await lab.ok("kill", `${KILLED}`);
    await blocksMore(8);
    await lab.ok("restart", `${KILLED}`);
    lastBeforeTwin = decided().length;
    await until("a block has evidence", async () => (await lab.run("byzantine", `${LIAR}`)).code === 0);
    await blocksMore(3);
    await lab.ok("down");
  }

  /** The step that leads to this real block, whose votes are in the `next` one. */
  function stepFor(request: Buffer, next: Buffer): HeightStep & { isExact: boolean } {
    const { ledger, nodes } = toy.chain;
    const { txs, height, proposer } = readBlock(request);
    const { round, lacking } = lastCommitOf(next);
    const missing = lacking.find(({ address, flag }) => flag === "absent" && address !== proposer)?.address;
    const turns: string[] = [];
    for (let turn = ledger.validators; turn.proposer !== proposer; turn = nextTurn(turn)) turns.push(turn.proposer);
    const ages = listAt(fieldsOf(request), 3).map((each) => height - Number(integerAt(fieldsOf(each), 3)));
    return {
      txs: txs.slice(height === 1 ? 0 : 1).map(String),
      lost: turns.filter((address) => address !== missing).map(() => ({ late: IDS })),
      evidence: ages,
      ...(missing !== undefined && { absent: nodes.findIndex(({ address }) => address === missing) }),
      isExact: turns.length === round && lacking.length === Number(missing !== undefined),
    };
  }

  before(async function () {
    if (spawnSync("cometbft", ["version", "--home", "/dev/null"]).status !== 0) this.skip();
    lab = await Lab.open();
    await record();
    real = IDS.map(recorded);
    const origin = readOrigin(IDS.map((id) => ({ dir: homeOf(id) }) as Node));
    const keys = origin.keys.map((seed) => keyFrom(Buffer.from(seed, "base64")));
    toy = new ToyChain({ genesis: readGenesis(origin.genesis), keys, conditions: { liar: LIAR, startMs: Date.now() } });
    const blocks = decided();
    let wasExact = true;
    for (const [index, next] of blocks.slice(1).entries()) {
      const { isExact, ...step } = stepFor(blocks[index] ?? NO_BYTES, next);
      toy.play(step);
      if (wasExact && index < lastBeforeTwin) alike.push(index + 1);
      wasExact = isExact;
    }
  });
  after(async () => {
    await lab?.run("down");
    await lab?.close();
  });

  it("makes the same handshake, and the same calls of CheckTx", () => {
    for (const method of ["Info", "InitChain", "CheckTx"]) {
      const ours = simulated(0).find((call) => call.method === method);
      expect(real.flat().map((call) => shapeOf(call))).to.include(ours && shapeOf(ours));
    }
  });

  it("gives each block the same proposer, votes and hash of validators, also after updates, absences and lost rounds", () => {
    const blocks = decided();
    const shapes = (height: number) =>
      [blocks[height - 1], toy.chain.ledger.blockAt(height)?.request].map((request = NO_BYTES) =>
        shapeOf({ method: "FinalizeBlock", request }, [4, 6]),
      );
    for (const [theirs, ours] of alike.map(shapes)) expect(ours).to.equal(theirs);
    const commits = alike.map((height) => lastCommitOf(blocks[height - 1] ?? NO_BYTES));
    expect(commits.filter(({ round }) => round > 0)).to.not.be.empty;
    expect(commits.filter(({ lacking }) => lacking.length > 0)).to.not.be.empty;
    expect(Math.max(...alike)).to.be.above(UPDATE_HEIGHT + 2);
  });

  for (const method of ["PrepareProposal", "ProcessProposal", "ExtendVote", "VerifyVoteExtension"])
    it(`makes each real call of ${method} for a decided block with the same bytes, apart from its hash and time`, () => {
      const { own = [] } = FIELDS[method] ?? {};
      const proposerOf = (height: number) => readBlock(decided()[height - 1] ?? NO_BYTES).proposer;
      const ofMethod = (calls: readonly Call[]) =>
        calls.filter((call) => call.method === method && alike.includes(heightOf(call)));
      const isDecided = (call: Call) =>
        method === "VerifyVoteExtension" ||
        bytesAt(fieldsOf(call.request), 8).toString("hex").toUpperCase() === proposerOf(heightOf(call));
      const theirs = ofMethod(real.flat()).map((call) => shapeOf(call, own));
      const ours = ofMethod(IDS.flatMap(simulated))
        .filter(isDecided)
        .map((call) => shapeOf(call, own));
      // A real node might have decided without verifying some vote that a simulated one has verified.
      const compared = method === "VerifyVoteExtension" ? ours.filter((shape) => theirs.includes(shape)) : ours;
      expect(compared.length).to.be.at.least(alike.length);
      expect(theirs).to.include.members(compared);
    });

  it("gives the same evidence, apart from its time", () => {
    const height = decided().findIndex((request) => listAt(fieldsOf(request), 3).length > 0) + 1;
    const [theirs, ours] = [decided()[height - 1], toy.chain.ledger.blockAt(height)?.request].map(
      (request = NO_BYTES) => new Set(listAt(fieldsOf(request), 3).map((each) => shapeOf({ method: "", request: each }, [4]))),
    );
    expect(ours?.size).to.be.above(0);
    expect(ours).to.deep.equal(theirs);
  });

  it("has real witnesses for a usual height, and for a block that a node executes without having seen its proposal", () => {
    const heights = real.flatMap((calls) =>
      calls
        .map(({ method }) => method)
        .filter((method) => method in FIELDS || method === "Commit")
        .join(" ")
        .split(/ ?Commit ?/),
    );
    const sorted = heights.map((calls) => calls.split(" ").sort().join(" "));
    expect(sorted).to.include(
      toy
        .callsOf(0, 1)
        .filter((method) => method in FIELDS && method !== "PrepareProposal")
        .sort()
        .join(" "),
    );
    expect(heights.filter((calls) => calls.endsWith("FinalizeBlock") && !calls.includes("ProcessProposal"))).to.not.be.empty;
  });
});
