import { Random } from "@bft/basics/random";
import { byzantineReplicas, range, without } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { ask, at, kill } from "../plan/actions.ts";
import { type Action, type Plan, quietPlan } from "../plan/plan.ts";

/** What a world can have in addition to a quiet network and correct replicas. */
export interface Trouble {
  readonly faults?: number;
  readonly replicas?: number;
  readonly clients?: number;
  /** This many requests come at random times before `endsAt`, unless `happens` contains requests. */
  readonly requests?: number;
  /** All faults end at this time. */
  readonly endsAt?: number;
  readonly network?: Partial<Plan["network"]>;
  readonly retryMs?: number;
  readonly liars?: Plan["liars"];
  readonly twins?: readonly number[];
  readonly happens?: readonly Action[];
  /**
   * The replicas that must keep the cluster working after `endsAt`.
   * By default, all correct ones that the script doesn't leave dead.
   */
  readonly core?: readonly number[];
  /** The speed of each replica's clock: 2 is twice as fast as it should be. */
  readonly clockRates?: readonly number[];
  /** All correct replicas must execute everything in the end. Otherwise, only the clients' answers count. */
  readonly catchUp?: boolean;
  /** Clients keep submitting requests after `endsAt`, until all earlier ones have their answers. */
  readonly busy?: boolean;
  /** Within this time after the last fault, all clients must have their answers. */
  readonly withinMs?: number;
}

/** Enough for several changes of the leader. */
const ANSWERS_WITHIN_MS = 30_000;

export function worldOf(protocol: string, seed: number, trouble: Trouble): Plan {
  const { faults = 1, clients = 2, endsAt = 1_000, network, retryMs = 400, liars = [], twins = [], happens = [] } = trouble;
  const { replicas = byzantineReplicas(faults), requests = 6, clockRates = range(replicas).map(() => 1) } = trouble;
  const quiet = quietPlan({ protocol, faults, service: "kv", seed });
  const asks = happens.filter(({ kind }) => kind === "submit");
  // A request comes before a fault that has the same time.
  const actions = [...(asks.length > 0 ? asks : randomRequests(seed, clients, requests, endsAt)), ...without(happens, ...asks)];
  actions.sort((a, b) => a.at - b.at);
  const lastChange = (id: number) =>
    actions.findLast((each) => (each.kind === "crash" || each.kind === "restart") && each.replica === id);
  const alive = range(replicas).filter((id) => lastChange(id)?.kind !== "crash");
  const oneAtATime = { pipelineDepth: 1, batchOperationsMax: 1, clientWindow: 1 };
  // Programs choose their own timeouts.
  // A `viewChangeTimeoutMs` of 1 turns off the checkers that judge how long programs wait.
  const times = { viewChangeTimeoutMs: 1, statusIntervalMs: 200, clientRetryMs: retryMs, clockRates };
  return {
    ...quiet,
    replicas,
    clients,
    settings: { ...quiet.settings, ...oneAtATime, ...times, compact: false },
    network: { ...quiet.network, delayMsMax: 5, ...network },
    liars,
    twins,
    actions,
    heal: {
      at: endsAt,
      core: trouble.core ?? without(alive, ...liars.map(({ replica }) => replica), ...twins),
      withinMs: trouble.withinMs ?? ANSWERS_WITHIN_MS,
      ...(trouble.catchUp !== true && { answersOnly: true }),
      ...(trouble.busy === true && { clients: "busy" }),
    },
  };
}

export function lying(replica: number, behaviour: string): Trouble {
  return { liars: [{ replica, behaviour }] };
}

/** A demo run, in which the program continues after replica 0 has died. */
export function shortStory(protocol: string): Plan {
  const replicas = protocolNamed(protocol).replicasFor(1);
  const asks = [...at(10, ask(0, "set x 1")), ...at(150, ask(0, "get x"), ask(1, "set x 2")), ...at(350, ask(1, "get x"))];
  const happens = [...asks, ...at(300, kill(0))];
  return worldOf(protocol, 1, { replicas, happens, endsAt: 400 });
}

function randomRequests(seed: number, clients: number, count: number, endsAt: number): readonly Action[] {
  const random = new Random(seed, "requests");
  return range(count).flatMap((index) => {
    const key = random.pick(["a", "b", "c"]);
    const operation = random.chance(0.25) ? `get ${key}` : `set ${key} ${index + 1}`;
    return at(random.below(endsAt), ask(index % clients, operation));
  });
}
