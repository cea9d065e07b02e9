import { mutantsOf } from "../../mutant.ts";
import { during } from "../../tools.ts";

/** §4.1: clients, their reads, and exactly-once execution. */
export const PBFT_CLIENTS = mutantsOf("pbft", [
  {
    name: "one-reply-is-enough",
    section: "§4.1",
    what: "accepts the first reply instead of waiting for f+1 equal ones",
    breaks: {
      Client: {
        _accept: (accept) => (client, pending, reply) =>
          during(client, { _config: { ...client._config, answers: 1 } }, () => accept(client, pending, reply)),
      },
    },
  },
  {
    name: "replies-counted-by-message",
    section: "§4.1",
    what: "counts replies by message, not by replica",
    breaks: {
      Client: {
        _onMessage: (onMessage) => (client, signed) => {
          const pending = signed.kind === "reply" ? client._pending.get(signed.message.timestamp) : undefined;
          const earlier = pending?.replies.get(signed.signer.id);
          pending?.replies.delete(signed.signer.id);
          if (earlier !== undefined) pending?.replies.set(client._config.replicas + pending.replies.size, earlier);
          onMessage(client, signed);
        },
      },
    },
  },
  {
    name: "results-not-compared",
    section: "§4.1",
    what: "treats replies with different results as equal",
    breaks: { equalReplies: (equalReplies) => (a, b) => equalReplies({ ...a, results: b.results }, b) },
  },
  {
    name: "request-executed-again",
    section: "§4.1",
    what: "executes a request twice if it is ordered twice",
    breaks: { isDone: () => (row, timestamp) => timestamp <= row.floor },
  },
  {
    name: "floor-forgotten",
    section: "§4.1",
    what: "executes a request again once its reply is no longer stored",
    breaks: {
      isDone:
        (_, { find }) =>
        (row, timestamp) =>
          find(row, timestamp) !== undefined,
    },
  },
  {
    name: "last-timestamp-only",
    section: "§4.1",
    what: "never executes a request that is ordered after a later one of the same client",
    breaks: {
      ClientTable: {
        record: (record) => (table, request, reply) => {
          record(table, request, reply);
          const row = table._row(request.client);
          row.floor = Math.max(row.floor, request.timestamp);
        },
      },
    },
  },
  {
    name: "lost-reply-stays-lost",
    section: "§4.1",
    what: "doesn't repeat its reply if the client asks again",
    breaks: {
      onRequest: (onRequest) => (r, signed, via) =>
        via.role === "client" && r.state.clients.cached(signed.message) !== null
          ? "request-already-executed"
          : onRequest(r, signed, via),
    },
  },
  {
    name: "quota-leaks",
    section: "§4.1",
    what: "counts executed requests against their client's quota",
    breaks: {
      Quotas: {
        count: (count) => (quotas, request, relayedBy, change) => {
          if (change === 1) count(quotas, request, relayedBy, change);
        },
      },
    },
  },
  {
    name: "session-behind-any-other",
    section: "§4.1",
    what: "lets an old message from an earlier program interrupt the current session",
    breaks: {
      ClientTable: {
        isPast:
          (isPast, { lastOf }) =>
          (table, request) => {
            const row = table._row(request.client);
            return request.session === row.session ? isPast(table, request) : request.timestamp <= lastOf(row);
          },
      },
    },
  },
  {
    name: "last-timestamp-of-one",
    section: "§4.1",
    what: "believes a single replica about the client's last timestamp",
    breaks: {
      Client: {
        _lastBefore: (lastBefore) => (client, session) =>
          during(client, { _config: { ...client._config, liars: 0 } }, () => lastBefore(client, session)),
      },
    },
  },
  {
    name: "timestamps-can-be-used-up",
    section: "§4.1",
    what: "lets the next owner of an identity begin after the last timestamp that there is",
    breaks: { ClientTable: { _endOf: (_, core) => (_table, row) => core.lastOf(row) } },
  },
  {
    name: "one-clock-decides-the-time",
    section: "docs/design/clusters.md#the-gateway",
    what: "takes the midpoint of all times as soon as a quorum has answered",
    breaks: {
      estimatedTime: (_, core) => (times, system) => (times.length < system.quorum ? null : core.agreedTime(times, 0)),
    },
  },
  {
    name: "a-stopped-call-was-not-executed",
    section: "docs/clusters/clients.md",
    what: "tells a program that its open calls never execute if the client stops",
    breaks: { Client: { mayHaveExecuted: () => () => false } },
  },
  {
    name: "a-shared-call-was-not-executed",
    section: "docs/design/performance.md#shared-requests",
    what: "tells a program that a call never executes if it gives up the call after its request was sent",
    breaks: {
      CallQueue: {
        giveUp: (giveUp) => (queue, call) => {
          giveUp(queue, call);
          return false;
        },
      },
    },
  },
  {
    name: "one-state-is-held-for-all-backups",
    section: "docs/design/changes.md#backups",
    what: "holds only the state after the latest no-op of any client",
    breaks: { HeldStates: { hold: (hold) => (held, _holder, seq, root) => hold(held, "operator", seq, root) } },
  },
  {
    name: "restarted-replica-reads-too-early",
    section: "TOCS '02 §6.1",
    isBlind: true,
    what: "answers reads after a restart before it has executed all prepared batches",
    promise:
      "It executed and answered a write, lost that record with the power, and now confirms the old value together with a slow replica and a liar: linearizability breaks.",
    breaks: {
      lastPrepared: () => (slots) => Math.max(0, ...slots.map(({ seq, committed }) => (committed === null ? 0 : seq))),
    },
  },
  {
    name: "writes-sure-at-weak-quorum",
    section: "TOCS '02 §6.1",
    isBlind: true,
    what: "accepts a write after f+1 matching replies although reads are fast",
    promise:
      "One correct replica and a liar answer a write, then the liar and the replicas that are behind answer a later read with the old value: linearizability breaks.",
    breaks: {
      Client: {
        _accept: (accept) => (client, pending, reply) => {
          const { answers, liars } = client._config;
          const needed = pending.request.message.readOnly ? answers : liars + 1;
          during(client, { _config: { ...client._config, answers: needed } }, () => accept(client, pending, reply));
        },
      },
    },
  },
  {
    name: "first-read-sure-at-weak-quorum",
    section: "docs/design/replicas.md#clients",
    what: "accepts a fast read after f+1 matching replies if the program's session has not begun",
    breaks: {
      Client: {
        _accept: (accept) => (client, pending, reply) => {
          const { answers, liars } = client._config;
          const isFirstRead = pending.request.message.readOnly && !client._hasBegun && client._config.after === null;
          const needed = isFirstRead ? liars + 1 : answers;
          during(client, { _config: { ...client._config, answers: needed } }, () => accept(client, pending, reply));
        },
      },
    },
  },
  {
    name: "full-window-loses-oldest-reply",
    section: "§4.1",
    isBlind: true,
    what: "discards a client's oldest reply one request too early",
    promise:
      "A client uses its whole window, the replies are lost, and nobody can answer when it asks for the oldest one again: a correct client is never answered, so liveness breaks.",
    breaks: {
      ClientTable: {
        record: (record) => (table, request, reply) =>
          during(table, { _window: table._window - 1 }, () => record(table, request, reply)),
      },
    },
  },
  {
    name: "client-compares-only-sequence-numbers",
    section: "§4.1",
    isBlind: true,
    what: "counts replies as equal if they name the same sequence number, whatever their results are",
    promise:
      "One correct reply has arrived. Next comes a liar's reply with the right sequence number and a wrong result. The client counts two equal replies and accepts the wrong result.",
    breaks: { equalReplies: () => (a, b) => a.seq === b.seq && a.ordered === b.ordered },
  },
  {
    name: "fast-reads-right-after-a-restart",
    section: "TOCS '02 §6.1",
    isBlind: true,
    what: "answers fast reads after a restart before it has executed the batches that had prepared earlier",
    promise:
      "A write completes, and all replicas lose power before its execution is on disk. After the restart, a quorum answers a fast read with the old value.",
    breaks: { lastPrepared: () => () => 0 },
  },
  {
    name: "fast-read-without-the-latest-change",
    section: "TOCS '02 §6.1",
    isBlind: true,
    what: "answers fast reads with the value alone, without the sequence number of its latest change",
    promise:
      "A key changes from 0 to 1 and back to 0. With a liar's help, a read combines a 0 from before both changes with a 0 from after them. The next read gets 1 from replicas that have not executed the last change: reads go back in time.",
    breaks: {
      answerRead: (answerRead) => (r, request) =>
        during(r, { stable: { ...r.stable, seq: Number.POSITIVE_INFINITY } }, () => answerRead(r, request)),
    },
  },
  {
    name: "client-order-ignored",
    section: "§4.1",
    isBlind: true,
    what: "executes a request without waiting for the one that its client put before it",
    promise:
      "A client submits two requests in order, and the first is lost on its way to the primary. The second is executed first, and the first after the client resends it.",
    breaks: { ClientTable: { isAhead: (isAhead) => (table, request) => isAhead(table, { ...request, previous: null }) } },
  },
]);
