import { missesFor } from "@bft/basics/pass/judge";
import type { Count, Observed } from "@bft/basics/pass/requirements";
import { isCustomModule, without } from "@bft/core";
import { serviceAnswersIn } from "../../run/service-answers.ts";
import { PROPERTIES } from "../parse/conditions.ts";
import type { Entry, Judgement, ScenarioStep } from "../scenario.ts";
import { unknownIn } from "./observations.ts";
import type { Situation } from "./situation.ts";

const NOTHING_HAPPENED = "no replica has executed a request, and no step has expected anything else; add a step such as submit";
const MORE_TRAFFIC = "submit a request, or wait, while the fault is in force";
const NO_CLIENT_LIE = "the lying client has never lied; let the first client submit more requests";
const PAST_THE_RELAYS =
  "no node has sent anything to a relay meanwhile, so let the nodes dial only portTo(), or give them traffic";

/** A scenario that was played to its end. */
export interface PlayedScenario {
  readonly service: string;
  readonly steps: readonly ScenarioStep[];
  readonly entries: readonly Entry[];
  readonly judgement: Judgement;
}

export function observedIn(played: PlayedScenario, now: Situation): Observed<"scenario"> {
  const { judgement } = played;
  const { stage, faults } = now;
  // A violation is a verdict, whatever other checks lack.
  const open = judgement.violations.length > 0 ? [] : unknownIn(judgement);
  const counts = faults.counts((step) => `step ${step}`, stage.hasNodes ? PAST_THE_RELAYS : MORE_TRAFFIC);
  const ofClient = judgement.clientLies === undefined ? [] : [{ seen: judgement.clientLies, why: NO_CLIENT_LIE }];
  return {
    subject: "scenario",
    counts: {
      verdicts: missesFor(open.map(({ checker, why }) => `${checker}: ${why}`)),
      runs: [{ seen: Number(hasTestedAnything(played)), why: NOTHING_HAPPENED }],
      relays: missesFor([faults.bypass]),
      ...counts,
      lie: [...counts.lie, ...ofClient],
      load: stage.loadCounts?.() ?? [],
      service: serviceCounts(played, now),
    },
  };
}

/** All properties hold in a cluster that has done nothing. The checks of nodes have no verdict without blocks. */
function hasTestedAnything({ steps, entries, judgement }: PlayedScenario): boolean {
  if (judgement.nodes !== undefined || judgement.events.some(({ kind }) => kind === "executed")) return true;
  const held = steps.filter(({ number }) => entries.some(({ step, verdict }) => step === number && verdict === "held"));
  return held.some((step) => step.kind !== "expect" || without<string>(Object.keys(step.expectations), ...PROPERTIES).length > 0);
}

/** A built-in service needs a success only if it was asked. A load counts its own requests. */
function serviceCounts({ service, steps }: PlayedScenario, { requests, stage }: Situation): readonly Count[] {
  if (steps.some(({ kind }) => kind === "load")) return [];
  const answers = serviceAnswersIn(requests.map(({ operations, answer }) => ({ operations, results: answer?.results ?? null })));
  if (!isCustomModule(service) && answers.length === 0) return [];
  const [first] = answers;
  const cause = first === undefined ? "none was answered" : `the first has failed with: ${first.error}`;
  const why = `no operation of ${stage.hasNodes ? "the application" : service} has succeeded; ${cause}`;
  return [{ seen: answers.filter(({ error }) => error === null).length, why }];
}
