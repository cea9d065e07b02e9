import { ANY, HIGH, LOW } from "./rates.ts";

/** machines/: the search view by view on whole replicas. */
export const machines = {
  /** A machine can't be copied, so each try first repeats the earlier views. It then plays this many new ones. */
  viewsPerTry: 3,
  /** To begin a new run. */
  newRun: 0.2,
  /** That the ordinary simulator repeats a run. It also stops replicas for good, and sees those that stay behind. */
  recovery: 0.02,
  /** That a view is `FOCUSED`, if the protocol tolerates lies. The others have too few phases for a barrier. */
  focus: HIGH,
  /** That a run goes on after GST. Only that shows a stall, such as one after a restart that has lost a batch. */
  synchronous: LOW,
  /** A run with longer timers doesn't, because it would spend its time on status reports. */
  longestTimerMs: 40_000,
  /** That an adversary then orders the messages and speaks for the liars, and that a kind of message is slow. */
  adversaryAfterGst: ANY,
  slowKinds: ANY,
  /** With two requests, none might be left to make the replicas change the view. */
  clients: [2, 3, 4],
  /** In the variants that have checkpoints within reach. */
  checkpointIntervals: [1, 2],
  /** The shares of the kinds of runs. Each has its own archive. */
  variants: {
    /** No link faults, late messages or crashes. Long forks need many views in a row that no such fault spoils. */
    partitions: 0.35,
    /** All faults but lost disks. */
    crashes: 0.25,
    /** The same with checkpoints within reach. */
    checkpoints: 0.3,
    /** No liars, so that f replicas can lose their disks or stop for good. */
    lostDisks: 0.1,
    /** Like `partitions`, but with f = 2. Its views cost three times as much. */
    larger: 0.03,
  },
  /** Without liars, a fork takes more views. So the share of `partitions` is then this many times as large. */
  partitionsWithoutLiars: 3,
  /** That a liar is made the first leader. Its best lies then need no view change. */
  liarLeads: ANY,
  /** That requests are so large that a message holds only one. A log is then repeated in parts (Raft, figure 8). */
  largeRequests: ANY,
  /** That all correct replicas take part in a view, and not just a quorum. */
  allPresent: LOW,
  /** That each sequence number has its own link faults, so that one batch commits and the next one doesn't. */
  faultsByNumber: ANY,
  /** That status reports arrive. They make replicas repeat lost messages, which undoes the faults. */
  retransmission: LOW,
  /** That the lost messages of one kind arrive in this view: before, during or after its timeouts. */
  lateArrival: LOW,
  /** The network fails after up to this many writes for each replica. Writes mark the steps of any protocol. */
  writes: [2, 4, 8, 16],
  /** That the network also fails as soon as a replica executes a batch. */
  endsWithDecision: ANY,
  /** That the replicas give up on a leader. The first one should usually get its chance. */
  timeOut: { first: LOW, later: ANY },
  /** That new requests arrive after the timeouts, and how many. */
  requests: HIGH,
  requestCounts: [1, 2],
  /** That a replica gets them in reverse order. As the next leader, it then proposes another batch. */
  reversed: ANY,
  /** That a liar's second twin also shows one of the protocol's behaviours (docs/clusters/faults.md). */
  behaviour: ANY,
  /** That the liars repeat what correct replicas say, so that any proposal gets their votes. */
  copies: ANY,
  /** That a kind of message is forged in a view. */
  forgeryRates: [0, ANY, ANY],
  /** The share of that for proposals and unasked messages. Most of those forgeries end the view. */
  disruptiveForgeries: 1,
  /** That all receivers get the forgery. Otherwise, one gets the truth. */
  deceiveAll: ANY,
  /** That a forged certificate contradicts a batch that has prepared. Others rarely change the next view. */
  contradict: HIGH,
  /** That a forged proposal has requests that no client has signed. Correct replicas refuse most of these. */
  inventedRequests: ANY,
  /** How many requests it has. No twin proposes none, or two. */
  forgedBatchSizes: [0, 1, 2, 2, 2],
  /** That replicas restart before a view, and that each one then takes part. Any survivor can repair the others. */
  restart: LOW,
  restartEach: HIGH,
  /** That a view has a crash at a vulnerable moment. */
  crash: LOW,
  /** Where it strikes: after a step, between two effects of a step, or between two changes to the disk. */
  crashPoints: ["step", "step", "effect", "disk"] as readonly ("step" | "effect" | "disk")[],
  /** It comes within so many writes or effects, which is about one batch. */
  crashAfter: { writes: 3, effects: 10 },
  /** How many records it can destroy, if they are not safe yet. */
  tornRecords: [0, 1, 100],
  /** That a crash is a power failure, which also destroys what is not synced. */
  powerFailure: ANY,
  /** That a replica loses its disk before a view, if one more fault is allowed. */
  loseDisk: LOW,
  /** Weights of snapshots (machines/score.ts). They multiply. */
  score: {
    /** Two batches have votes for one number. */
    contested: 4,
    /** A batch has votes, and not all replicas have executed it. Only then can a view change lose something. */
    undecided: 3,
    /** The older one is in the logs of a quorum, so it might count as decided. */
    outranked: 2,
    /** An executed batch has a rival in a later view. */
    undermined: 32,
    /** For each vote for a rival of an executed batch. A liar could make a certificate of them. */
    rivalled: 2,
    /** For each replica that has rewritten its log with a vote of an earlier view, and if one is about to. */
    compacted: 2,
  },
  /** That a kind of message has a link fault. The end of a view already loses much, so many views have none. */
  faultRates: [0, LOW],
  /** That one correct replica times out alone, where it takes many to change the view. Liars can add the rest. */
  aloneTimeout: LOW,
};
