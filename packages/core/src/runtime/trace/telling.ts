import { toHex } from "../../base/bytes.ts";
import { range, without } from "../../base/collections.ts";
import { isSamePrincipal, principalName, type ReplicaId } from "../../base/ids.ts";
import type { MessageBase, Signed } from "../../base/messages.ts";
import type { Effect, Input } from "../machine.ts";
import type { Reply, Request } from "../replication/messages.ts";
import { type BatchName, isReport, type UntimedReplicaEvent } from "./events.ts";
import { type Statement, shortDigest } from "./statements.ts";

/** Converts inputs and effects to trace events. Null means that traces leave them out. */
export interface Telling<M extends MessageBase> {
  /** `input` caused the effect, and provides the id of a dropped message. */
  ofEffect(effect: Effect<M>, self: ReplicaId, replicas: number, input?: Input<M> | null): UntimedReplicaEvent | null;
  ofInput(input: Input<M>, self: ReplicaId, replicas: number): UntimedReplicaEvent | null;
  /**
   * `to` is one of the receivers. Raft needs it, because a vote goes to the candidate but doesn't name the candidate.
   */
  statementOf(message: M, context: { readonly to: number; readonly replicas: number }): Statement;
  /** What a short form says once its receiver has completed it. Null for any other message. */
  standsFor(message: M): Statement | null;
}

export function tellingOf<M extends MessageBase>(
  statementOf: Telling<M>["statementOf"],
  standsFor: Telling<M>["standsFor"] = () => null,
): Telling<M> {
  const saidIn = ({ message }: Signed, to: number, replicas: number) => statementOf(message as M, { to, replicas });
  const sent = (signed: Signed, replica: ReplicaId, to: readonly number[], replicas: number): UntimedReplicaEvent => {
    const id = messageIdOf(signed);
    if (signed.signer.role !== "replica" || signed.signer.id !== replica)
      return { kind: "relayed", replica, id, to, signer: principalName(signed.signer), message: signed.kind };
    const event = { kind: "sent", replica, id, to, statement: saidIn(signed, to[0] ?? replica, replicas) } as const;
    const whole = standsFor(signed.message as M);
    return whole === null ? event : { ...event, standsFor: whole };
  };
  return {
    statementOf,
    standsFor,
    ofEffect(effect, replica, replicas, input = null) {
      if (isReport(effect)) return { ...effect, replica };
      switch (effect.kind) {
        case "send":
          return sent(effect.signed, replica, [effect.to], replicas);
        case "broadcast":
          return sent(effect.signed, replica, without(range(replicas), replica), replicas);
        case "told-itself":
          return sent(effect.own, replica, [], replicas);
        case "reply": {
          // Replies have the same form in every protocol.
          // Traces omit other messages to clients, such as `last-session`.
          if (effect.signed.kind !== "reply") return null;
          const { client, timestamp, seq, view, ordered, results } = effect.signed.message as unknown as Reply;
          return { kind: "replied", replica, id: messageIdOf(effect.signed), client, timestamp, seq, view, ordered, results };
        }
        case "checkpoint-stable":
          return { kind: "checkpoint-stable", replica, seq: effect.seq, stateDigest: effect.stateDigest };
        case "dropped": {
          const { message, reason } = effect;
          const from = principalName(effect.from);
          const isIt =
            input?.kind === "message" && input.signed.kind === message && isSamePrincipal(input.signed.signer, effect.from);
          if (!isIt) return { kind: "dropped", replica, id: null, from, message, reason };
          return {
            kind: "dropped",
            replica,
            id: messageIdOf(input.signed),
            from,
            message,
            reason,
            via: principalName(input.via),
          };
        }
        case "evidence": {
          const first = saidIn(effect.first, replica, replicas);
          const second = saidIn(effect.second, replica, replicas);
          return { kind: "evidence", replica, accused: effect.accused, first, second };
        }
        default:
          return null;
      }
    },
    ofInput(input, replica, replicas) {
      if (input.kind === "start") return null;
      if (input.kind === "timer-fired") return { kind: "timer-fired", replica, timer: input.timer };
      const { signed, via } = input;
      const statement = saidIn(signed, replica, replicas);
      const about = statement.kind === "accept" ? statement.values[0] : statement;
      return {
        kind: "took",
        replica,
        id: messageIdOf(signed),
        via: principalName(via),
        signer: principalName(signed.signer),
        message: statement.kind === "other" ? statement.message : statement.kind,
        view: viewOf(statement),
        seq: seqOf(statement),
        timestamp: signed.kind === "request" ? (signed.message as unknown as Request).timestamp : null,
        ...(about !== undefined && "digest" in about && { says: shortDigest(about.digest) }),
      };
    },
  };
}

const OPERATIONS_NAMED = 3;
const OPERATION_LENGTH_MAX = 80;

type WholeBatch = Omit<BatchName, "count">;

export function batchNameOf({ digest, operations, isUnproven }: WholeBatch): BatchName {
  const name = { digest, operations: operations.slice(0, OPERATIONS_NAMED).map(operationName), count: operations.length };
  return isUnproven ? { ...name, isUnproven } : name;
}

export function operationName(text: string): string {
  return text.length > OPERATION_LENGTH_MAX ? `${text.slice(0, OPERATION_LENGTH_MAX)}…` : text;
}

/**
 * Adds the names of its batches to the `sent` event of a proposal. Otherwise, a batch that nobody executes would have
 * only a digest. `read` is called only for proposals, because it decodes the batches.
 */
export function withBatchNames(
  event: UntimedReplicaEvent | null,
  read: () => readonly WholeBatch[] | undefined,
): UntimedReplicaEvent | null {
  if (event?.kind !== "sent") return event;
  const { kind } = event.statement;
  const batches = kind === "pre-prepare" || kind === "accept" ? (read() ?? []) : [];
  return batches.length === 0 ? event : { ...event, batches: batches.map(batchNameOf) };
}

function viewOf(statement: Statement): number | null {
  if ("view" in statement) return statement.view;
  return statement.kind === "view-change" ? statement.newView : null;
}

function seqOf(statement: Statement): number | null {
  if ("seq" in statement) return statement.seq;
  if (statement.kind === "accept") return statement.values[0]?.seq ?? null;
  return statement.kind === "chosen" ? statement.upTo : null;
}

/**
 * For display only: the id proves nothing.
 * Signatures are deterministic (RFC 8032), so a message always has the same id.
 */
export function messageIdOf({ signature }: { readonly signature: Uint8Array }): string {
  return toHex(signature.subarray(0, 8));
}
