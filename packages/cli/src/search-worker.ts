import { findFilesWith } from "@bft/testing/base/bundled";
import { serveThread } from "@bft/testing/runner/threads";
import { startInWorker } from "@bft/testing/simulated/searches";
import { bundled } from "./command-line/bundled.ts";

/** A worker thread of `bft test` or `bft sim explore`. */
findFilesWith(bundled);
await serveThread(startInWorker);
