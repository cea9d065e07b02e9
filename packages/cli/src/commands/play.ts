import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { atAsyncEnd, atEnd } from "@bft/basics/at-end";
import { misuse, writingTo } from "@bft/basics/cli-error";
import { manualPage } from "@bft/basics/manual";
import { refuseUnlessOwn } from "@bft/basics/own-files";
import { type Cluster, refuseIfStopped } from "@bft/cluster/folder/cluster";
import { TRAITOR_CHAPTER } from "@bft/play";
import { allowCustomModules, allowProgram } from "@bft/testing/user-code/custom-code";
import { folderCommand } from "../command-line/command.ts";
import { fileFlag, numberFlag, optionalArg, portFlag, switchFlag, textFlag } from "../command-line/flags.ts";
import type { Output } from "../command-line/output.ts";
import { catchSignals } from "../command-line/signals.ts";
import { programPage } from "../grade/chart.ts";
import { boardFor, type Playable, WORKS_OFFLINE } from "../play/board.ts";
import { labPage } from "../play/page.ts";
import { span } from "../terminal/line.ts";

const USUAL_FILE = "bft-play.html";
const OWN_PAGE = /^<!doctype html>.*<title>bft play\b/s;

export default folderCommand({
  summary: "break a cluster in the browser, and see why it survives or fails",
  description: [
    "The command writes one HTML file and opens it. The page runs a simulated cluster in slow motion, with the same code as a real one. Eight short chapters show what replicas do when one of them crashes or lies. In the ninth, you are the traitor among the Byzantine generals. The file works offline.",
    `With an argument, the page is a board: you lose messages, cause timeouts and lie by clicks, and the real code answers. A lesson of bft flaws is a level, in which you break PBFT without one of its rules. A finding opens with its counterexample, and you can change its run. A protocol of one file begins with two requests (${manualPage("play")}).`,
    "With --json: {output}, or {url} with --live.",
  ],
  examples: [
    "bft play # play with a simulated cluster",
    "bft play no-commit-phase # find out why PBFT has a commit phase",
    "bft play fork.txt # change the run of a finding",
    "bft play fork.txt --protocol ./fixed.ts # see whether the violation is gone",
    "bft play --chapter 9 # be the traitor",
    "bft play --output lesson.html --no-open # write the file without opening it, for example to share it with students",
    "bft play --protocol hotstuff # play with another protocol",
    "bft play --protocol ./mine.js # play with your own protocol",
    'bft play --protocol "python3 replica.py" # watch the program that you wrote for bft grade',
    "bft play --live # watch and disrupt the running cluster",
  ],
  args: {
    board: optionalArg("open the board with a level, a transcript, a protocol of one file, or a template such as simplex"),
  },
  flags: {
    output: fileFlag(`the file to write (default: ${USUAL_FILE})`, { exclusive: ["live"] }),
    protocol: textFlag(
      "protocol to begin with: a built-in one, your own module, or a program in another language",
      "<name|./file.js|command>",
      { exclusive: ["live", "chapter"] },
    ),
    behaviour: textFlag("add your own lie to the choices on the page", "<./file.js>", { exclusive: ["live"] }),
    chapter: numberFlag("the chapter to begin with", 1, TRAITOR_CHAPTER, { exclusive: ["live"] }),
    live: switchFlag("follow the running cluster instead; whatever you do on the page then happens to the real cluster"),
    port: portFlag("with --live: serve the page on this local port", { dependsOn: ["live"] }),
    open: switchFlag("open the page in the browser", { default: true, allowNo: true }),
  },
  async run({ args: { board }, flags, open, output }) {
    const other = (["live", "chapter", "behaviour"] as const).find((name) => flags[name]);
    if (board !== undefined && other !== undefined) throw misuse(`the board doesn't go with --${other}; omit one of them`);
    if (flags.live) return playLive(await open(), flags.port ?? 0, flags.open, output);
    const { output: file = USUAL_FILE, protocol } = flags;
    if (flags.output === undefined) refuseUnlessOwn(file, OWN_PAGE, "name another file with --output");
    allowCustomModules();
    const { page, hash, about, notes } = board === undefined ? chaptersOf(flags) : await boardFor(board, protocol);
    writingTo(file, "--output", () => writeFileSync(file, page));
    output.object({ output: file });
    output.lines([...notes, [span(`written to ${file}`), span(`  ${about}`, "dim")]]);
    const address = `${pathToFileURL(file).href}${hash}`;
    const isShown = flags.open && (await openInBrowser(address));
    if (!isShown && (flags.open || hash !== "")) output.note(span(`open it in a browser to play: ${address}`, "dim"));
  },
});

type Choices = Readonly<{ protocol: string | undefined; behaviour: string | undefined; chapter: number | undefined }>;

function chaptersOf({ protocol, behaviour, chapter }: Choices): Playable {
  const program = allowProgram(protocol);
  return {
    page: program === null ? labPage(protocol, behaviour) : programPage(program),
    hash: chapter === undefined ? "" : `#chapter=${chapter}`,
    about: program === null ? WORKS_OFFLINE : "it plays a recorded run of your program",
    notes: [],
  };
}

async function playLive(cluster: Cluster, port: number, isOpened: boolean, output: Output): Promise<void> {
  refuseIfStopped(cluster);
  // The other pages need none of the dashboard's code.
  const { startLiveServer } = await import("../play/live-server.ts");
  const signals = catchSignals();
  const { url, close } = await startLiveServer(cluster, port);
  using _signals = atEnd(() => signals.dispose());
  await using _server = atAsyncEnd(close);
  output.object({ url });
  output.lines([[span(url)]]);
  const how =
    isOpened && (await openInBrowser(url)) ? "opened in your browser" : "open this address in a browser on this computer";
  output.note(span(`${how}; Ctrl-C ends the page, and the cluster goes on`, "dim"));
  await signals.first;
}

const OPENERS: Readonly<Record<string, readonly string[]>> = { darwin: ["open"], win32: ["cmd", "/c", "start", ""] };
const OPENER_MS = 2_000;

async function openInBrowser(target: string): Promise<boolean> {
  const { platform, env } = process;
  const hasScreen = platform !== "linux" || Boolean(env["DISPLAY"] || env["WAYLAND_DISPLAY"]);
  if (!hasScreen) return false;
  const [command = "xdg-open", ...args] = OPENERS[platform] ?? [];
  const child = spawn(command, [...args, target], { detached: true, stdio: "ignore" });
  // An opener that finds no browser fails at once. One that has found it might run for as long as the browser does.
  const [code] = await Promise.race([once(child, "exit").catch(() => [1]), setTimeout(OPENER_MS, [0], { ref: false })]);
  child.unref();
  return code === 0;
}
