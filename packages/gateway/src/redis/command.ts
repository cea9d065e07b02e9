import { type MultiResults, multiText } from "@bft/core";
import { errorReply, OK, type Reply, ReplyError, wrongNumber } from "./reply.ts";
import { type Args, asciiOf } from "./words.ts";

export interface Command {
  /** Number of words, including the command's name. -2 means at least 2 words. */
  readonly arity: number;
  /** `isQueued` is true inside a transaction, where a command must be a single operation. */
  readonly run: (args: Args, isQueued?: boolean) => Step;
  /** The subcommands, such as ID and LIST for CLIENT. */
  readonly parts?: Commands;
}

export type Commands = Readonly<Record<string, Command>>;

export function command(arity: number, run: Command["run"]): Command {
  return { arity, run };
}

export function group(name: string, others: Commands): Command {
  const title = `${name} <subcommand> [<arg> [value] [opt] ...]. Subcommands are:`;
  const help = [title, ...Object.keys(others), "help"].map((status) => ({ status }));
  const parts: Commands = { ...others, help: answering(1, () => help) };
  const run: Command["run"] = ([word, ...args]) => {
    const text = asciiOf(word);
    const known = commandIn(parts, text.toLowerCase());
    if (known === undefined) throw new ReplyError(`ERR unknown subcommand '${text.slice(0, 128)}'. Try ${name} HELP.`);
    if (!takes(known, args.length + 1)) throw wrongNumber(`${name.toLowerCase()}|${text.toLowerCase()}`);
    return known.run(args);
  };
  return { arity: -2, run, parts };
}

export function commandIn(commands: Commands, name: string): Command | undefined {
  return Object.hasOwn(commands, name) ? commands[name] : undefined;
}

export function takes({ arity }: Command, words: number): boolean {
  return arity < 0 ? words >= -arity : words === arity;
}

/** What a command does after its arguments have been checked. */
export type Step =
  /** The gateway answers without asking the cluster. If `isLast` is true, it then closes the connection. */
  | { readonly kind: "reply"; readonly reply: Reply; readonly isLast: boolean }
  | OperationStep
  /** Many operations, one after the other. Operations from other programs can run in between. */
  | { readonly kind: "pages"; readonly run: (ask: Ask) => Promise<Reply> };

/** One operation of the kv service. It takes effect completely or not at all. */
export interface OperationStep {
  readonly kind: "operation";
  readonly operation: string;
  readonly reply: (value: string | null) => Reply;
  /** The earliest expiry time that the operation sets, in milliseconds since 1970, or Infinity. */
  readonly deadline: number;
}

/** @throws ReplyError if the cluster rejects the operation or does not answer */
export type Ask = (operation: string, deadline?: number) => Promise<string | null>;

export function replying(reply: Reply, isLast = false) {
  return { kind: "reply", reply, isLast } as const;
}

export const answering = (arity: number, answer: (args: Args) => Reply): Command =>
  command(arity, (args) => replying(answer(args)));

export function acting(arity: number, act: (args: Args) => void): Command {
  return answering(arity, (args) => {
    act(args);
    return OK;
  });
}

export function operating(operation: string, reply: OperationStep["reply"], deadline = Number.POSITIVE_INFINITY): OperationStep {
  return { kind: "operation", operation, reply, deadline };
}

/** The values that keys must have for an operation to take effect. Null means that the key must not exist. */
export type Expected = Readonly<Record<string, string | null>>;

/**
 * The operations are atomic.
 * If a key does not have its `expected` value, no operation runs, and `reply` gets an empty list.
 */
export function together(
  operations: readonly string[],
  reply: (values: readonly (string | null)[]) => Reply,
  deadline?: number,
  expected?: Expected,
): OperationStep {
  const valuesOf = (text: string | null) =>
    (JSON.parse(text ?? "[]") as MultiResults).map((value) => {
      if (typeof value === "object" && value !== null) throw new ReplyError(`ERR ${value.refused}`);
      return value;
    });
  return operating(multiText({ ...(expected && { if: expected }), do: operations }), (text) => reply(valuesOf(text)), deadline);
}

export function paging(run: (ask: Ask) => Promise<Reply>): Step {
  return { kind: "pages", run };
}

export function combined(steps: readonly Step[], expected: Expected): OperationStep {
  const operations = steps.filter((step) => step.kind === "operation");
  return operating(
    multiText({ if: expected, do: operations.map(({ operation }) => operation) }),
    (value) => (value === null ? { nothing: true } : repliesOf(steps, JSON.parse(value) as MultiResults)),
    Math.min(...operations.map(({ deadline }) => deadline)),
  );
}

/** @param results one for each step that is an operation */
export function repliesOf(steps: readonly Step[], results: MultiResults): readonly Reply[] {
  let at = 0;
  return steps.map((step) => {
    if (step.kind === "reply") return step.reply;
    if (step.kind === "pages") throw new TypeError("such a command is executed alone");
    const result = results[at++] ?? null;
    if (typeof result === "object" && result !== null) return { error: `ERR ${result.refused}` };
    try {
      return step.reply(result);
    } catch (error) {
      return errorReply(error);
    }
  });
}
