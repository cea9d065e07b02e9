import { CLIENT_BEHAVIOURS } from "@bft/lies";
import { expect } from "chai";
import { until } from "../../support/lab.ts";
import { LiarLab, NO_VIEW_CHANGE } from "./support/liar-lab.ts";
import { OCCASIONS } from "./support/occasions.ts";

/** The output of `bft byzantine client --json`. */
interface LieReport {
  readonly client: number;
  readonly liesTold: number;
  readonly messages: number;
  readonly timestamps: number;
  readonly answered: number;
  readonly contradicted: number;
}

/**
 * For each lie: how many of five requests are answered (null if this varies), and why replicas refuse some of the messages
 * (null if they need not refuse any).
 */
const OUTCOMES: Readonly<Record<string, readonly [answered: number | null, reasons: RegExp | null]>> = {
  "same-timestamp": [5, null],
  "split-request": [5, /signature-invalid/],
  "backwards-timestamps": [5, null],
  "maximal-timestamps": [5, null],
  "use-up-timestamps": [null, null],
  "no-ops": [5, null],
  "replay-requests": [5, null],
  "bad-signatures": [0, /signature-invalid/],
  accomplice: [null, null],
  "tell-few": [null, null],
  "broken-chain": [null, null],
};

describe("lies that cause no view change in a real cluster", () => {
  let liars: LiarLab;

  before(async () => {
    liars = await LiarLab.open(1, NO_VIEW_CHANGE);
  });
  after(() => liars.close());

  /** The identities of the lying clients, in the order in which they lied. */
  const identities: number[] = [];

  async function lie(name: string): Promise<LieReport> {
    const report = JSON.parse(await liars.lab.ok("byzantine", "client", name, "--requests", "5", "--json")) as LieReport;
    identities.push(report.client);
    expect(report.messages).to.be.at.least(report.timestamps);
    expect(report.contradicted, "two true answers to one request").to.equal(0);
    return report;
  }

  for (const { name } of CLIENT_BEHAVIOURS) {
    it(`a lying client does not harm other clients (${name})`, async () => {
      const [answered, reasons] = OUTCOMES[name] ?? expect.fail(`${name} has no outcome in this test`);
      let report = await lie(name);
      // The lying client waits only briefly, and a busy machine can take longer to answer.
      await until("it lies, and is answered as often as it should be", async () => {
        if (report.liesTold > 0 && (answered === null ? report.answered > 0 : report.answered === answered)) return true;
        report = await lie(name);
        return false;
      });
      if (reasons !== null)
        await until("replicas have refused some of its messages", async () => {
          const against = (await liars.statuses()).map(({ againstPeers }) => againstPeers[`client ${report.client}`] ?? {});
          return reasons.test(against.flatMap(Object.keys).join(" "));
        });
      await liars.work();
    });
  }

  it("lying clients cause no view change", async () => {
    for (const { machine } of await liars.statuses()) expect(machine.view).to.equal(0);
  });

  it("each lying client gets a new identity", () => {
    const [first = 0] = identities;
    expect(identities).to.deep.equal(identities.map((_, index) => first - index));
  });

  it("bft byzantine client prints what the client sent and how the replicas answered", async () => {
    let text = "";
    await until("both requests are answered", async () => {
      text = await liars.lab.ok("byzantine", "client", "--requests", "2");
      return /answered {3}2 of 2 timestamps, each with 2 matching replies/.test(text);
    });
    expect(text).to.match(/client \d+ told \d+ lies: same-timestamp/);
    expect(text).to.match(/refused {4}(nothing|[a-z-]+ \d+)/);
  });

  it("all replicas have the same state after clients have lied", () => liars.expectAllWell());

  // These tests come last, because `bft check` does not judge a replica that has lied.
  for (const behaviour of OCCASIONS.idle) {
    it(`a lying backup causes no view change in an idle cluster (${behaviour})`, async () => {
      const liar = 2;
      await liars.lie(behaviour, [liar], (hasLied) => until("the liar has lied", hasLied));
      for (const { id, machine } of await liars.statuses()) if (id !== liar) expect(machine.view, `replica ${id}`).to.equal(0);
    });
  }
});
