import type { Fault } from "@bft/basics/faults";
import { FaultWatch } from "@bft/basics/pass/fault-watch";
import { type Protocol, viewName } from "@bft/core";
import { DEFAULT_PROTOCOL, protocolNamed } from "@bft/core/protocols";
import type { Change } from "../../plan/plan.ts";
import type { Answer, Stage } from "../scenario.ts";
import { needsPrimary, type Primary, primaryIn, type Selector, select } from "../selector.ts";

/** A request that a step has submitted. */
export interface Request {
  readonly step: number;
  readonly name: string | null;
  readonly client: string | null;
  readonly operations: readonly string[];
  readonly submittedAt: number;
  readonly answer: Answer | null;
}

/** After this time, no step begins, and steps stop waiting for answers and conditions. */
const TOTAL_MS = 5 * 60_000;
/** Long enough to replace a primary that has crashed. */
const PRIMARY_WITHIN_MS = 15_000;

export class Situation {
  readonly stage: Stage;
  readonly words: Protocol["words"];
  readonly withoutLies: boolean;
  readonly requests: Request[] = [];
  readonly roles = new Map<string, readonly number[]>();
  /** The replicas that lie or have lied. A run without lies also lists here the replicas that would have lied. */
  readonly liars = new Set<number>();
  /** The ids whose replica was replaced by a new, honest one. */
  readonly #renewed = new Set<number>();
  /** The primary just before the latest fault or change of the members. */
  primaryBefore: Primary | null = null;
  /** The highest slot number just before the latest request was submitted. */
  slotBefore = 0;
  /** True if a step that makes replicas lie was left out. Later expectations might then not apply. */
  lieOmitted = false;
  /** The time of the latest `show` step. */
  shownUntil = 0;
  deadline: number;
  /** The number of the present step. */
  step = 0;
  /** Each fault has the number of its step. */
  readonly faults = new FaultWatch<number>();

  constructor(stage: Stage, withoutLies: boolean) {
    this.stage = stage;
    this.words = protocolNamed(stage.hasNodes ? DEFAULT_PROTOCOL : stage.protocol).words;
    this.withoutLies = withoutLies;
    this.deadline = stage.now + TOTAL_MS;
  }

  /** A check can take minutes, so the time begins anew after it. */
  renewDeadline(): void {
    this.deadline = this.stage.now + TOTAL_MS;
  }

  primaryText({ replica, view }: Primary): string {
    return `replica ${replica} is the ${this.words.primary} of ${this.words.view} ${viewName(view)}`;
  }

  async primary(): Promise<Primary> {
    const primary = await this.poll(PRIMARY_WITHIN_MS, () => this.primaryOf());
    if (primary !== null) return primary;
    throw new RangeError(`after ${PRIMARY_WITHIN_MS / 1000} s, most replicas still don't follow the same ${this.words.primary}`);
  }

  async primaryOf(among: readonly number[] | null = null): Promise<Primary | null> {
    return primaryIn(await this.stage.look(), among);
  }

  async select(selector: Selector, except: readonly number[] = []): Promise<readonly number[]> {
    const primary = needsPrimary(selector) ? await this.primary() : null;
    const liars = new Set([...this.liars].filter((id) => !this.#renewed.has(id)));
    const incorrect = this.withoutLies ? new Set<number>() : liars;
    const found = select(selector, { statuses: await this.stage.look(), primary, liars, incorrect, roles: this.roles }, except);
    if (!found.ok) throw new RangeError(found.error);
    return found.value;
  }

  async change(change: Change): Promise<void> {
    this.primaryBefore = (await this.primaryOf()) ?? this.primaryBefore;
    await this.readEffects(null);
    await this.stage.change(change);
    if (change.kind === "replace") this.#note({ kind: "restart", replicas: [change.replica] });
    if (change.kind === "replace") this.#renewed.add(change.replica);
  }

  async cause(fault: Fault): Promise<void> {
    this.primaryBefore = (await this.primaryOf()) ?? this.primaryBefore;
    if (fault.kind === "byzantine") for (const id of fault.replicas) this.#renewed.delete(id);
    await this.readEffects(fault);
    await this.stage.cause(fault);
    this.#note(fault);
  }

  #note(fault: Fault): void {
    this.faults.note(fault, this.step, this.stage.system.replicas);
  }

  /** @param next the fault that comes next, if any */
  async readEffects(next: Fault | null): Promise<void> {
    if (this.faults.needsReading(next)) this.faults.read(await this.stage.effects());
  }

  async poll<T>(
    withinMs: number,
    look: () => Promise<T>,
    isEnough = (result: T): boolean => result !== null,
    everyMs = 25,
  ): Promise<T> {
    const end = Math.min(this.stage.now + withinMs, this.deadline);
    for (;;) {
      const result = await look();
      if (isEnough(result) || this.stage.now >= end) return result;
      await this.stage.wait(everyMs);
    }
  }
}
