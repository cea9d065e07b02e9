import { randomUUID } from "node:crypto";
import { rmSync, statSync } from "node:fs";
import path from "node:path";
import { truthy } from "@bft/core";
import { namesIn, natural, orNull, readJson } from "@bft/replica";
import { bestOf, type Remembered } from "@bft/search";
import * as v from "valibot";
import { pathsIn, readBounded, writeWhole } from "./folder.js";

/** Searches that share a folder write one file each. */
const FILES_MAX = 64;
const FILE_BYTES_MAX = 2 << 20;
const MOVES_MAX = 1_000;
/** Also matches the unfinished file of a killed process. */
const OWN_FILE = /^routes-[\da-f-]+\.jsonl/;

const move = v.object({ seed: natural, swarm: natural, rates: natural, seeksLivelock: v.boolean(), from: natural });
export const ROUTE = v.object({ variant: v.string(), moves: v.pipe(v.array(move), v.maxLength(MOVES_MAX)) });
const REMEMBERED = v.object({ route: ROUTE, worth: v.pipe(v.number(), v.finite()) });

/** The promising runs on disk. A search reads all files, and replaces them by one of its own. */
export class CorpusFiles {
  readonly routes: readonly Remembered[];
  /** One sentence for each damaged file. */
  readonly notes: string[] = [];
  readonly #folder: string;
  readonly #file: string;
  readonly #replaced: readonly string[];

  /** @param others further folders, which are only read */
  constructor(folder: string, others: readonly string[] = []) {
    this.#folder = folder;
    this.#file = path.join(pathsIn(folder).corpus, `routes-${randomUUID()}.jsonl`);
    const finished = (each: string) => filesIn(each).filter((file) => file.endsWith(".jsonl"));
    this.#replaced = finished(folder).slice(0, FILES_MAX);
    this.routes = bestOf([...this.#replaced, ...others.flatMap(finished)].flatMap((file) => this.#read(file)));
  }

  save(routes: readonly Remembered[]): void {
    const lines = bestOf(routes).map((each) => `${JSON.stringify(each)}\n`);
    writeWhole(this.#file, lines.join(""));
    for (const file of [...this.#replaced, ...filesIn(this.#folder).slice(FILES_MAX)]) orNull(() => rmSync(file));
  }

  #read(file: string): readonly Remembered[] {
    const lines = orNull(() => truthy(readBounded(file, FILE_BYTES_MAX).split("\n")));
    const routes = truthy((lines ?? []).map((line) => readJson(REMEMBERED, line)));
    // Another search can have replaced the file since.
    if (lines === null && changedAt(file) !== null) this.notes.push(`skipped ${file}, which is damaged`);
    if (lines !== null && routes.length < lines.length)
      this.notes.push(`skipped damaged entries of ${file}: ${lines.length - routes.length} of ${lines.length}`);
    return routes;
  }
}

const changedAt = (file: string) => orNull(() => statSync(file).mtimeMs);

/** The newest first. */
function filesIn(folder: string): readonly string[] {
  const { corpus } = pathsIn(folder);
  const files = namesIn(corpus).flatMap((name) => (OWN_FILE.test(name) ? path.join(corpus, name) : []));
  const dated = files.map((file) => ({ file, at: changedAt(file) ?? 0 }));
  return dated.sort((a, b) => b.at - a.at).map(({ file }) => file);
}
