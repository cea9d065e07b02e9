import { CliError, misuse } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { isNodes } from "@bft/cluster/folder/cluster";
import { listed } from "@bft/core";
import { classicNamed } from "@bft/core/protocols";
import { folderCommand } from "../command-line/command.ts";
import {
  choiceFlag,
  durationFlag,
  fileFlag,
  NUMBER_MAX,
  numberFlag,
  optionalArg,
  switchFlag,
  textFlag,
} from "../command-line/flags.ts";
import { type Output, saveFile } from "../command-line/output.ts";
import { hasScreen, printFeed } from "../dashboard/plain-lines.ts";
import { pages, pagesOf, type Size } from "../dashboard/state.ts";
import { replicaIn } from "../faults/roles.ts";
import { running } from "../running/running.ts";
import { noteUnauthenticated } from "../status/unauthenticated.ts";

export default folderCommand({
  summary: "watch and control a running cluster",
  description: [
    "The first page says whether the cluster works, replays each request in slow motion, and tells what has happened so far, and why. Space pauses, and the arrows step. The other pages are the grid of sequence numbers, one replica, the links, the message chart, who voted for what, the metrics and all events. Tab changes the page, and ? explains it. When you leave, the cluster keeps running.",
    "With the transcript of a finding, it replays that simulated run in the same way, and Tab shows its report.",
    "For a single-shot protocol, such as phase-king, the first page shows the rounds of an instance. For its transcript, the command prints that picture.",
    "Without a terminal, the command prints events line by line, or the report.",
    'With --json, it prints one object per line: {event: "feed", atMs, replicas, text} or {event: "verdict", ...}. With --svg: {svg, page}. With a transcript: {story}, or for a single-shot protocol {instance}.',
  ],
  examples: [
    "bft dashboard",
    "bft dashboard --page slots # start with the grid",
    "bft dashboard .bft-sim/latest/views.txt # play what bft sim explore has found",
    "bft dashboard --svg screen.svg # save the overview as a picture",
    "bft dashboard --svg film.svg --moving --watch 30s # save half a minute as a moving picture",
    "bft dashboard --svg chart.svg --page chart --seq 12 --columns 100 # save the message chart of sequence number 12",
  ],
  args: { transcript: optionalArg("play the finding in this file of bft sim or bft flaws, instead of watching a cluster") },
  flags: {
    page: choiceFlag(pages, "page to show first", { default: "overview" }),
    replica: textFlag("replica to select first, such as 2 or primary (default: 0)", "<id>"),
    seq: numberFlag("sequence number to select first (default: the newest)", 1, NUMBER_MAX),
    protocol: textFlag("the program that the transcript names, to say that you trust it; or the path of its module", "<program>"),
    svg: fileFlag("watch for a moment, save one frame to this file as an SVG picture, and exit"),
    columns: numberFlag("width of the picture (default: 120)", 20, 400, { helpValue: "<20-400>" }),
    rows: numberFlag("height of the picture (default: 36)", 5, 200, { helpValue: "<5-200>" }),
    watch: durationFlag("how long to watch before saving the picture (default: 3s)"),
    moving: switchFlag("save all frames that were watched, as a picture that moves", { dependsOn: ["svg"] }),
  },
  async run({ args, flags, openAny, output, signals }) {
    if (flags.svg === undefined && (flags.columns ?? flags.rows ?? flags.watch) !== undefined)
      throw misuse("--columns, --rows and --watch work only with --svg");
    if (args.transcript !== undefined) {
      if ((flags.replica ?? flags.seq ?? flags.watch) !== undefined || flags.moving || flags.page !== "overview")
        throw misuse("--page, --replica, --seq, --watch and --moving work only for a running cluster; omit them, or the file");
      const size = { columns: flags.columns ?? 120, rows: flags.rows ?? 36 };
      return showFinding(args.transcript, flags, size, output, () => signals().first);
    }
    if (flags.protocol !== undefined) throw misuse("--protocol works only with the file of a transcript");
    const cluster = await openAny();
    if (isNodes(cluster) && flags.seq !== undefined) throw misuse("bft cannot read the messages of nodes; omit --seq");
    const { facts } = running(cluster);
    if (!pagesOf(facts).includes(flags.page))
      throw misuse(`the dashboard of ${facts.protocol} has no page ${flags.page}; its pages are ${listed(pagesOf(facts))}`);
    const selected = await replicaIn(flags.replica ?? "0", running(cluster));
    const view = { page: flags.page, selected, cursor: flags.seq ?? null };
    const until = signals().first;
    if (flags.svg !== undefined) {
      const { pictureOf } = await import("../dashboard/picture.tsx");
      const { svg: file, page, columns = 120, rows = 36, watch: watchMs = 3000 } = flags;
      const picture = await pictureOf(cluster, { size: { columns, rows }, watchMs, isMoving: flags.moving, view }, until);
      saveFile(file, "--svg", picture);
      return output.answer({ svg: file, page }, `${file}: ${page} page, ${columns}x${rows}`);
    }
    if (flags.json || !hasScreen()) {
      if (!isNodes(cluster)) noteUnauthenticated(output, cluster.config);
      return printFeed(cluster, output, until);
    }
    const { runDashboard } = await import("../dashboard/run-dashboard.tsx");
    await runDashboard(cluster, false, until, view);
  },
});

type FindingFlags = Readonly<Record<"svg" | "protocol", string | undefined>>;

/** The simulator is loaded only now, so that it doesn't delay the dashboard of a cluster. */
async function showFinding(
  file: string,
  { svg, protocol }: FindingFlags,
  size: Size,
  output: Output,
  until: () => Promise<unknown>,
) {
  const [{ explaining, subjectOf }, { storyFor, storyLines }] = await Promise.all([
    import("../sim/subject.ts"),
    import("../sim/story.ts"),
  ]);
  const { plan } = await subjectOf(file, { protocol });
  const classic = classicNamed(plan.protocol);
  if (classic !== null) {
    const { printAttack } = await import("../dashboard/attack.ts");
    return printAttack({ file, classic, plan }, svg, size, output);
  }
  const story = explaining(file, () => storyFor(plan));
  if (story === null)
    throw new CliError(
      "no-violation",
      `${file} has no violation to play; to see its events: ${bft`sim replay ${file} --events`}`,
      2,
    );
  if (svg === undefined && (output.json || !hasScreen())) return output.answer({ story }, storyLines(story));
  const { findingPicture, playFinding } = await import("../dashboard/finding.tsx");
  if (svg === undefined) return playFinding(plan, story, until());
  saveFile(svg, "--svg", findingPicture(`bft dashboard ${file}`, plan, story, size));
  output.answer({ svg, page: "overview" }, `${svg}: the end of the replay, ${size.columns}x${size.rows}`);
}
