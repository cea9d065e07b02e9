import { lyingReplicas } from "../plan/plan.js";
import type { Journal } from "./journal.js";
import type { Program } from "./program.js";

/** One start of a program. All its exchanges share this object. */
export interface ProgramStart {
  /** The id in its `init` line. */
  readonly replica: number;
  /** The replica's id, except for the second copy of a twin. Null for an extra copy that a lie has started. */
  readonly process: number | null;
}

/** A line and its answer, exactly as they have crossed the pipe. */
export interface ProgramExchange {
  readonly start: ProgramStart;
  readonly line: string;
  /** Null if the program has failed instead. */
  readonly answer: string | null;
  /** What the program has logged meanwhile. */
  readonly log: readonly string[];
}

/** Gets each exchange of a run, as soon as it has ended. */
export type ExchangeListener = (exchange: ProgramExchange) => void;

/** Reading a program's log takes time, so a search has no listener. */
export function overheard(ask: Program["ask"], process: number | null, listener: ExchangeListener): Program["ask"] {
  let start: ProgramStart | undefined;
  return (line) => {
    start ??= { replica: JSON.parse(line).id, process };
    const log: string[] = [];
    let answer: string | null = null;
    try {
      answer = ask(line, (text) => log.push(text));
      return answer;
    } finally {
      listener({ start, line, answer, log });
    }
  };
}

/** Adds `faulty` to the `init` line, for a program that uses its role. A replica that lies only later is faulty too. */
export function withRole(ask: Program["ask"], process: number | null, { run: { plan } }: Journal): Program["ask"] {
  const isFaulty = process === null || process >= plan.replicas || lyingReplicas(plan).includes(process);
  return (line) => ask(line.startsWith('{"type":"init"') ? `${line.slice(0, -1)},"faulty":${isFaulty}}` : line);
}
