import { mutantsOf } from "../../mutant.ts";
import { during, withQuorum } from "../../tools.ts";

/** §4.4: what a view-change contains, and when its certificates are valid. */
export const PBFT_VIEW_CHANGE = mutantsOf("pbft", [
  {
    name: "p-left-out",
    section: "§4.4",
    what: "sends view-changes without prepared certificates",
    breaks: {
      ReplicaState: {
        sign: (sign) => (r, message, attachment) =>
          sign(r, message.kind === "view-change" ? { ...message, prepared: [] } : message, attachment),
      },
    },
  },
  {
    name: "p-of-the-last-view-only",
    section: "§4.4",
    what: "forgets the certificates of earlier views when a new view begins",
    breaks: {
      installNewView: (installNewView) => (r, signed) => {
        for (const slot of r.log.slots()) slot.certificate = null;
        installNewView(r, signed);
      },
    },
  },
  {
    name: "batches-forgotten",
    section: "§4.4",
    what: "discards its batches when it leaves a view",
    breaks: {
      Log: {
        clearVotes: (clearVotes) => (log) => {
          clearVotes(log);
          for (const slot of log.slots()) slot.batches.clear();
        },
      },
    },
  },
  {
    name: "certificate-signers-repeat",
    section: "§4.4",
    what: "accepts a certificate that names one signer several times",
    breaks: {
      areFromQuorum:
        (_, { isProven }) =>
        (r, claims) =>
          claims.length >= r.system.quorum && claims.every((claim) => isProven(r, claim)),
    },
  },
  {
    name: "short-certificate",
    section: "§4.4",
    what: "accepts prepared certificates with too few prepares",
    breaks: { isPrepared: (isPrepared) => (r, certificate) => withQuorum(r, 1, () => isPrepared(r, certificate)) },
  },
  {
    name: "primary-vouches-twice-in-certificate",
    section: "§4.2",
    isBlind: true,
    what: "counts a prepare from the primary in a prepared certificate",
    promise:
      "A lying primary needs one deceived backup only to prove that a second batch prepared, and the new view takes it in the place of one that committed: agreement breaks.",
    breaks: {
      isPrepared:
        (_, { areFromQuorum, isProven, primaryOf }) =>
        (r, { prePrepare, prepares }) => {
          const { view, seq, digest } = prePrepare.message;
          const match = prepares.every(
            ({ message }) => message.view === view && message.seq === seq && message.digest === digest,
          );
          if (!match || prePrepare.signerId !== primaryOf(view, r.system) || !isProven(r, prePrepare)) return false;
          return withQuorum(r, r.system.quorum - 1, () => areFromQuorum(r, prepares));
        },
    },
  },
  {
    name: "certificate-with-prepares-of-another-view",
    section: "§4.4",
    isBlind: true,
    what: "accepts a prepared certificate with prepares from another view",
    promise:
      "A lying primary of view 2 signs a pre-prepare for a batch that got prepares in view 0 only, and this certificate beats that of the batch that committed in view 1: agreement breaks.",
    breaks: {
      isPrepared:
        (isPrepared) =>
        (r, { prePrepare, prepares }) => {
          const { view } = prePrepare.message;
          return isPrepared(r, {
            prePrepare,
            prepares: prepares.map((claim) => ({ ...claim, message: { ...claim.message, view } })),
          });
        },
    },
  },
  {
    name: "view-change-omits-what-was-executed",
    section: "§4.4",
    isBlind: true,
    what: "omits certificates of executed batches from its view-changes",
    promise:
      "Those who executed a batch say nothing of it, and a new primary that lags behind gives its number to another batch and executes that one: agreement breaks.",
    breaks: {
      ReplicaState: {
        sign: (sign) => (r, message, attachment) => {
          if (message.kind !== "view-change") return sign(r, message, attachment);
          const prepared = message.prepared.filter(({ prePrepare }) => prePrepare.message.seq > r.lastExecuted);
          return sign(r, { ...message, prepared }, attachment);
        },
      },
    },
  },
  {
    name: "later-certificate-counts-as-hidden",
    section: "§4.4",
    isBlind: true,
    what: "accuses a replica whose view-change shows a later certificate for the same batch",
    promise:
      "A batch prepares again in a later view, and the replica rightly shows the later certificate only: a correct replica is accused.",
    breaks: {
      hiddenCertificate: (hiddenCertificate) => (a, b) => {
        if (a.kind !== "commit" || b.kind !== "view-change") return hiddenCertificate(a, b);
        return hiddenCertificate(a, { ...b, prepared: b.prepared.filter(({ view }) => view <= a.view) });
      },
    },
  },
  {
    name: "view-change-omits-executed-batches",
    section: "§4.4",
    isBlind: true,
    what: "includes in P only the batches that this replica has not executed yet",
    promise:
      "All replicas but one execute batch 5, and batch 6 prepares. The view changes. The view-changes mention only batch 6, so the new view fills number 5 with a null request. The last replica executes that instead of batch 5: agreement breaks.",
    breaks: {
      startViewChange: (startViewChange) => (r, target, because) => {
        const waiting = r.log.slots().filter(({ seq }) => seq > r.lastExecuted);
        during(r.log, { slots: () => waiting }, () => startViewChange(r, target, because));
      },
    },
  },
  {
    name: "certificate-with-repeated-signers",
    section: "§4.4",
    isBlind: true,
    what: "counts the messages in a certificate, but not how many different replicas signed them",
    promise:
      "A batch commits. A liar was the primary of a later view. It repeats its own prepare until the certificate for another batch is long enough, and the next view replaces the committed batch.",
    breaks: {
      areFromQuorum:
        (_, { isProven }) =>
        (r, claims) =>
          claims.length >= r.system.quorum && claims.every((claim) => isProven(r, claim)),
    },
  },
  {
    name: "certificate-needs-witnesses",
    section: "§4.4",
    isBlind: true,
    what: "repeats a prepared batch in the new view only if f+1 view-changes prove it, although one proof is enough",
    promise:
      "Safety. The liar 0 and replicas 1 and 2 commit a batch, and replica 2 executes it. In its view-change, the liar hides the certificate, so only replica 1 shows it in the view-changes of 0, 1 and 3. The new view does not repeat the batch, and the others execute something else in its place.",
    breaks: {
      computeO: (computeO) => (r, view, V) => {
        const proven = V.flatMap(({ message }) => message.prepared.map(({ prePrepare }) => prePrepare.message));
        const isKnown = ({ seq, digest }: (typeof proven)[number]) =>
          proven.filter((each) => each.seq === seq && each.digest === digest).length >= r.system.weakQuorum;
        const believed = V.map(({ message }) => ({
          message: { ...message, prepared: message.prepared.filter(({ prePrepare }) => isKnown(prePrepare.message)) },
        }));
        return computeO(r, view, believed);
      },
    },
  },
  {
    name: "certificate-for-another-number",
    section: "§4.4",
    isBlind: true,
    what: "compares the views and digests in a prepared certificate, but not the sequence numbers",
    promise:
      "Safety. In view 0, replica 2 executes batch 5, and all prepare batch 6. The lying primary then signs a pre-prepare for batch 6 with the number 5, adds the prepares for 6, and puts this into its view-change. View 1 repeats batch 6 in place of 5, and the others execute it.",
    breaks: {
      isPrepared:
        (_, { areFromQuorum, primaryOf }) =>
        (r, { prePrepare, prepares }) => {
          const { view, digest } = prePrepare.message;
          if (prePrepare.signerId !== primaryOf(view, r.system)) return false;
          if (!prepares.every(({ message }) => message.view === view && message.digest === digest)) return false;
          return areFromQuorum(r, [prePrepare, ...prepares]);
        },
    },
  },
  {
    name: "proposed-is-as-good-as-executed",
    section: "§4.4",
    isBlind: true,
    what: "runs the view-change timer only until the request is proposed, not until it is executed",
    promise:
      "Liveness. The lying primary leaves out number 5, and proposes all requests from 6 on. They commit, but nobody can execute them, and nobody asks for another view.",
    breaks: {
      enterPrePrepared:
        (enterPrePrepared, { requestKey }) =>
        (r, slot, prePrepare, batch) => {
          for (const request of batch.commands) r.pool.markProposed(requestKey(request));
          enterPrePrepared(r, slot, prePrepare, batch);
        },
      RequestPool: {
        oldest: (oldest) => (pool) => during(pool, { _waiting: notProposed(pool._waiting) }, () => oldest(pool)),
        longestWaiting: (longestWaiting) => (pool) =>
          during(pool, { _waiting: notProposed(pool._waiting) }, () => longestWaiting(pool)),
      },
    },
  },
]);

function notProposed<Key, Waiting extends { readonly proposed: boolean }>(waiting: ReadonlyMap<Key, Waiting>): Map<Key, Waiting> {
  return new Map([...waiting].filter(([, { proposed }]) => !proposed));
}
