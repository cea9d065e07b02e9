import { Random } from "@bft/basics/random";
import { CallQueue, type CallRequest, lacksRoom, type OperationResult, sameResults } from "@bft/core";
import type { Plan } from "../plan/plan.ts";
import type { Work } from "../plan/workload.ts";

/** With each new call, the program gives up one of its earlier calls with this probability. */
const GIVE_UP_CHANCE = 0.1;

/** What a simulated client submits: one call, or several that share the request. */
export type Submission = Work & { readonly shared?: true };

/** A promise to the program that its client has broken. */
type Breach = Readonly<{ checker: "exactly-once" | "not-executed" | "answered"; what: string }>;

/**
 * The calls of a simulated program that lets them share requests. A trace shows only requests, so this class also
 * compares what each call is told with the answers to its requests.
 */
export class SharedCalls {
  breach: Breach | null = null;
  readonly #client: number;
  readonly #random: Random;
  readonly #ordered: CallQueue<Work>;
  readonly #reads: CallQueue<Work>;
  readonly #open = new Set<Work>();
  readonly #requests = new Map<Submission, CallRequest<Work>>();
  readonly #executed = new Set<Work>();
  readonly #toldNotExecuted = new Set<Work>();

  constructor(client: number, { seed, settings }: Plan) {
    this.#client = client;
    this.#random = new Random(seed, `calls of client ${client}`);
    // A plan has few calls. With more eager requests, they would rarely wait.
    const limits = { ...settings, eagerRequests: 1, requestsMax: settings.clientWindow };
    this.#ordered = new CallQueue(limits);
    this.#reads = settings.reads === "fast" ? new CallQueue(limits) : this.#ordered;
  }

  get unanswered(): readonly Work[] {
    return [...this.#open];
  }

  add(call: Work): void {
    if (this.#open.size > 0 && this.#random.chance(GIVE_UP_CHANCE)) this.#giveUp(this.#random.pick(this.unanswered));
    this.#open.add(call);
    this.#queueOf(call).add(call);
  }

  /** The next request, if one is due. */
  take(): Submission | undefined {
    const request = [this.#ordered, this.#reads].find((queue) => queue.isDue())?.take();
    if (request === undefined) return undefined;
    const { operations, shared, calls } = request;
    const submission = { operations, readOnly: calls.every(({ readOnly }) => readOnly), ...(shared && { shared }) };
    this.#requests.set(submission, request);
    return submission;
  }

  answered(submission: Submission, results: readonly OperationResult[]): void {
    const request = this.#requests.get(submission);
    if (request === undefined) return;
    this.#requests.delete(submission);
    const done = this.#queueOf(submission).answered(request, results);
    for (const [index, call] of request.calls.entries()) {
      const own = request.shared ? results.slice(index, index + 1) : results;
      if (own.some(({ ok }) => ok)) this.#noteExecution(call);
      const told = done.get(call);
      if (told === undefined) continue;
      this.#open.delete(call);
      if (!sameResults(told, own)) this.#report("answered", call, "got the result of another call");
      if (index > 0 && told.some(lacksRoom))
        this.#report("answered", call, "was refused because other calls used its steps or room");
    }
  }

  /** The unanswered requests are lost. */
  restart(): void {
    for (const [submission, request] of this.#requests)
      for (const call of this.#queueOf(submission).failed(request)) this.#open.delete(call);
    this.#requests.clear();
  }

  #queueOf({ readOnly }: Work): CallQueue<Work> {
    return readOnly ? this.#reads : this.#ordered;
  }

  #giveUp(call: Work): void {
    this.#open.delete(call);
    if (!this.#queueOf(call).giveUp(call)) this.#toldNotExecuted.add(call);
  }

  #noteExecution(call: Work): void {
    if (this.#executed.has(call)) this.#report("exactly-once", call, "was executed twice");
    if (this.#toldNotExecuted.has(call))
      this.#report("not-executed", call, "was executed, but its program was told that it never would be");
    this.#executed.add(call);
  }

  #report(checker: Breach["checker"], { operations }: Work, what: string): void {
    this.breach ??= { checker, what: `the call "${operations.join("; ")}" of client ${this.#client} ${what}.` };
  }
}
