import { planOfAttack, simulate } from "@bft/sim";
import { expect } from "chai";
import { allUp } from "../../../cluster/test/support/fixtures.ts";
import { reduce } from "../../src/dashboard/reducer.ts";
import type { DashboardState, Press } from "../../src/dashboard/state.ts";
import { dashboard, screenOf } from "../support/screens.ts";

/** The dashboard of phase king after one instance for each of these inputs. */
function after(...inputs: readonly number[]): DashboardState {
  const instances = inputs.map((input, index) => {
    const opening = { replicas: 4, faults: 1, liars: [1], inputs: [input, null, input, input] };
    const { instance } = simulate(planOfAttack("phase-king", { ...opening, script: [], missed: [], coins: [], lastRound: null }));
    return { ...(instance ?? expect.fail("no instance")), instance: index + 1 };
  });
  const state = dashboard(allUp(1));
  return { ...state, instances, cluster: { ...state.cluster, facts: { ...state.cluster.facts, protocol: "phase-king" } } };
}

const pressed = (state: DashboardState, press: Partial<Press>) =>
  reduce(state, { kind: "key", press: { input: "", ...press }, atMs: 0 }).state;
const textOf = (state: DashboardState) => screenOf(state).join("\n").replace(/ +/g, " ");

describe("the dashboard of a classic", () => {
  it("says what to submit", () => {
    expect(textOf(after())).to.contain("Press s, and type the inputs, such as 1 0 1 0");
  });

  it("shows a whole instance and its verdict on 80 by 24", () => {
    expect(textOf(after(1))).to.match(/input 1 .*round 1 vote 1 ▲·.*round 6.*output 1 .*termination hold/s);
  });

  it("has no key that leads to a log", () => {
    const state = after(1);
    for (const press of [{ tab: true }, { return: true }, ...[..."gincvme?s"].map((input) => ({ input }))])
      expect(textOf(pressed(state, press))).not.to.match(/\bview|sequence|executed|quorum|op\/s|set x/);
  });

  it("the arrows choose an instance, and the newest one follows again", () => {
    const earlier = pressed(after(0, 1), { leftArrow: true });
    expect(textOf(earlier)).to.match(/instance 1 of 2.*output 0/s);
    expect(pressed(earlier, { leftArrow: true }).cursor).to.equal(1);
    expect(pressed(earlier, { rightArrow: true }).cursor).to.equal(null);
  });
});
