export { type Coverage, coverageSentences, gapsOf, sampleSentences } from "./coverage.js";
export type { ClassicCrash, ClassicFinding } from "./finding.js";
export { type Lookalike, lookalikeOf } from "./lookalike.js";
export { type ClassicOptions, type ClassicResult, ClassicSearch, searchClassic, USUAL_PHASES } from "./search.js";
