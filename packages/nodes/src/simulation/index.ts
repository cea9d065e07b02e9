export { encodeMessage } from "../abci/protobuf.js";
export { callText } from "../engine/call-text.js";
export type { HeightResult, SimulatedChain } from "../engine/chain.js";
export { APP_CHECKS, type AppCheck, Breach, ChainEnd } from "../engine/checks.js";
export { type Diagnosis, diagnose, HASH_CAUSES } from "../engine/diagnosis.js";
export { bytesOfOperation } from "../engine/disturbances.js";
export { readGenesis } from "../engine/genesis.js";
export type { LieAttempt } from "../engine/liar.js";
export type { LoggedEffect } from "../engine/node.js";
export {
  type ChainConditions,
  CONSENSUS_CALLS,
  conditionsSchema,
  type HeightStep,
  heightStepSchema,
  KILL_MICROS_MAX,
  type LieWish,
} from "../engine/steps.js";
export { readUsersGenesis } from "../genesis-file.js";
export { excerptOf } from "../lies/difference.js";
export { type AppLie, partOf } from "../lies/lie.js";
export { type ChainOrigin, whyNoSimulation } from "./homes.js";
export { RPC_METHODS } from "./rpc.js";
export { Testbed } from "./testbed.js";
