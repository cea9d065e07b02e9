import { distinct, getOrCreate, truthy } from "@bft/core";
import type { Crossing, Ids, Step } from "@bft/sim";
import { idIn, type Journal, type Topic } from "@bft/sim/program";
import type { Score } from "../../driver/archive.ts";
import type { Tuning } from "../../tuning/table.ts";
import { powerOf, type Setting } from "./setting.ts";

/** The value of a vote for nothing, and that of a message which doesn't show its value. */
export const NIL = "nil";
export const UNKNOWN = "?";

/** A message as the adversary understands it. */
export interface Message extends Topic {
  readonly from: number;
  /** Its place in the phases, or -1. */
  readonly phase: number;
  readonly value: string;
  readonly isLie: boolean;
}

/** What the votes of one height have left behind. */
interface Contest {
  /** The values that have had a quorum in the phase that locks, in the order of their rounds. */
  readonly quorums: string[];
  /** The latest vote of each process in the last phase. The latest of them comes last. */
  readonly locks: Map<number, Message>;
  /** Who has spoken for another value than the one that a replica has decided alone. */
  readonly challengers: Set<number>;
}

/** What the adversary has seen of one run: votes, locks and decisions. It reads only what is sent and decided. */
export class Sight {
  /** The correct replicas that have decided more than the others, if the others are a quorum without them. */
  ahead: Ids = [];
  readonly #setting: Setting;
  readonly #journal: Journal;
  /** The values that correct replicas have decided, by height. */
  readonly #decided = new Map<number, string>();
  readonly #deciders = new Map<string, number[]>();
  readonly #heights = new Map<number, number>();
  readonly #voters = new Map<string, Set<number>>();
  readonly #votes = new Map<string, string>();
  readonly #contests = new Map<number, Contest>();
  #hasDoubleVote = false;

  constructor(setting: Setting, journal: Journal) {
    this.#setting = setting;
    this.#journal = journal;
  }

  /** The number of heights that some correct replica has decided. */
  get decisions(): number {
    return this.#decided.size;
  }

  /** In the order of their first decisions. */
  get decidedValues(): readonly string[] {
    return [...this.#deciders.keys()];
  }

  decidersOf(value: string): Ids {
    return this.#deciders.get(value) ?? [];
  }

  /** The lowest height that only the replicas `ahead` have decided, or else the next one. */
  get #contested(): number {
    const others = [...this.#heights].filter(([id]) => !this.ahead.includes(id)).map(([, height]) => height);
    return Math.max(this.#setting.habits.firstHeight - 1, ...others) + 1;
  }

  get #contest(): Contest {
    return getOrCreate(this.#contests, this.#contested, () => ({ quorums: [], locks: new Map(), challengers: new Set() }));
  }

  /** The correct replicas that hold a lock, the latest first. */
  get locked(): Ids {
    return [...this.#contest.locks.keys()].filter((id) => this.#setting.correct.includes(id)).reverse();
  }

  /** The values that somebody has locked, or whose old votes can still unlock a replica. */
  get rivals(): readonly string[] {
    const { quorums, locks } = this.#contest;
    const locked = [...locks.values()].map(({ value, round }) => (value === UNKNOWN ? `${value}${round}` : value));
    return distinct([...(this.#setting.habits.votesNil ? quorums : []), ...locked]);
  }

  get isPromising(): boolean {
    return this.ahead.length > 0 || this.rivals.length > 1;
  }

  /** True if correct replicas that have not decided are locked on different values. */
  get hasRivalLocks(): boolean {
    const open = this.locked.filter((id) => !this.ahead.includes(id));
    return distinct(open.map((id) => this.lockOf(id)?.value)).length > 1;
  }

  lockOf(process: number): Message | undefined {
    return this.#contest.locks.get(process);
  }

  noteDecisions({ process, honest }: Step): void {
    if (!this.#setting.correct.includes(process)) return;
    for (const effect of honest) {
      if (effect.kind === "decided") this.#decide(process, effect.height, effect.value);
      if (effect.kind === "executed" && this.#journal.blocks.count === 0) this.#decide(process, effect.seq, effect.digest);
    }
  }

  #decide(replica: number, height: number, value: string): void {
    const { correct, plan } = this.#setting;
    this.#decided.set(height, value);
    getOrCreate(this.#deciders, value, () => []).push(replica);
    this.#heights.set(replica, Math.max(height, this.#heights.get(replica) ?? 0));
    const top = Math.max(...this.#heights.values());
    const first = correct.filter((id) => this.#heights.get(id) === top);
    this.ahead = powerOf(this.#setting, first) <= plan.faults ? first : [];
  }

  read({ from, signed }: Crossing): Message {
    const { phases, namesValues } = this.#setting.habits;
    const journal = this.#journal;
    const topic = journal.topicOf(signed);
    const phase = phases.indexOf(topic.type);
    const isLie = journal.lies.has(idIn(signed)) && journal.originOf(signed) === undefined;
    const isAboutRequests = this.#setting.kind === "course" && phase >= 0;
    const named = journal.voteIn(signed) ?? (isAboutRequests ? journal.requestIn(signed) : undefined);
    const value = named ?? (namesValues && phase > 0 && !isLie ? NIL : UNKNOWN);
    const { type, height, round, hasRound } = topic;
    return { type, height, round, hasRound, from, phase, value, isLie };
  }

  /** @param round the name of the message's round */
  noteVote(message: Message, round: string): void {
    const { correct, habits, quorum, kind } = this.#setting;
    const { from, phase, value, height } = message;
    if (phase < 0 || message.isLie) return;
    const first = getOrCreate(this.#votes, `${round} ${height} ${phase} ${from}`, () => value);
    this.#hasDoubleVote ||= first !== value && height > 0 && correct.includes(from);
    const isElsewhere = (habits.hasRoundsPerHeight || (kind === "course" && height > 0)) && height !== this.#contested;
    if (value === NIL || isElsewhere) return;
    const { quorums, locks, challengers } = this.#contest;
    if (this.rivalsDecision(message)) challengers.add(from);
    if (phase === habits.phases.length - 1) {
      locks.delete(from);
      locks.set(from, message);
    }
    if (phase !== Math.max(1, habits.phases.length - 2)) return;
    const voters = getOrCreate(this.#voters, `${round} ${height} ${value}`, () => new Set<number>());
    if (powerOf(this.#setting, voters) < quorum && powerOf(this.#setting, voters.add(from)) >= quorum) quorums.push(value);
  }

  /** True if the message is for another value than a replica has decided alone. */
  rivalsDecision({ value, height }: Message): boolean {
    if (this.ahead.length === 0 || value === NIL || value === UNKNOWN) return false;
    const { kind, habits } = this.#setting;
    const decided = this.#decided.get(
      kind === "engine" && !habits.hasRoundsPerHeight ? this.#contested : height || this.#contested,
    );
    return decided !== undefined && decided !== value;
  }

  /** How a round about this value relates to the earlier ones. */
  standingOf(value: string): keyof Tuning["programs"]["aims"] {
    if (this.ahead.length > 0) return value === this.#decided.get(this.#contested) ? "decided" : "unknown";
    const earlier = this.rivals;
    if (earlier.length > 1 || this.#setting.aimsRestarts) return "ripe";
    if (earlier.length === 0) return "open";
    return value !== UNKNOWN && earlier.every((each) => each === value) ? "same" : "rival";
  }

  /** Null if nothing is at stake. */
  score(depth: number): Score | null {
    const { weights } = this.#setting.tuning.programs;
    const { correct, plan, rates } = this.#setting;
    const { quorums, locks, challengers } = this.#contest;
    if (this.rivals.length === 0 && !this.#hasDoubleVote) return null;
    const features = truthy<keyof typeof weights>([
      this.ahead.length > 0 && "loneDecision",
      this.rivals.length > 1 && "rivalQuorums",
      this.hasRivalLocks && "rivalLocks",
      this.#setting.habits.hasRoundsPerHeight && correct.some((id) => challengers.has(id)) && "challenge",
      this.#hasDoubleVote && "doubleVote",
    ]);
    const held = [...locks].map(([id, { value }]) => `${id}:${quorums.indexOf(value)}`).sort();
    return {
      depth,
      name: features.join(),
      weight: features.reduce((product, feature) => product * weights[feature], 1),
      cell: `${plan.twins} ${this.ahead} ${held} ${rates.lies > 0} ${rates.restarts > 0}`,
    };
  }
}
