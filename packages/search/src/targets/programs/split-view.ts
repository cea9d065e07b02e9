import type { Random } from "@bft/basics/random";
import { range, without } from "@bft/core";
import type { Ids } from "@bft/sim";
import { cut, cutClient, healLink } from "@bft/sim/program";
import { LOCKSTEP } from "../../tuning/course.ts";
import { type Contest, LockstepView, type Pauses } from "./lockstep-view.ts";
import type { Held, Mail, Sent } from "./mail.ts";
import { HOP_MS, replicaOf, type Sides, sidesAround } from "./setting.ts";
import type { Stage } from "./stage.ts";

/**
 * A view in lockstep in which two quorums have only one correct replica in common, the pivot. It promises something to
 * the first side, and restarts at once. Then the second side asks it for the opposite.
 */
export class SplitView {
  readonly #stage: Stage;
  readonly #mail: Mail;
  readonly #contest: Contest;
  readonly #random: Random;
  readonly #view: number;

  constructor(stage: Stage, mail: Mail, contest: Contest, random: Random) {
    this.#stage = stage;
    this.#mail = mail;
    this.#contest = contest;
    this.#random = random;
    this.#view = mail.view;
  }

  /** The usual moves, for the view that is being played. */
  #moves(): LockstepView {
    return new LockstepView(this.#stage, this.#mail, this.#contest, this.#random);
  }

  #leads(process: number, view: number): boolean {
    const { setting } = this.#stage;
    return replicaOf(setting, process) === view % setting.plan.replicas;
  }

  /** The first side gets the replicas and copies for which `isFirst` holds, as far as it has room. */
  #sides(pivot: number, isFirst: (process: number) => boolean): Sides {
    const ranked = (ids: Ids) => this.#random.sample(ids, ids.length).sort((a, b) => Number(isFirst(b)) - Number(isFirst(a)));
    return sidesAround(this.#stage.setting, pivot, ranked);
  }

  /** The pivot begins the view, proposes or votes. True if both sides then lock, and a replica executes. */
  *tryTwoValues(timesOut: boolean): Pauses<boolean> {
    const mail = this.#mail;
    const { script, setting } = this.#stage;
    const { correct, plan } = setting;
    const pivot = correct.find((id) => this.#leads(id, this.#view)) ?? this.#random.pick(correct);
    const [first, second] = this.#sides(pivot, (id) => mail.sent.some(({ from, role }) => from === id && role === "commit"));
    if (this.#view > 0 && !(yield* this.#moves().timeOut([...first, ...second, ...(timesOut ? [pivot] : [])]))) return false;

    yield* this.#propose([...first, pivot], pivot);
    if (this.#random.chance(LOCKSTEP.pivotLocks)) yield* this.#deliver("prepare", [...first, pivot], [pivot]);
    const earlier = new Set(mail.held);
    // What clients and the first side repeat would remind the pivot. But a leader might need the complaints again.
    const isLeader = this.#leads(pivot, this.#view);
    const unheard = isLeader ? without(first, ...correct) : first;
    const clients = isLeader ? without(range(plan.clients), ...this.#contest.spareClients) : [];
    for (const action of [cut(unheard, [pivot]), ...clients.map((client) => cutClient(client, pivot))]) script.carryOut(action);
    yield* this.#restart(pivot);
    yield* this.#deliver("prepare", [...first, pivot], first);
    yield* this.#proposeAgain([...second, pivot], earlier);
    for (const id of unheard) script.carryOut(healLink(id, pivot));

    // Some programs count only the first vote of each replica.
    mail.deliver(second, (each) => each.from === pivot && each.role === "prepare" && !earlier.has(each));
    yield* this.#deliver("prepare", [...second, pivot], [...second, pivot]);
    const locks = mail.sent.filter(({ round, role }) => round === this.#view && role === "commit");
    if (!locks.some((one) => locks.some(({ height, value }) => height === one.height && value !== one.value))) return false;
    const hasFirstDecided = yield* this.#decide(first, pivot);
    return (yield* this.#decide(second, pivot)) || hasFirstDecided;
  }

  /** The pivot asks for the next view. True if it then helps a replica to execute in this one. */
  *tryReturn(timesOut: boolean): Pauses<boolean> {
    const mail = this.#mail;
    const { correct } = this.#stage.setting;
    const next = this.#view + 1;
    if (!(yield* this.#moves().begin())) return false;
    const pivot = this.#random.pick(correct.filter((id) => !this.#leads(id, next)));
    const [first, second] = this.#sides(pivot, (id) => this.#leads(id, next));

    mail.view = next;
    const moves = this.#moves();
    if (!(yield* moves.timeOut(first))) return false;
    if (!timesOut) yield* this.#deliver("complaint", first, [pivot]);
    if (!mail.hasReachedView(pivot) && !(yield* moves.timeOut([pivot]))) return false;
    yield* this.#restart(pivot);
    yield* this.#deliver("complaint", [...first, pivot], first);

    mail.view = this.#view;
    yield* this.#deliver("prepare", [...correct, ...second], [...second, pivot]);
    const hasDecided = yield* this.#decide(second, pivot);
    // The next view needs the pivot, which has forgotten that it was there.
    if (hasDecided) this.#stage.clocks.timeOut(pivot);
    return hasDecided;
  }

  *#deliver(role: Sent["role"], senders: Ids, receivers: Ids): Pauses {
    const mail = this.#mail;
    if (mail.deliver(receivers, (each) => each.role === role && each.round === mail.view && senders.includes(each.from))) yield 1;
  }

  /** The leader of a quorum hears its complaints first. Returns what the leader then has to tell the quorum. */
  *#report(quorum: Ids): Pauses<Held[]> {
    const leaders = quorum.filter((id) => this.#leads(id, this.#view));
    const hasAsked = (id: number) =>
      this.#mail.sent.some(({ from, role, round }) => from === id && role === "complaint" && round === this.#view);
    yield* this.#deliver("complaint", quorum, quorum.filter(hasAsked));
    if (!quorum.every(hasAsked)) yield* this.#deliver("complaint", this.#stage.setting.correct, leaders);
    return this.#mail.waiting(
      quorum,
      ({ from, role, round }) => leaders.includes(from) && role === "other" && round === this.#view,
    );
  }

  /** The pivot gets nothing after its first vote, because its next step might save what that one has not. */
  *#propose(quorum: Ids, pivot: number): Pauses {
    const mail = this.#mail;
    const due = yield* this.#report(quorum);
    for (const each of due) if (each.to !== pivot) mail.arrive(each);
    for (const each of due) {
      if (each.to !== pivot || mail.hasSpokenInPhases(pivot)) continue;
      mail.arrive(each);
      yield 1;
    }
  }

  /** The leader gets a new request. What it says after the restart overtakes what it has said `earlier`. */
  *#proposeAgain(quorum: Ids, earlier: ReadonlySet<Held>): Pauses {
    const { setting, clocks } = this.#stage;
    for (const id of quorum) if (this.#leads(id, this.#view)) this.#moves().askOnly(id);
    for (const id of setting.correct) clocks.tick(id);
    yield 2 * HOP_MS;
    const due = yield* this.#report(quorum);
    due.sort((a, b) => a.phase - b.phase || Number(earlier.has(a)) - Number(earlier.has(b)));
    for (const each of due) this.#mail.arrive(each);
    yield 1;
  }

  *#restart(pivot: number): Pauses {
    yield* this.#moves().restart([pivot]);
    yield 1;
  }

  /** True if one replica of this side executes. */
  *#decide(side: Ids, pivot: number): Pauses<boolean> {
    const { sight, setting } = this.#stage;
    const [decider = pivot] = without(side, ...setting.twins.flat());
    yield* this.#deliver("commit", [...side, pivot], [decider]);
    if (!sight.ahead.includes(decider)) return false;
    for (const height of this.#mail.heightsIn(this.#view)) {
      const lock = this.#mail.lockOf(decider, height);
      if (lock !== undefined) this.#contest.decided.set(height, lock.value);
    }
    return true;
  }
}
