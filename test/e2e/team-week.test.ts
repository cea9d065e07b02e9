import { cpSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { Checkout, singleReplica, tendermintWith } from "../support/checkout.ts";
import { Lab } from "../support/lab.ts";
import { matrix } from "../support/profile.ts";

const PROTOCOL = {
  name: "mine.ts",
  source: "mine.ts",
  f: "1",
  crashingIn: (name: string) => tendermintWith(`${name}(null);`),
  repaired: () => tendermintWith(""),
  build(_: Checkout) {},
};

const PROGRAM = {
  name: "replica",
  source: "engine.py",
  f: "0",
  crashingIn: (name: string) => singleReplica(`${name}(None)`),
  repaired: () => singleReplica("pass"),
  build: (clone: Checkout) => clone.write("src/replica", clone.read("src/engine.py").replaceAll("\r", "")),
};

describe("a team's week with bft test", function () {
  this.timeout(900_000);
  let lab: Lab;
  beforeEach(async () => {
    lab = await Lab.open();
  });
  afterEach(() => lab.close());

  for (const { name, source, f, crashingIn, repaired, build } of matrix([PROTOCOL, PROGRAM], (_, index) => index === 0))
    it(`finds, commits, shards, loses a shard, merges, marks and repairs ${name}`, async () => {
      const [file, folder] = [`src/${name}`, `src/bft-test/${name}`];
      const flags = ["--f", f, "--jobs", "1", "--seed", "7"];
      const laptop = new Checkout(lab.dir, "laptop");
      function commit(code: string): void {
        laptop.write(`src/${source}`, code);
        build(laptop);
        laptop.git("add", ".");
        laptop.git("commit", "--message", "Work");
      }
      function cloneTo(place: string, ...options: readonly string[]): Checkout {
        const clone = new Checkout(lab.dir, place);
        clone.git("clone", ...options, laptop.dir, ".");
        return clone;
      }

      // A developer finds a crash, and commits it.
      laptop.git("init");
      await laptop.run(0, "new", "adapter", "src");
      commit(crashingIn("first"));
      await laptop.testUntilFinding(`${folder}/findings`, join(laptop.dir, file), ...flags);
      commit(crashingIn("first"));
      const transcripts = laptop.transcriptsIn(`${folder}/findings`);
      const kept = `${folder}/findings/${transcripts[0]}`;
      expect(laptop.git("ls-files")).to.include(kept).and.include("known.txt");
      expect(laptop.read(kept)).to.not.include(lab.dir).and.not.include("src/");

      // Each job has its own path, line ends and current folder. The last one builds nothing.
      const [one, two, last] = [cloneTo("job"), cloneTo("job (2)", "--config", "core.autocrlf=true"), cloneTo("verdict")];
      for (const job of [one, two]) build(job);
      const shard = (index: number) => [...flags, "--budget", "1ms", "--shard", `${index}/2`];
      const upload = (job: Checkout) =>
        cpSync(join(job.dir, folder, "shards"), join(last.dir, folder, "shards"), { recursive: true });
      await one.test(1, join(one.dir, file), ...shard(1));
      upload(one);
      const lacking = await last.test(1, "merge", file);
      expect(lacking.shards?.missing).to.deep.equal([{ shard: 2, why: "no report" }]);
      expect(lacking.notes.join().includes("only compared with each other")).to.equal(name === "replica");

      // The lost shard runs again, and the printed command works where it is printed.
      await new Checkout(two.dir, "src").test(1, `./${name}`, ...shard(2));
      upload(two);
      const { stdout } = await last.run(1, "test", "merge", folder, "--junit", "report.xml");
      expect(stdout).to.include(`failed: ${transcripts.length} new`).and.include("in 2 of 2 shards");
      expect(stdout + last.read("report.xml")).to.not.include(lab.dir);
      build(last);
      const [, replay = ""] = /replay it +bft (.*)/.exec(stdout) ?? [];
      await last.run(1, ...replay.split(" "));

      // The team describes and marks the crash.
      const known = transcripts.map((each) => `${each} no lock yet\r\n`).join("");
      for (const clone of [laptop, last]) clone.write(`${folder}/known.txt`, known);
      last.write(kept, last.read(kept).replace(/^purpose:.*/, "purpose: our own words"));
      await last.test(0, "merge", file, "--no-fail-if-short");
      expect(last.read(kept)).to.include("our own words");
      expect(last.transcriptsIn(`${folder}/findings`)).to.deep.equal(transcripts);

      // The same error in another function is new.
      commit(crashingIn("second"));
      expect((await laptop.test(1, file, "--replay-only")).findings[0]?.symptom).to.include(", in second, called by ");

      commit(repaired());
      two.git("pull");
      build(two);
      const { findings, absent, tooShort } = await two.test(0, file, ...flags, "--budget", "1ms", "--no-fail-if-short");
      expect(findings).to.deep.equal([]);
      expect(absent.map(({ id }) => `${id}.txt`)).to.deep.equal(transcripts);
      expect(tooShort?.unit).to.equal(name === "replica" ? "runs" : "views");
    });
});
