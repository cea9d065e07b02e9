export { parseScenario, type Scenario } from "./parse/scenario.ts";
export type { Problem } from "./parse/yaml-file.ts";
export { executedText, operationsText, resultText } from "./play/words.ts";
export { type Outcome, runScenario } from "./runner.ts";
export type { Answer, Divergence, Entry, Judgement, ScenarioStep, ShownRow, SimSettings, Stage } from "./scenario.ts";
export { withIds } from "./selector.ts";
export { SimStage } from "./sim-stage.ts";
