import type { Socket } from "node:net";
import { type ConnectionOptions, contextOf } from "./endpoint.js";
import { FrameQueue } from "./frame.js";
import type { FramedSocket } from "./framed-socket.js";
import { connect, type PeerAddress } from "./link.js";

interface DialOptions extends ConnectionOptions {
  readonly replica: PeerAddress;
  readonly timeoutMs: number;
}

/** A `CloseReason`, or the code of a system error: ETIMEDOUT if nothing answers at the address. */
type Problem = string;

/** The caller owns the returned socket. */
export async function dialAsOperator(options: DialOptions): Promise<Socket | Problem> {
  const answer = await shakeHands(options);
  return typeof answer === "string" ? answer : answer.connection.detach();
}

/** Asks `options.replica` whether the calling replica is new (core/src/disk/first-start.ts). */
export async function askWhetherNew(options: DialOptions): Promise<number | Problem> {
  const answer = await shakeHands({ ...options, asks: true });
  if (typeof answer === "string") return answer;
  answer.connection.close("closed");
  return answer.hint;
}

function shakeHands(options: DialOptions): Promise<{ connection: FramedSocket; hint: number } | Problem> {
  const { replica, timeoutMs } = options;
  const context = contextOf({ ...options, limits: { handshakeTimeoutMs: timeoutMs } }, () => undefined);
  return new Promise((resolve) => {
    const up = (connection: FramedSocket, hint: number) => resolve({ connection, hint });
    const connection = connect(context, replica, new FrameQueue(), up, (reason) => resolve(connection.systemError ?? reason));
  });
}
