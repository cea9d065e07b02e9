import { countWork } from "@bft/sim/work";
import type { RecordedReaction } from "./notes.ts";

/**
 * What a replica remembers at a tick of the recording.
 * @param reactions in the order of their ticks. A protocol that counts time has a hundred thousand of them.
 * @throws CutShort if a limit on work is reached
 */
export function memoryIn(
  reactions: readonly RecordedReaction[],
  replica: number,
  tick: number,
): RecordedReaction["remembered"] | undefined {
  // This costs nothing, but lets a deadline or a signal end the explanation of a long run.
  countWork("step of a replica", 0);
  let [low, high] = [0, reactions.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((reactions[middle] as RecordedReaction).tick <= tick) low = middle + 1;
    else high = middle;
  }
  while (low > 0 && reactions[low - 1]?.replica !== replica) low -= 1;
  return reactions[low - 1]?.remembered;
}
