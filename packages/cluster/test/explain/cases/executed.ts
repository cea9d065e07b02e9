import { slot } from "../../support/fixtures.ts";
import { allFour, at, type Case, executed, other, REQUEST, SEQ } from "../support.ts";

/** Cases in which at least one replica has executed the slot. */
export const EXECUTED: readonly Case[] = [
  {
    title: "a slot that every replica has executed",
    subject: SEQ,
    replicas: allFour(executed),
    kind: "executed",
    verdict: "sequence number 12 was executed by all 4 replicas in view 0",
    section: "§4.2",
    advice: null,
  },
  {
    title: "a request that all replicas except a liar have executed",
    subject: REQUEST,
    replicas: [at(12, [slot(12, 4, { contains: [{ client: 3, timestamp: 17 }] })]), executed, executed, { behaviour: "silent" }],
    kind: "executed",
    verdict:
      "request 3:17 is in sequence number 12, which was executed by all correct replicas (0, 1 and 2) in view 0; replica 3 lies (silent)",
    section: "§4.2",
  },
  {
    title: "a slot that a replica lacks which has executed nothing",
    subject: SEQ,
    replicas: [executed, executed, executed, at(0, [], { timers: [{ timer: "status", dueInMs: 120 }] })],
    kind: "behind",
    verdict: "sequence number 12 was executed by replicas 0, 1 and 2; replica 3 has executed nothing yet",
    section: "§4.2",
  },
  {
    title: "a slot that one replica has yet to execute",
    subject: SEQ,
    replicas: [executed, executed, executed, at(7, [], { timers: [{ timer: "status", dueInMs: 120 }] })],
    kind: "behind",
    verdict: "sequence number 12 was executed by replicas 0, 1 and 2; replica 3 has executed only 7",
    section: "§4.2",
    cause: "this is final: replicas that catch up execute the same at sequence number 12",
    next: "replica 3 reports its progress, and the others send what is missing",
    advice: null,
  },
  {
    title: "a slot that one replica has not executed yet because it is down",
    subject: SEQ,
    replicas: [executed, executed, executed, "down"],
    kind: "behind",
    verdict: "sequence number 12 was executed by replicas 0, 1 and 2; replica 3 is down",
    section: "§4.2",
    advice: "bft restart 3",
  },
  {
    title: "a slot that one replica has yet to reach because it is still fetching the state",
    subject: SEQ,
    replicas: [executed, executed, executed, at(3, [], { machine: { transfer: { seq: 8, fetched: 30, missing: 12 } } })],
    kind: "behind",
    verdict:
      "sequence number 12 was executed by replicas 0, 1 and 2; replica 3 has executed 3 and is fetching the state at 8 (30 parts received, 12 missing)",
    section: "§4.2",
  },
  {
    title: "a slot that only one replica has executed, although clients need f+1 answers",
    subject: SEQ,
    replicas: [executed, at(11), "down", "down"],
    kind: "behind",
    verdict: "sequence number 12 was executed by replica 0; replica 1 has executed only 11, replicas 2 and 3 are down",
    section: "§4.2",
    cause: "it is committed, so the others will execute the same, but a client needs 2 matching answers",
  },
  {
    title: "a slot that was executed only by a replica that is now down",
    subject: SEQ,
    replicas: [at(11), at(11), "down", "down"],
    trace: { executed: [{ replica: 3, view: 0 }] },
    kind: "behind",
    verdict:
      "sequence number 12 was executed by replica 3, according to the traces; the replicas that answer now have not executed it",
    section: "§4.2",
  },
  {
    title: "a slot below the window",
    subject: { kind: "seq", seq: 12 },
    replicas: allFour(at(300, [], { machine: { lowWaterMark: 256, highWaterMark: 512 } })),
    kind: "collected",
    verdict:
      "sequence number 12 was executed by all 4 replicas; its messages were discarded at checkpoint 256, and the traces do not contain them either",
    section: "§4.3",
  },
  {
    title: "a slot in which two correct replicas executed different batches",
    subject: SEQ,
    replicas: [executed, executed, at(12, [slot(12, 4, { digest: other })]), executed],
    kind: "diverged",
    verdict: "sequence number 12 was executed differently: replica 0 executed proposal A, but replica 2 executed proposal B",
    section: "§3",
    cause: "this can happen only with more than f = 1 liars",
    advice: "bft backup rescued --from 0, which saves the version of replica 0 for a new cluster",
  },
];
