import { distinct, getOrCreate, type Happening, range } from "@bft/core";
import { sha256 } from "#sha256";
import type { Plan } from "../plan/plan.js";
import { type Message, messagesOf, type Said } from "./messages.js";
import { type Cause, type Effects, type Live, Processes, RESTART, START } from "./processes.js";

export interface Bound {
  readonly views: number;
  readonly liars: number;
  /** Timers fire only in this many views, counted from the first one. */
  readonly timeouts: number;
}

/** What is on the disk of a replica. */
export interface State {
  readonly id: number;
  readonly replica: number;
  readonly view: number;
  readonly executed: string;
  readonly broke: string | null;
  readonly records: readonly Uint8Array[];
  readonly steps: Map<string, Step>;
}

/**
 * In one step, a replica starts, gets the `requests`, and then gets one sequence of `causes`.
 * Afterwards, it restarts until a restart changes nothing.
 */
export interface Step {
  readonly before: State;
  readonly after: State;
  readonly requests: readonly Cause[];
  /** Each of these sequences leads to this step. Only the last cause of a sequence has a visible effect (`isVisible`). */
  readonly causes: (readonly Cause[])[];
  readonly restarts: number;
  readonly said: readonly Said[];
  readonly events: readonly Happening[];
}

/** `timers` has the timers that the inputs started. It is null if the inputs have a visible effect, or if the replica drops one. */
export type Outcome = { readonly steps: readonly Step[]; readonly timers: readonly string[] | null };

type History = (readonly [Cause, Effects])[];

const RESTARTS_MAX = 20;
const TWINS_MAX = 300;

/** The states of single replicas, and the steps between them. A replica can restart after each step, so only its disk counts. */
export class Replicas extends Processes {
  readonly bound: Bound;
  readonly messages = messagesOf(this);
  readonly states: State[] = [];
  /** For each replica, its state before the first start. */
  readonly unborn: readonly State[];
  readonly firstView: number;
  readonly #byMemory = new Map<string, State>();
  readonly #byEffects = new Map<string, Step | null>();
  readonly #refused = new Map<string, boolean>();
  #twins = 0;
  /** True if the protocol needs later numbers to decide the first one, as HotStuff does. The search then allows one number per view. */
  #isChained = false;

  constructor(plan: Plan, bound: Bound) {
    super(plan);
    this.bound = bound;
    const { machine } = this.start(0);
    machine.step(START);
    this.firstView = machine.inspect().view;
    if (machine.memory?.() === undefined)
      throw new RangeError(
        `the states of ${plan.protocol} cannot be compared; only pbft and protocols with certificates support this`,
      );
    const empty = { view: this.firstView, executed: "", broke: null, records: [] };
    this.unborn = range(plan.replicas).map((replica) => this.#state(`${replica}`, { ...empty, replica }));
    for (const state of this.unborn)
      for (const requests of [this.requests, this.requests.toReversed()]) {
        const live = this.start(state.replica);
        this.#stepAfter(state, requests, live, this.#history(live, [START, ...requests]))?.causes.push([]);
      }
  }

  #state(memory: string, fields: Omit<State, "id" | "steps">): State {
    return getOrCreate(this.#byMemory, memory, () => {
      const state = { ...fields, id: this.states.length, steps: new Map() };
      this.states.push(state);
      return state;
    });
  }

  #history(live: Live, causes: readonly Cause[]): History {
    return causes.map((cause) => [cause, this.run(live, cause)]);
  }

  awake({ replica, records }: State, requests: readonly Cause[] = this.requests): Live {
    const live = this.start(replica, records);
    this.#history(live, [RESTART, ...requests]);
    return live;
  }

  isVisible(replica: number, effects: Effects): boolean {
    const lasts = ({ kind }: Effects[number]) => kind === "persist" || kind === "executed" || kind === "broke";
    return effects.some((effect) => lasts(effect) || this.saidIn(replica, effect) !== null);
  }

  /** Whether the protocol's own check of messages (`accepts`) refuses this lie. The answer is the same in every state. */
  isRefused(state: State, lie: Message): boolean {
    return getOrCreate(this.#refused, `${state.replica} ${lie.id}`, () =>
      this.run(this.awake(state), lie).some((effect) => effect.kind === "dropped" && effect.reason === "refused"),
    );
  }

  /** Runs these inputs, and records a step if they have a visible effect within the `bound`. */
  attempt(before: State, causes: readonly Cause[], requests: readonly Cause[] = this.requests): Outcome {
    const live = this.awake(before, requests);
    live.timers.clear();
    const history = this.#history(live, causes);
    const effects = effectsIn(history);
    if (this.#twins++ < TWINS_MAX) this.#compareTwin(before, requests, causes, effects);
    if (!this.isVisible(before.replica, effects))
      return { steps: [], timers: effects.some(({ kind }) => kind === "dropped") ? null : [...live.timers] };
    // Many inputs have the same effects. Cache the step by its effects, so that the restarts in `#stepAfter` run only once.
    const name = `${before.id} ${requests === this.requests} ${effects.flatMap(nameOf)}`;
    const step = getOrCreate(this.#byEffects, name, () => this.#stepAfter(before, requests, live, history));
    // If the replica proposes something, also try the requests in reverse order. In all other steps, their order doesn't matter.
    const proposes = requests === this.requests && step?.said.some(({ message }) => message.isProposal) === true;
    const others = proposes ? this.attempt(before, causes, requests.toReversed()).steps : [];
    return { steps: step === null ? [] : distinct([step, ...others]), timers: null };
  }

  /** @throws RangeError if messages that arrive twice make a difference. The replica then remembers more than the search can see. */
  #compareTwin(before: State, requests: readonly Cause[], causes: readonly Cause[], effects: Effects): void {
    const twice = (all: readonly Cause[]) => all.flatMap((each): Cause[] => ("signed" in each ? [each, each] : [each]));
    const twin = effectsIn(this.#history(this.awake(before, twice(requests)), twice(causes)));
    const shown = (each: Effects[number]) => (each.kind === "executed" ? each.digest : (this.saidIn(before.replica, each) ?? []));
    const textOf = (all: Effects) => this.messages.contentOf(new Set(all.flatMap<unknown>(shown)));
    if (textOf(twin) !== textOf(effects))
      throw new RangeError(
        `the states of ${this.plan.protocol} cannot be compared: replicas act differently when messages arrive twice, so they keep something outside of remember()`,
      );
  }

  /** What a replica says within the bound. Null if all of its messages are beyond the bound. */
  #saidBy({ replica, executed }: Pick<State, "replica" | "executed">, effects: Effects): readonly Said[] | null {
    const words = effects.flatMap((effect) => this.saidIn(replica, effect) ?? []);
    const said = words.flatMap((each) => {
      const { view, seq } = this.topicOf(each.signed);
      this.#isChained ||= seq > 1 && executed === "";
      const isWithin = view < this.firstView + this.bound.views && seq <= (this.#isChained ? this.bound.views : 1);
      return isWithin ? this.messages.say(each) : [];
    });
    return words.length > 0 && said.length === 0 ? null : said;
  }

  /** Restarts the replica until a restart changes nothing. Null if the replica has left the bound without executing anything. */
  #stepAfter(before: State, requests: readonly Cause[], live: Live, history: History): Step | null {
    const { replica } = before;
    const brokeIn = (effects: Effects) => effects.find((each) => each.kind === "broke")?.error ?? null;
    let restarts = 0;
    let memory = "";
    while (brokeIn(effectsIn(history)) === null) {
      if (++restarts > RESTARTS_MAX) throw new RangeError(`${this.plan.protocol} does something new after each restart`);
      const { records } = live;
      const known = memory;
      live = this.start(replica, records);
      history.push(...this.#history(live, [RESTART, ...requests]));
      memory = this.messages.contentOf(live.machine.memory?.());
      if (memory === known || live.records.length === records.length) break;
    }
    const effects = effectsIn(history);
    const executed = before.executed + effects.map((each) => (each.kind === "executed" ? `${each.digest} ` : "")).join("");
    const fields = { replica, executed, broke: brokeIn(effects), view: live.machine.inspect().view, records: live.records };
    const said = this.#saidBy(fields, effects);
    const isBeyond = said === null || fields.view >= this.firstView + this.bound.views;
    if (isBeyond && executed === before.executed && fields.broke === null) return null;
    const after = this.#state([replica, executed, fields.broke, memory].join(" "), fields);
    const name = [after.id, ...(said ?? []).map(({ message, receivers }) => `${message.id} ${receivers}`)].join();
    return getOrCreate(before.steps, name, () => {
      const events = history.flatMap(([cause, each]) => this.eventsOf(replica, cause, each));
      return { before, after, requests, causes: [], restarts, said: said ?? [], events };
    });
  }
}

function effectsIn(history: History): Effects {
  return history.flatMap(([, effects]) => effects);
}

function nameOf(effect: Effects[number]): string | readonly [] {
  if (effect.kind === "persist") return sha256(effect.record);
  if (effect.kind === "broke") return effect.error;
  return "signed" in effect ? `${sha256(effect.signed.payload)} ${"to" in effect && effect.to}` : [];
}
