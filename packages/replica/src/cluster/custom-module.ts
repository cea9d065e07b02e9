import { fstatSync, lstatSync, mkdirSync, readFileSync, realpathSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { bft } from "@bft/basics/commands";
import { ClusterError, dirFlag } from "@bft/basics/errors";
import { openFile, replaceFile, textIfThere } from "@bft/basics/files";
import { takenError } from "@bft/basics/own-files";
import { truthy } from "@bft/core";
import { keepLiesOutOfGit } from "./git-ignore.ts";
import { obstacleTo } from "./own-files.ts";
import type { ClusterPaths } from "./paths.ts";

export function writeLie(paths: ClusterPaths, name: string, code: string): void {
  const obstacle = obstacleTo(paths.dir, paths.lie(name));
  if (obstacle !== null) throw takenError(obstacle, "give the file of your lie another name");
  mkdirSync(paths.lies, { recursive: true });
  replaceFile(paths.lie(name), code);
  keepLiesOutOfGit(paths.dir);
}

/** Lets the code in `dir` run with the user's rights, even if that code belongs to another user. */
export function allowCode(dir: string): void {
  const folder = realpathSync(dir);
  const list = allowedFolders();
  if (list.includes(folder)) return;
  mkdirSync(dirname(listFile()), { recursive: true });
  writeFileSync(listFile(), `${[...list, folder].join("\n")}\n`);
}

export function readCode(dir: string, file: string): Buffer {
  using opened = openFile(file);
  // `file` can be a link, so check both the link's owner and the owner of the file that we have opened.
  const owner = [lstatSync(file).uid, fstatSync(opened.fd).uid].find((uid) => !isTrusted(uid));
  if (owner === undefined || allowedFolders().includes(realpathSync(resolve(dir)))) return readFileSync(opened.fd);
  throw new ClusterError(
    "refused",
    `${file} belongs to another user (id ${owner}), and would run with your rights; if you trust it, first run: ${bft`allow`}${dirFlag(dir)}`,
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
  return truthy(textIfThere(listFile())?.split("\n") ?? []);
}
