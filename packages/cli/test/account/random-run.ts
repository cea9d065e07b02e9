import type { Fault } from "@bft/basics/faults";
import { Random } from "@bft/basics/random";
import { range, type TraceEvent } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { behavioursOf } from "@bft/lies";
import { type Account, Ledger, type Rules, rulesOf } from "@bft/observe/account";
import { quietPlan, SimulatedCluster } from "@bft/sim/interactive";
import type { DashboardState } from "../../src/dashboard/state.ts";
import { killing, lying } from "./examples.ts";
import { noteMessage, type Played, type Proposal, type Quorum } from "./played.ts";
import type { Script, TimedStep } from "./script.ts";
import { watched } from "./watched.ts";

const LIES = [
  "equivocate",
  "equivocate",
  "collude",
  "wrong-reply",
  "silent",
  "wrong-digest",
  "two-faced-votes",
  "invent-operation",
];

/** For each protocol, its share of the random runs. */
export const RUN_SHARES = { pbft: 26, raft: 8, multipaxos: 6, hotstuff: 5, tendermint: 5 };

/** Faults that chance seldom combines. Each list has the faults before the first, second and third request. */
export const RARE_FAULTS: Readonly<Record<string, readonly (readonly Fault[])[]>> = {
  "a partition into halves": [
    [
      {
        kind: "partition",
        groups: [
          [0, 1],
          [2, 3],
        ],
      },
    ],
    [{ kind: "heal" }],
  ],
  "two liars with a plan": [[], [lying("collude", 0, 1)]],
  "two liars without a plan": [[lying("equivocate", 0, 1)]],
  "a liar that repeats requests": [[], [lying("repeat-request", 0)]],
  "a dead replica beside a liar": [[killing(0), lying("equivocate", 1)]],
  "a liar that keeps asking for views": [[lying("endless-view-changes", 3)]],
  "a primary that is paused": [[{ kind: "pause", replicas: [0] }], [{ kind: "resume", replicas: [0] }]],
  "a liar that skips a number": [[lying("seq-gap", 0)]],
  "two liars with the same false reply": [[lying("wrong-reply", 0, 1)]],
  "a liar that copies a request": [[lying("seq-off-by-one", 0)]],
  "a liar that tells too few": [[lying("too-few", 0)]],
  "a silent primary": [[lying("silent", 0)]],
  "only liars beside a dead replica": [[killing(3), lying("equivocate", 0, 1, 2)]],
  "a dead victim": [[killing(3), lying("equivocate", 0)]],
  "a lie after a restart": [[killing(0)], [{ kind: "restart", replicas: [0] }, lying("equivocate", 1)]],
};

/** A few requests and faults in a cluster with f = 1. Unlike in a `Lecture`, a fault can hit the middle of a request. */
export class Run implements Played {
  readonly replicas: number;
  readonly rules: Rules;
  readonly contents = new Map<string, readonly string[]>();
  readonly shortForms = new Map<string, readonly Proposal[]>();
  readonly quorums = new Map<string, Quorum>();
  readonly deeds = [];
  readonly cluster: SimulatedCluster;
  readonly protocol: string;
  readonly #seed: number;
  readonly #steps: TimedStep[] = [];
  #submitted = 0;

  constructor(protocol: string, seed: number) {
    const quiet = quietPlan({ protocol, faults: 1, service: "kv", seed });
    const plan = {
      ...quiet,
      settings: { ...quiet.settings, statusIntervalMs: 700 },
      network: { ...quiet.network, delayMsMax: 9 },
    };
    [this.protocol, this.#seed, this.replicas] = [protocol, seed, plan.replicas];
    this.rules = rulesOf(protocol, plan.replicas, 1);
    this.cluster = new SimulatedCluster(plan, { detail: true, sent: ({ signed }) => noteMessage(this, signed) });
    this.cluster.runTo(protocolNamed(protocol).toleratesLies ? 50 : 3000);
  }

  get events(): readonly TraceEvent[] {
    return this.cluster.events;
  }

  get script(): Script {
    return { stage: "run", protocol: this.protocol, faults: 1, seed: this.#seed, settings: {}, steps: [...this.#steps] };
  }

  play(step: TimedStep["step"], waitMs = 0): void {
    const { cluster } = this;
    const { now } = cluster;
    this.#steps.push({ step, waitMs });
    if (typeof step === "string") cluster.at(now + 1, { kind: "submit", client: ++this.#submitted % 2, operations: [step] });
    else if (typeof step === "object" && step.kind !== "race" && step.kind !== "give-up") cluster.at(now, step);
    else throw new RangeError("a run has only faults and single requests; play this script as a lecture");
    if (waitMs === 0) return;
    cluster.runTo(now + waitMs);
    for (const id of range(this.replicas))
      for (const slot of cluster.status(id)?.slots ?? [])
        if (slot.committed && slot.prepared) this.quorums.set(`${id} ${slot.seq}`, slot);
  }
}

export function playedRun({ protocol, seed, steps }: Script): Run {
  const run = new Run(protocol, seed);
  for (const { step, waitMs } of steps) run.play(step, waitMs);
  return run;
}

/** Three requests, and before each of them perhaps a crash, a restart, a lie or a cut, unless `faults` chooses these. */
export function randomRun(protocol: string, seed: number, faults?: readonly (readonly Fault[])[]): Run {
  const random = new Random(seed, "account");
  const run = new Run(protocol, seed);
  const ids = range(run.replicas);
  const lies = LIES.filter((lie) => behavioursOf(protocol).some(({ name }) => name === lie));
  const fault = (): Fault => {
    const replicas = [random.chance(0.4) ? 0 : random.pick(ids)];
    const down = ids.filter((id) => !run.cluster.world.replicas[id]?.up);
    const behaviour = random.pick(lies);
    return random.pick<Fault>([
      { kind: "kill", replicas },
      { kind: "restart", replicas: down.length > 0 ? down : replicas },
      { kind: "byzantine", replicas: behaviour === "collude" ? [0, 1] : replicas, behaviour },
      { kind: "byzantine", replicas, behaviour: random.pick(lies) },
      random.chance(0.5) ? { kind: "partition", groups: [replicas] } : { kind: "heal" },
    ]);
  };
  for (const count of range(3, 1)) {
    for (const chosen of faults?.[count - 1] ?? []) run.play(chosen);
    if (faults === undefined && random.chance(0.8)) run.play(fault());
    // Some faults come in the middle of a request.
    run.play(
      count === 2 ? "get x" : `set x ${count}`,
      random.pick(faults === undefined ? [12, 150, 150, 2400] : [150, 2400, 4000]),
    );
  }
  return run;
}

/** What the screens know after the first `events` of a run. Only the last look has a dashboard. */
export interface Look {
  readonly events: readonly TraceEvent[];
  readonly accounts: readonly Account[];
  readonly dashboard: DashboardState | null;
}

/** Looks once in the middle of the run, between two moments, and once at its end. */
export function looksAt({ protocol, rules, events }: Played): readonly Look[] {
  const ledger = new Ledger(rules);
  const accounts = () => range(12, 1).flatMap((seq) => ledger.accountOf(seq) ?? []);
  const middle = events.findIndex(({ at }) => at > (events[events.length >> 1]?.at ?? 0));
  const looks: Look[] = [];
  for (const [index, event] of events.entries()) {
    if (index === middle) looks.push({ events: events.slice(0, index), accounts: accounts(), dashboard: null });
    ledger.observe(event);
  }
  return [...looks, { events, accounts: accounts(), dashboard: watched(events, protocol, 1, { columns: 80, rows: 24 }) }];
}
