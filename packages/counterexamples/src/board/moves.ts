import { isNatural, isObject } from "@bft/core";

// What a player does on the board. Moves wait for events instead of times, so they still fit after an earlier move has
// changed the run, or on another protocol. `compile.ts` turns them into the lines of a transcript.

/** The messages of one kind, view and number on one link. A replica can vote for a batch, and later for nil. */
export type MessageSlot = Readonly<{
  message: string;
  view: number | null;
  seq: number | null;
  from: number;
  to: number;
  isNil?: true;
  /** The one that a `forward` carries. */
  certificate?: string;
}>;

/**
 * A moment of one replica: once it has `heard` so many messages of one row. With none, it is the moment at which the
 * row's first message is sent. Without a `message`, it is the moment at which the view begins.
 */
export type MoveMoment = Readonly<{ replica: number; view: number; message: string | null; heard: number }>;

export type BoardMove = Readonly<
  | ({ kind: "lose" } & MessageSlot)
  | ({ kind: "deliver" } & MessageSlot)
  /** It is told once a correct replica has reached `view`, and all votes in it have been sent. */
  | { kind: "lie"; view: number; from: number; to: number; wording: string }
  | ({ kind: "fire"; timer: string } & MoveMoment)
  | ({ kind: "restart" } & MoveMoment)
  /** Takes back a line of the transcript. Its moves after the faults are counted after its actions. */
  | { kind: "omit"; line: number }
>;

export const MOVES_MAX = 500;
const WORDING_MAX = 100_000;

export function keyOfSlot({ message, view, seq, from, to, isNil, certificate }: MessageSlot): string {
  return `${from} ${to} ${view} ${seq} ${isNil} ${message} ${certificate}`;
}

/** A move that names no certificate is about all of them. */
export function covers(move: MessageSlot, slot: MessageSlot): boolean {
  const { certificate, ...all } = slot;
  return keyOfSlot(move) === keyOfSlot(move.certificate === undefined ? all : slot);
}

type Check = (value: unknown) => boolean;

const isName: Check = (value) => typeof value === "string" && /^[ -~]{1,100}$/.test(value);
const isKind: Check = (value) => typeof value === "string" && /^[\w-]{1,100}$/.test(value);
const isWording: Check = (value) => typeof value === "string" && value.length <= WORDING_MAX && !/[\r\n]/.test(value);
const orNull = (check: Check) => (value: unknown) => value === null || check(value);

const isNil: Check = (value) => value === undefined || value === true;
const isCertificate: Check = (value) => value === undefined || isName(value);

const SLOT = {
  message: isKind,
  view: orNull(isNatural),
  seq: orNull(isNatural),
  from: isNatural,
  to: isNatural,
  isNil,
  certificate: isCertificate,
};
const MOMENT = { replica: isNatural, view: isNatural, message: orNull(isKind), heard: isNatural };
const FIELDS = new Map<unknown, Readonly<Record<string, Check>>>([
  ["lose", SLOT],
  ["deliver", SLOT],
  ["lie", { view: isNatural, from: isNatural, to: isNatural, wording: isWording }],
  ["fire", { ...MOMENT, timer: isName }],
  ["restart", MOMENT],
  ["omit", { line: isNatural }],
]);

/** Moves can come from a link that anybody has written. Null unless the value is a list of moves. */
export function movesIn(value: unknown): readonly BoardMove[] | null {
  if (!Array.isArray(value) || value.length > MOVES_MAX) return null;
  const moves = value.flatMap((move) => {
    const checks = Object.entries((isObject(move) && FIELDS.get(move["kind"])) || {});
    if (checks.length === 0 || !checks.every(([name, check]) => check(move[name]))) return [];
    return { kind: move.kind, ...Object.fromEntries(checks.map(([name]) => [name, move[name]])) } as BoardMove;
  });
  return moves.length === value.length ? moves : null;
}

export function replicasOf(move: BoardMove): readonly number[] {
  if (move.kind === "omit") return [];
  return "replica" in move ? [move.replica] : [move.from, move.to];
}
