import { fstatSync, lstatSync, mkdirSync, readFileSync, realpathSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { ClusterError, dirFlag } from "../errors.js";
import { openFile, textIfThere } from "../text.js";
import { ClusterPaths } from "./paths.js";

/** A folder that somebody else has prepared must not run code with the user's rights, unless the user has allowed it. */
export function allowCode(dir: string): void {
  const folder = realpathSync(dir);
  const list = allowedFolders();
  if (list.includes(folder)) return;
  mkdirSync(dirname(listFile()), { recursive: true });
  writeFileSync(listFile(), `${[...list, folder].join("\n")}\n`);
}

/**
 * Reads a file with code that will run. @throws ClusterError `refused` if it belongs to another user, whom the user has not allowed to
 * run code, or a system error
 */
export function readCode(dir: string, file: string): Buffer {
  using opened = openFile(file);
  // A link belongs to whoever made it. The opened file can be another one, if somebody has just replaced it.
  const owner = [lstatSync(file), fstatSync(opened.fd)].map(({ uid }) => uid).find((uid) => !isTrusted(uid));
  if (owner === undefined || allowedFolders().includes(realpathSync(new ClusterPaths(dir).dir))) return readFileSync(opened.fd);
  throw new ClusterError(
    "refused",
    `${file} belongs to another user (id ${owner}), and would run with your rights; if you trust it, first run: bft allow${dirFlag(dir)}`,
  );
}

/** Root can do anything anyway, and so can a user who runs `sudo`. */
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
