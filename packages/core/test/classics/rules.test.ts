import { expect } from "chai";
import {
  advance,
  begin,
  CLASSICS,
  type ClassicName,
  type ClassicState,
  endRound,
  type Heard,
  inboxOf,
  newlyTold,
  type Seat,
  type Value,
} from "../../src/protocols/classics/index.ts";

/** One replica, whose coin always shows 1. */
class Replica {
  readonly #seat: Seat;
  #state: ClassicState;

  constructor(name: ClassicName, replicas: number, id: number, input: Value | null = null, faults = 1) {
    this.#seat = { classic: CLASSICS[name], replicas, faults, id, input };
    this.#state = begin(this.#seat, () => 1);
  }

  hears(...heard: readonly (readonly Heard[])[]): this {
    const step = this.#state.round === 0 ? advance : endRound;
    this.#state = step(this.#seat, this.#state, inboxOf(heard.flat()), () => 1);
    return this;
  }

  /** What it tells replica 2. */
  get told() {
    return newlyTold(this.#seat, null, this.#state).flatMap(({ to, message }) => (to === 2 ? message : []));
  }

  get outputs() {
    return this.#state.outputs;
  }

  get isStopped() {
    return this.#state.isStopped;
  }
}

const said = (kind: string, value: Value | null, senders: readonly number[], more = {}) =>
  senders.map((from) => ({ from, message: { kind, value, ...more } }));

describe("oral messages (§3)", () => {
  const lieutenant = () => new Replica("oral-messages", 4, 1);
  const ordered = () => lieutenant().hears(said("order", 1, [0], { via: [] }));

  it("step 1: only the commander sends its value", () => {
    expect(new Replica("oral-messages", 4, 0, 1).told).to.eql([{ kind: "order", value: 1, via: [] }]);
    expect(lieutenant().told).to.eql([]);
  });

  it("step 2: a lieutenant passes on the commander's value, or retreat if none has come", () => {
    expect(ordered().told).to.eql([{ kind: "order", value: 1, via: [0] }]);
    expect(lieutenant().hears(said("order", 1, [3], { via: [] })).told).to.eql([{ kind: "order", value: 0, via: [0] }]);
  });

  it("step 3: a lieutenant obeys the majority", () => {
    expect(ordered().hears(said("order", 1, [2], { via: [0] })).outputs).to.eql([1]);
    expect(ordered().hears(said("order", 0, [2, 3], { via: [0] })).outputs).to.eql([0]);
  });
});

describe("phase king", () => {
  const replica = () => new Replica("phase-king", 4, 1, 0);
  const afterPhase = (proposers: readonly number[], king: readonly Heard[]) =>
    replica()
      .hears()
      .hears(said("propose", 1, proposers))
      .hears(king).told[0]?.value;

  it("proposes a value with n-f votes", () => {
    expect(replica().hears(said("vote", 0, [0, 2])).told).to.eql([{ kind: "propose", value: 0 }]);
    expect(replica().hears(said("vote", 0, [0])).told).to.eql([]);
  });

  it("adopts a value with more than f proposals", () => {
    expect(afterPhase([0, 2], [])).to.equal(1);
    expect(afterPhase([0], [])).to.equal(0);
  });

  it("obeys the king of the phase, unless it has n-f proposals", () => {
    expect(afterPhase([0, 2], said("king", 0, [0]))).to.equal(0);
    expect(afterPhase([0, 2], said("king", 0, [3]))).to.equal(1);
    expect(afterPhase([0, 2, 3], said("king", 0, [0]))).to.equal(1);
  });

  it("has another king in the second phase, and outputs after it", () => {
    const king = replica().hears().hears().hears().hears().hears();
    expect([king.told, king.outputs]).to.eql([[{ kind: "king", value: 0 }], []]);
    expect(king.hears().outputs).to.eql([0]);
  });
});

describe("Dolev-Strong", () => {
  const replica = () => new Replica("dolev-strong", 4, 1);
  const chain = (value: number, ...signers: readonly number[]) =>
    said("chain", value, [3], { signatures: signers.map((from) => ({ from, value })) });

  it("lets the sender sign its input", () => {
    expect(new Replica("dolev-strong", 4, 0, 1).told).to.eql([chain(1, 0)[0]?.message]);
  });

  it("signs a new value, and passes it on once", () => {
    const relay = new Replica("dolev-strong", 4, 1, null, 2).hears(chain(1, 0));
    expect(relay.told).to.eql([chain(1, 0, 1)[0]?.message]);
    expect(relay.hears(chain(1, 0, 3)).told).to.eql([]);
  });

  it("accepts a value in round r only with r signatures, among them the sender's", () => {
    const outputs = [chain(1, 0, 3), chain(1, 0), chain(1, 2, 3)].flatMap((late) => replica().hears().hears(late).outputs);
    expect(outputs).to.eql([1, 0, 0]);
  });

  it("outputs the default if it has accepted two values", () => {
    expect(
      replica()
        .hears(chain(1, 0))
        .hears(chain(0, 0, 3)).outputs,
    ).to.eql([0]);
  });
});

describe("Bracha's broadcast", () => {
  const replica = () => new Replica("bracha", 7, 1, null, 2);

  it("echoes only the sender, and only once", () => {
    expect(replica().hears(said("initial", 1, [3])).told).to.eql([]);
    const first = said("initial", 1, [0]);
    expect(
      replica()
        .hears(first)
        .hears(first, said("initial", 0, [0])).told,
    ).to.eql([{ kind: "echo", value: 1 }]);
  });

  it("is ready after more than (n+f)/2 echoes", () => {
    expect(replica().hears(said("echo", 1, [0, 2, 3, 4])).told).to.eql([]);
    expect(replica().hears(said("echo", 1, [0, 2, 3, 4, 5])).told).to.eql([{ kind: "ready", value: 1 }]);
  });

  it("is ready after f+1 readies", () => {
    expect(replica().hears(said("ready", 1, [0, 2])).told).to.eql([]);
    expect(replica().hears(said("ready", 1, [0, 2, 3])).told).to.eql([{ kind: "ready", value: 1 }]);
  });

  it("outputs after 2f+1 readies, with its own", () => {
    expect(replica().hears(said("ready", 1, [0, 2, 3])).outputs).to.eql([]);
    expect(replica().hears(said("ready", 1, [0, 2, 3, 4])).outputs).to.eql([1]);
  });
});

describe("Ben-Or (protocol B)", () => {
  const replica = () => new Replica("ben-or", 6, 1, 0);
  const proposedBy = (...senders: readonly number[]) =>
    replica()
      .hears()
      .hears(said("propose", 0, senders));

  it("proposes a value with more than (n+f)/2 votes, and otherwise none", () => {
    expect(replica().hears(said("vote", 0, [0, 2, 3])).told).to.eql([{ kind: "propose", value: 0 }]);
    expect(replica().hears(said("vote", 0, [0, 2])).told).to.eql([{ kind: "propose", value: null }]);
  });

  it("adopts a value with f+1 proposals, and otherwise tosses its coin", () => {
    expect(proposedBy(0, 2).told).to.eql([{ kind: "vote", value: 0 }]);
    expect(proposedBy(0).told).to.eql([{ kind: "vote", value: 1 }]);
  });

  it("decides a value with more than (n+f)/2 proposals", () => {
    expect(proposedBy(0, 2, 3).outputs).to.eql([]);
    expect(proposedBy(0, 2, 3, 4).outputs).to.eql([0]);
  });

  it("helps the others for one more phase, and stops", () => {
    const { told, isStopped } = proposedBy(0, 2, 3, 4).hears(said("vote", 0, [0, 2, 3]));
    expect([told, isStopped]).to.eql([[{ kind: "propose", value: 0 }], true]);
  });
});
