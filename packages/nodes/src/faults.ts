// An entry of its own, because these files load a part of the simulator's package, which `bft run` must not.
export { type Discarded, discardUnsynced } from "./discard.js";
export { killAt, writePoints } from "./kill-at.js";
export { layoutOf } from "./layout.js";
export { APP_LIES } from "./lies/catalogue.js";
export { countVariants } from "./lies/lie.js";
export { whyNoAppLies, whyNoParts, whyNoRestart, whyNoTwins } from "./limits.js";
export { filesBelow, requireOwnFolder } from "./own-folder.js";
export { loadOwnLie } from "./own-lie.js";
export { SPARING_REASONS } from "./power/fate.js";
export { whyNoPowerFailure } from "./power-self-test.js";
export { isTraced, slowDiskWords, whyNoSlowDisk } from "./slow-disk.js";
export {
  beginTracking,
  diskOfNode,
  endTracking,
  hasTrackedWrites,
  isTracked,
  type TrackedDisk,
  trackingWords,
} from "./tracked-disk.js";
export { wipeFolder } from "./wipe-folder.js";
