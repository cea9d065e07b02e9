export { type Choice, firstFailure, type Grading, NOT_LIED_TO, type TestResult, testOf, UNTESTED, ungraded } from "./grade.js";
export { bytesIn } from "./notes.js";
export { budgetOf, Programs, REPEATABLE } from "./programs.js";
export { STAGES } from "./stages/index.js";
export { planOf, type StageTest } from "./stages/script.js";
export { STARTERS } from "./starters.js";
