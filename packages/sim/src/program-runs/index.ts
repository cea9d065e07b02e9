export {
  ask,
  at,
  clog,
  cut,
  cutClient,
  delay,
  HEAL_LINKS,
  healLink,
  kill,
  killAll,
  lag,
  lie,
  part,
  pause,
  restart,
  resume,
  type UntimedActions,
} from "../plan/actions.js";
export type { Plan, UntimedAction } from "../plan/plan.js";
export { liesOffered } from "../program/declaration.js";
export type { ExchangeListener, ProgramExchange, ProgramStart } from "../program/exchanges.js";
export {
  type BlockNames,
  blocksIn,
  type FieldGap,
  familyOf,
  INVENTED,
  isInvented,
  type LieDraft,
  TWICE,
} from "../program/invention.js";
export { isCueFor, Journal, type LieCue } from "../program/journal.js";
export { partsOf } from "../program/json.js";
export { ON_CUE, TWIN } from "../program/lie-effects.js";
export type { Line } from "../program/lines.js";
export { idIn, type Said } from "../program/lines.js";
export {
  breakdownOf,
  HangError,
  LimitError,
  LOG_ELSEWHERE,
  type Program,
  ProgramError,
  SlowStartError,
  shown,
  UnrunnableError,
} from "../program/program.js";
export type { ProgramRun } from "../program/run.js";
export type { Topic } from "../program/topic.js";
export { UNFIT } from "../program-lies/index.js";
export { FALSE_PROOFS } from "../program-lies/invented/chain.js";
export { fieldsChangedBy, fieldsShownBy } from "../program-lies/invented/field-names.js";
export { SUPPORT, UNSIGNED } from "../program-lies/invented/forger.js";
export { FILIBUSTER, RECYCLE, SAME_VOTE, type SpoilName } from "../program-lies/spoiled.js";
export { addSimProtocol } from "../protocols/registry.js";
export { drawPlan } from "../random-plans/draw.js";
export { programRunOf } from "../world/world.js";
export { type Conditions, judge, liesIn } from "./judge.js";
export { FIRST_LINE, isProgramProtocol, type ProgramProtocol, programProtocol, whyUnusable } from "./protocol.js";
export type { Habits } from "./rounds/habits.js";
export { recoveryMs } from "./rounds/plan.js";
export { lying, shortStory, type Trouble, worldOf } from "./worlds.js";
