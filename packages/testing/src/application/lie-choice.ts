import type { Random } from "@bft/basics/random";
import { type LieCounts, LieDeck } from "@bft/cluster/loop/lie-deck";
import { wasAgreedTo } from "@bft/nodes";
import { countVariants } from "@bft/nodes/faults";
import { type AppLie, type LieAttempt, type LieWish, partOf } from "@bft/nodes/simulation";

/** A false extension at one height, and a false proposal at the next, whose commit has that extension. */
export type LiePair = Readonly<{ extension?: LieWish; proposal?: LieWish }>;

/** Most extensions have few fields, and each makes a different lie. */
const FIELDS_TOLD_APART = 4;

/**
 * Chooses the lies for all chains of one test. Two decks deal each variant once before any comes again, and each sweep
 * changes the next field. A lie that passes alone can still do harm together with another, as when a validator signs an
 * absurd price and then inflates its own power. So each accepted extension is later paired with each accepted proposal.
 */
export class LieChoice {
  readonly #lies: readonly AppLie[];
  readonly #decks: Partial<Record<"proposal" | "extension", LieDeck>> = {};
  readonly #accepted = { proposal: new Map<string, LieWish>(), extension: new Map<string, LieWish>() };
  /**
   * The pairs not yet told. Those that change what the application injects come first, because the extension is in
   * there.
   */
  readonly #pairs: [LiePair[], LiePair[]] = [[], []];

  constructor(lies: readonly AppLie[]) {
    this.#lies = lies;
    for (const part of ["proposal", "extension"] as const) {
      const names = lies.filter((lie) => partOf(lie) === part).map(({ name }) => name);
      if (names.length > 0) this.#decks[part] = new LieDeck(names);
    }
  }

  /** A false proposal can need a false extension at the height before. */
  draw(part: "proposal" | "extension", random: Random): LiePair {
    const deck = this.#decks[part];
    if (deck === undefined) return {};
    const { lie: name, seed } = deck.draw(random);
    const wish = { name, seed, field: deck.sweepsOf(name, seed) - 1 };
    return { [part]: wish, ...(this.#named(name)?.extension && { extension: wish }) };
  }

  /** Null while no two lies have been accepted. */
  drawPair(random: Random): LiePair | null {
    const waiting = this.#pairs.find(({ length }) => length > 0);
    if (waiting !== undefined) return waiting.splice(random.below(waiting.length), 1)[0] ?? null;
    const [extensions, proposals] = [[...this.#accepted.extension.values()], [...this.#accepted.proposal.values()]];
    return extensions.length > 0 && proposals.length > 0
      ? { extension: random.pick(extensions), proposal: random.pick(proposals) }
      : null;
  }

  note({ wish, told, whyNot }: LieAttempt): void {
    const lie = this.#named(wish.name);
    if (lie === undefined || (told !== null && told.part !== partOf(lie))) return;
    this.#decks[partOf(lie)]?.note({ lie: lie.name, told, whyNot, obstacle: null });
    const isOfBoth = lie.extension !== undefined && partOf(lie) === "proposal";
    if (told === null || isOfBoth || !wasAgreedTo(told)) return;

    const key = `${lie.name} ${told.seed % countVariants(lie)} ${told.part === "extension" ? wish.field % FIELDS_TOLD_APART : ""}`;
    if (this.#accepted[told.part].has(key)) return;
    const again = { name: lie.name, seed: told.seed, field: wish.field };
    this.#accepted[told.part].set(key, again);
    for (const other of this.#accepted[told.part === "proposal" ? "extension" : "proposal"].values()) {
      const [extension, proposal] = told.part === "proposal" ? [other, again] : [again, other];
      this.#pairs[this.#named(proposal.name)?.needs?.includes("injection") ? 0 : 1].push({ extension, proposal });
    }
  }

  get counts(): Readonly<Record<string, LieCounts>> {
    return { ...this.#decks.proposal?.counts, ...this.#decks.extension?.counts };
  }

  /** By lie, the latest reason for which it has had no chance. */
  get reasons(): Readonly<Record<string, string>> {
    return { ...this.#decks.proposal?.reasons, ...this.#decks.extension?.reasons };
  }

  get needingExtensions(): readonly string[] {
    return this.#lies.filter(({ needs }) => needs?.includes("extensions")).map(({ name }) => name);
  }

  #named(name: string): AppLie | undefined {
    return this.#lies.find((lie) => lie.name === name);
  }
}
