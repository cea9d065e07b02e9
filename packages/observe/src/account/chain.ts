import { type CertifiedBlock, listed, plural, stakeOf, viewName } from "@bft/core";
import { type Account, correctExecutions } from "./account.ts";

/** The blocks with which a replica has proved its decision, in a protocol such as HotStuff. */
export interface Chain {
  readonly blocks: readonly CertifiedBlock[];
  /** The last blocks, as far as their views follow each other and their certificates are of one kind. */
  readonly inRow: readonly CertifiedBlock[];
}

/** That of the first correct replica that has executed the number because of a later block. */
export function chainOf(account: Account): Chain | null {
  const execution = correctExecutions(account).find(({ chain = [] }) => chain.length > 0);
  if (execution?.chain === undefined) return null;
  const blocks = execution.chain;
  const first = blocks.findLastIndex(({ view, certificate }, index) => {
    const parent = blocks[index - 1];
    return parent?.view !== view - 1 || parent.certificate !== certificate;
  });
  return { blocks, inRow: blocks.slice(first) };
}

/** Says what the proof has. Only the protocol knows how much of that its rule needs. */
export function chainText({ rules }: Account, { inRow }: Chain): string {
  const { seq, view } = rules.words;
  const named = (all: readonly string[]) => (all.length > 3 ? `${all[0]} to ${all.at(-1)}` : listed(all));
  const numbers = named(inRow.map((block) => String(block.seq)));
  const views = named(inRow.map((block) => viewName(block.view)));
  const got = inRow.every(({ voters }) => stakeOf(rules, voters) >= rules.quorum) ? "a quorum" : "a certificate";
  const proof =
    inRow.length === 1
      ? `${seq} ${numbers} got ${got} in ${view} ${views}`
      : `${plural(seq)} ${numbers} each got ${got}, in the consecutive ${plural(view)} ${views}`;
  return `The votes for a later block committed this one: ${proof}.`;
}
