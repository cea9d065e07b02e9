export { type Coverage, coverageSentences, gapsOf, sampleSentences } from "./coverage.ts";
export type { ClassicCrash, ClassicFinding } from "./finding.ts";
export { type Lookalike, lookalikeOf } from "./lookalike.ts";
export { type ClassicOptions, type ClassicResult, ClassicSearch, searchClassic, USUAL_PHASES } from "./search.ts";
