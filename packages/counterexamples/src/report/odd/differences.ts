import { listed } from "@bft/core";
import type { Trait, Traits } from "./traits.ts";

// A check that is missing has no line, but the message that it lets through is unlike those of correct replicas.
// This guesses what all of those have in common, in the way of Daikon (Ernst et al., 2001).

/** A rule that all `samples` of correct replicas keep, and that a lie breaks. */
export interface BrokenHabit {
  /** Such as `tc.round is 1, and round is 6`. */
  readonly actual: string;
  /** Such as `tc.round = round - 1`. */
  readonly usual: string;
  /** The trait that is wrong. */
  readonly trait: string;
  readonly samples: number;
  /** The higher, the more likely the rule is a coincidence. */
  readonly doubt: number;
  /** True for a rule such as `a = b - 1`. Short runs often keep it where the protocol only asks for `a < b`. */
  readonly isDistance?: boolean;
}

const SAMPLES_MIN = 2;
const SAMPLES_FIRM = 5;
const DOUBTS = { equality: 0, bound: 1, presence: 3, oneCase: 2, nested: 0.5 };

export function isDoubtful({ doubt }: BrokenHabit): boolean {
  return doubt >= DOUBTS.oneCase;
}

/** Only a lie that breaks such a rule is marked as a cause. */
export function isFirm(difference: BrokenHabit): boolean {
  return !isDoubtful(difference) && !difference.isDistance && difference.samples >= SAMPLES_FIRM;
}

type Show = (value: Trait["value"]) => string;
type Named = readonly [name: string, trait: Trait];

/** The most telling ones first. @param usual the messages of the lie's kind from correct replicas */
export function differencesOf(lie: Traits, usual: readonly Traits[], show: Show): readonly BrokenHabit[] {
  const alike = usual.filter(({ empty }) => lie.empty.every((field) => empty.includes(field)));
  const inThisCase = (lie.empty.length === 0 ? [] : [...among(lie, alike, show), ...lateViews(lie, alike)]).map((each) => ({
    ...each,
    usual: `${each.usual} if they have no ${listed(lie.empty)}`,
    actual: `it has no ${listed(lie.empty)}, ${each.actual}`,
    doubt: each.doubt + DOUBTS.oneCase,
  }));
  const all = [...among(lie, usual, show), ...inThisCase, ...missingIn(lie, usual, show)].sort((a, b) => a.doubt - b.doubt);
  return all.filter((one, index) => all.findIndex(({ trait }) => trait === one.trait) === index);
}

const depthOf = (name: string) => name.split(".").length - 1;

/** A part is compared with what contains it, and with lists. Two separate claims often agree only by chance. */
function areRelated(inner: string, outer: string): boolean {
  return inner.startsWith(outer.slice(0, outer.lastIndexOf(".") + 1)) || `${inner}${outer}`.includes("[");
}

function among({ traits }: Traits, usual: readonly Traits[], show: Show): readonly BrokenHabit[] {
  const all = [...traits].sort(([a], [b]) => depthOf(a) - depthOf(b));
  return all.flatMap((one, index) => {
    const [, { sort }] = one;
    if (sort === "support" || sort === "excess") return ofCount(one, usual);
    return all
      .slice(0, index)
      .flatMap((other) => (other[1].sort === sort && areRelated(one[0], other[0]) ? ofPair(one, other, usual, show) : []));
  });
}

function valuesOf(name: string, usual: readonly Traits[]): readonly number[] {
  return usual.flatMap(({ traits }) => traits.get(name) ?? []).map(({ value }) => Number(value));
}

function ofCount([trait, { sort, value }]: Named, usual: readonly Traits[]): readonly BrokenHabit[] {
  const values = valuesOf(trait, usual);
  const limit = sort === "support" ? Math.min(...values) : Math.max(...values);
  const isOdd = sort === "support" ? Number(value) < limit : Number(value) > limit;
  if (!isOdd || values.length < SAMPLES_MIN) return [];
  const rule = `${sort === "support" ? "at least" : "at most"} ${limit}`;
  return [{ trait, actual: `${trait} is ${value}`, usual: rule, samples: values.length, doubt: DOUBTS.equality }];
}

function ofPair([trait, one]: Named, [name, other]: Named, usual: readonly Traits[], show: Show): readonly BrokenHabit[] {
  const isOrdered = one.sort === "view" || one.sort === "seq";
  const gapOf = (a: Trait, b: Trait) => (isOrdered ? Number(a.value) - Number(b.value) : Number(a.value !== b.value));
  const gaps = usual.flatMap(({ traits }) => {
    const [a, b] = [traits.get(trait), traits.get(name)];
    return a && b ? gapOf(a, b) : [];
  });
  const [gap, least, most] = [gapOf(one, other), Math.min(...gaps), Math.max(...gaps)];
  const found = (rule: string, doubt: number, isDistance = false) => [
    {
      trait,
      isDistance,
      actual: `${trait} is ${show(one.value)}, and ${name} is ${show(other.value)}`,
      usual: `${trait} ${rule}`,
      samples: gaps.length,
      doubt: doubt + DOUBTS.nested * (depthOf(trait) + depthOf(name)),
    },
  ];
  if (gaps.length < SAMPLES_MIN || (gap >= least && gap <= most)) return [];
  if (least === 0 && most === 0) return found(`= ${name}`, DOUBTS.equality);
  if (!isOrdered) return [];
  if (least === most && Math.abs(least) === 1) return found(`= ${name} ${least < 0 ? "-" : "+"} 1`, DOUBTS.equality, true);
  if (Math.sign(gap) > Math.sign(most)) return found(`${most < 0 ? "<" : "≤"} ${name}`, DOUBTS.bound);
  return Math.sign(gap) < Math.sign(least) ? found(`${least > 0 ? ">" : "≥"} ${name}`, DOUBTS.bound) : [];
}

/** Only the first view needs no proof. */
function lateViews({ traits }: Traits, alike: readonly Traits[]): readonly BrokenHabit[] {
  const [trait, view] = [...traits].find(([name, { sort }]) => sort === "view" && depthOf(name) === 0) ?? [""];
  const values = valuesOf(trait, alike);
  const [first = 0] = values;
  if (values.length < SAMPLES_MIN || first > 1 || values.some((each) => each !== first) || Number(view?.value) <= first)
    return [];
  return [
    {
      trait,
      actual: `and ${trait} is ${view?.value}`,
      usual: `${trait} = ${first}`,
      samples: values.length,
      doubt: DOUBTS.bound,
    },
  ];
}

/** The empty fields that correct replicas fill whenever a certificate in their message has the same field. */
function missingIn({ empty, traits }: Traits, usual: readonly Traits[], show: Show): readonly BrokenHabit[] {
  return empty.flatMap((field) =>
    [...traits].flatMap(([name, { value }]) => {
      const having = name.split(".").includes(field) ? usual.filter((each) => each.traits.has(name)) : [];
      if (having.length < SAMPLES_MIN || having.some((each) => each.empty.includes(field))) return [];
      const actual = `it has no ${field}, although ${name} is ${show(value)}`;
      return { trait: field, actual, usual: `a ${field} in that case`, samples: having.length, doubt: DOUBTS.presence };
    }),
  );
}
