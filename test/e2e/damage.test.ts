import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { CountingClients } from "../support/counting-clients.ts";
import { Lab, until } from "../support/lab.ts";

/** The tests of a replica's storage damage each of its files in all ways. Here, one way for each is enough. */
const DAMAGES = [
  {
    what: "log",
    how: "corrupted by flipped bits",
    damage: (file: string) =>
      writeFileSync(
        file,
        readFileSync(file).map((byte, at) => (at % 100 === 50 ? byte ^ 4 : byte)),
      ),
  },
  { what: "saved state", how: "missing", damage: (file: string) => rmSync(file) },
] as const;

/** For each protocol, these tests damage the files of replica 0 again and again while clients write. */
for (const protocol of ["pbft", "multipaxos", "raft"] as const)
  describe(`damaged files in a ${protocol} cluster`, () => {
    let lab: Lab;
    let load: CountingClients;

    before(async () => {
      lab = await Lab.open();
      await lab.upTuned({ checkpointInterval: 8 }, { protocol, service: "counter" });
      load = await CountingClients.start(lab.cluster, 1);
      // Replica 0 is the first leader, so the others have to replace it.
      await answered(10);
    });
    after(() => lab.close());

    async function answered(more: number): Promise<void> {
      const goal = load.answered + more;
      await until(`${goal} operations are answered`, () => load.answered >= goal);
    }

    const folder = () => lab.logFolder(0);
    /** The name of a log file contains the last sequence number before its first record. */
    const lastLog = () => {
      const begins = readdirSync(folder()).flatMap((name) => /^protocol-(\d+)\.log$/.exec(name)?.[1] ?? []);
      return `protocol-${Math.max(...begins.map(Number))}.log`;
    };

    /** Kills replica 0 when its last log contains records. A new log has none, so damage to it would change nothing. */
    async function killWithRecords(): Promise<void> {
      const hasRecords = () => readFileSync(join(folder(), lastLog())).subarray(150).some(Boolean);
      for (;;) {
        await until("its last log contains records", hasRecords);
        await lab.kill(0);
        if (hasRecords()) return;
        await lab.restart(0);
      }
    }

    for (const { what, how, damage } of DAMAGES)
      it(`a ${protocol} replica recovers if its ${what} is ${how}`, async () => {
        await until("it has saved a state, and no longer has the log from the beginning", () => {
          const names = readdirSync(folder());
          return names.includes("state") && !names.includes("protocol-0.log");
        });
        await (what === "log" ? killWithRecords() : lab.kill(0));
        damage(join(folder(), what === "log" ? lastLog() : "state"));
        const { recovers } = await lab.restart(0);
        expect(recovers).to.match(what === "log" ? /protocol-\d+\.log (is|was) |its log is missing/ : /saved state is /);
        expect(recovers).to.match(/; the old files are in replica-0\/damaged; the replica fetches its state from the others$/);
        await answered(5);
        const { lastExecuted } = (await lab.status(1)).machine;
        await until("it has caught up", async () => (await lab.status(0)).machine.lastExecuted >= lastExecuted);
      });

    it(`${protocol} neither loses nor repeats an acknowledged write if files are damaged`, async () => {
      const { submitted, answers } = await load.stop();
      expect(new Set(answers).size, "answers that repeat").to.equal(answers.length);
      expect(Math.max(...answers)).to.equal(submitted);
      await lab.down();
      await lab.up();
      const { results, seq } = await lab.submit("get");
      expect(results).to.deep.equal([{ ok: true, value: `${submitted}` }]);
      await lab.converge(protocol === "pbft" ? [0, 1, 2, 3] : [0, 1, 2], seq);
    });
  });
