import { existsSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { expect } from "chai";
import { callText } from "../../../packages/nodes/src/engine/call-text.ts";
import { Breach } from "../../../packages/nodes/src/engine/checks.ts";
import { readGenesis } from "../../../packages/nodes/src/engine/genesis.ts";
import { type ChainConditions, KILL_MICROS_MAX } from "../../../packages/nodes/src/engine/steps.ts";
import { genesisFileOf } from "../../../packages/nodes/src/genesis-file.ts";
import { Testbed } from "../../../packages/nodes/src/simulation/testbed.ts";
import { QUERY } from "../../../packages/nodes/test/engine/in-process.ts";
import { chainFinding } from "../../../packages/testing/src/application/finding.ts";
import { type ChainRig, executeAgain, replayChain } from "../../../packages/testing/src/application/run.ts";
import { shrinkChain } from "../../../packages/testing/src/application/shrink.ts";
import { toyApplication } from "./support.ts";

describe("the processes of a simulated chain", function () {
  this.timeout(300_000);
  let testbed: Testbed;

  async function boot(words: readonly string[], conditions: Partial<ChainConditions> = {}) {
    const app = toyApplication(...words);
    testbed = await Testbed.open({ node: "cometbft", app, faults: 1, signal: new AbortController().signal });
    testbed.withinMs = 60_000;
    const plan = { origin: testbed.origin, lies: [], allowsRepeats: false };
    const chain = await testbed.newChain({ ...plan, conditions: { startMs: 1e12, ...conditions } });
    await testbed.run(chain.boot());
    return chain;
  }

  afterEach(() => testbed.close());

  for (const transport of [[], ["grpc"]]) {
    const over = `over ${transport[0] ?? "a socket"}`;

    it(`sends the request before it kills the application during a call ${over}`, async () => {
      const chain = await boot([...transport, "records"]);
      const calls = () => readFileSync(`${testbed.layout.replicas[1]?.dir}.calls`, "utf8").match(/^FinalizeBlock/gm)?.length;
      const kill = { node: 1, method: "FinalizeBlock", micros: KILL_MICROS_MAX } as const;
      // The handshake executes each block once more. A stalled process can miss some of the interrupted calls.
      for (let blocks = 0; blocks < 20 && (calls() ?? 0) <= blocks; blocks++) await testbed.run(chain.play({ kill }));
      expect(calls()).to.be.above(chain.ledger.blocks.length);
    });

    it(`needs an answer to Flush ${over}, as CometBFT does`, async () => {
      const error = await boot([...transport, "lacks-flush"]).catch((thrown) => thrown);
      expect(error).to.be.instanceOf(Breach).and.have.property("message").that.contains("no Flush");
    });
  }

  it("calls Echo over gRPC until the application is ready", async () => {
    const chain = await boot(["grpc", "starts-slowly"]);
    expect(chain.ledger.validators.members).to.have.length(4);
  });

  it("goes on after an error from Query over gRPC, and passes it to the client of the RPC", async () => {
    const chain = await boot(["grpc", "refuses-queries"]);
    const answer = await fetch(`http://127.0.0.1:${testbed.layout.replicas[0]?.clientPort}/abci_query`);
    expect(await answer.json()).to.have.nested.property("error.data", "RangeError: no such path");
    await testbed.run(chain.play({ noise: { node: 1, method: "Commit", query: QUERY, tx: "a=1" } }));
    expect(chain.faults).to.deep.equal(["queries"]);
  });

  it("writes the time and the limits that InitChain gets into the genesis file", async () => {
    const { ledger } = await boot([], { smallBlocks: { validators: 4, room: 800 } });
    const files = testbed.layout.replicas.map((node) => readGenesis(readFileSync(genesisFileOf(node), "utf8")));
    expect(files).to.deep.equal(files.map(() => ({ ...ledger.genesis, time: 10n ** 18n })));
  });

  it("says how many calls of CheckTx have no answer, because any of them might have caused the crash", async () => {
    const chain = await boot(["ends-in-check"]);
    const error = await testbed.run(chain.play({ txs: ["poison=1", "b=2", "c=3"] })).catch((thrown) => thrown);
    expect(error).to.have.property("message").that.contains("replica 0 has crashed in CheckTx");
    const texts = chain.nodes[0]?.log.slice(-1).map((entry) => callText(entry, chain));
    expect(texts).to.deep.equal(['CheckTx("poison=1") -> no answer, nor to the 2 calls sent with it; any can be the cause']);
  });

  it("takes no application for one that hangs because it answers a group of calls late", async () => {
    await boot(["holds-groups"]);
    testbed.withinMs = 5_000;
    const rig = { testbed, options: { setup: {} }, lies: [], signal: new AbortController().signal } as unknown as ChainRig;
    const script = { origin: testbed.origin, conditions: { startMs: 1e12 }, steps: [{ txs: ["a=1", "b=2"] }, {}] };
    const outcome = await replayChain(rig, script);
    expect(outcome.kind === "holds" && outcome.chain.ledger.blocks.length).to.equal(2);
    expect(existsSync(`${testbed.layout.replicas[0]?.dir}.held`), "it has got a group").to.equal(true);
  });

  /** Shrinks a crash. `starts` says how many chains have reached replica 1 meanwhile. */
  async function shrunkWith(words: readonly string[]) {
    await boot(["records", "ends-in-block", ...words]);
    const rig = { testbed, options: { setup: {} }, lies: [], signal: new AbortController().signal } as unknown as ChainRig;
    const steps = [{ txs: ["a=1"], absent: 1 }, { txs: ["b=2", "poison=1"] }];
    const run = await replayChain(rig, { origin: testbed.origin, conditions: { startMs: 1e12 }, steps });
    if (run.kind !== "broken") throw new Error(`the chain is ${run.kind}`);
    const calls = `${testbed.layout.replicas[1]?.dir}.calls`;
    writeFileSync(calls, "");
    const shrunk = await shrinkChain(rig, chainFinding(run, { needs: [], firstHeights: 2 }), () => true);
    const starts = readFileSync(calls, "utf8").match(/^InitChain/gm)?.length;
    return { txs: shrunk.run.script.steps.flatMap(({ txs = [] }) => txs), nodes: shrunk.run.breach.nodes, starts };
  }

  it("shrinks a crash on one process, and starts the others only to confirm the result", async () => {
    expect(await shrunkWith([])).to.deep.equal({ txs: ["poison=1"], nodes: [0], starts: 1 });
  });

  it("shrinks a crash on all processes if one of them alone doesn't show it", async () => {
    expect(await shrunkWith(["only-replica-2"])).to.deep.include({ txs: ["poison=1"], nodes: [2] });
  });

  it("keeps only the end of a long output", async () => {
    const chain = await boot(["floods"]);
    for (let height = 1; height <= 5; height++) await testbed.run(chain.play({}));
    expect(statSync(testbed.logOf(0).file).size).to.equal(13 << 20);
  });

  it("finds a deadline on the wall clock when it executes a chain again, and keeps only the steps up to that block", async () => {
    await boot(["has-deadline"]);
    const rig = { testbed, options: { setup: {} }, lies: [], signal: new AbortController().signal } as unknown as ChainRig;
    const held = await replayChain(rig, { origin: testbed.origin, conditions: { startMs: 1e12 }, steps: [{}, {}, {}] });
    if (held.kind !== "holds") throw new Error(`the chain is ${held.kind}`);
    expect((await executeAgain(rig, held, 7)).kind).to.equal("holds");
    writeFileSync(`${testbed.layout.replicas[0]?.dir}.later`, "");
    const later = await executeAgain(rig, held, 7);
    expect(
      later.kind === "broken" && [later.breach.check, later.script.steps.length, later.script.conditions.againAfterMs],
    ).to.deep.equal(["wrong-hash", 1, 7]);
  });
});
