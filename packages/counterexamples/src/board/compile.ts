import { getOrCreate, groupBy, messageIdOf, viewInEpoch, without } from "@bft/core";
import { type Action, type Flight, type Plan, readWording, Unreadable, WORDING, World } from "@bft/sim";
import { type BoardMove, keyOfSlot, type MessageSlot, replicasOf } from "./moves.ts";
import type { OriginalRun } from "./original.ts";
import { MoveRehearsal, type WaitingMove } from "./rehearsal.ts";
import { Slots } from "./slots.ts";

/** The plan that a board's moves stand for. It needs nothing but the lines of an ordinary transcript. */
export interface Compiled {
  readonly plan: Plan;
  /** For each move that waits for an occasion: its first action, or why it has none. */
  readonly outcomes: ReadonlyMap<BoardMove, Action | string>;
}

const WHOLE_WORDING = new RegExp(`^${WORDING.source}$`);

export function compile(original: OriginalRun, moves: readonly BoardMove[]): Compiled {
  const single = [...slotsIn(moves, "lose").values()].filter((slot) => isSingle(original.plan, slot));
  let compiled = compileWith(original, moves, []);
  // A loss can change which message is the 2nd on another link. Each pass settles at least the earliest open loss.
  let losses: readonly Action[] = [];
  for (let pass = 0; pass < 2 * single.length; pass++) {
    const found = singleLossesIn(compiled.plan, single);
    if (JSON.stringify(found) === JSON.stringify(losses)) break;
    losses = found;
    compiled = compileWith(original, moves, losses);
  }
  return compiled;
}

/** `lose every forward` would lose those of all certificates. So a line must name this one by its place on the link. */
function isSingle(plan: Plan, { certificate }: MessageSlot): boolean {
  return certificate !== undefined && !isScripted(plan);
}

/** Lines such as `the 2nd forward of view 0 from 1 to 2 is lost`, for the first copy of each message of these slots. */
function singleLossesIn(plan: Plan, lost: readonly MessageSlot[]): readonly Action[] {
  const slots = new Slots(plan);
  const keys = new Set(lost.map(keyOfSlot));
  const counts = new Map<string, number>();
  const losses = new Map<string, Action>();
  function onFlight({ from, to, signed }: Flight): void {
    if (from.role !== "replica" || to.role !== "replica") return;
    const slot = slots.slotOf(signed, to.id);
    const passage = { message: slot.message, ...viewField(slot), replica: from.id, receiver: to.id };
    const link = JSON.stringify(passage);
    const nth = (counts.get(link) ?? 0) + 1;
    counts.set(link, nth);
    if (!keys.has(keyOfSlot(slot))) return;
    getOrCreate(losses, `${to.id} ${messageIdOf(signed)}`, (): Action => ({ at: 0, kind: "carry", ...passage, nth, delays: [] }));
  }
  const world = new World(plan, () => {}, false, onFlight);
  world.run(() => world.end());
  return [...losses.values()];
}

function compileWith(original: OriginalRun, all: readonly BoardMove[], losses: readonly Action[]): Compiled {
  const outcomes = new Map<BoardMove, Action | string>();
  const waiting = new Map<BoardMove, WaitingMove>();
  for (const move of all) {
    const read = waitingFor(move, original.plan);
    if (typeof read === "string") outcomes.set(move, read);
    else if (read !== null) waiting.set(move, read);
  }
  const moves = all.filter((move) => !outcomes.has(move));
  const [lost, delivered] = [slotsIn(moves, "lose"), slotsIn(moves, "deliver")];
  const linked = withLinks(original, moves, [...lost.values()], [...delivered.values()]);
  const edited = { ...linked, actions: [...losses, ...linked.actions] };
  // A script that delivers each message itself knows nothing of those that the moves cause. They arrive.
  function passes(slot: MessageSlot): boolean {
    const key = keyOfSlot(slot);
    return !lost.has(key) && (delivered.has(key) || !original.sentAt.has(key));
  }
  if (waiting.size === 0 && !isScripted(edited)) return { plan: edited, outcomes };
  const rehearsal = new MoveRehearsal(edited, original.seq, [...waiting.values()], isScripted(edited) ? passes : null).run();
  for (const [move, each] of waiting) outcomes.set(move, rehearsal.outcomes.get(each) ?? "");
  return { plan: { ...edited, actions: rehearsal.actions }, outcomes };
}

/** The network loses all messages that no line delivers. */
export function isScripted({ network }: Plan): boolean {
  return network.drop === 1;
}

function byTime(actions: readonly Action[]): readonly Action[] {
  return actions.toSorted((a, b) => a.at - b.at);
}

function slotsIn(moves: readonly BoardMove[], kind: "lose" | "deliver"): ReadonlyMap<string, MessageSlot> {
  return new Map(moves.flatMap((move) => (move.kind === kind ? [[keyOfSlot(move), move] as const] : [])));
}

/** Null if the move needs no occasion. A text says why it is impossible. */
function waitingFor(move: BoardMove, plan: Plan): WaitingMove | string | null {
  const missing = replicasOf(move).find((id) => id >= plan.replicas);
  if (missing !== undefined) return `there is no replica ${missing}`;
  if (move.kind === "fire" || move.kind === "restart") return move;
  if (move.kind !== "lie") return null;
  if (!WHOLE_WORDING.test(move.wording)) return "this is no message";
  try {
    const telling = { kind: "tell", replica: move.from, receiver: move.to, wording: readWording(move.wording) } as const;
    return { kind: "lie", view: move.view, telling };
  } catch (error) {
    if (error instanceof Unreadable) return error.message;
    throw error;
  }
}

/** The plan without the omitted lines, and with the lines that lose or save single messages. */
function withLinks(
  original: OriginalRun,
  moves: readonly BoardMove[],
  lost: readonly MessageSlot[],
  delivered: readonly MessageSlot[],
): Plan {
  const { plan } = original;
  const isKept = (line: number) => !moves.some((move) => move.kind === "omit" && move.line === line);
  const changed = [...lost, ...delivered].map(keyOfSlot);
  const kept = plan.actions
    .filter((action, line) => isKept(line) && !changed.includes(original.delivered.get(action) ?? ""))
    .flatMap((action) => delivered.reduce((rest, slot) => rest.flatMap((each) => sparing(each, slot)), [action]));
  const added = isScripted(plan) ? [] : [...losing(original, lost), ...delivered.flatMap((slot) => saving(original, slot))];
  const { moves: later = [], ...heal } = plan.heal;
  const after = later.filter((_, index) => isKept(plan.actions.length + index));
  return { ...plan, actions: byTime([...added, ...kept]), heal: after.length === 0 ? heal : { ...heal, moves: after } };
}

function viewField({ view }: MessageSlot): Readonly<{ view?: number }> {
  return view === null ? {} : { view: viewInEpoch(view) };
}

/** Views can begin anew with each number. So a line for a later number begins only just before its message. */
function timeFor({ sentAt, seq, beganAt }: OriginalRun, slot: MessageSlot): number {
  return seq === 1 ? 0 : Math.max(0, Math.ceil(sentAt.get(keyOfSlot(slot)) ?? beganAt) - 1);
}

function losing(original: OriginalRun, lost: readonly MessageSlot[]): readonly Action[] {
  const timeOf = (slot: MessageSlot) => timeFor(original, slot);
  const whole = lost.filter((slot) => !isSingle(original.plan, slot));
  return [...groupBy(whole, (slot) => `${timeOf(slot)} ${slot.view} ${slot.to} ${slot.message}`).values()].map((alike) => {
    const [first] = alike;
    const from = alike.map((slot) => slot.from);
    return { at: timeOf(first), kind: "lose", message: first.message, from, to: [first.to], ...viewField(first) };
  });
}

/** Saves a message from a network that loses some at random. */
function saving(original: OriginalRun, slot: MessageSlot): readonly Action[] {
  const { network } = original.plan;
  if (network.drop === 0) return [];
  const { message, from: replica, to: receiver } = slot;
  const at = timeFor(original, slot);
  return [{ at, kind: "carry", message, ...viewField(slot), nth: 1, replica, receiver, delays: [network.delayMsMin] }];
}

/** What remains of a line if it must not lose the messages of this slot. */
function sparing(action: Action, slot: MessageSlot): Action[] {
  const { message, from, to } = slot;
  if ((action.kind !== "lose" && action.kind !== "carry") || action.message !== message) return [action];
  if (action.view !== viewField(slot).view) return [action];
  if (action.kind === "carry") return action.replica === from && action.receiver === to ? [] : [action];
  if (!action.from.includes(from) || !action.to.includes(to)) return [action];
  const rest = [
    { ...action, from: without(action.from, from) },
    { ...action, from: [from], to: without(action.to, to, from) },
  ];
  return rest.filter((each) => each.from.length > 0 && each.to.length > 0);
}
