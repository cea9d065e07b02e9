import { capital, groupBy, listed, replicasDo, truthy } from "@bft/core";
import type { BoardPicture, PictureCell, RunDifference } from "@bft/counterexamples/board";
import { nameInSentence, unsignedText } from "./cell-words.ts";
import type { Retrial } from "./own.ts";

/** The large sentence above the board, and the smaller one below it. `lead` has the colour of `tone`. */
export type Caption = Readonly<{ tone: "plain" | "good" | "bad"; lead: string; text: string; detail: string }>;

/** A picture, and how it has come about. */
export interface Scene {
  readonly picture: BoardPicture;
  readonly moves: readonly unknown[];
  /** The moves are played with the rule. */
  readonly isWhole: boolean;
  readonly isSolution: boolean;
  readonly difference: RunDifference | null;
}

/** What the board is about. `headline` is that of the run's story. `had` names the violation without any moves. */
export type Topic = Readonly<
  { headline?: string | undefined } & (
    | { kind: "level" | "free" }
    | { kind: "finding"; retrial: Retrial | undefined; had: string | null }
  )
>;

export function isForked({ picture, isWhole }: Scene): boolean {
  return !isWhole && picture.verdict.checker === "agreement";
}

export function captionOf(scene: Scene, topic: Topic): Caption {
  if (topic.kind === "finding") return findingCaption(scene, topic);
  const { picture, isWhole, isSolution, difference, moves } = scene;
  const { checker } = picture.verdict;
  if (isForked(scene)) {
    if (topic.kind === "free") return { tone: "bad", lead: "A fork!", text: forkText(picture), detail: "" };
    if (isSolution)
      return {
        tone: "plain",
        lead: "",
        text: forkText(picture),
        detail: "That is a fork. Start over to win the level yourself.",
      };
    return {
      tone: "good",
      lead: "You win!",
      text: forkText(picture),
      detail: "That is a fork. Now put the rule back, and see what stops the same moves.",
    };
  }
  if (checker !== null) return { tone: "bad", lead: verdictText(picture, topic), text: "", detail: "" };
  if (isWhole) {
    const detail =
      difference === null ? "The rule stops no step of this run." : `In the green frame, ${differenceText(picture, difference)}`;
    return { tone: "good", lead: "With the rule, there is no fork.", text: seatText(picture), detail };
  }
  const detail = moves.length === 0 ? "This is the run without your moves." : "";
  return { tone: "plain", lead: "", text: seatText(picture), detail };
}

/** Null unless the batch is one person's request for the seat. */
export function personIn({ batches }: BoardPicture, batch: number): string | null {
  return /^set seat (\w+)$/.exec(batches[batch]?.operations ?? "")?.[1] ?? null;
}

/** The correct replicas, by what each has executed. */
function sidesOf({ endings, liars }: BoardPicture) {
  const correct = [...endings.entries()].filter(([id]) => !liars.includes(id));
  const executions = correct.flatMap(([id, { executed }]) => executed.map((batch) => ({ id, batch })));
  const sides = [...groupBy(executions, ({ batch }) => batch)].map(([batch, all]) => ({ batch, ids: all.map(({ id }) => id) }));
  return { sides, idle: correct.flatMap(([id, { executed }]) => (executed.length === 0 ? id : [])) };
}

function sideText(
  picture: BoardPicture,
  { batch, ids }: Readonly<{ batch: number; ids: readonly number[] }>,
  seat = "the seat",
): string {
  const person = personIn(picture, batch);
  if (person !== null) return `${replicasDo(ids, "give")} ${seat} to ${person}`;
  return `${replicasDo(ids, "execute")} ${picture.batches[batch]?.operations}`;
}

function seatText(picture: BoardPicture): string {
  const { sides, idle } = sidesOf(picture);
  if (sides.length === 0) return `Nobody gets the seat${picture.verdict.isPending ? " yet" : ""}.`;
  const given = capital(listed(sides.map((side) => sideText(picture, side))));
  return idle.length === 0 ? `${given}.` : `${given}. ${capital(replicasDo(idle, "have", "has"))} not decided.`;
}

function verdictText({ verdict }: BoardPicture, { headline }: Topic): string {
  return verdict.isDrawn ? verdict.text : (headline ?? verdict.text);
}

function forkText(picture: BoardPicture): string {
  // The fork can be at a later number than the board shows.
  if (!picture.verdict.isDrawn) return picture.verdict.text;
  const { sides } = sidesOf(picture);
  const isSoldTwice = sides.every(({ batch }) => personIn(picture, batch) !== null);
  const texts = sides.map((side) => sideText(picture, side, isSoldTwice ? "it" : "the seat"));
  return `${isSoldTwice ? "The seat is sold twice" : "The replicas disagree"}: ${texts.join(", but ")}.`;
}

/** What the replica does in place of the step that the rule changes, or what in its card prevents that step. */
function differenceText(picture: BoardPicture, { view, replica, message, batch }: RunDifference): string {
  const rows = picture.views.find((each) => each.view === view)?.rows ?? [];
  const cells = rows.map(({ label, cells }) => ({ label, cell: cells[replica] as PictureCell }));
  const index = rows.findIndex((row) => row.message === message);
  const instead = stepIn(picture, replica, message, cells[index]?.cell);
  if (instead !== null) return `${instead}.`;
  const isPerson = picture.batches.some(({ name }, each) => name === batch && personIn(picture, each) !== null);
  const execution = isPerson ? `give the seat to ${batch}` : `execute ${batch}`;
  const step = message === null ? execution : `send its ${truthy([message, batch]).join(" for ")}`;
  const refusals = cells.flatMap(({ label, cell }) => refusalIn(label, cell) ?? []);
  const lacks = cells.slice(0, index < 0 ? rows.length : index).flatMap(({ label, cell }) => lackIn(label, cell) ?? []);
  return `replica ${replica} doesn't ${step}. ${refusals[0] ?? lacks[0] ?? ""}`.trim();
}

/** Null if the replica neither sends nor executes anything in this cell. */
function stepIn(picture: BoardPicture, replica: number, message: string | null, cell: PictureCell | undefined): string | null {
  const [batch] = cell?.executed ?? [];
  if (batch !== undefined) return `${sideText(picture, { batch, ids: [replica] })} instead`;
  const own = cell?.chips.find(({ fate }) => fate === "own");
  if (own === undefined) return null;
  const named = picture.batches[own.batch ?? -1];
  if (named === undefined) return `replica ${replica} sends another ${message}`;
  const name = nameInSentence(named);
  return own.isReport
    ? `the ${message} of replica ${replica} reports ${name}`
    : `replica ${replica} sends its ${message} for ${name} instead`;
}

function refusalIn(label: string, { chips }: PictureCell): string | null {
  const [name] = chips.flatMap(({ unsignedName }) => unsignedName ?? []);
  if (name !== undefined) return `The liar's ${label} ${unsignedText(name)}.`;
  const chip = chips.find(({ fate }) => fate === "refused" || fate === "unvoted");
  return chip === undefined
    ? null
    : `The ${label} message from replica ${chip.from} ${chip.fate === "refused" ? "is " : ""}${chip.why}.`;
}

function lackIn(label: string, { tally }: PictureCell): string | null {
  const needs = tally?.goals[0]?.needs ?? 0;
  if (tally === null || tally.has >= needs) return null;
  return `It has ${tally.has} of the ${needs} votes that it needs in the ${label} phase.`;
}

function findingCaption({ picture, moves }: Scene, topic: Extract<Topic, { kind: "finding" }>): Caption {
  const { retrial, had } = topic;
  const { violation, isPending, unconfirmed } = picture.verdict;
  const text = verdictText(picture, topic);
  const isRetrial = retrial !== undefined && moves.length === 0;
  if (violation !== null) {
    const isSame = violation === retrial?.violation;
    if (!isRetrial || (isSame && !retrial.isOtherFile)) return { tone: "bad", lead: text, text: "", detail: "" };
    const lead = isSame
      ? `The ${violation} is still there.`
      : `In place of the ${retrial.violation}, this run has a ${violation}.`;
    return { tone: "bad", lead, text: "", detail: text };
  }
  if (isPending || unconfirmed !== undefined) return { tone: "plain", lead: "", text, detail: "" };
  if (isRetrial) return retrialCaption(retrial, text);
  return {
    tone: had === null ? "plain" : "good",
    lead: had === null ? "" : `With your moves, there is no ${had}.`,
    text,
    detail: "",
  };
}

/** Why this run might say little about the finding. Null if it has followed the finding's script. */
export function doubtAbout({ violation, misfit, isUnconfirmed }: Retrial): string | null {
  if (misfit !== null) return `From line ${misfit.line} of the file on, the attack no longer fits: ${misfit.reason}.`;
  if (!isUnconfirmed) return null;
  return `The file doesn't record the whole original run. So this replay might have missed the moment that caused the ${violation}.`;
}

function retrialCaption({ violation, isUnchecked, misfit, search }: Retrial, text: string): Caption {
  if (isUnchecked) return { tone: "plain", lead: "", text, detail: `This run was not checked for the finding's ${violation}.` };
  const doubt = misfit === null ? "Another attack might still work" : "The attack no longer fits, but a similar one might";
  return { tone: "good", lead: `The ${violation} is gone from this run.`, text, detail: `${doubt}. Search again: ${search}` };
}
