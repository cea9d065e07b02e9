import { EMPTY_DIGEST, type OperationResult } from "@bft/core";
import type { Chart, ChartMessage } from "./chart.js";

/** The `fill` colour represents what a message says. `ink` is the colour of text on top of it. */
export interface Colour {
  readonly fill: string;
  readonly ink: string;
}

const COLOURS = 6;
const PLAIN_ANSWERS: ReadonlySet<string> = new Set(["yes", "no", "ok", "free", "nothing"]);

/** Short names and colours for the contents of messages. Each new name gets a colour, but reads and plain answers are grey. */
export class Contents {
  readonly #names = new Map<string, string>([[EMPTY_DIGEST, ""]]);
  readonly #coloured: string[] = [];

  /** `key` is a digest or the name of a request. Only its first definition counts. */
  define(key: string, operations: readonly string[]): void {
    const names = operations.map(nameOf);
    // A liar can propose the same request twice.
    const counted = [...new Set(names)].map((name) => {
      const { length } = names.filter((each) => each === name);
      return length === 1 ? name : `${length}×${name}`;
    });
    this.call(key, counted.join(", "), operations.some(isWrite));
  }

  /** The answer `Alice` has the colour of Alice's booking. Plain answers, such as `no`, are grey. */
  call(key: string, name: string, isColoured = !PLAIN_ANSWERS.has(name)): void {
    if (this.#names.has(key)) return;
    this.#names.set(key, name);
    if (isColoured && !this.#coloured.includes(name)) this.#coloured.push(name);
  }

  /** Returns a short name, such as `Alice` or `x=1`. A batch without requests has an empty name. */
  nameOf(key: string): string {
    return this.#names.get(key) ?? key.slice(0, 4);
  }

  /** Replaces shortened digests, such as `5f06eda7…`, with their names. */
  inWords(text: string): string {
    return text.replace(/\b[0-9a-f]{8}…/g, (short) => {
      const [, name] = [...this.#names].find(([key]) => key.startsWith(short.slice(0, -1))) ?? [];
      return name ? `“${name}”` : short;
    });
  }

  colourOf(key: string): Colour {
    const name = this.#names.get(key);
    if (name === "") return { fill: "var(--faint)", ink: "var(--surface)" };
    // A digest has no name if the page doesn't know its batch. For example, a liar can make up a digest.
    if (name === undefined && !this.#coloured.includes(key)) this.#coloured.push(key);
    const place = this.#coloured.indexOf(name ?? key);
    if (place < 0) return { fill: "var(--muted)", ink: "var(--surface)" };
    return { fill: `var(--v${place % COLOURS})`, ink: place % 2 === 0 ? "var(--paper)" : "#1a1f26" };
  }
}

export function tookEffect(operations: readonly string[], results: readonly OperationResult[]): boolean {
  return operations.some((operation, i) => isWrite(operation) && results[i]?.ok === true && results[i].value !== "no");
}

function isWrite(operation: string): boolean {
  return !/^(get|scan|balance|value)\b/.test(operation);
}

/** Returns `Alice` for `cas seat free Alice`, `x=1` for `set x 1`, and `x?` for `get x`. Other operations stay the same. */
export function nameOf(operation: string): string {
  const [word = "", key = "", ...rest] = operation.split(" ");
  if (word === "cas" && rest.length === 2) return rest[1] ?? "";
  if (word === "set") return `${key}=${rest.join(" ")}`;
  return word === "get" ? `${key}?` : operation;
}

/** Returns the key for what a message of a chart says. Null if the message contains only a sequence number or a view. */
export function keyOf({ phase, id, detail, digest }: ChartMessage): string | null {
  return phase === "request" ? `request ${id}` : phase === "reply" ? `answer ${detail}` : digest;
}

/** The names and colours for a chart. The page and exported pictures both use this function, so they look the same. */
export function contentsOf({ executions, messages }: Chart): Contents {
  const contents = new Contents();
  // An execution lists no operations if the replica had executed them before. So name a batch after an execution that lists some.
  for (const { digest, operations } of executions) if (operations.length > 0) contents.define(digest, operations);
  for (const message of messages) {
    const [{ phase, detail, lying }, key] = [message, keyOf(message) ?? ""];
    if (phase === "reply") contents.call(key, detail ?? "nothing");
    else if (detail !== null && (phase === "request" || lying)) contents.define(key, detail.split("; "));
  }
  for (const { digest } of executions) contents.define(digest, []);
  return contents;
}
