export { finished, type Pausable } from "./base/pausable.js";
export { timeText } from "./base/time-text.js";
export { valueText } from "./base/value-text.js";
export { countWork, throwIfCut, unlessCut } from "./base/work.js";
export { ask, at, cut, cutClient, HEAL_LINKS, kill, lie, powerCut, restart } from "./plan/actions.js";
export { shortLimitMs, withBriefLimit, withBriefProgramLimit, withShortLimit } from "./plan/brief-limit.js";
export { planOfAttack } from "./plan/classic.js";
export { EVERY_TYPE, type Place } from "./plan/holds.js";
export { type Move, type Occasion, RISING, type Rising, risingText, type TimedLie, turnAt } from "./plan/moves.js";
export { oneWayReplicas, oneWayTexts } from "./plan/one-way.js";
export * from "./plan/option-list.js";
export {
  type Action,
  type Gated,
  type Ids,
  isSteered,
  lyingReplicas,
  MOMENTS,
  outlastsFaults,
  PARTS,
  type Plan,
  quietPlan,
  type Telling,
  type UntimedAction,
  withoutDeadline,
} from "./plan/plan.js";
export { addService, examplesOf, serviceOf } from "./plan/service.js";
export { areLiarsToTry, sampleLiars, sampleWithin, unevenStakes } from "./plan/stakes.js";
export { HASH, NAME, type Wording } from "./plan/wording.js";
export { type BlockNames, blocksIn, escaped, familyOf, type InventedMessage } from "./program/invention.js";
export { isCueFor, type LieCue } from "./program/journal.js";
export { ON_CUE } from "./program/lie-effects.js";
export type { Said } from "./program/lines.js";
export { phrasesOfLie, wrappingText } from "./program-lies/invented/wording.js";
export { isStallOfProgram, simProtocolNamed } from "./protocols/registry.js";
export type { SimProtocol } from "./protocols/sim-protocol.js";
export { drawPlan, twinsPlan, twinsScenarios } from "./random-plans/draw.js";
export { canMix } from "./random-plans/mixed.js";
export * from "./random-plans/options.js";
export { HEALED_WITHIN_MS } from "./random-plans/random-plan.js";
export { Steering } from "./random-plans/steering.js";
export { factsOf } from "./run/facts.js";
export { viewIn } from "./run/fruitless-views.js";
export { type Invariant, invariantsOf } from "./run/invariants.js";
export {
  reasonIn,
  requireCheckersOf,
  type SimulationPause,
  type SimulationReport,
  type SimulationStats,
  simulate,
  simulating,
  type Watcher,
  whyDifferent,
} from "./run/simulate.js";
export { HORIZON_MS, limitsOf, viewsMaxOf } from "./run/stalls/limits.js";
export { situationOf } from "./run/stalls/loop.js";
export { ONLY_REPEATS, shortTimeoutText } from "./run/stalls/witness.js";
export { endingSoonAfter, simulateVariation } from "./run/variations.js";
export { isWithinFaults, smallerClustersOf } from "./shrink/passes.js";
export { hasRandomNetwork, scriptedPlans } from "./shrink/scripted.js";
export { PROBES, type ShrinkStep, shrinkSteps, withLimitOf } from "./shrink/shrink.js";
export { type Attack, type AttackOptions, attackOf, type Culprit, culpritsOf } from "./slowdown/attack.js";
export { measureSlowdown, type Slowdown, WAIT_MIN_MS } from "./slowdown/measure.js";
export { writeUntimedAction } from "./transcript/actions.js";
export { withoutUsualDeadline } from "./transcript/deadlines.js";
export { formatterFor } from "./transcript/event.js";
export { changeablePlan, inWords, keptTranscript } from "./transcript/keep.js";
export { NO_COURSE, uncheckedIn } from "./transcript/misfit.js";
export { writeMoves } from "./transcript/moves.js";
export { replayOf } from "./transcript/replay.js";
export { clipped, Unreadable } from "./transcript/text.js";
export { differenceFrom, parseTranscript, type Transcript, tracedRun, writeTranscript } from "./transcript/transcript.js";
export { readWording, WORDING, writeWording } from "./transcript/wording.js";
export type { Step } from "./world/environment.js";
export { type Crossing, isGated } from "./world/gates.js";
export { kindOf } from "./world/limits.js";
export { recover } from "./world/recovery.js";
export { type RunningTimer, Scheduler } from "./world/scheduler.js";
export { type Content, contentOf, type Fields, hash, isRecord, Votes } from "./world/script/content.js";
export { batchText, leavesIn } from "./world/script/names.js";
export { Overheard } from "./world/script/overheard.js";
export { settingsOf } from "./world/sim-replica.js";
export { type Flight, World } from "./world/world.js";
