import { distinct, listed, truthy, without } from "@bft/core";
import { isSteered } from "../../plan/plan.js";
import { draft, type Ending, WEIGHTS } from "../drafts.js";
import type { Locks } from "../locks.js";
import type { Claim, Names } from "../names.js";
import type { Fields } from "../notes.js";
import type { Message, Plot } from "../plot.js";
import { isStillActive } from "../signature.js";
import type { Tracer } from "../trace.js";
import { type Part, positions, SHOWN_MAX, silent } from "./at-rest.js";
import { deadEndOf } from "./dead-end.js";
import { lapOf } from "./lap.js";
import type { Lasso } from "./lasso.js";
import { likenessText, loopOf } from "./loop.js";
import { isStillDeciding } from "./ruling.js";
import { standstillOf } from "./standstill.js";
import { failuresIn, streakOf, turnOf } from "./turn.js";

/** What the story of a stall needs besides its plot. */
export type Evidence = Readonly<{ lasso: Lasso | null; tracer: Tracer | undefined }>;

/** The last scene of a story about a stall: its witness, or else what the replicas do in the end. */
export function stuckOf(plot: Plot, names: Names, locks: Locks, evidence: Evidence): Ending {
  const correct = plot.violation.replicas.filter((id) => !plot.lies(id));
  const behind = without(correct, ...plot.executions.map(({ replica }) => replica));
  const part = partOf(plot, names, locks, behind.length > 0 ? behind : correct, evidence);
  return { ...part, label: "stuck", views: distinct(part.views).slice(0, SHOWN_MAX) };
}

function partOf(plot: Plot, names: Names, locks: Locks, core: readonly number[], { lasso, tracer }: Evidence): Part {
  if (plot.violation.witness?.kind === "dead-end") return deadEndOf(plot, names, core, tracer);
  if (lasso?.kind === "views") return lapOf(plot, names, locks, core, lasso);
  if (lasso?.kind === "timer") return standstillOf(plot, names, core, lasso, tracer);
  if (isStillDeciding(plot.violation)) return deciding(plot, names);
  const since = plot.messages.filter(({ tick, from }) => tick > (plot.healed?.tick ?? 0) && core.includes(from));
  const isTurning = distinct(since.map(({ view }) => view)).length >= plot.replicas && isStillActive(plot, since);
  return isTurning ? turning(plot, names, locks, core, since) : silent(plot, names, core);
}

function deciding(plot: Plot, names: Names): Part {
  const text = `The replicas are not stuck at ${names.seq()}: that is only where the run ends. Ask why no batch has what is missing.`;
  return { drafts: [draft(text, "fatal", WEIGHTS.vital, plot.end)], views: [], questions: [] };
}

/** Without a witness, the story has to guess which views make a turn. */
function turning(plot: Plot, names: Names, locks: Locks, core: readonly number[], since: readonly Message[]): Part {
  const claimsOf = (id: number) => names.claimsIn(lastingMemory(plot, names, id));
  // A lock without a view of its own is as old as its latest change.
  const setIn = (id: number, { name }: Claim) => plot.viewAt((plot.changesOf(id, name).at(-1)?.tick ?? 0) + 1, [id]);
  const dated = (id: number) => claimsOf(id).map((claim) => ({ ...claim, view: claim.view ?? setIn(id, claim) }));
  const lasting = positions(plot, core, (id) =>
    claimsOf(id).length === 0 ? "" : `remembers ${listed(names.claimTexts(claimsOf(id)))}`,
  );
  const highest = since.reduce((most, { view }) => Math.max(most, view), 0);
  const loop = loopOf(plot, names, locks, core, highest);
  const isRenewed = loop.likeness !== null && loop.likeness !== "same";
  const liars = plot.liars.length > 0 ? ", and a liar sends only what it likes" : "";
  const likeness = likenessText(plot, names, locks, loop);
  const drafts = truthy([
    ...(isRenewed ? [] : lasting),
    ...turnOf(plot, names, locks, loop),
    streakOf(plot),
    likeness !== null && draft(likeness, "fatal", WEIGHTS.vital, plot.end),
    isSteered(plot.plan) &&
      draft(`The network loses nothing now, but an adversary orders the messages${liars}.`, "fault", WEIGHTS.vital, plot.end),
    draft(`The ${plot.protocol.words.view}s go on, up to ${names.view(highest)}.`, "fatal", WEIGHTS.vital, plot.end),
  ]);
  const views = core.flatMap((id) => dated(id).map(({ view }) => view)).filter((view) => view < loop.next && !isRenewed);
  const kindsIn = (view: number) => distinct(since.flatMap((each) => (each.view === view ? each.kind : []))).length;
  const voted = loop.views.toSorted((a, b) => kindsIn(b) - kindsIn(a)).slice(0, 1);
  return { drafts, views, voted, loop, questions: failuresIn(plot, names, loop) };
}

/** While the views turn, a part of the memory belongs to the current one. This is the rest. */
function lastingMemory(plot: Plot, names: Names, replica: number): Fields {
  const sent = plot.sentBy(replica);
  const before = sent.findLast(({ view }) => view < (sent.at(-1)?.view ?? 0) - 1);
  return names.lasting(replica, before?.tick ?? 0, plot.end);
}
