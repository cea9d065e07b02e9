export { type Choice, firstFailure, type Grading, NOT_LIED_TO, type TestResult, testOf, UNTESTED, ungraded } from "./grade.ts";
export { doesNothing, LEFT_OUT, STAGES_PLAYED } from "./idle.ts";
export { bytesIn } from "./notes.ts";
export { budgetOf, Programs, REPEATABLE } from "./programs.ts";
export { STAGES } from "./stages/index.ts";
export { planOf, type StageTest } from "./stages/script.ts";
export { STARTERS } from "./starters.ts";
