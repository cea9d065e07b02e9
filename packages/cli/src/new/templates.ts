import { bft } from "@bft/basics/commands";

interface Example {
  readonly text: string;
  /** Code comes with a test, which can use `assert` and `test`. */
  readonly test?: string;
  readonly next: string[];
}

export type Kind = "experiment" | "lie" | "protocol" | "scenario" | "service";

/** `source` is the code that a new protocol is copied from. Only protocols can be TypeScript. */
type Template = (wanted: Readonly<Record<"name" | "file" | "source", string> & { isTypeScript: boolean }>) => Example;

export const TEMPLATES: Readonly<Record<Kind, Template>> = {
  experiment: ({ name, file }) => ({
    next: [bft`experiment run ${file}`.typed()],
    text: `name: ${name}
about: How protocols scale over five continents, and what happens when the leader crashes.
protocols: [pbft, hotstuff]
replicas: [4, 7, 16]   # up to 256; larger clusters and faster links take longer to simulate
regions: [us-west-2, eu-west-1, ap-southeast-2, sa-east-1, us-east-1]
bandwidth: 25 Mbit/s
load: { until: saturation, payload: 1000 }
faults: { none: [], crash: [kill primary @4s] }
seeds: 1
plots: [latency over throughput, throughput over replicas, throughput over time]
`,
  }),
  lie: ({ file }) => ({
    next: [bft`byzantine 1 ./${file}`.typed(), bft`sim run --liars 1 --behaviour ./${file} --seeds 100`.typed()],
    text: `/**
 * Gives clients a wrong answer, and sends nothing to the last replica.
 *
 * This is called with every message that the lying replica wants to send, once for each receiver.
 * Return another message to send that one instead, null to send nothing, or undefined to tell the truth.
 * To see the messages, add console.log(to, message) and run: bft sim replay --seed 1 --liars 1 --behaviour ./${file}
 *
 * @type {import("bft-cli/lie").Lie}
 */
export default function lie(message, to, liar) {
  if (message.kind === "reply") return { ...message, results: [{ ok: true, value: "a lie" }] };
  if (to === liar.replicas - 1) return null;
}
`,
    test: `import lie from "./${file}";

const liar = { id: 1, replicas: 4, faults: 1, accomplices: [1], random: Math.random };

test("the last replica hears nothing, and the others hear the truth", () => {
  assert.equal(lie({ kind: "prepare" }, 3, liar), null);
  assert.equal(lie({ kind: "prepare" }, 2, liar), undefined);
});
`,
  }),
  protocol: ({ file, source, isTypeScript }) => ({
    next: [
      bft`test ./${file}`.typed(),
      bft`sim run --protocol ./${file} --seeds 100`.typed(),
      bft`up --protocol ./${file}`.typed(),
    ],
    text: source,
    test: protocolTest(file, source, isTypeScript),
  }),
  scenario: ({ name, file }) => ({
    next: [bft`compare ${file} --sim`.typed(), bft`scenario run ${file}`.typed()],
    text: `name: ${name}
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
  service: ({ file }) => ({
    next: [
      bft`up --service ./${file}`.typed(),
      `${bft`submit`} "vote ann"`,
      bft`sim run --service ./${file} --seeds 100`.typed(),
    ],
    text: `/**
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
    test: `import execute from "./${file}";

test("two votes are counted", () => {
  const values = new Map();
  const store = { get: (key) => values.get(key), put: (key, value) => values.set(key, value) };
  execute(store, "vote ann");
  assert.equal(execute(store, "vote ann"), "ann has 2");
  assert.equal(execute(store, "result ann"), 2);
});
`,
  }),
};

/** A classic needs no test of its own, because `bft test` tries all its runs. */
export const classicTemplate: Template = ({ file, source }) => ({
  next: [bft`test ./${file}`.typed(), bft`up --protocol ./${file}`.typed()],
  text: source,
});

const EMPTY_DAG = "{ top: 0, committed: 0, pending: [], at: () => [], latest: () => [], isPast: () => false }";

function protocolTest(file: string, source: string, isTypeScript: boolean): string {
  const hasDag = /\bdag\./.test(source);
  return `import protocol from "./${file}";

test("${hasDag ? "each" : "only one"} of four replicas proposes the waiting requests", () => {
  const batch = { digest: "a" };
  const proposers = [0, 1, 2, 3].filter((id) => {
    const told${isTypeScript ? ": { batch?: unknown }[]" : ""} = [];
    const replica = {
      ...{ id, replicas: 4, faults: 1, crashes: 0, quorum: 3, executed: 0, origin: 0, isBusy: true },
      ...{ leader: null, view: 0, timeout: 1000, totalStake: 4 },${hasDag ? `\n      dag: ${EMPTY_DAG},` : ""}
      leaderAt: (turn${isTypeScript ? ": number" : ""}) => turn % 4,
      stakeOf: (ids${isTypeScript ? ": Iterable<number>" : ""}) => new Set(ids).size,
      remember: (fields${isTypeScript ? ": object" : ""}) => ({ ...fields }),
      rememberEach: (fields${isTypeScript ? ": object" : ""}) => () => ({ ...fields }),
      heard: () => new Map(),
      certificate: () => null,${source.includes(".certificates(") ? "\n      certificates: () => []," : ""}
      waited: () => false,
      hash: JSON.stringify,
      take: () => batch,
      execute() {},
      tell: told.push.bind(told),
    };
    protocol.start(replica${isTypeScript ? " as never" : ""}).advance?.();
    return told.some((message) => message.batch === batch);
  });
  assert.equal(proposers.length, ${hasDag ? 4 : 1});
});
`;
}
