import { epochOf, type TraceEvent } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { range } from "../collections.js";
import { type Checker, type ClusterFacts, checkerOf, type EventOf, type Violation } from "./checker.js";
import { Acceptances, Votes, votesIn } from "./votes.js";

type Size = Pick<ClusterFacts, "replicas" | "faults">;

/** Sequence numbers continue from one cluster of a run to the next, and views grow (core/src/replication/succession.ts). */
interface Cluster extends Size {
  /** The correct quorum, such as 2f+1 if n = 3f+1. A broken protocol might use another one. */
  readonly quorum: number;
  /** The last sequence number of the previous cluster, and the first epoch of this cluster. */
  readonly start: number;
  readonly epoch: number;
  readonly liars: Set<number>;
}

/** What all checkers need to know: the liars and every vote. Call `note` with each event before the checkers see it. */
export class Knowledge {
  readonly facts: ClusterFacts;
  /** False if this protocol's replicas trust each other. Even one liar is then too many. */
  readonly toleratesLies: boolean;
  /** The protocol's own word for a view, such as "term". */
  readonly viewWord: string;
  readonly votes: Votes;
  readonly acceptances: Acceptances;
  readonly #lyingClients = new Set<number>();
  /** Liars that are not members of the latest cluster. They might still send messages to replicas that are behind. */
  readonly #formerLiars = new Set<number>();
  /** The latest cluster comes first. */
  #clusters: readonly Cluster[];
  /** For each replica, the sequence number at which its current cluster began. */
  readonly #starts = new Map<number, number>();
  /** Maps a sequence number to the epoch that began after it. */
  readonly #epochs = new Map<number, number>();
  #highestExecuted = 0;

  constructor(facts: ClusterFacts) {
    const { toleratesLies, words, acknowledgesPrefix } = protocolNamed(facts.protocol);
    this.facts = facts;
    this.toleratesLies = toleratesLies;
    this.viewWord = words.view;
    this.#clusters = [this.#clusterOf(facts, 0, 0, facts.liars)];
    this.votes = new Votes(facts.replicas);
    this.acceptances = new Acceptances(this.votes, acknowledgesPrefix);
  }

  #clusterOf({ replicas, faults }: Size, start: number, epoch: number, liars: readonly number[]): Cluster {
    const { quorum } = protocolNamed(this.facts.protocol).quorums(replicas, faults);
    return { replicas, faults, quorum, start, epoch, liars: new Set(liars) };
  }

  get cluster(): Cluster {
    return this.#clusters[0] as Cluster;
  }

  get quorum(): number {
    return this.cluster.quorum;
  }

  get liars(): ReadonlySet<number> {
    return this.cluster.liars;
  }

  /** True if a replica has ever lied, even if another one has replaced it since. */
  get hadLiars(): boolean {
    return this.#clusters.some(({ liars }) => liars.size > 0);
  }

  /** The cluster in which replicas vote in this view. */
  clusterIn(view: number): Cluster {
    return this.#clusters.find(({ epoch }) => epoch <= epochOf(view)) ?? this.cluster;
  }

  /** True if the cluster of `view` has ended. If a new replica has taken over an id, the trace lacks the old replica's messages. */
  hasEnded(view: number): boolean {
    return this.clusterIn(view) !== this.cluster;
  }

  /** The cluster that decides this sequence number. */
  clusterAt(seq: number): Cluster {
    return this.#clusters.find(({ start }) => start < seq) ?? this.cluster;
  }

  get replicasMax(): number {
    return Math.max(...this.#clusters.map(({ replicas }) => replicas));
  }

  /** The sequence number at which the cluster of this replica began. */
  startOf(replica: number): number {
    return this.#starts.get(replica) ?? 0;
  }

  lies(replica: number): boolean {
    return this.liars.has(replica) || this.#formerLiars.has(replica);
  }

  clientLies(client: number): boolean {
    return this.#lyingClients.has(client);
  }

  /** True if there are more liars than the cluster tolerates. Safety can then fail even if no correct replica breaks a rule. */
  get tooManyLiars(): boolean {
    return this.#clusters.some(({ liars, faults }) => liars.size > (this.toleratesLies ? faults : 0));
  }

  /** Returns null if the view's number doesn't determine the leader. */
  leaderOf(view: number): number | null {
    return protocolNamed(this.facts.protocol).leaderOf(view, this.clusterIn(view).replicas);
  }

  primaryOf(view: number): number {
    return view % this.clusterIn(view).replicas;
  }

  /** True if everything that happened before an event also precedes it in the trace. */
  get knowsWhatCameBefore(): boolean {
    return this.facts.historyComplete && this.facts.exactOrder;
  }

  note(event: TraceEvent): void {
    switch (event.kind) {
      case "behaves":
        if (event.behaviour !== null) this.cluster.liars.add(event.replica);
        return;
      case "client-behaves":
        this.#lyingClients.add(event.client);
        return;
      case "epoch-began":
        this.#epochs.set(event.seq, event.epoch);
        return;
      case "disk-lost":
        // Without its disk, the replica starts again in the first cluster that it knows.
        this.#starts.delete(event.replica);
        return;
      case "cluster-entered":
        return this.#noteCluster(event);
      case "executed":
        this.#highestExecuted = Math.max(this.#highestExecuted, event.seq);
        return;
      case "sent":
        this.#noteVotes(event);
        this.acceptances.note(event.statement, event.replica);
    }
  }

  #noteCluster({ replica, seq, isNew, ...size }: EventOf<"cluster-entered">): void {
    if (seq > this.cluster.start) {
      // The last request of a cluster also ended its epoch.
      const epoch = 1 + (this.#epochs.get(seq) ?? Math.max(this.cluster.epoch, ...this.#epochs.values()));
      for (const liar of this.liars) if (liar >= size.replicas) this.#formerLiars.add(liar);
      const liars = [...this.liars].filter((id) => id < size.replicas);
      this.#clusters = [this.#clusterOf(size, seq, epoch, liars), ...this.#clusters];
      this.votes.replicas = this.replicasMax;
    }
    this.#starts.set(replica, seq);
    if (!isNew || seq < this.cluster.start) return;
    this.cluster.liars.delete(replica);
    this.#formerLiars.delete(replica);
  }

  #noteVotes({ statement, replica: signer, to }: EventOf<"sent">): void {
    const lies = this.lies(signer);
    // A liar can vote for any number of slots. So ignore votes far outside the window, as correct replicas do (§4.2).
    const distanceMax = 4 * this.facts.checkpointInterval + 1_000;
    // Any replica can forward a new-view, so all replicas might have the new-view's pre-prepares.
    const receivers = statement.kind === "new-view" ? range(this.replicasMax) : to;
    for (const vote of votesIn(statement)) {
      if (lies && !(vote.seq > 0 && Math.abs(vote.seq - this.#highestExecuted) <= distanceMax)) continue;
      // In PBFT, only a view's primary sends pre-prepares, and its prepares don't count (§4.2).
      const isPrimary = signer === this.primaryOf(vote.view);
      if (this.toleratesLies && vote.kind !== "commit" && (vote.kind === "pre-prepare") !== isPrimary) continue;
      this.votes.record(vote, signer, receivers, lies);
    }
  }
}

/** If there are too many liars, reports the first violation only at the end, because other checkers might find a worse one. */
export function deferred(knowledge: Knowledge, ...rule: Parameters<typeof checkerOf>): Checker {
  const checker = checkerOf(...rule);
  let first: Violation | null = null;
  return {
    ...checker,
    observe(event) {
      const found = checker.observe(event);
      if (!knowledge.tooManyLiars) return found;
      first ??= found;
      return null;
    },
    finish: () => first,
  };
}
