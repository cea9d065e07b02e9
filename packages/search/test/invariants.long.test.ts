import { ignoredFieldOf, type ReplicaState } from "@bft/core";
import { addProtocol, type CustomProtocol, protocolNamed } from "@bft/core/protocols";
import { explainPlan } from "@bft/counterexamples";
import { type Finding, type Harmful, HarmSearch, viewSearchFor } from "@bft/search";
import { ask, at, keptTranscript, type Plan, parseTranscript, replayOf, simulate, writeTranscript } from "@bft/sim";
import { expect } from "chai";
import pbft from "../../core/src/protocols/one-file/pbft.ts";
import type { StateOf, Table } from "../../core/src/runtime/one-file/declared.ts";
import { quietPlan } from "../../sim/src/plan/plan.ts";
import { added } from "../../sim/test/flaws/play.ts";

type Lock = Readonly<{ height: number; lockedRound: number; lockedDigest: string | null }>;

let count = 0;
const moduleNamed = (name: string) => (name === "pbft" ? pbft : protocolNamed(name).plain?.module) as CustomProtocol;

function having(base: string, invariants: object): string {
  const name = `./invariants-${count++}.js`;
  addProtocol(name, { ...moduleNamed(base), invariants } as CustomProtocol);
  return name;
}

function calmPlan(protocol: string): Plan {
  const heal = { at: 20, core: [0, 1, 3], withinMs: 20_000, clients: "idle" } as const;
  return { ...quietPlan({ protocol, faults: 1, service: "kv", seed: 1 }), actions: at(10, ask(0, "set x a")), heal };
}

function searched(protocol: string, tries: number) {
  const search = viewSearchFor({ f: 1, replicas: 4, protocol }, { seed: 1 });
  const found: Finding[] = [];
  for (let tried = 0; tried < tries; tried++) found.push(...[search.next() ?? []].flat());
  return { counts: search.counts, found, checkers: found.map(({ violation }) => violation.checker) };
}

function oneLockPerRound(replicas: readonly ReplicaState<Lock>[]) {
  const locks = replicas.map(({ memory }) => memory).filter((my) => my.lockedDigest !== null);
  return locks.every((a) =>
    locks.every((b) => a.height !== b.height || a.lockedRound !== b.lockedRound || a.lockedDigest === b.lockedDigest),
  );
}

const lockedBelow = (round: number) => (replicas: readonly ReplicaState<Lock>[]) =>
  replicas.every(({ memory }) => memory.lockedRound < round);

describe("a user's invariant", () => {
  it("ends a run with the values that it has read, unless it is left out", () => {
    const plan = calmPlan(having("tendermint", { oneLockPerRound, unlocked: lockedBelow(0) }));
    const { violation } = simulate(plan);
    expect(violation?.checker).to.equal("invariant:unlocked");
    expect(violation?.what).to.contain(`At replica ${violation?.replicas[0]}: lockedRound = 0.`);
    expect(simulate({ ...plan, without: ["invariant:unlocked"] }).violation).to.equal(null);
  });

  it("sees slots, but no liar", () => {
    const empty = (replicas: readonly ReplicaState[]) =>
      replicas.every(({ slots }) => !slots.has(1) || replicas.length < 3) || `of ${replicas.map(({ id }) => id)}`;
    const plan = { ...calmPlan(having("pbft", { empty })), twins: [2] };
    expect(simulate(plan).violation?.what).to.equal("the invariant empty is broken: of 0,1,3.");
  });

  it("holds only if it returns true", () => {
    const whatOf = (odd: () => unknown) => simulate(calmPlan(having("tendermint", { odd }))).violation?.what;
    expect(whatOf(() => {})).to.contain("but returns undefined");
    expect(whatOf(() => JSON.parse("{"))).to.contain("it throws SyntaxError");
  });

  it("must be a function with a name that fits into a transcript", () => {
    const check = (invariants: unknown) => ignoredFieldOf({ ...moduleNamed("tendermint"), invariants } as CustomProtocol)?.why;
    expect(check([() => true])).to.contain("must be named functions");
    expect(check({ "a, b": () => true })).to.contain("needs a name");
    expect(check(["a note"])).to.contain("must be named functions");
  });

  it("changes nothing in a search while it holds", () => {
    expect(searched(having("tendermint", { oneLockPerRound }), 150)).to.deep.equal(searched(having("tendermint", {}), 150));
  });

  it("is found once, even behind another one, and its transcript is stale without it", () => {
    const { found, checkers } = searched(having("tendermint", { first: lockedBelow(0), second: lockedBelow(1) }), 150);
    expect(checkers).to.deep.equal(["invariant:first", "invariant:second"]);
    const { plan, violation } = found[1] as Finding;
    const kept = keptTranscript("a lock", plan, violation);
    const parsed = parseTranscript(writeTranscript(kept));
    expect(parsed.ok && replayOf(parsed.transcript).report.violation).to.deep.equal(violation);
    expect(replayOf({ ...kept, plan: { ...kept.plan, protocol: having("tendermint", {}) } }).misfit?.reason).to.contain(
      "has not checked",
    );
  });

  it("sees the DAG in the search round by round", () => {
    const prompt = (replicas: readonly StateOf<Table>[]) => replicas.every(({ dag }) => dag.top < dag.committed + 5);
    const [first] = searched(having("mysticeti", { prompt }), 20).found;
    expect(first?.violation.what).to.match(/^the invariant prompt is broken\..* dag\.top = \d+, dag\.committed = \d+\.$/);
  });

  it("is a lead, from which the search goes on to a fork", () => {
    const idle = (replicas: readonly ReplicaState[]) => replicas.every(({ executed }) => executed === 0);
    const protocol = having(added("ibft-quorum", false), { idle });
    let calls = 0;
    const search = new HarmSearch(
      { protocol, f: 1, replicas: 5, without: ["liveness"] },
      { seed: 1, bound: null },
      () => calls++ / 2,
    );
    let found: Harmful | null = null;
    while (found === null && calls < 40_000) found = search.step();
    expect([search.lead?.violation.checker, found?.violation.checker]).to.deep.equal(["invariant:idle", "agreement"]);
    expect(found?.plan.without).to.include("invariant:idle");
    expect(JSON.stringify(found && explainPlan(found.plan)?.scenes)).to.match(/The invariant idle is broken\.[^"]* executed = 1/);
  });
});
