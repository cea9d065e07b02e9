import { type DagBlock, type DagLeader, groupBy, listed, range, replicaList, stakeOf, truthy, viewName } from "@bft/core";
import { harmOf } from "@bft/observe";
import { DagPicture, type HeldDag, type LeaderVerdict } from "@bft/observe/account";
import { ids, type Names } from "./names.js";
import type { Plot } from "./plot.js";
import type { Beat, Story } from "./story.js";

// A DAG has no view that fails, and no lock. So its story is the picture of a few rounds, and the leader about which
// the replicas disagree, or which they never decide. The sentences state links, and assume no rule of a protocol.

const WIDTH = 80;
/** So many of the rounds that a replica has left out are named. */
const GAPS_MAX = 4;

/** The round around which the picture is drawn, and why. */
type Cause = Readonly<{ round: number; texts: readonly (string | false | null)[] }>;

/** The picture and the sentences about a run of a protocol with links. */
export function dagScenesOf(plot: Plot, names: Names): Pick<Story, "grid" | "scenes"> {
  const { plan, protocol, replicas, liars, quorum } = plot;
  const picture = new DagPicture(
    replicas,
    plot.correct.map((id) => heldBy(id, plot.events)),
  );
  const isStall = harmOf(plot.violation.checker) === "stall";
  const { round, texts } = disputeIn(plot, picture) ?? (isStall ? stallIn(plot, picture) : executionsIn(plot, names, picture));
  // Later rounds decide a leader, so they matter more than earlier ones.
  const wanted = [...picture.rounds.filter((each) => each >= round), ...picture.rounds.filter((each) => each < round).reverse()];
  const { rounds, ...grid } = picture.grid(wanted, liars, WIDTH);
  const cards = range(replicas).map((id) => ({ view: null, remembers: [], executed: null, isDown: plot.isDown(id, plot.end) }));
  const beats = (tone: Beat["tone"], all: Cause["texts"]) => truthy(all).map((text): Beat => ({ text, tone, arrows: [], cards }));
  const opening = [
    `${protocol.title}: ${replicas} replicas${plan.stakes ? ` with stakes ${plan.stakes}` : ""}, a quorum is ${quorum}.`,
    liars.length === 0 ? "Nobody lies." : `The ${liars.length > 1 ? "liars are" : "liar is"} ${replicaList(liars)}.`,
    rounds.length > 0 && "These blocks have reached a correct replica:",
  ];
  return {
    grid: rounds.length > 0 ? grid : { ...grid, rows: [] },
    scenes: [
      { label: "", beats: beats("plain", opening) },
      { label: isStall ? "stuck" : "fatal", beats: beats("fatal", texts) },
    ],
  };
}

function heldBy(replica: number, events: Plot["events"]): HeldDag {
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

function disputeIn(plot: Plot, picture: DagPicture): Cause | null {
  const round = picture.rounds.find((each) => picture.sidesAt(each).length > 1);
  if (round === undefined) return null;
  const grounds = picture.sidesAt(round).map(([verdict]) => groundsOf(plot, picture, verdict));
  return { round, texts: [picture.disputeText(round), ...grounds] };
}

/** What a replica had at the moment of its decision. */
function groundsOf({ events }: Plot, picture: DagPicture, { replica, round, leader, block }: LeaderVerdict): string {
  const moment = events.findLastIndex(
    (each) => each.kind === "leader-decided" && each.replica === replica && each.round === round,
  );
  const { blocks } = heldBy(replica, events.slice(0, moment));
  const targets = block === null ? picture.blocksAt(round, leader).map((each) => each.block) : [block];
  const next = picture.blocksAt(round + 1).filter((each) => blocks.some((own) => own.block === each.block));
  const top = blocks.reduce((most, each) => Math.max(most, each.round), round);
  const had = `When replica ${replica} ${block === null ? "skipped" : "committed"}, it had blocks up to round ${viewName(top)}.`;
  return next.length === 0 ? had : `${had} Of those in round ${viewName(round + 1)}, ${votesText(picture, next, targets)}.`;
}

function votesText(picture: DagPicture, blocks: readonly DagBlock[], targets: readonly string[]): string {
  const votes = blocks.filter(({ links }) => targets.some((id) => links.includes(id)));
  const others = blocks.filter((block) => !votes.includes(block));
  const letter = targets.length === 1 ? picture.letterOf(targets[0] ?? null) : "";
  const linking = `${namesOf(picture, votes)} ${votes.length > 1 ? "link" : "links"} to ${letter ? `block ${letter}` : "the leader"}`;
  return others.length === 0 ? linking : `${linking}; ${namesOf(picture, others)} ${others.length > 1 ? "don't" : "doesn't"}`;
}

/** Such as `0, 1a and 3`. */
function namesOf(picture: DagPicture, blocks: readonly DagBlock[]): string {
  const inOrder = blocks.toSorted((a, b) => a.author - b.author);
  return listed(inOrder.map(({ author, block }) => `${author}${picture.letterOf(block)}`)) || "none";
}

function stallIn({ plan, correct, quorum }: Plot, picture: DagPicture): Cause {
  const { rounds } = picture;
  const top = rounds.at(-1);
  if (top === undefined) return { round: 0, texts: ["No correct replica has a block."] };
  const decided = rounds.findLast((round) => picture.sidesAt(round).length > 0) ?? 0;
  const open = rounds.filter((round) => round > decided);
  const leader = open.flatMap((round) => picture.blocksAt(round)).find(({ isLeader }) => isLeader);
  const next = leader === undefined ? [] : picture.blocksAt(leader.round + 1);
  const authors = picture.blocksAt(top).map(({ author }) => author);
  const since = decided === 0 ? "" : ` after round ${viewName(decided)}`;
  return {
    round: open[0] ?? top,
    texts: [
      `No leader is committed${since}, and the blocks reach round ${viewName(top)}.`,
      stakeOf(plan, authors) < quorum && `That round has blocks only from ${ids(authors)}, which is no quorum.`,
      leader !== undefined &&
        next.length > 0 &&
        `Replica ${leader.author} leads round ${viewName(leader.round)}. In the next one, ${votesText(picture, next, [leader.block])}.`,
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
function executionsIn({ executions }: Plot, names: Names, picture: DagPicture): Cause {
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
