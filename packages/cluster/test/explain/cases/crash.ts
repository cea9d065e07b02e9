import { slot } from "../../support/fixtures.ts";
import { at, type Case, open, REQUEST, SEQ } from "../support.ts";

/** The status of replica 0 if it leads in Raft or Multi-Paxos. */
const leader = (slots: readonly ReturnType<typeof slot>[], view = 4) => ({ machine: { view, lastExecuted: 11, slots } });
const follower = { machine: { view: 4, lastExecuted: 11, isPrimary: false } };
export const CRASH: readonly Case[] = [
  {
    title: "an entry that too few Raft replicas have",
    protocol: "raft",
    subject: SEQ,
    replicas: [leader([open({ view: 4, commits: [0] })]), "down", "down"],
    kind: "waits-for-commits",
    verdict: "index 12 waits for one more acknowledgement: replica 0 has acknowledged it, 1 and 2 are down",
    section: "§5.3",
    advice: "bft restart 1",
  },
  {
    title: "a lost request, and the election that follows because the Raft leader is down",
    protocol: "raft",
    subject: REQUEST,
    replicas: [
      "down",
      { ...follower, timers: [{ timer: "election", dueInMs: 800 }] },
      { ...follower, timers: [{ timer: "election", dueInMs: 1400 }] },
    ],
    trace: { invoked: true, took: [2, 1] },
    kind: "lost",
    verdict: "request 3:17 reached replicas 1 and 2, but now no replica that answers has it",
    section: "§8",
    cause: "leader 0 is down",
    next: "replicas 1 and 2 (the last in 1.4 s) stand for election in term 5, unless a leader sends something first",
  },
  {
    title: "a Raft election without a winner",
    protocol: "raft",
    subject: { kind: "seq", seq: 12 },
    replicas: [
      { machine: { ...follower.machine, primary: null, queued: 1, viewChange: { view: 4, votes: [0] } } },
      { machine: { ...follower.machine, primary: null, viewChange: { view: 4, votes: [1] } } },
      "down",
    ],
    kind: "view-change",
    verdict:
      "index 12 is the next one, but 1 request is still waiting: the election of term 4 is in progress: replica 0 votes for replica 0, but 2 are needed; 1 has not voted for replica 0; 2 is down",
    section: "§5.2",
  },
  {
    title: "a value that too few Multi-Paxos replicas have accepted",
    protocol: "multipaxos",
    subject: SEQ,
    replicas: [leader([open({ view: 3, commits: [0] })], 3), { machine: { view: 5, isPrimary: false } }, "paused"],
    kind: "waits-for-commits",
    verdict: "instance 12 waits for one more acceptance: replica 0 has accepted; 1 is in ballot 5; 2 is paused",
    section: "§2.2",
  },
  {
    title: "a chosen value that the other Multi-Paxos replicas have yet to learn",
    protocol: "multipaxos",
    subject: SEQ,
    next: "leader 0 tells the others what is chosen, and resends what they are missing",
    replicas: [
      at(12, [slot(12, 3)], { timers: [{ timer: "tick", dueInMs: 30 }] }),
      at(11, [slot(12, 3, { executed: false, committed: false })]),
      at(11, [slot(12, 3, { executed: false, committed: false })]),
    ],
    kind: "behind",
    verdict: "instance 12 was executed by replica 0; replicas 1 and 2 have it, but do not know yet that it is chosen",
    section: "§3",
  },
  {
    title: "a number that waits for a silent Multi-Paxos leader",
    protocol: "multipaxos",
    subject: { kind: "seq", seq: 12 },
    replicas: ["paused", { machine: { ...follower.machine, view: 3, queued: 1 } }, { machine: { ...follower.machine, view: 3 } }],
    kind: "not-proposed",
    verdict: "instance 12 is the next one, but 1 request is still waiting: leader 0 is paused",
    section: "§2.4",
    advice: "bft resume 0",
  },
];
