import { getOrCreate, type TraceEvent } from "@bft/core";
import { behavioursOf } from "@bft/lies";
import { type SimulationReport, simulate } from "@bft/sim";
import { expect } from "chai";
import { crossed, scaled, seeds } from "../../../../test/support/profile.ts";
import {
  acceptorRestarts,
  atWork,
  between,
  leaderAlone,
  leaderLeftBehind,
  leaderStops,
  planOf,
  type Situation,
} from "./situations.ts";

const PROTOCOLS = ["raft", "multipaxos"] as const;
type Crash = (typeof PROTOCOLS)[number];

/** In Multi-Paxos, this lie could only reach half of the others, which would make it the same as `equivocate`. */
const RAFT_ONLY = ["repeat-request"];
const casesOf = (protocol: Crash) => Object.entries(CASES).filter(([name]) => protocol === "raft" || !RAFT_ONLY.includes(name));

interface Case {
  readonly liar: number;
  readonly situation: Situation;
  /** The checkers that can report the lie first, or none if it breaks nothing. */
  readonly breaks: readonly string[];
  /** The replicas that must make progress in the end. */
  readonly core: readonly number[];
  /** True if PBFT has a lie with the same name. */
  readonly inPbft: boolean;
}

const safety = (liar: number, situation: Situation, breaks: string, inPbft: boolean): Case => ({
  liar,
  situation,
  breaks: breaks.split(" "),
  core: [],
  inPbft,
});

const CASES: Readonly<Record<string, Case>> = {
  equivocate: safety(0, atWork, "agreement", true),
  "invent-operation": safety(0, atWork, "validity agreement", true),
  "wrong-reply": safety(0, atWork, "answered", true),
  "commit-early": safety(0, leaderAlone, "linearizability", true),
  "stale-leader": safety(0, leaderLeftBehind, "linearizability", false),
  "forget-accepted": safety(1, leaderStops, "agreement", false),
  "false-ack": safety(1, leaderStops, "agreement", false),
  amnesia: safety(1, acceptorRestarts, "agreement", true),
  "double-vote": safety(1, between, "agreement", true),
  "forget-vote": safety(1, between, "agreement", false),
  "endless-elections": { liar: 1, situation: atWork, breaks: ["liveness"], core: [0, 2], inPbft: false },
  "huge-view": { liar: 1, situation: atWork, breaks: ["liveness"], core: [0, 2], inPbft: true },
  "silent-primary": { liar: 0, situation: atWork, breaks: ["liveness"], core: [1, 2], inPbft: true },
  silent: { liar: 0, situation: atWork, breaks: [], core: [1, 2], inPbft: true },
  "repeat-request": { liar: 0, situation: atWork, breaks: [], core: [1, 2], inPbft: true },
  "stale-replay": { liar: 1, situation: leaderStops, breaks: [], core: [0, 2], inPbft: true },
};

const SEED = 1;
/** Lies with random effects. They can break anything, but must not cause an exception. */
const RANDOM = ["edge-values", "fuzz-small", "fuzz-any", "pad", "flood", "join"];
/** These lie only a few times in a run, because each time takes long to simulate. */
const RARE = ["pad", "flood"];

/** Several tests look at the same run. */
const runs = new Map<string, Ran>();

function run(protocol: Crash | "pbft", name: string, lies = true): Ran {
  return getOrCreate(runs, `${protocol} ${name} ${lies}`, () => simulated(protocol, name, lies));
}

function simulated(protocol: Crash | "pbft", name: string, lies: boolean): Ran {
  const { liar, situation, core } = CASES[name] ?? expect.fail(`${name} has no case`);
  const events: TraceEvent[] = [];
  const theirs = protocol === "pbft" && core.length > 0 ? [...core, 3] : core;
  const plan = planOf({ protocol, situation, seed: SEED, core: theirs, liar: lies ? { replica: liar, behaviour: name } : null });
  const report = simulate(plan, (event) => events.push(event));
  return { ...report, events, liar };
}

interface Ran extends SimulationReport {
  readonly events: readonly TraceEvent[];
  readonly liar: number;
}

type Sent = Extract<TraceEvent, { readonly kind: "sent" }>;
type Statement<K> = Extract<Sent["statement"], { readonly kind: K }>;

/** The liar's statements of one kind, with their receivers. */
function ofKind<K extends Sent["statement"]["kind"]>({ events, liar }: Ran, kind: K) {
  return events.flatMap((event) =>
    event.kind === "sent" && event.replica === liar && event.statement.kind === kind
      ? [{ at: event.at, to: event.to, statement: event.statement as Statement<K> }]
      : [],
  );
}

const executed = ({ events }: Ran, replica: number) =>
  new Map(events.flatMap((event) => (event.kind === "executed" && event.replica === replica ? [[event.seq, event]] : [])));

describe("lies in different protocols", () => {
  after(() => runs.clear());

  for (const protocol of PROTOCOLS) {
    it(`every lie has a test and a description (${protocol})`, () => {
      const lies = behavioursOf(protocol);
      expect(lies.map(({ name }) => name)).to.have.members([...casesOf(protocol).map(([name]) => name), ...RANDOM]);
      expect(lies[0]?.name, "the default").to.equal("equivocate");
      for (const { name, summary, holds } of lies) {
        expect(name).to.match(/^[a-z]+(-[a-z]+)*$/);
        expect(summary).to.have.length.greaterThan(20);
        expect(holds, "what it breaks").to.match(/^[a-z ]+(, for good)?: /);
      }
    });

    for (const [name, { breaks, liar, inPbft }] of casesOf(protocol)) {
      const finding = breaks.length === 0 ? "breaks nothing" : `breaks ${breaks.join(" or ")}`;
      it(`\`${name}\` by replica ${liar} ${name === "wrong-reply" ? "deceives the client" : finding} (${protocol})`, () => {
        const { violation, stats } = run(protocol, name);
        expect(stats.lies, "lies").to.be.greaterThan(0);
        if (breaks.length === 0) expect(violation?.what ?? null).to.equal(null);
        else expect(breaks, violation?.what ?? "nothing found").to.include(violation?.checker);
      });
      if (inPbft && protocol === "raft")
        it(`\`${name}\` violates no checked property in PBFT`, () => {
          const { violation, stats } = run("pbft", name);
          expect(violation?.what ?? null).to.equal(null);
          expect(stats.lies, "lies").to.be.greaterThan(0);
        });
    }

    it(`without a liar, no checked property is violated (${protocol})`, () => {
      const situations = new Map(casesOf(protocol).map(([name, { situation, core }]) => [`${situation.name} ${core}`, name]));
      for (const [situation, name] of situations)
        expect(run(protocol, name, false).violation?.what ?? null, situation).to.equal(null);
    });

    it(`\`equivocate\` makes two replicas execute different commands (${protocol})`, () => {
      const ran = run(protocol, "equivocate");
      const at = ran.violation?.seq ?? expect.fail("no disagreement");
      const received = ofKind(ran, "accept").flatMap(({ to, statement }) =>
        statement.values.flatMap(({ seq, digest }) => (seq === at ? to.map((each) => `${each} ${digest}`) : [])),
      );
      expect(new Set(received).size, "each of the two gets one value").to.equal(2);
      const [one, two] = [1, 2].map((replica) =>
        executed(ran, replica)
          .get(at)
          ?.requests.flatMap(({ operations }) => operations),
      );
      expect(one).to.not.deep.equal(two);
      expect(ran.violation?.replicas).to.have.members([1, 2]);
      expect(ran.stats.answered).to.be.greaterThan(0);
    });

    it(`\`forget-accepted\` and \`false-ack\` let a second leader replace a chosen value (${protocol})`, () => {
      for (const name of ["forget-accepted", "false-ack"]) {
        const ran = run(protocol, name);
        const at = ran.violation?.seq ?? expect.fail("no disagreement");
        const views = ofKind(ran, "accepted").map(({ statement }) => statement.view);
        expect(new Set(views).size, `${name}: two leaders were acknowledged`).to.be.greaterThan(1);
        expect(executed(ran, 0).get(at)?.digest, name).to.not.equal(executed(ran, 2).get(at)?.digest);
      }
    });

    it(`\`forget-vote\` makes a replica acknowledge the old leader's messages after voting for a new leader (${protocol})`, () => {
      const ran = run(protocol, "forget-vote");
      const vote = ofKind(ran, "promise").at(-1) ?? expect.fail("no vote");
      const old = ofKind(ran, "accepted").filter(({ at, statement }) => at > vote.at && statement.view < vote.statement.view);
      expect(old.length).to.be.greaterThan(0);
      for (const { to } of old) expect(to, "to the old leader").to.deep.equal([0]);
    });

    it(`\`commit-early\` replies to the client before any replica acknowledges the value (${protocol})`, () => {
      const ran = run(protocol, "commit-early");
      const replied = ran.events.findIndex(({ kind }) => kind === "replied");
      const accepted = ran.events.findIndex(
        (event) => event.kind === "sent" && event.statement.kind === "accepted" && event.statement.seq > 1,
      );
      expect(replied).to.be.greaterThan(-1);
      expect(replied < accepted || accepted === -1, "the reply leaves first").to.equal(true);
    });

    it(`\`endless-elections\` starts elections in many ${protocol === "raft" ? "terms" : "ballots"}, and \`huge-view\` starts an election with an extremely high number`, () => {
      const views = (name: string) => ofKind(run(protocol, name), "candidate").map(({ statement }) => statement.view);
      expect(new Set(views("endless-elections")).size).to.be.greaterThan(4);
      expect(Math.max(...views("huge-view"))).to.be.greaterThan(Number.MAX_SAFE_INTEGER - 10);
    });

    for (const [name, liar] of crossed(RANDOM, protocol === "raft" ? [0, 1] : [1, 0]))
      it(`\`${name}\` by replica ${liar} causes no exception (${protocol})`, () => {
        let lies = 0;
        const runs = scaled(name === "flood" ? 2 : 4, RARE.includes(name) ? 4 : 16);
        for (const seed of seeds(runs, runs)) {
          const broken: string[] = [];
          const plan = planOf({ protocol, situation: leaderStops, seed, core: [], liar: { replica: liar, behaviour: name } });
          const watch = (event: TraceEvent) => void (event.kind === "broke" && broken.push(event.error));
          // A flood only repeats honest messages, and describing each of them would take long.
          const { stats, violation } = simulate(plan, name === "flood" ? null : watch);
          if (violation?.checker === "broke") broken.push(violation.what);
          expect(broken, `seed ${seed}`).to.deep.equal([]);
          lies += stats.lies;
        }
        expect(lies).to.be.greaterThan(RARE.includes(name) ? 4 : 20);
      });
  }

  it("the simulator rejects an unknown lie and lists the known lies", () => {
    const plan = planOf({ protocol: "raft", situation: atWork, seed: 1, core: [], liar: { replica: 0, behaviour: "seq-gap" } });
    expect(() => simulate(plan)).to.throw(RangeError, /unknown behaviour "seq-gap" for raft; .*equivocate, silent/);
  });
});
