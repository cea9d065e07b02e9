import { Random } from "@bft/basics/random";
import { range, without } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { at, cutClient, kill, lie, restart } from "../plan/actions.ts";
import type { Pins } from "../plan/option-list.ts";
import type { Action, Ids, Plan } from "../plan/plan.ts";
import { ANY_MESSAGE } from "../world/network.ts";
import { CALM } from "./options.ts";
import { randomPlan } from "./random-plan.ts";

const VIEWS = 30;

const weighted = (weights: Readonly<Record<string, number>>) =>
  Object.entries(weights).flatMap(([name, weight]) => range(weight).map(() => name));

const LIES = weighted({ versatile: 2, "ignore-locks": 3, "hide-locks": 2, equivocate: 1, "off-by-one": 1, relabel: 1 });
/** These lies do the most harm in the view changes of protocols with a stable leader. */
const LIES_TO_NEXT_LEADERS = weighted({ "stale-certificates": 2, "wrong-requests": 1, "hasty-votes": 1, "run-ahead": 2 });
/** After the faults end, these lies can stall a protocol that has a mistake. */
const LAST_LIES = ["silent", "silent", "run-ahead", "hide-locks", "hide-locks"];
const LAST_LIES_OF_LEADERS = ["run-ahead", "versatile", "ignore-client"];

const CLUSTER: Pins = { scene: "none", clients: 4, checkpoint: 8, pipeline: 4, batch: 1, window: 4, reads: "ordered" };
const WORKLOAD: Pins = { service: "kv", bursts: 0, keys: 5, values: 0, gets: 0.25, "value-bytes": 0, steps: 0, healed: "few" };
const LIMITS: Pins = { compact: true, "batch-bytes": 8_192, "answer-bytes": 1 << 20, digests: 200 };

/**
 * A long run whose only faults are f liars and perhaps a lying client.
 * It shows whether the replicas' timeouts keep growing.
 */
function long(random: Random): Pins {
  const behaviour = random.pick(["silent", "habits", "ignore-client"]);
  const lies = { behaviour, "lying-clients": random.pick([0, 1]), "client-behaviour": "accomplice" };
  return { ...lies, requests: 40, "timeout-ms": 1_000, "retry-ms": 1_000, "delay-ms": 5, trouble: 100_000 };
}

/**
 * In each view and phase, every replica hears only some of the others, but usually a quorum.
 * So replicas make progress with different knowledge, and leaders do not know what others have locked.
 * Twins (Bano et al., OPODIS '21) and ByzzFuzz (Winter et al., OOPSLA '23) also choose the links of each round.
 * Everything else is quick, so a short run has many views.
 */
export function viewsPlan(seed: number, pins: Pins): Plan {
  const random = new Random(seed, "views");
  const { replicasFor, quorums, clientRules, toleratesLies } = protocolNamed(pins.protocol ?? "hotstuff");
  const f = pins.f ?? 1;
  // If clients ask only the leader, the leader is stable: it is replaced only if a request waits too long.
  const isStable = clientRules(quorums(replicasFor(f), f), "ordered").asks !== "all";
  // Clients often retry early, because a restarted replica or a stable leader's backup learns of requests only from
  // retries.
  const early = isStable ? { share: 0.9, ms: 50 } : { share: 0.4, ms: 20 };
  const retryMs = new Random(seed, "retries in views").chance(early.share) ? early.ms : 1_000;
  const size = { f, replicas: replicasFor(f), requests: isStable ? 24 : 16, "retry-ms": retryMs };
  const links = {
    // Even this small delay lets requests reach the replicas in different orders, so correct leaders propose different
    // batches.
    "delay-ms": 2,
    "timeout-ms": random.pick(isStable ? [24, 40, 40, 100] : [24, 40, 200]),
    trouble: isStable ? 2_000 : 1_200,
    steady: false,
    reorder: random.chance(0.5),
  };
  const lies = { liars: toleratesLies ? f : 0, behaviour: random.pick(isStable ? [...LIES, ...LIES_TO_NEXT_LEADERS] : LIES) };
  const isSmall = pins.size === "small";
  const isLong = random.chance(0.1) && !isSmall;
  const halved = { requests: size.requests / 2, trouble: links.trouble / 2 };
  const usual = { ...CALM, ...CLUSTER, ...WORKLOAD, ...LIMITS, ...size, ...links, ...lies };
  const plan = randomPlan(seed, { ...usual, ...(isSmall && halved), ...(isLong && long(random)), ...pins });
  if (isLong) return plan;
  const lastLies = isStable ? [...LAST_LIES, ...LAST_LIES_OF_LEADERS] : LAST_LIES;
  const last = pins.behaviour === undefined && random.chance(0.7) ? change(plan, random.pick(lastLies)) : [];
  const more = [
    ...(isStable ? preferences(plan, random) : []),
    ...losses(plan, random, isStable),
    ...isolations(random),
    ...(pins.crashes === 0 ? [] : restarts(plan, random)),
    ...last,
  ];
  return {
    ...plan,
    settings: { ...plan.settings, statusIntervalMs: random.pick([50, 200]) },
    actions: [...more, ...retimed(plan, isStable ? 1 : 10)].sort((a, b) => a.at - b.at),
  };
}

/** Cuts each client off from some replicas, so that different leaders have different requests to propose. */
function preferences({ clients, replicas }: Plan, random: Random): readonly Action[] {
  const some = () => random.sample(range(replicas), 1 + random.below(replicas - 1));
  return range(clients).flatMap((client) => at(0, cutClient(client, ...some())));
}

/**
 * Submits half of the requests `haste` times as early, to keep replicas busy.
 * Moves a quarter to just before the faults end.
 */
function retimed({ actions, heal, settings }: Plan, haste: number): readonly Action[] {
  return actions.map((each, index) => {
    if (each.kind !== "submit" || index % 4 === 1) return each;
    if (index % 2 === 0) return { ...each, at: Math.floor(each.at / haste) };
    const beforeMs = 3 + (each.at / Math.max(1, heal.at)) * settings.viewChangeTimeoutMs;
    return { ...each, at: Math.max(0, Math.floor(heal.at - beforeMs)) };
  });
}

function losses({ protocol, replicas, liars }: Plan, random: Random, isStable: boolean): readonly Action[] {
  const all = range(replicas);
  const lying = liars.map(({ replica }) => replica);
  const correct = without(all, ...lying);
  const phases = protocolNamed(protocol).words.phases.map(({ name }) => name);
  const [proposal = ANY_MESSAGE, firstVotes = proposal] = phases;
  const lastVotes = phases.at(-1) ?? proposal;
  const hasTwoVotes = firstVotes !== lastVotes;
  const othersOf = (id: number) => without(correct, id);
  if (correct.length < 2) return [];

  let isLocked = false;
  /** The only correct replica that knows what a quorum agreed to in the previous view, or null. */
  let witness: number | null = null;
  return range(VIEWS).flatMap((view) => {
    const one = random.pick(correct);
    const lose = (message: string, from: Ids, to: Ids): Action => ({ at: 0, kind: "lose", message, from, to, view });
    // Each replica in `to` misses one correct vote.
    // It then reaches a quorum only if the liars vote like the correct replicas.
    const missing = (votes: string, to: Ids) => to.map((id) => lose(votes, [random.pick(othersOf(id))], [id]));
    // Hides the last phase's votes from the liars.
    // A liar that learns of a decision moves on, and tells no more lies about that batch.
    const unaware = () => (hasTwoVotes && random.chance(0.7) ? [lose(lastVotes, othersOf(random.pick(correct)), lying)] : []);
    const divided = () => [...missing(lastVotes, correct), ...unaware()];
    const decidedByOne = () => [...missing(lastVotes, othersOf(one)), ...unaware()];
    // Only some replicas, or only one, learn that a quorum has agreed.
    const few = () => [
      ...missing(firstVotes, random.chance(0.5) ? [one] : othersOf(one)),
      ...(random.chance(0.5) ? divided() : unaware()),
    ];
    const witnessed = () => {
      // The witness is usually cut off in the next view, so it must not lead that view.
      // In most protocols, replica `view % n` leads.
      witness = random.pick(othersOf((view + 1) % replicas));
      return [lose(firstVotes, all, othersOf(witness)), ...(random.chance(0.8) ? [lose(firstVotes, all, lying)] : [])];
    };
    const whole = () => [];
    const noProposal = () => [lose(proposal, all, random.chance(0.3) ? [one] : all)];
    const alone = () => [random.chance(0.5) ? lose(ANY_MESSAGE, all, [one]) : lose(ANY_MESSAGE, [one], all)];
    // If the previous view locked a batch, often lose this view's proposal.
    // A liar can then lead before that batch is proposed again.
    const isSilent = isLocked && random.chance(0.3);
    const absent = witness;
    witness = null;
    // Cut off the witness, so that the others agree on another batch before they hear of the witness's batch.
    if (absent !== null && random.chance(0.8)) {
      const unheard = random.chance(0.5) ? [lose(lastVotes, all, correct)] : missing(lastVotes, othersOf(absent));
      return [lose(ANY_MESSAGE, [absent], all), lose(ANY_MESSAGE, all, [absent]), ...unheard];
    }
    const locking = [divided, decidedByOne, few, few, ...(isStable ? [witnessed, witnessed] : [])];
    const kinds = hasTwoVotes ? locking : [whole, whole, divided];
    const others = isStable ? [divided, alone] : [whole, divided, noProposal, alone];
    const kind = isSilent ? noProposal : random.pick([...others, ...kinds]);
    isLocked = isSilent || kinds.includes(kind);
    return kind();
  });
}

/** Often cuts off the first replica that executes a batch, before the others learn that the batch is final. */
function isolations(random: Random): readonly Action[] {
  const share = random.pick([0, 0.3, 0.6]);
  return range(VIEWS)
    .filter(() => random.chance(share))
    .map((index) => ({ at: 0, kind: "isolate", seq: index + 1, ms: random.pick([50, 200, 800]) }));
}

function change({ liars, heal }: Plan, behaviour: string): readonly Action[] {
  return liars.flatMap(({ replica }) => at(Math.max(0, heal.at - 1), lie(replica, behaviour)));
}

function restarts({ replicas, heal }: Plan, random: Random): readonly Action[] {
  const all = range(replicas);
  const last = Math.max(0, heal.at - 2);
  return range(random.pick([0, 0, 4, 12])).flatMap((index) => {
    // A restart of all replicas just before the faults end checks that their disks contain enough to continue.
    const isLast = index === 0 && random.chance(0.5);
    const time = isLast ? last : random.below(last);
    const struck = isLast || random.chance(0.5) ? all : [random.pick(all)];
    return struck.flatMap((replica) => [...at(time, kill(replica)), ...at(time + 1, restart(replica))]);
  });
}
