import { serve } from "@bft/testing/runner/threads";
import { type ExploreOrder, startExploring } from "./explore/first-harm.js";
import { type HuntOrder, startHunt } from "./test/hunt.js";

/** A worker thread of `bft test` or `bft sim explore`. */
await serve((order: HuntOrder | ExploreOrder, thread) =>
  order.kind === "test" ? startHunt(order, thread) : startExploring(order, thread),
);
