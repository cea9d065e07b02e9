/** Returns a number below `count`. */
export type Choose = (count: number) => number;

/** Runs `act` once for each way to make its choices. Which choices it asks for can depend on its earlier ones. */
export function* everyWay<Result>(act: (choose: Choose) => Result): Generator<Result> {
  const path: { taken: number; count: number }[] = [];
  for (;;) {
    let depth = 0;
    yield act((count) => {
      if (depth === path.length) path.push({ taken: 0, count });
      return path[depth++]?.taken ?? 0;
    });
    path.length = path.findLastIndex(({ taken, count }) => taken + 1 < count) + 1;
    const last = path.at(-1);
    if (last === undefined) return;
    last.taken += 1;
  }
}

export function chosen<Item>(items: readonly Item[], choose: Choose): Item {
  return items[choose(items.length)] as Item;
}

/** Each way to take one item from each list. */
export function* product<Item>(lists: readonly (readonly Item[])[]): Generator<readonly Item[]> {
  if (lists.some(({ length }) => length === 0)) return;
  const digits = lists.map((list) => ({ list, at: 0 }));
  const lastFirst = digits.toReversed();
  do yield digits.map(({ list, at }) => list[at] as Item);
  while (countOn(lastFirst));
}

/** Adds one, with carries. False if all digits are back at 0. */
function countOn(digits: readonly { readonly list: readonly unknown[]; at: number }[]): boolean {
  for (const digit of digits) {
    digit.at = (digit.at + 1) % digit.list.length;
    if (digit.at > 0) return true;
  }
  return false;
}

/** Each way to take `size` of the items. */
export function groupsOf<Item>(items: readonly Item[], size: number): readonly (readonly Item[])[] {
  if (size === 0) return [[]];
  if (size > items.length) return [];
  return items.flatMap((item, index) => groupsOf(items.slice(index + 1), size - 1).map((rest) => [item, ...rest]));
}
