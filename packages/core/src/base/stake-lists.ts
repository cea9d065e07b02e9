import { sum } from "./collections.ts";

// Which lists of stakes a cluster can have, and how people write them.

/** Three times the total is still an exact number, so rules such as `3 * votes > 2 * total` never round. */
const TOTAL_MAX = 3e15;
const HOLDERS = { min: 4, max: 31 };
const WHOLE_NUMBERS = "stakes must be whole numbers from 1 up, one for each replica, such as 4,3,2,1";

/** Such as 958,943, or 9,58,943 in India. */
const WITH_THOUSANDS = /^\d{1,3}(,\d{2,3})*,\d{3}$/;
/** 100 digits are more than any chain has. */
const STAKE = /^\d(_?\d){0,99}$/;

/** Null if a cluster can have these stakes. */
export function whyNotStakes(stakes: readonly number[]): string | null {
  if (!stakes.every((stake) => Number.isInteger(stake) && stake >= 1)) return WHOLE_NUMBERS;
  if (stakes.length < HOLDERS.min || stakes.length > HOLDERS.max)
    return `a cluster needs ${HOLDERS.min} to ${HOLDERS.max} stakes, one for each replica, not ${stakes.length}`;
  let digits = 0;
  while (sum(stakes, (stake) => Math.ceil(stake / 10 ** digits)) > TOTAL_MAX) digits++;
  if (digits === 0) return null;
  return `sums are exact only if the stakes add up to at most ${TOTAL_MAX}; divide each by 1${"0".repeat(digits)}, and round up`;
}

/** Reads `4,3,2,1`, `[4_000, 3_000, 20, 1]` or a column of numbers. Returns a sentence if it is wrong. */
export function readStakes(text: string): readonly number[] | string {
  const list = text.trim().replace(/^\[(.*)\]$/s, (_, inner: string) => inner.trim());
  const ambiguity = whyAmbiguous(list);
  if (ambiguity !== null) return ambiguity;
  // A list has only one kind of separator, because a second kind could stand between thousands.
  const separator = [",", ";", "\n", "\t"].find((each) => list.includes(each)) ?? / +/;
  const words = list.split(separator).map((word) => word.trim());
  if (words.some((word) => /^0\d\d$|\d[\s.'’]\d{3}/.test(word))) return `${WHOLE_NUMBERS}; write a thousand as 1000 or 1_000`;
  const stakes = words.map((word) => (STAKE.test(word) ? Number(word.replaceAll("_", "")) : Number.NaN));
  return whyNotStakes(stakes) ?? stakes;
}

/** In `958,943, 873,694`, a comma without a space can end a stake, or stand within one. In `4, 3,2,1`, it can't. */
function whyAmbiguous(list: string): string | null {
  const items = list.split(/,?[\s;][\s;,]*/).filter((item) => item !== "");
  if (items.length < 2 || !items.every((item) => /^[\d,]+$/.test(item))) return null;
  const allHaveCommas = items.length >= HOLDERS.min && items.every((item) => item.includes(","));
  if (!allHaveCommas && !items.some((item) => WITH_THOUSANDS.test(item))) return null;
  const few = items.map((item) => item.replaceAll(",", ""));
  const many = items.flatMap((item) => item.split(","));
  return `this can mean ${readingText(few)} or ${readingText(many)}; write the list in one of these two ways`;
}

function readingText(stakes: readonly string[]): string {
  return `${stakes.length} stakes (${stakes.join().replace(/(?<=^.{400}).+/, "…")})`;
}
