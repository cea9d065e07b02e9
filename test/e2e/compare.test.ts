import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { Lab } from "../support/lab.ts";

/** The part of the output of `bft compare --json` that these tests use. */
interface Compared {
  readonly scenario: string;
  readonly withoutLies: boolean;
  readonly place: string;
  readonly compared: readonly {
    readonly protocol: string;
    readonly replicas: number;
    readonly quorum: number;
    readonly verdict: string;
    readonly agreement: string;
    readonly divergence: {
      readonly seq: number;
      readonly sides: readonly { readonly replica: number; readonly operations: readonly string[] }[];
    } | null;
    readonly linearizable: boolean | null;
    readonly why: string | null;
    readonly liars: readonly number[];
    readonly lies: number;
    readonly messagesPerOperation: number | null;
    readonly medianLatencyMs: number | null;
    readonly answered: number;
    readonly requests: number;
    readonly found: readonly { readonly checker: string }[];
    readonly told: readonly { readonly client: string | null; readonly results: readonly { readonly value: string }[] | null }[];
  }[];
}

describe("bft compare", () => {
  let lab: Lab;
  let temporary: string;

  beforeEach(async () => {
    lab = await Lab.open();
    temporary = join(lab.dir, "tmp");
    mkdirSync(temporary);
    lab.env["TMPDIR"] = temporary;
  });
  afterEach(() => lab.close());

  it("shows that an equivocating primary breaks Multi-Paxos and Raft but not PBFT", async () => {
    const { code, stdout, stderr } = await lab.run("compare", "equivocating-primary", "--json");
    expect(code, `${stdout}\n${stderr}`).to.equal(0);
    const { compared, ...rest } = JSON.parse(stdout) as Compared;
    expect(rest).to.deep.equal({ scenario: "equivocating-primary", withoutLies: false, place: "real" });
    expect(compared.map(({ protocol, replicas, quorum, agreement }) => [protocol, replicas, quorum, agreement])).to.deep.equal([
      ["pbft", 4, 3, "held"],
      ["multipaxos", 3, 2, "broken"],
      ["raft", 3, 2, "broken"],
    ]);
    const told = compared.map((each) =>
      each.told.flatMap(({ client, results }) => (client === null ? [] : [results?.[0]?.value])),
    );
    expect(told, "what Alice and Bob were told").to.deep.equal([
      ["yes", "no"],
      ["yes", "yes"],
      ["yes", "yes"],
    ]);
    for (const each of compared) {
      expect(each.lies, `lies told in ${each.protocol}`).to.be.above(0);
      expect(each.answered, `answered by ${each.protocol}`).to.be.above(0);
      expect(each.messagesPerOperation).to.be.above(0);
      expect(each.medianLatencyMs).to.be.above(0);
      if (each.agreement === "held") expect(each).to.deep.include({ divergence: null, found: [], why: null });
      else expectDivergence(each);
    }
    // The command reports its progress and leaves no files behind.
    expect(stderr).to.match(/^\nPBFT {2}n = 4, f = 1, quorum 3\n.*4 replicas are up/);
    expect(stderr).to.match(/\nRaft {2}n = 3, f = 1, quorum 2\n/);
    expect(readdirSync(temporary), "remaining folders").to.deep.equal([]);
  });

  /** Expects that two correct replicas executed different operations at one sequence number, and that a checker reports this. */
  function expectDivergence({ divergence, liars, found, why }: Compared["compared"][number]): void {
    if (divergence === null) throw new Error("no divergence");
    const [one, other] = divergence.sides;
    if (one === undefined || other === undefined) throw new Error("no two sides");
    expect([one, other].map(({ operations }) => operations.join()).sort()).to.deep.equal([
      "cas seat free Alice",
      "cas seat free Bob",
    ]);
    expect(liars).to.not.include.oneOf([one.replica, other.replica]);
    expect(found.map(({ checker }) => checker)).to.include("agreement");
    expect(why).to.match(new RegExp(`replica [${one.replica}${other.replica}] executed .* at sequence number ${divergence.seq}`));
  }

  it("bft compare --sim prints the same result for the same seed", async () => {
    const args = ["compare", "lying-intersection", "--sim", "--seed", "3", "--all"];
    const first = await lab.run(...args);
    expect(first.code, first.stdout).to.equal(0);
    expect(first.stdout).to.match(/^agreement +held +BROKEN +BROKEN$/m);
    expect(first.stdout).to.match(/^linearizable +yes +NO +NO$/m);
    expect(first.stdout).to.match(/The majorities \{0,2\} and \{1,2\} meet only in the liar 2/);
    expect((await lab.run(...args)).stdout).to.equal(first.stdout);
  });

  it("bft compare --honest runs a scenario with no lying replicas", async () => {
    const { code, stdout, stderr } = await lab.run("compare", "equivocating-primary", "--honest", "--sim", "--all");
    expect(code, `${stdout}\n${stderr}`).to.equal(0);
    expect(stdout).to.match(/^With --honest, nobody lies in this run\.$/m);
    expect(stdout).to.match(/^replicas +4, f = 1 +3, f = 1 +3, f = 1$/m);
    expect(stdout).to.match(/^agreement +held +held +held$/m);
    expect(stdout).to.match(/^linearizable +yes +yes +yes$/m);
    expect(stdout).to.match(/^checkers found +nothing +nothing +nothing$/m);
    for (const title of ["PBFT", "Multi-Paxos", "Raft"]) expect(stdout).to.contain(`\n  ${title} held, as expected\n`);
    expect(stdout).to.not.match(/BROKEN|broke/);
    expect(stdout).to.match(/the scenario went as expected on every protocol\n$/);
  });

  it("exits with 1 for an unexpected result and with 2 for a scenario that cannot run", async () => {
    const mine = inFolder("mine.yaml", ["  - submit: set x 1", "  - submit: get x", "    gives: { raft: 2, others: 1 }"]);
    const failed = await lab.run("compare", mine, "--sim");
    expect(failed.code, failed.stdout).to.equal(1);
    expect(failed.stdout).to.match(/^as expected +yes +yes +NO$/m);
    expect(failed.stdout.replaceAll(/\s+/g, " ")).to.match(/ 2 [\d.]+ s NOT AS EXPECTED .*expected the answer "2"/);
    expect(failed.stdout).to.match(/\nRaft did NOT behave as expected\n$/);
    const impossible = await lab.run("compare", inFolder("other.yaml", ["  - restart: 1"]), "--sim");
    expect(impossible.code, impossible.stdout).to.equal(2);
    expect(impossible.stdout).to.match(/PBFT, Multi-Paxos and Raft could not finish the scenario/);
    const bad = await lab.run("compare", inFolder("bad.yaml", ["  - kil: 1"]), "--sim");
    expect({ code: bad.code, stdout: bad.stdout }).to.deep.equal({ code: 2, stdout: "" });
    expect(bad.stderr).to.match(/did you mean kill\?/);
    const unknown = await lab.run("compare", "equivocating-leader", "--json");
    expect(unknown.code).to.equal(2);
    expect(JSON.parse(unknown.stdout)).to.have.nested.property("error.code", "no-scenario");
  });

  function inFolder(name: string, steps: readonly string[]): string {
    const file = join(lab.dir, name);
    writeFileSync(file, `name: mine\nabout: A test.\nsteps:\n${steps.join("\n")}\n`);
    return file;
  }
});
