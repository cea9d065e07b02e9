// An entry of its own, because these files load a part of the simulator's package, which `bft run` must not.
export { type Discarded, discardUnsynced } from "./discard.ts";
export { killAt, writePoints } from "./kill-at.ts";
export { layoutOf } from "./layout.ts";
export { APP_LIES } from "./lies/catalogue.ts";
export { countVariants } from "./lies/lie.ts";
export { whyNoAppLies, whyNoParts, whyNoRestart, whyNoTwins } from "./limits.ts";
export { filesBelow, requireOwnFolder } from "./own-folder.ts";
export { loadOwnLie } from "./own-lie.ts";
export { SPARING_REASONS } from "./power/fate.ts";
export { whyNoPowerFailure } from "./power-self-test.ts";
export { isTraced, slowDiskWords, whyNoSlowDisk } from "./slow-disk.ts";
export {
  beginTracking,
  diskOfNode,
  endTracking,
  hasTrackedWrites,
  isTracked,
  type TrackedDisk,
  trackingWords,
} from "./tracked-disk.ts";
export { wipeFolder } from "./wipe-folder.ts";
