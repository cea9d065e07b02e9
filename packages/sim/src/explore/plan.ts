import { messageIdOf, range, type Signed, toHex, without } from "@bft/core";
import { isFrom } from "../byzantine/lie.js";
import { ask, at, kill, restart } from "../plan/deeds.js";
import { drawPlan } from "../plan/draw.js";
import type { Pins } from "../plan/option-list.js";
import { CALM } from "../plan/options.js";
import type { Action, Deed, Plan } from "../plan/plan.js";
import { HEALED_WITHIN_MS } from "../plan/random-plan.js";
import { World } from "../world/world.js";
import { type Cause, START } from "./processes.js";

const OPERATIONS = ["set x a", "set x b"];
/** Time between two actions. The whole script takes less time than any timer. */
const STEP_MS = 1;
/** Any seed would do, because `planFor` sets everything that affects these runs. */
const SEED = 1;

/** A cluster in which messages arrive only if the script delivers them. Two clients submit one request each. */
export function planFor(pins: Pins, liars: readonly number[]): Plan {
  const clients = OPERATIONS.length;
  const oneAtATime = { requests: 0, batch: 1, pipeline: 1, reads: "ordered" } as const;
  const plan = drawPlan(SEED, { ...CALM, ...pins, mode: "random", scene: "none", clients, ...oneAtATime });
  const correct = without(range(plan.replicas), ...liars);
  const times = { statusIntervalMs: 1_000, viewChangeTimeoutMs: 5_000, clientRetryMs: 5_000 };
  return {
    ...plan,
    settings: { ...plan.settings, ...times, checkpointInterval: 32, inOrder: "never" },
    network: { ...plan.network, delayMsMin: 1, delayMsMax: 1, drop: 1 },
    liars: liars.map((replica) => ({ replica, behaviour: "silent" })),
    actions: OPERATIONS.flatMap((operation, client) => at(0, ask(client, operation))),
    heal: { at: STEP_MS, core: correct, withinMs: HEALED_WITHIN_MS, clients: "idle" },
  };
}

export function begun(plan: Plan, onSent: ConstructorParameters<typeof World>[3]): World {
  const world = new World(plan, () => {}, false, onSent);
  world.begin();
  for (const action of plan.actions) world.carryOut(action);
  return world;
}

export function requestsIn(plan: Plan): readonly Signed[] {
  const requests = new Map<number, Signed>();
  begun(plan, ({ from, signed }) => from.role === "client" && requests.set(from.id, signed));
  return [...requests.values()];
}

/** Appends the actions that make `cause` happen at a correct replica, and returns them. */
export function extend(script: Action[], { liars }: Plan, replica: number, cause: Cause): readonly Action[] {
  const added = deedsFor(liars, replica, cause).map((deed, i) => ({ at: (script.length + i + 1) * STEP_MS, ...deed }));
  script.push(...added);
  return added;
}

function deedsFor(liars: Plan["liars"], replica: number, cause: Cause): readonly Deed[] {
  const { input } = cause;
  if (input.kind === "timer-fired") return [{ kind: "fire", replica, timer: input.timer }];
  if (input.kind === "start") return cause === START ? [] : [kill(replica), restart(replica)];
  const { signer, payload, attachment }: Signed = input.signed;
  if (!liars.some((liar) => isFrom(liar.replica, input.signed)))
    return [{ kind: "deliver", message: messageIdOf(input.signed), receiver: replica }];
  const lie = { payload: toHex(payload), attachment: toHex(attachment ?? new Uint8Array()) };
  return [{ kind: "tell", replica: signer.id, receiver: replica, ...lie }];
}

/** After this script, the simulator continues without faults. */
export function withScript(plan: Plan, actions: readonly Action[]): Plan {
  return { ...plan, actions, heal: { ...plan.heal, at: (actions.length + 1) * STEP_MS } };
}
