import { countWork } from "../base/work.ts";
import { lyingReplicas } from "../plan/plan.ts";
import type { Journal } from "./journal.ts";
import type { Processes } from "./processes.ts";
import { type Program, ProgramError } from "./program.ts";

/** One start of a program. All its exchanges share this object. */
export interface ProgramStart {
  /** The id in its `init` line. */
  readonly replica: number;
  /** The replica's id, except for the second copy of a twin. Null for an extra copy that a lie has started. */
  readonly process: number | null;
}

/** A line and its answer, exactly as the program has read and written them. */
export interface ProgramExchange {
  readonly start: ProgramStart;
  readonly line: string;
  /** Null if the program has failed instead. */
  readonly answer: string | null;
  /** What the program has logged meanwhile. Null if nobody has read that. */
  readonly log: readonly string[] | null;
}

/** Gets each exchange of a run, as soon as it has ended. */
export type ExchangeListener = (exchange: ProgramExchange) => void;

/** Reading a program's log takes time, so a search has no listener. */
export function overheard(
  ask: Program["ask"],
  process: number | null,
  listener: ExchangeListener,
  hasLogs: boolean,
): Program["ask"] {
  let start: ProgramStart | undefined;
  return (line) => {
    start ??= { replica: JSON.parse(line).id, process };
    const log: string[] = [];
    let answer: string | null = null;
    try {
      answer = ask(line, (text) => log.push(text));
      return answer;
    } finally {
      listener({ start, line, answer, log: hasLogs ? log : null });
    }
  };
}

/**
 * A run with shortcuts has no logs (conversation.ts). So a process reads the lines of one start again, from its `init`.
 * After an answer that differs, the log would belong to another run, and is left out.
 */
export function withLogs<Exchange extends ProgramExchange>(
  exchanges: readonly Exchange[],
  processes: Processes,
): readonly Exchange[] {
  if (exchanges.every(({ log }) => log !== null)) return exchanges;
  const process = processes.take();
  let isSame = true;
  const repeat = ({ line, answer }: Exchange) => {
    const log: string[] = [];
    countWork("line for a program");
    try {
      isSame = process.ask(line, (text) => log.push(text)) === answer;
    } catch (error) {
      if (!(error instanceof ProgramError)) throw error;
      isSame = answer === null;
    }
    return isSame ? log : null;
  };
  try {
    return exchanges.map((exchange) => (isSame ? { ...exchange, log: repeat(exchange) } : exchange));
  } finally {
    process.release();
  }
}

/** Adds `faulty` to the `init` line, for a program that uses its role. A replica that lies only later is faulty too. */
export function withRole(ask: Program["ask"], process: number | null, { run: { plan } }: Journal): Program["ask"] {
  const isFaulty = process === null || process >= plan.replicas || lyingReplicas(plan).includes(process);
  return (line) => ask(line.startsWith('{"type":"init"') ? `${line.slice(0, -1)},"faulty":${isFaulty}}` : line);
}
