import { Random } from "@bft/basics/random";
import { clientId, clientPrincipal, messageIdOf, range, type Signed, type TraceEvent } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { behavioursOf, simPorts } from "@bft/lies";
import { type Order, quietPlan, SimulatedCluster } from "@bft/sim/interactive";
import { killing, lying } from "./examples.js";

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
const HASHING = simPorts(clientPrincipal(clientId(0)));

type Proposal = Readonly<{ view: number; seq: number; digest: string }>;

/** Notes the proposals in a short new-view, which its events omit. */
export function noteShortForm(shortForms: Map<string, readonly Proposal[]>, signed: Signed): void {
  if (signed.kind !== "short-new-view") return;
  const { prePrepares } = signed.message as unknown as { prePrepares: readonly { message: Proposal }[] };
  const proposals = prePrepares.map(({ message }) => message);
  shortForms.set(messageIdOf(signed), proposals);
}

export interface RandomRun {
  readonly protocol: string;
  readonly replicas: number;
  readonly events: readonly TraceEvent[];
  /** The operations in each batch, read from the bytes on the network. */
  readonly contents: ReadonlyMap<string, readonly string[]>;
  /** By message id: the proposals in each short new-view, also read from the network. */
  readonly shortForms?: ReadonlyMap<string, readonly Proposal[]>;
  /** By replica and number: the voters that the machine itself has in its quorums. */
  readonly quorums: ReadonlyMap<string, { view: number; digest: string | null; commits: readonly number[] }>;
}

/** Faults that chance seldom combines. Each list has the orders before the first, second and third request. */
export const SCRIPTS: Readonly<Record<string, readonly (readonly Order[])[]>> = {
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

/** A few requests, and before each of them perhaps a crash, a restart, a lie or a cut. A `script` chooses these. */
export function randomRun(protocol: string, seed: number, script?: readonly (readonly Order[])[]): RandomRun {
  const random = new Random(seed, "account");
  const quiet = quietPlan({ protocol, faults: 1, service: "kv", seed });
  const plan = { ...quiet, settings: { ...quiet.settings, statusIntervalMs: 700 }, network: { ...quiet.network, delayMsMax: 9 } };
  const contents = new Map<string, readonly string[]>();
  const shortForms = new Map<string, readonly Proposal[]>();
  const cluster = new SimulatedCluster(plan, {
    detail: true,
    sent({ signed }) {
      noteShortForm(shortForms, signed);
      for (const { digest, operations } of protocolNamed(protocol).batchesIn?.(signed, HASHING) ?? [])
        contents.set(digest, operations);
    },
  });
  const ids = range(plan.replicas);
  const lies = LIES.filter((lie) => behavioursOf(protocol).some(({ name }) => name === lie));
  const fault = (): Order => {
    const replicas = [random.chance(0.4) ? 0 : random.pick(ids)];
    const down = ids.filter((id) => !cluster.world.replicas[id]?.up);
    const behaviour = random.pick(lies);
    return random.pick<Order>([
      { kind: "kill", replicas },
      { kind: "restart", replicas: down.length > 0 ? down : replicas },
      { kind: "byzantine", replicas: behaviour === "collude" ? [0, 1] : replicas, behaviour },
      { kind: "byzantine", replicas, behaviour: random.pick(lies) },
      random.chance(0.5) ? { kind: "partition", groups: [replicas] } : { kind: "heal" },
    ]);
  };
  const quorums = new Map();
  let now = protocolNamed(protocol).toleratesLies ? 50 : 3000;
  for (const count of range(3, 1)) {
    cluster.runTo(now);
    for (const order of script?.[count - 1] ?? []) cluster.at(now, order);
    if (script === undefined && random.chance(0.8)) cluster.at(now, fault());
    cluster.at(now + 1, { kind: "submit", client: count % 2, operations: [count === 2 ? "get x" : `set x ${count}`] });
    // Some faults come in the middle of a request.
    now += random.pick(script === undefined ? [12, 150, 150, 2400] : [150, 2400, 4000]);
    cluster.runTo(now);
    for (const id of ids)
      for (const slot of cluster.status(id)?.slots ?? [])
        if (slot.committed && slot.prepared) quorums.set(`${id} ${slot.seq}`, slot);
  }
  return { protocol, replicas: plan.replicas, events: cluster.events, contents, shortForms, quorums };
}
