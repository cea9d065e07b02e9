import { fromHere } from "@bft/basics/files";
import { cut, fit, glyphs, prefixed, replicasThat, shorten } from "@bft/basics/format";
import { sizeText } from "@bft/cluster/folder/stakes";
import type { ClusterFacts, ClusterModel } from "@bft/cluster/model/model";
import { nodeFaults, replicasOf } from "@bft/cluster/model/nodes";
import { verdictOf } from "@bft/cluster/model/verdict";
import { distinct, groupBy, stakeOfOne, stakesField, truthy, without } from "@bft/core";
import { evidenceText, fateText, type NodesView, type NodeView, toldText } from "@bft/nodes";
import { faultWords } from "@bft/observe/fault-words";
import { type Line, type Span, span } from "../terminal/line.ts";
import { column, columnsThatFit, tableLines } from "../terminal/table.ts";
import { verdictTone } from "./report.ts";

// What `bft status` and the dashboard show of nodes.

const HASH_WIDTH = 4;
const LABEL_WIDTH = 10;
const LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZ";

/** Such as `CometBFT noop`. */
function systemText({ protocol, service }: Pick<ClusterFacts, "protocol" | "service">): string {
  return truthy([protocol, shorten(service, 24)]).join(" ");
}

/** Each twin follows its replica. */
export function nodeRows({ nodes }: NodesView): readonly NodeView[] {
  return nodes.toSorted((a, b) => a.replica - b.replica);
}

export function nodeState(node: NodeView, view: NodesView, facts: ClusterFacts): Span {
  const { replica, process, height, hasHalted, isReady, isTwin, position } = node;
  const fault = nodeFaults(view, facts).get(replica);
  if (hasHalted) return span(`${glyphs.cut} failed`, "bad");
  if (process === "down") return span(`${glyphs.down} down`, "bad");
  if (process === "paused") return span(`${glyphs.paused} paused`, "warn");
  if (process === "starting") return span(`${glyphs.busy} starting`, "warn");
  if (height === null) return span(`${glyphs.busy} silent`, "warn");
  if (isTwin) return span(`${glyphs.lying} twin`, "lying");
  if (fault === "cut off") return span(`${glyphs.cut} cut off`, "warn");
  if (fault === "twin") return span(`${glyphs.lying} has twin`, "lying");
  if (fault === "lying") return span(`${glyphs.lying} lies`, "lying");
  if (!isReady) return span(`${glyphs.busy} unready`, "warn");
  return position?.leader === replica ? span(`${glyphs.primary} leads`, "primary") : span(`${glyphs.backup} up`, "good");
}

/** A letter stands for the same block in all rows that are at the same height. */
function votesOf({ position }: NodeView, phase: string, { nodes }: NodesView): Span {
  const level = nodes.filter((other) => other.position?.height === position?.height);
  // CometBFT's last column has the oldest votes. Beginning there keeps the letters steady.
  const all = level.flatMap((other) => Object.values(other.position?.votes ?? {}).reverse());
  const blocks = without(distinct(truthy(all.flat())), "nil");
  const signOf = (vote: string | null) => {
    if (vote === null) return glyphs.off;
    return vote === "nil" ? "-" : (LETTERS[blocks.indexOf(vote)] ?? "?");
  };
  const votes = position?.votes[phase] ?? [];
  return span(votes.map(signOf).join(""), votes.some(Boolean) ? "plain" : "dim");
}

export function nodeTable(view: NodesView, facts: ClusterFacts, width: number): readonly Line[] {
  const hasPositions = view.nodes.some(({ position }) => position !== null);
  const phases = distinct(view.nodes.flatMap(({ position }) => Object.keys(position?.votes ?? {})));
  const text = (value: string | number | null | undefined) => span(String(value ?? ""));
  const nameOf = ({ replica, isTwin }: NodeView) => {
    const isConvicted = view.evidence.some((each) => each.replica === replica);
    return span(isTwin ? `${replica}'` : `${replica}${isConvicted ? glyphs.convicted : ""}`, isConvicted ? "lying" : "strong");
  };
  const stakeWidth = String(Math.max(...(facts.stakes ?? [1]))).length;
  const columns = truthy([
    column<NodeView>("id", 3, 10, nameOf, "left"),
    column<NodeView>("state", 10, 10, (node) => nodeState(node, view, facts), "left"),
    facts.stakes && column<NodeView>("stake", stakeWidth, 3, ({ replica }) => text(stakeOfOne(facts, replica))),
    column<NodeView>("height", 7, 9, ({ height }) => text(height)),
    hasPositions && column<NodeView>("round", 5, 8, ({ position }) => text(position?.round)),
    hasPositions && column<NodeView>("step", 10, 8, ({ position }) => text(position?.step), "left"),
    ...phases.map((phase, index) =>
      column<NodeView>(phase, facts.addresses.length, 7 - index, (node) => votesOf(node, phase, view), "left"),
    ),
    column<NodeView>(
      "address",
      15,
      2,
      ({ replica, isTwin }) => span(isTwin ? "" : (facts.addresses[replica] ?? ""), "dim"),
      "left",
    ),
    column<NodeView>("process", 7, 1, ({ pid }) => span(String(pid ?? ""), "dim")),
  ]);
  return tableLines(columnsThatFit(columns, width), nodeRows(view));
}

/** The latest heights side by side, with the beginning of each replica's hash. */
export function blockLines(view: NodesView, width: number): readonly Line[] {
  const cell = Math.max(HASH_WIDTH, String(view.blocks.at(-1)?.height).length) + 1;
  const blocks = view.blocks.slice(-Math.max(1, Math.floor((width - LABEL_WIDTH) / cell)));
  const row = (label: string, cells: readonly Span[]): Line => [
    span(fit(label, LABEL_WIDTH), "dim"),
    ...cells.map(({ text, tone }) => span(fit(text, cell, "right"), tone)),
  ];
  const hashAt = (hashes: readonly (string | null)[], replica: number): Span => {
    const [hash, rivals] = [hashes[replica], distinct(truthy(hashes))];
    if (!hash) return span(glyphs.off, "dim");
    const shared = truthy(hashes).length > 1 ? "good" : "plain";
    const side = rivals[0] === hash ? "warn" : "bad";
    return span(cut(hash.replace(/^0x/, ""), HASH_WIDTH), rivals.length === 1 ? shared : side);
  };
  const marks = blocks.map(({ height, hashes }) => {
    if (distinct(truthy(hashes)).length > 1) return span(glyphs.unequal, "bad");
    const accused = view.evidence.filter(({ block }) => block === height).map(({ replica }) => replica);
    return span(accused.length === 0 ? "" : `${glyphs.convicted}${accused}`, "lying");
  });
  return [
    row(
      "height",
      blocks.map(({ height }) => span(String(height), "dim")),
    ),
    ...replicasOf(view).map(({ replica }) =>
      row(
        `replica ${replica}`,
        blocks.map(({ hashes }) => hashAt(hashes, replica)),
      ),
    ),
    row("", marks),
  ];
}

/** Failures, evidence, lies, link faults and what cannot be read, one sentence each. */
export function nodeFindings({ nodes, evidence, links, appLies }: NodesView): readonly Span[] {
  const replicas = nodes.filter(({ isTwin }) => !isTwin);
  const failed = groupBy(
    replicas.filter(({ failure }) => failure !== null),
    ({ failure }) => failure,
  );
  const unread = replicas.filter(({ process, problem }) => process === "running" && problem !== null);
  return [
    ...Array.from(failed, ([why, all]) =>
      span(`${replicasThat(all, "has", "have")} failed: ${why}; see ${fromHere(all[0].log)}`, "bad"),
    ),
    ...Array.from(groupBy(evidence, ({ replica }) => replica).values(), ([first, ...later]) =>
      span(`${evidenceText(first)}${later.length === 0 ? "" : ` (and ${later.length} more)`}`, "lying"),
    ),
    ...truthy([appLies?.unrefused && span(`the lie ${appLies.unrefused} must be refused, but was not`, "bad")]),
    ...(appLies?.lying ?? []).flatMap(lieNotes),
    ...Array.from(groupBy(links, faultWords), ([words, all]) =>
      span(`links ${words}: ${all.map(({ from, to }) => `${from}→${to}`).join(" ")}`, "warn"),
    ),
    ...replicas.flatMap(({ replica, whyDown }) =>
      whyDown === null ? [] : span(`replica ${replica} is down: ${whyDown}`, "bad"),
    ),
    ...unread.map(({ replica, problem }) => span(`replica ${replica}: ${problem}`, "warn")),
    ...replicas.flatMap(restartNotes),
  ];
}

function lieNotes({ replica, lie, latest, whyNot }: NonNullable<NodesView["appLies"]>["lying"][number]): readonly Span[] {
  const waiting = whyNot === null ? "has had no turn yet" : `has had no chance: ${whyNot}`;
  if (latest === null) return [span(`replica ${replica} is to tell the lie ${lie}, but ${waiting}`, "lying")];
  return [span(`${lie}: ${toldText(latest)}`, "lying"), span(`  ${fateText(latest)}`, "lying")];
}

function restartNotes({ replica, hangs, waitsFor, slowDiskMs, tracksWrites, program, app }: NodeView): readonly Span[] {
  return truthy([
    hangs && span(`replica ${replica} is still starting: ${hangs}`, "warn"),
    waitsFor && span(`replica ${replica} was wiped, and ${waitsFor}`, "warn"),
    slowDiskMs !== undefined && span(`replica ${replica} has a slow disk: each write takes ${slowDiskMs} ms more`, "warn"),
    tracksWrites && span(`replica ${replica} has its writes tracked, for a power failure`),
    program && span(`replica ${replica} has the program ${program}`),
    app && span(`replica ${replica} has the application ${app}`),
  ]);
}

export function nodesStatusLines(model: ClusterModel, view: NodesView, width: number): readonly Line[] {
  const { facts } = model;
  const verdict = verdictOf(model);
  return [
    [span(systemText(facts), "strong"), span(`  ${sizeText(facts, facts.addresses.length)}  ${facts.dir}`, "dim")],
    ...nodeTable(view, facts, width),
    ...nodeFindings(view).map((each) => [each]),
    [span(verdict.headline, verdictTone(verdict)), span(prefixed(": ", verdict.why))],
  ];
}

export function nodesStatusJson(model: ClusterModel, view: NodesView) {
  const { isRunning, nodes, links, liars, wiped, evidence, fork, appLies } = view;
  const { dir, clusterId, protocol: system, service: app, faults, quorum, addresses } = model.facts;
  const described = (areTwins: boolean) =>
    nodes
      .filter(({ isTwin }) => isTwin === areTwins)
      .map(({ replica, isTwin, process, ...rest }) => ({ id: replica, state: process, ...rest }));
  const replicas = described(false).map((replica) => ({ ...replica, address: addresses[replica.id] }));
  const cluster = { dir, clusterId, system, app, faults, ...stakesField(model.facts), quorum };
  // Only a running supervisor knows these.
  const history = isRunning && { liars, wiped, evidence, fork, lies: appLies?.lying };
  return { ...cluster, verdict: verdictOf(model), replicas, twins: described(true), links, ...history };
}
