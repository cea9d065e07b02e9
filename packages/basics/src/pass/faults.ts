const A_PROCESS_ENDED = "a replica's process has ended";
const A_MESSAGE_WAS_LOST = "a message was lost at the faulty link";

/**
 * Each fault that a user can name, and what shows that it has happened. A count of a fault (requirements.ts) must have
 * one of these names, so a new fault doesn't compile without a row.
 */
export const FAULT_SIGNS = {
  // The steps of scenarios and experiments.
  kill: A_PROCESS_ENDED,
  restart: "a replica has started again",
  pause: "a running replica was paused",
  resume: "a paused replica has continued",
  byzantine: "the lie has changed what one of its replicas did",
  partition: "the partition has held back a message to a running replica",
  link: "the fault has lost, delayed, repeated or reordered a message to a running replica",

  // `--faults` of `bft test`, on real processes.
  "kill-all": "the processes of all replicas were down together",
  "kill-at-height": "a process has ended at the chosen height",
  "kill-at-log": "a process has ended at the chosen line of its log",
  "kill-at-write": "a process has ended at the chosen write",
  "kill-engine": "a node's engine has ended alone",
  "kill-app": "a node's application has ended alone",
  "slow-link": "a message to a running replica was delayed",
  "lossy-link": A_MESSAGE_WAS_LOST,
  "slow-disk": "a replica has started with a slow disk",
  "power-failure": "the power has failed after a request got through",
  wipe: "a replica has started without its data",
  "state-sync": "a replica without data has started from a snapshot",
  upgrade: "a replica has started with the next program or application",
  lie: "a liar has changed a message, or a block has evidence of a twin",
  "app-lie": "a false proposal or vote extension was sent",
  outage: "a replica has stayed away while the others made blocks",

  // The same, only in the simulation of CometBFT.
  rounds: "a height has needed another round",
  queries: "a query has reached the application between the calls of a block",
  "long-gaps": "the time has jumped between two blocks",
  "small-limits": "a chain has run with a small block.max_bytes",

  // The options of the simulator.
  liars: "a liar has changed a message, or has held one back",
  "lying-clients": "a lying client has changed a message",
  crashes: "a replica has crashed",
  ambushes: "a replica has reached the vulnerable moment",
  "power-cuts": "the power of a replica has failed",
  wipes: "a replica has lost its disk, or a part of it",
  "client-restarts": "a client was replaced by another",
  changes: "the members have changed",
  mishaps: "a replica has lost a file",
  cuts: A_MESSAGE_WAS_LOST,
  clogs: "a message has waited in a clogged link",
  losses: "a message of the chosen kind was lost",
  hiccups: A_MESSAGE_WAS_LOST,
  "client-cuts": A_MESSAGE_WAS_LOST,
  slow: "a replica was slowed down",
  drop: "a message was dropped",
  duplicate: "a message was sent twice",
  echo: "a late copy of a message was sent",
  late: "a message was made late",
  trials: "a replica has crashed or lost its disk in the healed network",
} as const;

/** The name of a fault, as a flag or a file has it. */
export type NamedFault = keyof typeof FAULT_SIGNS;
