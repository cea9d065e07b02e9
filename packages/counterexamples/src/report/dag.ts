import { type DagBlock, type DagLeader, groupBy, listed, replicaList, stakeOf, truthy, viewName } from "@bft/core";
import { harmOf } from "@bft/observe";
import { DagPicture, type HeldDag } from "@bft/observe/account";
import { sizesText } from "../recording/certificates.ts";
import type { SliceMessage, TraceSlice } from "../recording/trace-slice.ts";
import type { Grid } from "./counterexample.ts";
import { disputeIn, namesOf, supportText } from "./dispute.ts";
import { type BeatDraft, draft, type LastSection, type ViolationCause, WEIGHTS } from "./drafts.ts";
import { ids, type ReportNames } from "./names.ts";
import { whySent } from "./questions.ts";
import { isRepeatOf, restartBehind } from "./restarts.ts";

// A DAG has no view that fails, and no lock. So its report is the picture of a few rounds, and the leader about which
// the replicas disagree, or which they never decide. The sentences state links, and the rules that replicas report.

const WIDTH = 80;
/** So many of the rounds that a replica has left out are named. */
const GAPS_MAX = 4;

/** The round around which the picture is drawn, and why. */
type Focus = Readonly<{ round: number; texts: readonly (string | false | null)[] }>;

/** The picture and the sentences about a run of a protocol with links. */
export function dagScenesOf(
  slice: TraceSlice,
  names: ReportNames,
): Readonly<{ grid: Grid; opening: readonly BeatDraft[]; ending: LastSection }> {
  const { plan, protocol, replicas, liars } = slice;
  const picture = new DagPicture(
    replicas,
    slice.correct.map((id) => heldBy(id, slice.events)),
  );
  const isStall = harmOf(slice.violation.checker) === "stall";
  const dispute = disputeIn(slice, picture);
  const { round, texts } = dispute ?? (isStall ? stallIn(slice, picture) : executionsIn(slice, names, picture));
  // Later rounds decide a leader, so they matter more than earlier ones.
  const wanted = [...picture.rounds.filter((each) => each >= round), ...picture.rounds.filter((each) => each < round).reverse()];
  const { rounds, ...grid } = picture.grid(wanted, { liars, width: WIDTH, gap: 2 });
  const opening = [
    `${truthy([`${protocol.title}: ${replicas} replicas${plan.stakes ? ` with stakes ${plan.stakes}` : ""}`, sizesText(slice)]).join(", ")}.`,
    liars.length === 0 ? "Nobody lies." : `The ${liars.length > 1 ? "liars are" : "liar is"} ${replicaList(liars)}.`,
    "2@5 is the block of replica 2 in round 5.",
  ];
  const causes = truthy([isStall ? null : (restartBehind(slice, names, undefined) ?? repeatIn(slice, names)), dispute]);
  const waiting = (isStall ? slice.violation.replicas : []).map((replica) => {
    return { why: `replica ${replica} waits`, replica, tick: slice.end, did: "skip", name: "" } as const;
  });
  return {
    grid: rounds.length > 0 ? grid : { ...grid, rows: [] },
    opening: opening.map((text) => draft(text, "plain", WEIGHTS.vital, 0)),
    ending: {
      label: isStall ? "stuck" : "fatal",
      drafts: [...truthy(texts).map((text) => draft(text, "fatal", WEIGHTS.vital, 0)), ...causes.flatMap(({ drafts }) => drafts)],
      views: [],
      questions: [...causes.flatMap(({ questions }) => questions), ...waiting],
    },
  };
}

/** A correct replica has made two blocks for a round, or has signed two of one author. */
function repeatIn(slice: TraceSlice, names: ReportNames): ViolationCause | null {
  const isSecond = (one: SliceMessage) =>
    (one.to.size === 1 || "batch" in one.details) && slice.sentBy(one.from).some((each) => isRepeatOf(one, each));
  const message = slice.messages.find((each) => !slice.lies(each.from) && isSecond(each));
  if (message === undefined) return null;
  const text = `Replica ${message.from} sends a second, different ${message.kind} for ${names.view(message.view)} to ${ids(message.to)}.`;
  return { drafts: [draft(text, "fatal", WEIGHTS.vital, message.tick)], views: [], questions: [whySent(names, message)] };
}

function heldBy(replica: number, events: TraceSlice["events"]): HeldDag {
  const blocks: DagBlock[] = [];
  const leaders = new Map<number, DagLeader>();
  for (const event of events) {
    if (!("replica" in event) || event.replica !== replica) continue;
    if (event.kind === "leader-decided") leaders.set(event.round, { ...event, state: event.block ? "committed" : "skipped" });
    if (event.kind !== "block-added") continue;
    const { round, author: leader, isLeader } = event;
    blocks.push(event);
    if (isLeader && !leaders.has(round)) leaders.set(round, { round, leader, state: "undecided", block: null });
  }
  return { replica, blocks, leaders: [...leaders.values()] };
}

function stallIn(slice: TraceSlice, picture: DagPicture): Focus {
  const { plan, correct, quorum } = slice;
  const { rounds } = picture;
  const top = rounds.at(-1);
  if (top === undefined) return { round: 0, texts: ["No correct replica has a block."] };
  const decided = rounds.findLast((round) => picture.sidesAt(round).length > 0) ?? 0;
  const open = rounds.filter((round) => round > decided);
  const leader = open.flatMap((round) => picture.blocksAt(round)).find(({ isLeader }) => isLeader);
  const next = leader === undefined ? [] : [1, 2].flatMap((later) => picture.blocksAt(leader.round + later));
  const authors = picture.blocksAt(top).map(({ author }) => author);
  const since = decided === 0 ? "" : ` after round ${viewName(decided)}`;
  return {
    round: open[0] ?? top,
    texts: [
      `No leader is committed${since}, and the blocks reach round ${viewName(top)}.`,
      stakeOf(plan, authors) < quorum &&
        `That round has blocks only from ${ids(authors)}${slice.usesQuorum ? ", which is no quorum" : ""}.`,
      leader !== undefined &&
        next.length > 0 &&
        `Replica ${leader.author} leads round ${viewName(leader.round)} with a block; ${supportText(slice, picture, next, leader.round, [leader.block])}`,
      ...correct.map((id) => jumpsOf(picture, id, open)),
    ],
  };
}

/** The rounds in which a replica has no block, although it has a later one. */
function jumpsOf(picture: DagPicture, id: number, rounds: readonly number[]): string | null {
  const hasBlock = (round: number) => picture.blocksAt(round, id).length > 0;
  const gaps = rounds.slice(0, rounds.findLastIndex(hasBlock) + 1).filter((round) => !hasBlock(round));
  if (gaps.length === 0) return null;
  const named = truthy([...gaps.slice(0, GAPS_MAX).map(viewName), gaps.length > GAPS_MAX && `${gaps.length - GAPS_MAX} more`]);
  return `Replica ${id} jumps over round${gaps.length > 1 ? "s" : ""} ${listed(named)}.`;
}

/** If the replicas disagree about no leader, the picture shows where the executed batches come from. */
function executionsIn({ executions }: TraceSlice, names: ReportNames, picture: DagPicture): Focus {
  const sides = [...groupBy(executions, ({ digest }) => digest).values()].map(([first]) => first);
  const blocks = picture.rounds.flatMap((round) => picture.blocksAt(round)).filter(({ requests }) => requests > 0);
  const sources = sides.map(({ digest }) => blocks.find((block) => block.digest === digest));
  const texts = sides.map(({ replica, digest }, index) => {
    const block = sources[index];
    const source = block && `, which is in block ${namesOf(picture, [block])} of round ${viewName(block.round)}`;
    return `Replica ${replica} executes ${names.content(digest)}${source ?? ""}.`;
  });
  if (sides.length > 1) return { round: Math.min(...truthy(sources).map(({ round }) => round)), texts };
  return { round: picture.rounds.at(-1) ?? 0, texts: [picture.rivalsText()] };
}
