import type { Effect, MessageBase, ReplicaId, Signed } from "@bft/core";
import { EXCESS } from "./excess.ts";
import { type Behaviour, hasFired, inGroup, type Liar, type Lie, startTimer } from "./lie.ts";

// This lie tells only the truth, but slowly. `bft sim slowdown` measures what it costs.

export const TRICKLE: readonly Lie[] = inGroup(
  EXCESS,
  {
    trickle: {
      summary: "offers itself to replicas that are behind, and then sends them one decision or one part of the state at a time",
      holds: "a replica that is behind asks the others in turn, so it catches up almost as fast as without the liar",
      create: trickle,
    },
  },
  { share: 0, seat: 1 },
);

const TRICKLE_TIMER = "lie: trickle";
const OFFER_TIMER = "lie: offer";
/** The liar sends its status this often in a status interval, so that a returning replica hears it first. */
const OFFERS = 25;
const QUESTIONS: ReadonlySet<string> = new Set(["fetch-committed", "fetch-decisions", "fetch-state"]);

function trickle(liar: Liar): Behaviour {
  const { random, config, others } = liar;
  const pauseMs = random.pick([0.2, 0.95, 1.9]) * config.statusIntervalMs;
  const atOnce = random.pick([1, 1, 8]);
  const votes = random.chance(0.25);
  /** What remains of the answer to each replica's latest question. */
  const answers = new Map<ReplicaId, Effect[]>();
  /** The replicas whose latest status shows that they are behind, or that have sent none. */
  const behind = new Set(others);
  let status: Signed | null = null;
  let isTimed = false;

  function shortened(effect: Effect): Effect {
    if (effect.kind !== "send" || effect.signed.kind !== "state-nodes") return effect;
    const truth = effect.signed.message as MessageBase & { readonly nodes: readonly unknown[] };
    return { ...effect, signed: liar.sign({ ...truth, nodes: truth.nodes.slice(0, atOnce) }) };
  }

  return (input, honest) => {
    status = liar.ownIn(honest).findLast(({ kind }) => kind === "status") ?? status;
    const received = input.kind === "message" ? input.signed : null;
    const from = received?.signer.id as ReplicaId;
    if (received?.kind === "status" && status !== null && executedIn(received) >= executedIn(status)) behind.delete(from);
    const isAsked = received !== null && QUESTIONS.has(received.kind);
    // The proof of a checkpoint would make the asker fetch the state instead.
    const isPart = (effect: Effect) => effect.kind === "send" && !["status", "stable-checkpoint"].includes(effect.signed.kind);
    if (isAsked) answers.set(from, honest.filter(isPart).map(shortened));
    if (isAsked) behind.add(from);
    const effects = honest.filter((effect) => !("signed" in effect) || (votes && !isAsked));
    const isStart = !isTimed || input.kind === "start";
    isTimed = true;
    if (isStart || hasFired(input, TRICKLE_TIMER))
      effects.push(...[...answers.values()].flatMap((rest) => rest.splice(0, atOnce)), startTimer(TRICKLE_TIMER, pauseMs));
    if (isStart || hasFired(input, OFFER_TIMER))
      effects.push(...(status ? liar.send([...behind], status) : []), startTimer(OFFER_TIMER, config.statusIntervalMs / OFFERS));
    return effects;
  };
}

function executedIn({ message }: Signed): number {
  const { executed, lastExecuted } = message as { readonly executed?: number; readonly lastExecuted?: number };
  return executed ?? lastExecuted ?? 0;
}
