import { addProtocol } from "@bft/core/protocols";
import { type Finding, planFor, viewSearchFor } from "@bft/search";
import { drawPlan, oneWayReplicas, parseTranscript, simulate, writeTranscript } from "@bft/sim";
import { expect } from "chai";
import { type Mistake, primaryBackup } from "../../../test/support/primary-backup.ts";
import { OneWayLinks } from "../src/samplers/one-way-links.ts";

function protocolWith(mistake: Mistake): string {
  const name = `./primary-backup-${mistake.replaceAll(" ", "-")}.js`;
  addProtocol(name, primaryBackup(mistake));
  return name;
}

const [CORRECT, STUBBORN, HASTY] = (["none", "beats unheard", "view before log"] as const).map(protocolWith) as [
  string,
  string,
  string,
];

function withOneWayLinks(protocol: string) {
  const search = new OneWayLinks(planFor({ protocol, f: 1 }, []));
  let found: Finding | null = null;
  while (found === null && !search.isOver) found = search.next();
  return { found, counts: search.counts };
}

describe("a replica that stays deaf or mute", () => {
  it("stalls a protocol whose leader goes on with heartbeats that nobody answers", () => {
    const { plan, violation } = withOneWayLinks(STUBBORN).found as Finding;
    expect(violation.checker).to.equal("liveness");
    expect(violation.what).to.contain(`Nothing reaches replica ${plan.heal.deaf} any more`);
    expect(violation.replicas).to.not.include.members([...(plan.heal.deaf ?? [])]);
  });

  it("need not make progress itself in a correct protocol", () => {
    expect(withOneWayLinks(CORRECT)).to.deep.equal({ found: null, counts: { randomPlans: 9, used: ["one-way-links"] } });
  });

  it("is drawn by random plans, within f, and is kept by their transcripts", () => {
    const plans = Array.from({ length: 100 }, (_, seed) => drawPlan(seed + 1, { protocol: CORRECT, f: 1, replicas: 3 }));
    const drawn = plans.filter(({ heal }) => oneWayReplicas(heal).length > 0);
    for (const { heal } of drawn) expect([oneWayReplicas(heal).length, heal.core.length]).to.deep.equal([1, 2]);
    for (const direction of ["deaf", "mute"] as const) {
      const plan = drawn.find(({ heal }) => heal[direction] !== undefined);
      expect(
        plan && parseTranscript(writeTranscript({ purpose: direction, plan, violated: null, trace: null })),
        direction,
      ).to.have.deep.nested.property(`transcript.plan.heal.${direction}`, plan?.heal[direction]);
    }
  });
});

describe("a restart during a short timer", () => {
  it("forks a protocol that writes its view before its log", () => {
    const search = viewSearchFor({ protocol: HASTY, f: 1, without: ["finality", "liveness"] }, { seed: 1 });
    let found: Finding | null = null;
    while (found === null && search.views < 20_000) found = search.next();
    const { plan } = found as Finding;
    expect(simulate(plan).violation?.checker).to.equal("agreement");
    expect(plan.actions.map(({ kind }) => kind)).to.include("restart");
  });
});
