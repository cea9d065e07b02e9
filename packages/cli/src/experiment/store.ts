import { randomUUID } from "node:crypto";
import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import path from "node:path";
import { sha256 } from "@bft/net";
import { namesIn } from "@bft/replica";
import { type Experiment, type Figures, type Part, partsOf, type Run, runsOf, settingOf } from "@bft/sim/perf";
import { CliError } from "../command-line/errors.js";
import { writingTo } from "../command-line/output.js";
import type { Sources } from "./load.js";
import type { Measured } from "./pool.js";
import type { Row } from "./rows.js";

const MANIFEST = "manifest.json";
const RUN_FILE = /^[0-9a-f]{20}\.json$/;

/** The forecast of a search for saturation assumes that the cluster keeps up with this many requests per second. */
const TYPICAL_RATE = 2_000;

export type Store = ReturnType<typeof storeIn>;

/**
 * The folder with the results. The name of a run's file depends on everything that determines the run. So a second command
 * continues where the first one stopped, and two commands can safely do the same run.
 */
export function storeIn(folder: string, experiment: Experiment, sources: Sources, isLive = false) {
  function nameOf(run: Run): string {
    const of = [sources.version, sources.modules, experiment.operations, settingOf(experiment, run), ...(isLive ? ["live"] : [])];
    return path.join("runs", `${sha256(Buffer.from(JSON.stringify(of))).slice(0, 20)}.json`);
  }

  /** Returns null if the run has not been done, or if its file is damaged. */
  function read(run: Run): Figures | null {
    const { run: done, figures } = jsonIn(path.join(folder, nameOf(run)));
    return JSON.stringify(done) === JSON.stringify(run) && Array.isArray(figures?.timeline) ? figures : null;
  }

  /** Replaces a file as a whole, so that nobody ever sees half of it. */
  function write(name: string, content: string | Uint8Array): void {
    const file = path.join(folder, name);
    writingTo(file, "--out", () => {
      mkdirSync(path.dirname(file), { recursive: true });
      const unfinished = `${file}.${randomUUID()}.tmp`;
      writeFileSync(unfinished, content);
      renameSync(unfinished, file);
    });
  }

  /** `rows` are the saved runs of a part, and `left` is a forecast of its remaining runs. */
  function runsIn(part: Part) {
    const [rows, left]: [Row[], Run[]] = [[], []];
    const plan = runsOf(experiment, part);
    for (let next = plan.next(); !next.done; ) {
      const run = next.value;
      const figures = left.length > 0 ? null : read(run);
      if (figures === null) left.push(run);
      else rows.push({ run, figures });
      next = plan.next(figures ?? { keptUp: "rate" in run.load && run.load.rate <= TYPICAL_RATE });
    }
    return { rows, left };
  }

  return {
    folder,
    experiment: experiment as Experiment,
    write,
    writeManifest: () => write(MANIFEST, `${JSON.stringify({ ...sources, experiment }, null, 2)}\n`),
    save: (run: Run, { figures, tookMs }: Measured) => write(nameOf(run), `${JSON.stringify({ run, figures, tookMs })}\n`),
    runsLeft: (part: Part): readonly Run[] => runsIn(part).left,
    rows: (): readonly Row[] => partsOf(experiment).flatMap((part) => runsIn(part).rows),
    missing: (): readonly Part[] => partsOf(experiment).filter((part) => runsIn(part).left.length > 0),
    take(other: string): void {
      for (const name of namesIn(path.join(other, "runs")))
        if (RUN_FILE.test(name)) write(path.join("runs", name), readFileSync(path.join(other, "runs", name)));
    },
  };
}

/** A missing or damaged file has no fields. */
function jsonIn(file: string) {
  try {
    return Object(JSON.parse(readFileSync(file, "utf8")));
  } catch {
    return {};
  }
}

export function readManifest(folder: string): Sources {
  const { version, source, files, modules } = jsonIn(path.join(folder, MANIFEST));
  const areTexts = (record: unknown) =>
    typeof record === "object" && record !== null && Object.values(record).every((value) => typeof value === "string");
  if (areTexts({ version, source }) && areTexts(files) && areTexts(modules)) return { version, source, files, modules };
  const advice = "name the folder that bft experiment run has written";
  throw new CliError("no-results", `${folder} has no results of an experiment; ${advice}`, 2);
}
