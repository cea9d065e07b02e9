import { messageIdOf, type Signed, toHex } from "@bft/core";
import { drawPlan } from "../plan/draw.js";
import type { Pins } from "../plan/option-list.js";
import { CALM } from "../plan/options.js";
import type { Action, Deed, Plan } from "../plan/plan.js";
import { HEALED_WITHIN_MS } from "../plan/random-plan.js";
import { World } from "../world/world.js";
import { type Cause, isFrom, START } from "./processes.js";

const OPERATIONS = ["set x a", "set x b"];
/** Time between two actions. The whole script takes less time than any timer. */
const STEP_MS = 1;
/** Everything else that the seed would decide has no influence on these runs. */
const SEED = 1;

/** A cluster in which messages arrive only if the script delivers them. Two clients submit one request each. */
export function planFor(pins: Pins, liars: readonly number[]): Plan {
  const clients = OPERATIONS.length;
  const plan = drawPlan(SEED, {
    ...CALM,
    ...pins,
    mode: "random",
    scene: "none",
    clients,
    requests: 0,
    batch: 1,
    pipeline: 1,
    reads: "ordered",
  });
  const correct = Array.from({ length: plan.replicas }, (_, id) => id).filter((id) => !liars.includes(id));
  return {
    ...plan,
    settings: {
      ...plan.settings,
      checkpointInterval: 32,
      statusIntervalMs: 1_000,
      viewChangeTimeoutMs: 5_000,
      clientRetryMs: 5_000,
      inOrder: "never",
    },
    network: { ...plan.network, delayMsMin: 1, delayMsMax: 1, drop: 1 },
    liars: liars.map((replica) => ({ replica, behaviour: "silent" })),
    actions: OPERATIONS.map((operation, client) => ({ at: 0, kind: "submit", client, operations: [operation], readOnly: false })),
    heal: { at: STEP_MS, core: correct, withinMs: HEALED_WITHIN_MS, clients: "idle" },
  };
}

/** The requests that the clients of the plan send. */
export function requestsIn(plan: Plan): readonly Signed[] {
  const requests = new Map<number, Signed>();
  const world = new World(
    plan,
    () => {},
    false,
    ({ from, signed }) => {
      if (from.role === "client") requests.set(from.id, signed);
    },
  );
  world.begin();
  for (const action of plan.actions) world.carryOut(action);
  return [...requests.values()];
}

/** Adds to a script what happens to a correct replica, and returns the actions that it has added. */
export function extend(script: Action[], { liars }: Plan, replica: number, cause: Cause): readonly Action[] {
  const added = deedsFor(liars, replica, cause).map((deed, i) => ({ at: (script.length + i + 1) * STEP_MS, ...deed }));
  script.push(...added);
  return added;
}

function deedsFor(liars: Plan["liars"], replica: number, cause: Cause): readonly Deed[] {
  const { input } = cause;
  if (input.kind === "timer-fired") return [{ kind: "fire", replica, timer: input.timer }];
  if (input.kind === "start")
    return cause === START
      ? []
      : [
          { kind: "crash", replica, effects: 0, torn: 0 },
          { kind: "restart", replica },
        ];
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
