import { printable } from "@bft/basics/format";
import type { Explanation } from "@bft/cluster/explain/explain";
import { expect } from "chai";
import { at, explained, faulty, open, REQUEST, SEQ, waits } from "../../../cluster/test/explain/support.ts";
import { explainLines, shortLines } from "../../src/explain/lines.ts";
import { lineText, lineWidth } from "../../src/terminal/line.ts";

/** Two of four replicas are down, and one of the others has refused a message. */
function stuck(): Explanation {
  const has = at(11, [open({ prepares: [0, 1] })], { timers: [{ timer: "view-change", dueInMs: 940 }] });
  const refusal = { replica: 1, from: "replica 0", message: "prepare", count: 3 };
  return explained(SEQ, {
    replicas: [at(11, [open({ prepares: [0, 1] })]), has, "down", "down"],
    trace: {
      refusals: [
        { ...refusal, reason: "duplicate" },
        { ...refusal, reason: "prepare-from-primary" },
      ],
    },
  });
}

function text(explanation: Explanation, width = 80): readonly string[] {
  return explainLines(explanation, width).map((line) => lineText(line).trimEnd());
}

describe("the output of bft explain", () => {
  it("explains why a sequence number is stuck", () => {
    expect(text(stuck())).to.deep.equal([
      "sequence number 12 waits for one more prepare: replicas 0 and 1 have voted, 2",
      "  and 3 are down (§4.2)",
      "it contains 1 request: 3:17",
      "",
      "replicas",
      "   0  primary  pre-prepared  ●●○ 2 of 3 needed votes (0 1), missing 2 3",
      "   1  backup   pre-prepared  ●●○ 2 of 3 needed votes (0 1), missing 2 3",
      "   2  down     no answer",
      "   3  down     no answer",
      "",
      "why",
      "  2 of 4 replicas take part, but a quorum of 3 is needed: replicas 2 and 3 are",
      "    down (§3)",
      "",
      "refused",
      "  replica 1 refused the prepare from replica 0 (3 times): the primary must not",
      "    send a prepare, because its pre-prepare already counts as its vote",
      "    (prepare-from-primary, §4.2)",
      "",
      "next",
      "  in 940 ms: the view-change timer of replica 1 fires; if the waiting request",
      "    is not executed by then, it asks for view 1 with primary 1 (§4.5.2)",
      "  view 1 begins only after 3 connected replicas have asked for it (§4.4)",
      "  try: bft restart 2",
      "",
      "to see every message: bft trace --seq 12",
      "§ refers to Castro and Liskov, Practical Byzantine Fault Tolerance, OSDI '99;",
      "  TOCS '02 is its longer version",
    ]);
  });

  for (const width of [40, 80, 120])
    it(`has no row wider than ${width} columns`, () => {
      const wide = explainLines(stuck(), width).filter((line) => lineWidth(line) > width);
      expect(wide.map(lineText)).to.deep.equal([]);
    });

  it("omits causes and next events if the outcome is final", () => {
    const everybody = at(12, [{ ...open({}), executed: true, committed: true }]);
    const rows = text(explained(SEQ, { replicas: [everybody, everybody, everybody, everybody] }));
    expect(rows[0]).to.equal("sequence number 12 was executed by all 4 replicas in view 0 (§4.2)");
    expect(rows).not.to.include.members(["why"]);
    expect(rows).not.to.include.members(["next"]);
  });

  it("shows digests and views that differ between replicas", () => {
    const replicas = [
      at(11, [open({ prepares: [0] })]),
      at(11, [open({ digest: "cd".repeat(32), prepares: [1] })], { machine: { view: 0 } }),
      at(11, [], { machine: { view: 1 } }),
      at(11),
    ];
    const rows = text(explained(SEQ, { replicas }), 200);
    expect(rows.find((row) => row.startsWith("   1")))
      .to.contain("proposal B")
      .and.contain("view 0");
    expect(rows.find((row) => row.startsWith("   2"))).to.contain("view 1");
  });

  it("says in words what a liar does, if the traces show none of its lies", () => {
    const replicas = [at(11, [open({ prepares: [0] })]), at(11, [], { behaviour: "silent" }), at(11), at(11)];
    expect(text(explained(SEQ, { replicas }), 200)).to.include(
      "  Replica 1 is set to lie: it receives everything and sends nothing.",
    );
  });

  it("escapes control characters from a trace", () => {
    const explanation = explained(REQUEST, {
      replicas: [at(12), at(12), at(12), at(12)],
      trace: { seq: 12, serviceRefused: "\u001b[2J", gap: "line\u0007" },
    });
    for (const row of [...text(explanation), ...shortLines(explanation)]) expect(row).to.equal(printable(row));
    expect(text(explanation, 200)[0]).to.contain("\\u001b[2J");
  });

  it("names the cut links before a liar that the quorum does not need", () => {
    const cut = (id: number, others: readonly number[]) => ({ ...waits, links: faulty(id, 4, others, { cut: true }) });
    const replicas = [cut(0, [2, 3]), { ...cut(1, [2, 3]), behaviour: "equivocate" }, cut(2, [0, 1]), cut(3, [0, 1])];
    expect(shortLines(explained(REQUEST, { replicas })).slice(0, 2)).to.deep.equal([
      "request 3:17 has no sequence number yet: links are cut, so no quorum of 3 replicas is connected",
      "why: links are cut: replicas 0 and 1 | replicas 2 and 3",
    ]);
  });

  it("has a short form with the state and its cause", () => {
    expect(shortLines(stuck())).to.deep.equal([
      "sequence number 12 waits for one more prepare: replicas 0 and 1 have voted, 2 and 3 are down",
      "why: 2 of 4 replicas take part, but a quorum of 3 is needed: replicas 2 and 3 are down",
    ]);
  });

  it("can show the time until the next event, even in its short form", () => {
    const waits = { machine: { waiting: [{ client: 3, timestamp: 17 }], queued: 1 } };
    const explanation = explained(REQUEST, {
      replicas: [{}, waits, waits, { ...waits, timers: [{ timer: "view-change", dueInMs: 940 }] }],
    });
    expect(shortLines(explanation).at(-1)).to.match(
      /^next: in 940 ms: the view-change timer of replica 3 fires; .* with primary 1$/,
    );
  });

  it("has a JSON form with more details", () => {
    const { dir, protocol, refusals, replicas } = stuck();
    expect({ dir, protocol }).to.deep.equal({ dir: ".bft", protocol: "pbft" });
    expect(refusals.map(({ reason, kind }) => `${reason} ${kind}`)).to.deep.equal([
      "prepare-from-primary fault",
      "duplicate repeat",
    ]);
    expect(replicas[0]).to.deep.include({ replica: 0, phase: "pre-prepared", digest: "ab".repeat(32), view: 0 });
  });
});
