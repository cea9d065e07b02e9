import { counted } from "@bft/basics/format";
import { truthy } from "@bft/core";
import type { UnjudgedRun } from "@bft/search";
import type { Plan } from "@bft/sim";
import type { CutShort } from "@bft/sim/work";
import { RUN_MEGABYTES_MAX } from "./memory.ts";

/** Why a run is saved although it is no finding. */
export interface Doubt {
  /** Why the run looked wrong, or why it has no verdict. */
  readonly suspicion: string;
  /**
   * Set if the run has no verdict, so that a violation can still be in it. Otherwise, the simulator has played the run
   * to its end, and has refuted the suspicion.
   */
  readonly unjudged?: "stall" | "run" | undefined;
}

/** A run that looked wrong to a search, but in which the simulator has seen no violation. */
export type UnconfirmedRun = Doubt & Readonly<{ plan: Plan }>;

/** One cause usually gives many unconfirmed runs, so only the first ones of each kind are reported. */
const UNCONFIRMED_MAX = 10;

/** Refuted suspicions can be frequent, and must not crowd out the runs that have no verdict. */
export function hasRoomFor({ unjudged }: Doubt, earlier: readonly Doubt[]): boolean {
  return earlier.filter((each) => each.unjudged === unjudged).length < UNCONFIRMED_MAX;
}

/** The runs that are reported, those without a verdict first. */
export function firstDoubts<Run extends Doubt>(all: readonly Run[]): readonly Run[] {
  const kinds = ["stall", "run", undefined] as const;
  return kinds.flatMap((kind) => all.filter(({ unjudged }) => unjudged === kind).slice(0, UNCONFIRMED_MAX));
}

export const UNFINISHED_STALL = "a stall, but the time was up before its run had ended; bft sim replay finishes it";

/** What to tell the user about a run without a verdict. */
export function doubtAbout({ why, isStall }: Omit<UnjudgedRun, "script">): Doubt {
  const unjudged = isStall ? "stall" : "run";
  if (typeof why === "string") return { unjudged, suspicion: why };
  if (isStall && why.by === "deadline") return { unjudged, suspicion: UNFINISHED_STALL };
  return { unjudged, suspicion: `${isStall ? "a stall, but " : ""}${CUTS[why.by]}; bft sim replay finishes it` };
}

const CUTS: Readonly<Record<CutShort["by"], string>> = {
  signal: "the run was interrupted",
  deadline: "the time was up before the run had ended",
  "share of the time": "the run took more than its share of the budget",
  "share of the memory": `the run needed more than ${RUN_MEGABYTES_MAX} MB of memory`,
};

/** Such as "1 suspected stall is unconfirmed". Null if each of these runs has a verdict. */
export function unjudgedText(runs: readonly Pick<Doubt, "unjudged">[]): string | null {
  const stalls = runs.filter(({ unjudged }) => unjudged === "stall").length;
  const others = runs.filter(({ unjudged }) => unjudged === "run").length;
  const atLeast = (count: number, noun: string) => `${count >= UNCONFIRMED_MAX ? "at least " : ""}${counted(count, noun)}`;
  const parts = truthy([
    stalls > 0 && `${atLeast(stalls, "suspected stall")} ${stalls === 1 ? "is" : "are"} unconfirmed`,
    others > 0 && `${atLeast(others, "run")} ${others === 1 ? "was" : "were"} cut short`,
  ]);
  return parts.length === 0 ? null : parts.join(", and ");
}
