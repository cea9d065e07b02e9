import { groupBy, type SlotStatus } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import type { Chart } from "./chart.js";
import { Contents, tookEffect } from "./contents.js";

/** `answers` is the number of matching answers that a client waits for. If the timer `patience` fires, a replica suspects its leader. */
export function factsOf(protocol: string, faults: number, replicas = protocolNamed(protocol).replicasFor(faults)) {
  const { title, words, toleratesLies, quorums, clientRules, explanations } = protocolNamed(protocol);
  const system = quorums(replicas, faults);
  const { answers } = clientRules(system, "ordered");
  const { patience } = explanations.timers;
  return { title, words, toleratesLies, replicas, faults, quorum: system.quorum, answers, patience };
}

export type Facts = Readonly<ReturnType<typeof factsOf>>;

/**
 * A message's role. `prepare` means "I was told this", and `commit` means "enough replicas were told the same". `word` is a message of
 * a program whose phases we don't know.
 */
const RARE = ["proof", "lead", "vote", "elect", "catch-up"] as const;
const USUAL = ["reply", "request", "word", "propose", "prepare", "commit"] as const;
/** If several phases begin at almost the same time, the caption is about the first one in this list. */
export const BY_IMPORTANCE = [...RARE, ...USUAL];
export type Phase = (typeof BY_IMPORTANCE)[number];

/** Maps kinds of messages to phases. Messages of other kinds are drawn only if they help a replica to catch up. */
export const PHASES: Readonly<Record<string, Phase>> = {
  request: "request",
  "pre-prepare": "propose",
  accept: "propose",
  prepare: "prepare",
  accepted: "prepare",
  commit: "commit",
  chosen: "commit",
  reply: "reply",
  "view-change": "elect",
  candidate: "elect",
  promise: "vote",
  "new-view": "lead",
};

/** Times are in simulated milliseconds. */
export interface Message {
  /** The ids of replicas, or -1, -2, … for clients (`clientAt`). */
  readonly from: number;
  readonly to: number;
  readonly phase: Phase;
  readonly seq: number | null;
  /** A key of `Contents`. Null if the message contains only a sequence number or a view. */
  readonly says: string | null;
  readonly sent: number;
  readonly arrives: number;
  readonly lost: boolean;
  readonly lying: boolean;
  readonly read: () => { readonly signer: string; readonly kind: string; readonly fields: Readonly<Record<string, unknown>> };
}

export interface Execution {
  readonly at: number;
  readonly replica: number;
  readonly seq: number;
  readonly says: string;
  /** False if the operation had no effect, for example because the seat was taken. */
  readonly took: boolean;
}

type Executed = Omit<Chart["executions"][number], "row"> & { readonly at: number };

export interface ReplicaState {
  readonly at: number;
  readonly up: boolean;
  readonly leader: number | null;
  /** Null if this replica doesn't want a new leader. Otherwise, all replicas that want one, as far as this replica knows. */
  readonly election: readonly number[] | null;
  readonly lastExecuted: number;
  /** The name of the replica's lie. Null if the replica is honest. */
  readonly lie: string | null;
  /** Votes for the latest sequence number that the replica knows about. */
  readonly slot: Slot | null;
}

type Slot = Pick<SlotStatus, "seq" | "digest" | "prepares" | "commits" | "contrary">;

const UNKNOWN: ReplicaState = { at: 0, up: false, leader: null, election: null, lastExecuted: 0, lie: null, slot: null };

export interface Request {
  readonly client: number;
  readonly at: number;
  readonly operation: string;
  readonly says: string;
  answer: { readonly at: number; readonly ok: boolean; readonly value: string | null } | null;
}

export interface Mark {
  readonly at: number;
  readonly replica: number;
  readonly kind: "crashed" | "started" | "lies" | "honest";
}

/** Messages of one phase and about one sequence number that were sent at almost the same time. */
export interface Burst {
  readonly phase: Phase;
  readonly seq: number | null;
  readonly messages: readonly Message[];
  /** When half of the messages had been sent. */
  readonly at: number;
}

export function clientAt(client: number): number {
  return -1 - client;
}

const TOGETHER_MS = 50;

/** Everything known about a run, in chronological order. */
export class Run {
  readonly facts: Facts;
  readonly isRecorded: boolean;
  /** False if a user's program ran as the replicas, so we don't know what its messages mean. */
  readonly hasPhases: boolean;
  readonly contents: Contents;
  readonly messages: Message[] = [];
  readonly executions: Execution[] = [];
  readonly marks: Mark[] = [];
  /** For each liar's id, the time when an honest replica first had proof of a lie. */
  readonly caught = new Map<number, number>();
  /** For each liar's id, the time of its first lie. */
  readonly lied = new Map<number, number>();
  readonly requests: Request[] = [];
  /** The first two correct replicas that executed different operations at the same sequence number. */
  disagreement: { readonly at: number; readonly seq: number; readonly replicas: readonly [number, number] } | null = null;
  /** When a client first got a wrong answer. */
  misledAt = Number.POSITIVE_INFINITY;
  /** True if the clients' answers contradict each other. False if an answer only differs from what the correct replicas executed. */
  isContradictory = false;
  /** By replica: when the replica started a timer, and when it will suspect its leader. `until` is null if no timer is running. */
  readonly clocks: readonly { readonly at: number; readonly until: number | null }[][];
  /** Each entry applies until the next one. `groups` is null when the network is whole. */
  readonly partitions: { readonly at: number; readonly groups: readonly (readonly number[])[] | null }[] = [];
  readonly states: readonly ReplicaState[][];
  /** The page's own numbering skips these sequence numbers. Their batches are empty or were executed before the story began. */
  readonly unnumbered = new Set<number>();
  #bursts: { readonly known: number; readonly all: readonly Burst[] } = { known: 0, all: [] };

  constructor(facts: Facts, isRecorded: boolean, hasPhases = true, contents = new Contents()) {
    this.contents = contents;
    this.facts = facts;
    this.isRecorded = isRecorded;
    this.hasPhases = hasPhases;
    this.states = this.replicas.map(() => []);
    this.clocks = this.replicas.map(() => []);
  }

  get replicas(): readonly number[] {
    return Array.from({ length: this.facts.replicas }, (_, id) => id);
  }

  execute({ at, replica, seq, digest, operations, results }: Executed): void {
    this.executions.push({ at, replica, seq, says: digest, took: tookEffect(operations, results) });
    // If replicas disagree, one of them can have executed nothing where another has executed a request.
    if (this.isEmpty(seq)) this.unnumbered.add(seq);
    else this.unnumbered.delete(seq);
  }

  /** True if no replica has executed a request at this sequence number. */
  isEmpty(seq: number | null): boolean {
    return this.executions.every((each) => each.seq !== seq || this.contents.nameOf(each.says) === "");
  }

  stateAt(replica: number, t: number): ReplicaState {
    const states = this.states[replica] ?? [];
    return states.findLast(({ at }) => at <= t) ?? states[0] ?? UNKNOWN;
  }

  /** Returns the replica's latest votes for the sequence number that the cards show. */
  slotAt(replica: number, t: number): Slot | null {
    const seq = this.focusAt(t);
    if (seq === null) return null;
    const state = this.states[replica]?.findLast(({ at, slot }) => at <= t && (slot === null || slot.seq <= seq));
    return state?.slot?.seq === seq ? state.slot : null;
  }

  /** Returns the latest execution that had an effect. This execution determines the replica's colour. */
  lastChange(replica: number, t: number): Execution | null {
    const last = this.executions.findLast((each) => each.replica === replica && each.at <= t && each.took);
    return last === undefined || this.unnumbered.has(last.seq) ? null : last;
  }

  inTheAir(t: number): readonly Message[] {
    return this.messages.filter(({ sent, arrives }) => sent <= t && arrives > t);
  }

  /** False if the message was lost, or if its receiver was down when it arrived. */
  reaches({ lost, to, arrives }: Message): boolean {
    return !lost && (to < 0 || this.stateAt(to, arrives).up);
  }

  /** In the order of their first messages. */
  get bursts(): readonly Burst[] {
    if (this.#bursts.known === this.messages.length) return this.#bursts.all;
    const groups: Message[][] = [];
    const open = new Map<string, Message[]>();
    for (const message of this.messages) {
      const key = `${message.phase} ${message.phase === "word" ? message.read().kind : message.seq}`;
      const group = open.get(key);
      if (group !== undefined && message.sent - (group.at(-1)?.sent ?? 0) < TOGETHER_MS) group.push(message);
      else {
        const begun = [message];
        open.set(key, begun);
        groups.push(begun);
      }
    }
    const all = groups.map((messages): Burst => {
      const [first, middle] = [messages[0] as Message, messages[messages.length >> 1] as Message];
      return { phase: first.phase, seq: first.seq, messages, at: middle.sent };
    });
    this.#bursts = { known: this.messages.length, all };
    return all;
  }

  /** True if a client waits for an answer. */
  isWaiting(t: number): boolean {
    return this.requests.some(({ at, answer }) => at <= t && (answer === null || answer.at > t));
  }

  /** The time that is left until the replica suspects its leader, from 1 to 0. Null if it isn't waiting for its leader. */
  patienceAt(replica: number, t: number): number | null {
    const clock = this.clocks[replica]?.findLast(({ at }) => at <= t) ?? null;
    if (clock === null || clock.until === null || !this.stateAt(replica, t).up) return null;
    return Math.max(0, (clock.until - t) / (clock.until - clock.at));
  }

  about(seq: number | null, t: number): readonly Message[] {
    return seq === null ? [] : this.messages.filter((message) => message.seq === seq && message.sent <= t);
  }

  /**
   * Returns the sequence number that the cards show, which is usually the latest one. But if the leader lied about the latest
   * requests, and all messages have arrived, the cards show the first number with contradictory proposals.
   */
  focusAt(t: number): number | null {
    const isProposal = ({ phase, seq, sent }: Message) =>
      phase === "propose" && sent <= t && seq !== null && !this.unnumbered.has(seq);
    const latest = this.messages.findLast(isProposal)?.seq ?? null;
    if (latest === null || this.inTheAir(t).length > 0) return latest;
    const asked = this.requests.findLast(({ at }) => at <= t)?.at ?? 0;
    let focus = latest;
    for (let seq = latest; seq > 0; seq--) {
      const lies = this.about(seq, t).filter((each) => each.phase === "propose" && each.lying && each.sent > asked - TOGETHER_MS);
      if (lies.length === 0) break;
      if (lies.some(({ says }) => says !== lies[0]?.says)) focus = seq;
    }
    return focus;
  }

  /** Groups the honest replicas by what the liar first told them about the sequence number that the cards show. */
  storiesOf(liar: number, t: number): readonly { readonly says: string; readonly to: readonly number[] }[] {
    const first = new Map<number, string>();
    for (const { from, to, says, lying, phase } of this.about(this.focusAt(t), t))
      if (from === liar && lying && to >= 0 && says !== null && phase !== "proof" && !first.has(to)) first.set(to, says);
    const honest = [...first].filter(([to]) => this.stateAt(to, t).lie === null);
    const stories = groupBy(honest, ([, says]) => says);
    return [...stories].map(([says, heard]) => ({ says, to: heard.map(([to]) => to).sort((a, b) => a - b) }));
  }

  /** The answers from `liar` that differ from what another replica told the same client. */
  falseAnswersOf(liar: number, t: number): readonly { readonly client: number; readonly says: string | null }[] {
    const asked = this.requests.findLast(({ at }) => at <= t)?.at ?? 0;
    const answers = this.messages.filter((each) => each.phase === "reply" && each.sent <= t && each.sent > asked);
    return answers
      .filter(
        ({ from, to, says }) =>
          from === liar && answers.some((other) => other.from !== liar && other.to === to && other.says !== says),
      )
      .map(({ to, says }) => ({ client: -1 - to, says }));
  }

  /** The messages that `replica` has received about the sequence number that the cards show. In a run without phases, all that it has received. */
  heardBy(replica: number, t: number): readonly Message[] {
    return (this.hasPhases ? this.about(this.focusAt(t), t) : this.messages).filter(
      ({ to, arrives, lost }) => to === replica && arrives <= t && !lost,
    );
  }

  /** Returns the number that the page shows instead of the sequence number. */
  numberOf(seq: number): number {
    return seq - [...this.unnumbered].filter((other) => other < seq).length;
  }

  everLied(t: number): boolean {
    return this.marks.some(({ kind, at }) => kind === "lies" && at <= t);
  }

  isCaught(liar: number, t: number): boolean {
    return (this.caught.get(liar) ?? Number.POSITIVE_INFINITY) <= t;
  }

  partitionAt(t: number): readonly (readonly number[])[] | null {
    return this.partitions.findLast(({ at }) => at <= t)?.groups ?? null;
  }

  disagreementAt(t: number) {
    return this.disagreement !== null && this.disagreement.at <= t ? this.disagreement : null;
  }
}
