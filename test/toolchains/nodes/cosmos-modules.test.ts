import { execFile } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { promisify } from "node:util";
import type { VerdictJson } from "@bft/testing/report/json";
import { expect } from "chai";
import { clientOf, statusOf } from "../../e2e/nodes/support.ts";
import { Lab, until } from "../../support/lab.ts";
import { buildChain } from "./cosmos-chain.ts";
import { MAY_INSTALL } from "./install.ts";

// chain/escrow/bugs.go describes the bugs that CHAIN_BUG plants.

const MODULE = "acme.escrow";
const OPEN_KINDS = ["MsgOpen", "MsgDeposit", "MsgRefund", "MsgSetShare", "MsgSeal"];
/** The default genesis has its hash. */
const PASSCODE = "seven herons wade at dusk";
const KEYRING = ["--keyring-backend", "test"];
/** Ten units of work are the 200 blocks that a pass needs. A halt takes more, because it needs several messages about one escrow. */
const WORK = { least: 10, deep: 20 };

/** This finding needs no message, and depends on the moment of a kill, so each case could have it. */
const FIRST_COMMIT = "recovery-7e3e75f1";
const FOLDER = "f";

const typeOf = (kind: string) => `${MODULE}.v1.${kind}`;
const kindsAmong = (needs: readonly string[]) => needs.filter((need) => need.startsWith(MODULE));

function succeededKinds({ application }: VerdictJson): readonly string[] {
  return OPEN_KINDS.filter((kind) => (application?.messages?.[typeOf(kind)]?.succeeded ?? 0) > 0);
}

function onlyFinding({ findings }: VerdictJson) {
  const [finding, ...others] = findings;
  if (finding === undefined || others.length > 0) expect.fail(`expected one finding: ${JSON.stringify(findings, null, 1)}`);
  return { ...finding, report: finding.story.join("\n") };
}

describe("a Cosmos chain's own module", function () {
  this.timeout(3_600_000);
  let programs: string;
  let lab: Lab;

  async function verdictOf(exitCode: number, ...flags: string[]): Promise<VerdictJson> {
    const folder = flags.includes("--folder") ? (flags[flags.indexOf("--folder") + 1] ?? FOLDER) : FOLDER;
    mkdirSync(join(lab.dir, folder), { recursive: true });
    writeFileSync(join(lab.dir, folder, "known.txt"), `${FIRST_COMMIT} is not about the module\n`);
    const all = flags.includes("--folder") ? flags : [...flags, "--folder", folder];
    const words = ["test", "--node", "cosmos", "--app", "chain", "--simulation-only", "--json", ...all];
    const { code, stdout, stderr } = await lab.run(...words);
    expect(code, `CHAIN_BUG=${lab.env["CHAIN_BUG"]} bft ${words.join(" ")}\n${stdout}\n${stderr}`).to.equal(exitCode);
    const verdict: VerdictJson = JSON.parse(stdout);
    const replays = verdict.replays.filter(({ file }) => !file.includes(FIRST_COMMIT));
    return { ...verdict, replays, findings: verdict.findings.filter(({ id }) => id !== FIRST_COMMIT) };
  }

  const plant = (bug: string) => Object.assign(lab.env, { CHAIN_BUG: bug });
  const search = (work: number, seed = 1) => ["--work", `${work}`, "--seed", `${seed}`];

  async function chain(home: string, ...words: string[]): Promise<string> {
    const { stdout } = await promisify(execFile)(join(programs, "chain"), [...words, "--home", home], { cwd: lab.dir });
    return stdout.trim();
  }

  async function newAddress(name: string): Promise<string> {
    return JSON.parse(await chain("user", "keys", "add", name, "--output", "json", ...KEYRING)).address;
  }

  /** Saves transactions that work on the chain with its default genesis, and halt nothing. Returns the flags for them. */
  async function examples(): Promise<string[]> {
    const [owner, payee] = [await newAddress("alice"), await newAddress("bob")];
    const messages = {
      MsgOpen: { owner, payee, denom: "stake", period: "7200s" },
      MsgDeposit: { depositor: owner, escrow_id: 1, amount: { denom: "stake", amount: "1000" } },
      MsgSetShare: { owner, escrow_id: 1, share: "0.5" },
    };
    mkdirSync(join(lab.dir, "examples"));
    for (const [index, [kind, fields]] of Object.entries(messages).entries()) {
      const flags = ["--from", "alice", "--chain-id", "mine", "--generate-only", ...KEYRING];
      const tx = await chain("user", "tx", "escrow", kind, JSON.stringify({ ...fields, passcode: PASSCODE }), ...flags);
      writeFileSync(join(lab.dir, "examples", `${index + 1}-${kind}.json`), tx);
    }
    return ["--examples", "examples"];
  }

  before(async function () {
    if (!MAY_INSTALL) this.skip();
    programs = await buildChain("v0.53.9", "modules");
  });
  beforeEach(async () => {
    lab = await Lab.open();
    lab.env["PATH"] = `${programs}${delimiter}${process.env["PATH"]}`;
    lab.reusesProcesses = false;
    plant("");
  });
  afterEach(() => lab.close());

  it("passes if it is correct, after a success of each message that anybody may send", async () => {
    const verdict = await verdictOf(0, ...search(WORK.deep));
    expect(succeededKinds(verdict)).to.deep.equal(OPEN_KINDS);
    expect(verdict.application?.messages?.[typeOf("MsgUpdateParams")]).to.include({ succeeded: 0, isReserved: true });
  });

  it("gets one id for a panic with any amount, and a report with the messages and their fields", async () => {
    plant("panic");
    const ids: string[] = [];
    for (const seed of [1, 2]) {
      // In the same folder, the second test would replay the finding of the first.
      const { id, title, report } = onlyFinding(await verdictOf(1, ...search(WORK.deep, seed), "--folder", `seed-${seed}`));
      expect(title).to.match(/panic: negative coin amount: -\d+/);
      expect(report).to.match(/MsgOpen \{ owner: .*period: .*MsgDeposit \{ .*amount: \d.*MsgRefund \{ .*amount: \d/s);
      ids.push(id);
    }
    expect(ids[1]).to.equal(ids[0]);
  });

  it("gets the kinds of message that an error in EndBlock needs", async () => {
    plant("error");
    const { title, needs } = onlyFinding(await verdictOf(1, ...search(WORK.deep)));
    expect(title).to.contain("is not allowed to receive funds");
    expect(needs).to.have.members(["MsgOpen", "MsgDeposit"].map(typeOf));
  });

  it("gets two ids if two messages each store the host's time", async () => {
    plant("clocks");
    const { findings } = await verdictOf(1, ...search(WORK.least));
    const kinds = findings.map(({ needs }) => kindsAmong(needs).toSorted());
    const expected = ["MsgDeposit", "MsgSetShare"].map((kind) => [kind, "MsgOpen"].map(typeOf).toSorted());
    expect(kinds, JSON.stringify(findings, null, 1)).to.have.deep.members(expected);
    for (const { needs } of findings) expect(needs).to.include("non-determinism");
    expect(new Set(findings.map(({ id }) => id)).size).to.equal(2);
  });

  it("fails if its keeper has a counter in memory, and so does each saved finding until the fix", async () => {
    plant("cache");
    const { findings } = await verdictOf(1, ...search(WORK.least));
    expect(findings).to.not.deep.equal([]);
    for (const { checker, needs } of findings) {
      expect(checker).to.equal("wrong-hash");
      expect(kindsAmong(needs)).to.deep.equal([typeOf("MsgOpen")]);
    }

    const allWith = (outcome: string) => findings.map(({ file }) => ({ file, outcome, reason: null }));
    const again = await verdictOf(1, "--replay-only");
    expect(again.findings.map(({ id }) => id)).to.have.members(findings.map(({ id }) => id));
    expect(again.replays).to.have.deep.members(allWith("failed"));
    plant("");
    expect((await verdictOf(0, "--replay-only")).replays).to.have.deep.members(allWith("passed"));
  });

  it("fails from harmless examples if a halt is behind a secret", async () => {
    plant("secret");
    const { findings } = await verdictOf(1, ...search(WORK.deep), ...(await examples()));
    expect(findings).to.not.deep.equal([]);
    for (const { checker, story } of findings) {
      expect(checker).to.equal("crash");
      expect(story.join("\n")).to.match(new RegExp(`MsgSetShare \\{ .*passcode: "${PASSCODE}"`));
    }
  });

  describe("in which every message needs a secret", () => {
    beforeEach(() => void plant("locked"));

    it("gets no verdict, but advice", async () => {
      const verdict = await verdictOf(2, ...search(WORK.least));
      expect(succeededKinds(verdict)).to.deep.equal([]);
      expect(verdict.application?.messages?.[typeOf("MsgOpen")]?.error).to.contain("wrong passcode");
      expect(verdict.unmet.map(({ requirement }) => requirement)).to.deep.equal(["module"]);
      expect(verdict.unmet[0]?.text).to.contain("--examples").and.contain(`--without ${MODULE}`);
    });

    it("gets no verdict either if the flags name only faults of real nodes", async () => {
      const flags = ["--faults", "slow-link", "--budget", "60s", "--no-fail-if-short", "--json"];
      const { code, stdout } = await lab.run("test", "--node", "cosmos", "--app", "chain", ...flags);
      const { unmet }: VerdictJson = JSON.parse(stdout);
      expect([code, unmet.map(({ requirement }) => requirement)], stdout).to.deep.equal([2, ["module"]]);
    });

    it("is listed as not tested in a pass with --without", async () => {
      const { notTested } = await verdictOf(0, ...search(WORK.least), "--without", MODULE);
      expect(notTested.join("\n")).to.contain(MODULE);
    });

    it("passes with examples", async () => {
      const verdict = await verdictOf(0, ...search(WORK.least), ...(await examples()));
      expect(succeededKinds(verdict)).to.include.members(["MsgOpen", "MsgDeposit", "MsgSetShare"]);
      expect(verdict.notTested.filter((text) => text.startsWith("examples/"))).to.deep.equal([]);
    });
  });

  it("runs with bft up, and executes a transfer that the chain's own command has signed", async () => {
    await lab.ok("up", "--node", "cosmos", "--app", "chain", "--detach");
    await until("the chain has a state to query", async () => ((await statusOf(lab)).replicas[0]?.height ?? 0) > 1);
    const node = `tcp://${(await statusOf(lab)).replicas[0]?.address}`;
    const flags = ["--chain-id", "bft", "--node", node, "--yes", "--output", "json", ...KEYRING];
    const transfer = ["tx", "bank", "send", "validator", await newAddress("bob"), "5stake"];
    const sent = JSON.parse(await chain(join(lab.cluster, "replica-0", "node"), ...transfer, ...flags));
    expect(sent.code, sent.raw_log).to.equal(0);

    const post = await clientOf(lab, 1);
    const request = { jsonrpc: "2.0", id: 1, method: "tx", params: { hash: Buffer.from(sent.txhash, "hex").toString("base64") } };
    const outcome = async () => (await post<{ result?: { tx_result: { code: number } } }>("/", request)).result?.tx_result;
    await until("another node has executed the transfer", async () => (await outcome()) !== undefined);
    expect(await outcome()).to.include({ code: 0 });
    await lab.ok("down");
  });
});
