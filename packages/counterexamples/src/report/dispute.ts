import { capital, type DagBlock, distinct, listed, type Signed, stakeOf, truthy, viewInEpoch, viewName } from "@bft/core";
import type { DagPicture, LeaderVerdict } from "@bft/observe/account";
import { contentOf } from "@bft/sim";
import type { TraceSlice } from "../recording/trace-slice.ts";
import { draft, type SourceQuestion, WEIGHTS } from "./drafts.ts";
import { whyAccepted } from "./questions.ts";

// A leader of a DAG that replicas have decided differently, and the blocks on which each decision rests.

/** Where blocks have no certificates, a leader is usually decided by one that is at least so many rounds later. */
const WAVE = 3;

export function disputeIn(slice: TraceSlice, picture: DagPicture) {
  const round = picture.rounds.find((each) => picture.sidesAt(each).length > 1);
  if (round === undefined) return null;
  const sides = picture.sidesAt(round).map((side) => decisionOf(slice, picture, side));
  return {
    round,
    texts: [picture.disputeText(round)],
    drafts: sides.flatMap(({ drafts }) => drafts),
    questions: [...sides.map(({ question }) => question), ...sides.flatMap(({ accepted }) => accepted)],
  };
}

function decisionOf(slice: TraceSlice, picture: DagPicture, [verdict]: readonly [LeaderVerdict, ...LeaderVerdict[]]) {
  const { replica, round, leader, block } = verdict;
  const own = slice.events.filter((each) => "replica" in each && each.replica === replica);
  const decisions = own.filter((each) => each.kind === "leader-decided");
  const decision = decisions.findLast((each) => each.round === round);
  const tick = decision?.tick ?? slice.end;
  const before = decision === undefined ? own : own.slice(0, own.indexOf(decision));
  const held = new Map(before.flatMap((each) => (each.kind === "block-added" ? [[each.block, each] as const] : [])));
  const blocks = [...held.values()];
  const targets = block === null ? picture.blocksAt(round, leader).map((each) => each.block) : [block];
  const support = (some: readonly DagBlock[]) => supportText(slice, picture, some, round, targets);
  const together = decisions.filter((each) => each.tick === tick && each.round >= round);
  const later = together.filter((each) => each.round > round);
  const anchors = later.flatMap((each) => held.get(each.block ?? "") ?? []);
  const skipped = later.filter((each) => each.block === null).map((each) => viewName(each.round));
  const top = blocks.reduce((most, each) => Math.max(most, each.round), round);
  const nameOf = (one: DagBlock) => `${namesOf(picture, [one])}@${viewName(one.round)}`;
  const texts = truthy([
    `When replica ${replica} ${block === null ? "skipped" : "committed"}, it had blocks up to round ${viewName(top)}${slice.certificates.length > 0 ? ", certified or not" : ""}. ${capital(support(blocks))}`,
    verdict.grounds !== undefined && `- Its rule last said about that leader: "${verdict.grounds.because}".`,
    ...distinct(truthy([anchors[0], anchors.find((each) => each.round >= round + WAVE) ?? anchors.at(-1)])).map((anchor) => {
      const history = historyOf(anchor, held);
      const hasPath = history.some((each) => targets.includes(each.block));
      // Without certified blocks, a path decides nothing: the votes in the history do.
      const through = slice.certificates.length > 0 ? ` (${pathOf(anchor, targets, held).map(nameOf).join(" → ")})` : "";
      const path = hasPath
        ? `which has a path to that leader${through}. In its history: ${support(history)}`
        : "which has no path to that leader.";
      return `- In the same step, it committed ${nameOf(anchor)}, ${path}`;
    }),
    skipped.length > 0 && `- It also skipped round${skipped.length > 1 ? "s" : ""} ${listed(skipped)}.`,
  ]);
  const committed = together.find((each) => each.block !== null)?.round ?? round;
  const question: SourceQuestion = {
    why: `replica ${replica} ${block === null ? "skips" : "commits"} the leader of round ${viewName(round)}`,
    replica,
    tick,
    did: "commit",
    name: String(viewInEpoch(committed)),
    disputed: { round: viewInEpoch(round), from: leader },
  };
  // A lying leader can pass by the one before it, if nobody checks its reason.
  const [anchor] = block === null ? anchors : [];
  const isBlock = (signed: Signed) => "batch" in contentOf(slice.protocol, signed).fields;
  const versions = slice
    .sentBy(anchor?.author ?? -1)
    .filter(
      ({ from, view, taken, signed }) => slice.lies(from) && view === anchor?.round && isBlock(signed) && taken.has(replica),
    );
  const lie = versions.find(({ taken }) => versions.length === 1 || taken.get(replica) === anchor?.tick);
  const accepted = lie === undefined ? [] : [whyAccepted(lie, replica, lie.taken.get(replica) ?? tick)];
  return { accepted, drafts: texts.map((text) => draft(text.trim(), "fatal", WEIGHTS.vital, tick)), question };
}

function historyOf(block: DagBlock, held: ReadonlyMap<string, DagBlock>): readonly DagBlock[] {
  const history = new Set([block]);
  for (const { links } of history) for (const parent of truthy(links.map((id) => held.get(id)))) history.add(parent);
  return [...history];
}

/** The blocks on a shortest path to one of the targets. Empty if there is none. */
function pathOf(start: DagBlock, targets: readonly string[], held: ReadonlyMap<string, DagBlock>): readonly DagBlock[] {
  const paths = new Map([[start, [start]]]);
  for (const [{ block, links }, path] of paths) {
    if (targets.includes(block)) return path;
    for (const parent of truthy(links.map((id) => held.get(id)))) if (!paths.has(parent)) paths.set(parent, [...path, parent]);
  }
  return [];
}

/** Who votes for the leader. Where blocks have no certificates, the round after the votes can stand for them. */
export function supportText(
  slice: TraceSlice,
  picture: DagPicture,
  blocks: readonly DagBlock[],
  round: number,
  targets: readonly string[],
): string {
  const [next = [], after = []] = [1, 2].map((distance) => blocks.filter((each) => each.round === round + distance));
  if (next.length === 0) return "";
  const votes = next.filter(({ links }) => targets.some((id) => links.includes(id)));
  // Votes for rival blocks don't add up.
  const isCertificate = ({ links }: DagBlock) =>
    targets.some((target) => {
      const voters = votes
        .filter((vote) => links.includes(vote.block) && vote.links.includes(target))
        .map(({ author }) => author);
      return stakeOf(slice.plan, voters) >= slice.quorum;
    });
  const first = `of those in round ${viewName(round + 1)}, ${votesText(picture, next, targets)}.`;
  if (slice.certificates.length > 0 || !slice.usesQuorum || after.length === 0 || votes.length === 0) return first;
  return `${first} In round ${viewName(round + 2)}, linked to a quorum of these votes${targets.length > 1 ? " for one block" : ""}: ${namesOf(picture, after.filter(isCertificate))}.`;
}

function votesText(picture: DagPicture, blocks: readonly DagBlock[], targets: readonly string[]): string {
  const votes = blocks.filter(({ links }) => targets.some((id) => links.includes(id)));
  const others = blocks.filter((block) => !votes.includes(block));
  const letter = targets.length === 1 ? picture.letterOf(targets[0] ?? null) : "";
  const linking = `${namesOf(picture, votes)} ${votes.length > 1 ? "link" : "links"} to ${letter ? `block ${letter}` : "the leader"}`;
  return others.length === 0 ? linking : `${linking}; ${namesOf(picture, others)} ${others.length > 1 ? "don't" : "doesn't"}`;
}

/** Such as `0, 1a and 3`. */
export function namesOf(picture: DagPicture, blocks: readonly DagBlock[]): string {
  const inOrder = blocks.toSorted((a, b) => a.author - b.author);
  return listed(inOrder.map(({ author, block }) => `${author}${picture.letterOf(block)}`)) || "none";
}
