import { execFileSync } from "node:child_process";
import { closeSync, cpSync, mkdirSync, openSync, renameSync, rmSync, writeSync } from "node:fs";
import { join } from "node:path";

/** The size of the disk. A replica's trace and recording need up to 100 MB. */
const MEGABYTES = 192;
export const FILLER = "filler";

/** A tmpfs that replaces one replica's folder, so a test can fill its disk without affecting anything else. */
export class SmallDisk {
  readonly #folder: string;

  private constructor(folder: string) {
    this.#folder = folder;
  }

  /** @throws Error if this user cannot mount a tmpfs */
  static mount(folder: string): SmallDisk {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    execFileSync("mount", ["-t", "tmpfs", "-o", `size=${MEGABYTES}m,mode=700`, "tmpfs", folder], { stdio: "pipe" });
    return new SmallDisk(folder);
  }

  fill(): void {
    const file = openSync(join(this.#folder, FILLER), "w");
    const zeros = Buffer.alloc(1 << 20);
    try {
      // Write smaller and smaller pieces until the disk is completely full.
      for (let size = zeros.length; size > 0;) size = writeSome(file, zeros.subarray(0, size)) ? size : size >> 1;
    } finally {
      closeSync(file);
    }
  }

  free(): void {
    rmSync(join(this.#folder, FILLER), { force: true });
  }

  /** Call this after the replica has ended. With `keep`, its files stay in the folder. */
  unmount(keep: boolean): void {
    const kept = `${this.#folder}.kept`;
    this.free();
    if (keep) cpSync(this.#folder, kept, { recursive: true, filter: (file) => !file.endsWith(".sock") });
    execFileSync("umount", ["--lazy", this.#folder], { stdio: "pipe" });
    if (!keep) return;
    rmSync(this.#folder, { recursive: true });
    renameSync(kept, this.#folder);
  }
}

/** Returns false if the disk is full. */
function writeSome(file: number, bytes: Uint8Array): boolean {
  try {
    return writeSync(file, bytes) > 0;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOSPC") return false;
    throw error;
  }
}
