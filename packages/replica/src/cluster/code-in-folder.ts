import { fstatSync, lstatSync, mkdirSync, readFileSync, realpathSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { ClusterError, dirFlag } from "../errors.js";
import { openFile, textIfThere } from "../text.js";
import { ClusterPaths } from "./paths.js";

/** Lets the code in `dir` run with the user's rights, even if that code belongs to another user. */
export function allowCode(dir: string): void {
  const folder = realpathSync(dir);
  const list = allowedFolders();
  if (list.includes(folder)) return;
  mkdirSync(dirname(listFile()), { recursive: true });
  writeFileSync(listFile(), `${[...list, folder].join("\n")}\n`);
}

/** Refuses a file of another user, unless `allowCode` was called for `dir`. */
export function readCode(dir: string, file: string): Buffer {
  using opened = openFile(file);
  // Check both owners, because `file` can be a link, or might just have been replaced.
  const owner = [lstatSync(file), fstatSync(opened.fd)].map(({ uid }) => uid).find((uid) => !isTrusted(uid));
  if (owner === undefined || allowedFolders().includes(realpathSync(new ClusterPaths(dir).dir))) return readFileSync(opened.fd);
  throw new ClusterError(
    "refused",
    `${file} belongs to another user (id ${owner}), and would run with your rights; if you trust it, first run: bft allow${dirFlag(dir)}`,
  );
}

/** Root and the user who ran `sudo` can do anything anyway. */
function isTrusted(uid: number): boolean {
  const self = process.getuid?.() ?? uid;
  return uid === 0 || uid === self || (self === 0 && `${uid}` === process.env["SUDO_UID"]);
}

function listFile(): string {
  return join(process.env["XDG_CONFIG_HOME"] || join(homedir(), ".config"), "bft", "allowed-folders");
}

function allowedFolders(): readonly string[] {
  return (textIfThere(listFile()) ?? "").split("\n").filter((line) => line !== "");
}
