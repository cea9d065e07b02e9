// Lies about chains. In a chain, one false block violates nothing: it must extend another branch, or carry enough
// descendants to commit. The adapter names only hashes, so these functions find a certificate by its hash, and rounds
// and heights by the usual names of their fields. If they guess wrongly, the lie is merely invalid.
import { isObject } from "@bft/core";
import { type BlockNames, blocksIn, type FieldAdapter } from "../../program/invention.ts";
import { changedAt } from "../../program/json.ts";
import type { Json } from "../../program/lines.ts";
import {
  digitsOf,
  fieldNamed,
  fieldsOf,
  isWithin,
  renamed,
  renaming,
  roundFieldsOf,
  shifted,
  type TreeField,
  withRound,
  withValues,
} from "./tree.ts";

/** A message with its tree. After a change, `body` is still the original, and the others describe the lie. */
export type ShownMessage = Readonly<{ body: Json; tree: Json; blocks: BlockNames }>;

/** What the false certificate of an invented block has in place of a quorum's signatures. */
export const FALSE_PROOFS = ["old-votes", "own-vote", "own-vote-repeated"] as const;

const SIGNATURES = /sig|votes|seal|proof/i;
const HEIGHT = /height|^number$/i;

/** The innermost object that has signatures, and names the certified block. */
function certificateIn({ tree, blocks: { certifies } }: ShownMessage): TreeField | undefined {
  if (certifies === undefined) return undefined;
  const fields = fieldsOf(tree);
  const mentions = fields.filter(({ value }) => typeof value === "string" && digitsOf(value) === digitsOf(certifies));
  const signed = fields.filter(({ value }) => isObject(value) && Object.keys(value).some((key) => SIGNATURES.test(key)));
  const holders = signed.filter((outer) => mentions.some((mention) => isWithin(mention, outer)));
  return holders.find((outer) => !holders.some((inner) => inner !== outer && isWithin(inner, outer)));
}

/** The message with the donor's certificate. A proposal then extends the block that this certificate is for. */
export function branched(message: ShownMessage, donor: ShownMessage): ShownMessage | null {
  const [own, other] = [certificateIn(message), certificateIn(donor)];
  const { parent } = message.blocks;
  const { certifies } = donor.blocks;
  if (own === undefined || other === undefined || certifies === undefined) return null;
  const linked = parent === undefined ? message.tree : renamed(message.tree, renaming(parent, certifies));
  const heights = parent === undefined ? [] : heightFieldsOf(linked);
  const placed = withValues(linked, heights, ({ name, value }) => fieldNamed(donor.tree, name)?.value ?? value);
  const blocks = { ...message.blocks, certifies, parent: parent && certifies };
  return { ...message, blocks, tree: changedAt(placed, own.path, other.value) };
}

function heightFieldsOf(tree: Json): readonly TreeField[] {
  return fieldsOf(tree).filter(({ key, value }) => typeof value === "number" && HEIGHT.test(key));
}

function inRound(tree: Json, round: number): Json {
  return withRound(tree, roundFieldsOf(tree), round);
}

interface Invention {
  readonly count: number;
  readonly proof: (typeof FALSE_PROOFS)[number];
  /** Any vote, from which the liar makes its own. */
  readonly vote: ShownMessage | null;
}

/** Puts invented blocks of consecutive rounds between a proposal and its parent. Returns them, and the proposal. */
export function withInventedAncestors(adapter: FieldAdapter, proposal: ShownMessage, { count, proof, vote }: Invention) {
  const certificate = certificateIn(proposal);
  const rounds = roundFieldsOf(proposal.tree);
  const lastRound = Number(rounds[0]?.value ?? 0);
  let { parent } = proposal.blocks;
  if (certificate === undefined || parent === undefined || lastRound < count || !Number.isSafeInteger(lastRound)) return null;
  const ancestors: Json[] = [];
  let tree = shifted(proposal.tree, -count);
  for (let round = lastRound - count; round < lastRound; round++) {
    const ancestor = adapter.forge(proposal.body, tree, true);
    const hash = blocksIn(ancestor).vote;
    if (hash === undefined) return null;
    ancestors.push(ancestor);
    const stale = inRound(renamed(certificate.value, renaming(proposal.blocks.certifies ?? parent, hash)), round);
    const ownVote = proof === "old-votes" || vote === null ? null : voteFor(adapter, vote, hash, round);
    const certified = ownVote === null ? stale : signedOnlyBy(stale, ownVote, proof === "own-vote-repeated");
    const child = withRound(renamed(tree, renaming(parent, hash)), rounds, round + 1);
    const raised = withValues(child, heightFieldsOf(child), ({ value }) => Number(value) + 1);
    tree = changedAt(raised, certificate.path, certified);
    parent = hash;
  }
  return { ancestors, proposal: { ...proposal, tree, blocks: { ...proposal.blocks, parent, certifies: parent } } };
}

function voteFor(adapter: FieldAdapter, { body, tree, blocks }: ShownMessage, hash: string, round: number): Json {
  const vote = adapter.forge(body, inRound(renamed(tree, renaming(blocks.vote ?? "", hash)), round), true);
  return vote === null ? null : adapter.show(vote);
}

/** Fills each list of the certificate with the vote's fields of the same names. */
function signedOnlyBy(certificate: Json, vote: Json, isRepeated: boolean): Json {
  const isLeaf = ({ value }: TreeField) => typeof value !== "object";
  const leaves = fieldsOf(vote).filter(isLeaf);
  // A list called `signers` takes the vote's `signer`.
  const stemOf = (key: string) => key.toLowerCase().replace(/s?\[\]$/, "");
  const ofVote = ({ key, value }: TreeField) => leaves.find((leaf) => stemOf(leaf.key) === stemOf(key))?.value ?? value;
  const fields = fieldsOf(certificate);
  const lists = fields.filter(({ value }) => Array.isArray(value));
  const isListed = (field: TreeField) => lists.some((list) => list !== field && isWithin(field, list));
  const repeated = withValues(certificate, fields.filter(isLeaf).filter(isListed), ofVote);
  if (isRepeated) return repeated;
  const outermost = fieldsOf(repeated).filter(({ name }) => lists.some((list) => list.name === name && !isListed(list)));
  return withValues(repeated, outermost, ({ value }) => (value as readonly Json[]).slice(0, 1));
}
