import type { AbciMethod } from "../abci/messages.ts";

// The engine does no I/O. It is written as generators that yield effects, and its driver resumes each with the replies.

/** What the engine wants from the process of one node's application. */
export type AppEffect = Readonly<
  | { kind: "call"; node: number; method: AbciMethod; request: Buffer }
  /** Sends the request, and kills the process `micros` later, whether it has answered or not. */
  | { kind: "interrupt"; node: number; method: AbciMethod; request: Buffer; micros: number }
  /** Kills the process if it runs, and starts a new one. With `wipes`, that gets the folder of a new node. */
  | { kind: "start"; node: number; wipes: boolean }
>;

/** Over gRPC, CometBFT only logs an error from these calls, or passes it to its client. */
export const REFUSABLE_CALLS = ["Query", "ListSnapshots", "LoadSnapshotChunk"] as const;

/**
 * The process has hung up or ended, has answered with the error `text`, or has not answered in time. An error is only
 * a `refusal` if CometBFT goes on after it.
 */
export type AppFailure = Readonly<{
  kind: "ended" | "error" | "refusal" | "silent";
  text: string;
  /** So many later calls had already left. An application can hold answers back, so one of those might be the cause. */
  sentAfter?: number;
}>;

/** Only a call's answer has bytes. */
export type AppReply = Buffer | AppFailure;

/**
 * The driver can carry out the effects of different nodes at the same time. Several effects for one node stand
 * together, and are calls of one method, which keep their order. Those after a failure get the same failure.
 */
export type EngineTask<Result = void> = Generator<readonly AppEffect[], Result, readonly AppReply[]>;

export function* perform(effect: AppEffect): EngineTask<AppReply> {
  return replyAt(yield [effect], 0);
}

export function replyAt(replies: readonly AppReply[], index: number): AppReply {
  const reply = replies[index];
  if (reply === undefined) throw new TypeError("the driver must reply to each effect");
  return reply;
}

/**
 * Runs one task for each node in lockstep, so that all applications work at the same time, but nothing depends on which
 * of them answers first. If several tasks throw after the same effects, the error of the first one counts.
 */
export function* together<Node, Result>(
  nodes: readonly Node[],
  taskOf: (node: Node) => EngineTask<Result>,
): EngineTask<Result[]> {
  const runs = nodes.map(taskOf).map((task) => ({ task, step: task.next() }));
  for (;;) {
    const effects = runs.flatMap(({ step }) => (step.done ? [] : step.value));
    if (effects.length === 0) return runs.flatMap(({ step }) => (step.done ? [step.value] : []));
    const replies = [...(yield effects)];
    for (const run of runs) if (!run.step.done) run.step = run.task.next(replies.splice(0, run.step.value.length));
  }
}
