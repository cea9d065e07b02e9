export { sha256 } from "#sha256";
export { asReceived, type MacRule, signAs, simPorts } from "./base/keys.js";
export {
  CLIENT_BEHAVIOURS,
  CLIENT_DELAYS,
  CLIENT_EXCESSES,
  type ClientBehaviour,
  createClientBehaviour,
  NO_OPS,
  THIEF,
} from "./clients.js";
export { commonLies } from "./common.js";
export { lieOf, readLiesWith } from "./custom-lie.js";
export { EXCESS, EXCESS_NAMES } from "./excess.js";
export { falseCopy } from "./false-copy.js";
export {
  type Behaviour,
  type BehaviourInfo,
  type Effects,
  inGroup,
  isFrom,
  Liar,
  type LiarContext,
  type Lie,
  replicaIds,
  withoutMessages,
} from "./lie.js";
export { Inventor } from "./one-file/inventor.js";
export { LINK_LIES } from "./one-file/links.js";
export { addLies, behaviourOf, behavioursOf, liesFor, simulatedLiar } from "./protocols/registry.js";
export { secondReplica, twin } from "./twin.js";
