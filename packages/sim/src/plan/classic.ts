import { range, replicaId, replicaPrincipal, without } from "@bft/core";
import { type Attack, type Classic, MAX_ROUNDS, play, type Told, timingOf } from "@bft/core/classics";
import { classicNamed } from "@bft/core/protocols";
import { type Action, type Plan, quietPlan, type UntimedAction } from "./plan.ts";

/** The length of a round in plans. */
export const ROUND_MS = 100;

/** A plan in which a classic runs one instance, and each message takes a millisecond. */
export function classicPlan(
  protocol: string,
  { replicas, faults, inputs }: Pick<Attack, "replicas" | "faults" | "inputs">,
): Plan {
  // A classic has no use for most settings, so those of any protocol will do.
  const quiet = quietPlan({ protocol: "pbft", faults: 1, service: "kv", seed: 1 });
  return {
    ...quiet,
    protocol,
    replicas,
    faults,
    inputs,
    clients: 0,
    settings: { ...quiet.settings, roundMs: ROUND_MS, clockRates: new Array(replicas).fill(1) },
    network: { ...quiet.network, delayMsMin: 1, delayMsMax: 1 },
    // A repaired protocol might have more rounds.
    heal: { at: 2 * MAX_ROUNDS * ROUND_MS, core: [], withinMs: 0 },
  };
}

/** The plan in which the simulator repeats an attack. @throws RangeError if the protocol is no classic */
export function planOfAttack(protocol: string, attack: Attack): Plan {
  const classic = classicNamed(protocol);
  if (classic === null) throw new RangeError(`${protocol} is not a single-shot protocol`);
  const plan = { ...classicPlan(protocol, attack), liars: attack.liars.map((replica) => ({ replica, behaviour: "silent" })) };
  switch (timingOf(classic)) {
    case "synchronous rounds":
      return { ...plan, actions: inRounds(attack, []) };
    case "asynchronous rounds": {
      const rounds = attack.lastRound ?? lastRoundOf(classic, attack);
      const endMs = rounds * ROUND_MS + 1;
      const actions = inRounds(
        attack,
        range(rounds, 1).flatMap((round) => arrivalsIn(round, attack)),
      );
      return { ...withDelay(plan, (rounds + 1) * ROUND_MS), actions, heal: { ...plan.heal, at: endMs } };
    }
    case "no rounds": {
      const actions = attack.script.map((told, index) => ({ at: index + 1, ...actionOf(told, attack) }));
      return { ...withDelay(plan, actions.length + ROUND_MS), actions };
    }
  }
}

/** The network is so slow that the script decides what arrives first. */
function withDelay(plan: Plan, ms: number): Plan {
  return { ...plan, network: { ...plan.network, delayMsMin: ms, delayMsMax: ms } };
}

function lastRoundOf(classic: Classic, attack: Attack): number {
  return play(classic, attack).told.at(-1)?.round ?? 1;
}

/** Liars speak in the middle of a round, when they have seen what the correct replicas say in it. */
function inRounds(attack: Attack, arrivals: readonly Action[]): readonly Action[] {
  const lies = attack.script.map((told) => ({ at: (told.round - 0.5) * ROUND_MS, ...actionOf(told, attack) }));
  const tosses = attack.coins.map((toss): Action => ({ at: toss.round * ROUND_MS, kind: "toss", ...toss }));
  const end = arrivals.at(-1)?.at ?? Number.POSITIVE_INFINITY;
  return [...lies, ...arrivals, ...tosses].filter(({ at }) => at <= end).sort((a, b) => a.at - b.at);
}

function arrivalsIn(round: number, { replicas, liars, missed }: Attack): readonly Action[] {
  const correct = without(range(replicas), ...liars);
  return correct.map((replica) => {
    const others = without(correct, replica);
    const last = others.filter((from) =>
      missed.some((each) => each.round === round && each.from === from && each.to === replica),
    );
    return { at: round * ROUND_MS, kind: "hear", round, replica, replicas: [...without(others, ...last), ...last] };
  });
}

function actionOf({ round, from, to: receiver, message: { kind, ...content } }: Told, { liars }: Attack): UntimedAction {
  const wording = { kind, fields: round === 0 ? content : { round, ...content } };
  if (liars.includes(from)) return { kind: "tell", replica: from, receiver, wording };
  return { kind: "deliver", receiver, message: { ...wording, signer: replicaPrincipal(replicaId(from)), nth: 1 } };
}
