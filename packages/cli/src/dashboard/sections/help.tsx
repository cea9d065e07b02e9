import { fit, glyphs } from "@bft/cluster/base/text";
import { isDag } from "@bft/cluster/model/dag";
import { titleOf, trustsLeader, wordsOf } from "@bft/core/protocols";
import { lineText, span } from "../../terminal/line.js";
import { classicOf, hasOnePage, type Page } from "../state.js";
import { type Height, Rows, remarks, section } from "./parts.js";
import { legend } from "./slots-page.js";

export const Help = section<Height>(({ page, owned, cluster, size }, { rows }) => {
  const { hasNodes, protocol } = cluster.facts;
  const ofPage = page === "overview" && isDag(protocol) ? DAG_KEYS : pageKeys[page];
  const isClassic = classicOf(cluster.facts) !== null;
  const onlyPage = hasOnePage(cluster.facts) ? ONLY_PAGES[hasNodes ? "nodes" : "classic"] : null;
  const keys = {
    ...(onlyPage?.keys ?? ofPage),
    ...(cluster.facts.isSpread
      ? { K: "kill the replica" }
      : { "K  R  P": "kill the replica, restart it, or pause and resume it" }),
    L: "make the replica lie, or make it honest again",
    X: "cut the replica off from the others, or reconnect it",
    "s or /": `type ${isClassic ? "the input of an instance" : "an operation"}; Enter sends it, Esc cancels`,
    ...(onlyPage === null && { "Tab, o g i n c": "change the page: overview, grid, replica, links, chart" }),
    "Ctrl-Z": "return to the shell; fg brings the dashboard back",
    "q or Ctrl-C": owned ? "stop the whole cluster, and keep its data" : "leave; the cluster keeps running",
  };
  const keyLines = Object.entries(keys).map(([key, does]) => [span(`  ${fit(key, 17)}`, "strong"), span(does)]);
  const texts = remarks(onlyPage?.meanings ?? meanings[page](protocol), size.columns);
  const spare = rows - keyLines.length - texts.length;
  const gap = spare > 0 ? [[]] : [];
  return <Rows of={[...(spare > 1 ? gap : []), ...keyLines, ...gap, ...texts]} />;
});

const OVERVIEW_KEYS = { "↑ ↓ j k 0-9": "select a replica; Enter shows its page", T: "keep submitting operations, or stop that" };
const NODE_KEYS = { ...OVERVIEW_KEYS, "↑ ↓ j k 0-9": "select a replica" };
const NODE_MEANINGS = [
  "Each row is what one node answers, twice a second. height is its latest block. The round, the step and the votes are about the next one; previous has the votes for the latest.",
  `Votes have one sign for each replica: a letter names a block, - is a vote for no block, and ${glyphs.off} has not arrived.`,
  `1' is the twin of replica 1: a second process with the same key. ${glyphs.convicted}: a block has evidence that this replica signed twice.`,
];
const CLASSIC_KEYS = {
  "← →  End": "show an earlier or a later instance; follow the newest one",
  ...NODE_KEYS,
  T: "keep starting instances, or stop that",
};
const CLASSIC_MEANINGS = [
  "Each submit starts an instance. Time runs down, and a column is all that one replica knows: its input, what it hears, and its output.",
  'Below "hears from", each sender has its place. In its own place, a replica has what it tells the others.',
  `${glyphs.lying} marks a lie. Without synchronous rounds, it marks all that a liar says.`,
];
const ONLY_PAGES = {
  nodes: { keys: NODE_KEYS, meanings: NODE_MEANINGS },
  classic: { keys: CLASSIC_KEYS, meanings: CLASSIC_MEANINGS },
};
const DAG_KEYS = { "← →": "explain an earlier or a later leader", space: "hold the picture, or let it go on", ...OVERVIEW_KEYS };
const DAG_MEANINGS = [
  "Each column is a round, and each row has the blocks of one replica. A line leads from each vote to its leader; other links are not drawn. ✓ marks the blocks that a replica counted when it decided.",
  "A committed leader orders all blocks that it has a path to. A skipped leader's block can still be ordered by a later one. The last leaders stay undecided until more requests come.",
  "A liar's blocks for one round stand side by side, as a and b.",
];

const pageKeys: Readonly<Record<Page, Readonly<Record<string, string>>>> = {
  overview: {
    "space  ← →  + -": "pause the replay or play it again; step; change its speed",
    "[ ]  End": "play an earlier or a later request; follow the newest one",
    ...OVERVIEW_KEYS,
  },
  slots: {
    "← →": "select a sequence number; its figure is below the grid",
    "Home End": "go to the oldest sequence number, or follow the newest one",
    "↑ ↓ j k 0-9": "select a replica",
    c: "show the message chart of the sequence number",
  },
  replica: { "↑ ↓ j k 0-9": "show another replica", "PgUp PgDn": "scroll", Esc: "go back" },
  links: { "↑ ↓ j k 0-9": "select a replica; its links are described below", "PgUp PgDn": "scroll" },
  chart: {
    "← →  End": "an earlier or a later sequence number; follow the newest",
    Enter: "redraw the chart now",
    "0-9": "select a replica",
    "↑ ↓ PgUp PgDn": "scroll",
  },
};

const meanings: Readonly<Record<Page, (protocol: string) => readonly string[]>> = {
  overview(protocol) {
    if (isDag(protocol)) return DAG_MEANINGS;
    const { seq, primary } = wordsOf(protocol);
    return [
      `The figure replays how ${titleOf(protocol)} agreed on one ${seq}. A row shows which votes one replica got: a letter for each sender, which names the batch. A small letter came too late to count.`,
      `In the list, each light is one replica: ${glyphs.on} has voted or executed, ${glyphs.primary} is the ${primary}, ${glyphs.off} has not, ${glyphs.down} was down, ${glyphs.lying} lied, ${glyphs.deceived} was deceived. Letters: replicas executed different batches.`,
      `${glyphs.convicted} next to an id: there is proof that this replica lied. In the table, stable h is its last checkpoint, and high H the highest ${seq} that it accepts.`,
    ];
  },
  slots(protocol) {
    const { seq, checkpoint } = wordsOf(protocol);
    return [
      `Each column is one ${seq}, and each row is one replica. A fuller symbol means more progress.`,
      `${legend(protocol).map(lineText).join(", ")}.`,
      "deceived: honest, but got another batch from a liar. If a replica lies, a column that was not in the sample is dim.",
      `Below the grid, h and H mark the window (h is the last ${checkpoint})${trustsLeader(protocol) ? "" : ", and c marks the next checkpoint"}. A replica that does not answer is dim.`,
    ];
  },
  replica: () => [
    "This page shows everything that the replica reports. window: executed, unfinished and free sequence numbers between h and H.",
    "timers: when each timer fires, and what happens then. refused: messages by sender; some refusals are normal.",
    "proofs: replicas that signed two contradictory messages.",
  ],
  links: () => [
    `Each row shows the links from one replica: ${glyphs.on} up, ${glyphs.down} no connection, ${glyphs.cut} cut, ${glyphs.busy} delayed, lossy, duplicated or reordered.`,
    "Below are the effects of the faults since the replica started, and the amount of unsent data.",
    "Create other faults with bft partition and bft link, and remove them with bft heal.",
  ],
  chart: () => [
    "The chart shows who sent what to whom for this sequence number. Time runs from top to bottom.",
    "Traces are written with a short delay, so the chart is redrawn while something might be missing.",
  ],
};
