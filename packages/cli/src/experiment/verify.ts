import { randomInt } from "node:crypto";
import { readFileSync } from "node:fs";
import path from "node:path";
import { Random } from "@bft/sim";
import type { Context } from "../command-line/command.js";
import { CliError } from "../command-line/errors.js";
import { span } from "../terminal/line.js";
import { counted } from "../terminal/text.js";
import { reloadExperiment } from "./load.js";
import { startPool } from "./pool.js";
import { csvOf, type Row } from "./rows.js";
import { readManifest, storeIn } from "./store.js";

export async function verifyExperiment(
  folder: string,
  runs: number,
  jobs: number | undefined,
  context: Context,
): Promise<number> {
  const { root, version, output } = context;
  const sources = readManifest(folder);
  const made = `${folder} was made with bft ${sources.version}`;
  if (sources.version !== version)
    throw new CliError("other-version", `${made}, but this is bft ${version}; install that version`);
  const experiment = reloadExperiment(folder, sources);
  const store = storeIn(folder, experiment, sources);
  const rows = store.rows();
  if (store.missing().length > 0 || rows.length === 0)
    throw new CliError("unfinished", `${folder} has no complete results; run the experiment again`);
  const [head = "", ...lines] = readFileSync(path.join(folder, "runs.csv"), "utf8").trimEnd().split("\n");
  const sample = new Random(randomInt(2 ** 32)).sample([...rows.keys()], runs);
  const sampled = counted(sample.length, "run");
  const pool = startPool(experiment, root, sample.length, jobs);
  const different: { readonly saved: string; readonly repeated: string }[] = [];
  let done = 0;
  try {
    await pool.share(sample, async (index, runner) => {
      const { run } = rows[index] as Row;
      const { figures } = await runner(run);
      const [first = "", repeated = ""] = csvOf([{ run, figures }], experiment).split("\n");
      const saved = lines[index] ?? "";
      if (first !== head || repeated !== saved) different.push({ saved, repeated });
      output.progress(`${++done} of ${sampled}`);
    });
  } finally {
    await pool.close();
  }
  output.object({ folder, repeated: sample.length, different });
  if (different.length === 0) output.lines([[span("the same results", "good"), span(` in ${sampled} of ${rows.length}`)]]);
  else output.lines([[span("different results", "bad"), span(` in ${different.length} of ${sampled}`)]]);
  for (const { saved, repeated } of different) output.lines([[span(`saved     ${saved}`)], [span(`repeated  ${repeated}`)]]);
  return different.length === 0 ? 0 : 1;
}
