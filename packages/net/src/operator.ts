import type { Socket } from "node:net";
import { type ConnectionOptions, contextOf } from "./endpoint.js";
import { FrameQueue } from "./frame.js";
import type { FramedSocket } from "./framed-socket.js";
import { connect, type PeerAddress } from "./link.js";

interface DialOptions extends ConnectionOptions {
  readonly replica: PeerAddress;
  readonly timeoutMs: number;
}

/** Why a replica does not answer: a `CloseReason`, or the code of a system error. It is ETIMEDOUT if nothing answers at the address. */
type Problem = string;

/** Connects to a replica's port as the operator. After the handshake, the caller owns the socket. */
export async function dialAsOperator(options: DialOptions): Promise<Socket | Problem> {
  const answer = await shakeHands(options);
  return typeof answer === "string" ? answer : answer.connection.detach();
}

/** Asks `options.replica` whether the calling replica is new (core/src/disk/first-start.ts), and returns the answer. */
export async function askWhetherNew(options: DialOptions): Promise<number | Problem> {
  const answer = await shakeHands({ ...options, asks: true });
  if (typeof answer === "string") return answer;
  answer.connection.close("closed");
  return answer.hint;
}

function shakeHands({
  replica,
  timeoutMs,
  ...options
}: DialOptions): Promise<{ connection: FramedSocket; hint: number } | Problem> {
  const context = contextOf({ ...options, limits: { handshakeTimeoutMs: timeoutMs } }, () => undefined);
  return new Promise((resolve) => {
    const up = (connection: FramedSocket, hint: number) => resolve({ connection, hint });
    const connection = connect(context, replica, new FrameQueue(), up, (reason) => resolve(connection.systemError ?? reason));
  });
}
