import { capital, type OperationResult, type Service, sum } from "@bft/core";
import { Budget, type Watch } from "./budget.ts";
import { factsOf, type ServiceFacts } from "./facts.ts";
import { callsIn, clipped, flawOf, type History, type HistoryOperation } from "./history.ts";
import { type Model, modelOf, type State } from "./model.ts";
import { smallestOffending, until } from "./offending.ts";
import { type Part, partsOf } from "./partition.ts";
import { type Found, type Furthest, search } from "./search.ts";

type Linearizable = Readonly<{ verdict: "linearizable"; steps: number }>;
/** `limit` is what the watch has said. It is null if the steps were used up. */
type Unknown = Readonly<{ verdict: "unknown"; part: string; steps: number; limit: string | null }>;

interface Violated {
  readonly verdict: "violated";
  readonly part: string;
  /**
   * A set of requests that violates linearizability. It is minimal, unless finding such a set takes too long.
   * Answers that came after the first wrong one are left out.
   */
  readonly offending: History;
  readonly explanation: string;
}

export type LinearizabilityVerdict = Linearizable | Violated | Unknown;

/** A verdict whose explanation has not been worked out yet. */
export type Decided = Linearizable | Readonly<{ verdict: "violated"; explain: () => Violated }> | Unknown;

/** How much a check can do before its verdict is "unknown". */
export interface CheckLimits {
  /** The steps of the search (budget.ts). The search for a minimal example gets at most as many again. */
  readonly budget: number;
  readonly watch?: Watch | undefined;
}

interface CheckOptions extends CheckLimits {
  readonly service: Service;
  readonly initial?: State;
}

/** How an explanation names a request, and its results. */
export interface Words {
  request(request: HistoryOperation): string;
  results(results: readonly OperationResult[]): string;
}

/** The system from which a history comes. */
interface Specification {
  readonly model: Model;
  readonly facts: ServiceFacts;
  readonly words: Words;
}

/** This many steps take from a few seconds to a minute. */
export const STEPS_MAX = 5_000_000;

/**
 * Checks whether a service that runs one request at a time could have given these answers (Herlihy & Wing '90).
 * Never throws.
 */
export function checkHistory(history: History, { service, initial = null, ...limits }: CheckOptions): LinearizabilityVerdict {
  const flaw = flawOf(history);
  if (flaw !== null) {
    const offending = history.slice(flaw.index, flaw.index + 1);
    const explanation = `No correct client can have seen operation ${flaw.index}, ${offending.map(operationNameOf).join()}. ${flaw.what}.`;
    return { verdict: "violated", part: "the history itself", offending, explanation };
  }
  const budget = new Budget(limits.budget, limits.watch);
  const words = { request: operationNameOf, results: resultsText };
  const specification = { model: modelOf(service, initial, budget), facts: factsOf(service, history, initial), words };
  const check = (requests: History, steps: number) => checkAgainst(requests, specification, budget, steps);
  if (!history.some(({ shared }) => shared)) return explained(check(history, budget.left));
  const calls = callsIn(history);
  const ofCalls = check(calls, Math.min(shortSearchOf(calls) + STEPS_AT_ONCE, budget.left / 2));
  if (ofCalls.verdict !== "unknown") return explained(ofCalls);
  // Replicas execute a shared request as a whole, and whole requests have far fewer orders.
  const ofRequests = check(history, budget.left / 2);
  return explained(ofRequests.verdict === "unknown" ? check(calls, budget.left) : ofRequests);
}

export function explained(decided: Decided): LinearizabilityVerdict {
  return decided.verdict === "violated" ? decided.explain() : decided;
}

/**
 * @param history must have no flaw
 * @param budget the one from which the model pays. The search takes at most `steps` of it
 */
export function checkAgainst(history: History, specification: Specification, budget: Budget, steps = budget.left): Decided {
  const { model, facts } = specification;
  const [end, total] = [budget.used + steps, budget.used + budget.left];
  const briefly = (requests: History) => budget.within(shortSearchOf(requests), () => search(model, requests, facts, budget));
  const thoroughly = (requests: History): Found => {
    const guess = budget.within(GUESS_SHARE * budget.left, () => search(model, requests, facts, budget, "guess"));
    return guess?.kind === "order" ? guess : search(model, requests, facts, budget);
  };
  let parts = partsOf(history, facts);
  // Each part gets its short search first, so that a hard part can't hide a plain violation in another.
  for (const decide of [briefly, thoroughly]) {
    const undecided: Part[] = [];
    for (const [i, part] of parts.entries()) {
      // Small parts come first, so large ones inherit their unused steps.
      const share = (end - budget.used) / (parts.length - i);
      const found = budget.within(share, () => decide(part.operations));
      if (found?.kind === "no-order") return { verdict: "violated", explain: () => violated(part, specification, budget, total) };
      if (found === null) undecided.push(part);
    }
    parts = undecided;
  }
  const [unknown] = parts;
  const used = Math.round(budget.used);
  if (unknown === undefined) return { verdict: "linearizable", steps: used };
  return { verdict: "unknown", part: unknown.name, steps: used, limit: budget.limit };
}

/** The budget of the first, short search. It is almost always enough. */
const STEPS_PER_OPERATION = 100;
/** This many steps take less than a second. */
const STEPS_AT_ONCE = 100_000;
const GUESS_SHARE = 0.1;

function shortSearchOf(history: History): number {
  return STEPS_PER_OPERATION * sum(history, ({ operations }) => operations.length);
}

function violated(part: Part, { model, facts, words }: Specification, budget: Budget, stepsMax: number): Violated {
  // The verdict is certain, so a better explanation is not worth a long wait.
  const steps = Math.min(stepsMax / 2, shortSearchOf(part.operations) + STEPS_AT_ONCE + budget.used);
  const attempt = <T>(work: () => T) => budget.within(budget.left / 2, work);
  budget.refill(steps);
  const fails = (history: History) => attempt(() => search(model, history, facts, budget))?.kind === "no-order";
  const offending = smallestOffending(part.operations, facts, budget, fails);
  budget.refill(steps);
  // The explanation shows the original values, so don't replace them with equivalent ones.
  const plain = { ...facts, alike: (history: History) => history };
  const found = attempt(() => search(model, offending, plain, budget, "explanation"));
  const furthest = found?.kind === "no-order" ? found.furthest : null;
  const right = furthest && attempt(() => rightAnswer(furthest));
  const where = part.name === "everything" ? "" : ` on ${part.name}`;
  const claim =
    offending.length === 1
      ? `This request${where} got an answer that would be wrong at any time.`
      : `No order of these ${offending.length} requests${where} explains all answers, if each request took effect between its submission and its answer.`;
  const explanation = furthest === null ? claim : `${claim} ${describe(furthest, right, words)}`;
  return { verdict: "violated", part: part.name, offending, explanation };

  function rightAnswer({ ordered, state, stuck }: Furthest): readonly OperationResult[] | null {
    if (ordered.length > 0) return model.run(model.replay?.(ordered) ?? state, stuck).results;
    // The minimal example has no earlier requests, so take them from the whole history.
    const before = until(part.operations, stuck.returned).filter((request) => request !== stuck);
    const rest = search(model, before, plain, budget);
    return rest.kind === "order" ? model.run(rest.state, stuck).results : null;
  }
}

const REQUESTS_SHOWN = 8;
const OPERATIONS_SHOWN = 4;

/** `right` is the correct answer to `stuck`, if known. */
function describe({ ordered, stuck }: Furthest, right: readonly OperationResult[] | null, words: Words): string {
  const got = `got ${words.results(stuck.results)}${right === null ? "" : ` instead of ${words.results(right)}`}.`;
  if (ordered.length === 0) return `${capital(words.request(stuck))} ${got}`;
  const shown = ordered.slice(-REQUESTS_SHOWN).map(words.request).join(", then ");
  const hidden = ordered.length > REQUESTS_SHOWN ? `${ordered.length - REQUESTS_SHOWN} others, then ` : "";
  return `The longest valid order is ${hidden}${shown}. Next, ${words.request(stuck)} must take effect, but it ${got}`;
}

function operationNameOf({ client, id, operations, shared }: HistoryOperation): string {
  const what = shared && operations.length === 1 ? "call in request" : "request";
  return `client ${client}'s ${what} ${id} (${listText(operations, quoted)})`;
}

function resultsText(results: readonly OperationResult[]): string {
  return listText(results, ({ ok, value }) => {
    const text = value === null ? "no value" : quoted(value);
    return ok ? text : `a refusal (${text})`;
  });
}

export function listText<T>(items: readonly T[], textOf: (item: T) => string): string {
  const more = items.length - OPERATIONS_SHOWN;
  return items.slice(0, OPERATIONS_SHOWN).map(textOf).join(", ") + (more > 0 ? `, ${more} more` : "");
}

function quoted(text: string): string {
  return JSON.stringify(clipped(text, 60));
}
