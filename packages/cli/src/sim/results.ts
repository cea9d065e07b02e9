import { mkdirSync, renameSync, symlinkSync } from "node:fs";
import path from "node:path";
import { saveFile, writingTo } from "../command-line/output.js";

/** A new folder for the results of one run. The link `latest` points to the newest folder. */
export class ResultsFolder {
  readonly path: string;

  constructor(out: string, now = new Date()) {
    this.path = writingTo(out, "--out", () => {
      mkdirSync(out, { recursive: true });
      const folder = newFolder(out, stamp(now));
      // Rename the link into place, so that `latest` is never missing.
      const link = path.join(out, `.latest-${process.pid}`);
      symlinkSync(path.basename(folder), link);
      renameSync(link, path.join(out, "latest"));
      return folder;
    });
  }

  write(name: string, text: string): string {
    const file = path.join(this.path, name);
    saveFile(file, "--out", text);
    return file;
  }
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
