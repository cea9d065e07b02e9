import { type CertifiedBlock, listed, viewName } from "@bft/core";
import { type Account, correctExecutions } from "./account.js";

/** The blocks with which a replica has proved its decision, in a protocol such as HotStuff. */
export interface Chain {
  readonly replica: number;
  readonly blocks: readonly CertifiedBlock[];
  /** The last blocks, as far as their views follow each other and their certificates are of one kind. */
  readonly inRow: readonly CertifiedBlock[];
}

/** That of the first correct replica that has executed the number because of a later block. */
export function chainOf(account: Account): Chain | null {
  const execution = correctExecutions(account).find(({ chain = [] }) => chain.length > 0);
  if (execution?.chain === undefined) return null;
  const { replica, chain: blocks } = execution;
  const first = blocks.findLastIndex(({ view, certificate }, index) => {
    const parent = blocks[index - 1];
    return parent?.view !== view - 1 || parent.certificate !== certificate;
  });
  return { replica, blocks, inRow: blocks.slice(first) };
}

/** Says what the proof has. Only the protocol knows how much of that its rule needs. */
export function chainText({ seq, rules: { words } }: Account, { replica, inRow }: Chain): string {
  const [first] = inRow as readonly [CertifiedBlock];
  const views = listed(inRow.map(({ view }) => viewName(view)));
  const commits = `Replica ${replica} commits ${words.seq} ${seq} with a proof in which`;
  const block = first.seq === seq ? "this block" : `its descendant at ${words.seq} ${first.seq}`;
  if (inRow.length === 1) return `${commits} ${block} has a ${first.certificate} from ${words.view} ${views}.`;
  const children = inRow.length === 2 ? "its child" : `the next ${inRow.length - 1} blocks`;
  return `${commits} ${block} and ${children} each have a certificate of votes, from ${words.view}s in a row: ${views}.`;
}
