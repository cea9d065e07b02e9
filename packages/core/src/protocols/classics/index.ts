import { mapFields } from "../../base/collections.ts";
import { checkedClassic } from "../../runtime/classic/check.ts";
import type { Classic } from "../../runtime/classic/interface.ts";
import benOr from "./ben-or.ts";
import bracha from "./bracha.ts";
import dolevStrong from "./dolev-strong.ts";
import oralMessages from "./oral-messages.ts";
import phaseKing from "./phase-king.ts";

export {
  checkedClassic,
  hasInput,
  isClassic,
  kindAwaited,
  MAX_ROUNDS,
  replicasFor,
  roundsOf,
  timingOf,
} from "../../runtime/classic/check.ts";
export * from "../../runtime/classic/inspectable.ts";
export type * from "../../runtime/classic/interface.ts";
export * from "../../runtime/classic/interpreter.ts";
export * from "../../runtime/classic/judge.ts";
export { inPackets } from "../../runtime/classic/machine/instance.ts";
export { DEFAULT_ROUND_MS, INSTANCES_KEPT } from "../../runtime/classic/machine/machine.ts";
export { ValueProofs } from "../../runtime/classic/machine/proofs.ts";
export { noLogText } from "../../runtime/classic/machine/protocol.ts";
export {
  type Begin,
  CLASSIC_REPLICAS_MAX,
  classicCodec,
  type Packet,
  type ValueProof,
  type WireMessage,
} from "../../runtime/classic/machine/wire.ts";
export { copyOf } from "../../runtime/classic/memory.ts";
export * from "../../runtime/classic/messages.ts";
export { ClassicMisuse, isMisuse } from "../../runtime/classic/misuse.ts";
export * from "../../runtime/classic/play.ts";
export * from "../../runtime/classic/run.ts";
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
} from "../../runtime/classic/signatures.ts";
export { type ClassicState, type Coin, MAX_TOLD, type Seat } from "../../runtime/classic/step.ts";

const MODULES = { "oral-messages": oralMessages, "phase-king": phaseKing, "dolev-strong": dolevStrong, bracha, "ben-or": benOr };

/** The name of a built-in classic. */
export type ClassicName = keyof typeof MODULES;

export const CLASSICS = mapFields<unknown, Classic>(MODULES, checkedClassic) as Readonly<Record<ClassicName, Classic>>;
export const CLASSIC_NAMES: readonly string[] = Object.keys(MODULES);
