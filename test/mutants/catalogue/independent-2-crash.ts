import { mutantsOf } from "../mutant.js";
import { withQuorum } from "../tools.js";

/** More bugs that were written from the papers and the core alone, after replicas had learned to join again (docs/adr/0024). */
export const INDEPENDENT_2_CRASH = [
  ...mutantsOf("multipaxos", [
    {
      name: "promise-of-discarded-instances-counts",
      section: "§3",
      what: "counts a promise although its acceptor has discarded instances that the candidate has not executed",
      promise:
        "A candidate is behind. Its only promise comes from an acceptor that has discarded the first ten instances. The candidate proposes no-ops there, and another acceptor that is behind accepts them: chosen values change.",
      breaks: {
        onPromise: (onPromise) => (r, from, message) => {
          const low = Math.min(message.low, r.lastExecuted);
          return onPromise(r, from, { ...message, low });
        },
      },
    },
    {
      name: "first-part-of-promise-counts",
      section: "§3",
      what: "treats the first message of a long promise as the whole promise",
      promise:
        "An acceptor has accepted several large values and reports them in two messages. The candidate leads after the first one, and proposes other values in place of those in the second, which were already chosen.",
      breaks: {
        onPromise: (onPromise) => (r, from, message) => onPromise(r, from, { ...message, complete: true }),
      },
    },
    {
      name: "promise-not-saved",
      section: "§2.5",
      what: "does not write its promises to disk",
      promise:
        "An acceptor promises ballot 4, and restarts. It accepts a value in ballot 3, which completes a majority. The leader of ballot 4 does not know of this value and gets another one chosen.",
      breaks: {
        PaxosState: {
          save: (save) => (r, record, options) => {
            if (record.kind !== "ballot") save(r, record, options);
          },
        },
      },
    },
    {
      name: "snapshot-drops-accepted-values",
      section: "§2.5",
      what: "rewrites the log at a snapshot without the accepted values that this replica has not executed yet",
      promise:
        "Two of three acceptors accept a value, and the leader executes it. The other acceptor takes a snapshot of earlier instances and restarts. It no longer reports the value, so the next leader gets another one chosen.",
      breaks: {
        restate: (restate) => (r) => restate(r).filter((record) => record.kind !== "accepted" || record.seq <= r.lastExecuted),
      },
    },
    {
      name: "executes-value-of-an-old-ballot",
      section: "§2.3",
      what: "executes the value that it has accepted once the leader says that the instance is decided, whatever the ballot was",
      promise:
        "A replica accepts a value in ballot 0, and then misses that ballot 1 chooses another value. The next heartbeat says that the instance is decided, so the replica executes the old value.",
      breaks: {
        chosenIn: () => (r, instance) => {
          if (instance.seq <= r.chosenUpTo.upTo) instance.chosen ??= instance.accepted;
          return instance.chosen;
        },
      },
    },
    {
      name: "acceptors-of-an-old-ballot-count",
      section: "§2.2",
      what: "still counts the acceptors of an earlier ballot when it proposes in a new one",
      promise:
        "Replica 2 of five has accepted X from replica 0. It now leads, and must propose Y, which only replica 1 has accepted since. With one vote for Y, it counts replicas 0, 1 and 2, and executes Y. The next leader asks replicas 0, 3 and 4, finds only X, and gets it chosen.",
      breaks: {
        proposeIn:
          (proposeIn, { chooseAtMajority }) =>
          (r, leading, seq, value) => {
            const instance = r.instances.at(seq);
            const earlier = [...instance.acceptors];
            proposeIn(r, leading, seq, value);
            for (const acceptor of earlier) instance.acceptors.add(acceptor);
            chooseAtMajority(r, instance);
          },
      },
    },
    {
      name: "accept-request-sent-once",
      section: "§2.4",
      what: "never resends an accept request",
      promise:
        "The accept requests for one instance are lost. The leader's heartbeats still arrive, so nobody replaces it. The instance stays undecided, and no later one can be executed.",
      breaks: { acceptAgain: () => () => {} },
    },
    {
      name: "slow-snapshot-gets-no-more-time",
      section: "§2.3",
      what: "gives each new attempt to fetch a snapshot only as much time as the first",
      promise:
        "A replica needs a snapshot with several parts, over a link on which each part takes longer than the limit. It starts again with the first part forever, and never catches up.",
      breaks: {
        driveCatchUp:
          (driveCatchUp, { PATIENCE }) =>
          (r) => {
            driveCatchUp(r);
            if (r.catchUp !== null) r.catchUp.patience = PATIENCE;
          },
      },
    },
    {
      name: "last-discarded-instance-not-sent",
      section: "§2.3",
      what: "sends nothing to a replica whose next instance is exactly the last one that was discarded",
      promise:
        "All others have discarded the instances up to 10. A replica that has executed 9 asks for instance 10. They look for the value, which is gone, instead of sending the snapshot. While the cluster is idle, the replica stays behind forever.",
      breaks: {
        onFetch: (onFetch) => (r, from, message) => {
          if (message.from !== r.low) return onFetch(r, from, message);
          r.fetching.set(from, { from: message.from, tick: r.tick });
          return null;
        },
      },
    },
    {
      name: "request-of-an-earlier-session-executes-again",
      section: "§3",
      what: "recognizes executed requests only if they belong to the client's current session",
      promise:
        "A program's request is executed, but a copy of it is delayed. Another program then uses the same client key. When the copy arrives, it is executed a second time.",
      breaks: {
        ClientTable: {
          isPast: (isPast) => (table, request) =>
            request.session === table.last(request.client).session && isPast(table, request),
        },
      },
    },
    {
      name: "postponed-request-forgotten",
      section: "§3",
      what: "does not propose a request again after a batch had no steps left for it",
      promise:
        "Expensive requests use up the steps of a batch, so the last request in it must wait for another batch. The leader believes that it is still proposed, and ignores each copy that the client sends. The client never gets an answer.",
      breaks: { RequestPool: { putBack: () => () => {} } },
    },
    {
      name: "client-exceeds-its-window",
      section: "§3",
      what: "lets a client submit requests however many are still unanswered",
      promise:
        "A client's first request is lost, and it submits more requests than the client table can hold. Once these are executed, the table counts the first one as executed too. So it is never executed, and its client waits forever.",
      breaks: { Client: { canSubmit: () => (client) => client.hasSession } },
    },
  ]),

  ...mutantsOf("raft", [
    {
      name: "commits-entries-that-were-not-checked",
      section: "§5.3",
      what: "limits commitIndex to the end of its log, instead of the last entry that the leader's message covers",
      promise:
        "A follower has old entries 5 and 6, which the leader has replaced. A message from the leader has room only for entries up to 4, and says that 6 is committed. The follower executes its old entries 5 and 6.",
      breaks: {
        onAppendEntries:
          (onAppendEntries, { isConsistent }) =>
          (r, from, message) => {
            const reason = onAppendEntries(r, from, message);
            if (reason === null && isConsistent(r, message))
              r.commitIndex = Math.max(r.commitIndex, Math.min(message.leaderCommit, r.log.lastIndex));
            return reason;
          },
      },
    },
    {
      name: "late-votes-count",
      section: "§5.2",
      what: "counts votes that were given in an earlier term",
      promise:
        "A candidate does not win term 2 and starts term 3. Now the votes for term 2 arrive, and it leads term 3. The same replicas elect another leader in term 3: there are two leaders in one term.",
      breaks: {
        onVote: (onVote) => (r, from, message) => onVote(r, from, { ...message, term: Math.max(message.term, r.term) }),
      },
    },
    {
      name: "snapshot-saved-with-the-current-term",
      section: "§7",
      what: "saves the current term with a snapshot, instead of the term of its last entry",
      promise:
        "A replica misses the latest committed entries, and failed elections raise its term. After a snapshot and a restart, its log seems to end in the latest term. So it wins an election, and replaces committed entries.",
      breaks: {
        restate: (restate) => (r) =>
          restate(r).map((record) => (record.kind === "snapshot" ? { ...record, term: r.term } : record)),
      },
    },
    {
      name: "joined-replica-votes-in-old-terms",
      section: "§5.2",
      what: "lets a replica that lost its disk vote in the next term after it has joined, instead of in the terms of the new epoch",
      promise:
        "A replica votes in term 6 and loses its disk. It follows the leader of term 5 and joins again. Then it votes for another candidate in term 6: there can be two leaders in one term.",
      breaks: { firstViewOf: () => () => 0 },
    },
    {
      name: "unheard-leader-keeps-leading",
      section: "§5.2",
      what: "sends heartbeats even if no follower has answered for a long time",
      promise:
        "The leader's messages arrive, but the answers of its followers are lost. It cannot commit anything, and its heartbeats prevent every election. The cluster stands still until the link is repaired.",
      breaks: { onHeartbeatTimer: (onHeartbeatTimer) => (r) => withQuorum(r, 0, () => onHeartbeatTimer(r)) },
    },
    {
      name: "conflicting-entry-never-found",
      section: "§5.3",
      what: "asks the leader to continue after the conflicting entry, instead of at it",
      promise:
        "A follower has an entry that no majority accepted. The leader sends what follows this entry, and the follower refuses it, forever. Once another replica crashes, nothing commits any more.",
      breaks: { conflictStart: () => (_, prevLogIndex) => prevLogIndex + 1 },
    },
    {
      name: "snapshot-transfer-starts-over",
      section: "§7",
      what: "starts again with the first piece whenever the leader has taken a newer snapshot",
      promise:
        "Clients are busy, and the state is so large that its pieces take longer than the time between two snapshots. A follower that needs the snapshot never gets the last piece.",
      breaks: {
        sendSnapshot: (sendSnapshot) => (r, to, progress) => {
          if (progress.snapshot !== null && progress.snapshot.index < r.snapshot.seq) progress.snapshot = null;
          sendSnapshot(r, to, progress);
        },
      },
    },
    {
      name: "vote-kept-in-the-next-term",
      section: "§5.1",
      what: "does not clear votedFor when it learns of a later term",
      promise:
        "All replicas vote for the same leader, which then crashes. In every later term, the others count their votes as given, and refuse each other. Nobody is ever elected.",
      breaks: {
        RaftState: { setTerm: (setTerm) => (r, term, votedFor) => setTerm(r, term, votedFor ?? r.votedFor) },
      },
    },
    {
      name: "log-kept-for-a-crashed-follower",
      section: "§7",
      what: "keeps all entries that any follower still needs, however many there are",
      promise: "A follower is down for a week. The leader discards nothing during this time, so its memory grows without limit.",
      breaks: {
        RaftState: { lastDiscardable: () => (r, wanted) => Math.max(0, Math.min(r.snapshot.seq, ...wanted)) },
      },
    },
    {
      name: "half-is-a-majority",
      section: "§5.2",
      what: "elects a leader with the votes of half of the replicas, which is no majority if their number is even",
      promise: "In a cluster of four, two candidates get two votes each: there are two leaders in one term.",
      breaks: {
        winWithMajority: (winWithMajority) => (r) => withQuorum(r, Math.ceil(r.system.replicas / 2), () => winWithMajority(r)),
      },
    },
    {
      name: "lost-reply-not-repeated",
      section: "§8",
      what: "ignores a request that it has already executed, instead of sending the result again",
      promise: "The reply to a client is lost. The client resends its request until the end of time, and never gets the result.",
      breaks: {
        answerAgain: () => (r, _, request) => (r.state.clients.isPast(request) ? "request-already-executed" : null),
      },
    },
  ]),
];
