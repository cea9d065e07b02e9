export { gistOf, hasGist, isTooLate, placeInRound, requestKey } from "../messages/reading.js";
export * from "./account.js";
export { type Chain, chainOf, chainText } from "./chain.js";
export { DagPicture, type HeldDag, type LeaderVerdict } from "./dag.js";
export { type Falsehood, falsehoodOf, seenTruths } from "./falsehood.js";
export { type RequestFate, type Skip, skipOf, skipText, skipWords } from "./fate.js";
export { type Finding, findingsOf, liesShownBy } from "./findings.js";
export type * from "./grid.js";
export { hiddenLiesIn } from "./hidden-lies.js";
export { internalName, requestWords } from "./internal.js";
export { Ledger } from "./ledger.js";
export { deceivedIn, hasFetched, type Lie, liesIn, type Outcome, outcomeOf } from "./lies.js";
export { changeBefore, decidedByText, hasLearned, isNeedless, proofName, proofSize, shownRound } from "./proof.js";
export { type Race, raceText } from "./races.js";
export { neededIn, type Rules, rulesOf } from "./rules.js";
export { type AccountSentence, type AccountStep, awaitedChange, stepsOf } from "./steps.js";
export { changeName, type SummarySentence, summaryOf } from "./summary.js";
export {
  answerText,
  batchName,
  batchText,
  carriedText,
  countsProposal,
  divergenceText,
  EMPTY_NAME,
  operationsName,
  resultsText,
  skipName,
  subjectName,
  versionsText,
} from "./words.js";
