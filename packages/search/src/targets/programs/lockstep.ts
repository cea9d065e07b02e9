import type { Random } from "@bft/basics/random";
import { getOrCreate, range } from "@bft/core";
import type { Crossing } from "@bft/sim";
import { SAME_VOTE, type Topic } from "@bft/sim/program";
import { LOCKSTEP } from "../../tuning/course.ts";
import { type Contest, LockstepView, type Pauses } from "./lockstep-view.ts";
import { isVote, Mail } from "./mail.ts";
import type { Temptation } from "./promises.ts";
import { HOP_MS } from "./setting.ts";
import { SplitView } from "./split-view.ts";
import type { Opponent, Stage } from "./stage.ts";

/**
 * The adversary for programs of the course, whose leaders take turns and whose timers may fire at any time.
 * It holds all messages, and delivers only those that its plot needs: some views leave rival locks, in the next one a
 * single replica executes, and the last ones try to make the others forget that.
 */
export class Lockstep implements Opponent {
  readonly #stage: Stage;
  readonly #random: Random;
  readonly #mail: Mail;
  readonly #cues = new Map<string, readonly string[]>();
  /** Null before the first view, and after the faults. */
  #view: LockstepView | null = null;
  #isOver = false;

  constructor(stage: Stage, random: Random) {
    this.#stage = stage;
    this.#random = random;
    this.#mail = new Mail(stage);
  }

  get views(): number {
    return this.#mail.view + 1;
  }

  get stopped(): readonly Crossing[] {
    return [...this.#mail.held].map(({ crossing }) => crossing);
  }

  stops(crossing: Crossing): boolean {
    if (!this.#isOver) this.#mail.hold(crossing);
    return !this.#isOver;
  }

  play(onEnd: () => void): void {
    const { temptation } = this.#stage.setting;
    const plot = temptation === null ? this.#plot() : this.#splitPlot(temptation);
    const goOn = () => {
      const pause = plot.next();
      if (pause.done) onEnd();
      else this.#stage.script.after(pause.value, goOn);
    };
    this.#stage.script.after(1, goOn);
  }

  *#plot(): Pauses {
    const random = this.#random;
    const { plan } = this.#stage.setting;
    const size = plan.faults > 1 ? "large" : "small";
    const decisiveView = this.#drawLockViews(LOCKSTEP.lockViews[size]);
    const isStrict = random.chance(LOCKSTEP.strictPerView * decisiveView);
    const contest = this.#contestFor({ place: random.pick(LOCKSTEP.place), decisiveView, isStrict });
    yield* this.#playViews(0, contest, random.pick(LOCKSTEP.challenges[size]));
  }

  /** The run ends early if the pivot keeps its promise, so a correct program pays little for it. */
  *#splitPlot({ view: decisiveView, role, inherits, follows }: Temptation): Pauses {
    const random = this.#random;
    const mail = this.#mail;
    const { plan } = this.#stage.setting;
    const contest = this.#contestFor({ place: 0, decisiveView, isStrict: true });
    yield 2 * HOP_MS;
    for (; mail.view < decisiveView; mail.view += 1) {
      const view = new LockstepView(this.#stage, mail, contest, random);
      if (!(yield* view.begin())) return;
      if (inherits) yield* view.lockLiars();
    }
    const split = new SplitView(this.#stage, mail, contest, random);
    const isBroken = yield* role === "complainer" ? split.tryReturn(!follows) : split.tryTwoValues(!follows);
    // Which of two locks from one view wins can depend on the leader, so each replica gets a turn.
    if (isBroken) yield* this.#playViews(decisiveView + 1, contest, plan.replicas);
  }

  #contestFor(plot: Pick<Contest, "place" | "decisiveView" | "isStrict">): Contest {
    const { plan } = this.#stage.setting;
    const hasAsked = (client: number) => plan.actions.some((each) => each.kind === "submit" && each.client === client);
    const spareClients = range(plan.clients).filter((client) => !hasAsked(client));
    return { ...plot, spareClients, decided: new Map(), executed: 0, hasRival: false };
  }

  *#playViews(first: number, contest: Contest, viewsAfterDecision: number): Pauses {
    let challenges = viewsAfterDecision;
    for (const number of range(LOCKSTEP.viewsMax, first)) {
      this.#mail.view = number;
      if (contest.decided.size > 0) challenges -= 1;
      const view = new LockstepView(this.#stage, this.#mail, contest, this.#random);
      this.#view = view;
      yield 2 * HOP_MS;
      if (!(yield* view.begin())) return;
      yield* view.vote();
      if (challenges + Number(contest.hasRival) <= 0) return yield* view.finish();
    }
  }

  /** A liar can do most if it leads the view that decides, or with false messages the next one. */
  #drawLockViews(counts: readonly number[]): number {
    const { plan, rates } = this.#stage.setting;
    const fitting = counts.filter((count) => plan.twins.includes(count + Number(rates.lies > 0)));
    return this.#random.pick(fitting.length > 0 && this.#random.chance(LOCKSTEP.liarLeads) ? fitting : counts);
  }

  cuesFor(replica: number, { type, height, round }: Topic): readonly string[] {
    // A cue holds for the whole run, so the first answer must stay.
    return getOrCreate(this.#cues, `${replica} ${height} ${round} ${type}`, () => {
      const names = this.#liesAbout(type);
      for (const behaviour of names) this.#stage.script.note({ kind: "cue", replica, behaviour, message: type, height, round });
      return names;
    });
  }

  #liesAbout(type: string): readonly string[] {
    if (this.#view?.hasLies !== true) return [];
    const role = this.#mail.roleOf(type);
    if (isVote({ role })) return [SAME_VOTE];
    const { proposal, complaint, other } = LOCKSTEP.spoils;
    if (type === this.#stage.setting.habits.phases[0]) return this.#random.pick(proposal);
    return this.#random.pick<readonly string[]>(role === "complaint" ? complaint : other);
  }

  end(deliversRest: boolean): void {
    this.#isOver = true;
    this.#view = null;
    if (deliversRest) for (const each of [...this.#mail.held]) if (!each.isLie) this.#mail.arrive(each);
  }
}
