import type { ClientId, Principal, ReplicaId, View } from "../../base/ids.ts";
import type { MessageBase, Signed } from "../../base/messages.ts";
import type { Machine, MachineStatus } from "../machine.ts";
import { joinRequest, regainVote, type TrustedAgain, wantsToJoin } from "../replication/joining.ts";
import type { ClientMessage, FetchSession, Request } from "../replication/messages.ts";
import { announceLeader } from "../replication/new-leader.ts";
import { type Leadership, onFetchSession, onRequest, reasonToDropRequest, whyNotPooled } from "../replication/requests.ts";
import { plainStatus } from "../replication/status.ts";
import type { CrashState } from "./state.ts";

export type ProtocolStatus = Pick<MachineStatus, "viewChange" | "transfer" | "slots" | "retained">;

/** `M` is the type of the messages between replicas. `reasonToDrop` and `onMessage` return null to accept. */
interface Rules<M extends MessageBase, R extends MessageBase> {
  leadership(): Leadership;
  reasonToDrop?(from: ReplicaId, message: ClientMessage | M): string | null;
  onMessage(from: ReplicaId, signed: Signed<M>): string | null;
  /** `timer` is null when the replica starts. */
  onTimer(timer: string | null): void;
  /** Repeats this follower's answer to a heartbeat. */
  remind(leader: ReplicaId): void;
  /** Takes every possible step. */
  advance(): void;
  /** Lets a replica that has lost its votes vote again, from `view` on. Without `join`, it never votes again. */
  join?(view: View): void;
  /** These records and the snapshot replace the log on disk (Raft §7). */
  restate(): readonly R[];
  inspect(): ProtocolStatus;
}

const JOIN_TIMER = "join";

export function crashReplica<M extends MessageBase, R extends MessageBase>(
  r: CrashState<ClientMessage | M, R>,
  rules: Rules<M, R>,
): Machine<ClientMessage | M> {
  /** The clients that have talked to this replica while it did not lead. */
  const callers = new Set<ClientId>();
  const isLeader = () => rules.leadership().leader === r.self;

  function reasonToDrop(from: Principal, message: ClientMessage | M): string | null {
    return reasonToDropSender(r, from, message) ?? rules.reasonToDrop?.(from.id as ReplicaId, message) ?? null;
  }

  function onMessage(signed: Signed<ClientMessage | M>, via: Principal): string | null {
    const { kind, signer, message } = signed;
    const reason = reasonToDrop(signer, message);
    if (reason !== null) return reason;
    if (via.role === "client" && !isLeader()) callers.add(via.id);
    if (kind === "request" && via.role === "client") remindLeader();
    if (kind === "request") return onRequest(r, rules.leadership(), signed as Signed<Request>, via);
    if (kind === "fetch-session") return onFetchSession(r, message as FetchSession, via);
    if (via.role !== "replica" || via.id !== signer.id) return "relayed";
    return rules.onMessage(via.id, signed as Signed<M>);
  }

  /**
   * A leader that has heard no majority falls silent (`speaksAsLeader`). If the links then heal, a follower with a long
   * timeout would wait in vain for that leader. So the follower speaks first, as soon as a client needs an answer.
   */
  function remindLeader(): void {
    const { leader } = rules.leadership();
    if (!r.backoff.isShortest && leader !== null && leader !== r.self && r.standing === "voting") rules.remind(leader);
  }

  function onTimer(timer: string | null): void {
    if ((r.standing === "lost-votes" || !r.state.hasLaterRules) && (timer === null || timer === JOIN_TIMER)) {
      if (wantsToJoin(r)) r.broadcast(r.sign(joinRequest(r)));
      r.emit({ kind: "start-timer", timer: JOIN_TIMER, delayMs: r.config.statusIntervalMs });
    }
    if (timer !== JOIN_TIMER) rules.onTimer(timer);
  }

  return {
    reasonToDrop(from, message, arrival) {
      const isForPool = message.kind === "request" && isLeader();
      return reasonToDrop(from, message) ?? (isForPool ? whyNotPooled(r, message, arrival) : null);
    },
    step(input) {
      const { snapshot } = r;
      const wasLeader = isLeader();
      const { number } = r.state.epoch;
      if (input.kind === "message") {
        const signed: Signed<ClientMessage | M> = input.signed;
        const reason = onMessage(signed, input.via);
        if (reason !== null) r.drop(signed.signer, signed.kind, reason);
      } else onTimer(input.kind === "start" ? null : input.timer);
      rules.advance();
      const { epoch } = r.state;
      if (epoch.number > number) r.emit({ kind: "epoch-began", epoch: epoch.number, seq: epoch.start });
      if (rules.join !== undefined && regainVote(r as CrashState<never, TrustedAgain>, () => rules.join?.(r.firstView)))
        rules.advance();
      if (isLeader() && !wasLeader) {
        announceLeader(r, rules.leadership().view, new Set([...callers, ...r.activeClients.all]));
        callers.clear();
      }
      if (r.snapshot !== snapshot) r.replaceSaved(r.snapshot, rules.restate());
      return r.takeEffects();
    },
    inspect() {
      const { view, leader } = rules.leadership();
      return { ...plainStatus(r, view, leader, r.snapshot, r.high), ...rules.inspect() };
    },
    state: () => r.state.snapshot(),
    held: r.state.held,
  };
}

export function reasonToDropSender(
  r: Parameters<typeof reasonToDropRequest>[0],
  from: Principal,
  message: MessageBase,
): string | null {
  const { kind } = message;
  if (kind === "request" || kind === "fetch-session") return reasonToDropRequest(r, from, message as Request | FetchSession);
  if (from.role !== "replica" || from.id >= r.config.replicas) return "not-from-a-replica";
  if (from.id === r.self) return "own-message";
  return kind === "reply" || kind === "last-session" ? "not-for-a-replica" : null;
}
