import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { bft } from "@bft/basics/commands";
import { dirFlag, orNull, shellWord } from "@bft/basics/errors";
import { fromHere } from "@bft/basics/files";
import { isCustomModule } from "@bft/core";
import { builtModule, comparableCode, splitOrigin } from "@bft/modules";
import { type ClusterConfig, ClusterPaths, changedSource, mightCutScans, sourcesInUse } from "@bft/replica";

function upgradeCommand(dir: string, module: ClusterConfig["module"]): string {
  const main = shellWord(fromHere(path.resolve(dir, sourcesInUse(dir, module)[0]?.path ?? "")));
  return `${bft`service upgrade`} ${main}${dirFlag(dir)}`;
}

export function sourceChanged(dir: string, { module }: ClusterConfig): string | null {
  const changed = changedSource(dir, module);
  if (!changed) return null;
  const next = `to change the code and keep the data: ${upgradeCommand(dir, module)}`;
  return `${fromHere(changed)} has changed, but this cluster still uses the old version; ${next}`;
}

/** Stored code must keep its results, because replicas execute their logs again. Only new code lifts the limit. */
export function scansAreCut(dir: string, { module }: ClusterConfig): string | null {
  if (module === null || !mightCutScans(dir)) return null;
  const why = "an earlier release has built this cluster's service, so its store.scan() ends after 10,000 entries";
  return `${why}; to lift the limit: ${upgradeCommand(dir, module)}`;
}

/**
 * A cluster runs a copy of the user's protocol.
 * Returns a warning if the original, or a file that it imports, has changed.
 */
export function protocolChanged(dir: string, { protocol }: Pick<ClusterConfig, "protocol">): string | null {
  if (!isCustomModule(protocol) || !existsSync(protocol) || isSame(protocol, new ClusterPaths(dir).protocol)) return null;
  const next = `to use the new one, and delete the data: ${bft`up --protocol ${protocol} --fresh`}${dirFlag(dir)}`;
  return `${protocol} has changed, but this cluster still uses the old version; ${next}`;
}

function isSame(name: string, copy: string): boolean {
  // Compare without comments.
  // The build adds comments with file paths, which differ from one working directory to another.
  const plain = (code: string) => splitOrigin(code).code.replace(/^[ \t]*\/\/.*$/gm, "");
  return (
    orNull(() => [builtModule, comparableCode].some((build) => plain(build(name)) === plain(readFileSync(copy, "utf8")))) ?? false
  );
}
