export { finished, type Pausable } from "./base/pausable.js";
export { countWork } from "./base/work.js";
export { ask, at, cutClient, HEAL_LINKS, kill, lie, powerCut, restart } from "./plan/actions.js";
export { planOfAttack } from "./plan/classic.js";
export { EVERY_TYPE } from "./plan/holds.js";
export { type Move, type Occasion, RISING, type Rising, risingText } from "./plan/moves.js";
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
  type UntimedAction,
  withoutDeadline,
} from "./plan/plan.js";
export { addService, examplesOf, serviceOf } from "./plan/service.js";
export { areLiarsToTry, sampleLiars, sampleWithin, unevenStakes } from "./plan/stakes.js";
export { HASH, NAME, type Wording } from "./plan/wording.js";
export { simProtocolNamed } from "./protocols/registry.js";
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
  type SimulationPause,
  type SimulationReport,
  type SimulationStats,
  simulate,
  simulating,
  whyDifferent,
} from "./run/simulate.js";
export { HORIZON_MS, viewsMaxOf } from "./run/stalls/limits.js";
export { simulateVariation } from "./run/variations.js";
export { hasRandomNetwork, scriptedPlans } from "./shrink/scripted.js";
export { PROBES, shrinkSteps } from "./shrink/shrink.js";
export { type Attack, type AttackOptions, attackOf, type Culprit, culpritsOf } from "./slowdown/attack.js";
export { measureSlowdown, type Slowdown, WAIT_MIN_MS } from "./slowdown/measure.js";
export { accountFor } from "./story/account.js";
export { certificatesIn } from "./story/certificates.js";
export { type Crash, crashIn, crashSymptom, withoutDetails } from "./story/crash.js";
export type { Evaluation, RuleCall, Shortage } from "./story/evaluations.js";
export { Reader, type Saying } from "./story/reading.js";
export { keyOf, Recording } from "./story/record.js";
export { rowsOf } from "./story/rows.js";
export { DOES_NOT_REPEAT, possibleNeeds, type Signature, signatureOf, symptomOf, withBriefLimit } from "./story/signature.js";
export type * from "./story/story.js";
export { STORY_SIZE, storyFrom, storyOf } from "./story/tell.js";
export type { Tracer } from "./story/trace.js";
export { withoutUsualDeadline } from "./transcript/deadlines.js";
export { formatterFor } from "./transcript/event.js";
export { changeablePlan, keptTranscript } from "./transcript/keep.js";
export { NO_COURSE, uncheckedIn } from "./transcript/misfit.js";
export { replayOf } from "./transcript/replay.js";
export { differenceFrom, parseTranscript, type Transcript, tracedRun, writeTranscript } from "./transcript/transcript.js";
export type { Step } from "./world/environment.js";
export { type Crossing, isGated } from "./world/gates.js";
export { kindOf } from "./world/limits.js";
export { recover } from "./world/recovery.js";
export { Scheduler } from "./world/scheduler.js";
export { batchText } from "./world/script/names.js";
export { settingsOf } from "./world/sim-replica.js";
export { type Flight, World } from "./world/world.js";
