import { mapFields } from "../../base/collections.js";
import { checkedClassic } from "../../runtime/classic/check.js";
import type { Classic } from "../../runtime/classic/interface.js";
import benOr from "./ben-or.js";
import bracha from "./bracha.js";
import dolevStrong from "./dolev-strong.js";
import oralMessages from "./oral-messages.js";
import phaseKing from "./phase-king.js";

export {
  checkedClassic,
  hasInput,
  isClassic,
  kindAwaited,
  MAX_ROUNDS,
  replicasFor,
  roundsOf,
  timingOf,
} from "../../runtime/classic/check.js";
export * from "../../runtime/classic/inspectable.js";
export type * from "../../runtime/classic/interface.js";
export * from "../../runtime/classic/interpreter.js";
export * from "../../runtime/classic/judge.js";
export { inPackets } from "../../runtime/classic/machine/instance.js";
export { DEFAULT_ROUND_MS, INSTANCES_KEPT } from "../../runtime/classic/machine/machine.js";
export { ValueProofs } from "../../runtime/classic/machine/proofs.js";
export { noLogText } from "../../runtime/classic/machine/protocol.js";
export {
  type Begin,
  CLASSIC_REPLICAS_MAX,
  classicCodec,
  type Packet,
  type ValueProof,
  type WireMessage,
} from "../../runtime/classic/machine/wire.js";
export { copyOf } from "../../runtime/classic/memory.js";
export * from "../../runtime/classic/messages.js";
export { ClassicMisuse, isMisuse } from "../../runtime/classic/misuse.js";
export * from "../../runtime/classic/play.js";
export * from "../../runtime/classic/run.js";
export {
  distinctSignatures,
  hasScopes,
  hasSignatures,
  holdsSignatures,
  includesSignature,
  scopePartsOf,
  scopeText,
  signaturesIn,
  statementIn,
} from "../../runtime/classic/signatures.js";
export { type ClassicState, type Coin, MAX_TOLD, type Seat } from "../../runtime/classic/step.js";

const MODULES = { "oral-messages": oralMessages, "phase-king": phaseKing, "dolev-strong": dolevStrong, bracha, "ben-or": benOr };

/** The name of a built-in classic. */
export type ClassicName = keyof typeof MODULES;

export const CLASSICS = mapFields<unknown, Classic>(MODULES, checkedClassic) as Readonly<Record<ClassicName, Classic>>;
export const CLASSIC_NAMES: readonly string[] = Object.keys(MODULES);
