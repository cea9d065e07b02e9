import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import { pathToFileURL } from "node:url";
import { expect } from "chai";
import type { Browser, Page } from "puppeteer-core";
import { errorsOf, openBrowser, openFirefox } from "../support/browser.ts";
import { Lab, until } from "../support/lab.ts";
import { matrix } from "../support/profile.ts";
import { filmedCommands } from "../support/readme.ts";

const [, ...README] = filmedCommands();

/** The part of `bft status --json` that the page shows too. */
interface Status {
  readonly view: number | null;
  readonly primary: number | null;
  readonly verdict: Readonly<{ kind: string }>;
  readonly replicas: readonly Readonly<{
    state: string;
    status: Readonly<{ behaviour: string | null; machine: Readonly<{ lastExecuted: number }> }> | null;
  }>[];
}

/** The words with which the page's verdict can begin, by the kind of verdict. */
const BARS: Readonly<Record<string, RegExp>> = {
  agrees: /^AGREES/,
  serves: /^SERVES/,
  waits: /^(WAITING|CHANGING|ELECTING)/,
  unknown: /^(UNKNOWN|SERVES SO FAR|IN DOUBT)/,
  stalled: /^STALLED/,
  beyond: /^BEYOND/,
  diverged: /^DIVERGED/,
};

const ROWS = [
  ["Chromium", openBrowser, "pbft"],
  ["Firefox", openFirefox, "pbft"],
  ["Chromium", openBrowser, "raft"],
  ["Chromium", openBrowser, "hotstuff"],
] as const;

for (const [name, open, protocol] of matrix(ROWS, (_, index) => index === 0))
  describe(`the page of a real cluster of ${protocol}, in ${name}`, () => {
    let lab: Lab;
    let browser: Browser;
    let page: Page;
    const errors: (readonly string[])[] = [];

    before(async function () {
      lab = await Lab.open();
      const opened = await open();
      if (opened === null) return this.skip();
      browser = opened;
      await lab.up({ protocol });
      const server = lab.spawn("play", "--live", "--no-open", "--json");
      const [line] = await once(createInterface(server.stdout as Readable), "line");
      page = await browser.newPage();
      errors.push(errorsOf(page));
      await page.setViewport({ width: 1280, height: 800 });
      await page.goto((JSON.parse(line) as { url: string }).url);
      await appears(".replica");
    });
    after(async () => {
      await browser?.close();
      await lab.close();
    });
    afterEach(() => expect(errors.flat()).to.deep.equal([]));

    const textsOf = (selector: string, read = "textContent") =>
      page.evaluate(`[...document.querySelectorAll(${JSON.stringify(selector)})].map((each) => each.${read})`) as Promise<
        string[]
      >;
    const appears = (selector: string) => until(selector, async () => (await textsOf(selector)).length > 0);
    const send = () => page.evaluate("document.querySelector('.controls form button').click()");
    const caption = async () => (await textsOf(".caption")).join();

    /** Skips the replay, until the assertions hold for the present. */
    const shows = (what: string, check: () => Promise<unknown>) =>
      until(what, async () => {
        await page.keyboard.press("End");
        await check();
        return true;
      });
    const says = (words: RegExp) => shows(`the page says ${words}`, async () => expect(await caption()).to.match(words));

    async function expectStatus(): Promise<Status> {
      const status = JSON.parse((await lab.run("status", "--json")).stdout) as Status;
      const { view, primary, verdict, replicas } = status;
      expect((await textsOf(".verdicts li")).join()).to.match(BARS[verdict.kind] ?? /^$/);
      expect((await textsOf(".position")).join().match(/\d+/g) ?? []).to.deep.equal(
        [view, primary].flatMap((each) => each?.toString() ?? []),
      );
      const [labels, rows] = await Promise.all([textsOf(".replica", "getAttribute('aria-label')"), textsOf(".summary li")]);
      expect(labels).to.have.length(replicas.length);
      for (const [id, { state, status: own }] of replicas.entries()) {
        const marks = [/primary|leader/, /crashed/, /lies/].map((mark) => mark.test(labels[id] ?? ""));
        expect(marks, labels[id]).to.deep.equal([id === primary && state !== "down", state === "down", own?.behaviour != null]);
        expect(rows[id]).to.match(own === null ? /down$/ : new RegExp(`executed ${own.machine.lastExecuted}$`));
      }
      return status;
    }

    it("agrees with bft status --json after each of README's commands", async () => {
      expect(README.map(({ words }) => words[0]).join(" ")).to.equal("submit kill submit restart byzantine submit");
      let latest = "";
      for (const { line, words } of README) {
        // Raft tolerates no liar, so nothing says what its replicas execute then.
        if (protocol === "raft" && words[0] === "byzantine") break;
        await lab.ok(...words);
        if (words[0] === "submit") latest = words[1] ?? "";
        await shows(line, async () => {
          const { replicas } = await expectStatus();
          expect(await caption()).to.contain(`"${latest}" was answered with "ok".`);
          const cards = await textsOf(".card");
          for (const [id, { state, status }] of replicas.entries()) {
            if (state !== "down") expect(cards[id]).to.contain(latest.replace("set x ", "x="));
            if (state === "down" || status?.behaviour != null)
              expect(await caption()).to.match(new RegExp(` ${id} (is down|lies)`));
          }
        });
      }
    });

    it("records them on a page that tells each event once, also to a reader who steps", async () => {
      await lab.ok("trace", "--last", "12", "--output", "run.html");
      const live = page;
      page = await browser.newPage();
      try {
        errors.push(errorsOf(page));
        await page.setViewport({ width: 1280, height: 800 });
        await page.goto(pathToFileURL(join(lab.dir, "run.html")).href);
        await appears(".cues li");
        await page.keyboard.press("Home");
        const listed = await textsOf(".cues li");
        const stepped = await page.evaluate(`(async () => {
          const seen = [];
          for (; ; document.body.dispatchEvent(new KeyboardEvent("keydown", { key: "ArrowRight", bubbles: true }))) {
            await new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
            seen.push(document.querySelector(".caption").textContent);
            if (document.querySelector('[aria-label="Watch again"]') !== null) return seen;
          }
        })()`);
        expect(stepped).to.include.members(listed);
        const events = listed
          .filter((text) => / (goes down|comes back|is set to lie)/.test(text))
          .map((text) => text.split(/[.:]/)[0]);
        if (protocol !== "raft")
          expect(events).to.deep.equal(["Replica 0 goes down", "Replica 0 comes back", "Replica 1 is set to lie"]);
        // On a busy host, a view can also end without a fault.
        const views = listed.flatMap((text) => /eplica (\d) becomes the \w+ of \w+ (\d+)/.exec(text)?.slice(1).join() ?? []);
        expect(views).to.deep.equal([...new Set(views)]);
        if (protocol === "pbft") expect(views[0]).to.equal("1,1");
        await until("the list has scrolled along", async () => {
          const [bottom] = await textsOf(".cues [aria-current]", "getBoundingClientRect().bottom");
          return Number(bottom) <= 800;
        });
      } finally {
        await page.close();
        page = live;
        await page.bringToFront();
      }
    });

    it("shows a request that waits, and that its client has given up", async () => {
      await lab.ok("kill", "1,2");
      await shows("the kill", expectStatus);
      const client = lab.spawn("submit", "set z 1", "--timeout", "5m");
      await says(/^"set z 1" waits for its answer/);
      client.kill();
      await says(/^"set z 1" got no answer before its client gave up.* Only \d of \d replicas can vote/);
    });

    it("says when it has lost its connection, and goes on once that is back", async () => {
      await page.setOfflineMode(true);
      await says(/cannot reach bft play --live/);
      await page.setOfflineMode(false);
      await says(/replicas can vote/);
    });

    it("tells a clean stop from a crash, and refuses to send then", async () => {
      await lab.ok("down");
      await says(/^The cluster is stopped\. Start it again with: .*bft.* up/);
      expect((await textsOf(".card")).join()).to.not.contain("crashed");
      await send();
      await shows("the refusal", async () =>
        expect((await textsOf(".notice")).join()).to.contain("is not running; start it with"),
      );
    });

    it("follows bft up --fresh to a cluster of another size and protocol, and sends to that one", async () => {
      await lab.ok("up", "--fresh", "--detach", "--protocol", "raft", "--f", "1");
      await shows("the new cluster", async () => {
        await expectStatus();
        expect(await caption()).to.equal("The cluster works, and no replica is faulty.");
      });
      expect((await textsOf(".card, .history")).join()).to.not.match(/x=|set x/);
      await send();
      await says(/^"set x 1" was answered with "ok"/);
    });
  });
