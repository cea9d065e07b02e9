export { type ParsedScenario, parseScenario } from "./parse/scenario.js";
export type { Problem } from "./parse/yaml-file.js";
export { operationsText, resultText } from "./play/words.js";
export { type Outcome, runScenario } from "./runner.js";
export type { Answer, Divergence, Entry, Judgement, Scenario, Stage, Step } from "./scenario.js";
export { SimStage, type SimStageOptions } from "./sim-stage.js";
