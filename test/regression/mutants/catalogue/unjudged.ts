import { type Mutant, mutantsOf } from "../mutant.ts";

/**
 * Bugs that wait for a judgement, because no seed is known that catches them.
 * docs/maintainers/campaigns.md#write-a-planted-bug describes how to write one.
 * The long tier checks that they can be applied, but does not yet ask whether the simulator catches them.
 *
 * Patterns for `breaks`:
 * - Do nothing: `showPrePrepare: () => () => {}`.
 * - Change the state afterwards: `installNewView: (install) => (r, signed) => { install(r, signed); … }`.
 * - Use other names of the core: `isKnown: (_, { requestKey }) => (r, claim) => …`.
 * - Replace a method or getter, whose first argument is the object: `Log: { high: (high) => (log) => high(log) + 1 }`.
 * - Forget a record: replace `save` of `ReplicaState`. For what the next cluster inherits, replace `inheritedStateOf`.
 * - Let one call see another value: `during(r, { system: { ...r.system, quorum: 1 } }, () => …)`, from ../tools.ts.
 *
 * Private members such as `#slots` are called `_slots` here, and ids are plain numbers. Don't replace functions in
 * quorum.ts and pbft/describe.ts, because the simulator depends on them, unless liars must see the bug too.
 */
export const UNJUDGED: readonly Mutant[] = [
  ...mutantsOf("pbft", [
    {
      name: "asks-for-all-at-once",
      section: "retransmission",
      what: "asks for all missing batches at once, until the others stop answering",
      promise:
        "A replica that lacks hundreds of batches uses up what the others answer in an interval, and its own retries prolong that: liveness breaks.",
      breaks: {
        fetchMissingBatches:
          (_, { lacksBatch }) =>
          (r) => {
            for (const slot of r.log.slots())
              if (slot.prePrepare !== null && lacksBatch(slot))
                r.broadcast(r.sign({ kind: "fetch-batch", seq: slot.seq, digest: slot.prePrepare.message.digest }));
          },
      },
    },
    {
      name: "named-repliers-alone",
      section: "§4.1",
      what: "never replies to a client that named other replicas, even if the client asks it",
      breaks: {
        onRequest: (onRequest) => (r, signed, via) =>
          signed.message.repliers?.includes(r.self) === false && r.state.clients.cached(signed.message) !== null
            ? "request-already-executed"
            : onRequest(r, signed, via),
      },
    },
  ]),
  ...mutantsOf("multipaxos", [
    {
      name: "paxos-gaps-left-open",
      section: "Paxos §3",
      what: "leaves gaps below accepted instances open",
      breaks: {
        propose: (propose) => (r) => {
          const { leading } = r;
          if (leading !== null) {
            leading.next = Math.max(leading.next, r.nextToExecute);
            while (leading.next < leading.inheritedUpTo && !leading.inherited.has(leading.next)) leading.next += 1;
          }
          propose(r);
        },
      },
    },
    {
      name: "paxos-executes-what-it-accepted-last",
      section: "Paxos §2.3",
      what: "executes the last accepted value after a restart, not the chosen one",
      promise:
        "An acceptor accepts a value in a later ballot than the one that it knows to be chosen, restarts, and executes another value than the others: agreement breaks.",
      breaks: {
        chosenRecord: (chosenRecord) => (r, instance, chosen) =>
          chosenRecord(r, instance, { ...chosen, value: instance.accepted?.value ?? chosen.value }),
      },
    },
  ]),
];
