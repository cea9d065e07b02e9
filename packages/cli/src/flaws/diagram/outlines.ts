import { ascending, capital, distinct, range, truthy } from "@bft/core";
import { chainedView } from "./chains.ts";
import {
  anchorDecision,
  certificateCount,
  certifyingBlocks,
  firstExecution,
  leaderBlock,
  leaderBlockIn,
  rivalBlocks,
  votingBlocks,
} from "./dags.ts";
import { AFTER_TIMEOUT, type Outline, type Section } from "./diagram.ts";
import type { LessonRun } from "./lesson-run.ts";
import { announcement, newView, proposal, reports } from "./proposals.ts";
import type { LessonStep, StepDrawer } from "./step.ts";
import { execution, votes, wishesToLeave } from "./votes.ts";

// Which steps each lesson shows. diagram.ts says why these are chosen by hand.

type Steps = Section["steps"];

function leaderText(run: LessonRun, view: number, word = run.protocol.words.primary): string {
  const role = word === "primary" || word === "leader" ? word : `${word} (leader)`;
  const leader = `replica ${run.leaderOf(view)}`;
  const hasTimedOut = run.messages.some(
    (each) => each.view === view && each.phase === null && typeof each.reaction?.cause === "string",
  );
  const text = view > 0 && hasTimedOut ? `${AFTER_TIMEOUT}, ${leader}` : leader;
  return `${capital(run.protocol.words.view)} ${view}: ${text} is the ${role}.`;
}

/** The phases of a published protocol, in the words of its diagram. */
const PLAIN_PHASES = ["proposal", "voting", "commit"];

/** The phases that have taken place before the last of these steps, but have no step. */
function skippedPhases(run: LessonRun, view: number, steps: readonly LessonStep[], names: readonly string[]): readonly string[] {
  const shown = steps.flatMap(({ phase }) => phase ?? []);
  const played = ascending(distinct(run.sentIn(view).flatMap(({ phase }) => phase ?? [])));
  const skipped = played.filter((phase) => phase < Math.max(...shown) && !shown.includes(phase));
  return skipped.flatMap((phase) => names[phase] ?? []);
}

function skippedText(names: readonly string[]): string {
  return names.length === 0 ? "" : ` Not shown: ${names.join(", ")}.`;
}

function view(number: number, ...steps: Steps): Section {
  function caption(run: LessonRun, _: number, drawn: readonly LessonStep[]): string {
    const hasReports = run.sentIn(number).some(({ kind }) => kind === "view-change");
    const skipsReports = hasReports && drawn.every(({ label }) => label !== "report");
    const phases = skippedPhases(run, number, drawn, PLAIN_PHASES);
    return leaderText(run, number) + skippedText(truthy([skipsReports && "report", ...phases]));
  }
  return { view: number, caption, steps };
}

function pbftView(number: number, ...steps: Steps): Section {
  function caption(run: LessonRun, _: number, drawn: readonly LessonStep[]): string {
    const shows = (kind: string) => drawn.some(({ label }) => label === kind);
    const skipsNewView = !shows("new-view") && run.sentIn(number).some(({ kind }) => kind === "new-view");
    const phases = skippedPhases(run, number, drawn, ["pre-prepare", "prepare", "commit"]);
    const remark = number === 0 && shows("prepare") ? " Its pre-prepare counts as its prepare vote." : "";
    return leaderText(run, number, "primary") + remark + skippedText(truthy([skipsNewView && "new-view", ...phases]));
  }
  return { view: number, caption, steps };
}

/** The rounds of a DAG that decide the leader of one round. */
function leaderRound(round: number, ...steps: Steps): Section {
  return { view: round, caption: (run) => `Replica ${leaderBlockIn(run, round)?.author} leads round ${round}.`, steps };
}

function chain(views: number): Outline {
  return range(views, 1).map((number) => ({ view: number, caption: null, steps: [chainedView] }));
}

function brief(step: StepDrawer): Steps[number] {
  return { brief: step };
}

const prePrepare = proposal({ label: "pre-prepare", showsVotes: false });
const prepare = votes("prepared");
const flawedPrepare = votes("prepared", { countsProposal: true });
const commit = votes("committed");
const viewChange = reports("view-change");
const seat = execution((name) => `seat for ${name}`);

const execute = execution();
const propose = proposal();
const proposeToLocked = proposal({ lock: "lock" });
const lock = votes("prepares", { label: "voting", lock: "lock" });
const responses = votes("prepare-response", { label: "voting" });
const dbftCommit = votes("commits");
const leave = wishesToLeave("change-view");
const tendermintProposal = proposal({ lock: "lockedDigest" });
const polka = votes("polka", { label: "voting", lock: "lockedDigest" });
const hotStuffView = [
  reports("new-view", "report"),
  proposeToLocked,
  brief(votes("prepareQC", { label: "voting", lock: "lock" })),
];
const mysticetiWave = [leaderBlock("leader's block"), votingBlocks, certifyingBlocks];

/** By the name of the lesson. */
export const OUTLINES: Readonly<Record<string, Outline>> = {
  "three-replicas": [pbftView(0, prePrepare, prepare, commit, seat)],
  "trust-the-primary": [pbftView(0, announcement("decided"), seat)],
  "no-signatures": [pbftView(0, prePrepare, flawedPrepare, commit, seat)],
  "no-commit-phase": [pbftView(0, prePrepare, prepare, seat), pbftView(1, viewChange, prePrepare, brief(prepare), seat)],
  "empty-view-change": [
    pbftView(0, prePrepare, brief(prepare), commit, seat),
    pbftView(1, viewChange, prePrepare, brief(commit), seat),
  ],
  "few-commits": [pbftView(0, prePrepare, prepare, commit, seat), pbftView(1, viewChange, prePrepare, brief(commit), seat)],
  "few-prepares": [
    pbftView(0, prePrepare, flawedPrepare, brief(commit), seat),
    pbftView(1, brief(viewChange), prePrepare, brief(commit), seat),
  ],
  "primary-counts-twice": [
    pbftView(0, prePrepare, prepare, brief(commit), seat),
    pbftView(1, brief(viewChange), prePrepare, brief(commit), seat),
  ],
  "trust-new-primary": [
    pbftView(0, prePrepare, commit, seat),
    pbftView(1, brief(viewChange), newView, prePrepare, brief(commit), seat),
  ],

  fab: [view(0, propose), view(1, brief(reports("report")), propose), view(2, brief(reports("report")), propose)],
  zyzzyva: [
    view(0, propose, votes("certificate", { label: "voting" })),
    view(1, votes("all", { label: "voting" }), execute),
    view(2, reports("view-change", "report"), propose, brief(votes("commits", { label: "commit" })), execute),
  ],
  dbft: [view(0, propose, responses, execute), view(1, propose, responses, execute)],
  ibft: [view(0, propose, lock), view(1, proposeToLocked, brief(lock)), view(2, proposeToLocked, brief(lock))],
  "ibft-quorum": [view(0, propose, votes("prepares", { label: "voting" }), votes("seals"), execute)],
  "ibft-seal": [
    view(0, propose, brief(lock), votes("seals", { lock: "lock" })),
    view(1, propose, brief(votes("seals")), announcement("block", "proof"), execute),
  ],
  "tendermint-draft": [view(0, polka), view(1, brief(polka)), view(2, tendermintProposal, polka)],
  "two-phase-hotstuff": [view(2, ...hotStuffView), view(3, ...hotStuffView)],
  "chained-hotstuff": chain(8),
  "dbft-lock": [view(0, propose, responses, dbftCommit, leave)],
  "dbft-four": [view(0, propose, responses, brief(dbftCommit)), view(1, brief(responses), brief(dbftCommit), leave)],
  "fast-hotstuff": chain(7),
  "aleo-commit": [
    leaderRound(2, rivalBlocks, leaderBlock("anchor"), votingBlocks, anchorDecision),
    leaderRound(4, leaderBlock("anchor"), brief(anchorDecision), firstExecution),
  ],
  "mysticeti-jump": [
    leaderRound(2, ...mysticetiWave, certificateCount),
    leaderRound(5, ...mysticetiWave, brief(certificateCount)),
  ],
};
