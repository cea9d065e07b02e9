import path from "node:path";
import { ascending, groupBy, range, runsOf } from "@bft/core";
import type { UnusedCode } from "../user-code/simulated-module.ts";

/** The parts of a user's protocol that no thread of a search has used. */
export interface NeverRan {
  readonly messages: readonly string[];
  /** A line counts even if only its condition has run, and not the statement after it. */
  readonly lines: readonly Readonly<{ file: string; from: number; to: number }>[];
}

export function neverRanIn([first, ...others]: readonly [UnusedCode, ...UnusedCode[]]): NeverRan {
  const messages = first.messages.filter((kind) => others.every((each) => each.messages.includes(kind)));
  const stretches = first.stretches.filter(({ index }) =>
    others.every((each) => each.stretches.some((one) => one.index === index)),
  );
  const lines = [...groupBy(stretches, ({ file }) => file)].flatMap(([file, all]) => {
    const numbers = ascending(new Set(all.flatMap(({ line, lastLine }) => range(lastLine - line + 1).map((i) => line + i))));
    const runs = runsOf(numbers, (run, line) => line === run[0] + run.length);
    return runs.map((run) => ({ file, from: run[0], to: run[0] + run.length - 1 }));
  });
  return { messages, lines };
}

/** A report can be merged in another checkout, so its files are relative to the protocol's folder. */
export function relativeToProtocol(protocol: string, { stretches, ...rest }: UnusedCode): UnusedCode {
  const folder = path.dirname(protocol);
  return { ...rest, stretches: stretches.map((each) => ({ ...each, file: path.relative(folder, each.file) })) };
}
