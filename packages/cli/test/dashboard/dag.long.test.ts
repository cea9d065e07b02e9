import { type DagBlock, type DagLeader, type DagStatus, range } from "@bft/core";
import { expect } from "chai";
import { allUp, isDown, reported, START_MS, status } from "../../../cluster/test/support/fixtures.ts";
import { reduce } from "../../src/dashboard/reducer.ts";
import type { DashboardState, Size } from "../../src/dashboard/state.ts";
import { dashboard, rowsOf } from "../support/screens.ts";

/** `name` is the round, the author, and any letter. */
function block(name: string, links = "", requests = 0): DagBlock {
  const [round, author] = [Number(name[0]), Number(name[1])];
  return {
    round,
    author,
    block: name,
    links: links.split(" ").filter(Boolean),
    digest: "",
    requests,
    isLeader: round === author,
  };
}

const COMMITTED: DagLeader = { round: 1, leader: 1, state: "committed", block: "11y" };
const DAG: DagStatus = {
  blocks: [
    ...[block("10", "", 1), block("11y"), block("11x"), block("12"), block("13")],
    ...[block("20", "10 11y 12"), block("23", "11x 12 13"), block("33", "20 21 23")],
  ],
  leaders: [
    COMMITTED,
    { round: 2, leader: 2, state: "skipped", block: null },
    { round: 3, leader: 3, state: "undecided", block: null },
  ],
};

const statusWith = (id: number, n: number, dag: DagStatus) =>
  status(id, n, { protocol: "mysticeti", behaviour: id === 1 ? "rival-blocks" : null, machine: { dag } });

function showing(dagOf: (id: number) => DagStatus, size?: Size, faults = 1): DashboardState {
  const state = dashboard(
    allUp(faults, (id, n) => statusWith(id, n, dagOf(id))),
    size,
    faults,
  );
  return { ...state, page: "votes", cluster: { ...state.cluster, facts: { ...state.cluster.facts, protocol: "mysticeti" } } };
}

const firstPage = (state: DashboardState) => rowsOf({ ...state, page: "overview" });

describe("the dashboard of a DAG", () => {
  it("has words instead of signs and a legend on its first page", () => {
    const grounds = { because: "one vote is enough", counted: [{ role: "vote", round: 2, authors: [0], blocks: ["20"] }] };
    const rows = firstPage(showing(() => ({ ...DAG, leaders: [{ ...COMMITTED, grounds }, ...DAG.leaders.slice(2)] })));
    expect(rows).to.include.members([
      "round 1 round 2 round 3",
      "replica 0 1 request ┌─vote ✓ no block",
      "liar 1 blocks a and b ←┘ no block no block",
      "replica 3 empty block vote for a empty block",
      "leader replica 1 replica 3",
      "its block committed b undecided",
    ]);
    expect(rows.join(" "))
      .to.contain("Its reason: one vote is enough.")
      .and.not.match(/[◆◇×■□]/);
  });

  it("shows the block with the latest request on its first page, although later leaders are committed", () => {
    const blocks = range(6, 1).flatMap((round) =>
      range(4).map((id) => block(`${round}${id}`, "", Number(round === 1 && id === 0))),
    );
    const leaders = [2, 4].map((round): DagLeader => ({ round, leader: 2, state: "committed", block: `${round}2` }));
    expect(firstPage(showing(() => ({ blocks, leaders }))).join(" "))
      .to.contain("replica 0 1 request")
      .and.contain("the leader of round 2");
  });

  it("ticks a liar's vote on its first page, although the liar has made a second block", () => {
    const grounds = { because: "one vote is enough", counted: [{ role: "vote", round: 2, authors: [1], blocks: ["21x"] }] };
    const blocks = [...DAG.blocks, block("21x", "11y"), block("21y", "11x")];
    expect(firstPage(showing(() => ({ blocks, leaders: [{ ...COMMITTED, grounds }] }))).join()).to.contain("2 blocks: vote ✓");
  });

  it("shows rounds by replicas, the leaders' fates, and a liar's blocks side by side", () => {
    expect(rowsOf(showing(() => DAG))).to.include.members([
      "round 1 2 3",
      "replica 0 ■ ┌─□",
      "liar 1 ×a, ◆b ←──┘",
      "replica 2 □ × no block",
      "replica 3 □ □ ◇",
      "leader commit b skip undecided",
      "For round 1, replica 1 has made 2 different blocks.",
    ]);
  });

  it("explains the leader that the arrows choose, with the grounds that a replica has reported and no others", () => {
    const grounds = { because: "one vote is enough", counted: [{ role: "vote", round: 2, authors: [0], blocks: ["20"] }] };
    const explained = { ...DAG, leaders: DAG.leaders.with(0, { ...COMMITTED, grounds }) };
    const state = showing((id) => (id === 2 ? explained : DAG));
    expect(rowsOf(state).join(" ")).to.contain("skipped the leader of round 2 (replica 2), and has not reported by which rule.");
    const earlier = rowsOf(reduce(state, { kind: "key", press: { input: "", leftArrow: true }, atMs: START_MS }).state);
    expect(earlier).to.include.members(["replica 0 ■ ┌─□ vote ✓", "replica 3 □ □ vote for a ◇"]);
    expect(earlier.join(" ")).to.contain(
      "Replica 2 committed block b of the leader of round 1 (replica 1). Its reason: one vote is enough. It counted 1 vote in round 2 (replica 0).",
    );
  });

  it("doesn't add up the votes for the rival blocks of a skipped leader", () => {
    const text = rowsOf(showing(() => ({ ...DAG, leaders: [{ ...COMMITTED, state: "skipped", block: null }] }))).join(" ");
    expect(text).to.contain("(for a: replica 3; for b: replica 0)").and.not.contain("←─");
  });

  it("shows a dispute between honest replicas, but believes no liar", () => {
    const withDissent = (by: number) =>
      rowsOf(showing((id) => (id === by ? { ...DAG, leaders: [{ ...COMMITTED, block: "11x" }] } : DAG)));
    expect(withDissent(3)).to.include.members(["0 decides commit b skip undecided", "3 decides commit a"]);
    expect(withDissent(1).join()).not.to.contain("decides");
  });

  it("speaks of no view and no follower, even if a round's leader is down", () => {
    const { state } = reduce(
      showing(() => DAG, { columns: 120, rows: 35 }, 2),
      isDown(0),
    );
    expect(firstPage(state).join("\n"))
      .to.contain("SERVES")
      .and.not.match(/\bview\b|follower|leader 0/);
  });

  it("holds the picture from one space to the next", () => {
    const space = { kind: "key", press: { input: " " }, atMs: START_MS } as const;
    const later = reported(statusWith(0, 4, { ...DAG, blocks: [...DAG.blocks, block("40")] }));
    const held = reduce(
      reduce(
        showing(() => DAG),
        space,
      ).state,
      later,
    ).state;
    expect(rowsOf(held)).to.include("round 1 2 3");
    expect(rowsOf(reduce(held, space).state)).to.include("round 1 2 3 4");
  });

  it("keeps the newest round and the decisions on a small screen with 31 replicas", () => {
    const blocks = range(16, 90_000).flatMap((round) =>
      range(31).map((author) => ({ ...block("00"), round, author, block: `${round} ${author}` })),
    );
    const leaders = [{ ...COMMITTED, round: 90_015, block: "90015 1" }];
    const state = showing(() => ({ blocks, leaders }), undefined, 10);
    expect(rowsOf(state).join("\n")).to.match(/ 90015\n[\s\S]*\nleader commit\n/);
    expect(firstPage(state).join("\n")).to.match(/ 90015\n[\s\S]*\nits block committed\n/);
  });
});
