import { RecoveryError } from "@bft/core";
import { expect } from "chai";
import type { Message } from "../../src/runtime/one-file/interface.ts";
import { recordCodec } from "../../src/runtime/one-file/replica/messages.ts";
import { batchNamed } from "../support/forge.ts";
import { certified, OneFileReplica, replicaWith, vote } from "../support/hosted.ts";

type List = readonly unknown[];

/** A replica whose rules change a remembered list as the test says. */
function withList(seq: number | null = null) {
  let change = (list: List) => list;
  let count = 0;
  let memory = { list: [] as List };
  const { name, hosted: first } = replicaWith(
    (replica) => {
      const initial = { list: [] as List };
      const my = seq === null ? replica.remember(initial) : replica.rememberEach(initial)(seq);
      memory = my;
      return {
        onMessage(message: Message) {
          if (message.kind === "change") my.list = change(my.list);
          if (message.kind === "decided") replica.execute(message["batch"], message);
        },
      };
    },
    seq === null ? {} : { window: true, phases: ["propose", "vote"] },
  );
  let hosted = first;
  const self = {
    change(how: typeof change) {
      change = how;
      hosted.hear([0, { kind: "change", count: count++ }]);
    },
    append(items: number) {
      for (let i = 0; i < items; i++) self.change((list) => [...list, { item: 1_000 + count }]);
    },
    takeCheckpoint() {
      for (let i = 1; i <= 8; i++) hosted.hear([0, { kind: "decided", batch: batchNamed("a", i) }]);
      hosted.agree(hosted.machine.said("checkpoint")[0] as never, 0, 1);
      expect(hosted.machine.state?.seq).to.equal(8);
    },
    restart(saved: Partial<Pick<typeof hosted.machine, "state" | "records">> = {}) {
      const { state, records } = hosted.machine;
      hosted = new OneFileReplica(name, 3, { state, records, lost: false, ...saved });
    },
    list: () => memory.list,
    records: () => hosted.machine.records,
  };
  return self;
}

function expectSameAfterRestart(replica: ReturnType<typeof withList>, length: number, saved = {}): void {
  const list = replica.list();
  replica.restart(saved);
  expect(replica.list()).to.deep.equal(list).and.have.length(length).and.be.frozen;
}

describe("a remembered list", () => {
  it("takes no more bytes in the log for its 400th item than for its 200th", () => {
    const replica = withList();
    replica.append(400);
    expect(replica.records()[399]?.length).to.be.at.most(replica.records()[199]?.length ?? 0);
    expectSameAfterRestart(replica, 400);
  });

  it("is written in records that earlier releases read, as long as it is short", () => {
    const replica = withList();
    replica.append(17);
    expect(replica.records().map(recordCodec.kindOf)).to.deep.equal([...Array(16).fill("step"), "appending-step"]);
  });

  const changes: Readonly<Record<string, readonly [(list: List) => List, number]>> = {
    "it has lost its first item": [(list) => [...list.slice(1), "a", "b"], 21],
    "it has lost its last item": [(list) => list.slice(0, -1), 19],
    "an item was replaced": [(list) => [...list.with(19, "a"), "b"], 21],
    "it was copied": [(list) => [...list], 20],
    "it got a list as an item": [(list) => [...list, ["a", "b"]], 21],
    "it got a batch and a certificate": [(list) => [...list, batchNamed("b", 1), certified("qc", vote)], 22],
  };
  for (const [what, [change, length]] of Object.entries(changes))
    it(`survives a restart after ${what}, and can grow again`, () => {
      const replica = withList();
      replica.append(20);
      replica.change(change);
      expectSameAfterRestart(replica, length);
      replica.append(2);
      expectSameAfterRestart(replica, length + 2);
    });

  it("survives a checkpoint, also if a crash has left the earlier records in the log", () => {
    const replica = withList();
    replica.append(20);
    const earlier = replica.records();
    replica.takeCheckpoint();
    replica.append(3);
    expectSameAfterRestart(replica, 23);
    expectSameAfterRestart(replica, 23, { records: [...earlier, ...replica.records()] });
  });

  it("of a number that a checkpoint has passed is written whole, because the log has lost its earlier items", () => {
    const replica = withList(8);
    replica.append(20);
    replica.takeCheckpoint();
    replica.append(2);
    expect(replica.records().slice(-2).map(recordCodec.kindOf)).to.deep.equal(["step", "step"]);
    expect(() => replica.restart()).to.not.throw();
  });

  it("is refused if the log lacks one of its items", () => {
    const replica = withList();
    replica.append(20);
    const records = replica.records().toSpliced(17, 1);
    expect(() => replica.restart({ records })).to.throw(RecoveryError, 'it lacks the first 18 items of the list "list"');
  });
});
