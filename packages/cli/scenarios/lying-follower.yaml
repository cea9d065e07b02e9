name: lying-follower
about: |
  A lying follower helps two leaders to win at the same time. It votes for a new leader, and so promises not to help the old one any more.
  Then it breaks this promise, and still acknowledges the operations of the old leader. Now each of the two leaders has a majority, and
  only the liar belongs to both.

  In PBFT, a new view needs the votes of so many correct replicas that f liars are not enough to break it.
question: Which of the two leaders should the client believe?
protocols: [pbft, raft]
steps:
  - cast: { old: primary, liar: last backup, other: one backup }
  - submit: set x 0
  - byzantine: { pbft: liar double-vote, others: liar forget-vote }
  - partition: old
    only: [raft]
    say: The leader is cut off.
  - wait until: { primary: changed, on: [other, liar] }
    only: [raft]
    say: The others elect a new leader, with the vote of the liar.
  - partition: other
    say: The old leader is back, and the new one is cut off. Neither knows about the other.
  - submit: set x 1
    within: 30s
    say: The old leader still believes that it leads, and it gets a majority.
  - partition: old
    say: Now the new leader is back.
  - submit: set x 2
    within: 30s
    answer: maybe
  - expect:
      agreement: { pbft: held, others: broken }
