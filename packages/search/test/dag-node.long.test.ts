import { Random } from "@bft/basics/random";
import { type ProtocolMessage, pack, sum, type TraceEvent } from "@bft/core";
import { addProtocol, type CustomProtocol } from "@bft/core/protocols";
import { simulate } from "@bft/sim";
import { expect } from "chai";
import { seeds } from "../../../test/support/profile.ts";
import { inProject } from "../../../test/support/project.ts";
import mysticeti from "../../core/src/protocols/one-file/mysticeti.ts";
import type { Flight } from "../../sim/src/world/world.ts";
import { Strategy } from "../src/driver/strategy.ts";
import { beginningOf, DagCluster } from "../src/targets/dag/cluster.ts";
import { mixtureIn } from "../src/targets/dag/network.ts";
import { Round } from "../src/targets/dag/round.ts";
import { scriptOf } from "../src/targets/dag/script.ts";
import { DagSetting } from "../src/targets/dag/setting.ts";

const ROUNDS = 9;
const LIAR = 1;

const textOf = (from: number, { name, body }: ProtocolMessage) => `${from} ${name} ${body}`;

/** A random run with a liar, which goes through a snapshot after each round, and all that its correct nodes say. */
function played(setting: DagSetting, seed: number) {
  const random = new Random(seed);
  const said = new Set<string>();
  let end = beginningOf(setting, [LIAR]);
  for (let round = 0; round < ROUNDS; round++) {
    const cluster = new DagCluster(end);
    cluster.onSent = ({ from, to, message }) => from !== LIAR && to !== from && said.add(textOf(from, pack(message, 0, null)));
    const strategy = new Strategy(random);
    new Round(cluster, strategy).play(mixtureIn(cluster, strategy));
    expect(cluster.isSuspicious, `seed ${seed}: the rules have thrown`).to.equal(false);
    end = cluster.snapshot();
  }
  return { end, said };
}

/** Returns how many batches the replicas have executed. */
function expectSameInSimulator(setting: DagSetting, seed: number): number {
  const { end, said } = played(setting, seed);
  const plan = scriptOf(end);
  const correct = end.nodes.filter(({ id }) => id !== LIAR);
  const executed = new Map(correct.map(({ id }): [number, string[]] => [id, []]));
  const reallySaid = new Set<string>();
  const onEvent = (event: TraceEvent) => event.kind === "executed" && executed.get(event.replica)?.push(event.digest);
  const onFlight = ({ signed: { signer, message } }: Flight) => {
    if (message.kind === "own" && signer.id !== LIAR) reallySaid.add(textOf(signer.id, message as ProtocolMessage));
  };
  simulate({ ...plan, heal: { ...plan.heal, core: [], withinMs: 0 } }, onEvent, [], { onFlight });
  const only = (these: Set<string>, those: Set<string>) => [...these].filter((each) => !those.has(each));
  const differences = { onlyNodes: only(said, reallySaid), onlyReplicas: only(reallySaid, said) };
  expect(differences, `seed ${seed}`).to.deep.equal({ onlyNodes: [], onlyReplicas: [] });
  const digests = correct.map(({ state }) => state.executed.map(({ digest }) => digest));
  expect([...executed.values()], `seed ${seed}`).to.deep.equal(digests);
  return digests.flat().length;
}

function expectSameRuns(protocol: string): void {
  const setting = new DagSetting({ protocol, f: 1 });
  expect(sum(seeds(8, 100), (seed) => expectSameInSimulator(setting, seed))).to.be.greaterThan(0);
}

type Replica = Parameters<CustomProtocol["start"]>[0];

/** Mysticeti with a further rule, which reports what it sees of its replica in the field `text` of a message `note`. */
function noting(
  name: string,
  observer: (
    replica: Replica & { dag: { pending: readonly { from: number; message: { batch: { digest: string } } }[] } },
  ) => () => unknown,
): string {
  const base = mysticeti as unknown as CustomProtocol;
  addProtocol(`./dag-${name}.js`, {
    ...base,
    messages: { ...mysticeti.messages, note: { text: "digest" } },
    start(replica) {
      const [rules, observe] = [base.start(replica), observer(replica as never)];
      return {
        ...rules,
        accepts: (message, from) => message.kind === "note" || rules.accepts?.(message, from) !== false,
        advance() {
          const seen = observe();
          rules.advance?.();
          replica.tell({ kind: "note", text: replica.hash(seen) });
        },
      };
    },
  } as CustomProtocol);
  return `./dag-${name}.js`;
}

describe("a node of the search round by round", () => {
  for (const protocol of ["bullshark", "mysticeti"])
    it(`runs the rules of ${protocol} as the real runtime does`, () => expectSameRuns(protocol));

  for (const name of ["sailfish", "cordial-miners"])
    it(`runs the rules of ${name} as the real runtime does`, async () => {
      addProtocol(`./dag-${name}.js`, (await import(inProject(`test/fixtures/protocols/${name}.js`))).default);
      expectSameRuns(`./dag-${name}.js`);
    });

  it("shows the rules the view, the leader and the requests that a real replica shows them", () => {
    expectSameRuns(noting("fields", (replica) => () => [replica.view, replica.leader, replica.waiting, replica.executed]));
  });

  it("finds a batch by its digest where a real replica does, and fetches it from another node otherwise", () => {
    const found = new Set<boolean>();
    const protocol = noting("fetch", (replica) => () => {
      const blocks = replica.dag.pending.map(({ from, message }) => ({ from, digest: message.batch.digest }));
      // A replica is not sure to find the batch of its own block (`DagNode.held`), and a liar can copy that batch.
      const own = new Set(blocks.filter(({ from }) => from === replica.id).map(({ digest }) => digest));
      const held = blocks.filter(({ digest }) => !own.has(digest)).map(({ digest }) => replica.fetch(digest) !== null);
      for (const each of held) found.add(each);
      return held;
    });
    expectSameRuns(protocol);
    expect(found).to.have.all.keys(true, false);
  });
});
