import type { Random } from "@bft/basics/random";
import { getOrCreate, objectOf, without } from "@bft/core";
import type { Ids } from "@bft/sim";
import { pickWeighted } from "../../driver/archive.ts";
import { LinkFaults } from "../../driver/link-faults.ts";
import type { Strategy } from "../../driver/strategy.ts";
import { AIMS, type Aims } from "../../tuning/programs.ts";
import { HOP_MS, powerOf, replicaOf, type Setting, type Sides, sidesAround } from "./setting.ts";
import { type Message, NIL, type Sight, UNKNOWN } from "./sight.ts";

/**
 * Why a message is stopped. If the cluster is stuck, it gets them in this order: what is only `spare`, what keeps a
 * quorum `secret`, and what might tell that a replica has `decided`.
 */
export const REASONS = ["spare", "secret", "decided"] as const;

/** What happens to a message on one link. A number is a time in ms, after which the message is judged again. */
export type Verdict = "passes" | (typeof REASONS)[number] | number;

/** Who may see a quorum in the phase that locks, and in the one that decides. Null allows it to everybody. */
type Witnesses = Readonly<Record<"lockers" | "deciders", Ids | null>>;

/**
 * A round whose two sides have only the target in common.
 * It restarts after its message in `phase`, and changes sides.
 */
type Split = Readonly<{ sides: Sides; phase: number }>;

/** Long enough for all phases of a round. */
const MOMENT_MS = 5 * HOP_MS;

/**
 * Chooses who hears whom in one round. Each choice is made when the first message needs it, from what is known then.
 */
export class Round {
  readonly name: string;
  readonly strategy: Strategy;
  /** The replica that most faults single out. */
  readonly target: number;
  /** The correct replicas that have spoken in this round. */
  readonly speakers = new Set<number>();
  /** Null in most rounds, and until the leader is known. */
  split: Split | null = null;
  hasChangedSides = false;
  readonly #setting: Setting;
  readonly #sight: Sight;
  readonly #noise: LinkFaults;
  readonly #choices = new Map<string, unknown>();
  /** What each process has sent or got, by type and height. */
  readonly #known = new Map<string, Message[]>();
  #leader: number | null = null;
  #witnesses: Witnesses | null = null;

  constructor(name: string, strategy: Strategy, setting: Setting, sight: Sight) {
    this.name = name;
    this.strategy = strategy;
    this.#setting = setting;
    this.#sight = sight;
    this.#noise = new LinkFaults(strategy, setting.correct, setting.rates.noise);
    this.target = this.#noise.target;
  }

  get #tuning() {
    return this.#setting.tuning.programs.round;
  }

  get lockers(): Ids {
    return this.#witnesses?.lockers ?? [];
  }

  /** True if another replica should decide alone, with the help of this one. */
  reliesOn(replica: number): boolean {
    const deciders = this.#witnesses?.deciders ?? [];
    return deciders.length > 0 && !deciders.includes(replica);
  }

  /** Draws a choice once. */
  choose<T>(name: string, draw: (random: Random) => T): T {
    if (!this.#choices.has(name)) this.#choices.set(name, draw(this.strategy.choice(name)));
    return this.#choices.get(name) as T;
  }

  happens(name: string, probability: number): boolean {
    return probability > 0 && this.choose(name, (random) => random.next()) < probability;
  }

  /** Draws an option by its weight. In a run with a high `focus`, the heavy ones nearly always win. */
  #prefer<Option extends string>(name: string, weights: Readonly<Record<Option, number>>): Option {
    const weightOf = (option: Option) => weights[option] ** this.#setting.focus;
    return this.choose(name, (random) => pickWeighted(random, Object.keys(weights) as Option[], weightOf) as Option);
  }

  #leans(name: string, probability: number): boolean {
    return this.#prefer(name, { yes: probability, no: 1 - probability }) === "yes";
  }

  noteSent(message: Message): void {
    if (message.isLie) return;
    if (message.phase === 0 && this.#leader === null) {
      this.#leader = replicaOf(this.#setting, message.from);
      this.#drawSplit();
    }
    this.noteHeard(message, message.from);
  }

  /** Two values need a leader that lies, or one that forgets its proposal. */
  #drawSplit(): void {
    const { twins, habits, correct, aimsRestarts } = this.#setting;
    const isFit = twins.length > 0 && this.#sight.ahead.length === 0 && (this.#isLedByTwin || this.#leader === this.target);
    if (!aimsRestarts || !isFit || !this.happens("split", this.#tuning.split[this.#isLedByTwin ? "twinLeader" : "correctLeader"]))
      return;
    const random = this.strategy.choice("sides");
    const sides = sidesAround(this.#setting, this.target, (ids) => shuffled(ids, random));
    if (this.#isLedByTwin && this.happens("outvoted", this.#tuning.loneSide)) {
      // The others decide without the target, which must then accept a value that it has not voted for.
      const [first, second] = sides;
      const joining = first.filter((id) => correct.includes(id));
      this.split = {
        sides: [without(first, ...joining), [...second, ...joining]],
        phase: random.below(habits.phases.length - 1),
      };
      this.#witnesses = { lockers: null, deciders: null };
      return;
    }
    this.split = { sides, phase: this.#isLedByTwin ? random.below(habits.phases.length) : 0 };
    this.#witnesses = { lockers: null, deciders: [this.target, ...sides[0].filter((id) => correct.includes(id))] };
  }

  #bySide(message: Message, to: number, { sides: [, second], phase }: Split): Verdict {
    const { correct, habits } = this.#setting;
    const isSecond = (id: number) => (id === this.target ? this.hasChangedSides : second.includes(id));
    const isVote = message.phase >= 0 && !this.#isProposal(message);
    if (to === this.target && !this.hasChangedSides && isVote && message.phase >= phase) return "secret";
    // Some engines leave a round only after a quorum of last votes, for whatever values.
    const endsRound = message.phase === habits.phases.length - 1 && correct.includes(message.from);
    if (!endsRound && (message.isLie || isSecond(message.from)) !== isSecond(to)) return "secret";
    // A certificate would spare the target from counting the votes itself.
    if (to === this.target && this.hasChangedSides && message.phase < 0) return MOMENT_MS;
    return isVote ? this.#vote(message, to) : "passes";
  }

  noteHeard(message: Message, process: number): void {
    this.#knownTo(process, message).push(message);
  }

  #knownTo(process: number, { type, height }: Pick<Message, "type" | "height">): Message[] {
    return getOrCreate(this.#known, `${process} ${height} ${type}`, () => []);
  }

  /** @param hasWaited true if an earlier verdict has stopped the message */
  judge(message: Message, to: number, hasWaited: boolean): Verdict {
    const { from, type, height } = message;
    if (this.#sight.ahead.includes(from) && !hasWaited && this.#leans("mute", this.#tuning.muteDecider)) return "decided";
    const hasSide = message.value !== NIL && (message.phase >= 0 || !this.#setting.habits.complaints.includes(type));
    if (this.split !== null && hasSide) return this.#bySide(message, to, this.split);
    const verdict = this.#byRole(message, to);
    if (typeof verdict === "string" && verdict !== "passes") return verdict;
    const noise = this.#noise.deliveryOf(`${type} ${height}`, from, to);
    if (noise === "lost") return "spare";
    const isForOne = message.isLie && !this.#sight.rivalsDecision(message);
    if (isForOne && to !== this.target && !this.happens("lie to all", this.#tuning.lieToAll)) return "secret";
    const voice = this.#setting.correct.includes(from) || message.isLie ? "passes" : this.#byVoice(message, to);
    if (voice === "spare") return voice;
    if (hasWaited) return "passes";
    if (to === this.target && !message.isLie && this.#leans("laggard", this.#tuning.laggard))
      return this.choose("lag", (random) => random.pick(this.#tuning.lagTimeouts)) * this.#setting.habits.timeoutMs;
    if (voice !== "passes") return voice;
    return noise === "delayed" ? MOMENT_MS : verdict;
  }

  /** True if the message would tell the process what it must not know. */
  reveals(message: Message, to: number): boolean {
    return this.#byRole(message, to) === "secret";
  }

  #byRole(message: Message, to: number): Verdict {
    if (this.#isProposal(message)) return this.#proposal(message, to);
    if (message.phase >= 0) return this.#vote(message, to);
    return this.#setting.habits.complaints.includes(message.type) ? this.#complaint(message) : this.#other(message, to);
  }

  /** In some protocols, the leader's vote is its proposal. */
  #isProposal({ phase, from, isLie }: Message): boolean {
    return phase === 0 && (isLie || replicaOf(this.#setting, from) === this.#leader);
  }

  #proposal(message: Message, to: number): Verdict {
    if (this.#sight.rivalsDecision(message) || this.#locksAfterNil(to, message)) return "passes";
    if (this.#leans(`no proposal ${message.height}`, this.#tuning.noProposal) || this.#blind(message.value).includes(to))
      return "secret";
    return to === this.target && this.happens("late proposal", this.#tuning.lateProposal) ? MOMENT_MS : "passes";
  }

  get #hasBlindLocker(): boolean {
    return this.#setting.habits.votesNil && this.happens("blind locker", this.#tuning.blindLocker);
  }

  /** True if the process has given up on the proposal, and should get it for its lock. */
  #locksAfterNil(process: number, { height }: Message): boolean {
    if (!this.#hasBlindLocker || !this.lockers.includes(process)) return false;
    const votes = this.#knownTo(process, { type: this.#setting.habits.phases[1] ?? "", height });
    return votes.some(({ from }) => from === process) && this.happens("proposal after nil", this.#tuning.proposalAfterNil);
  }

  /** Who misses the proposal. The others must still be a quorum, without those whose locks forbid this value. */
  #blind(value: string): Ids {
    return this.choose("blind", (random) => {
      const { correct, habits, twins } = this.#setting;
      if (correct.some((id) => this.#refuses(id, value))) return [];
      const who = this.#prefer("whom to blind", this.#tuning.blind[habits.votesNil ? "withNil" : "withoutNil"]);
      const copies = this.#isLedByTwin ? [] : without(twins.flat(), ...this.#knowingCopies(value));
      if (who === "nobody") return [];
      if (this.#sight.ahead.length > 0 || (who === "copy" && copies.length > 0)) return copies;
      return [...this.#few(shuffled(without(correct, this.#leader ?? -1), random)), ...(who === "both" ? copies : [])];
    });
  }

  /** True if the process will probably vote for nil, because of its lock. */
  #refuses(process: number, value: string): boolean {
    return this.#setting.habits.votesNil && (this.#sight.lockOf(process)?.value ?? value) !== value;
  }

  /** Lets a vote pass unless it would complete a quorum at a process that must not see one. */
  #vote(message: Message, to: number): Verdict {
    const { habits, quorum } = this.#setting;
    const { value, from } = message;
    if (value === NIL || this.#maySeeQuorum(message, to)) return "passes";
    if (!habits.votesNil && !this.happens("near miss", this.#tuning.nearMiss)) return "secret";
    const known = this.#knownTo(to, message);
    const voters = known.filter((each) => each.value === value).map((each) => each.from);
    const mightJoin = !known.some((each) => each.from === to);
    return powerOf(this.#setting, [...voters, from, ...(mightJoin ? [to] : [])]) < quorum ? "passes" : "secret";
  }

  #maySeeQuorum(message: Message, process: number): boolean {
    if (this.#sight.rivalsDecision(message)) return true;
    this.#witnesses ??= this.#drawWitnesses(message.value);
    const fromEnd = this.#setting.habits.phases.length - 1 - message.phase;
    const { lockers, deciders } = this.#witnesses;
    return [deciders, lockers][fromEnd]?.includes(process) ?? true;
  }

  #drawWitnesses(value: string): Witnesses {
    const { correct, quorum } = this.#setting;
    const named = this.#setting.tuning.programs.aims[this.#sight.standingOf(value)];
    const others = objectOf(AIMS, () => this.#tuning.otherAim) as Aims;
    const aim = this.#prefer("aim", { ...others, ...named });
    const random = this.strategy.choice("witnesses");
    const { ahead, locked } = this.#sight;
    const avoided = this.happens("spread", this.#tuning.spreadLocks) ? locked : [];
    const isUnfit = (id: number) => this.#blind(value).includes(id) !== this.#hasBlindLocker;
    const rank = (id: number) => 2 * Number(isUnfit(id)) + Number(avoided.includes(id));
    const order = shuffled(without(correct, ...ahead), random).sort((a, b) => rank(a) - rank(b));
    const copies = this.#knowingCopies(value);
    const enough = order.filter((_, index) => powerOf(this.#setting, [...copies, ...order.slice(0, index)]) < quorum);
    // Most leaders take turns. The next one always hears itself, and must not be the one that has left.
    const heir =
      this.#leans("heir", this.#tuning.spareNextLeader) && this.#leader !== null
        ? (this.#leader + 1) % this.#setting.plan.replicas
        : -1;
    const few = this.#few(without(order, heir));
    switch (aim) {
      case "nothing":
        return { lockers: [], deciders: [] };
      case "hidden-quorum":
        return { lockers: copies, deciders: [] };
      case "lone-lock":
        // A correct program can't decide with so few locks. A wrong one gets the chance.
        return { lockers: [...few, ...(this.#leans("liar locks", this.#tuning.liarLocks) ? copies : [])], deciders: few };
      case "many-locks":
        return { lockers: [...enough, ...copies], deciders: [] };
      case "lone-decision":
        return { lockers: [...enough, ...copies], deciders: this.#few(shuffled(without(enough, heir), random)) };
      case "decision":
        return { lockers: null, deciders: null };
    }
  }

  /** The first of these replicas that a quorum can do without. */
  #few(replicas: Ids): Ids {
    const few: number[] = [];
    for (const id of replicas) if (powerOf(this.#setting, [...few, id]) <= this.#setting.plan.faults) few.push(id);
    return few;
  }

  #complaint({ from }: Message): Verdict {
    const { correct } = this.#setting;
    const unheard = this.choose("unheard", (random) => {
      const who = this.#sight.ahead.length > 0 ? "nobody" : this.#prefer("whom to leave out", this.#tuning.unheard);
      return this.#few({ latest: this.#sight.locked, any: shuffled(correct, random), nobody: [] }[who]);
    });
    if (unheard.includes(from)) return "spare";
    const hops = this.happens("shuffle", this.#tuning.shuffle) ? this.choose(`turn of ${from}`, (random) => random.below(3)) : 0;
    return hops === 0 ? "passes" : HOP_MS + hops;
  }

  /** A message outside the phases can be a certificate, which tells as much as a quorum of votes. */
  #other({ from, type }: Message, to: number): Verdict {
    const { kind, habits } = this.#setting;
    const isKeptInDark = this.#witnesses?.lockers?.includes(to) === false;
    // What such an engine sends only when it waits is gossip, with the votes of any round.
    const isGossip = habits.votesNil && !habits.usual.includes(type);
    if (!this.happens("discretion", this.#setting.rates.discretion)) return "passes";
    if (isGossip) return "decided";
    return isKeptInDark && (kind === "engine" || this.lockers.includes(from)) ? "secret" : "passes";
  }

  get #isLedByTwin(): boolean {
    return this.#setting.plan.twins.includes(this.#leader ?? -1);
  }

  /**
   * Which copy of each twin the others hear, if they hear one. Usually, that is the one with the older lock, or none.
   */
  get #speakingCopy(): number {
    return this.choose("speaker", () => {
      const [first = -1, second = -1] = this.#setting.twins[0]?.map((copy) => this.#sight.lockOf(copy)?.round) ?? [];
      return Number(first >= second !== this.#leans("swap voices", this.#tuning.swapCopies));
    });
  }

  /** The copies that may see quorums. They must vote for this value, and a leader's copy votes only for its own. */
  #knowingCopies(value: string): Ids {
    return this.choose("knowing copies", () => {
      const isSpeaker = this.#isLedByTwin || this.#leans("swap copies", this.#tuning.swapCopies);
      const index = isSpeaker ? this.#speakingCopy : 1 - this.#speakingCopy;
      return this.#setting.twins.map(
        (copies) => copies[this.#refuses(copies[index] as number, value) ? 1 - index : index] as number,
      );
    });
  }

  /** Of what the copies of a twin say, a process gets what suits the adversary. The rest only fills a gap. */
  #byVoice(message: Message, to: number): Verdict {
    const setting = this.#setting;
    const voices = this.#isLedByTwin
      ? this.#prefer("leader's voices", this.#tuning.leaderVoices)
      : this.#prefer("voices", this.#tuning.voices);
    const liar = replicaOf(setting, message.from);
    const isRival = ({ from, isLie }: Message) => replicaOf(setting, from) === liar && (isLie || from !== message.from);
    if (voices !== "both" && this.#knownTo(to, message).some(isRival)) return "spare";
    if (this.#sight.rivalsDecision(message)) return "passes";
    if (message.phase >= 0 && !this.#isProposal(message)) return voices === "both" ? "passes" : this.#liarsVote(message, to);
    const copy = voices === "one" ? this.#speakingCopy : this.#sideOf(to);
    return setting.twins.some((copies) => copies[copy] === message.from) ? "passes" : MOMENT_MS;
  }

  #sideOf(process: number): number {
    if (!this.happens("lone side", this.#tuning.loneSide)) return this.choose(`side of ${process}`, (random) => random.below(2));
    return process === this.target ? 1 - this.#speakingCopy : this.#speakingCopy;
  }

  #liarsVote(message: Message, to: number): Verdict {
    const { value, height, from } = message;
    const { phases, votesNil } = this.#setting.habits;
    if (value === NIL) return this.#witnesses !== null && !this.#maySeeQuorum(message, to) ? "passes" : MOMENT_MS;
    // The other copy's vote for nil can end the phase without a quorum.
    if (votesNil && !this.#maySeeQuorum(message, to)) return "spare";
    const [proposal] = this.#knownTo(to, { type: phases[0] ?? "", height });
    if (!this.#isLedByTwin) return "passes";
    return proposal?.from === from || (value !== UNKNOWN && proposal?.value === value) ? "passes" : MOMENT_MS;
  }
}

function shuffled(ids: Ids, random: Random): number[] {
  return random.sample(ids, ids.length);
}
