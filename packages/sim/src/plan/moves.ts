import { isObject, mapFields } from "@bft/core";
import { NAME, nameIn, type Wording } from "./wording.ts";

// What an adversary does after the faults have ended. It can no longer lose a message or fire a timer. Its moves wait
// for events instead of times, so they still fit when the timeouts have grown.

/** The number `first + step * k`, where k counts the turns of a loop from 0. A transcript writes `2+4k`. */
export type Rising = Readonly<{ first: number; step: number }>;

/** The only field of an object that stands for a `Rising` number in a lie. */
export const RISING = "$rising";

/** Such a number in a text. */
export const RISING_TEXT = /(-?\d{1,15})\+(\d{0,9})k\b/g;

/** Something that happens to a correct replica while it is in `view`. `name` is the kind of message, or the timer. */
export type Occasion = Readonly<
  { replica: number; view: Rising } & ({ kind: "enters" } | { kind: "sends" | "before-timer" | "after-timer"; name: string })
>;

/** Each of the `liars` signs this message, which arrives at once. */
export type TimedLie = Readonly<{
  kind: "lie";
  occasion: Occasion;
  liars: readonly number[];
  receivers: readonly number[];
  wording: Wording;
}>;

/** These messages take `ms`, however often they are sent. A message that names no view has that of its sender. */
export type Delay = Readonly<{
  kind: "delay";
  message: string;
  view: Rising;
  from: readonly number[];
  to: readonly number[];
  ms: number;
}>;

/** One line of an adversary. If it `repeats`, it is carried out once for each k, and otherwise only once. */
export type Move = (TimedLie | Delay) & { readonly repeats: boolean };

export function risingText({ first, step }: Rising): string {
  return step === 0 ? String(first) : `${first}+${step === 1 ? "" : step}k`;
}

export function risingIn(value: unknown): Rising | null {
  return isObject(value) && RISING in value ? (value[RISING] as Rising) : null;
}

/** The turn in which a number that rises has this value, or null. */
export function turnAt({ first, step }: Rising, value: number): number | null {
  const turn = (value - first) / step;
  return Number.isInteger(turn) && turn >= 0 ? turn : null;
}

/** The lie as it is told in one turn. */
export function inTurn({ kind, fields }: Wording, turn: number): Wording {
  const numberOf = ({ first, step }: Rising) => first + step * turn;
  const textOf = (_: string, first: string, step: string) => String(numberOf({ first: Number(first), step: Number(step || 1) }));
  function filled(value: unknown): unknown {
    const rising = risingIn(value);
    if (rising !== null) return numberOf(rising);
    const name = nameIn(value);
    if (name !== null) return { [NAME]: name.replace(RISING_TEXT, textOf) };
    if (Array.isArray(value)) return value.map(filled);
    return isObject(value) ? mapFields(value, filled) : value;
  }
  return { kind, fields: mapFields(fields, filled) };
}
