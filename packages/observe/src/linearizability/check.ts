import { capital, type OperationResult, type Service } from "@bft/core";
import { factsOf, type ServiceFacts } from "./facts.js";
import { callsIn, clipped, flawOf, type History, type HistoryOperation } from "./history.js";
import { type Model, modelOf, type State } from "./model.js";
import { smallestOffending, until } from "./offending.js";
import { type Part, partsOf } from "./partition.js";
import { type Budget, type Found, type Furthest, search } from "./search.js";

export type LinearizabilityVerdict =
  | { readonly verdict: "linearizable"; readonly steps: number }
  | {
      readonly verdict: "violated";
      readonly part: string;
      /**
       * A minimal set of requests that violates linearizability.
       * Answers that came after the first wrong one are left out.
       */
      readonly offending: History;
      readonly explanation: string;
    }
  | { readonly verdict: "unknown"; readonly part: string; readonly steps: number };

interface CheckOptions {
  readonly service: Service;
  readonly initial?: State;
  /** How many operations the search may try. The search for a minimal example gets another such budget. */
  readonly budget: number;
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
export function checkHistory(history: History, { service, initial = null, budget }: CheckOptions): LinearizabilityVerdict {
  const flaw = flawOf(history);
  if (flaw !== null) {
    const offending = history.slice(flaw.index, flaw.index + 1);
    const explanation = `No correct client can have seen operation ${flaw.index}, ${offending.map(operationNameOf).join()}. ${flaw.what}.`;
    return { verdict: "violated", part: "the history itself", offending, explanation };
  }
  const known = factsOf(service);
  // The initial state might already contain any value. So turn off the shortcuts that depend on who wrote a value.
  const facts = initial === null ? known : { ...known, exchange: () => null, alike: (each: History) => each };
  const words = { request: operationNameOf, results: resultsText };
  const specification = { model: modelOf(service, initial), facts, words };
  const ofCalls = checkAgainst(callsIn(history), specification, budget);
  // Replicas execute a shared request as a whole, and whole requests have far fewer orders.
  const triesRequests = ofCalls.verdict === "unknown" && history.some(({ shared }) => shared);
  return triesRequests ? checkAgainst(history, specification, budget) : ofCalls;
}

/** @param history must have no flaw */
export function checkAgainst(history: History, specification: Specification, budget: number): LinearizabilityVerdict {
  const { model, facts } = specification;
  const parts = partsOf(history, facts);
  let unknown: Part | null = null;
  let steps = 0;
  for (const [i, part] of parts.entries()) {
    // Small parts come first, so large ones inherit their unused steps.
    const share = Math.floor((budget - steps) / (parts.length - i));
    const rest = { left: share };
    const found = decide(model, part.operations, facts, rest);
    steps += share - Math.max(0, rest.left);
    if (found.kind === "no-order") return violated(part, specification, budget);
    if (found.kind === "gave-up") unknown ??= part;
  }
  return unknown === null ? { verdict: "linearizable", steps } : { verdict: "unknown", part: unknown.name, steps };
}

/** The budget of the first, short search. It is almost always enough. */
const STEPS_PER_REQUEST = 100;
const GUESS_SHARE = 0.1;

function decide(model: Model, history: History, facts: ServiceFacts, budget: Budget): Found {
  const limited = (steps: number, purpose: "verdict" | "guess") => {
    const own = { left: Math.min(steps, budget.left) };
    budget.left -= own.left;
    const found = search(model, history, facts, own, purpose);
    budget.left += own.left;
    return found;
  };
  const first = limited(STEPS_PER_REQUEST * history.length, "verdict");
  if (first.kind !== "gave-up") return first;
  const guess = limited(Math.floor(GUESS_SHARE * budget.left), "guess");
  return guess.kind === "order" ? guess : search(model, history, facts, budget);
}

function violated(part: Part, { model, facts, words }: Specification, steps: number): LinearizabilityVerdict {
  const budget = { left: steps };
  const offending = smallestOffending(part.operations, facts, (history) => {
    // Preparing a search takes time, too.
    budget.left -= history.length;
    return search(model, history, facts, budget).kind === "no-order";
  });
  // The explanation shows the original values, so don't replace them with equivalent ones.
  const plain = { ...facts, alike: (history: History) => history };
  const found = search(model, offending, plain, budget, "explanation");
  const furthest = found.kind === "no-order" ? found.furthest : null;
  const where = part.name === "everything" ? "" : ` on ${part.name}`;
  const claim =
    offending.length === 1
      ? `This request${where} got an answer that would be wrong at any time.`
      : `No order of these ${offending.length} requests${where} explains all answers, if each request took effect between its submission and its answer.`;
  const explanation = furthest === null ? claim : `${claim} ${describe(furthest, rightAnswer(furthest), words)}`;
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
