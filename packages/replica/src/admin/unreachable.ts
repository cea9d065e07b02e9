import { ClusterError } from "../errors.js";

/** The keys are results of `dialAsOperator`, or values of `LinkStatus.problem`. */
const REASONS: Readonly<Record<string, string>> = {
  ECONNREFUSED: "connection refused: nothing listens at this port",
  ECONNRESET: "the connection was closed: it ends or restarts, or a firewall is in the way",
  ETIMEDOUT: "timeout: its host is down, or a firewall discards the messages",
  ENOTFOUND: "name not found: no name server knows its host",
  EAI_AGAIN: "name not found: no name server answers",
  EHOSTUNREACH: "no way to its host",
  ENETUNREACH: "no way to its network",
  "peer-silent": "it no longer answers: its host is down or has another address, or a firewall discards the messages",
  "closed-by-peer": "the connection was closed: it ends or restarts, or a firewall is in the way",
  "handshake-timeout": "it accepts connections, but does not answer: it is busy or paused",
  "handshake-signature": "the program at this address cannot prove that it is this replica",
  "told-handshake-version": "it uses another version of the protocol",
  "told-handshake-cluster":
    "it has another cluster; if it was off while the members changed, bft status in the operator's folder tells it of that",
  "told-handshake-unknown-sender": "it does not know our key",
  "told-handshake-execution": "its release of bft, or of Node.js, can execute some operations differently",
  "told-handshake-engine":
    "it runs your code with another version of Unicode or V8, and could get other results; use the same version of Node.js on all hosts",
  "told-handshake-wrong-acceptor": "another replica answers there, so the address is wrong",
  "told-handshake-own-name": "this replica itself answers there, so the address is wrong",
  "told-replica-in-use": "it refuses this replica, because another machine runs the same one; stop one of them",
};

export function whyUnreachable(reason: string): string {
  return REASONS[reason] ?? reason;
}

/** A replica on another machine does not answer. */
export class UnreachableError extends ClusterError {
  /** One clause, such as `no answer at 10.0.0.3:7000 (connection refused: …)`. */
  readonly why: string;
  /** A key of `REASONS`, such as ECONNREFUSED. */
  readonly reason: string;

  constructor(id: number, address: string, reason: string) {
    const why = `no answer at ${address} (${whyUnreachable(reason)})`;
    super("no-answer", `nobody here knows whether replica ${id} runs: ${why}`);
    this.why = why;
    this.reason = reason;
  }
}

export class NotOperatorError extends ClusterError {
  constructor(id: number) {
    super("refused", `replica ${id} runs on another machine, so use this command in the operator's folder`);
  }
}
