import { NAMES_SHOWN } from "@bft/core";
import { expect } from "chai";
import {
  batchNamed,
  batchOf,
  certificateOf,
  checkpointOf,
  commitOf,
  digestOf,
  prePrepareOf,
  prepareOf,
  requestOf,
  slotOf,
  viewChangeOf,
} from "../support/forge.ts";
import { Lone } from "../support/lone.ts";

const batch = batchNamed("a");

describe("the inspected state of a PBFT replica", () => {
  it("a slot lists matching and conflicting votes separately", () => {
    const lone = new Lone(1);
    lone.deliver(prePrepareOf(0, 1, batch), prepareOf(2, 0, 1, batch.digest));
    lone.deliver(prepareOf(3, 0, 1, digestOf("b")), commitOf(3, 0, 1, digestOf("b")), commitOf(2, 0, 1, batch.digest));
    const [slot] = lone.replica.inspect().slots;
    expect(slot).to.deep.include({ seq: 1, contains: [{ client: 0, timestamp: 1 }], contrary: [3] });
    expect(slot).to.deep.include({ prepares: [0, 1, 2], prepared: true, commits: [1, 2], committed: false });
  });

  it("a committed slot keeps its votes after a view change (§4.4)", () => {
    const lone = new Lone(1);
    lone.deliver(...slotOf(0, 1, batch, 1));
    const before = lone.replica.inspect().slots;
    expect(before[0]).to.deep.include({ view: 0, prepares: [0, 1, 2], commits: [1, 0, 2], committed: true });
    expect(lone.restarted().replica.inspect().slots, "after a restart in the same view").to.deep.equal(before);
    const certificate = certificateOf(0, 1, batch.digest);
    const changes = [0, 2, 3].map((id) => viewChangeOf(id, 2, { prepared: [certificate] }));
    lone.deliver(...changes.slice(1));
    expect(lone.replica.inspect().slots, "while the view changes").to.deep.equal(before);
    lone.enter(2, [[1, batch.digest]], changes);
    lone.deliver(prepareOf(3, 2, 1, batch.digest));
    expect(
      lone.said("commit").map(({ view }) => view),
      "the replica votes again",
    ).to.deep.equal([0, 2]);
    expect(lone.replica.inspect().slots, "in the new view").to.deep.equal(before);
    expect(lone.restarted().replica.inspect().slots, "after a restart").to.deep.equal(before);
  });

  it("no vote counts as conflicting before the pre-prepare arrives", () => {
    const lone = new Lone(1);
    lone.deliver(prepareOf(2, 0, 1, batch.digest), prepareOf(3, 0, 1, digestOf("b")));
    expect(lone.replica.inspect().slots[0]).to.deep.include({ digest: null, contains: [], contrary: [] });
  });

  it("the state lists only the oldest waiting requests", () => {
    const lone = new Lone(1, { clientWindow: 2 * NAMES_SHOWN });
    for (let timestamp = 1; timestamp <= NAMES_SHOWN + 1; timestamp++) lone.deliver(requestOf("set x 1", 0, timestamp));
    const { queued, waiting } = lone.replica.inspect();
    expect(queued).to.equal(NAMES_SHOWN + 1);
    expect(waiting).to.have.lengthOf(NAMES_SHOWN);
    expect(waiting[0]).to.deep.equal({ client: 0, timestamp: 1 });
  });

  it("the state lists only some of the requests in a large batch", () => {
    const requests = Array.from({ length: NAMES_SHOWN + 8 }, (_, index) => requestOf("set x 1", 0, index + 1));
    const lone = new Lone(1, { clientWindow: 2 * NAMES_SHOWN, batchOperationsMax: 2 * NAMES_SHOWN });
    lone.deliver(prePrepareOf(0, 1, batchOf(...requests)));
    const [slot] = lone.replica.inspect().slots;
    expect(slot?.requests).to.equal(NAMES_SHOWN + 8);
    expect(slot?.contains).to.have.lengthOf(NAMES_SHOWN);
  });

  it("the state lists the view that each replica wants to enter (§4.4)", () => {
    const lone = new Lone(1);
    lone.deliver(viewChangeOf(2, 3));
    expect(lone.replica.inspect().wants).to.deep.equal([{ replica: 2, view: 3 }]);
  });

  it("the state lists the votes for checkpoints that are not yet stable (§4.3)", () => {
    const lone = new Lone(1, { checkpointInterval: 2 });
    lone.deliver(checkpointOf(2, 4, digestOf("state")), checkpointOf(3, 2, digestOf("state")), checkpointOf(0, 4, digestOf("x")));
    const { checkpointVotes } = lone.replica.inspect();
    expect(checkpointVotes).to.deep.equal([
      { seq: 2, replicas: [3] },
      { seq: 4, replicas: [0, 2] },
    ]);
  });
});
