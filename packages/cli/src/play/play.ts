import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { type Cluster, refuseIfStopped } from "../cluster/cluster.js";
import { type Output, writingTo } from "../command-line/output.js";
import { allowProgram } from "../command-line/own-code.js";
import { programPage } from "../grade/chart.js";
import { span } from "../terminal/line.js";
import { catchSignals } from "../terminal/signals.js";
import { startLiveServer } from "./live-server.js";
import { labPage } from "./page.js";

interface PlayOptions {
  readonly pageFile: string;
  readonly isOpened: boolean;
  readonly output: Output;
}

export async function play(
  file: string,
  chapter: number | null,
  own: { readonly protocol: string | undefined; readonly behaviour: string | undefined },
  { pageFile, isOpened, output }: PlayOptions,
): Promise<void> {
  const program = allowProgram(own.protocol);
  const page = program === null ? labPage(pageFile, own.protocol, own.behaviour) : programPage(pageFile, program);
  writingTo(file, "--output", () => writeFileSync(file, page));
  output.object({ output: file });
  const about = program === null ? "it works offline, and you can give it to others" : "it plays a recorded run of your program";
  output.lines([[span(`written to ${file}`), span(`  ${about}`, "dim")]]);
  const address = `${pathToFileURL(file).href}${chapter === null ? "" : `#chapter=${chapter}`}`;
  const isShown = isOpened && (await openInBrowser(address));
  if (!isShown && (isOpened || chapter !== null)) output.note(span(`open it in a browser to play: ${address}`, "dim"));
}

export async function playLive(cluster: Cluster, port: number, { pageFile, isOpened, output }: PlayOptions): Promise<void> {
  refuseIfStopped(cluster);
  const signals = catchSignals();
  const { url, close } = await startLiveServer(cluster, pageFile, port);
  try {
    output.object({ url });
    output.lines([[span(url)]]);
    const how =
      isOpened && (await openInBrowser(url)) ? "opened in your browser" : "open this address in a browser on this machine";
    output.note(span(`${how}; Ctrl-C ends the page, and the cluster goes on`, "dim"));
    await signals.first;
  } finally {
    await close();
    signals.dispose();
  }
}

const OPENERS: Readonly<Record<string, readonly string[]>> = { darwin: ["open"], win32: ["cmd", "/c", "start", ""] };

async function openInBrowser(target: string): Promise<boolean> {
  const { platform, env } = process;
  const hasScreen = platform !== "linux" || env["DISPLAY"] !== undefined || env["WAYLAND_DISPLAY"] !== undefined;
  if (!hasScreen) return false;
  const [command = "xdg-open", ...args] = OPENERS[platform] ?? [];
  const child = spawn(command, [...args, target], { detached: true, stdio: "ignore" });
  child.unref();
  return (await once(child, "spawn").catch(() => null)) !== null;
}
