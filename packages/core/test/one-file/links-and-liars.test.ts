import { type AnyBlock, Dag, type Digest, faultyStake, NOTHING_SAVED, range, without } from "@bft/core";
import { expect } from "chai";
import type { LinkMessage } from "../../src/runtime/one-file/links/messages.ts";
import { Drawn, FULL, give, madeBy, passedOn, verdictsOf } from "../support/dag.ts";
import { batchNamed, batchOf, requestOf } from "../support/forge.ts";
import { OneFileReplica, reasonsIn, signedBy } from "../support/hosted.ts";
import { joinBy } from "../support/joins.ts";
import { effectsIn, messagesIn } from "../support/lone-replica.ts";

const drawn = (rounds = 0) => new Drawn("mysticeti", Array<string>(rounds).fill(FULL));
const rival = (name: number) => drawn().block(0, 1, [], batchNamed(`${name}`));
const question = (...blocks: AnyBlock[]) => signedBy(2, { kind: "fetch-blocks", ids: blocks.map(({ id }) => id as Digest) });
const oneOfSeven = (self: number) =>
  new OneFileReplica("mysticeti", self, { ...NOTHING_SAVED, lost: true }, { replicas: 7, faults: 2 }).machine;

describe("what liars can't do with links", () => {
  it("make a second vertex from one certificate, by changing the order of its fields", () => {
    const dag = new Drawn("bullshark", [FULL, FULL, FULL, FULL, FULL]);
    const anchor = dag.at(2, 1);
    const { kind, round, header, acks } = anchor.message;
    for (const message of [
      { kind, acks, header, round },
      { kind, round, header: { id: header.id, ...header }, acks },
    ]) {
      const deceived = dag.observer(dag.blocks.map((block) => (block === anchor ? { ...anchor, message } : block)));
      deceived.deliver(passedOn(0, anchor));
      expect(verdictsOf(deceived)).to.equal("2 committed, 4 committed");
    }
  });

  it("give one correct replica more rivals than another one takes from it, even as a pair", () => {
    const [first, second] = [oneOfSeven(3), oneOfSeven(2)];
    for (const [index, victim] of [first, second].entries()) {
      const rivals = range(10, 10 * index).map(rival);
      give(victim, ...rivals);
      victim.deliver(...rivals.map((block) => passedOn(1, block)));
    }
    const answers = messagesIn(first.restarted().deliver(question(...range(10).map(rival))), "fetched-block") as LinkMessage[];
    const effects = second.deliver(...answers.map((each) => signedBy(3, each)));
    expect([reasonsIn(effects), effectsIn(effects, "block-added").length]).to.deep.equal([[], 2]);
  });

  it("fill the room for rivals, so that a replica refuses one that it needs", () => {
    const stakes = [1, 1_000, 1_000, 1_000, 1, 1, 1, 1, 1];
    const config = { replicas: stakes.length, faults: faultyStake(stakes), stakes };
    const { machine } = new OneFileReplica("mysticeti", 3, { ...NOTHING_SAVED, lost: true }, config);
    const routesOf = (ids: number[]): number[][] => [
      [],
      ...ids.flatMap((id) => routesOf(without(ids, id)).map((rest) => [id, ...rest])),
    ];
    const room = 2 * stakes.length;
    const flood = routesOf([4, 5, 6, 7, 8])
      .slice(0, room)
      .map((route, nth) => passedOn(4 + (nth % 5), rival(nth), route));
    expect(effectsIn(machine.deliver(...flood), "block-added")).to.have.length(room);

    const needed = passedOn(1, rival(room));
    expect(reasonsIn(machine.deliver(needed)), "nothing waits").to.deep.equal(["surplus-block"]);
    give(machine, drawn().block(1, 1, [], batchNamed("work")));
    for (const _ of range(2)) machine.fire("status");
    const more = [8, 7, 6].map((signer) => passedOn(8, rival(room + signer), [signer]));
    expect(reasonsIn(machine.deliver(...more)), "a small liar adds one").to.deep.equal(["surplus-block", "surplus-block"]);
    expect(effectsIn(machine.deliver(needed), "block-added")).to.have.length(1);
  });

  for (const protocol of ["mysticeti", "bullshark"] as const)
    it(`make an idle replica of ${protocol} race through empty rounds`, () => {
      const dag = new Drawn(protocol, Array(28).fill("012 012 012 -"));
      const after = (batch: ReturnType<typeof batchOf>) => {
        const { machine } = new OneFileReplica(protocol, 3);
        give(
          machine,
          ...dag.blocks,
          dag.block(
            0,
            29,
            range(3).map((from) => dag.at(28, from).link),
            batch,
          ),
        );
        return machine;
      };
      const hasFollowed = (machine: ReturnType<typeof after>) => madeBy(machine).some(({ round }) => round === 29);
      expect(hasFollowed(after(batchNamed("work")))).to.equal(true);
      for (const batch of [batchOf(), batchOf(joinBy(0, 6))]) {
        const idle = after(batch);
        expect(hasFollowed(idle)).to.equal(false);
        idle.fire("pace");
        expect(hasFollowed(idle)).to.equal(true);
      }
    });

  it("forge, shorten, reuse or prolong a route", () => {
    const { message } = passedOn(1, rival(0), [4, 5]);
    const routes = [
      message.route.map((hop) => ({ ...hop, signer: hop.signer + 1 })),
      message.route.slice(1),
      passedOn(1, rival(1), [4]).message.route,
      ...[[0], [1, 1], [7], [4, 5, 1]].map((signers) => passedOn(1, rival(0), signers).message.route),
    ];
    const reasonsFor = (route: typeof message.route) => reasonsIn(oneOfSeven(2).deliver(signedBy(1, { ...message, route })));
    expect(routes.map(reasonsFor)).to.deep.equal(routes.map(() => ["malformed"]));
    expect(reasonsFor(message.route)).to.deep.equal([]);
  });

  it("get a route signed for a block that a power failure could erase", () => {
    const effects = drawn()
      .observer([rival(0)])
      .deliver(question(rival(0)), question(rival(0)));
    const order = effects.flatMap((each) => ((each.kind === "persist" && each.sync) || each.kind === "send" ? each.kind : []));
    expect(order).to.deep.equal(["persist", "send", "send"]);
  });

  it("silence a correct replica that passes on their costly blocks too late", () => {
    const dag = drawn(6);
    const lone = dag.observer(dag.blocks.slice(0, -4));
    const size = lone.config.batchOperationsMax;
    const costly = (nth: number) => batchOf(...range(size, 1).map((time) => requestOf(`get ${nth}`, 0, time)));
    const late = range(Math.ceil(300 / size)).map((nth) => passedOn(1, dag.block(0, 1, [], costly(nth))));
    expect(reasonsIn(lone.deliver(...late))).to.include("below-window");
    expect(reasonsIn(give(lone, dag.at(6, 1)))).to.deep.equal([]);
  });

  it("use a link within a round to split replicas that continue in the middle of a commit from the others", () => {
    const hidden = drawn().block(1, 1, [], batchNamed("hidden"));
    const lie = drawn().block(0, 1, [hidden.link], batchNamed("lie"));
    const leader = drawn().block(2, 2, [lie.link], batchNamed("leader"));
    const whole = new Dag(4, () => true);
    for (const block of [hidden, lie, leader]) whole.add(block);
    const late = whole.copy();
    const [first, ...rest] = whole.commit(leader);
    late.moveTo(first?.position ?? late.position);
    expect(late.commit(leader)).to.deep.equal(rest);
  });
});
