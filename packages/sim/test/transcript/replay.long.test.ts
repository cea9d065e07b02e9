import { mapFields } from "@bft/core";
import { FLAWED } from "@bft/core/flaws";
import { addProtocol, type CustomProtocol } from "@bft/core/protocols";
import { type Finding, programSearchFor, viewSearchFor } from "@bft/search";
import {
  drawPlan,
  keptTranscript,
  type Pins,
  parseTranscript,
  replayOf,
  simulate,
  type Transcript,
  writeTranscript,
} from "@bft/sim";
import { expect } from "chai";
import { failing } from "../../../search/src/driver/finding.ts";
import { planFor } from "../../../search/src/driver/plan.ts";
import { SmallEngine } from "../program/small-engine.ts";
import { protocolOf } from "../program/support.ts";

type Replica = Parameters<CustomProtocol["start"]>[0];

const flawed = (name: string, isRepaired = false) => FLAWED[name]?.(isRepaired) as CustomProtocol;

function withCalls(module: CustomProtocol, callsOf: (replica: Replica) => Partial<Replica>): CustomProtocol {
  const start = (replica: Replica) => {
    const calls = callsOf(replica);
    const get = (_: object, name: string) => {
      const value = Reflect.get(calls, name) ?? Reflect.get(replica, name);
      return typeof value === "function" ? value.bind(replica) : value;
    };
    return module.start(new Proxy<Replica>({} as Replica, { get, set: (_, name, value) => Reflect.set(replica, name, value) }));
  };
  return { ...module, start };
}

/** Every message gets a field that no rule reads. */
const withField = (module: CustomProtocol): CustomProtocol => ({
  ...withCalls(module, (replica) => ({
    tell: (message, to) => replica.tell({ ...message, spare: 7 }, to),
    execute: (batch, proof) => replica.execute(batch, proof && { ...proof, spare: 7 }),
  })),
  messages: mapFields(module.messages ?? {}, (row) => ({ ...row, spare: "number" })),
});

const withTimeouts = (module: CustomProtocol, factor: number) =>
  withCalls(module, (replica) => ({ waited: (name, ms, round) => replica.waited(name, ms * factor, round) }));

let versions = 0;
function pathOf(module: CustomProtocol): string {
  const path = `./version-${++versions}.ts`;
  addProtocol(path, module);
  return path;
}

function read(text: string): Transcript {
  const parsed = parseTranscript(text);
  return parsed.ok ? parsed.transcript : expect.fail(parsed.error);
}

const kept = ({ plan, violation }: Finding) => read(writeTranscript(keptTranscript("a finding", plan, violation)));

function firstOf(search: { next(): Finding | null }): Finding {
  for (let tried = 0; tried < 20_000; tried++) {
    const found = search.next();
    if (found !== null) return found;
  }
  return expect.fail("nothing was found");
}

const foundIn = (module: CustomProtocol, pins: Pins = {}) =>
  firstOf(viewSearchFor({ protocol: pathOf(module), f: 1, replicas: 4, ...pins }, { seed: 1 }));

/** The violated rule, the reason why the script no longer applies, or "passed". */
function outcome(transcript: Transcript, module?: CustomProtocol): string {
  const plan = { ...transcript.plan, ...(module && { protocol: pathOf(module) }) };
  const { report, misfit } = replayOf({ ...transcript, plan });
  return report.violation?.checker ?? misfit?.reason ?? "passed";
}

describe("the replay of a kept finding", () => {
  const OFF_COURSE = /^by [\d.]+ ms, the replicas have had other messages or timeouts/;

  for (const [name, without, afterRepair] of [
    // The repaired dBFT has a stall of its own.
    ["dbft", ["liveness"], /^(passed$|replica \d has not sent |by \d+ ms)/],
    // The repaired IBFT follows the whole script of this stall, and then recovers.
    ["ibft", [], /^passed$/],
    ["aleo-commit", ["same-leaders"], /^passed$/],
    ["mysticeti-jump", [], /^(replica \d has not sent |by \d+ ms)/],
  ] as const)
    it(`shows the flaw of ${name} after a new field and with other timeouts, but not after its repair`, () => {
      const module = flawed(name);
      const transcript = kept(foundIn(module, { without }));
      expect(writeTranscript({ ...transcript, trace: null })).to.not.match(/(deliver|tells \d:) [0-9a-f]{16}/);
      for (const changed of [module, withField(module), withTimeouts(module, 2), withTimeouts(module, 0.5)])
        expect(outcome(transcript, changed)).to.equal(transcript.violated);
      expect(outcome(transcript, flawed(name, true))).to.match(afterRepair);
    });

  it("still runs a script that names messages by their bytes, and says when these have changed", () => {
    const module = flawed("dbft");
    const { plan, violation } = foundIn(module);
    const transcript = read(writeTranscript({ purpose: "bytes", plan, violated: violation.checker, trace: null }));
    expect(outcome(transcript)).to.equal(violation.checker);
    expect(outcome(transcript, withField(module))).to.equal("nobody has sent a message with exactly these bytes");
  });

  it("tells the outcomes apart for an engine", () => {
    const install = (isRepaired: boolean, change = (answer: string) => answer) =>
      protocolOf("mine", () => {
        const engine = new SmallEngine(isRepaired ? {} : { mistake: "no lock" });
        return { ask: (line) => change(engine.ask(line)), end() {} };
      });
    const slower = (factor: number) => (answer: string) => answer.replace(/(?<="ms":)\d+/g, (ms) => `${Number(ms) * factor}`);
    // Not every finding shows all outcomes: some take another course after the repair, or need no timer.
    const transcript = kept(firstOf(programSearchFor(install(false), { without: ["liveness"] }, { seed: 1 })));
    install(false, (answer) => answer.replaceAll('"body":{', '"body":{"version":2,'));
    expect(outcome(transcript)).to.equal("agreement");
    install(false, slower(5));
    expect(simulate(transcript.plan).violation).to.equal(null);
    expect(outcome(transcript)).to.equal("agreement");
    install(false, slower(30));
    expect(outcome(transcript)).to.match(/a timer of \d+ ms now takes \d+ ms$/);
    install(true);
    expect(outcome(transcript)).to.equal("passed");
  });

  it("doesn't pass a random plan that has taken another course, or whose course is unknown", () => {
    let seed = 0;
    const next = () => failing(drawPlan(++seed, { f: 1, liars: 2, behaviour: "collude", size: "small" }));
    const { course, ...transcript } = kept(firstOf({ next }));
    const { plan } = transcript;
    const harmless = {
      ...transcript,
      plan: { ...plan, liars: [], actions: plan.actions.filter(({ kind }) => kind === "submit") },
    };
    expect(outcome({ ...harmless, ...(course && { course }) })).to.match(OFF_COURSE);
    expect(outcome(harmless)).to.match(/^the file has no line "course"/);
    expect(outcome({ ...harmless, violated: null })).to.equal("passed");
  });
});

describe("a script in words", () => {
  const textOf = (...lines: readonly string[]) => {
    const plan = planFor({ protocol: "pbft", f: 1, replicas: 4 }, [0]);
    const text = writeTranscript({ purpose: "a lie", plan, violated: null, trace: null });
    return text.replace(/^.*end of faults/m, (end) => [...lines.map((line) => `0 ms  ${line}`), end].join("\n"));
  };
  const VOTE = "view: 0, seq: 1, digest: <digest of set x a>";
  const PROPOSAL = `liar 0 tells 1: pre-prepare {${VOTE}, $attached: <batch of set x a>}`;
  const PREPARE = `deliver prepare {${VOTE}} from 1 to 2`;
  const proofBy = (voter: number) =>
    `liar 0 tells 2: view-change {newView: 1, stableSeq: 0, checkpoints: [], prepared: [{prePrepare: {$kind: "pre-prepare", $from: 0, ${VOTE}}, prepares: [{$kind: "prepare", $from: ${voter}, ${VOTE}}]}]}`;

  it("passes if each line is carried out, and is written as it was read", () => {
    const lines = [PROPOSAL, PREPARE, proofBy(1)];
    const transcript = read(textOf(...lines));
    expect(outcome(transcript)).to.equal("passed");
    for (const line of lines) expect(writeTranscript(transcript)).to.include(line);
  });

  for (const [line, reason] of [
    [PREPARE.replace("x a", "x b"), "replica 1 has not sent this prepare"],
    [proofBy(3), "replica 3 has not sent the prepare that this lie contains"],
    [PROPOSAL.replace("liar 0", "liar 3"), "replica 3 is no liar"],
    [PROPOSAL.replace("x a", "y"), "this run has no <digest of set y>"],
    ["liar 0 tells 1: commit {view: []}", "the protocol has no commit with these fields"],
    ["fire 1's timer lunch", "this timer is not running"],
  ] as const)
    it(`names the line at which ${reason}`, () => {
      const text = textOf(PROPOSAL, line);
      const parsed = parseTranscript(text);
      if (!parsed.ok) return expect.fail(parsed.error);
      expect(replayOf(parsed.transcript).misfit).to.deep.equal({ action: 3, reason });
      expect(text.split("\n")[(parsed.scriptLines[3] ?? 0) - 1]).to.include(line);
    });

  it("doesn't pass if a lie needs a field that the script lacks", () => {
    const transcript = read(textOf("liar 0 tells 1: prepare {height: 1, round: 0, digest: <digest of set x a>}"));
    const module = flawed("ibft-quorum", true);
    expect(outcome(transcript, module)).to.equal("passed");
    expect(outcome(transcript, withField(module))).to.equal("the script doesn't say what the liar puts into prepare.spare");
  });

  it("is read with the spaces of a web page, but keeps those inside an operation", () => {
    const text = textOf(PREPARE, 'client 0 submits "set\u00a0y"').replace(/"set x (.)"/g, '"$1"');
    const pasted = read(text.replaceAll(" ", "\u00a0").replace("script:", "script\u200b:"));
    expect(pasted).to.deep.equal(read(text));
    expect(pasted.plan.actions.at(-1)).to.deep.include({ operations: ["set\u00a0y"] });
  });

  for (const [text, error] of [
    [() => textOf("deliver prepare {view 0} from 1 to 2"), "a message must look like"],
    [() => textOf(`liar 0 tells 1: commit {a: ${"[".repeat(5_000)}}`), "a message can have at most 100 levels"],
    [() => `${textOf()}course: 0/4/d2e6c469`, "the course is damaged"],
  ] as const)
    it(`is refused with the words: ${error}`, () => {
      expect(parseTranscript(text())).to.have.property("error").that.includes(error);
    });
});
