import { listed, type MachineStatus, viewName } from "@bft/core";
import { isCut } from "../cluster/model/links.js";
import type { Observation } from "../cluster/model/model.js";
import { quorumOutlook } from "../cluster/model/quorum.js";
import { counted, replicasNamed } from "../terminal/text.js";
import { absences, namedIds, whyAbsent } from "./faults.js";
import type { Judgement, Point, Situation } from "./situation.js";

/** Explains why the cluster cannot make progress now. Returns null if it can. */
export function blockerOf(s: Situation): Judgement | null {
  const { voters, core, quorum, replicas, sections, protocol } = s;
  // Replicas on other machines can have a quorum, even if they do not answer us.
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

/** Describes the view change that blocks the cluster. Returns null if a quorum of replicas is still working in the current view. */
function viewChange(s: Situation): Judgement | null {
  const { core, replicas, quorum, words, sections } = s;
  const targets = core.flatMap(({ status }) => status.machine.viewChange?.view ?? []);
  if (core.length - targets.length >= quorum) return null;
  const target = Math.max(...targets);
  const { asking, leader } = s.protocol.toleratesLies ? askers(s, target) : candidacy(s, target);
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
  const absence = replicas[leader] === undefined ? null : whyAbsent(replicas[leader]);
  const why = absence === null ? "" : `, because it ${absence.one}`;
  return blocked(`; the ${announcement} of replica ${leader} is missing${why}`);
}

/** Returns the replicas that want this view or a later one. In both cases, they have left the old view (§4.4). */
function askers({ heard, replicas }: Situation, target: number) {
  const asking = heard.flatMap(({ status: { machine } }) => [
    ...(machine.viewChange?.view === target ? machine.viewChange.votes : []),
    ...machine.wants.flatMap(({ view, replica }) => (view >= target ? replica : [])),
  ]);
  return { asking: [...new Set(asking)], leader: target % replicas.length };
}

function candidacy({ heard }: Situation, target: number) {
  const candidates = heard.flatMap(({ id, status: { machine } }) =>
    machine.viewChange?.view === target ? [{ leader: id, asking: machine.viewChange.votes }] : [],
  );
  return candidates.sort((a, b) => b.asking.length - a.asking.length)[0] ?? { asking: [], leader: -1 };
}

/** Explains why the primary has not proposed a request. @param knownBy the replicas that have the request */
export function whyNotProposed(s: Situation, knownBy: readonly number[]): Point {
  const { primary, words, sections } = s;
  const problem = primaryProblem(s);
  const machine = primary?.status?.machine;
  if (problem !== null || primary === null || machine === undefined)
    return problem ?? { text: "there is no leader", section: null };
  const name = `${words.primary} ${primary.id}`;
  if (knownBy.includes(primary.id))
    return whyFull(s, machine, name) ?? { text: `${name} has it, but has not proposed it`, section: sections.order };
  return { text: `${name} ${whyUnknown(s, primary.id, knownBy)}`, section: sections.client };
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

/** Explains why the primary does not have a request that others have. */
function whyUnknown({ refusals, replicas, words }: Situation, primary: number, knownBy: readonly number[]): string {
  const refused = refusals
    .filter(({ replica, message }) => replica === primary && message === "request")
    .find(({ kind }) => kind === "bound" || kind === "fault");
  if (refused !== undefined) return `refused it: ${refused.words}`;
  const from = replicasNamed(knownBy);
  const isCutOff = knownBy.every((id) => replicas[id] && replicas[primary] && isCut(replicas[id], replicas[primary]));
  if (isCutOff) return `does not have it, because it is cut off from ${from}`;
  return `does not have it, although ${from} forwarded it: it was lost, or the ${words.primary} ignores it`;
}

/** Explains why the primary must wait with its next proposal. Returns null if its window has room and no batch is in progress. */
function whyFull(s: Situation, machine: MachineStatus, name: string): Point | null {
  const { config, sections } = s;
  const { lastExecuted, highWaterMark, slots } = machine;
  const assigned = Math.max(lastExecuted, ...slots.flatMap(({ prePrepared, seq }) => (prePrepared ? seq : [])));
  if (assigned >= highWaterMark) {
    const text = `the window is full: ${name} can use numbers only up to H = ${highWaterMark}; ${whyNotStable(s, machine)}`;
    return { text, section: sections.checkpoint };
  }
  const underWay = assigned - lastExecuted;
  if (underWay <= 0) return null;
  const many = `${counted(underWay, "slot")} after ${lastExecuted} ${underWay === 1 ? "is" : "are"} in progress`;
  const text =
    underWay >= config.limits.pipelineDepth
      ? `the pipeline is full: ${many}`
      : `${many}; the next batch waits until it is as large as the last one, or until nothing is in progress`;
  return { text, section: sections.order };
}

export function whyNotStable(s: Situation, { lowWaterMark, checkpointVotes }: MachineStatus): string {
  const next = lowWaterMark + s.config.limits.checkpointInterval;
  if (!s.protocol.toleratesLies) return `the ${s.words.checkpoint} at ${next} is not taken yet`;
  const votes = checkpointVotes.find(({ seq }) => seq === next)?.replicas ?? [];
  const voters = votes.length === 0 ? "" : `, from ${replicasNamed(votes)}`;
  return `checkpoint ${next} is not stable, because it has ${votes.length} of ${s.quorum} votes${voters}`;
}
