import { execFileSync, spawn } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { stripVTControlCharacters } from "node:util";
import { expect } from "chai";
import { SettableClocks } from "../../../../test/support/clocks.ts";
import { isAlive, Lab, PATIENCE_MS, until } from "../../../../test/support/lab.ts";
import { inProject } from "../../../../test/support/project.ts";
import { prepareCluster } from "../support/prepare.ts";

/** The dashboard enters the alternate screen before it draws everything anew. */
const ALTERNATE = "\u001b[?1049h";
const ERASE = "\u001b[2J";

/** A shell in a terminal of its own, as `script` makes it. */
function openShell(LC_ALL = "C.UTF-8") {
  const env = { ...process.env, CI: "", TERM: "xterm", LC_ALL };
  const child = spawn("script", ["-qec", "stty rows 30 cols 100; exec bash --norc -i", "/dev/null"], { env, detached: true });
  let output = "";
  let wake = () => {};
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    output += text;
    wake();
  });
  child.once("close", () => wake());
  return {
    /** Types the text, and resolves with the output from then until it contains all `expected` parts in this order. */
    type(text: string, ...expected: string[]): Promise<string> {
      return this.after(() => child.stdin.write(text), ...expected);
    },
    async after(action: () => unknown, ...expected: string[]): Promise<string> {
      output = "";
      action();
      const isComplete = () => {
        let at = 0;
        return expected.every((part) => {
          at = output.indexOf(part, at);
          return at >= 0;
        });
      };
      const patience = AbortSignal.timeout(PATIENCE_MS);
      patience.addEventListener("abort", () => wake());
      while (!isComplete()) {
        if (child.exitCode !== null) throw new Error(`the shell has ended after ${JSON.stringify(output)}`);
        if (patience.aborted) throw new Error(`expected ${JSON.stringify(expected)} in ${JSON.stringify(output)}`);
        await new Promise<void>((resolve) => {
          wake = resolve;
        });
      }
      return stripVTControlCharacters(output);
    },
    shownSince: (mark: string) => stripVTControlCharacters(output.slice(output.lastIndexOf(mark))).replaceAll("\r", ""),
    /** Closes the terminal, which ends everything in it. */
    close: () => child.kill("SIGKILL"),
  };
}

describe("the dashboard in a shell", () => {
  it("draws the news after the wall clock was set back", async function () {
    if (process.platform !== "linux") return this.skip();
    const lab = await Lab.open();
    const shell = openShell();
    try {
      await lab.up();
      const clocks = new SettableClocks(lab.dir);
      const bft = `NODE_OPTIONS='${clocks.nodeOptions}' '${process.execPath}' '${inProject("packages", "cli", "bin", "bft.js")}'`;
      await shell.type(`${bft} dashboard --dir '${lab.cluster}'\r`, "AGREES");
      clocks.step(-3_600_000);
      expect(await shell.after(() => Promise.all([lab.kill(2), lab.kill(3)]), "STALLED")).to.include("STALLED");
    } finally {
      shell.close();
      await lab.close();
    }
  });

  it("erases the screen and draws all of it again after each resize, on each page", async function () {
    if (process.platform !== "linux") return this.skip();
    const dir = await mkdtemp(path.join(tmpdir(), "bft-shell-"));
    const shell = openShell();
    try {
      await prepareCluster({ dir, fresh: false });
      const command = `'${process.execPath}' '${inProject("packages", "cli", "bin", "bft.js")}' dashboard --dir '${dir}'`;
      const [terminal = ""] = /\/dev\/pts\/\d+/.exec(await shell.type(`tty; ${command}\r`, "STALLED")) ?? [];
      const sizes = [
        [90, 30],
        [120, 30],
        [120, 20],
        [100, 40],
      ] as const;
      for (const [index, key] of [..."ogmo"].entries()) {
        const [columns = 0, rows = 0] = sizes[index] ?? [];
        await shell.type(key);
        const resize = () => execFileSync("stty", ["-F", terminal, "cols", `${columns}`, "rows", `${rows}`]);
        await shell.after(resize, ERASE, "STALLED", "help");
        await until(`the frame has ${columns} x ${rows} characters`, () => {
          const frame = shell.shownSince(ERASE).split("\n");
          return frame.length === rows && frame.at(-1)?.length === columns;
        });
      }
    } finally {
      shell.close();
      await rm(dir, { recursive: true, force: true });
    }
  });

  it("gets only ASCII from any command in a locale without UTF-8", async function () {
    if (process.platform !== "linux") return this.skip();
    const dir = await mkdtemp(path.join(tmpdir(), "bft-shell-"));
    const shell = openShell("de_DE.ISO-8859-1");
    try {
      await prepareCluster({ dir, fresh: false });
      const bft = `'${process.execPath}' '${inProject("packages", "cli", "bin", "bft.js")}'`;
      const word = String.raw`$'gr\xc3\xb6\xc3\x9fe'`;
      const commands = [`status --dir '${dir}'`, `explain --dir '${dir}'`, word, `${word} --json`, "explain --help"];
      const printed = await shell.type(`${commands.map((each) => `${bft} ${each}; `).join("")}echo $((40 + 2))nd\r`, "42nd");
      expect(printed)
        .to.contain(String.raw`gr\u00f6\u00dfe`)
        .and.match(/^\p{ASCII}*$/u);
      expect(await shell.type(`${bft} dashboard --dir '${dir}'\r`, "STALLED", "help")).to.match(/^\p{ASCII}*$/u);
      await shell.type("s", "submit>");
      expect(await shell.type("ö!", "?!")).to.match(/^\p{ASCII}*$/u);
    } finally {
      shell.close();
      await rm(dir, { recursive: true, force: true });
    }
  });

  it("ends with its terminal, even if it gets no SIGHUP", async function () {
    if (process.platform !== "linux") return this.skip();
    const dir = await mkdtemp(path.join(tmpdir(), "bft-shell-"));
    const shell = openShell();
    let pid = 0;
    try {
      await prepareCluster({ dir, fresh: false });
      const command = `'${process.execPath}' '${inProject("packages", "cli", "bin", "bft.js")}' dashboard --dir '${dir}'`;
      const shown = await shell.type(`setsid --wait sh -c 'echo pid $$; exec "$@"' sh ${command}\r`, "STALLED");
      pid = Number(/pid (\d+)/.exec(shown)?.[1]);
      expect(isAlive(pid)).to.equal(true);
      shell.close();
      await until("the dashboard has ended", () => !isAlive(pid));
    } finally {
      shell.close();
      if (pid > 0 && isAlive(pid)) process.kill(pid, "SIGKILL");
      await rm(dir, { recursive: true, force: true });
    }
  });

  it("gives the terminal to the shell on Ctrl+Z and kill -STOP, and fg draws the whole screen", async function () {
    if (process.platform !== "linux") return this.skip();
    const dir = await mkdtemp(path.join(tmpdir(), "bft-shell-"));
    const shell = openShell();
    try {
      await prepareCluster({ dir, fresh: false });
      const command = `'${process.execPath}' '${inProject("packages", "cli", "bin", "bft.js")}' dashboard --dir '${dir}'`;
      await shell.type(`${command}\r`, "STALLED");
      await shell.type("\u001a", "Stopped");
      // The dashboard would kill replica 2 after 2K.
      const [, pid] = /pid (\d+) 2K42/.exec(await shell.type("echo pid $(jobs -p) 2K$((40 + 2))\r", "2K42")) ?? [];
      const whole = /STALLED.*down: replicas 0 to 3.*─ history ─.*R restart replica 0.*help/s;
      expect(await shell.type("fg\r", ALTERNATE, "help")).to.match(whole);
      await shell.after(() => process.kill(Number(pid), "SIGSTOP"), "Stopped");
      // The second signal arrives while the dashboard is still drawing.
      await shell.type("fg\r", ALTERNATE);
      await shell.after(() => process.kill(Number(pid), "SIGSTOP"), "Stopped");
      expect(await shell.type("fg\r", ALTERNATE, "help")).to.match(whole);
      await shell.type("?", "return to the shell");
      // Wait for words that the help lacks, because two keys that arrive together count as pasted text.
      await shell.type("q", "Nothing to show yet");
      await shell.type("q", "\u001b[?1049l");
    } finally {
      shell.close();
      await rm(dir, { recursive: true, force: true });
    }
  });

  it("leaves the screen to the shell if bft up runs in the background", async function () {
    if (process.platform !== "linux") return this.skip();
    const lab = await Lab.open();
    const shell = openShell();
    try {
      await lab.up();
      await lab.ok("down");
      const bft = `'${process.execPath}' '${inProject("packages", "cli", "bin", "bft.js")}'`;
      const started = await shell.type(`${bft} up --dir '${lab.cluster}' &\r`, "AGREES");
      expect(stripVTControlCharacters(started).replace(/\s+/g, " ")).to.include("to stop the cluster: bft down");
      expect(started).not.to.include(ALTERNATE);
      await shell.type(`${bft} down --dir '${lab.cluster}'\r`, "stopped by bft down");
    } finally {
      shell.close();
      await lab.close();
    }
  });
});
