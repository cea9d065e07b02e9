import { fork } from "node:child_process";
import { once } from "node:events";

/** Who calls a cluster, and with what. */
export interface Setup {
  /** The built clone whose `connect()` the programs use. */
  readonly clone: string;
  readonly dir: string;
  readonly programs: number;
  readonly valueBytes: number;
  /** A call with several writes shares no request with other calls. */
  readonly writesPerCall: number;
  readonly timeoutMs: number;
  /** If set, the calls go to this port of `bft gateway` instead. */
  readonly gatewayPort?: number | undefined;
}

/** A number of calls of which `open` are open at any time, or new calls at a fixed rate. */
export type Order = Readonly<{ open: number; calls: number } | { perSecond: number; seconds: number }>;

/** What happened during an order. Only answers within the timeout count. */
export type Tally = Readonly<{ made: number; answered: number; seconds: number }>;

/** The process of all programs. */
export interface Programs {
  readonly pid: number;
  run(order: Order): Promise<Tally>;
}

export async function withPrograms<T>(setup: Setup, work: (programs: Programs) => Promise<T>): Promise<T> {
  const child = fork(new URL("programs-main.ts", import.meta.url), [JSON.stringify(setup)], { execArgv: [] });
  const ended = once(child, "exit").then(() => null);
  const nextMessage = async () => {
    const messages = await Promise.race([once(child, "message"), ended]);
    if (messages === null) throw new Error("the process of the programs has ended");
    return messages[0] as Tally;
  };
  const run = (order: Order) => {
    child.send(order);
    return nextMessage();
  };
  try {
    await nextMessage();
    return await work({ pid: child.pid as number, run });
  } finally {
    child.kill("SIGKILL");
    await ended;
  }
}
