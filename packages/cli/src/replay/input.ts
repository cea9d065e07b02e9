import { type MachineStatus, type RequestName, requestText, type SlotStatus, viewName } from "@bft/core";
import { protocolNamed, wordsOf } from "@bft/core/protocols";
import { dirFlag, inputOf, markKind, type ReplayEvent, type ReplayWish, ReplicaReplay, recordedParts } from "@bft/replica";
import { CliError } from "../command-line/errors.js";
import { type Line, paragraph, span } from "../terminal/line.js";
import { counted, fit, missingText, printable, shorten } from "../terminal/text.js";
import { effectText, identityOf, inputText, kindsText, notDoneFor, notDoneText, nothingRecorded } from "./replay.js";

interface RecordedLife {
  readonly life: number;
  /** The numbers of the first and the last recorded input, or null if there are none. */
  readonly inputs: { readonly first: number; readonly last: number } | null;
  /** When the replica received the first of these inputs, on the trace's clock. */
  readonly began: number | null;
}

export const LISTED_MAX = 10_000;

/** Returns the selected run. If none was selected, returns the latest one. @throws CliError if the run does not exist */
function lifeIn(request: ReplayWish): RecordedLife {
  let life: RecordedLife | null = null;
  for (const part of recordedParts(request)) {
    if (part.kind === "life") life = { life: part.life, inputs: null, began: null };
    if (part.kind === "input" && life !== null) {
      const first: number = life.inputs?.first ?? part.number;
      life = { ...life, inputs: { first, last: part.number }, began: life.began ?? part.recorded.at };
    }
  }
  if (life === null) throw nothingRecorded(request);
  return life;
}

/** Lists up to `count` inputs without replaying them, starting at input `from`. If `from` is null, lists the latest inputs. */
export function listInputs(request: ReplayWish, from: number | null, count: number) {
  const { codec } = protocolNamed(request.cluster.protocol);
  const of = lifeIn(request);
  const first = from ?? Math.max(1, (of.inputs?.last ?? 0) - count + 1);
  const inputs = [];
  for (const part of recordedParts({ ...request, life: of.life })) {
    if (part.kind !== "input" || part.number < first) continue;
    if (inputs.length === count) break;
    const { at, input: raw, marks } = part.recorded;
    const input = inputOf(raw, { codec });
    // If the recorded bytes are not a message of the protocol, `input` is null.
    inputs.push({ number: part.number, at, input: "code" in input ? null : input, kinds: marks.map(markKind) });
  }
  return { ...identityOf(request), of, inputs };
}

export type InputList = ReturnType<typeof listInputs>;

export type InputView = ReturnType<typeof identityOf> &
  Extract<ReplayEvent, { kind: "input" }> & {
    readonly of: RecordedLife;
    /** Null after a divergence, because the state then no longer matches the recorded run. */
    readonly status: MachineStatus | null;
  };

/** Replays a run up to input `number`, or to the first difference. @throws CliError or ClusterError if that is impossible */
export function replayTo(request: ReplayWish, number: number): InputView {
  const of = lifeIn(request);
  const replay = new ReplicaReplay({ ...request, life: of.life });
  const name = `input ${number} of run ${of.life}`;
  const restart = `bft restart ${request.replica}${dirFlag(request.dir)}`;
  const not = (why: string) => new CliError("not-replayable", `${name} cannot be replayed: ${why}`, 2);
  for (const event of replay.events()) {
    if (event.kind === "life" && event.missing !== null)
      throw not(notDoneText(notDoneFor(event.missing), event.inputsBefore, restart));
    if (event.kind === "skipped")
      throw not(`input ${event.number} is damaged${event.because === null ? "" : ` (${event.because})`}`);
    if (event.kind !== "input") continue;
    if (event.number === number || event.divergence !== null)
      return { ...identityOf(request), ...event, of, status: replay.status() };
  }
  const range = of.inputs === null ? "no input is recorded" : `only ${of.inputs.first} to ${of.inputs.last} are recorded`;
  throw new CliError("no-such-input", `there is no ${name}; ${range}`, 2);
}

const INDENT = 2;
const NUMBER_WIDTH = 4;
/** Longer effects are shortened, except in the JSON output. */
const EFFECT_COLUMNS_MAX = 1_000;

export function inputLines(seen: InputView, width: number): readonly Line[] {
  const { of, number, at, input, effects, divergence, recorded, status } = seen;
  return [
    ...paragraph(`run ${of.life}, input ${number}, ${sinceBegin(at, of.began)} after the start`, width, "strong"),
    ...paragraph(inputText(input, seen), width),
    [],
    [span(effects.length === 0 ? "no effects" : `${counted(effects.length, "effect")}, in order`, "strong")],
    ...effects.flatMap((effect, index) => {
      const text = shorten(printable(effectText(effect, seen)), EFFECT_COLUMNS_MAX);
      return paragraph(text, width, "plain", span(`${fit(`${index + 1}`, NUMBER_WIDTH, "right")}  `, "dim"));
    }),
    ...(divergence === null
      ? []
      : [
          ...paragraph(`the recorded effects are different: ${kindsText(recorded)}`, width, "bad"),
          ...(divergence.thrown === null ? [] : paragraph(`it throws: ${divergence.thrown}`, width, "bad")),
          ...paragraph(`for details: bft replay ${seen.replica} --run ${of.life}`, width),
        ]),
    ...(status === null
      ? []
      : [
          [],
          [span("state after this input", "strong")],
          ...machineStateLines(status, seen.protocol, width - INDENT).map((row) => [span(" ".repeat(INDENT)), ...row]),
        ]),
  ];
}

export function listLines(list: InputList, width: number): readonly Line[] {
  const { of, inputs } = list;
  const { life, inputs: range, began } = of;
  const head = range === null ? "no recorded inputs" : `inputs ${range.first} to ${range.last} are recorded`;
  const numberWidth = Math.max(1, String(inputs.at(-1)?.number ?? 0).length);
  const times = inputs.map(({ at }) => sinceBegin(at, began));
  const timeWidth = Math.max(0, ...times.map((time) => time.length));
  const room = Math.max(20, width - numberWidth - timeWidth - 4);
  const texts = inputs.map(({ input }) => (input === null ? "damaged" : inputText(input, list)));
  const textWidth = Math.min(Math.ceil(room * 0.6), Math.max(0, ...texts.map((text) => text.length)));
  return [
    [span(`run ${life}: ${head}`, "strong")],
    ...inputs.map(({ number, kinds }, index) => [
      span(`${fit(String(number), numberWidth, "right")}  ${fit(times[index] ?? "", timeWidth, "right")}  `, "dim"),
      span(fit(printable(texts[index] ?? ""), textWidth)),
      span(`  ${shorten(kindsText(kinds), Math.max(8, room - textWidth - 2))}`, "dim"),
    ]),
  ];
}

function sinceBegin(at: number, began: number | null): string {
  return `+${(sinceMs(at, began) / 1000).toFixed(3)} s`;
}

function sinceMs(at: number, began: number | null): number {
  return Math.round((at - (began ?? at)) * 1000) / 1000;
}

export function inputJson(seen: InputView) {
  const { of, number, at, input, effects, divergence, recorded: recordedKinds, status } = seen;
  return {
    replica: seen.replica,
    protocol: seen.protocol,
    life: of.life,
    number,
    sinceStartMs: sinceMs(at, of.began),
    input: { kind: input.kind, text: inputText(input, seen) },
    effects: effects.map((effect) => ({ kind: effect.kind, text: effectText(effect, seen) })),
    divergence: divergence === null ? null : { ...divergence, recordedKinds },
    status,
  };
}

export function listJson(list: InputList) {
  const { of, inputs } = list;
  return {
    replica: list.replica,
    protocol: list.protocol,
    life: of.life,
    recorded: of.inputs,
    inputs: inputs.map(({ number, at, input, kinds }) => ({
      number,
      sinceStartMs: sinceMs(at, of.began),
      kind: input?.kind ?? "damaged",
      text: input === null ? null : inputText(input, list),
      effects: kinds,
    })),
  };
}

/** Only this many slots are shown, except in the JSON output. */
const SLOTS_SHOWN_MAX = 12;
const TITLE_WIDTH = 14;
const DIGEST_LENGTH = 12;

export function machineStateLines(status: MachineStatus, protocol: string, width: number): readonly Line[] {
  const { view, primary, isPrimary, viewChange, wants, abstaining, transfer, checkpoint, slots } = status;
  const words = wordsOf(protocol);
  const leads = primary === null ? `${words.primary} unknown` : `${words.primary} ${primary}${isPrimary ? " (itself)" : ""}`;
  const row = (title: string, text: string | null) =>
    text === null ? [] : paragraph(text, width, "plain", span(fit(title, TITLE_WIDTH), "dim"));
  const retained = Object.entries(status.retained).map(([what, count]) => `${what} ${count}`);
  return [
    ...row(words.view, `${viewName(view)}, ${leads}; quorum ${status.quorum}`),
    ...row(words.viewChange, viewChange && `to ${viewName(viewChange.view)}, votes: ${ids(viewChange.votes)}`),
    ...row("wanted", wants.map((each) => `replica ${each.replica}: ${viewName(each.view)}`).join(", ") || null),
    ...row("executed", `${status.lastExecuted}; log from ${status.lowWaterMark} to ${status.highWaterMark}`),
    ...row(words.checkpoint, `${checkpoint.seq}, state ${checkpoint.stateDigest.slice(0, DIGEST_LENGTH)}`),
    ...status.checkpointVotes.flatMap(({ seq, replicas }) => row("votes", `for ${words.checkpoint} ${seq}: ${ids(replicas)}`)),
    ...row("requests", `${status.queued} not executed yet${named(status.waiting)}`),
    ...row("abstains", abstaining && "until it has joined again"),
    ...row("fetches", transfer && `the state at ${transfer.seq}: ${transfer.fetched} parts received${missingText(transfer)}`),
    ...row("keeps", retained.join(", ")),
    ...slotLines(slots, protocol, width),
  ];
}

function slotLines(slots: readonly SlotStatus[], protocol: string, width: number): readonly Line[] {
  if (slots.length === 0) return [];
  const shown = slots.slice(-SLOTS_SHOWN_MAX);
  const isAll = shown.length === slots.length;
  const title = isAll ? counted(slots.length, "slot") : `the last ${shown.length} of ${slots.length} slots`;
  const rows = shown.flatMap((slot) => paragraph(slotText(slot, protocol), width, "plain", span("  "), 2));
  return [[span(title, "dim")], ...rows];
}

function slotText(slot: SlotStatus, protocol: string): string {
  const { seq, view, digest, requests, contains, executed, contrary } = slot;
  const words = wordsOf(protocol);
  const phases = words.phases.flatMap(({ name, shows }) => {
    if (shows === "prePrepared") return slot.prePrepared ? [name] : [];
    const isEnough = shows === "prepares" ? slot.prepared : slot.committed;
    return slot[shows].length === 0 ? [] : [`${name} ${ids(slot[shows])}${isEnough ? " (enough)" : ""}`];
  });
  const parts = [
    ...phases,
    ...(executed ? ["executed"] : []),
    ...(contrary.length === 0 ? [] : [`another batch: ${ids(contrary)}`]),
  ];
  const batch = `${digest?.slice(0, DIGEST_LENGTH)} ${counted(requests, "request")}${named(contains)}`;
  return `${seq} ${words.view} ${viewName(view)} ${digest === null ? "nothing yet" : batch} ${parts.join(", ")}`;
}

function named(requests: readonly RequestName[]): string {
  return requests.length === 0 ? "" : ` (${requests.map(requestText).join(" ")})`;
}

function ids(replicas: readonly number[]): string {
  return replicas.length === 0 ? "none" : replicas.join(" ");
}
