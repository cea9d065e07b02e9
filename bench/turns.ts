import { range } from "@bft/core";
import type { Contender, Load, Turn } from "./contender.ts";
import { figure, median, rangeText } from "./report.ts";

export interface Schedule {
  readonly warmUpMs: number;
  /** Should be even, so that each contender comes as often before another one as after it. */
  readonly rounds: number;
  readonly turnMs: number;
}

/**
 * The speed of a machine varies from minute to minute. So the contenders take short turns.
 * Returns the turns of each contender.
 */
export async function inTurns(
  contenders: readonly Contender[],
  load: Load,
  { warmUpMs, rounds, turnMs }: Schedule,
  onRound: (what: string) => void,
): Promise<ReadonlyMap<Contender, readonly Turn[]>> {
  if (warmUpMs > 0) {
    onRound(`${load.title}: warming up`);
    for (const contender of contenders) await contender.turn(load, warmUpMs);
  }
  const turns = new Map(contenders.map((contender): [Contender, Turn[]] => [contender, []]));
  for (const round of range(rounds, 1)) {
    onRound(`${load.title}: round ${round} of ${rounds}`);
    // The disk can still be busy after a turn. That must not always harm the same contender.
    for (const contender of round % 2 === 0 ? contenders.toReversed() : contenders)
      turns.get(contender)?.push(await contender.turn(load, turnMs));
  }
  return turns;
}

export function medianOf(turns: readonly Turn[], which: keyof Turn): number {
  return median(turns.map((turn) => turn[which]));
}

/** The ratio of a figure in `turns` to that in `others`, round by round, such as `× 1.02 (0.92 to 1.08)`. */
export function changeText(turns: readonly Turn[], others: readonly Turn[], which: keyof Turn): string {
  const ratios = turns.map((turn, round) => turn[which] / (others[round]?.[which] ?? Number.NaN));
  return `× ${figure(median(ratios))} (${rangeText(ratios)})`;
}
