import type { Random } from "@bft/basics/random";
import { range, without } from "@bft/core";
import { ask, cutClient, type Ids, kill, restart } from "@bft/sim";
import { LOCKSTEP } from "../../tuning/course.ts";
import { type Held, isVote, type Mail, type Sent } from "./mail.ts";
import { TORN_RECORDS } from "./script.ts";
import { powerOf, replicaOf, type Setting } from "./setting.ts";
import type { Stage } from "./stage.ts";

/** Moves of the adversary, with the milliseconds that pass between them. */
export type Pauses<Result = void> = Generator<number, Result>;

/** What the views of one run are about. */
export interface Contest {
  /** How many sequence numbers come before the contested one. */
  readonly place: number;
  /** The view in which a replica should execute it. */
  readonly decisiveView: number;
  /** If true, chance doesn't disturb the plot before that. */
  readonly isStrict: boolean;
  /** The clients that have not asked yet. */
  readonly spareClients: number[];
  /** The values that a replica has executed, by sequence number. Empty until that includes the contested one. */
  readonly decided: Map<number, string>;
  /** The number of executed requests, when the adversary last looked. */
  executed: number;
  /** True if a correct replica has voted against what is decided. */
  hasRival: boolean;
}

type Moment = (typeof LOCKSTEP.restartMoments)[number];

/** One view of a run in lockstep. Each quorum grows one by one, so a program that needs too few gets no more. */
export class LockstepView {
  readonly hasLies: boolean;
  readonly #stage: Stage;
  readonly #setting: Setting;
  readonly #mail: Mail;
  readonly #contest: Contest;
  readonly #random: Random;
  readonly #view: number;
  readonly #all: Ids;
  /** One copy of each twin. The `ignorant` ones have the older locks, or none. */
  readonly #ignorant: Ids;
  readonly #knowing: Ids;
  readonly #leader: number;
  /** The leader's other copy, if it is a twin. */
  readonly #rival: number | undefined;
  /** The processes that hear the leader. */
  readonly #followers: Ids;
  readonly #restartAt: Moment | null;
  /** The leader's lies wait until the replicas might have forgotten why to refuse them. */
  #awaitsRestart: boolean;

  constructor(stage: Stage, mail: Mail, contest: Contest, random: Random) {
    const { plan, twins, correct, rates } = stage.setting;
    this.#stage = stage;
    this.#setting = stage.setting;
    this.#mail = mail;
    this.#contest = contest;
    this.#random = random;
    this.#view = mail.view;
    this.#all = range(plan.replicas + twins.length);
    this.#ignorant = twins.flatMap((copies) => this.#ranked(copies, (id) => this.#lockView(id)).slice(0, 1));
    this.#knowing = without(twins.flat(), ...this.#ignorant);
    const leads = (id: number) => replicaOf(stage.setting, id) === mail.view % plan.replicas;
    this.#leader = [...correct, ...this.#ignorant].find(leads) as number;
    this.#rival = this.#knowing.find(leads);
    const hasBlind = this.#strays(LOCKSTEP.blind[this.#rival === undefined ? "correctLeader" : "twinLeader"]);
    const blind = hasBlind ? random.sample(without(correct, this.#leader), plan.faults) : [];
    this.#followers = without(this.#all, ...blind, ...(this.#rival === undefined ? [] : this.#knowing));
    const restartRate = rates.restarts * (this.#view < contest.decisiveView ? LOCKSTEP.earlyRestarts : 1);
    this.#restartAt =
      stage.setting.temptation === null && random.chance(restartRate) ? random.pick(LOCKSTEP.restartMoments) : null;
    this.#awaitsRestart = this.#restartAt !== null;
    this.hasLies = random.chance(rates.lies * (this.#isDecided ? 1 : LOCKSTEP.earlyLies));
  }

  get #isDecided(): boolean {
    return this.#contest.decided.size > 0;
  }

  #strays(probability: number): boolean {
    if (this.#setting.temptation !== null) return false;
    return (this.#isDecided || !this.#contest.isStrict) && this.#random.chance(probability);
  }

  /** The contested sequence number. */
  get #height(): number {
    const first = this.#mail.heightsIn(0);
    return first[this.#contest.place] ?? first[0] ?? 1;
  }

  /** Of two locks from one view, the one against the decision counts as older. */
  #lockView(process: number): number {
    const lock = this.#mail.lockOf(process, this.#height);
    if (lock === undefined) return -1;
    return lock.round + (lock.value === this.#contest.decided.get(this.#height) ? 0.5 : 0);
  }

  /** The lowest rank comes first, and chance breaks ties. */
  #ranked(ids: Ids, rankOf: (id: number) => number = () => 0): Ids {
    return this.#random.sample(ids, ids.length).sort((a, b) => rankOf(a) - rankOf(b));
  }

  readonly #isComplaint = ({ role, round, isLie }: Sent) => role === "complaint" && round === this.#view && !isLie;

  /** Plays until the followers have the proposals. False if the replicas don't get to this view. */
  *begin(): Pauses<boolean> {
    const mail = this.#mail;
    const lateAt = this.#view > 0 && this.#strays(LOCKSTEP.late) ? this.#random.pick(["complained", "voted"]) : null;
    if (this.#view > 0) {
      if (!(yield* this.timeOut(this.#all))) return false;
      yield* this.#restartIfDue("complained");
      if (lateAt === "complained") yield* this.#resumeLastView();
      yield* this.#report(this.#leader, this.#reporters());
    }
    yield* this.#announce(this.#leader, this.#followers);
    // Some programs begin a view, or start its timer, only if they have heard the complaints themselves.
    const idle = this.#all.filter((id) => !mail.hasSpokenInPhases(id));
    if (this.#rival !== undefined) yield* this.#report(this.#rival, this.#ranked(this.#all));
    if (mail.deliver(idle, this.#isComplaint)) yield* this.#announce(this.#leader, this.#followers);
    if (this.#setting.rates.lies > 0) mail.deliver(this.#ignorant, this.#isComplaint);
    yield* this.#restartIfDue("voted");
    if (lateAt === "voted") yield* this.#resumeLastView();
    return true;
  }

  /** Makes these processes ask for this view. False if too few do. */
  *timeOut(processes: Ids): Pauses<boolean> {
    const { habits, correct, plan } = this.#setting;
    const behind = () => processes.filter((id) => !this.#mail.hasReachedView(id));
    const spare = processes.length === this.#all.length ? plan.faults : 0;
    for (const attempt of range(LOCKSTEP.waitsMax)) {
      for (const id of behind()) this.#stage.clocks.timeOut(id);
      yield 1;
      if (this.#mail.deliver(behind(), this.#isComplaint)) yield 1;
      if (behind().filter((id) => correct.includes(id)).length <= (attempt < 2 ? 0 : spare)) return true;
      // A program that counts ticks has no timeout to fire.
      if (attempt > 0) yield (attempt * habits.timeoutMs) / 4;
    }
    return false;
  }

  /** In which order the leader hears complaints. Usually, its quorum knows as little as a quorum can. */
  #reporters(): Ids {
    const { correct, quorum } = this.#setting;
    const others = without([...correct, ...this.#ignorant], this.#leader);
    if (this.#strays(LOCKSTEP.anyQuorum)) return this.#ranked(others);
    const order = this.#ranked(others, (id) => this.#lockView(id) - (correct.includes(id) ? 0 : 0.5));
    return this.#random.chance(LOCKSTEP.shuffle)
      ? [...this.#ranked(order.slice(0, quorum - 1)), ...order.slice(quorum - 1)]
      : order;
  }

  *#report(leader: number, order: Ids): Pauses {
    const mail = this.#mail;
    const before = mail.sent.length;
    const hasBegun = () => mail.sent.slice(before).some(({ from, role }) => from === leader && role !== "complaint");
    for (const [index, id] of order.entries()) {
      const isItsLie = ({ from, role, round, isLie }: Held) =>
        isLie && role === "complaint" && round === this.#view && replicaOf(this.#setting, from) === replicaOf(this.#setting, id);
      if (!mail.deliver([leader], isItsLie)) mail.deliver([leader], (each) => each.from === id && this.#isComplaint(each));
      yield 1;
      // The leader has refused the lies, so it gets the truth.
      if (index === this.#setting.quorum - 2 && !hasBegun()) {
        mail.deliver([leader], (each) => order.slice(0, index + 1).includes(each.from) && this.#isComplaint(each));
        yield 1;
      }
      if (hasBegun()) return;
    }
  }

  /** Delivers the beginning of the view and the proposals. */
  *#announce(leader: number, receivers: Ids): Pauses {
    const mail = this.#mail;
    const due = mail.waiting(receivers, ({ from, role, round }) => from === leader && role === "other" && round === this.#view);
    if (this.#random.chance(LOCKSTEP.overtaking)) due.sort((a, b) => b.phase - a.phase);
    for (const each of due) if (!(each.isLie && this.#awaitsRestart)) mail.arrive(each);
    yield 1;
  }

  /** The messages of the last view come after the replicas have left it. */
  *#resumeLastView(): Pauses {
    const last = this.#view - 1;
    this.#mail.deliver(this.#setting.correct, ({ role, round }) => role === "other" && round <= last);
    yield 1;
    if (!this.#isDecided) yield* this.#decide(last);
  }

  *vote(): Pauses {
    const { faults } = this.#setting.plan;
    if (this.#view === 0 && this.#contest.decisiveView > 0) {
      // Later leaders propose rivals for the contested number only if the earlier ones are settled.
      yield* this.#deliverVotes(({ height }) => height < this.#height);
      this.#contest.executed = this.#stage.sight.decisions;
    }
    if (this.#isDecided) yield* this.#supportRivals();
    // A new lock would repair what a split view has left.
    if (this.#setting.temptation !== null) return;
    if (!this.#isDecided && this.#view >= this.#contest.decisiveView) yield* this.#decide(this.#view);
    else if (!this.#strays(LOCKSTEP.noLock[this.#isDecided ? "afterDecision" : "before"])) {
      const lockers = this.#candidates(this.#view, this.#height).slice(0, faults);
      // One copy must stay without a lock.
      const isFirst = this.#knowing.every((id) => this.#lockView(id) < 0);
      const copies = this.#rival === undefined ? this.#knowing : this.#ignorant.filter(() => isFirst);
      yield* this.#prepare([...lockers, ...copies], this.#view, this.#height);
      if (!this.#isDecided) yield* this.#tempt(lockers[0] as number, this.#view, this.#height);
      // Most programs drop the votes of past views, so these can count later only if they arrive in time.
      if (!this.#isDecided) this.#mail.deliver(this.#setting.correct, ({ role }) => role === "commit");
    }
    yield* this.#lockLaterNumbers();
    yield* this.#restartIfDue("locked");
    if (this.#isDecided) yield* this.#tellSecondStory();
  }

  /** Only one copy of each twin gets a lock, so the liars choose whether the next leader learns of it. */
  *lockLiars(): Pauses {
    yield* this.#prepare(this.#ignorant, this.#view, this.#height);
  }

  /** Who gets a lock first. Locks on other values should survive, and the next leader always hears itself. */
  #candidates(view: number, height: number): Ids {
    const { correct, plan } = this.#setting;
    const mail = this.#mail;
    const able = correct.filter((id) => view < this.#view || this.#followers.includes(id));
    if (this.#strays(LOCKSTEP.anyLockers)) return this.#ranked(able);
    const value = able.map((id) => mail.voteOf(id, height, view)).find((vote) => vote !== undefined)?.value;
    const hasRival = (id: number) => Number((mail.lockOf(id, height)?.value ?? value) !== value);
    const isHeir = (id: number) => Number(id === (view + 1) % plan.replicas);
    // The leader after the decision should have an early lock, so that another replica is left to decide.
    const isSaved = (id: number) => Number(this.#contest.isStrict && id !== (this.#contest.decisiveView + 1) % plan.replicas);
    const order = this.#ranked(
      able,
      (id) => 8 * hasRival(id) + 4 * isHeir(id) + 2 * Number(this.#lockView(id) >= 0) + isSaved(id),
    );
    const rest = this.#ranked(
      order.slice(plan.faults),
      (id) => 2 * hasRival(id) + Number(mail.lockOf(id, height - 1) !== undefined),
    );
    return [...order.slice(0, plan.faults), ...rest];
  }

  *#prepare(lockers: Ids, view: number, height: number): Pauses {
    const mail = this.#mail;
    const isDue = (each: Held) => each.role === "prepare" && each.round === view && each.height === height;
    for (const each of mail.waiting(lockers, isDue)) if (mail.lockOf(each.to, height)?.round !== view) mail.arrive(each);
    yield 1;
  }

  /** Makes one replica execute, with as few locks as it takes. Each sequence number has its own lockers. */
  *#decide(view: number): Pauses {
    const mail = this.#mail;
    const decider = this.#candidates(view, this.#height)[0] as number;
    const isSwapped = view === this.#view && (this.#rival !== undefined || this.#random.chance(LOCKSTEP.swapCopies));
    for (const height of mail.heightsIn(view)) {
      yield* this.#prepare(isSwapped ? this.#ignorant : this.#knowing, view, height);
      const order = [decider, ...without(this.#candidates(view, height), decider)];
      for (const locker of order) {
        yield* this.#prepare([locker], view, height);
        yield* this.#tempt(decider, view, height);
        if (this.#isDecided) return;
        const lockers = this.#all.filter((id) => mail.lockOf(id, height)?.round === view);
        if (powerOf(this.#setting, lockers) >= this.#setting.quorum) break;
      }
    }
  }

  /** The replica gets the commits of all views, and perhaps what the others answer if it asks for help. */
  *#tempt(replica: number, view: number, height: number): Pauses {
    const { sight } = this.#stage;
    const mail = this.#mail;
    if (this.#random.chance(LOCKSTEP.help)) yield* this.#askForHelp(replica);
    mail.deliver([replica], ({ role }) => role === "commit");
    yield 1;
    const hasExecuted = sight.decisions > this.#contest.executed;
    this.#contest.executed = sight.decisions;
    if (!hasExecuted || height < this.#height) return;
    for (const each of mail.heightsIn(view))
      if (each <= height) this.#contest.decided.set(each, mail.voteOf(replica, each, view)?.value ?? "");
  }

  *#askForHelp(replica: number): Pauses {
    const mail = this.#mail;
    const earlier = new Set(mail.held);
    const isChat = ({ role, phase }: Held) => role === "other" && phase < 0;
    // Many programs ask only if nothing has changed between two ticks.
    for (const _ of range(2)) {
      this.#stage.clocks.tick(replica);
      yield 1;
    }
    mail.deliver(this.#followers, (each) => each.from === replica && isChat(each) && each.round === this.#view);
    yield 1;
    mail.deliver([replica], (each) => isChat(each) && !earlier.has(each));
    yield 1;
  }

  /** Those that know least about the contested number know most about a later one. That leaves gaps. */
  *#lockLaterNumbers(): Pauses {
    const { correct } = this.#setting;
    const later = this.#mail.heightsIn(this.#view).filter((height) => height > this.#height);
    if (later.length === 0 || !this.#random.chance(LOCKSTEP.laterLocks)) return;
    const lockers = this.#ranked(correct, (id) => this.#lockView(id)).slice(0, 1 + this.#random.below(correct.length));
    yield* this.#prepare(lockers, this.#view, this.#random.pick(later));
  }

  /** The leader gets the complaints that it has not needed, and everybody hears its other copy. */
  *#tellSecondStory(): Pauses {
    const mail = this.#mail;
    const blind = without(this.#setting.correct, ...this.#followers);
    mail.deliver([this.#leader], this.#isComplaint);
    yield 1;
    yield* this.#announce(this.#rival ?? this.#leader, this.#rival === undefined ? this.#followers : this.#all);
    yield* this.#supportRivals();
    if (this.#rival === undefined || !this.#random.chance(LOCKSTEP.foreignVotes)) return;
    mail.deliver(blind, isVote);
    yield* this.#supportRivals();
  }

  /** If a correct replica votes against what was executed, that value gets all its votes. */
  *#supportRivals(): Pauses {
    const { decided } = this.#contest;
    const isRival = ({ height, value }: Sent) => (decided.get(height) ?? value) !== value;
    const rivals = this.#mail.sent.filter(
      (each) => each.round === this.#view && isVote(each) && isRival(each) && this.#setting.correct.includes(each.from),
    );
    if (rivals.length === 0) return;
    const isDisputed = (vote: Sent) => rivals.some(({ height }) => height === vote.height);
    const hasLock = () => this.#setting.correct.some((id) => rivals.some(({ height }) => isLocked(id, height)));
    const isLocked = (id: number, height: number) => {
      const lock = this.#mail.lockOf(id, height);
      return lock?.round === this.#view && isRival(lock);
    };
    yield* this.#deliverVotes(isRival);
    if (!hasLock()) return;
    this.#contest.hasRival = true;
    yield* this.#deliverVotes((each) => isRival(each) || !isDisputed(each));
  }

  *#deliverVotes(isDue: (held: Held) => boolean): Pauses {
    for (const _ of range(LOCKSTEP.wavesMax)) {
      if (!this.#mail.deliver(this.#all, (each) => each.round === this.#view && isVote(each) && isDue(each))) return;
      yield 1;
    }
  }

  /** Lets the last view succeed, which shows mistakes in the execution of gaps and repeated requests. */
  *finish(): Pauses {
    const hasFalseProposals = this.hasLies && this.#rival !== undefined;
    if (!hasFalseProposals && !this.#random.chance(LOCKSTEP.finish)) return;
    yield* this.#deliverVotes(() => true);
    if (this.#restartAt !== null) yield* this.#restartIfDue(this.#restartAt);
    for (const id of without(this.#setting.correct, ...this.#followers)) yield* this.#askForHelp(id);
    yield* this.#deliverVotes(() => true);
  }

  *restart(victims: Ids): Pauses {
    const { script } = this.#stage;
    for (const id of victims) script.carryOut(kill(id, 0, TORN_RECORDS));
    yield 1;
    for (const id of victims) script.carryOut(restart(id));
  }

  /** A new request shows which number a leader takes for the next one. */
  askOnly(leader: number): void {
    const client = this.#contest.spareClients.shift();
    if (client === undefined) return;
    this.#stage.script.carryOut(cutClient(client, ...without(this.#all, leader)));
    this.#stage.script.carryOut(ask(client, `set x ${client}`));
  }

  *#restartIfDue(moment: Moment): Pauses {
    if (moment !== this.#restartAt) return;
    const { correct } = this.#setting;
    yield* this.restart(this.#random.chance(LOCKSTEP.restartAll) ? correct : [this.#random.pick(correct)]);
    this.#awaitsRestart = false;
    if (this.#isDecided) this.askOnly(this.#leader);
    yield LOCKSTEP.retry.allWithinMs;
    yield* this.#announce(this.#leader, this.#followers);
  }
}
