import { orNull } from "@bft/basics/errors";
import { range } from "@bft/core";
import { encodeCommit, FLAGS } from "../abci/messages.ts";
import { asBuffer, encodeField, fieldsOf } from "../abci/protobuf.ts";
import type { ExtendedCommit, ExtendedVote } from "../interface.ts";

// Finds a commit in a proposal, and replaces it by another one. That works if the application writes the commit in one
// of the usual forms, and fails if it has a format of its own, or compresses its transaction.

const MARKER_BYTES_MAX = 32;
const DEPTH_MAX = 3;

const base64Of = (bytes: Uint8Array) => asBuffer(bytes).toString("base64");

/** As Go's encoding/json writes it, which leaves out empty fields. */
function jsonOfVote({ address, power, extension, signature, flag }: ExtendedVote): string {
  const validator = `{"address":"${base64Of(Buffer.from(address, "hex"))}"${power === 0n ? "" : `,"power":${power}`}}`;
  const rest = JSON.stringify({
    vote_extension: base64Of(extension) || undefined,
    extension_signature: base64Of(signature) || undefined,
    block_id_flag: FLAGS.indexOf(flag),
  });
  return `{"validator":${validator},${rest.slice(1)}`;
}

const FORMS: readonly ((commit: ExtendedCommit) => Buffer)[] = [
  encodeCommit,
  (commit) => Buffer.from(encodeCommit(commit).toString("base64")),
  (commit) => Buffer.from(encodeCommit(commit).toString("hex")),
  ({ votes }) => Buffer.from(`[${votes.map(jsonOfVote).join()}]`),
];

/** Whether a transaction has exactly this commit. A commit without votes is too short to be recognized. */
export function hasCommit(txs: readonly Buffer[], commit: ExtendedCommit): boolean {
  return commit.votes.length > 0 && FORMS.map((form) => form(commit)).some((bytes) => txs.some((tx) => tx.includes(bytes)));
}

/** Null if no transaction has the true commit. */
export function spliced(txs: readonly Buffer[], truth: ExtendedCommit, lie: ExtendedCommit): readonly Buffer[] | null {
  for (const form of truth.votes.length > 0 ? FORMS : []) {
    const old = form(truth);
    const index = txs.findIndex((tx) => tx.includes(old));
    const tx = txs[index];
    if (tx !== undefined) return txs.with(index, replaced(tx, old, form(lie), 0));
  }
  return null;
}

/** If `old` lies within a field of Protocol Buffers, the length of that field must change too. */
function replaced(whole: Buffer, old: Buffer, other: Buffer, depth: number): Buffer {
  const at = whole.indexOf(old);
  for (const start of depth < DEPTH_MAX ? range(Math.min(at, MARKER_BYTES_MAX)) : []) {
    const fields = orNull(() => fieldsOf(whole.subarray(start))) ?? [];
    const holder = fields.find(({ value }) => Buffer.isBuffer(value) && value.includes(old));
    if (holder === undefined || !Buffer.isBuffer(holder.value)) continue;
    const changed = encodeField(holder.number, replaced(holder.value, old, other, depth + 1));
    return Buffer.concat([whole.subarray(0, start), ...fields.map((field) => (field === holder ? changed : field.raw))]);
  }
  return Buffer.concat([whole.subarray(0, at), other, whole.subarray(at + old.length)]);
}
