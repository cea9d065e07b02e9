import { partsOf } from "@bft/sim/perf";
import { CliError } from "../command-line/errors.js";
import type { Output } from "../command-line/output.js";
import { counted } from "../terminal/text.js";
import { reloadExperiment } from "./load.js";
import { partText } from "./pool.js";
import { writeReport } from "./report.js";
import { readManifest, storeIn } from "./store.js";

/**
 * Runs `bft experiment merge`: takes the runs of all folders into the first one, and writes its report. Returns the exit code.
 * @param root see `pngOf`
 */
export async function mergeExperiment(folders: readonly string[], root: string, output: Output): Promise<number> {
  const [first = "", ...others] = folders;
  const sources = readManifest(first);
  const experiment = reloadExperiment(first, sources);
  const store = storeIn(first, experiment, sources);
  for (const folder of others) {
    if (readManifest(folder).source !== sources.source)
      throw new CliError("other-experiment", `${folder} and ${first} contain different experiments`, 2);
    store.take(folder);
  }
  const missing = store.missing();
  const [part] = missing;
  if (part !== undefined) {
    const what = `${counted(missing.length, "part")} of ${partsOf(experiment).length} are missing or unfinished`;
    throw new CliError("missing-runs", `${what}, such as ${partText(part)}; run their shards again`);
  }
  return writeReport(store, [], root, output);
}
