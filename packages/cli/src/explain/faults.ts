import { distinct, groupBy, listed, type Said, type SlotStatus, viewName } from "@bft/core";
import { dirFlag } from "@bft/replica";
import { faultWords, isCut, isUnreached, linkOf } from "../cluster/model/links.js";
import { isLying, LOST_DISK, type Observation } from "../cluster/model/model.js";
import { quorumOutlook } from "../cluster/model/quorum.js";
import { idsOf, printable, replicasNamed } from "../terminal/text.js";
import { wordsOfReason } from "./reasons.js";
import { type ExplainKind, type Judgement, type Point, type Refusal, type Situation, slotOf } from "./situation.js";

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

export function voteAwaited({ toleratesLies }: Situation, { prepared }: SlotStatus): "prepare" | "commit" {
  return toleratesLies && !prepared ? "prepare" : "commit";
}

/** Explains why `holder` does not have `voter`'s vote. */
export function whyNoVote(s: Situation, voter: Observation, holder: Observation, seq: number, of: "prepare" | "commit"): Said {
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
  if (slot?.[`${of}s`].includes(voter.id)) return slotWords.onItsWay;
  if (machine.highWaterMark < seq) return having("not reached it yet");
  if (!slot?.prePrepared) return having(`no ${slotWords.proposal}`);
  if (slot.digest !== (theirs?.digest ?? slot.digest)) return both("received another digest");
  return of === "commit" && s.toleratesLies && !slot.prepared ? having("not prepared it") : slotWords.notVoted;
}

type Naming = (ids: readonly number[]) => string;

/** Returns text such as `replica 3 is down`. */
export function namedIds(ids: readonly number[], { one, many }: Said, name: Naming = replicasNamed): string {
  return `${name(ids)} ${ids.length === 1 ? one : many}`;
}

/** Returns one text per reason, such as `replicas 1 and 2 are cut off`. */
export function absences(replicas: readonly Observation[], whyOf: (replica: Observation) => Said | null, name?: Naming) {
  const absent = replicas.flatMap((replica) => {
    const why = whyOf(replica);
    return why === null ? [] : { id: replica.id, why };
  });
  return [...groupBy(absent, ({ why }) => why.one).values()].map((group) => namedIds(idsOf(group), group[0].why, name));
}

/** Returns the possible causes, likeliest first. */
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
  return replicas.flatMap(({ id, status }) => {
    const impaired = (status?.links ?? []).flatMap(({ replica, fault }) =>
      fault === null || fault.cut || fault.drop === 1 ? [] : { replica, words: faultWords(fault) },
    );
    const byWords = groupBy(impaired, ({ words }) => words);
    return [...byWords].map(([words, links]) => `messages from replica ${id} to ${replicasNamed(links)}: ${words}`);
  });
}

/** Returns null if it is best to wait. */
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

/** Returns the refused messages about the subject. If there are none, returns those that no correct peer would send. */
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

/** Explains why the cluster cannot make progress now, or returns null. */
export function blockerOf(s: Situation): Judgement | null {
  const { voters, core, quorum, replicas, sections, protocol } = s;
  // Replicas on other machines can have a quorum without answering this program.
  const areHidden = replicas.some(({ process }) => process === "elsewhere");
  const facts = { protocol: protocol.name, quorum };
  if (areHidden && core.length === 0 && quorumOutlook({ replicas, facts }).certainty !== "impossible") return null;
  if (voters.length < quorum) {
    const abstains = ({ status }: Observation) => (status?.machine.abstaining ? { one: "abstains", many: "abstain" } : null);
    const why = absences(replicas, (replica) => whyAbsent(replica) ?? abstains(replica)).join(", ");
    const text = `${voters.length} of ${replicas.length} replicas take part, but a quorum of ${quorum} is needed: ${why}`;
    return { kind: "too-few", text, section: sections.model };
  }
  if (core.length > 0) return viewChange(s);
  const text = `links are cut, so no quorum of ${quorum} replicas is connected`;
  return { kind: "cut-off", text, section: sections.model };
}

function viewChange(s: Situation): Judgement | null {
  const { core, replicas, quorum, words, sections } = s;
  const targets = core.flatMap(({ status }) => status.machine.viewChange?.view ?? []);
  if (core.length - targets.length >= quorum) return null;
  const target = Math.max(...targets);
  const { asking, leader } = s.toleratesLies ? askers(s, target) : candidacy(s, target);
  const { title, has, notYet, announcement } = s.protocol.explanations.change(leader);
  const voters = asking.length === 0 ? `no replica ${has.one}` : namedIds(asking, has);
  const blocked = (text: string): Judgement => ({
    kind: "view-change",
    text: `the ${title} ${words.view} ${viewName(target)} is in progress: ${voters}${text}`,
    section: sections.viewChange,
  });
  if (asking.length < quorum) {
    const others = replicas.filter(({ id }) => !asking.includes(id));
    const missing = absences(others, (replica) => whyAbsent(replica) ?? notYet, listed).join(", ");
    return blocked(`, but ${quorum} are needed; ${missing}`);
  }
  const absence = replicas[leader] && whyAbsent(replicas[leader]);
  return blocked(`; the ${announcement} of replica ${leader} is missing${absence ? `, because it ${absence.one}` : ""}`);
}

/** A replica that wants a later view than `target` has also left the old view (§4.4). */
function askers({ machines, replicas }: Situation, target: number) {
  const asking = machines.flatMap((machine) => [
    ...(machine.viewChange?.view === target ? machine.viewChange.votes : []),
    ...idsOf(machine.wants.filter(({ view }) => view >= target)),
  ]);
  return { asking: distinct(asking), leader: target % replicas.length };
}

function candidacy({ heard }: Situation, target: number) {
  const candidates = heard.flatMap(({ id, status: { machine } }) =>
    machine.viewChange?.view === target ? [{ leader: id, asking: machine.viewChange.votes }] : [],
  );
  return candidates.sort((a, b) => b.asking.length - a.asking.length)[0] ?? { asking: [], leader: -1 };
}

export function primaryProblem({ primary, replicas, core, view, words, sections }: Situation): Point | null {
  if (primary === null)
    return { text: `${words.view} ${viewName(view ?? 0)} has no ${words.primary} yet`, section: sections.patience };
  const name = `${words.primary} ${primary.id}`;
  const absence = whyAbsent(primary);
  if (absence !== null) return { text: `${name} ${absence.one}`, section: sections.patience };
  const isCutOff = replicas.some((to) => to.id !== primary.id && isCut(primary, to)) && !core.some(({ id }) => id === primary.id);
  if (core.length > 0 && isCutOff) return { text: `${name} is cut off from the others`, section: sections.patience };
  if (!primary.status?.machine.abstaining) return null;
  return { text: `${name} has lost its disk, so it proposes nothing until it can vote again`, section: sections.amnesia };
}
