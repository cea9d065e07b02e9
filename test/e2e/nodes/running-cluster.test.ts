import { fileURLToPath } from "node:url";
import { FAULT_WORDS, type Fault, parseFault } from "@bft/basics/faults";
import type { AnyCluster } from "@bft/cluster/folder/cluster";
import { startTemporary, type TemporaryCluster } from "@bft/cluster/lifecycle/temporary";
import type { ClusterModel } from "@bft/cluster/model/model";
import type { RunningCluster } from "@bft/cluster/running/interface";
import { makeFault } from "@bft/cluster/running/make-fault";
import { createNodes } from "@bft/nodes";
import { createCluster, DEFAULT_TIMEOUTS } from "@bft/replica";
import { expect } from "chai";
import { PROGRAMS } from "../../../packages/cli/src/command-line/bundled.ts";
import { running } from "../../../packages/cli/src/running/running.ts";
import { isAlive, until } from "../../support/lab.ts";
import { inProject } from "../../support/project.ts";

const WITHIN_MS = 45_000;
const AROUND_3 = ["0>3", "1>3", "2>3", "3>0", "3>1", "3>2"];

/** One kind of cluster, and all that the contract lets it do differently. */
interface Subject {
  create(dir: string): Promise<AnyCluster>;
  faultyLinks(model: ClusterModel): string[];
  liars(model: ClusterModel): number[];
  /** The links that stay cut after the two commands `bft partition 3` and `bft restart 3`. */
  readonly cutAfterCommands: readonly string[];
  readonly losesMessages: boolean;
}

const SUBJECTS: Readonly<Record<string, Subject>> = {
  "our own replicas": {
    async create(dir) {
      const timeouts = { ...DEFAULT_TIMEOUTS, viewChangeMs: 600_000 };
      return { dir, config: await createCluster({ dir, faults: 1, service: "kv", basePort: null, timeouts }) };
    },
    faultyLinks: ({ replicas }) =>
      replicas.flatMap(({ id, status }) =>
        (status?.links ?? []).flatMap(({ replica, fault }) => (fault ? `${id}>${replica}` : [])),
      ),
    liars: ({ replicas }) => replicas.filter(({ status }) => status?.behaviour).map(({ id }) => id),
    cutAfterCommands: ["0>3", "1>3", "2>3"],
    losesMessages: true,
  },
  "stand-in nodes": {
    create: (dir) =>
      createNodes(dir, {
        node: inProject("test", "e2e", "nodes", "stand-in.ts"),
        app: fileURLToPath(new URL("toy-node.ts", import.meta.url)),
      }),
    faultyLinks: ({ nodes }) => (nodes?.links ?? []).map(({ from, to }) => `${from}>${to}`),
    liars: ({ nodes }) =>
      (nodes?.nodes ?? []).filter(({ isTwin, process }) => isTwin && process !== "down").map(({ replica }) => replica),
    cutAfterCommands: AROUND_3,
    losesMessages: false,
  },
};

function fault(text: string): Fault {
  const parsed = parseFault(text);
  if (!parsed.ok) throw new Error(parsed.error);
  return parsed.value;
}

for (const [name, subject] of Object.entries(SUBJECTS))
  describe(`a running cluster of ${name}`, function () {
    this.timeout(240_000);
    let temporary: TemporaryCluster<AnyCluster>;
    let cluster: RunningCluster;
    const look = () => cluster.look(WITHIN_MS);
    const faultyLinks = async () => subject.faultyLinks(await look()).sort();
    const refusal = (text: string) =>
      cluster.cause(fault(text)).then(
        () => null,
        ({ code }) => code,
      );
    const untilThirdIs = (state: string) =>
      until(`replica 3 is ${state}`, async () => (await look()).replicas[3]?.process === state);

    async function cause(...texts: readonly string[]): Promise<void> {
      for (const text of texts) await makeFault(cluster, fault(text), true);
    }

    before(async () => {
      temporary = await startTemporary(PROGRAMS, subject.create);
      cluster = running(temporary.cluster);
    });
    afterEach(() => cause("heal"));
    after(() => cluster.close().finally(() => temporary.close(false)));

    it("submits a stream in order, and says how far it got if its source fails", async () => {
      const failure = new Error("the source has failed");
      const operations = ["set a 1", "set b 2", "set c 3"];
      function* requestsUntil() {
        for (const operation of operations) yield [operation];
        throw failure;
      }
      const reported: string[] = [];
      const stream = { requestsUntil, timeoutMs: WITHIN_MS, readOnly: false };
      const end = await cluster.submitAll(stream, (outcome) => reported.push(...outcome.operations));
      expect([end, reported]).to.deep.equal([{ answered: 3, unanswered: 0, accepted: true, failure }, operations]);
    });

    /** Each test leaves all replicas running. */
    const FAULT_TESTS: Readonly<Record<Fault["kind"], readonly [title: string, test: () => Promise<void>]>> = {
      kill: [
        "ends the process, and the others go on serving",
        async () => {
          await cause("kill 3");
          await untilThirdIs("down");
          expect(await refusal("kill 3")).to.equal("not-running");
          const { results, seq } = await cluster.submit(["set x 1"], { timeoutMs: WITHIN_MS });
          expect(results[0]?.ok).to.equal(true);
          expect((await cluster.heights())[3]).to.equal(null);
          const [started] = await cluster.cause({ kind: "restart", replicas: [3] });
          expect(started).to.include({ replica: 3, wasRunning: false });
          await until("replica 3 has caught up", async () => ((await cluster.heights())[3] ?? 0) >= seq);
        },
      ],
      restart: [
        "replaces a running process",
        async () => {
          const before = (await look()).replicas[3]?.pid;
          const [started] = await cluster.cause({ kind: "restart", replicas: [3] });
          expect(started).to.include({ wasRunning: true, pid: (await look()).replicas[3]?.pid });
          expect(before && isAlive(before)).to.equal(false);
        },
      ],
      pause: [
        "freezes the process, until a restart",
        async () => {
          await cause("pause 3");
          await untilThirdIs("paused");
          expect(await refusal("pause 3")).to.equal("already-paused");
          expect(await refusal("byzantine 3")).to.equal("paused");
          await cause("restart 3");
          await untilThirdIs("running");
        },
      ],
      resume: [
        "lets a replica continue with the link faults that it has missed",
        async () => {
          expect(await refusal("resume 3")).to.equal("not-paused");
          await cause("pause 3");
          await untilThirdIs("paused");
          await cause("partition 3", "resume 3");
          expect(await faultyLinks()).to.deep.equal(AROUND_3);
        },
      ],
      partition: [
        "replaces the earlier one, and lasts through a restart",
        async () => {
          await cause("partition 2", "partition 3", "restart 3");
          expect(await faultyLinks()).to.deep.equal(AROUND_3);
        },
      ],
      link: [
        "reaches a replica that was down",
        async () => {
          await cause("kill 3", "link 3 1 --delay 5ms --one-way", "restart 3");
          expect(await faultyLinks()).to.deep.equal(["3>1"]);
        },
      ],
      heal: [
        "removes all link faults, and a restart brings none back",
        async () => {
          await cause("partition 3", "link 0 1 --delay 5ms", "heal", "restart 3");
          expect(await faultyLinks()).to.deep.equal([]);
        },
      ],
      byzantine: [
        "makes a replica lie, until a restart",
        async () => {
          await cause("byzantine 3");
          expect(subject.liars(await look())).to.deep.equal([3]);
          await cause("restart 3");
          expect(subject.liars(await look())).to.deep.equal([]);
        },
      ],
    };
    it("has a test for each kind of fault", () => {
      expect(FAULT_TESTS).to.have.all.keys(FAULT_WORDS);
    });
    for (const [kind, [title, test]] of Object.entries(FAULT_TESTS)) it(`${kind} ${title}`, test);

    it(`keeps ${subject.cutAfterCommands.length} of 6 links cut if another command restarts the replica`, async () => {
      await cause("partition 3");
      await running(temporary.cluster).cause(fault("restart 3"));
      expect(await faultyLinks()).to.deep.equal(subject.cutAfterCommands);
    });

    it("refuses a fault if it has said why it cannot have it", async () => {
      const loss = "link 2 3 --drop 0.1";
      expect(cluster.whyNot(fault(loss)) === null).to.equal(subject.losesMessages);
      expect(await refusal(loss)).to.equal(subject.losesMessages ? null : "misuse");
    });

    it("changes nothing if one of the replicas does not exist", async () => {
      expect(await refusal("kill 3,4")).to.equal("no-replica");
      expect((await look()).replicas[3]?.process).to.equal("running");
    });

    it("knows its leader and its quorum, and passes its check", async () => {
      await cluster.submit(["set y 2"], { timeoutMs: WITHIN_MS });
      expect([await cluster.leader(), cluster.quorums.quorum]).to.deep.equal([0, 3]);
      const { verdict, checks } = await cluster.check(WITHIN_MS);
      expect(verdict, JSON.stringify(checks)).to.equal("holds");
    });
  });
