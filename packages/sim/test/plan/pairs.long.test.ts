import { range, stakeOf, type TraceEvent, truthy, without } from "@bft/core";
import { ALL_PROTOCOL_NAMES, protocolNamed } from "@bft/core/protocols";
import { expect } from "chai";
import { matrix, SEEDS, seeds } from "../../../../test/support/profile.ts";
import { canCombine, FEATURES, type Feature } from "../../src/plan/features.ts";
import { forgetful, MILESTONES, type Plan } from "../../src/plan/plan.ts";
import { drawPlan } from "../../src/random-plans/draw.ts";
import { drawLoads, LOADS } from "../../src/random-plans/mixed.ts";
import { simulate } from "../../src/run/simulate.ts";
import type { Step } from "../../src/world/environment.ts";
import type { World } from "../../src/world/world.ts";
import { fromRelease060 } from "../releases/releases.ts";

const SEEDS_MAX = 1_500;

/** True if a status timer slows down, or if a leader that has just got an answer skips its heartbeats. */
function showsRest({ input, honest, machine }: Step, previous: Step | undefined, { settings }: Plan): boolean {
  if (input.kind !== "timer-fired") return false;
  if (input.timer === "status")
    return honest.some(
      (each) => each.kind === "start-timer" && each.timer === "status" && each.delayMs > settings.statusIntervalMs,
    );
  const isAnswered = previous?.input.kind === "message" && previous.input.via.role === "replica";
  const isSilent = honest.every(({ kind }) => kind === "start-timer");
  return ["heartbeat", "tick"].includes(input.timer) && isAnswered && isSilent && machine.inspect().isPrimary;
}

/** Plays the plan, and returns what has really happened, not what was planned. */
function played(drawn: Plan) {
  const { toleratesLies, replicasFor } = protocolNamed(drawn.protocol);
  const hasUpgrade = drawn.actions.some(({ kind }) => kind === "upgrade");
  const plan = hasUpgrade ? fromRelease060(drawn) : drawn;
  const events: TraceEvent[] = [];
  let world!: World;
  let hasMacs = false;
  let hasRested = false;
  const lastSteps = new Map<number, Step>();
  const { violation, stats } = simulate(plan, (event) => events.push(event), [], {
    onWorld(created) {
      world = created;
      world.isWatched = false;
    },
    onStep(step) {
      hasRested ||= showsRest(step, lastSteps.get(step.process), plan);
      lastSteps.set(step.process, step);
    },
    onFlight({ signed }) {
      hasMacs ||= signed.kind === "reply" && plan.settings.auth === "macs";
    },
  });
  expect(violation, `bft sim replay --protocol ${drawn.protocol} --set mode=mixed --seed ${plan.seed}`).to.equal(null);
  const { reached } = world.milestones;
  const has = (kind: TraceEvent["kind"]) => events.some((event) => event.kind === kind);
  const faults = events.flatMap((event) => (event.kind === "fault" ? event : []));
  const hasStopped = (words: string) =>
    faults.some(({ what, at }) => what.includes(words) && events.some((each) => each.kind === "crashed" && each.at === at));
  const reads = events.flatMap((each) => (each.kind === "invoked" && each.readOnly ? `${each.client}/${each.timestamp}` : []));
  const hasRead = events.some((each) => each.kind === "answered" && reads.includes(`${each.client}/${each.timestamp}`));
  const features = truthy<Feature>([
    plan.replicas > replicasFor(1) && "more replicas",
    new Set(plan.stakes).size > 1 && "stakes",
    hasMacs && "MACs",
    plan.settings.reads === "fast" && hasRead && "fast reads",
    // Raft and Multi-Paxos promise nothing if a replica lies.
    (toleratesLies ? stats.lies : stats.clientLies) > 0 && "lies",
    hasStopped("crashes") && "kills",
    hasStopped("the power of") && "power failures",
    has("disk-lost") && has("votes-again") && "a lost disk",
    reached.has("epoch") && "a new epoch",
    reached.has("start of a cluster") && "changed members",
    reached.has("change of code") && "new code",
    hasStopped("this release") && (plan.settings.began === undefined || reached.has("change of rules")) && "an upgrade",
    stats.transfers > 0 && "a state transfer",
    events.some((each) => each.kind === "executed" && each.requests.some(({ shared }) => shared)) && "shared requests",
    hasRested && "a rest",
  ]);
  const struck = MILESTONES.filter((milestone) => faults.some(({ what }) => what.includes(`just after the ${milestone} `)));
  return { features, struck };
}

const pairsOf = (features: readonly Feature[]) => features.flatMap((a, index) => features.slice(index + 1).map((b) => [a, b]));

/** Plays those plans that can add one of the `wanted` pairs or milestones. Returns the ones that no plan had. */
function missingAfter(protocol: string, wanted: readonly string[], chosen: readonly number[]): readonly string[] {
  const missing = new Set(wanted);
  for (const seed of chosen) {
    const absent = without(LOADS, ...drawLoads(seed, {}));
    const canAddPair = [...missing].some((pair) => !absent.some((load) => pair.includes(load)));
    if (!canAddPair) continue;
    const { features, struck } = played(drawPlan(seed, { protocol, mode: "mixed" }));
    for (const each of [...pairsOf(features), ...struck]) missing.delete(String(each));
  }
  return [...missing];
}

describe("mixed plans", () => {
  for (const protocol of matrix(ALL_PROTOCOL_NAMES, (name) => name === "raft")) {
    const possible = pairsOf(FEATURES).filter((pair) => canCombine(protocol, pair));

    it(`run all ${possible.length} pairs of features that ${protocol} can have, and strike at each milestone`, function () {
      this.timeout(0);
      const all = [...possible.map(String), ...MILESTONES];
      // The plans of a new seed must break no rule either, but may miss a pair.
      const [missing] = SEEDS.map((seed) => missingAfter(protocol, all, range(SEEDS_MAX, 1 + (seed - 1) * SEEDS_MAX)));
      expect(missing).to.deep.equal([]);
    });
  }

  for (const protocol of ALL_PROTOCOL_NAMES) {
    it(`combine several features, and break no rule of ${protocol}`, () => {
      const runs = seeds(2, 10).map((seed) => played(drawPlan(seed, { protocol, mode: "mixed" })));
      expect(runs.flatMap(({ features }) => pairsOf(features))).to.not.be.empty;
    });

    it(`keep liars, lost disks and replicas that stay down within f together (${protocol})`, () => {
      for (const seed of range(100, 1)) {
        const plan = drawPlan(seed, { protocol, mode: "mixed" });
        const faulty = [...without(range(plan.replicas), ...plan.heal.core), ...forgetful(plan)];
        expect(stakeOf(plan, faulty), `seed ${seed}`).to.be.at.most(plan.faults);
      }
    });
  }

  it("raise no false alarm if a migration counts the keys of a lying client", () => {
    const lies = { behaviour: "split-votes", "client-behaviour": "replay-requests" };
    const plan = drawPlan(128, { protocol: "bullshark", mode: "mixed", calls: "alone", ...lies });
    expect([plan.lyingClients.length, simulate(plan).violation]).to.deep.equal([1, null]);
  });

  it("are among the plans of bft sim run", () => {
    const plans = range(100, 201).map((seed) => drawPlan(seed, { protocol: "mysticeti", size: "small" }));
    expect(plans.filter(({ stakes }) => stakes !== undefined)).not.to.deep.equal([]);
  });
});
