import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect } from "chai";
import { openBrowser } from "../support/browser.ts";
import { Lab, until } from "../support/lab.ts";

/** The part of the output of `bft trace --json` that these tests use. */
interface Chart {
  readonly title: string;
  readonly lanes: readonly {
    readonly name: string;
    readonly role: string;
    readonly id: number;
    readonly behaviour: string | null;
  }[];
  readonly rows: readonly unknown[];
  readonly messages: readonly {
    readonly label: string;
    readonly from: number;
    readonly to: number;
    readonly view: number | null;
    readonly sentRow: number;
    readonly arrivedRow: number | null;
    readonly fate: string;
    readonly lying: boolean;
    readonly detail: string | null;
  }[];
  readonly bands: readonly { readonly name: string }[];
  readonly states: readonly {
    readonly row: number;
    readonly replica: number;
    readonly state: {
      readonly up: boolean;
      readonly view: number | null;
      readonly viewChange: number | null;
      readonly lastExecuted: number | null;
      readonly timersFired: number;
      readonly slots: readonly { readonly seq: number; readonly phase: string }[];
    };
  }[];
}

const HOSTILE = "</script><img/src=x/onerror=document.title='taken'>";

describe("bft trace", () => {
  let lab: Lab;

  before(async () => {
    lab = await Lab.open();
    await lab.up();
    const { seq } = await lab.submit(`set x ${HOSTILE}`);
    await lab.converge([0, 1, 2, 3], seq);
    await lab.lie(0, "equivocate");
    await lab.submit("set y 2");
    await lab.lie(0, null);
    // Replicas write their traces with a short delay, and a killed replica loses the rest.
    const traceOf = (id: number) => readFileSync(join(lab.cluster, `replica-${id}`, "trace", "000000.jsonl"), "utf8");
    await until("replica 0 has written its lies", () => traceOf(0).split('"kind":"behaves"').length === 3);
    await lab.kill(0);
    await lab.submit("set z 3");
    const hasExecuted = (id: number) => traceOf(id).includes('"kind":"executed","seq":3,');
    await until("the other replicas have written their last execution", () => [1, 2, 3].every(hasExecuted));
  });
  after(() => lab.close());

  async function chart(...args: readonly string[]): Promise<Chart> {
    return JSON.parse(await lab.ok("trace", "--json", ...args)) as Chart;
  }

  const count = ({ messages }: Chart, name: string) => messages.filter(({ label }) => label === name).length;

  it("draws the phases of the normal case in causal order", async () => {
    const drawn = await chart("--seq", "1");
    // The request is proposed again in the view after the primary's crash.
    const phases = drawn.bands.map(({ name }) => name).slice(0, 5);
    expect(phases).to.deep.equal(["request", "pre-prepare", "prepare", "commit", "reply"]);
    expect(drawn.messages.filter(({ label, view }) => label === "pre-prepare" && view === 0)).to.have.length(3);
    // Two backups are enough for a quorum. The third can be late, and then it does not need to vote.
    expect(count(drawn, "prepare")).to.be.at.least(6);
    expect(count(drawn, "commit")).to.be.at.least(9);
    expect(count(drawn, "reply")).to.be.at.least(3);
    for (const { sentRow, arrivedRow } of drawn.messages) if (arrivedRow !== null) expect(arrivedRow).to.be.above(sentRow);
  });

  it("marks the two conflicting pre-prepares of a lying primary", async () => {
    const drawn = await chart("--seq", "2");
    const lies = drawn.messages.filter(({ lying, label }) => lying && label === "pre-prepare");
    expect(new Set(lies.map(({ detail }) => detail)).size).to.equal(2);
    for (const { from } of lies) expect(drawn.lanes[from]).to.deep.include({ name: "replica 0", behaviour: "equivocate" });
  });

  it("draws the view change that replaces a crashed primary", async () => {
    const drawn = await chart("--view", "1");
    expect(count(drawn, "new-view")).to.be.at.least(2);
    expect(drawn.title).to.equal("change to view 1");
    const down = drawn.states.filter(({ replica }) => replica === 0).at(-1);
    expect(down?.state.up).to.equal(false);
    const toTheDead = drawn.messages.filter(({ to }) => drawn.lanes[to]?.name === "replica 0");
    expect(new Set(toTheDead.map(({ fate }) => fate))).to.deep.equal(new Set(["lost"]));
  });

  it("draws the same text chart from an event file as from the cluster", async () => {
    const file = join(lab.dir, "run.jsonl");
    const { output, format } = JSON.parse(await lab.ok("trace", "--events", "--json", "--output", file)) as Record<
      string,
      unknown
    >;
    expect({ output, format }).to.deep.equal({ output: file, format: "events" });
    const normalCase = await lab.ok("trace", "--seq", "1");
    // A message that a slow replica no longer needs has a hollow head.
    expect(normalCase, normalCase)
      .to.match(/^request +●─+[┼▶▷]/m)
      .and.match(/^pre-prepare +│ +●─+[┼▶▷]/m);
    expect(await lab.ok("trace", "--file", file, "--seq", "1")).to.equal(normalCase);
    const viewChange = await lab.ok("trace", "--view", "1");
    expect(await lab.ok("trace", "--file", file, "--view", "1")).to.equal(viewChange);
  });

  it("if a sequence number is not in the trace, bft trace reports the available range", async () => {
    const seq = await lab.run("trace", "--seq", "4000");
    expect(seq).to.deep.include({ code: 1, stdout: "" });
    expect(seq.stderr).to.match(/^error: the trace does not contain sequence number 4000, only 1 to \d+\n$/);
    const view = await lab.run("trace", "--view", "0");
    expect(view.stderr).to.match(
      /^error: the trace does not contain the change to view 0; it contains view 1; every cluster begins in view 0\n$/,
    );
    const file = join(lab.dir, "none.jsonl");
    writeFileSync(file, "{}\n");
    expect((await lab.run("trace", "--file", file)).stderr).to.match(/is not a trace: its first line is not a trace header/);
    expect((await lab.run("trace", "--output", "chart.pdf")).code, "an unknown format").to.equal(2);
    expect((await lab.run("trace", "--seq", "1", "--last", "2")).code, "two selections").to.equal(2);
  });

  it("can draw a run from the simulator", async () => {
    const file = join(lab.dir, "sim.jsonl");
    await lab.ok("sim", "replay", "--seed", "3", "--f", "1", "--liars", "0", "--trace", file);
    const drawn = JSON.parse(await lab.ok("trace", "--file", file, "--seq", "1", "--json")) as Chart;
    expect(drawn.bands.map(({ name }) => name)).to.include.members(["pre-prepare", "prepare", "commit"]);
  });

  it("the exported page replays the run and escapes HTML from clients", async function () {
    const browser = await openBrowser();
    if (browser === null) return this.skip();
    try {
      const file = join(lab.dir, "run.html");
      await lab.ok("trace", "--last", "3", "--output", file);
      const page = await browser.newPage();
      const complaints: string[] = [];
      page.on("console", (message) => complaints.push(message.text()));
      page.on("pageerror", (error) => complaints.push(String(error)));
      await page.setOfflineMode(true);
      await page.goto(pathToFileURL(file).href);
      await page.waitForSelector(".replica");
      const textOf = (selector: string) =>
        page.evaluate(`[...document.querySelectorAll("${selector}")].map((each) => each.textContent).join()`) as Promise<string>;
      const before = await textOf(".card");
      await page.keyboard.press("End");
      await page.waitForFunction("document.querySelector('.replica').getAttribute('aria-label').includes('crashed')");
      expect(before).to.not.contain("z=3");
      expect(await textOf(".card")).to.contain("3 z=3");
      expect(await textOf(".log"))
        .to.contain(HOSTILE)
        .and.contain("has proof that replica 0 lied");
      expect(await page.$$("img")).to.have.length(0);
      expect(await page.title()).to.not.equal("taken");
      expect(complaints).to.deep.equal([]);
    } finally {
      await browser.close();
    }
  });
});

describe("bft trace after bft down", () => {
  it("still shows which replica had crashed", async () => {
    const lab = await Lab.open();
    try {
      await lab.up();
      await lab.submit("set x 1");
      await lab.ok("kill", "0");
      await lab.submit("set x 2");
      await lab.ok("down");
      const { states } = JSON.parse(await lab.ok("trace", "--last", "9", "--json")) as Chart;
      const ends = [0, 1, 2, 3].map((id) => states.findLast(({ replica }) => replica === id)?.state.up);
      expect(ends).to.deep.equal([false, true, true, true]);
    } finally {
      await lab.close();
    }
  });
});
