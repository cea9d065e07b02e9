// What `bft up` tells the user about the surroundings of a cluster.

import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import path from "node:path";
import { bft } from "@bft/basics/commands";
import { dirFlag, shellWord } from "@bft/basics/errors";
import { counted } from "@bft/basics/format";
import { distinct, listed } from "@bft/core";
import { contentOf, foreignFilesIn, shownPath } from "@bft/replica";
import { clusterNearby, foldersFrom } from "../command-line/nearby-cluster.ts";

const NAMES_SHOWN = 10;
const KEY_NAMES = ["operator.json", "*replica-[0-9]*.json", "*client-[0-9]*.json"];
const GIT_MS_MAX = 5_000;

export function keptFilesNote(dir: string): string | null {
  const kept = foreignFilesIn(dir).map((file) => shownPath(dir, file));
  if (kept.length === 0) return null;
  const others = kept.length > NAMES_SHOWN ? [counted(kept.length - NAMES_SHOWN, "other")] : [];
  return `--fresh has kept what bft doesn't recognise as its own: ${listed([...kept.slice(0, NAMES_SHOWN), ...others])}`;
}

/** A .gitignore doesn't help if the keys are already committed, and bft writes none where the user has one. */
export function exposedKeysNote(dir: string): string | null {
  if (!foldersFrom(dir).some((folder) => existsSync(path.join(folder, ".git")))) return null;
  const isOwn = (file: string) => contentOf(dir, path.join(dir, file)).foreign.length === 0;
  const keysIn = (...flags: string[]) => filesInGit(dir, flags).filter(isOwn);
  const tracked = keysIn("--cached");
  if (tracked.length > 0) {
    const folders = distinct(tracked.map((file) => shellWord(path.join(dir, file.split("/")[0] ?? ""))));
    // This lists only the files that git now ignores, so the user's own stay.
    const remove = `git ls-files -ciz --exclude-standard ${folders.join(" ")} | xargs -0 git rm --cached`;
    const next = `to keep them out of later commits: ${remove}; if others have seen them: ${bft`up --fresh`}${dirFlag(dir)}`;
    return `git tracks secret keys of this cluster; ${next}`;
  }
  if (keysIn("--others", "--exclude-standard").length === 0) return null;
  const file = path.join(dir, "keys", ".gitignore");
  return `git doesn't ignore the secret keys of this cluster; to change that: printf '%s\\n' ${KEY_NAMES.map(shellWord).join(" ")} >> ${shellWord(file)}`;
}

function filesInGit(dir: string, flags: readonly string[]): readonly string[] {
  const secrets = [...KEY_NAMES.map((name) => `keys/${name}`), "replica-*/node/*"];
  // A repository's settings could make git run a monitor of the file system.
  const args = ["-c", "core.fsmonitor=false", "ls-files", "-z", ...flags, "--", ...secrets];
  const { stdout } = spawnSync("git", args, { cwd: dir, encoding: "utf8", timeout: GIT_MS_MAX });
  return (stdout ?? "").split("\0").slice(0, -1);
}

export function otherClusterNote(dir: string): string | null {
  const other = clusterNearby(dir);
  return other?.isRunning ? `another cluster is running in ${other.dir}; to stop it: ${bft`down`}${dirFlag(other.dir)}` : null;
}
