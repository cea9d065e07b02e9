import { glyphs } from "@bft/basics/format";
import type { Finding } from "@bft/observe/account";
import type { Tone } from "./line.ts";

/** Nobody counts more slots at a glance. */
const SLOTS_MAX = 7;

/** Such as `●●○ `: one slot for each vote that is needed. Empty if a number says it better. */
export function slotsText(have: number, needed: number): string {
  if (Math.max(have, needed) > SLOTS_MAX) return "";
  return `${glyphs.on.repeat(have)}${glyphs.unfilled.repeat(Math.max(0, needed - have))} `;
}

export const FINDING_TONES: Readonly<Record<Finding["kind"], Tone>> = {
  lied: "lying",
  deceived: "warn",
  held: "good",
  open: "warn",
  broken: "bad",
  hint: "dim",
};
