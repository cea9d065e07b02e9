import { CliError } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { dirFlag } from "@bft/basics/errors";
import { counted, fit, missingText, printable, shorten } from "@bft/basics/format";
import { type Effect, type Input, type MachineStatus, type RequestName, requestText, type SlotStatus, viewName } from "@bft/core";
import { protocolNamed, wordsOf } from "@bft/core/protocols";
import { inputOf, markKind, type ReplayDivergence, type ReplayWish, recordedParts, replayReplica } from "@bft/replica";
import { type Line, paragraph, span } from "../terminal/line.ts";
import { effectText, identityOf, inputText, kindsText, notDoneText, nothingRecorded } from "./replay.ts";

export const LISTED_MAX = 10_000;

/** Finds the selected run, or else the latest one. `recorded` has the numbers of its first and last input. */
function lifeIn(request: ReplayWish) {
  let life: number | null = null;
  let recorded = null as { readonly first: number; readonly last: number } | null;
  let began: number | null = null;
  for (const part of recordedParts(request)) {
    if (part.kind === "life") [life, recorded, began] = [part.life, null, null];
    if (part.kind !== "input") continue;
    recorded = { first: recorded?.first ?? part.number, last: part.number };
    began ??= part.recorded.at;
  }
  if (life === null) throw nothingRecorded(request);
  return { life, recorded, sinceStartMs: (at: number) => Math.round((at - (began ?? at)) * 1000) / 1000 };
}

/** The JSON of `bft replay --list`. */
interface InputList {
  readonly replica: number;
  readonly protocol: string;
  readonly life: number;
  readonly recorded: { readonly first: number; readonly last: number } | null;
  readonly inputs: readonly Readonly<{
    number: number;
    sinceStartMs: number;
    kind: string;
    text: string | null;
    effects: readonly string[];
  }>[];
}

export function listInputs(request: ReplayWish, from: number | null, count: number): InputList {
  const identity = identityOf(request);
  const { replica, protocol } = identity;
  const { codec } = protocolNamed(protocol);
  const { life, recorded, sinceStartMs } = lifeIn(request);
  const first = from ?? Math.max(1, (recorded?.last ?? 0) - count + 1);
  const inputs = [];
  for (const part of recordedParts({ ...request, life })) {
    if (part.kind !== "input" || part.number < first) continue;
    if (inputs.length === count) break;
    const { at, input: raw, marks } = part.recorded;
    const input = inputOf(raw, { codec });
    const what = "code" in input ? { kind: "damaged", text: null } : { kind: input.kind, text: inputText(input, identity) };
    inputs.push({ number: part.number, sinceStartMs: sinceStartMs(at), ...what, effects: marks.map(markKind) });
  }
  return { replica, protocol, life, recorded, inputs };
}

/** The JSON of `bft replay --to`: one input, its effects, and the replica's state after it. */
interface ShownInput {
  readonly replica: number;
  readonly protocol: string;
  readonly life: number;
  readonly number: number;
  readonly sinceStartMs: number;
  readonly input: { readonly kind: Input["kind"]; readonly text: string };
  readonly effects: readonly { readonly kind: Effect["kind"]; readonly text: string }[];
  readonly divergence: (ReplayDivergence & { readonly recordedKinds: readonly string[] }) | null;
  readonly status: MachineStatus | null;
}

/** Stops earlier if an input differs from the recording. `status` is then null. */
export function replayTo(request: ReplayWish, upTo: number): ShownInput {
  const identity = identityOf(request);
  const { life, recorded, sinceStartMs } = lifeIn(request);
  const [run] = replayReplica({ ...request, life, upTo }).lives;
  const last = run?.lastDone;
  if (last && (last.number === upTo || last.divergence !== null))
    return {
      replica: identity.replica,
      protocol: identity.protocol,
      life,
      number: last.number,
      sinceStartMs: sinceStartMs(last.at),
      input: { kind: last.input.kind, text: inputText(last.input, identity) },
      effects: last.effects.map((effect) => ({ kind: effect.kind, text: effectText(effect, identity) })),
      divergence: last.divergence && { ...last.divergence, recordedKinds: last.recorded },
      status: run.reached,
    };
  const name = `input ${upTo} of run ${life}`;
  if (run?.reached === null) {
    const why = notDoneText(run, request.replica, dirFlag(request.dir));
    throw new CliError("not-replayable", `${name} cannot be replayed: ${why}`, 2);
  }
  const range = recorded === null ? "no input is recorded" : `only ${recorded.first} to ${recorded.last} are recorded`;
  throw new CliError("no-such-input", `there is no ${name}; ${range}`, 2);
}

const INDENT = 2;
const NUMBER_WIDTH = 4;
const EFFECT_COLUMNS_MAX = 1_000;

export function inputLines(seen: ShownInput, width: number): readonly Line[] {
  const { replica, protocol, life, number, sinceStartMs, input, effects, divergence, status } = seen;
  const lines: Line[] = [
    ...paragraph(`run ${life}, input ${number}, ${seconds(sinceStartMs)} after the start`, width, "strong"),
    ...paragraph(input.text, width),
    [],
    [span(effects.length === 0 ? "no effects" : `${counted(effects.length, "effect")}, in order`, "strong")],
    ...effects.flatMap(({ text }, index) => {
      const label = span(`${fit(`${index + 1}`, NUMBER_WIDTH, "right")}  `, "dim");
      return paragraph(shorten(printable(text), EFFECT_COLUMNS_MAX), width, "plain", label);
    }),
  ];
  if (divergence !== null) {
    lines.push(...paragraph(`the recorded effects are different: ${kindsText(divergence.recordedKinds)}`, width, "bad"));
    if (divergence.thrown !== null) lines.push(...paragraph(`it throws: ${divergence.thrown}`, width, "bad"));
    lines.push(...paragraph(`for details: ${bft`replay ${replica} --run ${life}`}`, width));
  }
  if (status === null) return lines;
  const state = machineStateLines(status, protocol, width - INDENT).map((row) => [span(" ".repeat(INDENT)), ...row]);
  return [...lines, [], [span("state after this input", "strong")], ...state];
}

export function listLines({ life, recorded, inputs }: InputList, width: number): readonly Line[] {
  const head = recorded === null ? "no recorded inputs" : `inputs ${recorded.first} to ${recorded.last} are recorded`;
  const rows = inputs.map((input) => ({ ...input, time: seconds(input.sinceStartMs), text: input.text ?? "damaged" }));
  const numberWidth = String(rows.at(-1)?.number ?? 0).length;
  const timeWidth = Math.max(0, ...rows.map(({ time }) => time.length));
  const room = Math.max(20, width - numberWidth - timeWidth - 4);
  const textWidth = Math.min(Math.ceil(room * 0.6), Math.max(0, ...rows.map(({ text }) => text.length)));
  return [
    [span(`run ${life}: ${head}`, "strong")],
    ...rows.map(({ number, time, text, effects }) => [
      span(`${fit(String(number), numberWidth, "right")}  ${fit(time, timeWidth, "right")}  `, "dim"),
      span(fit(printable(text), textWidth)),
      span(`  ${shorten(kindsText(effects), Math.max(8, room - textWidth - 2))}`, "dim"),
    ]),
  ];
}

function seconds(ms: number): string {
  return `+${(ms / 1000).toFixed(3)} s`;
}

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
  const parts = words.phases.flatMap(({ name, shows }) => {
    if (shows === "prePrepared") return slot.prePrepared ? [name] : [];
    const isEnough = shows === "prepares" ? slot.prepared : slot.committed;
    return slot[shows].length === 0 ? [] : [`${name} ${ids(slot[shows])}${isEnough ? " (enough)" : ""}`];
  });
  if (executed) parts.push("executed");
  if (contrary.length > 0) parts.push(`another batch: ${ids(contrary)}`);
  const batch = `${digest?.slice(0, DIGEST_LENGTH)} ${counted(requests, "request")}${named(contains)}`;
  return `${seq} ${words.view} ${viewName(view)} ${digest === null ? "nothing yet" : batch} ${parts.join(", ")}`;
}

function named(requests: readonly RequestName[]): string {
  return requests.length === 0 ? "" : ` (${requests.map(requestText).join(" ")})`;
}

function ids(replicas: readonly number[]): string {
  return replicas.length === 0 ? "none" : replicas.join(" ");
}
