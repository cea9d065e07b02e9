import type { Effect, Input, MessageBase, Principal, ProtocolName, ReplicaId, SignedOf, UntimedReplicaEvent } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { expect } from "chai";
import { ReplicaTrace } from "../../src/trace/replica-trace.ts";
import { Folders } from "../support/folders.ts";
import { CLUSTER, textIn } from "./support.ts";

const DIGEST = "ab".repeat(32);

type AnyMessage = MessageBase & Readonly<Record<string, unknown>>;

/** Returns a message that replica `by` signed. Its id in a trace is `0202…` for replica 1, `0404…` for replica 2, and so on. */
function signed(by: number, message: AnyMessage): SignedOf<MessageBase> {
  const signature = new Uint8Array(64).fill(2 * by);
  return { kind: message.kind, signer: replica(by), message, payload: new Uint8Array(), signature, attachment: null };
}

function replica(id: number): Principal {
  return { role: "replica", id: id as ReplicaId };
}

/** The effect with which replica 1 sends a message to another replica. */
function says(to: number, message: AnyMessage): Effect<MessageBase> {
  return { kind: "send", to: to as ReplicaId, signed: signed(1, message) };
}

/** The input with which replica 0 delivers a message signed by replica `by`. */
function input(by: number, message: AnyMessage): Input<MessageBase> {
  return { kind: "message", signed: signed(by, message), via: replica(0) };
}

function heartbeat(to: number, leaderCommit: number): Effect<MessageBase> {
  return says(to, { kind: "append-entries", term: 3, prevLogIndex: 9, prevLogTerm: 3, entries: [], leaderCommit });
}

function acknowledges(to: number, index: number): Effect<MessageBase> {
  return says(to, { kind: "appended", term: 3, success: true, counts: true, index, digest: DIGEST });
}

describe("a replica's trace", () => {
  const folders = new Folders();
  after(() => folders.remove());

  /** Returns the events that a trace contains after `use`, except those that every trace has at its beginning and end. */
  async function traceOf(name: ProtocolName, use: (trace: ReplicaTrace) => void): Promise<readonly UntimedReplicaEvent[]> {
    const folder = folders.make();
    const trace = new ReplicaTrace({
      folder,
      state: `${folder}/state`,
      clusterId: CLUSTER,
      config: { self: 1 as ReplicaId, replicas: 3 },
      protocol: protocolNamed(name),
      machine: { inspect: () => ({ view: 3, lastExecuted: 0, lowWaterMark: 0, abstaining: null, retained: {} }) as never },
      traced: true,
      isLogLost: false,
      onStopped: (error) => {
        throw error;
      },
    });
    use(trace);
    await trace.close();
    return textIn(folder)
      .split("\n")
      .filter((line) => line !== "")
      .map((line) => JSON.parse(line) as UntimedReplicaEvent)
      .filter(({ kind }) => kind !== undefined && kind !== "started" && kind !== "retained");
  }

  /** Returns the statements that a Raft trace contains for these effects, such as `chosen 9 to 0`. */
  async function statementsOf(...effects: readonly Effect<MessageBase>[]): Promise<readonly string[]> {
    const events = await traceOf("raft", (trace) => effects.forEach((effect) => void trace.note(effect)));
    return events.map((event) => {
      if (event.kind !== "sent") return event.kind;
      const { to, statement } = event as { to: readonly number[]; statement: { kind: string; seq?: number; upTo?: number } };
      return `${statement.kind} ${statement.seq ?? statement.upTo} to ${to}`;
    });
  }

  it("omits repeated heartbeats and acknowledgements", async () => {
    const idle = [heartbeat(0, 9), heartbeat(2, 9), heartbeat(0, 9), heartbeat(2, 9)];
    expect(await statementsOf(...idle, heartbeat(0, 10), heartbeat(0, 10))).to.deep.equal([
      "chosen 9 to 0",
      "chosen 9 to 2",
      "chosen 10 to 0",
    ]);
    expect(
      await statementsOf(acknowledges(0, 9), acknowledges(0, 9), acknowledges(2, 9), acknowledges(0, 10), acknowledges(0, 9)),
    ).to.deep.equal(["accepted 9 to 0", "accepted 9 to 2", "accepted 10 to 0", "accepted 9 to 0"]);
  });

  it("records a vote every time it is sent", async () => {
    const vote = says(2, { kind: "vote", term: 4, granted: true });
    expect(await statementsOf(vote, vote)).to.deep.equal(["promise undefined to 2", "promise undefined to 2"]);
  });

  it("records both the signer and the sender of a received message", async () => {
    const beat = { kind: "append-entries", term: 3, prevLogIndex: 9, prevLogTerm: 3, entries: [], leaderCommit: 9 };
    const events = await traceOf("raft", (trace) => {
      for (const message of [beat, beat, { kind: "request-vote", term: 4 }]) trace.take(input(2, message));
      trace.take({ kind: "timer-fired", timer: "election" });
    });
    const of2 = { replica: 1, id: "04".repeat(8), via: "replica 0", signer: "replica 2", timestamp: null };
    expect(events.map(({ at: _, ...event }: UntimedReplicaEvent & { at?: number }) => event)).to.deep.equal([
      { kind: "took", ...of2, message: "chosen", view: 3, seq: 9 },
      { kind: "took", ...of2, message: "candidate", view: 4, seq: null },
      { kind: "timer-fired", replica: 1, timer: "election" },
    ]);
  });

  it("omits PBFT's frequent status messages", async () => {
    const status = { kind: "status", view: 0, inView: true, lastExecuted: 0, stableSeq: 0 };
    const events = await traceOf("pbft", (trace) => {
      trace.take(input(2, status));
      trace.note(says(2, status));
      trace.note({ kind: "dropped", from: replica(2), message: "status", reason: "duplicate" });
      trace.take({ kind: "timer-fired", timer: "status" });
    });
    expect(events).to.deep.equal([]);
  });

  it("records the id of a dropped message if the id is known", async () => {
    const prepare = { kind: "prepare", view: 0, seq: 5, digest: DIGEST };
    const events = await traceOf("pbft", (trace) => {
      trace.take(input(2, prepare));
      trace.note({ kind: "dropped", from: replica(2), message: "prepare", reason: "conflicting-vote" });
      // The machine is handling another message, so the id of this one is unknown.
      trace.note({ kind: "dropped", from: replica(3), message: "prepare", reason: "conflicting-vote" });
      trace.droppedUnverified(replica(3), "commit", "already-committed", new Uint8Array(64).fill(6), replica(2));
    });
    expect(events.filter(({ kind }) => kind === "dropped").map((event) => ("id" in event ? event.id : ""))).to.deep.equal([
      "04".repeat(8),
      null,
      "06".repeat(8),
    ]);
    expect(events.findLast(({ kind }) => kind === "dropped")).to.include({ via: "replica 2", isUnread: true });
  });

  it("records a limited number of rejected messages and connections for each peer", async () => {
    const events = await traceOf("pbft", (trace) => {
      for (let count = 0; count < 10_000; count++) trace.refused(replica(3), "signature-invalid");
      trace.refused(replica(2), "signature-invalid");
      trace.refused(null, "handshake-failed");
    });
    const peers = events.map((event) => (event.kind === "refused" ? event.peer : ""));
    expect(peers.filter((peer) => peer === "replica 3").length)
      .to.be.at.least(1)
      .and.at.most(1_000);
    expect(peers.slice(-2)).to.deep.equal(["replica 2", null]);
  });

  it("records the start and end of a link fault", async () => {
    const events = await traceOf("pbft", (trace) => {
      trace.linkFault([0, 2], { fault: "cut", drops: ["*"] });
      trace.linkFault([0, 2], { fault: null });
    });
    expect(events.map((event) => event.kind === "link-fault" && event.fault)).to.deep.equal(["cut", null]);
    expect(events.map((event) => event.kind === "link-fault" && event.drops)).to.deep.equal([["*"], undefined]);
  });
});
