import { allGroups, type Fault, parseFault } from "@bft/basics/faults";
import { Random } from "@bft/basics/random";
import { protocolNamed } from "@bft/core/protocols";
import { behavioursOf } from "@bft/lies";
import type { LinkFault } from "@bft/net";
import { quietPlan, SimulatedCluster } from "@bft/sim/interactive";
import { expect } from "chai";
import { seeds } from "../../../../test/support/profile.ts";
import { newModel, observe } from "../../src/model/observe.ts";
import { verdictOf } from "../../src/model/verdict.ts";
import { facts, isDown, isPaused, reported, runs, status } from "../support/fixtures.ts";

const SOUND: LinkFault = { cut: false, delayMs: 0, jitterMs: 0, drop: 0, duplicate: 0, reorder: 0 };
/** How long clients wait by default. */
const PATIENCE_MS = 10_000;

/** A simulated cluster that reports its status as real replicas do. */
class Experiment {
  readonly #protocol: string;
  readonly #faults: number;
  readonly #cluster: SimulatedCluster;
  readonly #n: number;
  readonly #behaviours = new Map<number, string>();
  readonly #links = new Map<string, LinkFault>();

  constructor(protocol: string, faults: number, seed: number) {
    this.#protocol = protocol;
    this.#faults = faults;
    const plan = quietPlan({ protocol, faults, service: "kv", seed });
    this.#n = plan.replicas;
    this.#cluster = new SimulatedCluster(plan);
    this.#cluster.runTo(2_000);
    expect(this.latency("set x 1"), "the cluster works at first").to.be.a("number");
  }

  /** Causes faults as written on the command line. `lose 2` also deletes the disk of replica 2. */
  cause(text: string): void {
    const lost = /^lose (\d)$/.exec(text)?.[1];
    const parsed = parseFault(lost === undefined ? text : `kill ${lost}`);
    if (!parsed.ok) throw new Error(parsed.error);
    this.#cluster.obey(parsed.value);
    this.#note(parsed.value);
    if (lost === undefined) return;
    this.#cluster.world.carryOut({ kind: "wipe", replica: Number(lost) });
    this.cause(`restart ${lost}`);
  }

  verdict() {
    const { now, world } = this.#cluster;
    const [protocol, faults] = [this.#protocol, this.#faults];
    const { quorum } = protocolNamed(protocol).quorums(this.#n, faults);
    const addresses = Array.from({ length: this.#n }, (_, id) => `127.0.0.1:${id}`);
    const model = newModel({ ...facts(), protocol, faults, quorum, addresses }, now);
    const seen = addresses.flatMap((_, id) => {
      const machine = this.#cluster.status(id);
      if (machine === null) return [(world.replicas[id]?.up ? isPaused : isDown)(id, now)];
      const usual = status(id, this.#n);
      const links = usual.links.map((link) => ({ ...link, fault: this.#links.get(`${id} ${link.replica}`) ?? null }));
      const behaviour = this.#behaviours.get(id) ?? null;
      return [runs(id, now), reported({ ...usual, protocol, behaviour, machine, links }, now)];
    });
    return verdictOf(seen.reduce(observe, model));
  }

  /** Submits an operation and returns the time until its answer, or null if the client gives up first. */
  latency(operation: string, answer = "ok"): number | null {
    const { events, now } = this.#cluster;
    const first = events.length;
    this.#cluster.obey({ kind: "submit", client: 0, operations: [operation] });
    while (this.#cluster.now < now + PATIENCE_MS) {
      this.#cluster.runTo(this.#cluster.now + 50);
      const answered = events.slice(first).find((event) => event.kind === "answered");
      if (answered === undefined) continue;
      expect(answered).to.deep.include({ results: [{ ok: true, value: answer }] });
      return answered.at - now;
    }
    return null;
  }

  /** Whether a request waits at some replica. After a lost disk, that can be a request to join. */
  get hasBacklog(): boolean {
    return this.#cluster.world.replicas.some((_, id) => this.#cluster.status(id)?.queued > 0);
  }

  wait(ms: number): void {
    this.#cluster.runTo(this.#cluster.now + ms);
  }

  /** Keeps in mind what the replicas' own status would say about lies and faulty links. */
  #note(fault: Fault): void {
    if (fault.kind === "byzantine" || fault.kind === "restart" || fault.kind === "kill")
      for (const id of fault.replicas) {
        this.#behaviours.delete(id);
        if (fault.kind === "byzantine" && fault.behaviour !== null) this.#behaviours.set(id, fault.behaviour);
      }
    if (fault.kind === "partition") {
      const groups = allGroups(fault.groups, this.#n, fault.oneWay);
      const groupOf = (id: number) => groups.findIndex((group) => group.includes(id));
      this.#changeLinks((from, to, before) => {
        const isApart = groupOf(from) !== groupOf(to);
        return { ...before, cut: isApart && (!fault.oneWay || groupOf(from) === 0) };
      });
    }
    if (fault.kind === "link") {
      const { from: some, to: others, oneWay, impairment } = fault;
      this.#changeLinks((from, to, before) => {
        const isNamed = some.includes(from) && others.includes(to);
        const isBack = !oneWay && some.includes(to) && others.includes(from);
        return isNamed || isBack ? { ...before, ...impairment } : before;
      });
    }
  }

  #changeLinks(change: (from: number, to: number, before: LinkFault) => LinkFault): void {
    for (let from = 0; from < this.#n; from++)
      for (let to = 0; to < this.#n; to++) {
        const name = `${from} ${to}`;
        if (from !== to) this.#links.set(name, change(from, to, this.#links.get(name) ?? SOUND));
      }
  }
}

/** Draws up to three faults, of all kinds that people can cause. */
function drawFaults(random: Random, protocol: string, replicas: number): readonly string[] {
  const ids = Array.from({ length: replicas }, (_, id) => id);
  const [a, b] = random.sample(ids, 2);
  const lies = behavioursOf(protocol).map(({ name }) => name);
  const link = random.pick(["--delay 400ms", "--delay 3s", "--drop 0.3", "--drop 0.9", "--drop 1", "--drop 1 --one-way"]);
  const one = () => random.pick(ids);
  const kinds = [
    `link ${a} ${b} ${link}`,
    `kill ${one()}`,
    `pause ${one()}`,
    `lose ${one()}`,
    `restart ${one()}`,
    `byzantine ${one()} ${random.pick(lies)}`,
    `partition ${one()}`,
    `partition ${a},${b}`,
    `partition ${one()} --one-way`,
  ];
  return random.sample(kinds, 1 + random.below(3));
}

describe("the verdict on a cluster, compared with what a client experiences", () => {
  for (const [protocol, faults, count] of [
    ["pbft", 1, 60],
    ["pbft", 2, 25],
    ["raft", 1, 25],
    ["multipaxos", 1, 25],
  ] as const) {
    it(`is right about ${count} combinations of faults in ${protocol} with f = ${faults}`, () => {
      const kinds = new Set<string>();
      for (const seed of seeds(count, 2 * count)) {
        const texts = drawFaults(new Random(seed, "faults"), protocol, protocolNamed(protocol).replicasFor(faults));
        const experiment = new Experiment(protocol, faults, seed);
        for (const text of texts) experiment.cause(text);
        experiment.wait(500);
        const { kind, serves, headline } = experiment.verdict();
        kinds.add(kind);
        const what = `${texts.join("; ")}: ${headline}`;
        if (serves === true) expect(experiment.latency("get x", "1"), what).to.be.a("number");
        if (kind === "stalled") expect(experiment.latency("get x", "1"), what).to.equal(null);
        // Without liars and single faulty links, everything can be known, except what a new leader does with a backlog.
        const isHandingOver = kind === "waits" && experiment.hasBacklog;
        if (!/byzantine|link|one-way/.test(what) && !isHandingOver) expect(serves, what).to.be.a("boolean");
        if (!/byzantine|link|one-way/.test(what) && isHandingOver)
          expect(experiment.latency("get x", "1"), what).to.be.a("number");
      }
      expect([...kinds]).to.include.members(["serves", "stalled"]);
    });
  }

  it("is unknown if a quorum needs the vote of a liar", () => {
    for (const [lie, answers] of [
      ["equivocate", true],
      ["silent", false],
    ] as const) {
      const experiment = new Experiment("pbft", 1, 1);
      experiment.cause(`byzantine 0 ${lie}`);
      experiment.cause("partition 3");
      expect(experiment.verdict()).to.include({ serves: null, headline: "UNKNOWN: depends on replica 0, which lies" });
      expect(experiment.latency("get x", "1") !== null, lie).to.equal(answers);
    }
  });

  it("looks at slow and single cut links, too, although seven of seven replicas are up", () => {
    const ids = [0, 1, 2, 3, 4, 5, 6];
    const slow = new Experiment("pbft", 2, 1);
    slow.cause(`link ${ids} ${ids} --delay 30s`);
    expect(slow.verdict()).to.include({ up: 7, serves: false, headline: "STALLED: links are cut or slow, quorum 5" });
    expect(slow.latency("get x")).to.equal(null);
    // Each replica still reaches five others, but no five all reach each other.
    const ring = new Experiment("pbft", 2, 1);
    for (const id of ids) ring.cause(`link ${id} ${(id + 1) % 7} --drop 1`);
    expect(ring.verdict()).to.include({ up: 7, serves: null, headline: "UNKNOWN: depends on faulty links" });
  });
});
