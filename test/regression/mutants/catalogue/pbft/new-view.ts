import { mutantsOf } from "../../mutant.ts";
import { accepting, during, withQuorum } from "../../tools.ts";

/** §4.4: what a new-view contains, and how replicas enter its view. */
export const PBFT_NEW_VIEW = mutantsOf("pbft", [
  {
    name: "min-s-too-low",
    section: "§4.4",
    what: "begins O after the lowest stable checkpoint in V, not the highest",
    breaks: {
      proofOfMin: (proofOfMin) => (V) => {
        const lowest = Math.min(...V.map(({ message }) => message.stableSeq));
        return proofOfMin(V.filter(({ message }) => message.stableSeq === lowest));
      },
    },
  },
  {
    name: "max-s-too-low",
    section: "§4.4",
    what: "continues after the last executed number instead of max-s",
    breaks: {
      installNewView: (installNewView) => (r, signed) => {
        installNewView(r, signed);
        r.lastAssigned = r.lastExecuted;
      },
    },
  },
  {
    name: "o-not-recomputed",
    section: "§4.4",
    what: "believes the digests in O without computing them",
    breaks: {
      checkNewView:
        (checkNewView, { computeO }) =>
        (r, message) => {
          const O = message.viewChanges.length === 0 ? [] : computeO(r, message.view, message.viewChanges);
          const prePrepares = message.prePrepares.map((claim, i) => ({
            ...claim,
            message: { ...claim.message, digest: O[i]?.digest ?? claim.message.digest },
          }));
          return checkNewView(r, { ...message, prePrepares });
        },
    },
  },
  {
    name: "v-of-weak-quorum",
    section: "§4.4",
    what: "starts a new view with f+1 view-changes",
    breaks: {
      announceNewView: (announceNewView) => (r) => withQuorum(r, r.system.weakQuorum, () => announceNewView(r)),
    },
  },
  {
    name: "v-unproven",
    section: "§4.4",
    what: "doesn't check the signatures in V",
    breaks: {
      checkNewView: (checkNewView) => (r, message) => {
        const { ports } = r;
        const inV = new Set(message.viewChanges.map(({ payload }) => payload));
        const verify: typeof ports.verify = (signer, payload, signature) =>
          inV.has(payload) || ports.verify(signer, payload, signature);
        return during(r, { ports: { ...ports, verify } }, () => checkNewView(r, message));
      },
    },
  },
  {
    name: "new-view-takes-first-certificate",
    section: "§4.4",
    isBlind: true,
    what: "puts the first certificate that it finds into a new-view, whatever its view",
    promise:
      "A batch prepares at one replica in view 0, another one commits at the same number in view 1, and view 2 orders the old one again: agreement breaks.",
    breaks: {
      computeO: (computeO) => (r, view, V) => {
        const found = new Set<number>();
        const isFirst = (seq: number) => !found.has(seq) && found.add(seq);
        const prepared = V.map(({ message }) => message.prepared.filter(({ prePrepare }) => isFirst(prePrepare.message.seq)));
        return computeO(
          r,
          view,
          V.map(({ message }, i) => ({ message: { ...message, prepared: prepared[i] ?? [] } })),
        );
      },
    },
  },
  {
    name: "new-view-leaves-gaps",
    section: "§4.4",
    isBlind: true,
    what: "leaves gaps in a new-view instead of filling them with null requests",
    promise:
      "Number 6 prepares while the pre-prepare of 5 is lost, the view changes, and nobody ever orders 5: nothing is executed any more, so liveness breaks.",
    breaks: {
      computeO: (computeO) => (r, view, V) => {
        const prepared = V.flatMap(({ message }) => message.prepared).map(({ prePrepare }) => prePrepare.message.seq);
        return computeO(r, view, V).filter(({ seq }) => prepared.includes(seq));
      },
    },
  },
  {
    name: "new-view-counts-votes-for-later-views",
    section: "§4.4",
    isBlind: true,
    what: "puts view-changes for later views into its new-view",
    promise:
      "A liar asks for a view far ahead, each new primary quotes this in its new-view, and the backups refuse every one of them: liveness breaks.",
    breaks: {
      votesForView: () => (r) => {
        const votes = [...r.viewChanges.values()].filter(({ message }) => message.newView >= r.view);
        return votes.sort((a, b) => a.signer.id - b.signer.id);
      },
    },
  },
  {
    name: "jump-into-view-keeps-old-votes",
    section: "§4.4",
    isBlind: true,
    what: "keeps its old votes when it enters a view that it didn't ask for",
    promise:
      "It missed the view-changes and gets only the new-view, and then holds a backup's prepare of the old view against its prepare of the new one: a correct replica is accused.",
    breaks: {
      installNewView: (installNewView) => (r, signed) => {
        // The original clears the votes if the view changes.
        if (r.inView) r.view = signed.message.view;
        installNewView(r, signed);
      },
    },
  },
  {
    name: "min-s-from-the-oldest-checkpoint",
    section: "§4.4",
    isBlind: true,
    what: "takes the lowest stable checkpoint in V as min-s, instead of the latest",
    promise:
      "V comes from a replica that has discarded everything up to checkpoint 10, from a slow one, and from a liar that hides its batches. O has null requests for 1 to 10. A fourth replica that missed the checkpoint votes for them too, and the slow replica executes them: agreement breaks.",
    breaks: {
      proofOfMin: () => (V) =>
        V.map(({ message }) => message).reduce((best, each) => (each.stableSeq < best.stableSeq ? each : best)),
    },
  },
  {
    name: "new-view-proposals-not-computed-again",
    section: "§4.4",
    isBlind: true,
    what: "trusts the new primary to have computed O correctly",
    promise:
      "A batch has committed, but one replica has not executed it yet. A lying new primary puts a null request in its place in O. The others vote for the null request, and the last replica executes it.",
    breaks: { checkNewView: accepting("new-view-wrong-pre-prepares") },
  },
  {
    name: "new-view-follows-one-replica",
    section: "§4.4",
    isBlind: true,
    what: "repeats only what the view-change with the latest certificate proves, instead of choosing for each sequence number",
    promise:
      "Safety. Replica 2 executes batch 5 in view 0. Replica 3 has missed 5, but is the only one that prepares batch 6 in view 1. View 2 repeats only what replica 3 proves, so all others execute a null request in place of 5.",
    breaks: {
      computeO: (computeO) => (r, view, V) => {
        const lastOf = ({ message }: (typeof V)[number]) => {
          const proposals = message.prepared.map(({ prePrepare }) => prePrepare.message);
          return [Math.max(-1, ...proposals.map((each) => each.view)), proposals.at(-1)?.seq ?? 0] as const;
        };
        const [latest] = [...V].sort((a, b) => lastOf(b)[0] - lastOf(a)[0] || lastOf(b)[1] - lastOf(a)[1]);
        const others = V.map((each) => (each === latest ? each : { message: { ...each.message, prepared: [] } }));
        return computeO(r, view, others);
      },
    },
  },
  {
    name: "new-view-can-end-early",
    section: "§4.4",
    isBlind: true,
    what: "checks each pre-prepare in O, but not that the last ones are there",
    promise:
      "Safety. Only replica 2 has executed batch 5 when view 1 begins. Its lying primary leaves 5 out of O, and then proposes another batch for this number. Replicas 0 and 3 accept both, and execute the other batch.",
    breaks: {
      checkNewView:
        (checkNewView, { computeO, isProven, primaryOf }) =>
        (r, message) => {
          const reason = checkNewView(r, message);
          if (reason !== "new-view-wrong-pre-prepares") return reason;
          const { view, viewChanges, prePrepares } = message;
          const O = computeO(r, view, viewChanges);
          const isRight = (claim: (typeof prePrepares)[number], i: number) =>
            claim.signerId === primaryOf(view, r.system) &&
            claim.message.view === view &&
            claim.message.seq === O[i]?.seq &&
            claim.message.digest === O[i]?.digest &&
            isProven(r, claim);
          return prePrepares.every(isRight) ? null : reason;
        },
    },
  },
]);
