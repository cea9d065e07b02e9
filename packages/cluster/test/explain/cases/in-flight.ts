import { slot } from "../../support/fixtures.ts";
import { allFour, at, type Case, faulty, open, other, REQUEST, SEQ, waits } from "../support.ts";

const prepared = (commits: readonly number[]) => at(11, [open({ prepares: [0, 1, 2], prepared: true, commits })]);

export const IN_FLIGHT: readonly Case[] = [
  {
    title: "a slot that waits for commits",
    subject: SEQ,
    replicas: [prepared([0, 2]), at(11, [open({ digest: other })]), prepared([0, 2]), "down"],
    kind: "waits-for-commits",
    verdict:
      "sequence number 12 waits for one more commit: replicas 0 and 2 have voted, 1 received proposal B instead, 3 is down",
    section: "§4.2",
  },
  {
    title: "a missing commit from a replica that voted for another digest",
    subject: SEQ,
    replicas: [
      at(11, [open({ prepares: [0, 1, 2], prepared: true, commits: [0, 2], contrary: [1] })]),
      at(11),
      at(11, [open({})]),
      "down",
    ],
    kind: "waits-for-commits",
    verdict: "sequence number 12 waits for one more commit: replicas 0 and 2 have voted, 1 voted against proposal A, 3 is down",
    section: "§4.2",
  },
  {
    title: "a missing prepare when too few replicas are up",
    subject: REQUEST,
    replicas: [at(11, [open({ prepares: [0, 1] })]), at(11, [open({ prepares: [0, 1] })]), "down", "paused"],
    kind: "waits-for-prepares",
    verdict:
      "request 3:17 is in sequence number 12, which waits for one more prepare: replicas 0 and 1 have voted, 2 is down, 3 is paused",
    section: "§4.2",
    cause: "2 of 4 replicas take part, but a quorum of 3 is needed: replica 2 is down, replica 3 is paused",
    next: "nothing happens by itself, because no running timer would change this",
    advice: "bft restart 2",
  },
  {
    title: "a vote that was lost and will be sent again",
    subject: SEQ,
    replicas: [
      at(11, [open({ prepares: [0, 1] })]),
      at(11),
      at(11, [open({ prepares: [0, 2] })], { timers: [{ timer: "status", dueInMs: 200 }] }),
      "down",
    ],
    next: "replica 2 reports its progress, and the others send what is missing",
    kind: "waits-for-prepares",
    verdict:
      "sequence number 12 waits for one more prepare: replicas 0 and 1 have voted, 2 has sent a vote that has not arrived, 3 is down",
    section: "§4.2",
  },
  {
    title: "a missing prepare from a replica in another view",
    subject: SEQ,
    replicas: [at(11, [open({ prepares: [0] })]), at(11, [], { machine: { view: 1 } }), at(11), at(11)],
    kind: "waits-for-prepares",
    verdict: "sequence number 12 waits for 2 more prepares: replica 0 has voted; 1 is in view 1; 2 and 3 have no pre-prepare",
    section: "§4.2",
  },
  {
    title: "a missing prepare from a replica that abstains",
    subject: SEQ,
    replicas: [
      at(11, [open({ prepares: [0, 1] })]),
      at(11, [open({ prepares: [0, 1] })]),
      at(11, [open({})], { machine: { abstaining: { until: 512 } } }),
      "down",
    ],
    kind: "waits-for-prepares",
    verdict: "sequence number 12 waits for one more prepare: replicas 0 and 1 have voted, 2 abstains from voting, 3 is down",
    section: "§4.2",
    cause: "replica 2 has no record of its earlier votes, so it does not vote until the others have let it join again",
  },
  {
    title: "a missing prepare from the other side of a partition",
    subject: SEQ,
    replicas: [
      at(11, [open({ prepares: [0, 1] })], { links: faulty(0, 4, [2, 3], { cut: true }) }),
      at(11, [open({ prepares: [0, 1] })], { links: faulty(1, 4, [2, 3], { cut: true }) }),
      at(11, [], { links: faulty(2, 4, [0, 1], { cut: true }) }),
      at(11, [], { links: faulty(3, 4, [0, 1], { cut: true }) }),
    ],
    kind: "waits-for-prepares",
    verdict: "sequence number 12 waits for one more prepare: replicas 0 and 1 have voted, 2 and 3 are cut off from replica 0",
    section: "§4.2",
    cause: "links are cut: replicas 0 and 1 | replicas 2 and 3",
    advice: "bft heal",
  },
  {
    title: "missing prepares on slow and lossy links",
    subject: SEQ,
    replicas: [
      at(11, [open({ prepares: [0, 1] })], { links: faulty(0, 4, [2], { drop: 0.5 }) }),
      at(11, [open({ prepares: [0, 1] })], { links: faulty(1, 4, [2, 3], { delayMs: 50 }) }),
      at(11),
      at(11, [open({ prepares: [0, 3] })]),
    ],
    kind: "waits-for-prepares",
    verdict:
      "sequence number 12 waits for one more prepare: replicas 0 and 1 have voted, 2 has no pre-prepare, 3 has sent a vote that has not arrived",
    section: "§4.2",
    cause: "messages from replica 1 to replicas 2 and 3: 50 ms late",
    advice: "bft heal",
  },
  {
    title: "votes for a proposal that the lying primary withholds",
    subject: SEQ,
    replicas: [
      { behaviour: "withhold-body" },
      at(11),
      at(11, [open({ prePrepared: false, digest: null, contrary: [1] })]),
      at(11),
    ],
    kind: "waits-for-proposal",
    verdict: "sequence number 12 waits for the pre-prepare of primary 0; replica 1 already voted",
    section: "§4.2",
    cause: "primary 0 lies (withhold-body)",
    advice: "bft byzantine 0 --off",
  },
  {
    title: "a committed slot that waits for an earlier one",
    subject: SEQ,
    replicas: allFour(
      at(9, [
        slot(10, 4, { committed: false, executed: false, prepared: true, commits: [1, 2] }),
        slot(11, 4, { executed: false }),
        slot(12, 4, { executed: false }),
      ]),
    ),
    kind: "waits-for-earlier",
    verdict: "sequence number 12 is committed at replica 0, but waits for sequence number 10, because execution is in order",
    section: "§4.2",
    cause: "sequence number 10 waits for one more commit: replicas 1 and 2 have voted, 0 and 3 have not voted",
  },
  {
    title: "different pre-prepares from an equivocating primary",
    subject: SEQ,
    replicas: [
      { behaviour: "equivocate" },
      at(11, [open({ prepares: [0, 1] })]),
      at(11, [open({ prepares: [0, 2], digest: other, contrary: [1] })]),
      at(11, [open({ prepares: [0, 3], digest: "ef".repeat(32) })]),
    ],
    kind: "conflict",
    verdict:
      "sequence number 12 has conflicting proposals: proposal A at replica 1, proposal B at replica 2, proposal C at replica 3",
    section: "§4.2",
    cause: "a correct primary sends only one pre-prepare for each sequence number, so primary 0 lies",
  },
  {
    title: "a number that the primary skipped",
    subject: SEQ,
    replicas: allFour(at(11, [slot(13, 4, { executed: false })])),
    kind: "waits-for-proposal",
    verdict: "sequence number 12 is missing: sequence number 13 is in use, but no replica has a pre-prepare for 12",
    section: "§4.2",
    cause: "the primary skipped it, or its pre-prepare was lost; the next primary fills the gap with an empty proposal",
  },
  {
    title: "a proposal that the backups refused",
    subject: SEQ,
    replicas: [{ behaviour: "wrong-batch" }, waits, waits, waits],
    trace: {
      seq: 12,
      voted: new Map([[0, { kind: "pre-prepare", view: 0 }]]),
      refusals: [1, 2].map((replica) => ({
        replica,
        from: "replica 0",
        message: "pre-prepare",
        reason: "batch-digest-mismatch",
        count: 4,
      })),
    },
    kind: "waits-for-proposal",
    verdict:
      "sequence number 12 waits for the pre-prepare: replicas 1 and 2 refused the one from replica 0, because its digest does not match the batch that came with it",
    section: "§4.2",
    cause: "replica 0 lies (wrong-batch)",
  },
  {
    title: "a slot in its latest view, even if a slow replica is still in an earlier one",
    subject: SEQ,
    replicas: [
      at(11, [open({ prepares: [0, 1, 2], prepared: true, commits: [0] })]),
      at(11, [open({ view: 1, prepares: [1] })], { machine: { view: 1 } }),
      at(11, [], { machine: { view: 1 } }),
      at(11, [], { machine: { view: 1 } }),
    ],
    kind: "waits-for-prepares",
    verdict: "sequence number 12 waits for 2 more prepares: replica 1 has voted; 0 is in view 0; 2 and 3 have no pre-prepare",
    section: "§4.2",
  },
];
