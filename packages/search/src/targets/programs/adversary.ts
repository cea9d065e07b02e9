import { getOrCreate } from "@bft/core";
import { type Crossing, EVERY_TYPE, kill, lie, powerCut, restart } from "@bft/sim";
import { idIn, type LieDraft, SUPPORT, type Topic } from "@bft/sim/program";
import { REASONS, Round } from "./round.ts";
import { lineFor, TORN_RECORDS } from "./script.ts";
import { HOP_MS, powerOf } from "./setting.ts";
import { type Message, NIL, UNKNOWN } from "./sight.ts";
import type { ReactiveOpponent, Stage } from "./stage.ts";

/** A replica that dies just after its step is back by then. */
const RESTARTED_MS = 3;

type Sent = Readonly<{ message: Message; round: Round }>;

/** A message that the adversary has stopped on one link. `reason` is null while it only waits for a moment. */
type Stopped = Sent & { readonly crossing: Crossing; reason: (typeof REASONS)[number] | null };

/**
 * Sees each message as it is sent. `Round` says which ones to stop; this class delivers them later, lies and restarts.
 * The section "Programs" of this package's README defines the terms, such as sight, habits, cue and last words.
 */
export class Adversary implements ReactiveOpponent {
  readonly #stage: Stage;
  readonly #rounds = new Map<string, Round>();
  /** The rounds that the cluster has entered, in their order. */
  readonly #entered: Round[] = [];
  /** The highest round in which each process has spoken, at its latest height. */
  readonly #places = new Map<number, Pick<Topic, "height" | "round">>();
  readonly #sent = new Map<string, Sent>();
  readonly #stopped = new Set<Stopped>();
  readonly #cues = new Map<string, Readonly<{ message: string; names: readonly string[] }>>();
  /** The messages that get lost because their senders die. */
  readonly #lastWords = new Set<Message>();
  /** The rounds in which liars try all their lies, each with the first false proposal that rivals the decision. */
  readonly #challenges = new Map<Round, Message | null>();
  /** The rounds with an invented proposal. */
  readonly #falselyLed = new Set<Round>();
  readonly #lost: Crossing[] = [];
  readonly #done = new Set<string>();
  #isOver = false;

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  get #tuning() {
    return this.#stage.setting.tuning.programs.moves;
  }

  /** The messages that have not arrived. */
  get stopped(): readonly Crossing[] {
    return [...this.#lost, ...[...this.#stopped].map(({ crossing }) => crossing)];
  }

  get #isCalm(): boolean {
    return this.#isOver || this.#stage.sight.decisions < this.#stage.setting.calmDecisions;
  }

  stops(crossing: Crossing): boolean {
    if (this.#isCalm) return false;
    const { from, to, signed } = crossing;
    const { message, round } = getOrCreate(this.#sent, `${from} ${idIn(signed)}`, () => this.#see(crossing));
    if (this.#lastWords.has(message) || this.#isUselessLie(message, round)) {
      this.#lost.push(crossing);
      return true;
    }
    const verdict = round.judge(message, to, false);
    if (verdict === "passes") {
      round.noteHeard(message, to);
      return false;
    }
    const stopped = { message, round, crossing, reason: typeof verdict === "number" ? null : verdict };
    this.#stopped.add(stopped);
    if (typeof verdict === "number") this.#later(verdict, () => this.#judgeAgain(stopped));
    return true;
  }

  /** In a challenge, the replicas hear one false proposal, and the votes for it. */
  #isUselessLie(message: Message, round: Round): boolean {
    if (!message.isLie || !this.#challenges.has(round)) return false;
    const { sight } = this.#stage;
    const wantsOldLock = sight.rivals.length > 1 && round.happens("old lock", this.#tuning.oldLock);
    const isRival =
      message.phase === 0 && sight.rivalsDecision(message) && (!wantsOldLock || sight.rivals.includes(message.value));
    const chosen = this.#challenges.get(round) ?? (isRival ? message : null);
    this.#challenges.set(round, chosen);
    return message.phase === 0 ? message !== chosen : message.value !== chosen?.value;
  }

  #see(crossing: Crossing): Sent {
    const { sight, setting } = this.#stage;
    const message = sight.read(crossing);
    const { from, type, phase } = message;
    const isStep = !message.isLie && (phase >= 0 || setting.habits.complaints.includes(type));
    const round = this.#roundAt(this.#placeOf(message, isStep));
    if (isStep && setting.correct.includes(from)) this.#enter(round, message);
    round.noteSent(message);
    sight.noteVote(message, round.name);
    if (phase === 0) this.#recallVotes(message, round);
    if (phase > 0 && isStep) this.#mixRounds(message, round);
    if (isStep && this.#isFirst(`${from} ${type} in ${round.name}`)) {
      if (setting.correct.includes(from)) this.#stage.onProgress();
      this.#timeOutEarly(message, round);
      this.#deliverLate(message, round);
      // The adversary had left room for this process's own vote, or has waited for it with the proposal.
      if (phase > 0 && setting.habits.votesNil) this.#later(1, () => this.#reconsider(message, round));
      // This comes last, because a dead replica would miss what the other moves deliver.
      if (setting.correct.includes(from)) this.#restart(message, round);
    }
    return { message, round };
  }

  /** A message that names no round is about that of its sender, and each complaint then begins a new one. */
  #placeOf(message: Message, isStep: boolean): Pick<Topic, "height" | "round"> {
    const before = this.#places.get(message.from) ?? { height: message.height, round: 0 };
    const place = message.hasRound
      ? message
      : { height: before.height, round: before.round + Number(isStep && message.phase < 0) };
    if (isStep) this.#places.set(message.from, place);
    return place;
  }

  #roundAt({ height, round }: Pick<Topic, "height" | "round">): Round {
    const { setting, sight } = this.#stage;
    const name = setting.habits.hasRoundsPerHeight ? `${height}/${round}` : `${round}`;
    return getOrCreate(this.#rounds, name, () => new Round(name, this.#stage.strategyFor(name), setting, sight));
  }

  #enter(round: Round, { from, height }: Message): void {
    const { setting } = this.#stage;
    if (this.#entered.includes(round) || powerOf(setting, round.speakers.add(from)) <= setting.plan.faults) return;
    this.#entered.push(round);
    this.#stage.onRound(round.name);
    this.#editMessages(round);
    const before = this.#entered.at(-2);
    if (setting.kind === "engine" && !setting.habits.hasRoundsPerHeight && round.happens("follow", this.#tuning.follow))
      this.#later(1, () => this.#deliver((each) => each.round === before && this.#keepsContest(each)));
    // The previous height is decided. Let the slower replicas finish it, because this height needs their votes.
    if (setting.habits.hasRoundsPerHeight && this.#isFirst(`height ${height}`))
      this.#later(1, () => this.#deliver(({ message, reason }) => message.height < height || reason === "decided"));
  }

  #reconsider({ from, type }: Message, round: Round): void {
    const isAffected = (message: Message) => message.type === type || message.phase === 0;
    for (const each of [...this.#stopped])
      if (each.round === round && each.crossing.to === from && isAffected(each.message) && each.reason === "secret")
        this.#judgeAgain(each);
  }

  #judgeAgain(stopped: Stopped): void {
    const verdict = stopped.round.judge(stopped.message, stopped.crossing.to, true);
    if (verdict === "passes" || typeof verdict === "number") this.#arrive(stopped);
    else stopped.reason = verdict;
  }

  /** A value that is proposed again might need its old quorum, which most replicas have not seen. */
  #recallVotes(proposal: Message, round: Round): void {
    const { setting } = this.#stage;
    const { value } = proposal;
    if (value === NIL || value === UNKNOWN || !round.happens("old votes", this.#tuning.oldVotes)) return;
    const isOld = ({ message, round: its }: Stopped) =>
      its !== round && message.value === value && message.phase < setting.habits.phases.length - 1;
    this.#later(HOP_MS, () => this.#deliver(isOld));
  }

  /** A replica that votes gets the same votes of earlier rounds. It must not count them together. */
  #mixRounds({ from, type, value }: Message, round: Round): void {
    if (value === NIL || this.#stage.sight.ahead.length > 0 || !round.lockers.includes(from)) return;
    const isAlike = ({ message, crossing }: Stopped) => crossing.to === from && message.type === type && message.value === value;
    if (round.happens(`mixed ${type}`, this.#tuning.mixedRounds))
      this.#later(1, () => this.#deliver((each) => each.round !== round && isAlike(each)));
  }

  /** After one of its steps, a process gets what it has missed in this round or an earlier one. */
  #deliverLate({ from, type }: Message, round: Round): void {
    const { setting, sight } = this.#stage;
    if (!round.happens("late", setting.rates.late)) return;
    const late = round.choose("late messages", (random) => ({
      after: random.pick(this.#types),
      isForAll: random.chance(this.#tuning.lateForAll),
      round: random.pick([...this.#entered.slice(-this.#tuning.lateRounds), null]),
      mayDecide: random.chance(this.#tuning.lateDecision),
    }));
    if (late.after !== type || !(late.isForAll || from === round.target)) return;
    const isDecisive = ({ message, reason }: Stopped) =>
      reason === "decided" || ((late.isForAll || sight.ahead.length > 0) && message.phase === setting.habits.phases.length - 1);
    const isDue = (each: Stopped) => (late.round === null ? each.round !== round : each.round === late.round);
    this.#later(1, () =>
      this.#deliver((each) => each.crossing.to === from && isDue(each) && (late.mayDecide || !isDecisive(each))),
    );
  }

  get #types(): readonly string[] {
    const { phases, complaints } = this.#stage.setting.habits;
    return [...phases, ...complaints];
  }

  /** Most restarts come just after a promise that a quorum needs. The replica then gets a reason to break it. */
  #restart(last: Message, round: Round): void {
    const { from, phase, value } = last;
    const { setting, script, sight } = this.#stage;
    const crash = () => script.carryOut(kill(from, 0, TORN_RECORDS));
    const missed = () => [...this.#stopped].filter(({ crossing }) => crossing.to === from);
    if (round.split !== null) {
      if (from !== round.target || phase < round.split.phase || !this.#isFirst(`split ${round.name}`)) return;
      this.#later(1, () => {
        crash();
        round.hasChangedSides = true;
      });
      this.#later(RESTARTED_MS, () => {
        for (const each of missed()) if (each.round === round) this.#judgeAgain(each);
      });
    } else if (!setting.aimsRestarts) this.#crashAnywhere(last, round);
    else if (phase < 0 || value === NIL) {
      // It has given up on a round, and gets what it would have needed to vote there.
      if (from !== round.target || sight.ahead.length > 0 || !round.happens("return", setting.rates.restarts)) return;
      this.#later(1, crash);
      const isTempting = (each: Stopped) => each.message.phase >= 0 && this.#keepsContest(each);
      this.#later(RESTARTED_MS, () => this.#deliver(isTempting, missed()));
    } else if (phase === setting.habits.phases.length - 1 && round.reliesOn(from)) {
      // Only its lock protects the decision from the rivals of later rounds.
      this.#later(1, crash);
    }
  }

  /** After one of its steps, a replica dies, at once or within the next one. */
  #crashAnywhere(last: Message, round: Round): void {
    const { from, type } = last;
    const { setting, script } = this.#stage;
    if (!round.happens("restart", setting.rates.restarts)) return;
    const crash = round.choose("crash", (random) => ({
      after: random.pick(this.#types),
      victims: random.pick(this.#tuning.victims),
      afterMs: random.pick(this.#tuning.crashHops) * HOP_MS,
      effects: random.pick(this.#tuning.crashEffects),
      losesPower: setting.kind === "engine" && random.chance(this.#tuning.powerCut),
      losesWords: random.chance(this.#tuning.lostWords),
      isRepeated: random.chance(this.#tuning.repeatedCrash),
      isTempted: random.chance(this.#tuning.temptation),
    }));
    if (crash.after !== type && !crash.isRepeated) return;
    const victims = { one: [round.target], lockers: this.#stage.sight.locked, all: setting.correct }[crash.victims];
    if (!victims.includes(from)) return;
    if (crash.losesWords) {
      this.#lastWords.add(last);
      return this.#later(1, () => script.carryOut(kill(from)));
    }
    this.#later(crash.afterMs, () => script.carryOut((crash.losesPower ? powerCut : kill)(from, crash.effects, TORN_RECORDS)));
    const isTempting = ({ crossing, message, reason }: Stopped) =>
      crossing.to === from && reason !== "decided" && (reason !== "secret" || message.phase === 0);
    if (crash.isTempted) this.#later(crash.afterMs + this.#tuning.temptationHops * HOP_MS, () => this.#deliver(isTempting));
  }

  #timeOutEarly({ from, type }: Message, round: Round): void {
    const { setting, clocks } = this.#stage;
    if (setting.kind === "engine" || from !== round.target || !round.happens("early timeout", this.#tuning.earlyTimeout)) return;
    if (type === round.choose("timeout", (random) => random.pick(this.#types))) this.#later(1, () => clocks.timeOut(from));
  }

  onCrash(replica: number): void {
    this.#later(1, () => this.#stage.script.carryOut(restart(replica)));
  }

  cuesFor(replica: number, topic: Topic, draft?: LieDraft): readonly string[] {
    const { setting, script } = this.#stage;
    const { height, round, type: message } = topic;
    const offered = this.#offeredLiesFor(replica, topic);
    if (draft === undefined || !setting.lies.areInvented) return offered;
    const invented = getOrCreate(this.#cues, `invented ${replica} ${height} ${round} ${message}`, () => {
      const names = this.#isCalm ? [] : this.#invent(topic, draft);
      for (const behaviour of names) script.note({ kind: "cue", replica, behaviour, message, height, round });
      return { message, names };
    });
    return [...offered, ...invented.names];
  }

  /** After a false proposal, the liars vote for it. */
  #invent(topic: Topic, draft: LieDraft): readonly string[] {
    const { setting, inventor } = this.#stage;
    const { type } = topic;
    const round = this.#roundAt(topic);
    const phase = setting.habits.phases.indexOf(type);
    if (phase > 0 && this.#falselyLed.has(round)) return [SUPPORT];
    const wantsRival = phase === 0 && this.#challenges.has(round);
    if (!wantsRival && !round.happens(`invented ${type}`, setting.rates.lies)) return [];
    if (phase === 0) this.#falselyLed.add(round);
    const count = round.strategy.choice("lies").pick(this.#tuning.liesAtOnce);
    return inventor.liesFor(round.strategy, { type, draft, count, wantsRival });
  }

  /** The lies that a liar's program is asked for, about one of its messages. */
  #offeredLiesFor(replica: number, topic: Topic): readonly string[] {
    const { setting, script } = this.#stage;
    const { height, round: number, type } = topic;
    // A cue holds for the whole run, so the first answer for a round must stay.
    const cues = getOrCreate(this.#cues, `${replica} ${height} ${number}`, () => {
      const round = this.#isCalm ? null : this.#roundAt(topic);
      if (!round?.happens("lie", setting.rates.lies)) return { message: EVERY_TYPE, names: [] };
      const random = round.strategy.choice("lies");
      const message = random.chance(this.#tuning.lieThroughout) ? EVERY_TYPE : random.pick(this.#types);
      const names = random.sample(setting.lies.offered, random.pick(this.#tuning.liesAtOnce));
      for (const behaviour of names) script.note({ kind: "cue", replica, behaviour, message, height, round: number });
      return { message, names };
    });
    if (cues.names.length === 0) return this.#challengeFor(replica, topic);
    return cues.message === EVERY_TYPE || cues.message === type ? cues.names : [];
  }

  /** A liar that proposes after a lone decision tries all its lies, because few of them bring a rival. */
  #challengeFor(replica: number, topic: Topic): readonly string[] {
    const { setting, script, sight } = this.#stage;
    const { height, round: number, type: message } = topic;
    return getOrCreate(this.#cues, `${replica} ${height} ${number} ${message}`, () => {
      const phase = setting.habits.phases.indexOf(message);
      if (this.#isCalm || phase < 0 || sight.ahead.length === 0) return { message, names: [] };
      const round = this.#roundAt(topic);
      if (phase === 0 && round.happens("challenge", this.#tuning.challenge)) getOrCreate(this.#challenges, round, () => null);
      const { offered } = setting.lies;
      const names = this.#challenges.has(round) ? round.strategy.choice("lies").sample(offered, offered.length) : [];
      for (const behaviour of names) script.note({ kind: "cue", replica, behaviour, message, height, round: number });
      return { message, names };
    }).names;
  }

  /** From some round on, one copy of each twin tells one of the lies for which bft edits messages. */
  #editMessages(round: Round): void {
    const { setting, script } = this.#stage;
    const { lies, rates, twins } = setting;
    if (lies.edited.length === 0 || !round.happens("lie", rates.lies) || !this.#isFirst("edits")) return;
    const random = round.strategy.choice("lies");
    const name = random.pick(lies.edited);
    for (const process of twins.map((copies) => random.pick(copies))) this.#later(1, () => script.carryOut(lie(process, name)));
  }

  /** Gives a stuck cluster the messages that reveal least. False if none is left. */
  relent(): boolean {
    const { ahead } = this.#stage.sight;
    const past = this.#entered.slice(0, -1);
    const recent = [...this.#stopped].filter(({ round, crossing }) => !past.includes(round) && !ahead.includes(crossing.to));
    const isHarmless = ({ round, message, crossing }: Stopped) => !round.reveals(message, crossing.to);
    if (this.#deliver((each) => each.reason === "spare" && isHarmless(each), recent)) return true;
    return (
      this.#deliver((each) => this.#keepsContest(each), recent) ||
      this.#deliver((each) => this.#keepsContest(each)) ||
      REASONS.some((reason) => this.#deliver((each) => each.reason === reason))
    );
  }

  /** The last votes decide, and end the contest. The others only lock. */
  #keepsContest({ message, reason }: Stopped): boolean {
    return reason !== "decided" && message.phase !== this.#stage.setting.habits.phases.length - 1;
  }

  /** Stops nothing from now on. */
  end(deliversRest: boolean): void {
    this.#isOver = true;
    if (deliversRest) this.#deliver(() => true);
  }

  /** True if there was such a message. */
  #deliver(isDue: (stopped: Stopped) => boolean, among = [...this.#stopped]): boolean {
    let hasDelivered = false;
    for (const each of among) {
      if (!isDue(each)) continue;
      hasDelivered = true;
      this.#arrive(each);
    }
    return hasDelivered;
  }

  #arrive(stopped: Stopped): void {
    if (!this.#stopped.delete(stopped)) return;
    stopped.round.noteHeard(stopped.message, stopped.crossing.to);
    this.#stage.script.carryOut(lineFor("arrive", stopped.crossing));
  }

  #later(ms: number, act: () => void): void {
    this.#stage.script.after(ms, () => this.#isOver || act());
  }

  #isFirst(occasion: string): boolean {
    return this.#done.size < this.#done.add(occasion).size;
  }
}
