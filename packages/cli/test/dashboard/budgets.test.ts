import { expect } from "chai";
import { allUp, status } from "../../../cluster/test/support/fixtures.ts";
import type { Page } from "../../src/dashboard/state.ts";
import { dashboard, textOf } from "../support/screens.ts";

function screenWith(page: Page, ...liars: readonly number[]): string {
  const state = dashboard(allUp(1, (id, n) => status(id, n, { behaviour: liars.includes(id) ? "silent" : null })));
  return textOf({ ...state, page, cluster: { ...state.cluster, facts: { ...state.cluster.facts, crashes: 1 } } });
}

describe("the dashboard of a protocol with a budget for crashes", () => {
  it("says in words what it tolerates, and how much of that is left", () => {
    expect(screenWith("overview", 1))
      .to.contain("tolerate 1 liar and 1 crash")
      .and.contain("The cluster tolerates 1 more crash.");
    expect(screenWith("overview", 1, 2)).to.contain("Replicas 1 and 2 lie, but the cluster tolerates only 1 liar.");
  });

  it("counts all faults against f+c, and liars also against f", () => {
    expect(screenWith("metrics", 1)).to.contain("faults 1 of 2, lying 1 of 1");
    expect(screenWith("metrics", 1, 2)).to.contain("faults 2 of 2, lying 2 > f");
    expect(screenWith("metrics", 1, 2, 3)).to.contain("faults 3 > f+c, lying 3 > f");
  });
});
