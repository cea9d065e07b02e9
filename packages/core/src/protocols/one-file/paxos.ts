/**
 * Simple Paxos (Lamport, "Paxos Made Simple", 2001). The leader proposes one batch after the other, and a batch is
 * chosen once a majority has accepted it. A new leader first asks a majority what they have accepted.
 *
 * `bft` runs this code. It puts what the code assigns to `my` on disk before any message leaves, repeats lost messages,
 * and brings replicas that are behind up to date.
 *
 * Unlike in the paper (§2.5), the leader is not the only learner: `accepted` goes to all, which saves a message delay.
 * Only one batch is in progress at a time, so a promise names at most one proposal.
 */
import type { Declared, MessageOf, TypeOf } from "../../runtime/one-file/declared.ts";

const table = {
  messages: {
    prepare: { ballot: "number" },
    promise: { ballot: "number", executed: "number", last: "proposal | null" },
    propose: { ballot: "number", seq: "number", digest: "digest", batch: "batch" },
    accepted: { ballot: "number", seq: "number", digest: "digest" },
  },
  records: { proposal: { ballot: "number", seq: "number", batch: "batch" } },
  certificates: { chosen: { of: "accepted", same: ["ballot", "seq", "digest"] } },
} as const;

type Memory = { ballot: number; workedIn: number; last: TypeOf<typeof table, "proposal | null"> };
type Promised = MessageOf<typeof table, "promise">;

export default {
  title: "Simple Paxos",
  clientsAsk: "all",
  phases: ["propose", "accepted"],
  words: { view: "ballot" },
  ...table,

  start(replica) {
    const { id, replicas } = replica;
    /** Each ballot belongs to one replica. */
    const leaderOf = (ballot: number) => ballot % replicas;

    /**
     * This replica accepts nothing below `ballot`. `last` is the latest proposal that it has accepted. `workedIn` is
     * the last ballot with a decision.
     */
    const my = replica.remember<Memory>({ ballot: 0, workedIn: 0, last: null });
    const isUndecided = () => my.last !== null && my.last.seq > replica.executed;

    /**
     * Phase 1a (§2.2): if requests wait too long, this replica begins its next ballot. The next leader in line waits
     * least.
     */
    function prepare() {
      const turns = (id - leaderOf(my.ballot) + replicas) % replicas || replicas;
      // The timeout grows while ballots fail, because links can be slow.
      const timeout = replica.timeout * (1 + turns / replicas) * 2 ** Math.min(8, (my.ballot - my.workedIn) / replicas);
      if ((replica.isBusy || isUndecided()) && replica.waited("leader", timeout, `${my.ballot} ${replica.executed}`))
        replica.tell({ kind: "prepare", ballot: my.ballot + turns });
    }

    /** Phase 1b: promises to accept nothing from lower ballots, and says what this replica has accepted. */
    function promise(ballot: number) {
      my.ballot = ballot;
      replica.tell({ kind: "promise", ballot, executed: replica.executed, last: my.last });
    }

    /**
     * Phase 2a: once a majority has promised, the leader proposes the accepted batch with the highest ballot, or else
     * new requests.
     */
    function propose() {
      const [{ ballot }, seq] = [my, replica.executed + 1];
      if (id !== leaderOf(ballot) || (my.last?.ballot === ballot && my.last.seq === seq)) return;
      // A replica that has executed `seq` no longer says what it has accepted there. The leader must catch up before it
      // can use that promise.
      const isUsable = ({ executed }: Promised) => executed < seq;
      const promises = [...replica.heard({ kind: "promise", ballot }).values()].filter(isUsable);
      // Nothing can have been accepted before the first ballot.
      const mayPropose = ballot === 0 || promises.length >= replica.quorum;
      if (!mayPropose) return;
      const [latest] = promises.flatMap(({ last }) => (last?.seq === seq ? [last] : [])).sort((a, b) => b.ballot - a.ballot);
      const batch = latest?.batch ?? replica.take();
      if (batch !== null) replica.tell({ kind: "propose", ballot, seq, digest: batch.digest, batch });
    }

    /** Phase 2b: accepts the leader's proposal for the next number. */
    function accept() {
      const [{ ballot }, seq] = [my, replica.executed + 1];
      const proposal = replica.heard({ kind: "propose", ballot, seq }).get(leaderOf(ballot));
      if (proposal === undefined || (my.last?.ballot === ballot && my.last.seq === seq)) return;
      my.last = { ballot, seq, batch: proposal.batch };
      replica.tell({ kind: "accepted", ballot, seq, digest: proposal.digest });
    }

    /** §2.3: a batch is chosen once a majority has accepted it in the same ballot. */
    function learn() {
      if (my.last === null || !isUndecided()) return;
      const { ballot, seq, batch } = my.last;
      if (replica.certificate("chosen", { ballot, seq, digest: batch.digest }) === null) return;
      my.workedIn = ballot;
      replica.execute(batch);
    }

    return {
      /** Any message from a higher ballot shows that its leader has sent a `prepare`. */
      onMessage({ ballot }) {
        if (ballot > my.ballot) promise(ballot);
      },

      /** Called after every event, and again until it changes nothing. */
      advance() {
        Object.assign(replica, { view: my.ballot, leader: leaderOf(my.ballot) });
        learn();
        accept();
        propose();
        prepare();
      },
    };
  },
} satisfies Declared<typeof table>;
