export { addSimProtocol } from "../protocols/registry.js";
export { type Knowledge, knowledgeBehind, liesIn, smallestWorld } from "./explain.js";
export { type Judgement, judge, planOf } from "./judge.js";
export type { Line } from "./lines.js";
export { type Program, ProgramError, shown } from "./program.js";
export { FIRST_LINE, type ProgramProtocol, programProtocol, whyUnusable } from "./protocol.js";
export { STAGES } from "./stages/index.js";
export type { StageTest } from "./stages/script.js";
export { shortStory } from "./worlds.js";
