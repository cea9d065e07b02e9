import { unreached } from "@bft/cluster/look/look";
import { remedyCommand, remedyFor } from "@bft/cluster/model/absence";
import { ONLY_OPERATOR } from "@bft/cluster/model/links";
import type { WatchAction } from "@bft/cluster/model/observe";
import { verdictOf } from "@bft/cluster/model/verdict";
import { expect } from "chai";
import { isDown, reported, START_MS, type StatusOther, seen, status } from "../../../cluster/test/support/fixtures.ts";
import { statusJson, statusLines } from "../../src/status/report.ts";
import { lineText } from "../../src/terminal/line.ts";
import { dashboard, screenOf } from "../support/screens.ts";

const REFUSED = "no answer at host-c:7000 (connection refused)";

/** The replica answers, and has connections to all others except these. */
function answers(id: number, without: readonly number[] = [], machine: StatusOther["machine"] = {}): WatchAction {
  const own = status(id, 4, { machine });
  return reported({ ...own, links: own.links.map((link) => ({ ...link, connected: !without.includes(link.replica) })) });
}

function silent(id: number, why = REFUSED): WatchAction {
  return { ...unreached(id, why, true), atMs: START_MS };
}

const report = (...actions: readonly WatchAction[]) => statusLines(seen(actions), 160).map(lineText);

describe("a replica on another machine that does not answer", () => {
  it("is unknown, not down", () => {
    const lines = report(answers(0, [3]), answers(1, [3]), answers(2, [3]), silent(3));
    expect(lines[5]).to.match(/^ 3 {2}◌ unknown /);
    expect(lines.at(-2)).to.equal(`replica 3 is out of reach: ${REFUSED}; replicas 0, 1 and 2 have no connection to it either`);
    expect(lines.at(-1)).to.equal("serves: 3 of 4 up, quorum 3 (replica 3 out of reach)");
    expect(statusJson(seen([silent(3)])).replicas[3]).to.include({ state: "unknown", whyUnknown: REFUSED, whyDown: null });
  });

  it("can still serve the others", () => {
    const lines = report(answers(0), answers(1, [3]), silent(2), silent(3));
    expect(lines.at(-3)).to.contain("; replicas 0 and 1 have a connection to it");
    expect(lines.at(-2)).to.contain("; replica 0 has a connection to it");
    expect(lines.at(-1)).to.equal("might serve: UNKNOWN: depends on replicas 2 and 3; 2 of 4 are sure to vote, quorum 3");
  });

  it("cannot help to decide if nobody reaches it", () => {
    const apart = [answers(0, [2, 3]), answers(1, [2, 3]), silent(2), silent(3)];
    expect(verdictOf(seen(apart))).to.include({ serves: false, headline: "STALLED: 2 of 4 can be reached, quorum 3" });
    const joins = answers(1, [3], { abstaining: { until: null } });
    expect(verdictOf(seen([answers(0, [3]), joins, answers(2, [3]), silent(3)]))).to.include({
      headline: "STALLED: 2 of 4 vote, quorum 3",
      why: "nobody reaches replica 3",
    });
    // Here, the three others can be a quorum without us and without replica 0.
    const alone = [answers(0, [1, 2, 3]), silent(1), silent(2), silent(3)];
    expect(verdictOf(seen(alone))).to.include({ serves: null, kind: "unknown" });
    expect(verdictOf(seen([0, 1, 2, 3].map((id) => silent(id))))).to.include({ serves: null, kind: "unknown" });
  });

  it("does not serve while replicas without records only ask the others whether they are new", () => {
    const asking = (id: number) => reported(status(id, 4, { asks: true }));
    const lines = report(asking(0), asking(1), asking(2), silent(3));
    expect(lines[2]).to.match(/^ 0 {2}◌ starting /);
    expect(lines.at(-1)).to.match(/^does not serve: STARTING: 3 of 4 up; replicas without records first ask the others/);
    expect(report(answers(0), answers(1), answers(2), asking(3)).at(-1)).to.equal(
      "serves: 4 of 4 up, quorum 3 (replica 3 starting)",
    );
  });

  it("still leads the others if they have a connection to it", () => {
    expect(verdictOf(seen([silent(0), answers(1), answers(2), answers(3)])).serves).to.equal(true);
    expect(verdictOf(seen([silent(0), answers(1, [0]), answers(2, [0]), answers(3, [0])])).headline).to.equal(
      "WAITING: primary 0 is out of reach",
    );
  });

  it("appears in the events when it falls silent and when it answers again", () => {
    const { entries } = seen([answers(3), silent(3), silent(3), answers(3)]).feed;
    expect(entries.map(({ text }) => text)).to.deep.equal([`replica 3 is out of reach: ${REFUSED}`, "replica 3 answers again"]);
  });

  it("shows its last report on the dashboard", () => {
    const state = dashboard([answers(0), answers(3), silent(3)], { columns: 100, rows: 40 });
    const text = screenOf({ ...state, page: "replica", selected: 3 })
      .join(" ")
      .replace(/\s+/g, " ");
    expect(text).to.contain(`replica 3 is out of reach: ${REFUSED}; replica 0 has a connection to it; below is its last report`);
  });
});

describe("the folder of one replica's host", () => {
  it("says that only the operator's folder shows the whole cluster", () => {
    const lines = report(answers(0), ...[1, 2, 3].map((id) => silent(id, ONLY_OPERATOR)));
    expect(lines.slice(-2)).to.deep.equal([
      lines[5],
      "might serve: UNKNOWN: this folder shows only replica 0; the operator's folder shows the whole cluster",
    ]);
  });

  it("advises bft run for its replica if that is down, because bft restart does not work there", () => {
    const state = dashboard([isDown(0), ...[1, 2, 3].map((id) => silent(id, ONLY_OPERATOR))]);
    const cluster = { ...state.cluster, facts: { ...state.cluster.facts, isSpread: true } };
    expect(remedyCommand(remedyFor(cluster, 1), cluster.facts)).to.equal("bft run");
    const text = screenOf({ ...state, cluster, page: "replica", selected: 0 }).join(" ");
    expect(text).to.contain("replica 0 is down; start it with: bft run");
  });
});
