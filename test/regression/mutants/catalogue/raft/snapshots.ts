import { mutantsOf } from "../../mutant.ts";

/** Ongaro and Ousterhout, extended version, §7: snapshots. */
export const RAFT_SNAPSHOTS = mutantsOf("raft", [
  {
    name: "raft-vote-not-restated",
    section: "Raft §7",
    what: "loses its term and vote when it compacts its log",
    breaks: { restate: (restate) => (r) => restate(r).filter(({ kind }) => kind !== "term") },
  },
  {
    name: "raft-log-not-restated",
    section: "Raft §7",
    what: "loses the entries after the snapshot when it compacts its log",
    breaks: { restate: (restate) => (r) => restate(r).filter(({ kind }) => kind !== "entry") },
  },
  {
    name: "raft-snapshot-keeps-the-tail",
    section: "Raft §7, figure 13",
    what: "keeps conflicting entries after an installed snapshot",
    breaks: {
      RaftLog: {
        startAfter: (startAfter) => (log, last) => startAfter(log, { ...last, term: log.termAt(last.index) ?? last.term }),
      },
    },
  },
  {
    name: "raft-snapshot-with-current-term",
    section: "Raft §7",
    isBlind: true,
    what: "gives a snapshot the current term instead of the term of its last entry",
    promise:
      "A new leader commits an entry of the term before, and a snapshot falls on it; a follower that was far behind installs that snapshot. It then takes each next message for a conflict with what is committed and drops it, so it stays behind though the network is well (liveness).",
    breaks: {
      takeSnapshot: (takeSnapshot) => (r) => {
        const { snapshot } = r;
        takeSnapshot(r);
        if (r.snapshot !== snapshot) r.snapshotTerm = r.term;
      },
    },
  },
  {
    name: "raft-snapshot-answered-only-once",
    section: "Raft §7, figure 13",
    isBlind: true,
    what: "doesn't acknowledge a piece of a snapshot that it has already installed",
    promise:
      "The follower installs the snapshot and its answer is lost; the leader sends the last piece again and again and hears nothing. The follower gets no more entries under this leader, and with the third replica down nothing is committed any more (liveness).",
    breaks: {
      onInstallSnapshot: (onInstallSnapshot) => (r, from, message) =>
        message.lastIncludedIndex <= r.lastExecuted ? null : onInstallSnapshot(r, from, message),
    },
  },
  {
    name: "snapshot-saved-with-the-current-term",
    section: "§7",
    isBlind: true,
    what: "saves the current term with a snapshot, instead of the term of its last entry",
    promise:
      "A replica misses the latest committed entries, and failed elections raise its term. After a snapshot and a restart, its log seems to end in the latest term. So it wins an election, and replaces committed entries.",
    breaks: {
      restate: (restate) => (r) =>
        restate(r).map((record) => (record.kind === "snapshot" ? { ...record, term: r.term } : record)),
    },
  },
  {
    name: "snapshot-transfer-starts-over",
    section: "§7",
    isBlind: true,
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
    name: "log-kept-for-a-crashed-follower",
    section: "§7",
    isBlind: true,
    what: "keeps all entries that any follower still needs, however many there are",
    promise: "A follower is down for a week. The leader discards nothing during this time, so its memory grows without limit.",
    breaks: {
      RaftState: { lastDiscardable: () => (r, wanted) => Math.max(0, Math.min(r.snapshot.seq, ...wanted)) },
    },
  },
]);
