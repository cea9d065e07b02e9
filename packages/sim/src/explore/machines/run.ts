import { without } from "@bft/core";
import type { Random } from "../../base/random.js";
import { arrivalOf, type Cause, firingOf, type Processes, RESTART, START } from "../processes.js";
import type { Tactic } from "../tactic.js";
import { honest, type Member, type Sent, Troupe } from "../troupe.js";

const EVENTS_MAX = 300;
/** A replica that is some views behind needs more than one timeout to lead. */
const ATTEMPTS_MAX = 3;

type Letter = Readonly<{ sent: Sent; to: Member }>;

/** Who takes part in one view, and how long. */
interface Company {
  /** The correct replicas that hear each other. */
  readonly present: readonly Member[];
  /** Whether this replica and this twin hear each other. */
  meets(replica: Member, twin: Member): boolean;
  /** Whether the liars repeat what the correct replicas say. */
  readonly copies: boolean;
  /** This replica gets each message before the others. */
  readonly favourite: Member | null;
  /** The network fails after the correct replicas have written their disks this often. */
  writes: number;
  /** Whether the network also fails as soon as a correct replica executes a batch. */
  readonly endsWithDecision: boolean;
}

/**
 * A run of real machines, view by view. In each view, some replicas time out, hear each other for a while, and are cut
 * off again. Whatever is then on its way is lost.
 */
export class MachineRun {
  readonly troupe: Troupe;
  readonly correct: readonly Member[];
  readonly #twins: readonly Member[];
  readonly #processes: Processes;
  #company: Company | null = null;
  #queue: Letter[] = [];

  constructor(processes: Processes, random: Random) {
    const { plan, start } = processes;
    const troupe = new Troupe(processes, (sent, by) => this.#post(sent, by));
    const twinsOf = (id: number) => [honest, random.chance(0.5) ? troupe.lieOf(id, random) : honest].map((lie) => ({ id, lie }));
    this.troupe = troupe;
    this.#processes = processes;
    this.correct = plan.heal.core.map((id) => ({ id, lie: null, live: start(id) }));
    this.#twins = plan.liars.flatMap(({ replica }) => twinsOf(replica)).map((twin) => ({ ...twin, live: start(twin.id) }));
  }

  play(tactic: Tactic): void {
    const isFirst = this.#company === null;
    const company = this.#draw(tactic);
    const { present } = company;
    const everybody = [...present, ...this.#twins];
    this.#company = company;
    this.#queue = [];
    if (isFirst) for (const member of [...this.correct, ...this.#twins]) this.troupe.happen(member, START);
    const power = tactic.choice("power");
    for (const member of !isFirst && power.chance(0.1) ? present.filter(() => power.chance(0.7)) : []) this.#restart(member);
    const timers = tactic.choice("timers");
    const { toleratesLies } = this.#processes.protocol;
    const followers = present.filter(({ live }) => !live.machine.inspect().isPrimary);
    // Without liars, one replica can begin a view. With them, it takes many, and those must wait for a request.
    const impatient = toleratesLies ? everybody : [timers.pick(followers.length > 0 ? followers : present)];
    if (toleratesLies && !isFirst) this.#ask(everybody, tactic.choice("early requests"));
    const hasLeader = followers.length < present.length;
    if (!hasLeader || timers.chance(isFirst ? 0.2 : 0.6)) this.#timeOut(impatient);
    // Otherwise, the leader's heartbeats let it go on.
    else if (!toleratesLies) this.#fire(without(present, ...followers));
    const requests = tactic.choice("requests");
    if (requests.chance(0.7)) this.#ask(everybody, requests);
    this.#deliver();
  }

  #draw(tactic: Tactic): Company {
    const { quorum, plan } = this.#processes;
    const { correct } = this;
    const cuts = tactic.choice("cuts");
    const size = cuts.chance(0.25) ? correct.length : Math.max(1, quorum - plan.liars.length);
    const executed = correct.map(({ live }) => live.machine.inspect().lastExecuted);
    // In a fork, the others decide without the replica that has executed the batch.
    const behind = correct.filter((_, i) => executed[i] !== Math.max(...executed));
    const present = cuts.sample(cuts.chance(0.5) && behind.length >= size ? behind : correct, size);
    const liars = tactic.choice("liars");
    const forAll = liars.chance(0.6) ? liars.pick(["first", "second"]) : null;
    const faces = new Map(correct.map((member) => [member, forAll ?? liars.pick(["first", "second", "both"])]));
    const length = tactic.choice("length");
    return {
      present,
      meets: (replica, twin) => faces.get(replica) !== (this.#isSecondTwin(twin) ? "first" : "second"),
      copies: liars.chance(0.5),
      favourite: tactic.choice("favourite").chance(0.5) ? tactic.choice("who").pick(present) : null,
      writes: 1 + length.below(length.pick([2, 4, 8, 16]) * present.length),
      endsWithDecision: tactic.choice("end").chance(0.5),
    };
  }

  #restart(member: Member): void {
    member.live = this.#processes.start(member.id, member.live.records);
    this.troupe.happen(member, RESTART);
  }

  /** The twins of a liar get the requests in different orders. */
  #ask(members: readonly Member[], random: Random): void {
    const requests = random.sample(this.#processes.requests, random.pick([1, 2, 2]));
    const reversed = [...without(this.#processes.requests, ...requests), ...requests.toReversed()];
    for (const member of members)
      for (const request of this.#isSecondTwin(member) ? reversed : requests) this.#happen(member, request);
  }

  #isSecondTwin(member: Member): boolean {
    return this.#twins.indexOf(member) % 2 === 1;
  }

  #timeOut(members: readonly Member[]): void {
    const { present } = this.#company as Company;
    const viewOf = ({ live }: Member) => live.machine.inspect().view;
    const latest = Math.max(...present.map(viewOf));
    for (let attempt = 0; attempt < ATTEMPTS_MAX && present.every((member) => viewOf(member) <= latest); attempt++)
      this.#fire(members);
  }

  #fire(members: readonly Member[]): void {
    for (const member of members) for (const timer of [...member.live.timers]) this.#happen(member, firingOf(timer));
    this.#deliver();
  }

  #deliver(): void {
    const { favourite } = this.#company as Company;
    for (let event = 0; event < EVENTS_MAX && this.#queue.length > 0 && !this.#isOver; event++) {
      const preferred = this.#queue.findIndex(({ to }) => to === favourite);
      const [{ sent, to }] = this.#queue.splice(Math.max(0, preferred), 1) as [Letter];
      const { signer, message } = sent.signed;
      if (to.live.machine.reasonToDrop(signer, message) === null) this.#happen(to, arrivalOf(sent.signed));
    }
  }

  get #isOver(): boolean {
    return this.troupe.isSuspicious || (this.#company as Company).writes <= 0;
  }

  #happen(member: Member, cause: Cause): void {
    const company = this.#company as Company;
    if (this.#isOver) return;
    const [records, executions] = [member.live.records.length, this.troupe.executions];
    this.troupe.happen(member, cause);
    if (member.lie === null && member.live.records.length > records) company.writes -= 1;
    if (company.endsWithDecision && this.troupe.executions > executions) company.writes = 0;
  }

  #post(sent: Sent, by: Member): boolean {
    const { present, meets, copies } = this.#company as Company;
    const send = (each: Sent, receivers: readonly Member[]) => {
      for (const to of receivers) if ((each.receivers >> to.id) & 1) this.#queue.push({ sent: each, to });
    };
    if (by.lie !== null) {
      const listeners = present.filter((replica) => meets(replica, by));
      send(sent, listeners);
    } else if (present.includes(by)) {
      send(sent, [...present, ...this.#twins.filter((twin) => meets(by, twin))]);
      for (const copy of copies ? this.troupe.copiesOf(sent) : []) send(copy, present);
    }
    return true;
  }
}
