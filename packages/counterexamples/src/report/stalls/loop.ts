import { capital, distinct, listed, plural, range } from "@bft/core";
import type { TraceSlice } from "../../recording/trace-slice.ts";
import type { LeaderLoop } from "../drafts.ts";
import type { Locks } from "../locks.ts";
import { countText, type ReportNames } from "../names.ts";

/** A report has room for so many leaders. */
const LEADERS_MAX = 6;

/** The report compares the locks in two views. The judge compares the whole memory in many views. */
const NO_LOOP = "That alone is no loop: all that the replicas remember would have to repeat, turn after turn.";

/** The first turn after the faults that ends as it began, best one that all later turns repeat. Else the last turn. */
export function loopOf(
  slice: TraceSlice,
  names: ReportNames,
  locks: Locks,
  core: readonly number[],
  highest: number,
): LeaderLoop {
  const length = Math.min(slice.replicas, LEADERS_MAX);
  const first = slice.viewAt((slice.healed?.tick ?? 0) + 1) + 1;
  const turnFrom = (view: number): LeaderLoop => ({
    core,
    views: range(length).map((i) => view + i),
    next: view + length,
    likeness: length < slice.replicas ? null : likenessOf(names, locks, core, view, length),
  });
  const starts = range(Math.max(0, highest - length - first + 1)).map((i) => first + i);
  const likenesses = new Map(starts.map((view) => [view, turnFrom(view).likeness]));
  const repeats = (view: number) => ![null, "split"].includes(likenesses.get(view) ?? null);
  const lasts = (view: number) => range(Math.floor((highest - view) / length)).every((i) => repeats(view + i * length));
  const start = starts.find(lasts) ?? starts.find(repeats) ?? starts.find((view) => likenesses.get(view)) ?? starts.at(-1);
  if (start !== undefined) return turnFrom(start);
  return { core, views: range(Math.max(0, highest - first)).map((i) => first + i), next: highest, likeness: null };
}

export function likenessOf(
  names: ReportNames,
  locks: Locks,
  core: readonly number[],
  view: number,
  length: number,
): LeaderLoop["likeness"] {
  const claimsBefore = (at: number) =>
    core.flatMap((id) => names.claimsIn(locks.before(id, at)).map((claim) => ({ ...claim, id })));
  const [before, after] = [claimsBefore(view), claimsBefore(view + length)];
  const pairs = before.flatMap((one) => {
    const other = after.find(({ id, name }) => id === one.id && name === one.name);
    return other === undefined ? [] : [{ one, other, shift: (other.view ?? 0) - (one.view ?? 0) }];
  });
  const isSplit = [before, after].every((claims) => distinct(claims.flatMap((each) => names.root(each) ?? [])).length > 1);
  const areMatched =
    pairs.length === Math.max(before.length, after.length) && pairs.every(({ shift }) => shift === 0 || shift === length);
  if (!areMatched) return isSplit ? "split" : null;
  if (pairs.every(({ one, other, shift }) => shift === 0 && one.digest === other.digest)) return "same";
  if (pairs.every(({ one, other }) => names.root(one) === names.root(other))) return "shifted";
  const isRenamed = pairs.every((a) =>
    pairs.every((b) => (a.one.digest === b.one.digest) === (a.other.digest === b.other.digest)),
  );
  if (!isRenamed) return isSplit ? "split" : null;
  return after.every(({ digest }) => before.some((each) => each.digest === digest)) ? "swapped" : "renamed";
}

/** Says what is the same after the turn. It names the fields, because they might be no locks. */
export function likenessText(
  { protocol, violation }: TraceSlice,
  names: ReportNames,
  locks: Locks,
  { core, views, next, likeness }: LeaderLoop,
): string | null {
  if (likeness === null) return null;
  const fields = listed(distinct(core.flatMap((id) => names.claimsIn(locks.before(id, next)).map(({ name }) => name))));
  if (fields === "") return null;
  const later = `${countText(views.length)} ${plural(protocol.words.view)} later`;
  const what = {
    same: `the same values of ${fields}`,
    shifted: `the same pattern of ${fields}, only ${later}`,
    swapped: `the same pattern of ${fields}, only ${later} and with the batches swapped`,
    renamed: `the same pattern of ${fields}, only ${later} and for other batches`,
    split: `different batches in ${fields}`,
  }[likeness];
  const alike = `${capital(names.view(next))} begins like ${names.view(next - views.length)}, with ${what}.`;
  return violation.witness?.kind === "none" ? `${alike} ${NO_LOOP}` : alike;
}
