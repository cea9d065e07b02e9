/** `index` counts from 1. */
export type Shard = Readonly<{ index: number; of: number }>;

export const SHARDS_MAX = 100_000;

/** Deals out the items in turn, so that each shard gets some of the slow items. */
export function shardOf<T>(items: readonly T[], shard: Shard | null): readonly T[] {
  return shard === null ? items : items.filter((_, place) => place % shard.of === shard.index - 1);
}
