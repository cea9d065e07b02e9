import { boardParts, dataIn } from "../embedded.ts";
import type { Answers, Question, Reply } from "./questions.ts";

/** Plays runs in a thread of its own, so that a protocol that loops for ever doesn't freeze the page. */
export class Engine {
  readonly #patienceS: number;
  #worker: Worker | null = null;
  /** Null unless the worker is busy. */
  #giveUp: ((why: string) => void) | null = null;
  #latest: Promise<unknown> = Promise.resolve();

  constructor(patienceS: number) {
    this.#patienceS = patienceS;
  }

  /** Rejects the question that the worker is busy with, if there is one. */
  interrupt(why: string): void {
    this.#giveUp?.(why);
  }

  /** Waits for the earlier questions. Returns null if the answer is no longer wanted by then. */
  ask<Kind extends keyof Answers>(question: Question<Kind>, isWanted = () => true): Promise<Answers[Kind] | null> {
    const answer = this.#latest.then(() => (isWanted() ? this.#send(question) : null));
    this.#latest = answer.catch(() => {});
    return answer as Promise<Answers[Kind] | null>;
  }

  #send(question: Question): Promise<Answers[keyof Answers]> {
    const worker = this.#worker ?? start();
    this.#worker = worker;
    return new Promise((resolve, reject) => {
      const giveUp = (why: string) => {
        clearTimeout(timer);
        worker.terminate();
        this.#worker = null;
        this.#giveUp = null;
        reject(new Error(why));
      };
      this.#giveUp = giveUp;
      const slow = `it has not ended within ${this.#patienceS} seconds; the protocol's code might loop for ever`;
      const timer = setTimeout(() => giveUp(slow), this.#patienceS * 1_000);
      worker.onerror = (event) => {
        event.preventDefault();
        giveUp(event.message || "this browser refuses to start a worker");
      };
      worker.onmessage = ({ data }: MessageEvent<Reply>) => {
        clearTimeout(timer);
        this.#giveUp = null;
        if ("error" in data) reject(new Error(data.error));
        else resolve(data.answer);
      };
      worker.postMessage(question);
    });
  }
}

function start(): Worker {
  // The loader of a user's module needs `with`, which strict mode forbids.
  const parts = [dataIn<string>("modules") ?? "", '\n;(function () { "use strict";\n', boardParts().worker, "\n})();"];
  return new Worker(URL.createObjectURL(new Blob(parts, { type: "text/javascript" })));
}
