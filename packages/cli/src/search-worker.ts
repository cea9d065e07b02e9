import { type ExploreOrder, startExploring } from "@bft/testing/explore/first-harm";
import { serveThread } from "@bft/testing/runner/threads";
import { type HuntOrder, startHunt } from "@bft/testing/simulated/searches";

/** A worker thread of `bft test` or `bft sim explore`. */
await serveThread((order: HuntOrder | ExploreOrder, thread) =>
  order.kind === "test" ? startHunt(order, thread) : startExploring(order, thread),
);
