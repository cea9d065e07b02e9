import type { ClientId, SeqNum, SessionId, Timestamp } from "@bft/core";
import { expect } from "chai";
import * as fc from "fast-check";
import { ReplicatedState } from "../src/runtime/replication/replicated-state.ts";
import { ports } from "./support/forge.ts";

const WINDOW = 3;

/** An executed request and what the replica does afterwards, which must not change its state. */
const step = fc.record({
  client: fc.nat(1),
  timestamp: fc.integer({ min: 1, max: 12 }),
  waitsFor: fc.integer({ min: 0, max: 12 }),
  session: fc.nat(1),
  /** Whether the program has asked for the last timestamp before its session. */
  informed: fc.boolean(),
  inOrder: fc.boolean(),
  after: fc.constantFrom("nothing", "digest", "snapshot", "restart"),
});

describe("the replicated state", () => {
  it("snapshots and restarts don't change the state", async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 40 }), (steps) => {
        const plain = new ReplicatedState(WINDOW);
        let busy = new ReplicatedState(WINDOW);
        for (const [index, { client, timestamp, waitsFor, session, informed, inOrder, after }] of steps.entries()) {
          const last = plain.clients.last(client as ClientId);
          expect(busy.clients.last(client as ClientId)).to.deep.equal(last);
          const request = requestIn(session, informed ? last.timestamp : 0, timestamp, {
            client,
            waitsFor,
            previous: inOrder ? Math.max(0, timestamp - 1) : null,
          });
          const executes = ({ clients }: ReplicatedState) => !clients.isPast(request) && !clients.isAhead(request);
          expect(executes(busy)).to.equal(executes(plain));
          expect(busy.clients.cached(request)).to.deep.equal(plain.clients.cached(request));
          if (executes(plain)) {
            const reply = { timestamp: request.timestamp, seq: index as SeqNum, results: [{ ok: true, value: `${index}` }] };
            for (const { clients } of [plain, busy]) clients.record(request, reply);
          }
          if (after === "digest") busy.digest(ports.hash);
          if (after === "snapshot") busy.snapshot();
          if (after === "restart") busy = restarted(busy);
        }
        expect(busy.digest(ports.hash)).to.equal(plain.digest(ports.hash));
      }),
      { numRuns: 500 },
    );
  });

  it("restoring a snapshot removes the records of requests executed after that snapshot", () => {
    const state = new ReplicatedState(WINDOW);
    const request = requestIn(0, 0, 1);
    const before = state.snapshot();
    state.clients.record(request, { timestamp: request.timestamp, seq: 1 as SeqNum, results: [] });
    state.restore(before);
    expect(state.clients.isPast(request)).to.equal(false);
    expect(state.snapshot()).to.equal(before);
  });
});

/** Returns a request in `session`. Its timestamp lies `number` places after the last one that its program knows. */
function requestIn(
  session: number,
  after: number,
  number: number,
  { client = 0, waitsFor = 0, previous = null as number | null } = {},
) {
  const timestamp = after + number;
  return {
    client: client as ClientId,
    session: session as SessionId,
    after: after as Timestamp,
    timestamp: timestamp as Timestamp,
    previous: previous as Timestamp | null,
    oldest: Math.min(after + waitsFor, timestamp) as Timestamp,
  };
}

function restarted(state: ReplicatedState): ReplicatedState {
  const other = new ReplicatedState(WINDOW);
  other.restore(state.snapshot());
  return other;
}
