import { addProtocol, type CustomProtocol } from "@bft/core/protocols";

const ballot = { seq: "number", view: "number", digest: "digest | null" };

/** Six replicas with one kind of votes, of which five decide, although a quorum is four. It has no lock. */
const FIVE_OF_SIX: CustomProtocol = {
  tolerates: "lies",
  clientsAsk: "all",
  replicas: (faults) => 5 * faults + 1,
  phases: ["propose", "vote"],
  messages: { propose: { ...ballot, batch: "batch" }, vote: ballot },
  certificates: { commit: { of: "vote", same: Object.keys(ballot), votes: ({ replicas, faults }) => replicas - faults } },
  decides: ["commit"],
  start(replica) {
    const my = replica.remember({ seq: 0, view: 0, voted: -1 });
    return {
      advance() {
        const seq = replica.executed + 1;
        if (my.seq !== seq) Object.assign(my, { seq, view: 0, voted: -1 });
        const { view } = my;
        const leader = replica.leaderAt(view);
        Object.assign(replica, { view, leader });
        if (replica.certificate("commit", { seq, view, digest: null })) my.view += 1;
        if (my.voted >= view) return;
        const batch =
          replica.id === leader ? replica.take() : replica.heard({ kind: "propose", seq, view }).get(leader)?.["batch"];
        if (!batch && !(replica.isBusy && replica.waited("view", replica.timeout, `${seq} ${view}`))) return;
        my.voted = view;
        if (batch && replica.id === leader) replica.tell({ kind: "propose", seq, view, digest: batch.digest, batch });
        replica.tell({ kind: "vote", seq, view, digest: batch?.digest ?? null });
      },
    };
  },
};

/** Returns the protocol's name. */
export function loadFiveOfSix(): string {
  addProtocol("./five-of-six.js", FIVE_OF_SIX);
  return "./five-of-six.js";
}
