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
} from "../plan/actions.ts";
export type { Plan, UntimedAction } from "../plan/plan.ts";
export { liesOffered } from "../program/declaration.ts";
export type { ExchangeListener, ProgramExchange, ProgramStart } from "../program/exchanges.ts";
export {
  type BlockNames,
  blocksIn,
  type FieldGap,
  familyOf,
  INVENTED,
  isInvented,
  type LieDraft,
  TWICE,
} from "../program/invention.ts";
export { isCueFor, Journal, type LieCue } from "../program/journal.ts";
export { partsOf } from "../program/json.ts";
export { ON_CUE, TWIN } from "../program/lie-effects.ts";
export type { Line } from "../program/lines.ts";
export { idIn, type Said } from "../program/lines.ts";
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
} from "../program/program.ts";
export type { ProgramRun } from "../program/run.ts";
export type { Topic } from "../program/topic.ts";
export { UNFIT } from "../program-lies/index.ts";
export { FALSE_PROOFS } from "../program-lies/invented/chain.ts";
export { fieldsChangedBy, fieldsShownBy } from "../program-lies/invented/field-names.ts";
export { SUPPORT, UNSIGNED } from "../program-lies/invented/forger.ts";
export { FILIBUSTER, RECYCLE, SAME_VOTE, type SpoilName } from "../program-lies/spoiled.ts";
export { addSimProtocol } from "../protocols/registry.ts";
export { drawPlan } from "../random-plans/draw.ts";
export { programRunOf } from "../world/world.ts";
export { type Conditions, judge, liesIn } from "./judge.ts";
export { FIRST_LINE, isProgramProtocol, type ProgramProtocol, programProtocol, whyUnusable } from "./protocol.ts";
export type { Habits } from "./rounds/habits.ts";
export { recoveryMs } from "./rounds/plan.ts";
export { lying, shortStory, type Trouble, worldOf } from "./worlds.ts";
