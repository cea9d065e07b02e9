import { misuse } from "@bft/basics/cli-error";
import { SHARDS_MAX, type Shard } from "@bft/testing/base/shard";
import { Flags } from "@oclif/core";

export const shardFlag = Flags.custom<Shard>({
  summary: "do only one share of the work, such as the third of forty",
  helpValue: "<3/40>",
  async parse(text) {
    const [, index, of] = /^(\d+)\/(\d+)$/.exec(text)?.map(Number) ?? [];
    if (index === undefined || of === undefined || index < 1 || index > of)
      throw misuse(`--shard must be a share such as 3/40, from 1/40 to 40/40, not "${text}"`);
    if (of > SHARDS_MAX) throw misuse(`--shard takes at most ${SHARDS_MAX} shares, not ${of}`);
    return { index, of };
  },
});

/** A shard of `bft sim run` gets consecutive seeds, because the search for bugs learns from earlier seeds. */
export function rangeOf({ from, seeds }: { readonly from: number; readonly seeds: number }, shard: Shard | null) {
  if (shard === null) return { from, seeds };
  const before = Math.floor((seeds * (shard.index - 1)) / shard.of);
  const through = Math.floor((seeds * shard.index) / shard.of);
  return { from: from + before, seeds: through - before };
}
