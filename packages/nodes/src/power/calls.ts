// Reads the output of `strace -f -y -xx`. With -xx, each text is in hex, so it contains no comma, quote or bracket.

/** A system call of a tracked program. */
export interface Call {
  readonly name: string;
  readonly thread: string;
  /** The number of the line in which it has begun. */
  readonly began: number;
  readonly args: readonly string[];
  /** Such as `12`, `-1` or `3<path>`. Null if the call has never returned to the program. */
  readonly result: string | null;
  /** The paths of the renames that were under way during the call. They can make the call's own paths out of date. */
  readonly renamed: readonly string[];
}

type Begun = Pick<Call, "thread" | "began"> & { readonly text: string; readonly renamed: string[] };

const UNFINISHED = " <unfinished ...>";

function renamedIn(text: string): readonly string[] {
  if (!text.startsWith("rename")) return [];
  return (text.match(/"[^"]*"/g) ?? []).map((path) => bytesIn([path]).toString());
}

/** The calls in the order in which they have returned, and then those that never have. */
export function* callsIn(lines: Iterable<string>): Generator<Call> {
  const running = new Map<string, Begun>();
  const cutOff: Call[] = [];
  let lineNumber = 0;
  for (const line of lines) {
    lineNumber += 1;
    const [prefix, thread, resumes] = /^(\d+) +(<\.\.\. \S+ resumed>)?/.exec(line) ?? [];
    if (prefix === undefined || thread === undefined) continue;
    const before = resumes === undefined ? undefined : running.get(thread);
    running.delete(thread);
    const text = (before?.text ?? "") + line.slice(prefix.length);
    for (const other of running.values()) other.renamed.push(...renamedIn(text));
    const renamed = before?.renamed ?? [...running.values()].flatMap((other) => renamedIn(other.text));
    const began = before?.began ?? lineNumber;
    if (text.endsWith(UNFINISHED)) {
      running.set(thread, { thread, began, text: text.slice(0, -UNFINISHED.length), renamed });
      continue;
    }
    const call = callOf({ thread, began, text, renamed });
    if (call.result === null) cutOff.push(call);
    else yield call;
  }
  yield* cutOff;
  yield* [...running.values()].map(callOf);
}

function callOf({ text, ...begun }: Begun): Call {
  const open = text.indexOf("(");
  const ending = /\) += (\S+)/.exec(text);
  const args = text.slice(open + 1, ending?.index).replace(UNFINISHED, "");
  const result = ending?.[1] ?? "?";
  return { ...begun, name: text.slice(0, Math.max(0, open)), args: args.split(", "), result: result === "?" ? null : result };
}

const fromHex = (text: string) => Buffer.from(text.replaceAll("\\x", ""), "hex");

/** The bytes of all quoted texts in these arguments. */
export function bytesIn(args: readonly string[]): Buffer {
  return Buffer.concat(args.map((arg) => fromHex(arg.split('"')[1] ?? "")));
}

/** The path in a descriptor such as `3<path>`, or null if it has none, or if the file is deleted. */
export function pathIn(descriptor = ""): string | null {
  const hex = /^\w+<([\\x\da-f]+)>$/.exec(descriptor)?.[1];
  return hex === undefined ? null : fromHex(hex).toString();
}

/** The number at the beginning of an argument or a result, in decimal or with `0x`. */
export function numberIn(text = ""): number {
  return Number(/^-?\w+/.exec(text)?.[0]);
}
