import { distinct, getOrCreate, range, type UntimedEvent } from "@bft/core";
import { sha256 } from "@bft/lies";
import type { Plan } from "@bft/sim";
import {
  type Cause,
  type Effects,
  type Live,
  type Processes,
  processesOf,
  RESTART,
  run,
  START,
  saidIn,
} from "../replicas/processes.ts";
import { type Message, type Messages, messagesOf, type Said } from "./messages.ts";
import { Variables } from "./variables.ts";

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
  /** The sequences of causes after which the replica has left the bound. */
  readonly exits: (readonly Cause[])[];
}

/**
 * In one step, a replica starts, gets the `requests`, and then gets one sequence of `causes`.
 * Afterwards, it restarts until a restart changes nothing.
 */
export interface Step {
  readonly before: State;
  readonly after: State;
  readonly requests: readonly Cause[];
  /**
   * Each of these sequences leads to this step. Only the last cause of a sequence has a visible effect (`isVisible`).
   */
  readonly causes: (readonly Cause[])[];
  readonly restarts: number;
  readonly said: readonly Said[];
  readonly events: readonly UntimedEvent[];
}

/**
 * `timers` has the timers that the inputs started.
 * It is null if the inputs have a visible effect, or if the replica drops one.
 */
export type Outcome = Readonly<{ steps: readonly Step[]; timers: readonly string[] | null; isExit: boolean }>;

type History = (readonly [Cause, Effects])[];

const RESTARTS_MAX = 20;
const TWINS_MAX = 300;

/** The states of single replicas that the search has found, and the means to find more. */
export interface Replicas extends Processes {
  readonly bound: Bound;
  readonly messages: Messages;
  readonly states: readonly State[];
  /** The state of each replica before its start. */
  readonly initial: readonly State[];
  readonly firstView: number;
  readonly variables: Variables;
  awake(state: State, requests?: readonly Cause[]): Live;
  isRefused(state: State, lie: Message): boolean;
  attempt(before: State, causes: readonly Cause[], requests?: readonly Cause[]): Outcome;
}

export function incomparableText(protocol: string): string {
  return `the states of ${protocol} cannot be compared; only pbft and protocols with certificates support this`;
}

/**
 * The states of single replicas, and the steps between them.
 * A replica can restart after each step, so only its disk counts.
 */
export function replicasOf(plan: Plan, bound: Bound): Replicas {
  const processes = processesOf(plan);
  const { start, topicOf, eventsOf } = processes;
  const messages = messagesOf(processes);
  const variables = new Variables(processes.protocol.plain?.module);
  const states: State[] = [];
  const byMemory = new Map<string, State>();
  const byEffects = new Map<string, Step | null>();
  const refused = new Map<string, boolean>();
  let twins = 0;
  /**
   * True if the protocol needs later numbers to decide the first one, as HotStuff does.
   * The search then allows one number per view.
   */
  let isChained = false;

  const { machine } = start(0);
  machine.step(START);
  const firstView = machine.inspect().view;
  if (machine.memory?.() === undefined) throw new RangeError(incomparableText(plan.protocol));
  const empty = { view: firstView, executed: "", broke: null, records: [] };
  /** For each replica, its state before the first start. */
  const initial = range(plan.replicas).map((replica) => stateOf(`${replica}`, { ...empty, replica }));
  for (const state of initial)
    for (const requests of [processes.requests, processes.requests.toReversed()]) {
      const history: History = [];
      stepAfter(state, requests, started(state, [START, ...requests], history), history)?.causes.push([]);
    }
  return { ...processes, bound, messages, states, initial, firstView, variables, awake, isRefused, attempt };

  function stateOf(memory: string, fields: Omit<State, "id" | "steps" | "exits">): State {
    return getOrCreate(byMemory, memory, () => {
      const state = { ...fields, id: states.length, steps: new Map(), exits: [] };
      states.push(state);
      return state;
    });
  }

  function historyOf(live: Live, causes: readonly Cause[]): History {
    return causes.map((cause) => [cause, run(live, cause)]);
  }

  /** Starts a replica from its disk, and adds its first steps to `history`. */
  function started({ replica, records }: Pick<State, "replica" | "records">, causes: readonly Cause[], history: History): Live {
    return variables.watch(() => {
      const live = start(replica, records);
      history.push(...historyOf(live, causes));
      return live;
    });
  }

  function awake(state: State, requests: readonly Cause[] = processes.requests): Live {
    return started(state, [RESTART, ...requests], []);
  }

  /** The protocol's own check of messages (`accepts`) gives the same answer in every state. */
  function isRefused(state: State, lie: Message): boolean {
    return getOrCreate(refused, `${state.replica} ${lie.id}`, () =>
      run(awake(state), lie).some((effect) => effect.kind === "dropped" && effect.reason === "refused"),
    );
  }

  /** Runs these inputs, and records a step if they have a visible effect within the `bound`. */
  function attempt(before: State, causes: readonly Cause[], requests: readonly Cause[] = processes.requests): Outcome {
    const live = awake(before, requests);
    live.timers.clear();
    const earlier = variables.of(live);
    const history = historyOf(live, causes);
    const later = variables.of(live);
    const effects = effectsIn(history);
    if (twins++ < TWINS_MAX) compareTwin(before, requests, causes, effects);
    if (!isVisible(before.replica, effects)) {
      variables.compare(earlier, later);
      return { steps: [], timers: effects.some(({ kind }) => kind === "dropped") ? null : [...live.timers], isExit: false };
    }
    // Many inputs have the same effects.
    // Cache the step by its effects, so that the restarts in `stepAfter` run only once.
    const name = `${before.id} ${requests === processes.requests} ${effects.flatMap(effectKeyOf)} ${later && sha256(later.contents.join())}`;
    const step = getOrCreate(byEffects, name, () => stepAfter(before, requests, live, history));
    // The order of the requests matters only if the replica proposes something.
    const proposes = requests === processes.requests && step?.said.some(({ message }) => message.isProposal) === true;
    const others = proposes ? attempt(before, causes, requests.toReversed()).steps : [];
    return { steps: step === null ? [] : distinct([step, ...others]), timers: null, isExit: step === null };
  }

  /**
   * @throws RangeError if messages that arrive twice make a difference.
   * The replica then remembers more than the search can see.
   */
  function compareTwin(before: State, requests: readonly Cause[], causes: readonly Cause[], effects: Effects): void {
    const twice = (all: readonly Cause[]) => all.flatMap((each): Cause[] => ("signed" in each ? [each, each] : [each]));
    const twin = effectsIn(historyOf(awake(before, twice(requests)), twice(causes)));
    const shown = (each: Effects[number]) => (each.kind === "executed" ? each.digest : (saidIn(before.replica, each) ?? []));
    const textOf = (all: Effects) => messages.contentOf(new Set(all.flatMap<unknown>(shown)));
    if (textOf(twin) !== textOf(effects))
      throw new RangeError(
        `the states of ${plan.protocol} cannot be compared: replicas act differently when messages arrive twice, so they keep something outside of remember()`,
      );
  }

  /**
   * What a replica says within the bound. Null if all of its messages are beyond the bound.
   * A replica that only asks for the next view is still within it: its timer has fired, and it might vote no more.
   */
  function saidBy({ replica, executed }: Pick<State, "replica" | "executed">, effects: Effects): readonly Said[] | null {
    const words = effects.flatMap((effect) => saidIn(replica, effect) ?? []);
    let asksForNextView = false;
    const said = words.flatMap((each) => {
      const { view, seq, isProposal } = topicOf(each.signed);
      isChained ||= seq > 1 && executed === "";
      if (seq > (isChained ? bound.views : 1)) return [];
      asksForNextView ||= view === firstView + bound.views && !isProposal;
      return view < firstView + bound.views ? messages.say(each) : [];
    });
    return words.length > 0 && said.length === 0 && !asksForNextView ? null : said;
  }

  /** Restarts the replica until that changes nothing. Null if it left the bound without executing anything. */
  function stepAfter(before: State, requests: readonly Cause[], live: Live, history: History): Step | null {
    const { replica } = before;
    const brokeIn = (effects: Effects) => effects.find((each) => each.kind === "broke")?.error ?? null;
    let restarts = 0;
    let memory = "";
    while (brokeIn(effectsIn(history)) === null) {
      if (++restarts > RESTARTS_MAX) throw new RangeError(`${plan.protocol} does something new after each restart`);
      const { records } = live;
      const known = memory;
      const kept = variables.of(live);
      live = started({ replica, records }, [RESTART, ...requests], history);
      variables.compare(kept, variables.of(live));
      memory = messages.contentOf(live.machine.memory?.());
      if (memory === known || live.records.length === records.length) break;
    }
    const effects = effectsIn(history);
    const executed = before.executed + effects.map((each) => (each.kind === "executed" ? `${each.digest} ` : "")).join("");
    const fields = { replica, executed, broke: brokeIn(effects), view: live.machine.inspect().view, records: live.records };
    const said = saidBy(fields, effects);
    const isBeyond = said === null || fields.view >= firstView + bound.views;
    if (isBeyond && executed === before.executed && fields.broke === null) return null;
    const after = stateOf([replica, executed, fields.broke, memory].join(" "), fields);
    const name = [after.id, ...(said ?? []).map(({ message, receivers }) => `${message.id} ${receivers}`)].join();
    return getOrCreate(before.steps, name, () => {
      const events = history.flatMap(([cause, each]) => eventsOf(replica, cause, each));
      return { before, after, requests, causes: [], restarts, said: said ?? [], events };
    });
  }
}

export function isVisible(replica: number, effects: Effects): boolean {
  const lasts = ({ kind }: Effects[number]) => kind === "persist" || kind === "executed" || kind === "broke";
  return effects.some((effect) => lasts(effect) || saidIn(replica, effect) !== null);
}

function effectsIn(history: History): Effects {
  return history.flatMap(([, effects]) => effects);
}

function effectKeyOf(effect: Effects[number]): string | readonly [] {
  if (effect.kind === "persist") return sha256(effect.record);
  if (effect.kind === "broke") return effect.error;
  return "signed" in effect ? `${sha256(effect.signed.payload)} ${"to" in effect && effect.to}` : [];
}
