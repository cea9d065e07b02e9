import { type ExploreOrder, startExploring } from "@bft/testing/explore/first-harm";
import { serve } from "@bft/testing/runner/threads";
import { type HuntOrder, startHunt } from "@bft/testing/simulated/searches";

/** A worker thread of `bft test` or `bft sim explore`. */
await serve((order: HuntOrder | ExploreOrder, thread) =>
  order.kind === "test" ? startHunt(order, thread) : startExploring(order, thread),
);
