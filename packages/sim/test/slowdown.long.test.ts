import { addProtocol, type CustomProtocol } from "@bft/core/protocols";
import { attackOf, culpritsOf, measureSlowdown, parseTranscript, writeTranscript } from "@bft/sim";
import { expect } from "chai";
import hotstuff from "../../core/src/protocols/one-file/hotstuff.ts";
import page from "../../core/src/protocols/one-file/pbft.ts";

const PAGE = "./slowdown-page.js";
addProtocol(PAGE, page);

const measured = (protocol: string, behaviour: string, seed: number) =>
  measureSlowdown(attackOf(seed, { protocol, faults: 1, behaviour }));

/** Virtual time, in the status intervals by which replicas count it. */
const intervalsIn = ({ ms }: { readonly ms: number }) => Math.ceil(ms / 250);

/** Adds the protocol with a mistake: `replica[field]` is always `value`. */
function broken(name: string, declared: object, field: string, value: (id: number) => unknown): string {
  const protocol = declared as CustomProtocol;
  addProtocol(name, {
    ...protocol,
    start: (replica) => protocol.start(Object.defineProperty(replica, field, { get: () => value(replica.id), set() {} })),
  });
  return name;
}

describe("an attack", () => {
  it("differs from its control only in the lie", () => {
    const { plan, control } = attackOf(2, { protocol: "pbft", faults: 1, behaviour: "trickle" });
    const silenced = plan.actions.map((action) => (action.kind === "behave" ? { ...action, behaviour: "silent" } : action));
    expect(plan.actions).to.not.deep.equal(control.actions);
    expect({ ...plan, actions: silenced }).to.deep.equal(control);
  });

  it("of a client has a control in which that client sends nothing", () => {
    const { plan, control } = attackOf(2, { protocol: "raft", faults: 1 });
    const [{ client } = expect.fail()] = plan.lyingClients;
    const actions = plan.actions.filter((action) => action.kind !== "submit" || action.client !== client);
    expect({ ...plan, lyingClients: [], actions }).to.deep.equal(control);
  });

  it("has a lying replica only if the protocol tolerates one", () => {
    expect(culpritsOf({ protocol: "hotstuff", faults: 1 })).to.deep.equal(["liar", "client"]);
    expect(culpritsOf({ protocol: "raft", faults: 1 })).to.deep.equal(["client"]);
    expect(() => attackOf(1, { protocol: "raft", faults: 1, behaviour: "silent" })).to.throw("tolerates no lying replica");
  });

  it("stays the same as a transcript", () => {
    for (const seed of [1, 2, 3, 4]) {
      const { plan } = attackOf(seed, { protocol: "tendermint", faults: 1 });
      const parsed = parseTranscript(writeTranscript({ purpose: "an attack", plan, violated: null, trace: null }));
      expect(parsed.ok && parsed.transcript.plan).to.deep.equal(plan);
    }
  });

  it("by a silent liar has the factor 1", () => {
    const { factor, wait, control } = measured("pbft", "silent", 2);
    expect({ factor, wait }).to.deep.equal({ factor: 1, wait: control });
  });
});

describe("the measure of a slowdown", () => {
  it("finds a primary that executes one request per timeout, if nobody times the backlog", () => {
    const { of, factor } = measured(
      broken("./no-backlog.js", page, "backlog", () => null),
      "one-by-one",
      2,
    );
    expect(of).to.equal("answer");
    expect(factor).to.be.above(20);
  });

  it("finds a client that makes timeouts grow, if nobody relays its requests", () => {
    const { factor, deposes } = measured(
      broken("./no-relay.js", hotstuff, "leader", (id) => id),
      "tell-few",
      6,
    );
    expect(deposes).to.equal(true);
    expect(factor).to.be.above(10);
  });
});

describe("one liar or one client", () => {
  for (const [protocol, seed] of [
    ["pbft", 4],
    [PAGE, 6],
    ["hotstuff", 3],
    ["tendermint", 6],
  ] as const)
    it(`can't keep a replica behind by trickling decisions (${protocol})`, () => {
      const { of, wait, control, violation } = measured(protocol, "trickle", seed);
      expect({ of, violation }).to.deep.equal({ of: "catch-up", violation: null });
      expect(wait.ms, "the liar was asked").to.be.above(control.ms);
      expect(intervalsIn(wait)).to.be.at.most(4);
    });

  for (const [protocol, behaviour] of [
    ["hotstuff", "tell-few"],
    ["tendermint", "tell-few"],
    ["pbft", "broken-chain"],
    [PAGE, "broken-chain"],
  ] as const)
    it(`deposes no correct leader with the lie ${behaviour} (${protocol})`, () => {
      const slowdown = measured(protocol, behaviour, 6);
      expect(slowdown).to.include({ factor: 1, deposes: false, violation: null });
      expect(slowdown.lies).to.be.above(0);
    });

  it("is replaced as the primary of the page, if it executes one request per timeout", () => {
    const { wait, control, violation } = measured(PAGE, "one-by-one", 2);
    expect(violation).to.equal(null);
    // One timeout for the first request, and four for the backlog.
    expect(intervalsIn(wait)).to.be.within(intervalsIn(control) + 1, 5 * 6);
  });
});
