import { distinct, listed, viewName } from "@bft/core";
import { absences, whyAbsent, whyNotVoting } from "../cluster/model/absence.js";
import { isCut } from "../cluster/model/links.js";
import { absenceFrom } from "../cluster/model/model.js";
import { quorumOutlook } from "../cluster/model/quorum.js";
import { awaitedView } from "../cluster/model/view-change.js";
import { idsOf, replicasThat } from "../terminal/text.js";
import type { Judgement, Point, Situation } from "./situation.js";

export function blockerOf(s: Situation): Judgement | null {
  const { voters, core, quorum, replicas, sections, protocol } = s;
  // Replicas on other machines might form a quorum although they do not answer this program. In that case, report no blocker.
  const areHidden = replicas.some(({ process }) => process === "elsewhere");
  const facts = { protocol: protocol.name, quorum };
  if (areHidden && core.length === 0 && quorumOutlook({ replicas, facts }).certainty !== "impossible") return null;
  if (voters.length < quorum) {
    const why = absences(replicas, whyNotVoting).join(", ");
    const text = `${voters.length} of ${replicas.length} replicas take part, but a quorum of ${quorum} is needed: ${why}`;
    return { kind: "too-few", text, section: sections.model };
  }
  if (core.length > 0) return viewChange(s);
  const text = `links are cut, so no quorum of ${quorum} replicas is connected`;
  return { kind: "cut-off", text, section: sections.model };
}

function viewChange(s: Situation): Judgement | null {
  const { core, replicas, quorum, words, sections } = s;
  const target = awaitedView(core, quorum);
  if (target === null) return null;
  const { asking, leader } = s.toleratesLies ? askers(s, target) : candidacy(s, target);
  const { title, has, notYet, announcement } = s.protocol.explanations.change(leader);
  const voters = asking.length === 0 ? `no replica ${has.one}` : replicasThat(asking, has.one, has.many);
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

/** Also counts replicas that want a later view than `target`, because they too have left the old view (§4.4). */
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

export function primaryProblem({ primary, core, view, words, sections }: Situation): Point | null {
  if (primary === null)
    return { text: `${words.view} ${viewName(view ?? 0)} has no ${words.primary} yet`, section: sections.patience };
  const name = `${words.primary} ${primary.id}`;
  const absence = whyAbsent(primary);
  if (absence !== null) return { text: `${name} ${absence.one}`, section: sections.patience };
  const problem = absenceFrom(core, primary);
  if (problem === "abstaining")
    return { text: `${name} has lost its disk, so it proposes nothing until it can vote again`, section: sections.amnesia };
  const isCutOff = problem === "cut off" && core.some((other) => isCut(primary, other));
  return isCutOff ? { text: `${name} is cut off from the others`, section: sections.patience } : null;
}
