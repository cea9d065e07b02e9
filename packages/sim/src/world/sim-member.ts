import {
  answerTo,
  DamageError,
  inheritedStateOf,
  type Machine,
  type NamedLog,
  type Signed,
  type Snapshot,
  verdictOn,
} from "@bft/core";
import type { Mislaid, Part } from "../plan/plan.ts";
import type { Cluster, Following, Member } from "./clusters.ts";
import { SimReplica } from "./sim-replica.ts";

const ASK_EVERY_MS = 250;

/** How a replica starts, finds out whether it is new, and follows changes of the members. */
export class SimMember extends SimReplica implements Member {
  #hasLost = false;
  /** What each other replica says about whether this replica is new. Null unless this replica is asking. */
  #asked: Map<number, number> | null = null;
  readonly #connectedAt = new Map<number, number>();

  override get up(): boolean {
    return super.up || this.#asked !== null;
  }

  get hasTodaysRules(): boolean {
    return !this.awaitsUpgrade && this.machine !== null && this.machine.inspect().notUpgraded === undefined;
  }

  state(): Snapshot {
    return this.machine === null ? null : inheritedStateOf(this.machine).state.root;
  }

  start(): void {
    this.newProcess();
    this.guard(() => this.#begin(null));
  }

  protected override stop(): void {
    this.#asked = null;
    super.stop();
  }

  /**
   * A new replica on its own machine can start before its cluster begins.
   * Its disk then records that it has never voted.
   */
  waitIn({ id, earlier }: Cluster): void {
    this.identity.enter({ id, earlier, key: null }, true);
  }

  /** @param isNew whether the other replicas say that this replica is new; null if it has not asked them */
  #begin(isNew: boolean | null): void {
    const { clusters, isSpread } = this.world;
    this.world.reached(this, "enter");
    // On one machine, all processes share `cluster.json`.
    // So a replica finds the newest cluster that any replica has seen.
    if (!isSpread) this.#follow(clusters.adoptedAfter(this));
    // A replica that the others don't consider new acts as if it had lost its disk, even if this is its first start.
    // Tell the checkers now, because later starts don't ask the others again.
    if (isNew === false && !this.#hasLost) this.#noteLoss();
    if (isNew === true && clusters.isUnheard(this)) this.tell({ kind: "never-heard-of", replica: this.id });
    for (;;) {
      const { id, earlier, keys } = this.cluster;
      const decision = this.orBreak(() => this.identity.enter({ id, earlier, key: keys[this.id] ?? null }, isNew));
      if (decision === null || decision.role === "needs-key" || decision.role === "newer") return;
      if (decision.role === "asks") return this.#ask();
      if (decision.role === "leaves") return this.#leave(this.cluster);
      if (decision.role === "waits") return this.tell({ kind: "cluster-left", replica: this.id });
      if (decision.role === "outdated") {
        // The disk is in a later cluster than `cluster.json`.
        // A real replica then catches up with the proofs in its folder.
        this.#follow(clusters.between(this.cluster, clusters.named(decision.cluster)));
        continue;
      }
      const log = decision.record.logs.at(-1) as NamedLog;
      try {
        return this.runWith(log);
      } catch (error) {
        if (!(error instanceof DamageError)) throw error;
        this.identity.note(log, error);
      }
    }
  }

  #ask(): void {
    const askAgain = this.inThisIncarnation(() => this.#asked && this.#ask());
    this.#asked ??= new Map();
    this.askOthers();
    this.world.scheduler.after(ASK_EVERY_MS, askAgain);
  }

  askOthers(): void {
    if (this.#asked === null) return;
    const hear = this.inThisIncarnation((id: number, answer: number) => {
      this.#asked?.set(id, answer);
      this.#decide();
    });
    for (const other of this.cluster.members)
      if (other.id !== this.id) this.world.ask(this, other, (answer) => hear(other.id, answer));
    // The only replica of a cluster has nobody to ask, and decides at once.
    this.#decide();
  }

  get #verdict() {
    return this.#asked && verdictOn([...this.#asked.values()], this.cluster.system);
  }

  #decide(): void {
    const isNew = this.#verdict?.isNew ?? null;
    if (isNew !== null) this.#stopAsking(isNew);
  }

  #stopAsking(isNew: boolean): void {
    this.#asked = null;
    this.guard(() => this.#begin(isNew));
    if (this.up) this.world.link(this.id, true);
  }

  answer({ id, cluster: { keys } }: Member): number {
    // The asker's new connection replaces its old one, whose messages in transit are lost.
    this.#connectedAt.set(id, this.world.scheduler.now);
    const executed = (this.machine?.inspect().lastExecuted ?? 0) - (this.cluster.start?.seq ?? 0);
    return this.#verdict?.answer ?? answerTo(keys[id] ?? "", this.identity.record, executed);
  }

  hasReplaced(from: number, sentAt: number): boolean {
    return sentAt < (this.#connectedAt.get(from) ?? 0);
  }

  #follow(following: readonly Following[]): void {
    for (const next of following) {
      this.world.clusters.adopt(next);
      this.earlier.leave(this.cluster, this.#signedAgain(next.proof), null);
      this.enter(next);
    }
    if (following.length > 0 && this.cluster.keys[this.id] === this.key) this.tellMembership(false);
  }

  /**
   * The operator tells the replica about the next cluster if nobody else can. That is the case if no running correct
   * replica has moved on, and the replicas in the old cluster are no longer a quorum. A replica that still asks whether
   * it is new needs answers from f+1 of the old members. If the operator tells it instead, it assumes a lost disk.
   */
  followOperator(): void {
    const { cluster } = this;
    const [next] = cluster.successors.values();
    if (next === undefined) return;
    const others = cluster.members.filter((each) => each.id !== this.id && each.up && !each.isLying);
    const left = others.filter((each) => each.cluster === cluster && each.status()?.abstaining === null);
    const hasHelp = left.length + 1 >= cluster.system.quorum || others.some((each) => each.earlier.left.has(cluster));
    if (this.#asked !== null && (!hasHelp || others.length < cluster.system.weakQuorum)) this.#stopAsking(false);
    else if (this.machine !== null && !hasHelp) this.moveTo(next, this.machine, this.#signedAgain(next.proof));
  }

  #signedAgain(proof: Signed): Signed {
    return { ...proof, signer: this.principal, signature: this.world.portsOf(this.principal, this.cluster).sign(proof.payload) };
  }

  protected moveTo(next: Cluster, machine: Machine, proof: Signed): void {
    this.journal.flush();
    const { log } = this.journal;
    if (log !== null) this.identity.note(log, inheritedStateOf(machine));
    this.stop();
    this.world.clusters.adopt(next);
    if (next.members[this.id] !== this) return this.#leave(next);
    this.earlier.leave(this.cluster, proof, this.isLying ? machine : null);
    this.enter(next);
    this.tellMembership(false);
    this.incarnation += 1;
    this.#begin(null);
    if (this.up) this.world.link(this.id, true);
  }

  /**
   * Leaves as a real replica does (replica/src/replica/run-replica.ts).
   * On one machine, the replacement takes over the disk.
   */
  #leave(next: Cluster): void {
    this.disk.keyFiles.delete(this.key);
    const { id, earlier, keys } = next;
    if (this.world.isSpread || keys[this.id] === undefined) this.identity.vacate({ id, earlier, key: keys[this.id] ?? null });
    this.tell({ kind: "cluster-left", replica: this.id });
  }

  tellMembership(isNew: boolean): void {
    const { start, replicas, faults } = this.cluster;
    if (start !== undefined) this.tell({ kind: "cluster-entered", replica: this.id, ...start, replicas, faults, isNew });
  }

  wipe(): void {
    this.die();
    this.disk.wipe();
    this.earlier.left.clear();
    // On several machines, the key and `cluster.json` are lost too.
    // The operator restores the files that the replica first had.
    if (this.world.isSpread) {
      this.disk.keyFiles.clear();
      this.disk.keyFiles.add(this.key);
      if (this.cluster !== this.joined) this.enter(this.joined);
    }
    this.#noteLoss();
  }

  #noteLoss(): void {
    this.#hasLost = true;
    this.tell({ kind: "disk-lost", replica: this.id });
    this.tellMembership(false);
  }

  lose(part: Part): void {
    this.die();
    this.disk.lose(part);
    this.#noteLoss();
  }

  /**
   * Stops the replica.
   * Either its next start finds an old `cluster.json`, or one start fails because the key is missing.
   */
  mislay(file: Mislaid): void {
    if (this.isLying) return;
    this.die();
    if (file === "cluster.json") {
      if (this.cluster !== this.joined) this.enter(this.joined);
      return;
    }
    this.disk.keyFiles.delete(this.key);
    this.start();
    this.disk.keyFiles.add(this.key);
  }
}
