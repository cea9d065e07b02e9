import { distinct, groupBy, listed } from "@bft/core";
import { dirFlag } from "@bft/replica";
import { absences, remedyFor, whyAbsent } from "../cluster/model/absence.js";
import { isCut, isUnreached, linkOf, linksByFault } from "../cluster/model/links.js";
import { isLying, LOST_DISK, type Observation } from "../cluster/model/model.js";
import { idsOf, replicasNamed } from "../terminal/text.js";
import { wordsOfReason } from "./reasons.js";
import type { ExplainKind, Point, Refusal, Situation } from "./situation.js";

export function faultsOf({ replicas, heard, trace, sections, voters, core, quorum }: Situation): readonly Point[] {
  const proven = distinct([...heard.flatMap(({ status }) => status.convicted), ...trace.accused]);
  const proof = `there is proof that ${replicasNamed(proven)} lied; see it with: bft evidence`;
  const amnesiacs = heard.flatMap(({ id, status }) => (status.machine.abstaining === null ? [] : `replica ${id} ${LOST_DISK}`));
  const others = replicas.filter((replica) => !isLying(replica));
  const points = (section: string, texts: readonly string[]) => texts.map((text): Point => ({ text, section }));
  const links = points(sections.retransmission, [...cutLinks(replicas), ...brokenLinks(replicas), ...impairedLinks(replicas)]);
  const areApart = voters.length >= quorum && core.length === 0;
  return [
    ...(areApart ? links : []),
    ...points(sections.lies, absences(replicas.filter(isLying), whyAbsent)),
    ...points(sections.lies, proven.length === 0 ? [] : [proof]),
    ...points(sections.model, absences(others, whyAbsent)),
    ...(areApart ? [] : links),
    ...points(sections.amnesia, amnesiacs),
  ];
}

function cutLinks(replicas: readonly Observation[]): readonly string[] {
  const groups = groupBy(replicas, (from) => replicasNamed(replicas.filter((to) => to === from || !isCut(from, to))));
  // If links are cut only between groups, naming the groups is enough.
  const areApart = groups.size > 1 && [...groups].every(([reachable, group]) => reachable === replicasNamed(group));
  if (areApart) return [`links are cut: ${[...groups.keys()].join(" | ")}`];
  const cutFrom = (from: Observation) => replicas.filter((to) => to !== from && isCut(from, to));
  const senders = replicas.filter((from) => cutFrom(from).length > 0);
  const byReceivers = groupBy(senders, (from) => replicasNamed(cutFrom(from)));
  return [...byReceivers].map(([to, from]) => `messages from ${replicasNamed(from)} to ${to} are lost`);
}

function brokenLinks(replicas: readonly Observation[]): readonly string[] {
  const answering = replicas.filter(({ answers }) => answers);
  return answering.flatMap((from) => {
    const broken = idsOf(answering.filter((to) => linkOf(from, to)?.connected === false));
    return broken.length === 0 ? [] : `replica ${from.id} has no connection to ${listed(broken)}`;
  });
}

function impairedLinks(replicas: readonly Observation[]): readonly string[] {
  return replicas.flatMap((from) => {
    const open = from.status?.links.filter(({ replica }) => !isCut(from, { id: replica }));
    return linksByFault(open).map(([words, links]) => `messages from replica ${from.id} to ${replicasNamed(links)}: ${words}`);
  });
}

/** Returns null if it is best to wait. */
export function adviceFor({ replicas, heard, voters, core, quorum, dir, config }: Situation, kind: ExplainKind): string | null {
  const at = dirFlag(dir);
  const [witness] = heard;
  // An executed batch can't be undone, so the only fix is a new cluster.
  if (kind === "diverged" && witness !== undefined)
    return `bft backup rescued --from ${witness.id}${at}, which saves the version of replica ${witness.id} for a new cluster`;
  const remedy = remedyFor(replicas, quorum, Math.max(1, quorum - voters.length));
  const reason = remedy?.command.startsWith("bft backup") ? ", which saves the data, because too many disks are lost" : "";
  const advice = remedy === null ? null : remedy.command + at + reason;
  if (voters.length < quorum) {
    if (advice !== null) return advice;
    const lost = replicas.find((replica) => isUnreached(replica, replicas));
    if (lost !== undefined) return `look at replica ${lost.id} on ${config.replicas[lost.id]?.host}`;
  }
  if (kind === "lost" && core.length > 0) return "submit it again";
  if (cutLinks(replicas).length + impairedLinks(replicas).length > 0) return `bft heal${at}`;
  const liar = replicas.find(isLying);
  if (liar !== undefined) return `bft byzantine ${liar.id} --off${at}`;
  return advice;
}

const WEIGHTS = { fault: 3, bound: 2, timing: 1, repeat: 0 } as const;

/** Returns the refused messages about the explained request. If there are none, returns all refusals that show a faulty sender. */
export function refusalsOf({ refusals, heard, protocol }: Situation): readonly Refusal[] {
  const totals = heard.flatMap(({ id, status }) =>
    Object.entries(status.againstPeers).flatMap(([from, reasons]) =>
      Object.entries(reasons).map(([reason, count]): Refusal => {
        return { replica: id, from, message: null, reason, count, ...wordsOfReason(protocol.name, reason) };
      }),
    ),
  );
  const shown = refusals.length > 0 ? refusals : totals.filter(({ kind }) => kind === "fault");
  return shown.toSorted((a, b) => WEIGHTS[b.kind] - WEIGHTS[a.kind] || b.count - a.count);
}
