import { groupBy, listed, type Said, viewName } from "@bft/core";
import { dirFlag } from "@bft/replica";
import { faultWords, isCut, isUnreached, linkOf } from "../cluster/model/links.js";
import { isLying, LOST_DISK, type Observation } from "../cluster/model/model.js";
import { printable, replicasNamed } from "../terminal/text.js";
import { wordsOfReason } from "./reasons.js";
import { type ExplainKind, type Point, type Refusal, type Situation, slotOf } from "./situation.js";

export type VoteKind = "prepare" | "commit";

const both = (words: string): Said => ({ one: words, many: words });
export const being = (words: string): Said => ({ one: `is ${words}`, many: `are ${words}` });
const having = (words: string): Said => ({ one: `has ${words}`, many: `have ${words}` });

/** Returns null if the replica is running, answering and honest. */
export function whyAbsent({ process, status, answers, busy }: Observation): Said | null {
  if (process === "down" || process === "paused") return being(process);
  if (process === "elsewhere") return being("out of reach");
  if (busy) return { one: "is busy and does not answer", many: "are busy and do not answer" };
  if (status === null || !answers || status.asks) return being("starting");
  if (status.behaviour === null) return null;
  const how = printable(status.behaviour);
  return { one: `lies (${how})`, many: `lie (${how})` };
}

/** Explains why `holder` does not have `voter`'s vote. */
export function whyNoVote(s: Situation, voter: Observation, holder: Observation, seq: number, of: VoteKind): Said {
  const { words, slotWords } = s;
  const theirs = slotOf(holder, seq);
  if (theirs?.contrary.includes(voter.id)) return both("voted for another digest");
  const absence = whyAbsent(voter);
  if (absence !== null) return absence;
  if (isCut(voter, holder)) return being(`cut off from replica ${holder.id}`);
  const machine = voter.status?.machine;
  if (machine === undefined) return being("starting");
  if (machine.abstaining !== null) return { one: "abstains from voting", many: "abstain from voting" };
  if (machine.viewChange !== null) return being(`changing to ${words.view} ${viewName(machine.viewChange.view)}`);
  if (machine.view !== (holder.status?.machine.view ?? machine.view)) return being(`in ${words.view} ${viewName(machine.view)}`);
  const slot = slotOf(voter, seq);
  const own = of === "prepare" ? slot?.prepares : slot?.commits;
  // The voter says that it has voted, so its vote was lost or is still on its way.
  if (own?.includes(voter.id)) return slotWords.onItsWay;
  if (machine.highWaterMark < seq) return having("not reached it yet");
  if (!slot?.prePrepared) return having(`no ${slotWords.proposal}`);
  if (slot.digest !== (theirs?.digest ?? slot.digest)) return both("received another digest");
  return of === "commit" && s.protocol.toleratesLies && !slot.prepared ? having("not prepared it") : slotWords.notVoted;
}

/** Returns text such as `replica 3 is down` or `replicas 1 and 2 are down`. With `listed`, omits the word `replica`. */
export function namedIds(ids: readonly number[], { one, many }: Said, name = replicasNamed): string {
  return `${name(ids)} ${ids.length === 1 ? one : many}`;
}

/** Returns one text per reason, such as `replicas 1 and 2 are cut off`. Omits replicas for which `whyOf` gives no reason. */
export function absences(replicas: readonly Observation[], whyOf: (replica: Observation) => Said | null, name = replicasNamed) {
  const absent = replicas.flatMap((replica) => {
    const why = whyOf(replica);
    return why === null ? [] : { id: replica.id, why };
  });
  const groups = [...groupBy(absent, ({ why }) => why.one).values()];
  return groups.map((group) => {
    const ids = group.map(({ id }) => id);
    return namedIds(ids, group[0].why, name);
  });
}

/** Returns the problems in the cluster that could be the cause, likeliest first. */
export function faultsOf({ replicas, heard, trace, sections, voters, core, quorum }: Situation): readonly Point[] {
  const proven = [...new Set([...heard.flatMap(({ status }) => status.convicted), ...trace.accused])];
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
  const named = (some: readonly Observation[]) => replicasNamed(some.map(({ id }) => id));
  const groups = groupBy(replicas, (from) => named(replicas.filter((to) => to === from || !isCut(from, to))));
  // If each replica can reach exactly the replicas of its own group, the groups describe all cut links.
  const areApart = groups.size > 1 && [...groups].every(([reachable, group]) => reachable === named(group));
  if (areApart) return [`links are cut: ${[...groups.keys()].join(" | ")}`];
  const cut = replicas.flatMap((from) => {
    const to = replicas.filter((each) => each !== from && isCut(from, each));
    return to.length === 0 ? [] : { from, to: named(to) };
  });
  return [...groupBy(cut, ({ to }) => to)].map(
    ([to, links]) => `messages from ${named(links.map(({ from }) => from))} to ${to} are lost`,
  );
}

function brokenLinks(replicas: readonly Observation[]): readonly string[] {
  const answering = replicas.filter(({ answers }) => answers);
  return answering.flatMap((from) => {
    const broken = answering.filter((to) => linkOf(from, to)?.connected === false).map(({ id }) => id);
    return broken.length === 0 ? [] : `replica ${from.id} has no connection to ${listed(broken)}`;
  });
}

function impairedLinks(replicas: readonly Observation[]): readonly string[] {
  return replicas.flatMap(({ id, status }) => {
    const impaired = (status?.links ?? []).flatMap(({ replica, fault }) =>
      fault === null || fault.cut || fault.drop === 1 ? [] : { replica, words: faultWords(fault) },
    );
    return [...groupBy(impaired, ({ words }) => words)].map(
      ([words, links]) => `messages from replica ${id} to ${replicasNamed(links.map(({ replica }) => replica))}: ${words}`,
    );
  });
}

/** Returns the advice that is most likely to help, or null if it is best to wait. */
export function adviceFor({ replicas, heard, voters, core, quorum, dir, config }: Situation, kind: ExplainKind): string | null {
  const command = (text: string) => `bft ${text}${dirFlag(dir)}`;
  const down = replicas.find(({ process }) => process === "down");
  const paused = replicas.find(({ process }) => process === "paused");
  const start = down !== undefined ? command(`restart ${down.id}`) : paused !== undefined ? command(`resume ${paused.id}`) : null;
  const [witness] = heard;
  // An executed batch can't be undone, so the only fix is a new cluster.
  if (kind === "diverged" && witness !== undefined)
    return `${command(`backup rescued --from ${witness.id}`)}, which saves the version of replica ${witness.id} for a new cluster`;
  if (replicas.every(({ process }) => process === "down")) return command("up");
  if (voters.length < quorum && start !== null) return start;
  const lost = replicas.find((replica) => isUnreached(replica, replicas));
  if (voters.length < quorum && lost !== undefined)
    return `look at replica ${lost.id} on ${config.replicas[lost.id]?.host ?? "its host"}`;
  if (kind === "lost" && core.length > 0) return "submit it again";
  if (cutLinks(replicas).length + impairedLinks(replicas).length > 0) return command("heal");
  const liar = replicas.find(isLying);
  return liar === undefined ? start : command(`byzantine ${liar.id} --off`);
}

const WEIGHTS = { fault: 3, bound: 2, timing: 1, repeat: 0 } as const;

/** Returns the refused messages about the subject. If there are none, returns all refused messages that no correct peer would send. */
export function refusalsOf({ refusals, heard, protocol }: Situation): readonly Refusal[] {
  const totals = heard.flatMap(({ id, status }) =>
    Object.entries(status.againstPeers).flatMap(([from, reasons]) =>
      Object.entries(reasons).map(([reason, count]): Refusal => {
        return { replica: id, from, message: null, reason, count, ...wordsOfReason(protocol.name, reason) };
      }),
    ),
  );
  const shown = refusals.length > 0 ? refusals : totals.filter(({ kind }) => kind === "fault");
  return [...shown].sort((a, b) => WEIGHTS[b.kind] - WEIGHTS[a.kind] || b.count - a.count);
}
