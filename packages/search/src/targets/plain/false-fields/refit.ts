// A lie about one field tests that field's check only if all other checks pass. So whatever was derived from the
// true value must be derived again: the digest of a batch, the id of a block, and a signature of that id which the
// message carries as a certificate. The table doesn't say what is derived from what, so two values count as related
// if they were equal in the true record. A wrong guess only makes `accepts` refuse the lie.
import { areAlike, firstWith, mapFields, stakeOf } from "@bft/core";
import { Batch } from "@bft/core/pbft";
import { Certificate, type Envelope, type Fields, isPlain, type Message } from "../envelopes.ts";
import { preimageOf } from "../forgery/hashes.ts";
import type { Roles, Setting } from "../setting.ts";

/** The record with these changes, and with other fields that fit them. */
export function refitted<T extends Fields>(roles: Roles, truth: T, changes: Fields): T {
  const { setting } = roles;
  const changed = { ...withBatchesOf(setting, truth, changes), ...changes };
  const hashed = { ...mapFields(changed, (value) => hashAfter(setting, value, truth, changed)), ...changes };
  return { ...resigned(roles, truth, hashed), ...changes } as T;
}

/** A batch and its digest change together. */
function withBatchesOf({ batches }: Setting, truth: Fields, changes: Fields): Fields {
  const batchIn = (value: unknown) => batches.find((batch) => batch === value || batch.digest === value);
  const successors = new Map(Object.keys(changes).map((field) => [batchIn(truth[field]), batchIn(changes[field])]));
  successors.delete(undefined);
  return mapFields(truth, (value) => {
    const batch = successors.get(batchIn(value));
    if (batch === undefined) return value;
    return value instanceof Batch ? batch : batch.digest;
  });
}

/** Whether the value is a hash of some fields of this record. */
export function isHashOf(setting: Setting, value: unknown, record: Fields): boolean {
  const hashed = preimageOf(setting, value);
  if (!isPlain(hashed) || !Object.keys(hashed).every((name) => name in record)) return false;
  return areAlike(Object.keys(hashed), hashed, record) || hashLike(setting, hashed, record) === value;
}

/** Turns a hash of `truth` into that of `lie`. Any other value stays. */
export function hashAfter(setting: Setting, value: unknown, truth: Fields, lie: Fields): unknown {
  const hashed = preimageOf(setting, value);
  return isHashOf(setting, value, truth) ? hashLike(setting, hashed as Fields, lie) : value;
}

function hashLike(setting: Setting, model: Fields, record: Fields): string {
  return setting.hash(mapFields(model, (_, name) => record[name]));
}

/** The liars sign again each certificate for which they need no other voter, if it was about what has changed. */
export function resigned({ setting, liars }: Roles, truth: Fields, lie: Fields): Fields {
  const following = (value: unknown, name: string) => {
    // Numbers are often equal by chance, so their fields must also have the same name.
    const names = typeof value === "string" ? [name, ...Object.keys(truth)] : [name];
    const source = names.find((each) => truth[each] === value);
    return source === undefined ? hashAfter(setting, value, truth, lie) : lie[source];
  };
  return mapFields(lie, (part) => {
    if (!(part instanceof Certificate)) return part;
    const tally = Certificate.tallyOf(part);
    if (stakeOf(tally, liars) < tally.needed) return part;
    const { message, view } = part.votes[0] as Envelope;
    const vote = mapFields(message, following) as Message;
    if (areAlike(Object.keys(vote), vote, message)) return part;
    const signersFirst = new Set([...part.votes.map(({ from }) => from).filter((id) => liars.includes(id)), ...liars]);
    const votes = firstWith(tally, [...signersFirst], tally.needed).map((liar) => setting.envelope(liar, vote, view));
    return new Certificate(tally, vote, votes);
  });
}
