import { isCustomModule, type ProtocolName } from "@bft/core";
import { ALL_PROTOCOL_NAMES } from "@bft/core/protocols";
import * as v from "valibot";
import { type Document, isAlias, isMap, isScalar, isSeq, LineCounter, type Node, parseDocument, visit, type YAMLMap } from "yaml";
import { notOneOf } from "./mistakes.ts";

/** Positions count from 1. */
export interface Problem {
  readonly line: number;
  readonly column: number;
  readonly message: string;
}

const LENGTH_MAX = 32 * 1024;
/** A finding of `bft test` can have thousands of steps. The parser is fast on such short lines in a list. */
const LENGTH_UNDER_LOAD_MAX = 1024 * 1024;
const LOAD_STEP = /^ {2}- load: /m;
const SHORT_STEP = /^ {2}- [a-z]+(: [^\n&*]{1,300})?\n/gm;
const DEPTH_MAX = 12;
const INDENT_MAX = 100;

/**
 * A choice has a value for each protocol, as in `{ pbft: held, others: broken }`.
 * This key stands for all unnamed protocols.
 */
const OTHERS = "others";

export type Path = readonly (string | number)[];

/** A YAML file from an untrusted source. Each value is text, a list or a set of fields. A missing value is null. */
export class YamlFile {
  readonly #source: string;
  readonly #lines = new LineCounter();
  readonly #document: Document.Parsed;
  readonly #problems: Map<string, Problem>;

  constructor(source: string, needs: string, problems = new Map<string, Problem>()) {
    this.#source = source;
    this.#problems = problems;
    const refusal = whyTooBig(source);
    this.#document = parseDocument(refusal === null ? source : "", {
      // Values stay as they were written: `1.0` doesn't become 1.
      schema: "failsafe",
      customTags: ["null"],
      version: "1.2",
      stringKeys: true,
      lineCounter: this.#lines,
      prettyErrors: false,
    });
    for (const { pos, message } of [...this.#document.errors, ...this.#document.warnings])
      this.#add(pos[0], message.split("\n")[0] ?? message);
    const space = source.indexOf("\u00a0");
    if (this.#problems.size > 0 && space !== -1)
      this.#add(space, "this is a no-break space, as in text copied from a web page; replace it with a space");
    visit(this.#document, {
      Node: (_, node) => {
        if (isAlias(node) || node.anchor !== undefined)
          this.#add(node.range?.[0] ?? 0, "anchors and aliases (& and *) are not allowed; write the value out");
      },
    });
    if (this.#document.contents === null) this.#add(0, refusal ?? `the file is empty; ${needs}`);
  }

  get problems(): readonly Problem[] {
    return [...this.#problems.values()].sort((a, b) => a.line - b.line || a.column - b.column);
  }

  /** YAML takes the end of `set colour #ff0000` for a comment, although it looks like a part of the value. */
  refuseCutValues(): void {
    visit(this.#document, {
      Scalar: (key, { range, type }) => {
        const end = range?.[1] ?? 0;
        const [, gap = "", word] = /^([ \t]*)(#[^\s#]\S{0,39})/.exec(this.#source.slice(end, end + INDENT_MAX)) ?? [];
        if (key === "key" || type !== "PLAIN" || word === undefined) return;
        const advice = "if it belongs to the value, put the value in quotes; otherwise, add a space after the #";
        this.#add(end + gap.length, `${word} begins a comment; ${advice}`);
      },
    });
  }

  valueAt(path: Path): unknown {
    return (this.#document.getIn(path, true) as Node | undefined)?.toJS(this.#document);
  }

  /** A list of texts as one text, such as `1,500, 2`. A comma lacks its space only if it does so in the file. */
  listAt(path: Path): string {
    const node = this.#document.getIn(path, true);
    const items = isSeq(node) ? node.items : [node];
    if (!items.every(isScalar)) return "";
    const texts = items.map(({ value, range, type }, index) => {
      const gap = this.#source.slice(items[index - 1]?.range?.[1], range?.[0]);
      return index === 0 || (gap === "," && type === "PLAIN") ? `${value}` : ` ${value}`;
    });
    return texts.join();
  }

  read<S extends v.GenericSchema>(path: Path, schema: S, value = this.valueAt(path)): v.InferOutput<S> | null {
    const result = v.safeParse(schema, value);
    if (result.success) return result.output;
    for (const { path: inner = [], message } of result.issues)
      this.report([...path, ...inner.map(({ key }) => key as string | number)], message, inner.at(-1)?.origin === "key");
    return null;
  }

  report(path: Path, message: string, isAboutKey = false): void {
    this.#add(this.#offsetOf(path, isAboutKey), message);
  }

  /**
   * Returns a copy in which each choice is replaced by its value for `protocol`, or else by its value for the protocol
   * `like`.
   * The copy adds its problems to this file's problems.
   */
  forProtocol(protocol: ProtocolName, like: ProtocolName): YamlFile {
    const file = new YamlFile(this.#source, "", this.#problems);
    visit(file.#document, {
      Map: (_, map) => (map.items.some(({ key }) => isName(String(key))) ? file.#choose(map, protocol, like) : undefined),
    });
    return file;
  }

  #choose(map: YAMLMap, protocol: ProtocolName, like: ProtocolName): Node {
    for (const { key } of map.items)
      if (!isName(String(key)))
        this.#add((key as Node).range?.[0] ?? 0, notOneOf(String(key), "a protocol", [...ALL_PROTOCOL_NAMES, OTHERS]));
    const chosen = (map.get(protocol, true) ?? map.get(like, true) ?? map.get(OTHERS, true)) as Node | undefined;
    if (chosen !== undefined) return chosen;
    const names = map.items.map(({ key }) => String(key)).join(", ");
    const advice = `add ${protocol}: or ${OTHERS}:, or list the protocols of the scenario`;
    this.#add(map.range?.[0] ?? 0, `this has a value for ${names}, but none for ${protocol}; ${advice}`);
    // Return any of the values, so that no second problem is reported in the same place.
    return map.items[0]?.value as Node;
  }

  #offsetOf(path: Path, ofKey: boolean): number {
    const above = path.slice(0, -1);
    const parent = this.#document.getIn(above, true);
    const pair = isMap(parent) && ofKey ? parent.items.find(({ key }) => String(key) === path.at(-1)) : undefined;
    const node = (pair?.key ?? this.#document.getIn(path, true)) as Node | null | undefined;
    return node?.range?.[0] ?? (path.length === 0 ? 0 : this.#offsetOf(above, false));
  }

  #add(offset: number, message: string): void {
    const { line, col } = this.#lines.linePos(offset);
    // Each step is read once per protocol.
    // Its problem can then repeat with other numbers, such as the cluster size, so ignore digits.
    const key = `${line}:${col} ${message.replaceAll(/\d+/g, "")}`;
    if (!this.#problems.has(key)) this.#problems.set(key, { line: Math.max(1, line), column: Math.max(1, col), message });
  }
}

function isName(key: string): boolean {
  return key === OTHERS || isCustomModule(key) || ALL_PROTOCOL_NAMES.includes(key);
}

/** Protects the parser, which is recursive and gets slow on deeply nested text. */
function whyTooBig(text: string): string | null {
  const isLongRun =
    text.length <= LENGTH_UNDER_LOAD_MAX && LOAD_STEP.test(text) && text.replace(SHORT_STEP, "").length <= LENGTH_MAX;
  if (text.length > LENGTH_MAX && !isLongRun) return `the file has ${text.length} characters, but can have at most ${LENGTH_MAX}`;
  return mayBeDeep(text) ? `the file is nested too deeply; it can have at most ${DEPTH_MAX} levels` : null;
}

function mayBeDeep(text: string): boolean {
  let brackets = 0;
  for (const character of text) {
    if (character === "[" || character === "{") brackets += 1;
    else if (character === "]" || character === "}") brackets = Math.max(0, brackets - 1);
    if (brackets > DEPTH_MAX) return true;
  }
  return text.split("\n").some((line) => {
    const lead = /^[\s?:-]*/.exec(line)?.[0] ?? "";
    return lead.length > INDENT_MAX || lead.replaceAll(/[^?:-]/g, "").length > DEPTH_MAX;
  });
}
