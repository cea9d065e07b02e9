export { Random } from "../base/random.js";
export type { EventOf } from "../checkers/checker.js";
export { UNFIT } from "../lies/program/index.js";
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
export { TWIN } from "../program/lie-effects.js";
export type { Line } from "../program/lines.js";
export { AT_LIMIT, HangError, LOG_ELSEWHERE, type Program, ProgramError, shown, UnrunnableError } from "../program/program.js";
export { addSimProtocol } from "../protocols/registry.js";
export { drawPlan } from "../random-plans/draw.js";
export { type Conditions, judge, liesIn } from "./judge.js";
export { FIRST_LINE, type ProgramProtocol, programProtocol, whyUnusable } from "./protocol.js";
export { lying, shortStory, type Trouble, worldOf } from "./worlds.js";
