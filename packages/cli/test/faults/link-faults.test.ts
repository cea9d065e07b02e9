import { entryText } from "@bft/cluster/model/feed";
import { verdictOf } from "@bft/cluster/model/verdict";
import type { LinkChangeResult } from "@bft/cluster/running/links";
import type { LinkFault } from "@bft/net";
import { faultWords } from "@bft/observe/fault-words";
import type { ReplicaLink } from "@bft/replica";
import { expect } from "chai";
import { allUp, isDown, reported, START_MS, seen, status } from "../../../cluster/test/support/fixtures.ts";
import { healLines, linkLines, partitionLines, replacementNotes, unreachedNotes } from "../../src/faults/link-faults.ts";
import { statusLines } from "../../src/status/report.ts";
import { lineText, lineWidth } from "../../src/terminal/line.ts";
import { dashboard, screenOf } from "../support/screens.ts";

const sound: LinkFault = { cut: false, delayMs: 0, jitterMs: 0, drop: 0, duplicate: 0, reorder: 0 };
const cut: LinkFault = { ...sound, cut: true };

/** The status of each of 3f+1 replicas, with these faults on their links. */
function withFaults(fault: (from: number, to: number) => Partial<ReplicaLink>, faults = 1) {
  return allUp(faults, (id, n) => {
    const healthy = status(id, n);
    return { ...healthy, links: healthy.links.map((link) => ({ ...link, ...fault(id, link.replica) })) };
  });
}

/** Cuts every link for which `isCut` returns true. */
function cutWhere(isCut: (from: number, to: number) => boolean, faults = 1) {
  return withFaults((from, to) => (isCut(from, to) ? { fault: cut } : {}), faults);
}

const isolated = (id: number) => (from: number, to: number) => from === id || to === id;

describe("the description of a link fault", () => {
  for (const [fault, words] of [
    [sound, "no faults"],
    [{ ...cut, delayMs: 50 }, "cut"],
    [{ ...sound, delayMs: 50 }, "50 ms late"],
    [{ ...sound, delayMs: 50, jitterMs: 1000 }, "50 ms to 1.1 s late"],
    [{ ...sound, jitterMs: 20, drop: 0.125 }, "0 ms to 20 ms late, 12.5% dropped"],
    [{ ...sound, drop: 1, duplicate: 0.05, reorder: 0.0001 }, "100% dropped, 5% duplicated, 0.01% reordered"],
    [{ ...sound, drop: 1, kind: "prepare,commit" }, "prepare and commit messages 100% dropped"],
  ] as const)
    it(`can be "${words}"`, () => expect(faultWords(fault)).to.equal(words));
});

describe("a second fault on a link", () => {
  const LINKS = [1, 2].map((to) => ({ from: 0, to }));
  /** The notes for a new fault from replica 0 to replicas 1 and 2, after these faults on the two links. */
  function notesAfter(earlier: readonly Partial<LinkFault>[], fault: Partial<LinkFault>) {
    const faultTo = (to: number) => (earlier[to - 1] === undefined ? null : { ...sound, ...earlier[to - 1] });
    const before = seen(withFaults((from, to) => ({ fault: from === 0 ? faultTo(to) : null })));
    return replacementNotes(before, LINKS, { ...sound, ...fault });
  }
  const dropping = (kind: string) => ({ drop: 1, kind });

  it("names the fault that it replaces, and the list that keeps both kinds", () => {
    expect(notesAfter([dropping("prepare"), dropping("prepare")], dropping("commit"))).to.deep.equal([
      "this replaces the earlier fault: prepare messages 100% dropped",
      "a link has one fault; to affect the earlier kinds too, use --kind prepare,commit",
    ]);
    expect(notesAfter([{ cut: true, delayMs: 50 }], dropping("commit"))).to.deep.equal([
      "this replaces an earlier fault on some of these links: 50 ms late",
    ]);
  });

  it("says nothing if no fault ends: a cut, the same fault, or the same for fewer kinds", () => {
    expect(notesAfter([], { drop: 1 })).to.deep.equal([]);
    expect(notesAfter([cut, { delayMs: 50 }], { delayMs: 50 })).to.deep.equal([]);
    expect(notesAfter([dropping("commit")], dropping("prepare,commit"))).to.deep.equal([]);
  });
});

describe("the report on link faults", () => {
  it("describes a partition and how to undo it", () => {
    const plan = { groups: [[0], [1, 2, 3]], notNamed: [], oneWay: false, cuts: [] };
    const undo = "the links of clients do not change; undo it with: bft heal --dir lab";
    expect(partitionLines(plan, " --dir lab").map(lineText)).to.deep.equal(["cut: replica 0 | replicas 1, 2 and 3", undo]);
    const rest = [1, 2, 3];
    expect(partitionLines({ ...plan, groups: [[0], rest], notNamed: rest }, "").map(lineText)[1]).to.equal(
      "replicas 1, 2 and 3 were not named, so they form another group",
    );
    expect(
      partitionLines({ ...plan, groups: [[0], [1, 2]], notNamed: [3], oneWay: true }, "")
        .map(lineText)
        .slice(0, 2),
    ).to.deep.equal([
      "cut one way: messages from replica 0 do not reach replicas 1 and 2",
      "replica 3 was not named, so its links do not change",
    ]);
  });

  it("describes a link fault and how to undo it", () => {
    const both = { from: [0], to: [2], oneWay: false };
    expect(linkLines(both, { ...sound, drop: 0.5 }, "").map(lineText)).to.deep.equal([
      "between replicas 0 and 2: 50% dropped",
      "undo it with: bft link 0 2 --off",
    ]);
    expect(
      linkLines({ ...both, oneWay: true }, { ...sound, drop: 0.5 }, "")
        .map(lineText)
        .at(-1),
    ).to.equal("undo it with: bft link 0 2 --off --one-way");
    expect(linkLines(both, null, "").map(lineText)).to.deep.equal(["between replicas 0 and 2: link faults removed"]);
  });

  it("names the replicas that are down or paused", () => {
    const result: LinkChangeResult = {
      told: [0],
      notTold: [
        { replica: 2, state: "paused" },
        { replica: 3, state: "down" },
      ],
      done: true,
    };
    expect(unreachedNotes(result, "", false)).to.deep.equal([
      "replica 3 is down, and will start without link faults",
      "replica 2 is paused, so its link faults do not change",
    ]);
    expect(unreachedNotes({ ...result, done: false }, "", false).at(-1)).to.equal(
      "the change is incomplete; resume it with: bft resume 2, then run the command again",
    );
    expect(healLines(result).map(lineText)).to.deep.equal(["replica 0: link faults removed"]);
    const down = [0, 1].map((replica) => ({ replica, state: "down" }) as const);
    expect(unreachedNotes({ ...result, notTold: down, done: false }, "", false).at(-1)).to.equal(
      "the change is incomplete; restart them with: bft restart 0,1, then run the command again",
    );
    expect(unreachedNotes({ ...result, done: false }, " --dir lab", true)).to.deep.equal([
      "replica 2 is paused, so it keeps its link faults",
      "resume it with: bft resume 2 --dir lab, then run the command again",
    ]);
    expect(healLines({ told: [], notTold: [{ replica: 0, state: "down" }], done: true }).map(lineText)).to.deep.equal([
      "no replica is running, so there are no link faults",
    ]);
  });
});

describe("the display of faulty links", () => {
  it("explains faulty links below the `bft status` table", () => {
    const none = { cut: 0, dropped: 0, delayed: 0, duplicated: 0, reordered: 0, overflowed: 0 };
    const model = seen(
      withFaults((from, to) => {
        if (from === 0 && to === 2)
          return { fault: { ...sound, drop: 0.1, reorder: 0.5 }, faultCounts: { ...none, dropped: 1, reordered: 7 } };
        if (from === 3) return { fault: cut, faultCounts: { ...none, cut: 40_000 } };
        return {};
      }),
    );
    const lines = statusLines(model, 120).map(lineText);
    expect(lines[2]).to.match(/ 3\/3, 1 bad /);
    expect(lines[3]).to.match(/ 3\/3 {2}/);
    expect(lines[5]).to.match(/ 0\/3, 3 cut /);
    expect(lines).to.include("replica 0 to replica 2: 10% dropped, 50% reordered (1 message dropped, 7 reordered)");
    expect(lines).to.include("replica 3 to replicas 0, 1 and 2: cut (120k messages cut off)");
  });

  it("never makes the `bft status` table wider than the terminal", () => {
    for (const width of [40, 80, 120]) {
      const table = statusLines(seen(cutWhere(isolated(0))), width).slice(1, 6);
      for (const line of table) expect(lineWidth(line)).to.be.at.most(width);
    }
    expect(lineText(statusLines(seen(allUp()), 80)[1] ?? [])).to.contain("high H");
  });

  it("fits on the dashboard in an 80x24 terminal", () => {
    for (const faults of [1, 3]) {
      const state = dashboard(cutWhere(isolated(0), faults), { columns: 80, rows: 24 }, faults);
      const screen = screenOf({ ...state, page: faults === 1 ? "metrics" : "overview" });
      expect(screen).to.have.length(24);
      for (const row of screen) expect(row.length, row).to.be.at.most(80);
      expect(screen.join("\n")).to.match(faults === 1 ? / 0\/3, 3 cut/ : /Primary 0 is cut off/);
    }
  });
});

describe("the verdict on a cluster with faulty links", () => {
  const cases: readonly (readonly [
    title: string,
    actions: Parameters<typeof seen>[0],
    headline: string,
    why: string | null,
    serves: boolean | null,
  ])[] = [
    ["a backup is cut off", cutWhere(isolated(3)), "SERVES with 3 of 4", "replica 3 cut off", true],
    [
      "the primary is cut off",
      cutWhere(isolated(0)),
      "WAITING: primary 0 is cut off",
      "the next request starts a view change",
      true,
    ],
    ["no replica hears a backup", cutWhere((from) => from === 3), "SERVES with 3 of 4", "replica 3 cut off", true],
    ["a backup hears no other replica", cutWhere((_, to) => to === 3), "SERVES with 3 of 4", "replica 3 cut off", true],
    ["only one link is cut", cutWhere((from, to) => from + to === 5), "SERVES with 3 of 4", "replica 3 cut off", true],
    [
      "the cluster is cut in half",
      cutWhere((from, to) => from < 2 !== to < 2),
      "STALLED: links are cut or slow, quorum 3",
      "heal them with: bft heal",
      false,
    ],
    [
      "one backup is cut off and another one is down",
      [...cutWhere(isolated(3)), isDown(2)],
      "STALLED: links are cut or slow, quorum 3",
      "heal them with: bft heal",
      false,
    ],
    [
      "all links lose messages",
      withFaults(() => ({ fault: { ...sound, drop: 0.9 } })),
      "UNKNOWN: depends on faulty links",
      null,
      null,
    ],
    [
      "the links of a backup lose everything",
      withFaults((from) => (from === 3 ? { fault: { ...sound, drop: 1 } } : {})),
      "SERVES with 3 of 4",
      "replica 3 cut off",
      true,
    ],
  ];
  for (const [title, actions, headline, why, serves] of cases)
    it(`is "${headline}" if ${title}`, () => expect(verdictOf(seen(actions))).to.include({ headline, why, serves }));
});

describe("the event feed", () => {
  it("names the replicas at both ends of a faulty link", () => {
    const event = (replicas: number[], fault: LinkFault | null) => ({ kind: "link-fault", replicas, fault }) as const;
    const changes = [
      reported(status(0), START_MS, [event([2, 3], cut)]),
      reported(status(1), START_MS, [event([2, 3], cut)]),
      reported(status(0), START_MS, [event([2, 3], null), event([2, 3], cut), event([2], { ...sound, drop: 0.1 })]),
    ];
    expect(seen([...allUp(), ...changes]).feed.entries.map(entryText)).to.deep.equal([
      "replicas 0 and 1: links to replicas 2 and 3: cut",
      "replica 0: links to replicas 2 and 3: no faults",
      "replica 0: links to replicas 2 and 3: cut",
      "replica 0: link to replica 2: 10% dropped",
    ]);
  });
});
