export interface Template {
  /** Returns the content of each new file, by file name. `text` is the source code that a new protocol is copied from. */
  readonly files: (name: string, text: string) => Readonly<Record<string, string>>;
  /** Commands to try out the example. */
  readonly next: (name: string) => readonly string[];
}

export const TEMPLATES: Readonly<Record<"experiment" | "lie" | "protocol" | "scenario" | "service", Template>> = {
  experiment: {
    next: (name) => [`bft experiment run ${name}.yaml`],
    files: (name) => ({
      [`${name}.yaml`]: `name: ${name}
about: How protocols scale over five continents, and what happens when the leader crashes.
protocols: [pbft, hotstuff]
replicas: [4, 16, 32]
regions: [us-west-2, eu-west-1, ap-southeast-2, sa-east-1, us-east-1]
bandwidth: 100 Mbit/s
load: { until: saturation, payload: 500 }
faults: { none: [], crash: [kill primary @8s] }
seeds: 1
plots: [latency over throughput, throughput over replicas, throughput over time]
`,
    }),
  },
  lie: {
    next: (name) => [
      `bft byzantine 1 ./${name}.js`,
      `bft sim run --liars 1 --behaviour ./${name}.js --seeds 100`,
      `node --test ${name}.test.js`,
    ],
    files: (name) => ({
      [`${name}.js`]: `/**
 * Gives clients a wrong answer, and sends nothing to the last replica.
 *
 * This is called with every message that the lying replica wants to send, once for each receiver.
 * Return another message to send that one instead, null to send nothing, or undefined to tell the truth.
 * To see the messages, add console.log(to, message) and run: bft sim replay --seed 1 --liars 1 --behaviour ./${name}.js
 *
 * @type {import("bft-cli/lie").Lie}
 */
export default function lie(message, to, liar) {
  if (message.kind === "reply") return { ...message, results: [{ ok: true, value: "a lie" }] };
  if (to === liar.replicas - 1) return null;
}
`,
      [`${name}.test.js`]: `import assert from "node:assert/strict";
import test from "node:test";
import lie from "./${name}.js";

const liar = { id: 1, replicas: 4, faults: 1, accomplices: [1], random: Math.random };

test("the last replica hears nothing, and the others hear the truth", () => {
  assert.equal(lie({ kind: "prepare" }, 3, liar), null);
  assert.equal(lie({ kind: "prepare" }, 2, liar), undefined);
});
`,
    }),
  },
  protocol: {
    next: (name) => [
      `bft sim run --protocol ./${name}.js --seeds 100`,
      `bft up --protocol ./${name}.js`,
      `node --test ${name}.test.js`,
    ],
    files: (name, text) => ({
      [`${name}.js`]: text,
      [`${name}.test.js`]: `import assert from "node:assert/strict";
import test from "node:test";
import protocol from "./${name}.js";

test("only one of four replicas proposes the waiting requests", () => {
  const batch = { digest: "a" };
  const proposers = [0, 1, 2, 3].filter((id) => {
    const told = [];
    const tell = (message) => told.push(message);
    const replica = {
      ...{ id, replicas: 4, faults: 1, quorum: 3, executed: 0, origin: 0, waiting: 1, isBusy: true },
      ...{ leader: null, view: 0, timeout: 1000, patience: 5, hasLostDisk: false },
      remember: (fields) => ({ ...fields }),
      rememberEach: (fields) => () => ({ ...fields }),
      heard: () => new Map(),
      certificate: () => null,
      waited: () => false,
      hash: (value) => JSON.stringify(value),
      take: () => batch,
      execute() {},
      save() {},
      tell,
      broadcast: tell,
    };
    const rules = protocol.start(replica);
    rules.advance?.();
    if (replica.leader === id) rules.onRequests?.();
    return told.some((message) => message.batch === batch);
  });
  assert.equal(proposers.length, 1);
});
`,
    }),
  },
  scenario: {
    next: (name) => [`bft compare ${name}.yaml --sim`, `bft scenario run ${name}.yaml`],
    files: (name) => ({
      [`${name}.yaml`]: `name: ${name}
about: The leader crashes, and the others go on without it.
steps:
  - submit: set x 1
  - kill: primary
  - submit: get x
    gives: 1
  - restart: one down
  - expect: { agreement: held, linearizability: held }
`,
    }),
  },
  service: {
    next: (name) => [
      `bft up --service ./${name}.js`,
      'bft submit "vote ann"',
      `bft sim run --service ./${name}.js --seeds 100`,
      `node --test ${name}.test.js`,
    ],
    files: (name) => ({
      [`${name}.js`]: `/**
 * Counts votes. Every replica runs this for every operation, in the same order.
 * Keep everything in the store: variables are lost after each operation.
 *
 * @type {import("bft-cli/service").Service}
 */
export default function execute(store, operation) {
  const [, word, name] = /^(vote|result) (\\w+)$/.exec(operation) ?? [];
  if (!name) throw new Error("expected: vote <name> | result <name>");
  const count = Number(store.get(name) ?? 0);
  if (word === "result") return count;
  store.put(name, String(count + 1));
  return \`\${name} has \${count + 1}\`;
}

/** Operations for bft sim and bft bench. */
export const examples = ["vote ann", "vote bob", "result ann"];
`,
      [`${name}.test.js`]: `import assert from "node:assert/strict";
import test from "node:test";
import execute from "./${name}.js";

test("two votes are counted", () => {
  const values = new Map();
  const store = { get: (key) => values.get(key), put: (key, value) => values.set(key, value) };
  execute(store, "vote ann");
  assert.equal(execute(store, "vote ann"), "ann has 2");
  assert.equal(execute(store, "result ann"), 2);
});
`,
    }),
  },
};
