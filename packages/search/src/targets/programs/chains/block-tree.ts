import type { BlockNames } from "@bft/sim/program";

/** The blocks of one run, as far as messages show them. Liars write parents too, so a path can run in a circle. */
export class BlockTree {
  readonly #blocks = new Map<string, Readonly<{ parent: string; round: number }>>();
  readonly #certified = new Set<string>();

  note({ vote, parent, certifies }: BlockNames, round: number, isLie: boolean): void {
    if (vote !== undefined && parent !== undefined && !this.#blocks.has(vote)) this.#blocks.set(vote, { parent, round });
    if (certifies !== undefined && !isLie) this.#certified.add(certifies);
  }

  /** The blocks whose certificate some honest process has shown, oldest first. */
  get certified(): readonly string[] {
    return this.oldestFirst([...this.#certified]);
  }

  oldestFirst(blocks: readonly string[]): readonly string[] {
    return blocks.toSorted((one, other) => this.roundOf(one) - this.roundOf(other));
  }

  /** The genesis block has no proposal, and comes before all rounds. */
  roundOf(block: string): number {
    return this.#blocks.get(block)?.round ?? -1;
  }

  /** A block also extends itself. */
  extends(block: string, ancestor: string): boolean {
    let each: string | undefined = block;
    for (let steps = 0; each !== undefined && steps <= this.#blocks.size; steps++) {
      if (each === ancestor) return true;
      each = this.#blocks.get(each)?.parent;
    }
    return false;
  }

  /** The certified blocks that can't be in one chain with this one. */
  rivalsOf(block: string): readonly string[] {
    return this.certified.filter((other) => !this.extends(other, block) && !this.extends(block, other));
  }
}
