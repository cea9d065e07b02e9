import { natural } from "@bft/basics/decode";
import * as v from "valibot";

// What nodes answer is hostile, and a node's file passes it on. So all of it is bounded and checked here.

const VALUE_MAX = 2 << 20;
const LINE_MAX = 300;

/** Shortens a text, and removes colours and other control characters, which could change what a terminal shows. */
export function oneLine(text: string): string {
  const plain = text
    .replace(/\p{Cc}\[[\d;]*m/gu, "")
    .replace(/[\p{Cc}\s]+/gu, " ")
    .trim();
  return plain.length > LINE_MAX ? `${plain.slice(0, LINE_MAX)}…` : plain;
}

/** Go's loggers put a panic and its stack trace into one line, with `\n` and `\t` as escapes. */
export function withoutEscapes(line: string): string {
  return line.replace(/(?<!\\n)(\\n)+goroutine \d.*/, "").replace(/(?:(?<! ) +)?(\\[nt])+ */g, " ");
}

export function problemOf([issue]: readonly [v.BaseIssue<unknown>, ...unknown[]]): string {
  const path = v.getDotPath(issue);
  if (path === null) return oneLine(issue.message);
  if (issue.expected === "never") return oneLine(`there is no field ${path}`);
  return oneLine(issue.input === undefined ? `${path} is missing` : `${path}: ${issue.message}`);
}

const word = (max: number) => v.pipe(v.string(), v.nonEmpty(), v.maxLength(max), v.regex(/^\P{Cc}*$/u));
const atMost = <Item extends v.GenericSchema>(max: number, item: Item) => v.pipe(v.array(item), v.maxLength(max));

/** What each function of a node's file must return, in a cluster of this size. */
export function answerSchemas(replicas: number) {
  const replica = v.pipe(natural, v.maxValue(replicas - 1));
  const votes = v.pipe(v.record(word(16), atMost(replicas, v.nullable(word(200)))), v.maxEntries(4));
  const command = v.strictObject({
    words: v.pipe(v.array(v.string()), v.nonEmpty()),
    moreWords: v.exactOptional(v.custom<() => Promise<readonly string[]>>((value) => typeof value === "function")),
    unset: v.exactOptional(v.instance(RegExp)),
    env: v.exactOptional(v.record(v.string(), v.string())),
    cwd: v.exactOptional(v.string()),
    ...v.entriesFromList(["opens", "relayTo"], v.exactOptional(v.pipe(natural, v.maxValue(65_535)))),
  });
  const block = v.object({
    hash: word(200),
    operations: v.optional(v.array(v.string())),
    evidence: v.optional(atMost(10_000, v.object({ replica, height: natural })), []),
  });
  const receipt = v.object({
    height: natural,
    ok: v.optional(v.boolean(), true),
    result: v.optional(v.pipe(v.string(), v.transform(oneLine)), ""),
    listedAs: v.optional(v.string()),
    valueRead: v.nullish(v.pipe(v.string(), v.maxLength(VALUE_MAX))),
  });
  // CometBFT's powers can exceed the safe integers.
  const voter = v.object({
    replica: v.nullable(replica),
    stake: v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(2 ** 64)),
  });
  return {
    commands: v.pipe(atMost(8, command), v.nonEmpty()),
    setUpTwin: v.unknown(),
    setUpWiped: v.unknown(),
    hasSnapshot: v.boolean(),
    lastDecision: v.object({ height: natural, voters: atMost(replicas, replica) }),
    height: natural,
    isReady: v.boolean(),
    load: v.pipe(v.string(), v.nonEmpty(), v.maxLength(VALUE_MAX)),
    query: v.unknown(),
    blockAt: v.object({ ...block.entries, nextBlocks: v.optional(v.array(block)) }),
    submit: v.pipe(
      receipt,
      v.check(({ height, valueRead }) => height > 0 || valueRead !== undefined, "height must be at least 1"),
    ),
    voters: v.pipe(atMost(10_000, voter), v.nonEmpty()),
    position: v.object({
      height: natural,
      round: natural,
      step: word(40),
      // An application can add validators that are none of our replicas.
      leader: v.fallback(v.nullable(replica), null),
      votes: v.optional(votes, {}),
    }),
  };
}

type Schemas = ReturnType<typeof answerSchemas>;

/** The checked result of each function of a node's file. */
export type Answers = { readonly [Name in keyof Schemas]: v.InferOutput<Schemas[Name]> };
