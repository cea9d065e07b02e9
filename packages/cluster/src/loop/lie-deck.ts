import type { Random } from "@bft/basics/random";
import { range } from "@bft/core";
import { fateOf, fateText, type LieOutcome } from "@bft/nodes";
import { APP_LIES, countVariants } from "@bft/nodes/faults";
import { RATES } from "./rates.ts";

/** By fate, such as `refused`, how often one lie was told. */
export type LieCounts = Readonly<Record<string, number>>;

interface Card {
  readonly name: string;
  readonly needs: readonly string[];
  /** By variant, how often it was drawn or told. */
  readonly attempts: number[];
  readonly fates: Record<string, number>;
  missesInRow: number;
  whyNot: string | null;
}

/**
 * Chooses the next lie to the application, for all clusters of one test.
 *
 * A liar has a turn only every few seconds, so five minutes are just enough for one sweep, which tells each variant
 * once. A random choice would miss a third of them. Within a sweep, the lies take turns, because each stands for
 * another kind of mistake, and each begins with its first variant, which aims at the most usual one. A lie that has
 * no chance, such as one about vote extensions on a chain without them, waits for the next sweep.
 */
export class LieDeck {
  readonly #cards: readonly Card[];

  /** @param only the names of built-in lies, or the file of a user's own */
  constructor(only: string | readonly string[] = APP_LIES.map(({ name }) => name)) {
    this.#cards = [only].flat().map((name) => {
      const lie = APP_LIES.find((each) => each.name === name);
      const attempts = range(lie ? countVariants(lie) : 1).map(() => 0);
      return { name, needs: lie?.needs ?? [], attempts, fates: {}, missesInRow: 0, whyNot: null };
    });
  }

  draw(random: Random): Readonly<{ lie: string; seed: number }> {
    const withUntold = leastBy(this.#cards, ({ attempts }) => Math.min(...attempts));
    const card = random.pick(leastBy(withUntold, drawsInSweep));
    const isNew = card.attempts.every((count) => count === 0);
    const variant = isNew ? 0 : random.pick(leastBy(range(card.attempts.length), (each) => card.attempts[each] ?? 0));
    card.attempts[variant] = (card.attempts[variant] ?? 0) + 1;
    return { lie: card.name, seed: variant + card.attempts.length * random.below(RATES.lieSeeds) };
  }

  /** How often the variant of this seed was drawn or skipped. */
  sweepsOf(lie: string, seed: number): number {
    const attempts = this.#cards.find(({ name }) => name === lie)?.attempts ?? [];
    return attempts[seed % attempts.length] ?? 0;
  }

  note({ lie, told, whyNot, lacking, obstacle }: Omit<LieOutcome, "replica" | "wasRestarted">): void {
    const card = this.#cards.find(({ name }) => name === lie);
    if (card === undefined) return;
    const { attempts, fates } = card;
    if (told !== null) {
      // If the drawn variant had no chance, the liar has told another.
      attempts[told.seed % attempts.length] ||= 1;
      fates[fateOf(told)] = (fates[fateOf(told)] ?? 0) + 1;
      card.missesInRow = 0;
      return;
    }
    for (const each of this.#cards.filter((other) => other === card || (lacking && other.needs.includes(lacking)))) {
      each.whyNot = whyNot;
      if (obstacle === null) each.missesInRow += 1;
      if (each.missesInRow >= RATES.missesOfLie) each.attempts.fill(Math.max(1, ...each.attempts));
    }
  }

  /** Each lie is listed, even if it was never told. */
  get counts(): Readonly<Record<string, LieCounts>> {
    return Object.fromEntries(this.#cards.map(({ name, fates }) => [name, { ...fates }]));
  }

  /** By lie, the latest reason for which it has had no chance. */
  get reasons(): Readonly<Record<string, string>> {
    return Object.fromEntries(this.#cards.flatMap(({ name, whyNot }) => (whyNot === null ? [] : [[name, whyNot]])));
  }
}

/** Why this lie is not known to have reached an honest application, or null. */
export function whyNoFault({ lie, told, whyNot, obstacle }: LieOutcome): string | null {
  if (told === null) return `${lie} had no chance: ${whyNot}`;
  return fateOf(told) === "unanswered" ? `${lie} was neither refused nor decided: ${obstacle ?? fateText(told)}` : null;
}

function leastBy<Item>(items: readonly Item[], measure: (item: Item) => number): readonly Item[] {
  const least = Math.min(...items.map(measure));
  return items.filter((item) => measure(item) === least);
}

function drawsInSweep({ attempts }: Card): number {
  return attempts.filter((count) => count > Math.min(...attempts)).length;
}
