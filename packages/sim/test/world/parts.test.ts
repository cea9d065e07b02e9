import { Random } from "@bft/basics/random";
import { changesFor, changesToSave, type Digest, Identity, type ReplicaId, replicaPrincipal, type SeqNum } from "@bft/core";
import { expect } from "chai";
import { simPorts } from "../../../lies/src/base/keys.ts";
import { type Network, networkOf } from "../../src/world/network.ts";
import { Scheduler, timersOf } from "../../src/world/scheduler.ts";
import { SimDisk, SimLog } from "../../src/world/sim-disk.ts";
import { WHOLE } from "../support/network.ts";

const record = (n: number) => new Uint8Array([n]);

describe("the virtual-time scheduler", () => {
  it("runs events in chronological order, and breaks ties by scheduling order", () => {
    const scheduler = new Scheduler();
    const random = new Random(7);
    const asked = Array.from({ length: 500 }, (_, order) => ({ due: random.below(40), order }));
    const done: { readonly due: number; readonly order: number }[] = [];
    for (const each of asked)
      scheduler.at(each.due, () => {
        expect(scheduler.now).to.equal(each.due);
        done.push(each);
      });
    while (scheduler.step()) {}
    expect(done).to.deep.equal([...asked].sort((a, b) => a.due - b.due || a.order - b.order));
  });

  it("immediately runs an event that is scheduled for the past", () => {
    const scheduler = new Scheduler();
    const seen: number[] = [];
    scheduler.at(10, () => scheduler.at(3, () => seen.push(scheduler.now)));
    while (scheduler.step()) {}
    expect(seen).to.deep.equal([10]);
  });

  it("fires a restarted timer only once and never fires a cancelled timer", () => {
    const scheduler = new Scheduler();
    const fired: [string, number][] = [];
    const timers = timersOf(scheduler, 2, (name) => fired.push([name, scheduler.now]));
    timers.start("a", 100);
    timers.start("b", 100);
    timers.start("c", 100);
    scheduler.at(20, () => timers.start("a", 100));
    scheduler.at(30, () => timers.cancel("b"));
    while (scheduler.step()) {}
    expect(fired).to.deep.equal([
      ["c", 50],
      ["a", 70],
    ]);
  });
});

describe("the log on a simulated disk", () => {
  const append = (log: SimLog, sync: boolean, ...records: number[]) =>
    log.carryOut({ kind: "append", records: records.map(record), sync });
  const numbers = (log: SimLog) => [...log.content().records].map(([n]) => n);

  it("loses only the newest records that were not synced in a power cut", () => {
    const written = (torn: number) => {
      const log = new SimLog();
      append(log, true, 1, 2);
      append(log, false, 3, 4);
      log.failPower(torn);
      return numbers(log);
    };
    expect(written(1)).to.deep.equal([1, 2, 3]);
    expect(written(9)).to.deep.equal([1, 2]);
  });

  it("also loses such records of an earlier segment", () => {
    const log = new SimLog();
    append(log, false, 1, 2);
    log.carryOut({ kind: "begin-segment", seq: 8 as SeqNum, records: [record(3)] });
    log.failPower(1);
    expect(numbers(log)).to.deep.equal([1, 3]);
  });

  it("never loses a record that a restarted replica has read", () => {
    const log = new SimLog();
    append(log, false, 1, 2);
    log.sync();
    log.failPower(9);
    expect(numbers(log)).to.deep.equal([1, 2]);
  });

  it("has a whole state and all later records, whenever a crash interrupts the changes of a checkpoint", () => {
    for (const isFetched of [false, true]) {
      const saved = {
        kind: "checkpoint-stable",
        seq: 8 as SeqNum,
        stateDigest: "" as Digest,
        state: null,
        records: [record(2)],
        isFetched,
      } as const;
      const entries = [
        { kind: "persist", record: record(1), sync: true },
        saved,
        { kind: "persist", record: record(3), sync: true },
      ] as const;
      const changes = [...changesFor(entries), ...changesToSave(saved)];
      const found = changes.map((_, count) => {
        const log = new SimLog();
        for (const change of changes.slice(0, count + 1)) log.carryOut(change);
        const { state } = log.content();
        return `${state?.seq ?? "no state"}: ${numbers(log)}`;
      });
      const ends = isFetched ? ["no state: 1", "8: 2,3", "8: 2,3", "8: 2,3"] : ["no state: 1,2,3"];
      expect(found).to.deep.equal(["no state: 1", ...ends, "8: 2,3", "8: 2,3"]);
    }
  });
});

describe("a replica without its record", () => {
  it("starts even if its earlier log does not follow the state with which it is replayed", () => {
    const disk = new SimDisk(false);
    disk.keyFiles.add("key");
    disk.carryOut({ kind: "create-log", name: "log-first-1" });
    disk.lose("record");
    disk.replayWith = () => {
      throw new RangeError("checkpointInterval is too small for the log of this replica");
    };
    const decision = new Identity(disk, false).enter({ id: "second", earlier: ["first"], key: "key" });
    expect(decision.role === "member" && decision.record.logs).to.deep.equal([
      { cluster: "second", name: "log-second-1", lost: true },
    ]);
  });
});

describe("a simulated network", () => {
  /**
   * Sends the numbers 0 to count-1 from process 0 to process 1, one per millisecond, and returns them in the order of their
   * arrival.
   */
  function arrivals(plan: Partial<typeof WHOLE>, count = 300, meddle: (network: Network) => void = () => {}) {
    const scheduler = new Scheduler();
    const network = networkOf(3, 3, { ...WHOLE, ...plan }, scheduler);
    const arrived: { readonly n: number; readonly at: number }[] = [];
    meddle(network);
    for (let n = 0; n < count; n++)
      scheduler.at(n, () => network.send(0, 1, "commit", () => arrived.push({ n, at: scheduler.now })));
    while (scheduler.step()) {}
    return { arrived, network, scheduler };
  }
  const inOrder = (arrived: readonly { readonly n: number }[]) => arrived.every(({ n }, i) => n >= (arrived[i - 1]?.n ?? 0));

  it("without faults, delivers each message once and in order", () => {
    const { arrived } = arrivals({});
    expect(arrived.map(({ n }) => n)).to.deep.equal(Array.from({ length: 300 }, (_, n) => n));
    for (const { n, at } of arrived) expect(at - n).to.be.within(1, 5);
  });

  it("loses and duplicates messages with the given probabilities", () => {
    expect(arrivals({ drop: 0.3 }, 2000).arrived.length).to.be.within(1250, 1550);
    expect(arrivals({ duplicate: 0.3 }, 2000).arrived.length).to.be.within(2450, 2750);
  });

  it("preserves the order of messages unless the plan allows reordering", () => {
    expect(inOrder(arrivals({ delayMsMax: 50 }).arrived)).to.equal(true);
    expect(inOrder(arrivals({ delayMsMax: 50, reorder: true }).arrived)).to.equal(false);
  });

  it("can block one direction of a link and leave the other open", () => {
    const scheduler = new Scheduler();
    const network = networkOf(3, 3, WHOLE, scheduler);
    network.cut([0], [1, 2]);
    let arrived = 0;
    expect(network.send(0, 1, "commit", () => arrived++)).to.equal("the link is cut");
    expect(
      network.send(1, 0, "commit", () => arrived++),
      "its time of arrival",
    ).to.be.a("number");
    network.healLinks();
    expect(network.send(0, 1, "commit", () => arrived++)).to.be.a("number");
    while (scheduler.step()) {}
    expect(arrived).to.equal(2);
  });

  it("holds back all messages on a clogged link until the link is unclogged", () => {
    const scheduler = new Scheduler();
    const network = networkOf(3, 3, WHOLE, scheduler);
    const arrived: number[] = [];
    network.clog([0], [1]);
    for (const n of [1, 2, 3]) network.send(0, 1, "commit", () => arrived.push(n));
    while (scheduler.step()) {}
    expect(arrived).to.deep.equal([]);
    network.healLinks();
    while (scheduler.step()) {}
    expect(arrived).to.deep.equal([1, 2, 3]);
  });

  it("makes independent random choices for each link", () => {
    const alone = arrivals({ drop: 0.5, delayMsMax: 40 }).arrived;
    const beside = arrivals({ drop: 0.5, delayMsMax: 40 }, 300, (network) => {
      for (let i = 0; i < 100; i++) network.send(2, 1, "commit", () => {});
    }).arrived;
    expect(beside).to.deep.equal(alone);
  });
});

describe("the signature check in the simulated world", () => {
  const [zero, one] = [0, 1].map((id) => replicaPrincipal(id as ReplicaId)) as [
    ReturnType<typeof replicaPrincipal>,
    ReturnType<typeof replicaPrincipal>,
  ];
  const ports = simPorts(zero);
  const payload = new Uint8Array([1, 2, 3, 4]);
  const signature = ports.sign(payload);

  it("accepts a valid signature", () => {
    expect(ports.verify(zero, payload, signature)).to.equal(true);
    expect(simPorts(one).verify(zero, payload, signature)).to.equal(true);
  });

  const wrong: readonly [string, boolean][] = [
    ["the wrong signer", ports.verify(one, payload, signature)],
    ["a different payload", ports.verify(zero, new Uint8Array([1, 2, 3, 5]), signature)],
    ["a longer payload", ports.verify(zero, new Uint8Array([1, 2, 3, 4, 0]), signature)],
    ["a truncated signature", ports.verify(zero, payload, signature.subarray(0, 63))],
    [
      "an altered signature",
      ports.verify(
        zero,
        payload,
        signature.map((byte, i) => (i === 60 ? byte ^ 1 : byte)),
      ),
    ],
    ["an all-zero signature", ports.verify(zero, payload, new Uint8Array(64))],
  ];
  for (const [name, verdict] of wrong) it(`rejects ${name}`, () => expect(verdict).to.equal(false));
});
