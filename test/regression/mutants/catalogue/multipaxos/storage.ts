import { mutantsOf } from "../../mutant.ts";
import { sendFirst, withEffects } from "../../tools.ts";

/** Lamport, "Paxos Made Simple", §2.5: stable storage. */
export const PAXOS_STORAGE = mutantsOf("multipaxos", [
  {
    name: "paxos-promise-not-recorded",
    section: "Paxos §2.5",
    what: "doesn't write its promises to disk",
    breaks: { PaxosState: { save: (save) => (r, record, options) => record.kind !== "ballot" && save(r, record, options) } },
  },
  {
    name: "paxos-acceptance-not-recorded",
    section: "Paxos §2.5",
    what: "doesn't write accepted values to disk",
    breaks: {
      PaxosState: { save: (save) => (r, record, options) => record.kind !== "accepted" && save(r, record, options) },
    },
  },
  {
    name: "paxos-promise-not-restated",
    section: "Paxos §2.5 (we differ)",
    what: "loses its promise when it compacts its log",
    breaks: { restate: (restate) => (r) => restate(r).filter(({ kind }) => kind !== "ballot") },
  },
  {
    name: "paxos-amnesiac-promises",
    section: "Paxos §2.5 (we differ)",
    what: "promises and accepts after it has lost its disk",
    breaks: {
      recover: (recover) => (r, saved) => {
        recover(r, saved);
        if (saved.lost) r.changeStanding("joined");
      },
    },
  },
  {
    name: "paxos-amnesia-not-recorded",
    section: "Paxos §2.5 (we differ)",
    what: "forgets after a restart that it has lost its disk",
    breaks: {
      PaxosState: { save: (save) => (r, record, options) => record.kind !== "amnesia" && save(r, record, options) },
    },
  },
  {
    name: "paxos-accepted-before-written",
    section: "Paxos §2.5",
    isBlind: true,
    what: "reports an accepted value before writing it to disk",
    promise:
      "An acceptor crashes after its answer has left and before the record is written; the leader counts the answer, replies to the client and crashes too, once the acceptor is back. The remaining majority knows nothing of the value: the acknowledged write is lost (durability).",
    breaks: {
      onAccept: (onAccept) => (r, leader, message, bytes) => withEffects(r, sendFirst, () => onAccept(r, leader, message, bytes)),
    },
  },
  {
    name: "paxos-snapshot-forgets-accepted",
    section: "Paxos §2.5",
    isBlind: true,
    what: "loses accepted values that aren't known to be chosen when it compacts its log",
    promise:
      "An acceptor accepts instances 8 and 9, takes a snapshot at 8 and restarts without 9; the leader had counted it for 9 and answered the client, and crashes now. The others choose something else in 9: the acknowledged write is lost (durability).",
    breaks: {
      restate: (restate) => (r) =>
        restate(r).filter((record) => record.kind !== "accepted" || r.instances.get(record.seq)?.chosen),
    },
  },
  {
    name: "paxos-first-leader-resumes-ballot-0",
    section: "Paxos §2.2, §2.5",
    isBlind: true,
    what: "continues to lead ballot 0 after a restart",
    promise:
      "Replica 0 proposes a value in instance 5, which B accepts, restarts quickly and proposes another one there in the same ballot, which C accepts. Replica 0 and C execute the second value; B hears that instance 5 is chosen in ballot 0 and executes the first (agreement).",
    breaks: {
      recover:
        (recover, { lead }) =>
        (r, saved) => {
          recover(r, saved);
          if (r.promised > 0 || r.standing !== "voting") return;
          r.entered = 0;
          if (r.self === 0) lead(r, 0, new Map());
        },
    },
  },
  {
    name: "promise-not-saved",
    section: "§2.5",
    isBlind: true,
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
    isBlind: true,
    what: "rewrites the log at a snapshot without the accepted values that this replica has not executed yet",
    promise:
      "Two of three acceptors accept a value, and the leader executes it. The other acceptor takes a snapshot of earlier instances and restarts. It no longer reports the value, so the next leader gets another one chosen.",
    breaks: {
      restate: (restate) => (r) => restate(r).filter((record) => record.kind !== "accepted" || record.seq <= r.lastExecuted),
    },
  },
]);
