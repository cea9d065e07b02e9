import { mutantsOf } from "../../mutant.ts";
import { during } from "../../tools.ts";

/** Lamport, "Paxos Made Simple", §3: the sequence of instances, and its clients. */
export const PAXOS_LOG = mutantsOf("multipaxos", [
  {
    name: "paxos-forgotten-instances-are-free",
    section: "Paxos §3 (we differ)",
    what: "proposes new values in instances that an acceptor has already discarded",
    breaks: {
      leadWhenPromised: (leadWhenPromised) => (r) => {
        const promises = r.candidacy?.promises ?? new Map();
        for (const [acceptor, promise] of promises) promises.set(acceptor, { ...promise, low: 0 });
        leadWhenPromised(r);
      },
    },
  },
  {
    name: "paxos-executed-not-recorded",
    section: "Paxos §3 (we differ)",
    what: "doesn't write executed instances to disk",
    breaks: {
      PaxosState: {
        save: (save) => (r, record, options) =>
          record.kind !== "executed" && record.kind !== "learned" && save(r, record, options),
      },
    },
  },
  {
    name: "paxos-snapshot-one-too-far",
    section: "Paxos §3 (we differ)",
    what: "counts a fetched snapshot as one instance newer than it is",
    breaks: { installState: (installState) => (r, state) => installState(r, { ...state, seq: state.seq + 1 }) },
  },
  {
    name: "paxos-last-inherited-is-dropped",
    section: "Paxos §3",
    isBlind: true,
    what: "ignores the last accepted instance that phase 1 reported",
    promise:
      "A leader has a value chosen in the last instance, answers the client and crashes; the new leader knows the accepted value and puts another one in its place. The acknowledged write is lost (agreement, durability).",
    breaks: {
      nextValue: (nextValue) => (r, leading) => nextValue(r, { ...leading, inheritedUpTo: leading.inheritedUpTo - 1 }),
    },
  },
  {
    name: "paxos-pool-outlives-ballot",
    section: "Paxos §3",
    isBlind: true,
    what: "keeps its marks for proposed requests after it has lost its ballot",
    promise:
      "A proposes a request that reaches nobody; B leads for a short while and has something else chosen in that instance; A leads again and takes the request for proposed. Whenever the client asks again, A says that it knows the request: this client waits for ever while others are served (liveness, fairness).",
    breaks: { RequestPool: { clear: () => () => {} } },
  },
  {
    name: "paxos-batches-in-order-of-client",
    section: "Paxos §3",
    isBlind: true,
    what: "sorts waiting requests by client, so some clients wait too long",
    promise:
      "Clients with low ids always have more requests waiting than fit into the batches. A client with a higher id is never served, however long it waits (fairness, liveness).",
    breaks: {
      RequestPool: {
        _isOvertaken: () => () => false,
        _inTurns: () => (pool) =>
          [...pool._notProposed()].sort(
            ({ request: { message: a } }, { request: { message: b } }) => a.client - b.client || a.timestamp - b.timestamp,
          ),
      },
    },
  },
  {
    name: "paxos-old-client-table-after-snapshot",
    section: "Paxos §3",
    isBlind: true,
    what: "keeps its old client table after it has installed a snapshot",
    promise:
      "A replica is behind, installs a snapshot in which a client's request is executed, and becomes leader; the client has lost the reply and asks again. The replica executes the request a second time, while the others skip it (exactly once, agreement).",
    breaks: {
      ReplicatedState: {
        restore: (restore) => (state, snapshot) => during(state.clients, { forget: () => {} }, () => restore(state, snapshot)),
      },
    },
  },
  {
    name: "promise-of-discarded-instances-counts",
    section: "§3",
    isBlind: true,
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
    isBlind: true,
    what: "treats the first message of a long promise as the whole promise",
    promise:
      "An acceptor has accepted several large values and reports them in two messages. The candidate leads after the first one, and proposes other values in place of those in the second, which were already chosen.",
    breaks: {
      onPromise: (onPromise) => (r, from, message) => onPromise(r, from, { ...message, complete: true }),
    },
  },
  {
    name: "request-of-an-earlier-session-executes-again",
    section: "§3",
    isBlind: true,
    what: "recognizes executed requests only if they belong to the client's current session",
    promise:
      "A program's request is executed, but a copy of it is delayed. Another program then uses the same client key. When the copy arrives, it is executed a second time.",
    breaks: {
      ClientTable: {
        isPast: (isPast) => (table, request) => request.session === table.last(request.client).session && isPast(table, request),
      },
    },
  },
  {
    name: "postponed-request-forgotten",
    section: "§3",
    isBlind: true,
    what: "does not propose a request again after a batch had no steps left for it",
    promise:
      "Expensive requests use up the steps of a batch, so the last request in it must wait for another batch. The leader believes that it is still proposed, and ignores each copy that the client sends. The client never gets an answer.",
    breaks: { RequestPool: { putBack: () => () => {} } },
  },
  {
    name: "client-exceeds-its-window",
    section: "§3",
    isBlind: true,
    what: "lets a client submit requests however many are still unanswered",
    promise:
      "A client's first request is lost, and it submits more requests than the client table can hold. Once these are executed, the table counts the first one as executed too. So it is never executed, and its client waits forever.",
    breaks: { Client: { canSubmit: () => (client) => client.hasSession } },
  },
]);
