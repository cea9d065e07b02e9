import type { Action, Plan, UntimedAction } from "@bft/sim";
import * as fc from "fast-check";
import { anyCharacter } from "../../../../test/support/characters.ts";

/** A small plan with every kind of action. */
export const SAMPLE: Plan = {
  seed: 42,
  protocol: "pbft",
  service: "kv",
  faults: 1,
  replicas: 4,
  clients: 2,
  settings: {
    checkpointInterval: 4,
    pipelineDepth: 2,
    batchOperationsMax: 8,
    clientWindow: 1,
    viewChangeTimeoutMs: 500,
    statusIntervalMs: 100,
    clientRetryMs: 300,
    reads: "fast",
    compact: false,
    digestsPerStep: 1,
    batchBytesMax: 1024,
    answerBytesMax: 200,
    operationSteps: 400_000,
    inOrder: "never",
    clockRates: [1, 0.95, 1, 1.05],
  },
  network: { delayMsMin: 1, delayMsMax: 20.5, late: 0.1, lateMsMax: 500, drop: 0.25, duplicate: 1e-7, echo: 0.5, reorder: true },
  liars: [{ replica: 1, behaviour: "equivocate" }],
  twins: [3],
  lyingClients: [{ client: 1, behaviour: "two-faced" }],
  actions: [
    { at: 0, kind: "submit", client: 0, operations: ["set x 1", 'say "hi", \\ or\nnot'], readOnly: false },
    { at: 0.5, kind: "submit", client: 1, operations: ["get x"], readOnly: true },
    { at: 100, kind: "crash", replica: 2, effects: 3, torn: 1 },
    { at: 100, kind: "crash", replica: 2, effects: 0, torn: 0 },
    { at: 105, kind: "power-cut", replica: 0, effects: 0, torn: 1000 },
    { at: 110, kind: "wipe", replica: 2 },
    { at: 110, kind: "install", replica: 1 },
    { at: 115, kind: "mislay", replica: 0, file: "key" },
    { at: 115, kind: "mislay", replica: 1, file: "cluster.json" },
    { at: 120, kind: "restart", replica: 2 },
    { at: 130, kind: "cut", from: [0, 1], to: [2, 3] },
    { at: 135, kind: "cut", from: [0], to: [1, 2], partition: true },
    { at: 140, kind: "clog", from: [0], to: [] },
    { at: 145, kind: "lose", message: "view-change", from: [0], to: [1, 2] },
    { at: 146, kind: "lose", message: "message", from: [1], to: [0], view: 3 },
    { at: 146, kind: "carry", replica: 0, receiver: 2, message: "prepare", view: 3, nth: 12, delays: [0.25, 300] },
    { at: 146, kind: "carry-request", client: 1, receiver: 2, message: "request", nth: 1, delays: [] },
    { at: 146, kind: "carry-reply", replica: 1, client: 0, message: "reply", view: 0, nth: 22, delays: [7] },
    { at: 147, kind: "isolate", seq: 3, ms: 0.5 },
    { at: 150, kind: "slow", replica: 4, inputMs: 5 },
    { at: 160, kind: "mend" },
    { at: 162, kind: "pause", replica: 1 },
    { at: 164, kind: "resume", replica: 1 },
    {
      at: 165,
      kind: "impair",
      from: [1],
      to: [0, 2],
      impairment: { delayMs: 20, jitterMs: 5, drop: 0.1, duplicate: 0, reorder: 1 },
    },
    { at: 166, kind: "impair", from: [1], to: [0, 2], impairment: null },
    { at: 167, kind: "behave", replica: 1, behaviour: "silent", accomplices: [1] },
    { at: 168, kind: "behave", replica: 2, behaviour: "equivocate", accomplices: [1, 2] },
    { at: 169, kind: "behave", replica: 1, behaviour: null, accomplices: [] },
    { at: 170, kind: "restart-client", client: 1 },
    { at: 180, kind: "cut-client", client: 0, replicas: [1, 2] },
    { at: 180, kind: "replace", replica: 2 },
    { at: 180, kind: "grow", faults: 2 },
    { at: 180, kind: "replace", replica: 6 },
    { at: 180, kind: "shrink", faults: 1 },
  ],
  heal: {
    at: 200,
    core: [0, 2],
    withinMs: 20_000,
    clients: "idle",
    deaf: [3],
    trials: [{ kind: "wipe", replica: 2 }, { kind: "kill", replica: 0 }, { kind: "blackout" }],
  },
};

const share = fc.double({ min: 0, max: 1, noNaN: true });
const time = fc.oneof(fc.nat(100_000), fc.double({ min: 0, max: 1e9, noNaN: true }));
const word = fc.stringMatching(/^[a-z][a-z0-9-]{0,12}$/);

function actionKinds(replicas: number, clients: number): fc.Arbitrary<UntimedAction> {
  const replica = fc.nat(replicas - 1);
  const some = fc.uniqueArray(replica);
  const operations = fc.array(fc.string({ unit: anyCharacter }), { minLength: 1, maxLength: 4 });
  const wholeMs = fc.nat(60_000);
  // A transcript says `cut` for a link that only drops messages, and drops all of them.
  const drop = fc.double({ min: 0, max: 1, maxExcluded: true, noNaN: true });
  const impairment = fc.record({ delayMs: wholeMs, jitterMs: wholeMs, drop, duplicate: share, reorder: share });
  return fc.oneof(
    fc.record({ kind: fc.constant("submit" as const), client: fc.nat(clients - 1), operations, readOnly: fc.boolean() }),
    fc.record({ kind: fc.constantFrom("crash" as const, "power-cut" as const), replica, effects: fc.nat(9), torn: fc.nat(3) }),
    fc.record({ kind: fc.constantFrom("restart" as const, "wipe" as const, "pause" as const, "resume" as const), replica }),
    fc.record({ kind: fc.constant("impair" as const), from: some, to: some, impairment: fc.option(impairment) }),
    fc.tuple(replica, some, word).map(([replica, others, behaviour]) => ({
      kind: "behave" as const,
      replica,
      behaviour,
      accomplices: [...new Set([replica, ...others])],
    })),
    fc.record({ kind: fc.constant("behave" as const), replica, behaviour: fc.constant(null), accomplices: fc.constant([]) }),
    fc.record({ kind: fc.constantFrom("cut" as const, "clog" as const), from: some, to: some }),
    fc.record(
      { kind: fc.constant("lose" as const), message: word, from: some, to: some, view: fc.nat(999) },
      { requiredKeys: ["kind", "message", "from", "to"] },
    ),
    fc.record({ kind: fc.constant("slow" as const), replica, inputMs: time }),
    fc.record({ kind: fc.constant("cut-client" as const), client: fc.nat(clients - 1), replicas: some }),
    fc.constant({ kind: "mend" as const }),
    fc.record({ kind: fc.constant("replace" as const), replica }),
    fc.record({ kind: fc.constantFrom("grow" as const, "shrink" as const), faults: fc.nat(9) }),
    fc.record({ kind: fc.constant("restart-client" as const), client: fc.nat(clients - 1) }),
  );
}

function actions(replicas: number, clients: number): fc.Arbitrary<Action[]> {
  return fc
    .array(fc.tuple(time, actionKinds(replicas, clients)), { maxLength: 12 })
    .map((all) => all.sort(([a], [b]) => a - b).map(([at, action]) => ({ at, ...action })));
}

export const plans: fc.Arbitrary<Plan> = fc
  .tuple(fc.integer({ min: 0, max: 3 }), fc.nat(2), fc.integer({ min: 1, max: 4 }), fc.constantFrom([], [0], [0, 2]))
  .chain(([faults, spare, clients, drawn]) => {
    const replicas = 3 * faults + 1 + spare;
    const twins = drawn.filter((twin) => twin < replicas);
    const ids = fc.uniqueArray(fc.nat(replicas - 1));
    const network = fc
      .record({
        low: time,
        high: time,
        late: share,
        lateMsMax: time,
        drop: share,
        duplicate: share,
        echo: share,
        reorder: fc.boolean(),
      })
      .map(({ low, high, ...rest }) => ({ ...rest, delayMsMin: Math.min(low, high), delayMsMax: Math.max(low, high) }));
    return fc.record({
      seed: fc.nat(),
      protocol: fc.oneof(word, fc.constant("python3 ./replica.py")),
      service: word,
      faults: fc.constant(faults),
      replicas: fc.constant(replicas),
      clients: fc.constant(clients),
      settings: fc.record({
        checkpointInterval: fc.nat(1000),
        pipelineDepth: fc.nat(1000),
        batchOperationsMax: fc.nat(1000),
        clientWindow: fc.nat(1000),
        viewChangeTimeoutMs: time,
        statusIntervalMs: time,
        clientRetryMs: time,
        reads: fc.constantFrom("ordered" as const, "fast" as const),
        compact: fc.boolean(),
        digestsPerStep: fc.nat(1000),
        batchBytesMax: fc.nat(1e6),
        answerBytesMax: fc.nat(1e6),
        operationSteps: fc.nat(1e6),
        clockRates: fc.array(share, { minLength: replicas, maxLength: replicas }),
      }),
      network,
      liars: ids.chain((some) => fc.tuple(...some.map((replica) => word.map((behaviour) => ({ replica, behaviour }))))),
      twins: fc.constant(twins),
      lyingClients: fc
        .uniqueArray(fc.nat(clients - 1))
        .chain((some) => fc.tuple(...some.map((client) => word.map((behaviour) => ({ client, behaviour }))))),
      actions: actions(replicas + twins.length, clients),
      // In a transcript, the end of faults comes after all actions.
      heal: fc.record(
        {
          at: fc.constant(2e9),
          core: ids,
          withinMs: time,
          clients: fc.constantFrom("idle" as const, "busy" as const),
          deaf: fc.uniqueArray(fc.nat(replicas - 1), { minLength: 1 }),
          trials: fc.array(
            fc.record({ kind: fc.constantFrom("wipe" as const, "kill" as const), replica: fc.nat(replicas - 1) }),
            { minLength: 1, maxLength: 4 },
          ),
          answersOnly: fc.constant(true as const),
        },
        { requiredKeys: ["at", "core", "withinMs"] },
      ),
    });
  });
