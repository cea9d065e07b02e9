import { SourceMap, type SourceMapPayload } from "node:module";
import { orNull } from "@bft/basics/errors";
import { jsonIn } from "@bft/core";

/** The part of a source map that says where code comes from. */
export type Mappings = Pick<SourceMapPayload, "sources" | "mappings">;

/** Where a built script comes from. Its last line holds this, so that errors name the user's files on every host. */
export interface Origin {
  /** The folder to which the paths of the user's files are relative. */
  readonly root?: string;
  /** The files that get `__dirname` and `__filename`. Scripts of earlier releases name none. */
  readonly commonJs?: readonly string[];
  /** One for each step of the build, the last step first. */
  readonly maps: readonly Mappings[];
}

/** A line in one of the user's files, from 1. */
export type SourceLine = Readonly<{ file: string; line: number }>;

/** A place in a built script. As in the parser, lines count from 1, and columns from 0. */
export type Position = Readonly<{ line: number; column: number }>;

const MARK = "//# origin=";

/** `code` must end with a line break. */
export function withOrigin(code: string, { maps, ...origin }: Origin): string {
  const json = JSON.stringify({ ...origin, maps: maps.map(({ sources, mappings }) => ({ sources, mappings })) });
  // These two characters would end the comment.
  return `${code}${MARK}${json.replaceAll("\u2028", "\\u2028").replaceAll("\u2029", "\\u2029")}\n`;
}

/** Scripts of earlier releases have no origin. */
export function splitOrigin(built: string): { readonly code: string; readonly origin: Origin | null } {
  const start = built.lastIndexOf(`\n${MARK}`) + 1;
  const origin = start === 0 ? null : (jsonIn(built.slice(start + MARK.length)) as Origin | null);
  return Array.isArray(origin?.maps) ? { code: built.slice(0, start), origin } : { code: built, origin: null };
}

export function isInLibrary(path: string): boolean {
  return /(^|[\\/])node_modules[\\/]/.test(path);
}

/** Converts positions in a built script to places in the user's files, such as `mine.js:12:7`. */
export class Places {
  readonly #filename: string;
  readonly #origin: Origin | null;
  #maps: readonly SourceMap[] | null = null;

  /** @param filename the name of the script in stack traces */
  constructor(filename: string, origin: Origin | null) {
    this.#filename = filename;
    this.#origin = origin;
  }

  /** Lines and columns count from 1. Null for code that the bundler has added. */
  at(line: number, column: number): string | null {
    const place = this.#find(line, column);
    return place && `${place.file}:${place.line}:${place.column}`;
  }

  /** Null outside the user's own files. */
  lineAt(position: Position | undefined): SourceLine | null {
    const place = position && this.#find(position.line, position.column + 1);
    return !place || isInLibrary(place.file) ? null : { file: place.file, line: place.line };
  }

  #find(line: number, column: number) {
    const mapOf = (map: Mappings) => new SourceMap({ version: 3, names: [], ...map } as unknown as SourceMapPayload);
    this.#maps ??= orNull(() => this.#origin?.maps.map(mapOf)) ?? [];
    let place = { file: "", line: line - 1, column: column - 1 };
    for (const [index, map] of this.#maps.entries()) {
      const found = map.findEntry(place.line, place.column);
      if (!("originalSource" in found) || found.originalSource === undefined) return null;
      // All steps after the bundler only insert text, so distances within a piece stay the same.
      const isInserting = index < this.#maps.length - 1 && found.generatedLine === place.line;
      const distance = isInserting ? place.column - found.generatedColumn : 0;
      place = { file: found.originalSource, line: found.originalLine, column: found.originalColumn + distance };
    }
    if (place.file === "") return null;
    return { file: orNull(() => decodeURIComponent(place.file)) ?? place.file, line: place.line + 1, column: place.column + 1 };
  }

  /** Makes the error's stack name the user's files instead of the script. */
  correct(error: unknown): void {
    if (!(error instanceof Error) || typeof error.stack !== "string") return;
    const [head, ...rests] = error.stack.split(`${this.#filename}:`);
    const frames = rests.map((rest) => {
      const [position = "", line, column] = /^(\d+):(\d+)/.exec(rest) ?? [];
      const place = position === "" ? null : this.at(Number(line), Number(column));
      return place === null ? `${this.#filename}:${rest}` : place + rest.slice(position.length);
    });
    Reflect.set(error, "stack", [head, ...frames].join(""));
  }

  /** The places in the error's stack, the innermost first. Those in libraries come last. */
  of(error: unknown): readonly string[] {
    const places = this.positionsOf(error).flatMap(({ line, column }) => this.at(line, column + 1) ?? []);
    return [...places.filter((place) => !isInLibrary(place)), ...places.filter(isInLibrary)];
  }

  /** Where the error's stack is within the script, the innermost call first. */
  positionsOf(error: unknown): readonly Position[] {
    const stack = orNull(() => (error as Error).stack);
    const frames = typeof stack === "string" ? stack.split("\n    at ").slice(1) : [];
    return frames.flatMap((frame) => {
      const [, line, column] = /^(\d+):(\d+)/.exec(frame.split(`${this.#filename}:`)[1] ?? "") ?? [];
      return line === undefined ? [] : { line: Number(line), column: Number(column) - 1 };
    });
  }
}
