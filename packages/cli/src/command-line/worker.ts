import { once } from "node:events";
import type { Worker } from "node:worker_threads";

/** The worker must answer one message at a time. Rejects if the worker fails or ends. */
export async function answerOf<Answer>(worker: Worker, message: object): Promise<Answer> {
  const answered = new AbortController();
  const { signal } = answered;
  const answer = once(worker, "message", { signal });
  const exit = once(worker, "exit", { signal }).then(() => Promise.reject(new Error("its thread ended")));
  worker.postMessage(message);
  try {
    return (await Promise.race([answer, exit]))[0];
  } finally {
    answered.abort();
  }
}
