export { sha256 } from "#sha256";
export { asReceived, type MacRule, signAs, simPorts } from "./base/keys.ts";
export {
  CLIENT_BEHAVIOURS,
  CLIENT_DELAYS,
  CLIENT_EXCESSES,
  type ClientBehaviour,
  createClientBehaviour,
  NO_OPS,
  THIEF,
} from "./clients.ts";
export { commonLies } from "./common.ts";
export { lieOf, readLiesWith } from "./custom-lie.ts";
export { EXCESS, EXCESS_NAMES } from "./excess.ts";
export { falseCopy } from "./false-copy.ts";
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
} from "./lie.ts";
export { Inventor } from "./one-file/inventor.ts";
export { LINK_LIES } from "./one-file/links.ts";
export { addLies, behaviourOf, behavioursOf, liesFor, simulatedLiar } from "./protocols/registry.ts";
export { secondReplica, twin } from "./twin.ts";
