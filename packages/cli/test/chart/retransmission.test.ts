import type { TraceEvent } from "@bft/core";
import { buildChart } from "@bft/observe/chart/build";
import { expect } from "chai";

const REQUEST = { id: "r", signer: "client 0", message: "request", view: null, seq: null, timestamp: 7 } as const;

function took(at: number, replica: number, via: string): TraceEvent {
  return { at, kind: "took", replica, via, ...REQUEST };
}

function relayed(at: number, replica: number, to: readonly number[]): TraceEvent {
  return { at, kind: "relayed", replica, id: "r", to, signer: "client 0", message: "request" };
}

function known(at: number, replica: number): TraceEvent {
  return { at, kind: "dropped", replica, id: "r", from: "client 0", message: "request", reason: "request-known" };
}

const EXECUTED: TraceEvent = {
  at: 900,
  kind: "executed",
  replica: 1,
  seq: 1,
  view: 0,
  digest: "d",
  requests: [{ client: 0, timestamp: 7, operations: ["set x 1"], results: [] }],
} as unknown as TraceEvent;

/** Lists the messages in the chart of sequence number 1 as `from > to: fate`. */
function messagesOf(events: readonly TraceEvent[]) {
  const invoked: TraceEvent = { at: 0, kind: "invoked", client: 0, timestamp: 7, operations: ["set x 1"], readOnly: false };
  const all = [invoked, ...events, EXECUTED];
  const result = buildChart({ protocol: "pbft", replicas: 4, faults: 1 }, { kind: "seq", seq: 1 }, (observe) =>
    all.forEach(observe),
  );
  if (!result.ok) throw new Error("there is no chart");
  const { lanes, messages, marks, notes } = result.chart;
  const fates = messages.map(({ from, to, fate }) => `${lanes[from]?.name} > ${lanes[to]?.name}: ${fate}`);
  return { fates, notes, messages, marks, lanes };
}

describe("the chart of a retransmitted message", () => {
  it("shows one copy per link, and counts the rest", () => {
    const { fates, notes } = messagesOf([
      took(1, 2, "client 0"),
      relayed(2, 2, [0]),
      took(501, 2, "client 0"),
      relayed(502, 2, [0]),
      took(503, 0, "replica 2"),
      took(504, 0, "replica 2"),
    ]);
    expect(fates).to.have.members(["client 0 > replica 2: taken", "replica 2 > replica 0: taken"]);
    expect(notes.join()).to.match(/^1 repeated message is not drawn\./);
  });

  it("shows the copy that a cut has stopped as lost, and the one that arrives below the repair", () => {
    const link = (at: number, fault: string | null): TraceEvent => ({ at, kind: "link-fault", replica: 2, towards: [0], fault });
    const { fates, messages } = messagesOf([
      link(0, "cut"),
      took(1, 2, "client 0"),
      relayed(2, 2, [0]),
      relayed(300, 2, [0]),
      link(400, null),
      relayed(502, 2, [0]),
      took(503, 0, "replica 2"),
    ]);
    expect(fates.slice(1)).to.deep.equal(["replica 2 > replica 0: lost", "replica 2 > replica 0: taken"]);
    expect(messages[2]?.sentRow).to.be.above((messages[1]?.sentRow ?? 0) + 1);
  });

  it("shows no arrival at a replica while it is down, even if the link keeps the message until the restart", () => {
    const { fates, messages } = messagesOf([
      took(1, 2, "client 0"),
      { at: 2, kind: "crashed", replica: 0 },
      relayed(3, 2, [0]),
      { at: 400, kind: "started", replica: 0, view: 0, lastExecuted: 0, lowWaterMark: 0, abstaining: false },
      took(401, 0, "replica 2"),
    ]);
    expect(fates.slice(1)).to.deep.equal(["replica 2 > replica 0: lost", "replica 2 > replica 0: taken"]);
    expect(messages[2]?.sentRow).to.be.above(messages[1]?.sentRow ?? 0);
  });

  it("treats a link that drops everything like a cut one", () => {
    const link = (at: number, fault: string | null): TraceEvent => ({ at, kind: "link-fault", replica: 2, towards: [0], fault });
    const events = [took(1, 2, "client 0"), relayed(2, 2, [0]), link(400, null), relayed(502, 2, [0]), took(503, 0, "replica 2")];
    const { fates } = messagesOf([link(0, "delayMs 5, drop 1"), ...events]);
    expect(fates.slice(1)).to.deep.equal(["replica 2 > replica 0: lost", "replica 2 > replica 0: taken"]);
  });

  it("shows a message as lost if its link drops that kind, and leaves the fate of other kinds open", () => {
    const fault = { fault: "drop 1 of request,commit", drops: ["request", "commit"] };
    const vote = (at: number, kind: "prepare" | "commit"): TraceEvent => {
      return { at, kind: "sent", replica: 2, id: kind, to: [0, 1], statement: { kind, view: 0, seq: 1, digest: "d" } };
    };
    const { messages, marks, lanes } = messagesOf([
      { at: 0, kind: "link-fault", replica: 2, towards: [0], ...fault },
      took(1, 2, "client 0"),
      relayed(2, 2, [0]),
      vote(3, "prepare"),
      vote(4, "commit"),
    ]);
    expect(messages.map(({ phase, to, fate }) => `${phase} to ${lanes[to]?.id}: ${fate}`)).to.have.members([
      "request to 2: taken",
      "request to 0: lost",
      "prepare to 0: unknown",
      "prepare to 1: unknown",
      "commit to 0: lost",
      "commit to 1: unknown",
    ]);
    expect(marks.find(({ kind }) => kind === "link")?.text).to.contain("request and commit messages 100% dropped");
  });

  it("does not call a message too late because a later copy was", () => {
    const { fates } = messagesOf([
      took(1, 2, "client 0"),
      relayed(2, 2, [0]),
      took(3, 0, "replica 2"),
      relayed(502, 2, [0]),
      known(503, 0),
    ]);
    expect(fates).to.include("replica 2 > replica 0: taken");
  });

  it("does not blame the drop of a duplicate on a copy that the replica has acted on", () => {
    const statement = { kind: "prepare", view: 0, seq: 1, digest: "d" } as const;
    const sent: TraceEvent = { at: 4, kind: "sent", replica: 0, id: "p", to: [1], statement };
    const { fates } = messagesOf([took(1, 2, "client 0"), relayed(2, 2, [0]), took(3, 0, "replica 2"), sent, known(5, 0)]);
    expect(fates).to.include("replica 2 > replica 0: taken");
  });

  it("treats a copy for another replica as a separate message", () => {
    const { fates, messages } = messagesOf([
      took(1, 2, "client 0"),
      relayed(2, 2, [0]),
      took(501, 2, "client 0"),
      relayed(502, 2, [1]),
      took(503, 1, "replica 2"),
    ]);
    expect(fates).to.have.members([
      "client 0 > replica 2: taken",
      "replica 2 > replica 0: unknown",
      "replica 2 > replica 1: taken",
    ]);
    for (const { sentRow, arrivedRow } of messages) if (arrivedRow !== null) expect(arrivedRow).to.be.above(sentRow);
  });

  it("treats a copy from another sender as a separate message", () => {
    const { fates } = messagesOf([
      took(1, 1, "client 0"),
      took(2, 2, "client 0"),
      relayed(3, 2, [1]),
      took(501, 1, "client 0"),
      known(502, 1),
      took(503, 1, "replica 2"),
    ]);
    expect(fates).to.have.members(["client 0 > replica 1: taken", "client 0 > replica 2: taken", "replica 2 > replica 1: taken"]);
  });

  it("distinguishes dropped copies from accepted ones", () => {
    const { fates } = messagesOf([took(1, 1, "client 0"), took(2, 2, "client 0"), relayed(3, 2, [1]), known(4, 1)]);
    expect(fates).to.include("replica 2 > replica 1: dropped");
    const later = messagesOf([
      took(1, 1, "client 0"),
      took(2, 2, "client 0"),
      relayed(3, 2, [1]),
      known(4, 1),
      took(5, 1, "replica 2"),
    ]);
    expect(later.fates, "this copy was taken, so the drop belongs to another one").to.include("replica 2 > replica 1: taken");
  });
});
