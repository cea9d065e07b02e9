import { mkdirSync, renameSync, symlinkSync } from "node:fs";
import path from "node:path";
import { writingTo } from "@bft/basics/cli-error";
import { ensureFolder, linkAt, unfinishedFor } from "@bft/basics/files";
import { isPresent } from "@bft/basics/own-files";
import { wallNow } from "@bft/net";
import { saveFile } from "../command-line/output.ts";

/** A new folder for the results of one run. The link `latest` points to the newest folder. */
export class ResultsFolder {
  readonly path: string;

  constructor(out: string, now = new Date(wallNow())) {
    this.path = writingTo(out, "--out", () => {
      ensureFolder(out);
      const folder = newFolder(out, stamp(now));
      linkLatest(folder);
      return folder;
    });
  }

  /** The shortest name of one of these files. */
  nameOf(name: string): string {
    const latest = path.join(path.dirname(this.path), LATEST);
    return path.join(linkAt(latest) === path.basename(this.path) ? latest : this.path, name);
  }

  write(name: string, text: string): string {
    const file = path.join(this.path, name);
    saveFile(file, "--out", text);
    return file;
  }
}

const LATEST = "latest";
const FOLDER_NAME = /^\d{4}-\d\d-\d\dT\d\d-\d\d-\d\d(?:-\d+)?$/;

/** The results don't need the link, so a user's file with its name simply stays. */
function linkLatest(folder: string): void {
  const latest = path.join(path.dirname(folder), LATEST);
  if (isPresent(latest) && !FOLDER_NAME.test(linkAt(latest) ?? "")) return;
  // Rename the link into place, so that `latest` is never missing.
  using link = unfinishedFor(latest);
  symlinkSync(path.basename(folder), link.path);
  renameSync(link.path, latest);
}

function newFolder(out: string, base: string): string {
  for (let number = 1; ; number++) {
    const folder = path.join(out, number === 1 ? base : `${base}-${number}`);
    try {
      mkdirSync(folder);
      return folder;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
    }
  }
}

/** The local time, such as `2026-01-31T14-05-09`. */
function stamp(now: Date): string {
  const local = new Date(now.getTime() - now.getTimezoneOffset() * 60_000);
  return local.toISOString().slice(0, 19).replaceAll(":", "-");
}
