import type { MessageBase } from "@bft/core";
import { type Behaviour, withoutMessages } from "../lie.ts";
import { type SecondReplica, secondReplica } from "../twin.ts";
import { type CrashLiar, type CrashLies, replicaMessage } from "./messages.ts";

export const FOLLOWER: CrashLies = {
  "forget-accepted": {
    summary: "answers each candidate as if it had never accepted anything, and continues from there",
    holds:
      "agreement: it can be the only replica in both majorities, so a chosen value is lost; in PBFT two quorums share a correct replica",
    occasion: { needs: "view-change" },
    /**
     * The liar doesn't ask for votes until it has forgotten its values.
     * As leader, it would propose them again, and so do no harm.
     */
    create(liar) {
      const { messages } = liar;
      let forgetful: SecondReplica<MessageBase> | null = null;
      let highest = 0;
      return (input, honest) => {
        if (input.kind === "message") {
          const { message } = input.signed;
          const view = messages.viewOf(message);
          if (messages.isCandidacy(message) && view > highest) forgetful = secondReplica(liar, "lie: forgetful ");
          highest = Math.max(highest, view);
        }
        if (forgetful !== null) return [...withoutMessages(honest), ...forgetful(input)];
        const stands = honest.some((effect) => effect.kind === "broadcast" && messages.isCandidacy(effect.signed.message));
        return stands ? withoutMessages(honest) : honest;
      };
    },
  },
  "false-ack": {
    summary: "acknowledges every value, but keeps none",
    holds:
      "agreement: the leader counts it, and the next leader does not know the chosen value; in PBFT enough correct replicas keep it",
    occasion: { needs: "view-change" },
    create(liar) {
      const { messages } = liar;
      /** An honest replica that never sees a value. */
      const hollow = secondReplica(liar, "lie: hollow ");
      return (input, honest) => {
        const rest = withoutMessages(honest);
        const received = replicaMessage(input);
        if (input.kind !== "message" || received === null || !messages.isLeaders(received.message))
          return [...rest, ...hollow(input)];
        const acks = messages.acknowledgements(received.message).flatMap((each) => liar.tell([received.from], each));
        const message = messages.withoutValues(received.message);
        if (message === null) return [...rest, ...acks];
        const inner = hollow({ ...input, signed: { ...input.signed, kind: message.kind, message } });
        // Drop the answers of `hollow`, because they would reveal that it has accepted nothing.
        return [...rest, ...inner.filter((effect) => effect.kind !== "send" || liar.own(effect) === null), ...acks];
      };
    },
  },
};

export const ELECTIONS: CrashLies = {
  "double-vote": {
    summary: "votes for every candidate, even for two in one ballot or term, and acknowledges everything that they order",
    holds:
      "agreement: two leaders have a majority at the same time, because both count the liar; in PBFT the view's number determines its only primary",
    occasion: { needs: "view-change" },
    create(liar) {
      const { messages } = liar;
      return answering(liar, (message) => {
        const vote = messages.voteFor(message);
        if (vote !== null) return [vote];
        return messages.isLeaders(message) ? messages.acknowledgements(message) : null;
      });
    },
  },
  "forget-vote": {
    summary: "ignores the promise in its vote: it still acknowledges the leader of an earlier ballot or term",
    holds:
      "agreement: the old and the new leader both have a majority; in PBFT a quorum has left the old view, and most of it is correct",
    occasion: { needs: "view-change" },
    create(liar) {
      const { messages } = liar;
      let highest = 0;
      return answering(liar, (message) => {
        const view = messages.viewOf(message);
        const isOld = view < highest;
        highest = Math.max(highest, view);
        return isOld && messages.isLeaders(message) ? messages.acknowledgements(message) : null;
      });
    },
  },
  "endless-elections": {
    summary: "asks for votes in the next ballot or term as soon as there is a candidate or a leader, again and again",
    holds: "progress: one replica is enough to depose a leader; in PBFT f+1 must ask before a correct replica follows",
    create: (liar) => requestingVotes(liar, (view) => view),
  },
  "huge-view": {
    summary: "asks for votes in a ballot or term with an enormous number",
    holds: "progress, for good: the others adopt the number, and no higher one is left; in PBFT f+1 replicas must ask for it",
    create(liar) {
      const last = Number.MAX_SAFE_INTEGER - liar.config.replicas;
      return requestingVotes(liar, (view) => Math.max(view, last));
    },
  },
};

/**
 * Whenever a view gets a candidate or a leader, asks for votes in a view higher than `above(view)`. If the liar wins,
 * it stays silent.
 */
function requestingVotes(liar: CrashLiar, above: (view: number) => number): Behaviour {
  const { messages } = liar;
  const abstain = liar.replacing(({ message }) => (messages.isCandidacy(message) || messages.isLeaders(message) ? [] : null));
  let last = -1;
  return (input, honest) => {
    const rest = abstain(input, honest);
    const message = replicaMessage(input)?.message;
    const isRival = message !== undefined && (messages.isCandidacy(message) || messages.isLeaders(message));
    if (!isRival || messages.viewOf(message) <= last) return rest;
    last = messages.viewOf(message);
    const candidacy = messages.candidacyAbove(above(last), liar.config);
    return candidacy === null ? rest : [...rest, ...liar.tell(liar.others, candidacy)];
  };
}

/**
 * `answersTo` returns null to keep the honest answer.
 * The liar never asks for votes, because an election would depose the leaders that it deceives.
 */
function answering(liar: CrashLiar, answersTo: (message: MessageBase) => readonly MessageBase[] | null): Behaviour {
  return (input, honest) => {
    const received = replicaMessage(input);
    const lies = received === null ? null : answersTo(received.message);
    const rest = honest.filter((effect) => {
      const own = liar.own(effect);
      const isAnswer = lies !== null && effect.kind === "send" && effect.to === received?.from;
      return own === null || !(isAnswer || liar.messages.isCandidacy(own.message));
    });
    if (received === null || lies === null) return rest;
    return [...rest, ...lies.flatMap((message) => liar.tell([received.from], message))];
  };
}
