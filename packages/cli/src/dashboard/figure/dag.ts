import { fit, idsOf, printable, widthOf } from "@bft/basics/format";
import { dagOf } from "@bft/cluster/model/dag";
import { isLying } from "@bft/cluster/model/model";
import { clamp } from "@bft/core";
import type { DagPicture, Grid, LeaderVerdict } from "@bft/observe/account";
import { legendLines, TONES } from "../../sim/grid.ts";
import { fitLine, type Line, paragraph, span } from "../../terminal/line.ts";
import { firstShown } from "../sections/parts.tsx";
import type { DashboardState, Press } from "../state.ts";

/** Replicas report 16 rounds, and the links of a round need the one before. */
const ROUNDS_MAX = 14;
/** A decision rests on the next rounds, so this many of them come before the earlier ones. */
const ROUNDS_AFTER = 3;
/** Between two rounds, there is room for the lines from a leader to its votes. */
const GAP = 4;
const NO_BLOCK = "No correct replica reports a block. Rounds run only while requests wait.";

/** Space holds the picture, and the arrows choose the leader that it explains. Null for all other keys. */
export function dagKey(state: DashboardState, { input, leftArrow, rightArrow }: Press): DashboardState | null {
  const { stillDag } = state;
  if (input === " ") return { ...state, stillDag: stillDag === null ? { cluster: state.cluster, round: null } : null };
  if (!leftArrow && !rightArrow) return null;
  const { cluster } = stillDag ?? state;
  const picture = dagOf(cluster);
  const rounds = picture.rounds.slice(-ROUNDS_MAX).filter((round) => picture.explainedAt(round) !== undefined);
  const place = rounds.indexOf(focusOf(state, picture)?.round ?? 0) + (leftArrow ? -1 : 1);
  const round = rounds[clamp(place, 0, rounds.length - 1)];
  return round === undefined ? state : { ...state, stillDag: { cluster, round } };
}

/**
 * The leader that the user has chosen, or else the first disputed one, or else the last decided one.
 * The first page has room for few rounds, so it prefers the first committed leader since the latest request.
 */
function focusOf({ stillDag, selected, page }: DashboardState, picture: DagPicture): LeaderVerdict | undefined {
  const { rounds } = picture;
  const asked = page === "overview" ? latestRequestIn(picture) : undefined;
  const isCommitted = (round: number) => picture.sidesAt(round).some(([{ state }]) => state === "committed");
  const round =
    stillDag?.round ??
    rounds.find((each) => picture.sidesAt(each).length > 1) ??
    rounds.find((each) => asked !== undefined && each >= asked && isCommitted(each)) ??
    rounds.findLast((each) => picture.sidesAt(each).length > 0) ??
    rounds.find((each) => picture.explainedAt(each) !== undefined);
  if (round === undefined) return undefined;
  const sides = picture.sidesAt(round);
  const disputed = sides.length > 1 ? sides.flat() : [];
  return disputed.find(({ replica }) => replica === selected) ?? picture.explainedAt(round, selected);
}

/** The last round in which a block has a request. */
function latestRequestIn(picture: DagPicture): number | undefined {
  return picture.rounds.findLast((round) => picture.blocksAt(round).some(({ requests }) => requests > 0));
}

/** The rounds around one leader. If rows are scarce, the legend goes, and then replicas. */
export function dagLines(state: DashboardState, rows: number, columns: number): readonly Line[] {
  const inWords = state.page === "overview";
  const { cluster } = state.stillDag ?? state;
  const picture = dagOf(cluster);
  if (picture.rounds.length === 0) return paragraph(NO_BLOCK, columns, "dim");
  const focus = focusOf(state, picture);
  const liars = idsOf(cluster.replicas.filter(isLying));
  const grid = picture.grid(roundsAround(picture, focus), { liars, width: columns, gap: GAP, focus, inWords });
  const [heading = [], ...body] = wiredLines(picture, grid, focus, inWords);
  const { length } = cluster.replicas;
  const decisions = body.slice(length);
  const why = focus === undefined ? [] : paragraph(picture.verdictText(focus, cluster.facts, !inWords), columns);
  const isDisputed = focus !== undefined && picture.sidesAt(focus.round).length > 1;
  const dispute = isDisputed ? paragraph(picture.disputeText(focus.round), columns, "bad") : [];
  const rivals = isDisputed ? null : picture.rivalsText(grid.rounds);
  const shown = clamp(rows - 1 - decisions.length - dispute.length - why.length, 1, length);
  const first = firstShown(length, shown, state.selected);
  const lines = [
    heading,
    ...body.slice(first, first + shown),
    ...decisions,
    ...dispute,
    ...why,
    ...(rivals === null ? [] : paragraph(rivals, columns, "lying")),
    ...(inWords ? [] : legendLines(grid, columns)),
  ];
  return lines.slice(0, Math.max(1, rows)).map((line) => fitLine(line, columns));
}

/** The most important rounds come first. */
function roundsAround(picture: DagPicture, focus: LeaderVerdict | undefined): readonly number[] {
  const { rounds } = picture;
  if (focus === undefined) return rounds.slice(-ROUNDS_MAX).reverse();
  const counted = Math.max(focus.round + 1, ...(focus.grounds?.counted.map(({ round }) => round) ?? []));
  const last = Math.max(focus.round + ROUNDS_AFTER, counted);
  const asked = latestRequestIn(picture) ?? Number.POSITIVE_INFINITY;
  const distance = (round: number) => {
    // The leader and the blocks that have decided it come first, and then the way back to the latest request.
    if (round >= focus.round && round <= counted) return -2;
    if (round >= asked && round < focus.round) return -1 / (focus.round - round);
    return Math.max(0, focus.round - round, round - last);
  };
  return rounds.toSorted((a, b) => distance(a) - distance(b)).slice(0, ROUNDS_MAX);
}

/** The grid, with lines from each leader, or only from that in `focus`, to the blocks that vote for it. */
function wiredLines(
  picture: DagPicture,
  grid: Grid & { rounds: readonly number[] },
  focus: LeaderVerdict | undefined,
  isOnlyFocus: boolean,
): readonly Line[] {
  const indent = Math.max(...grid.rows.map(({ label }) => label.length)) + 2;
  const columns = grid.rounds.map((round, index): readonly Line[] => {
    const title = grid.columns[index]?.title ?? "";
    const cells = grid.rows.map(({ cells }) => cells?.[index]?.[0] ?? ({ text: "", tone: "plain" } as const));
    const width = Math.max(title.length, ...cells.map(({ text }) => widthOf(text)));
    const isFocus = round === focus?.round;
    const beside = isOnlyFocus ? undefined : wiredBeside(picture, round, focus);
    const verdict = isFocus ? focus : beside;
    // One line would add up the votes for rival blocks.
    const hasRivals = verdict?.block === null && picture.blocksAt(round, verdict.leader).length > 1;
    const voters = verdict !== undefined && !hasRivals && grid.rounds.includes(round + 1) ? picture.votersFor(verdict) : [];
    const gap = index === grid.rounds.length - 1 ? 0 : GAP;
    const lines = cells.map(({ text, tone }, row) => {
      const room = width - widthOf(text) + gap;
      const wire = verdict === undefined || voters.length === 0 ? " ".repeat(room) : wireAt(row, verdict.leader, voters, room);
      return [span(printable(text), TONES[tone]), span(wire, isFocus ? "primary" : "dim")];
    });
    return [[span(title, isFocus ? "chosen" : "strong"), span(" ".repeat(width - title.length + gap))], ...lines];
  });
  const labels = ["", ...grid.rows.map(({ label }) => label)];
  return labels.map((label, row) => [span(fit(label, indent), "strong"), ...columns.flatMap((column) => column[row] ?? [])]);
}

/** Another leader gets no lines that could pass for the links of a labelled block. */
function wiredBeside(picture: DagPicture, round: number, focus?: LeaderVerdict): LeaderVerdict | undefined {
  const isLabelled = focus?.grounds?.counted.some((each) => each.round === round + 1);
  return isLabelled ? undefined : picture.explainedAt(round);
}

/** The signs at the top of a vertical line, along it, and at its bottom, by what joins it. */
const JOINTS = { both: "┬┼┴", leader: "┐┤┘", vote: "┌├└", none: "│││" };

function wireAt(row: number, leader: number, voters: readonly number[], width: number): string {
  const [top, bottom] = [Math.min(leader, ...voters), Math.max(leader, ...voters)];
  if (row < top || row > bottom) return " ".repeat(width);
  const votes = voters.includes(row);
  const [withVote, without] = row === leader ? [JOINTS.both, JOINTS.leader] : [JOINTS.vote, JOINTS.none];
  const place = row === top ? 0 : row < bottom ? 1 : 2;
  const joint = top === bottom ? "─" : (votes ? withVote : without).charAt(place);
  const left = row === leader ? " ←".padEnd(width - 2, "─") : " ".repeat(width - 2);
  return `${left}${joint}${votes ? "─" : " "}`;
}
