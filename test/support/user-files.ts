import { lstatSync, mkdirSync, readdirSync, readFileSync, rmdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { orNull } from "@bft/basics/errors";
import { isPresent } from "@bft/basics/own-files";

/** All that lies below a folder, but no folders. It follows no link. */
export function filesIn(folder: string, within = ""): string[] {
  const entries = orNull(() => readdirSync(join(folder, within), { withFileTypes: true })) ?? [];
  return entries.flatMap((entry) => (entry.isDirectory() ? filesIn(folder, join(within, entry.name)) : join(within, entry.name)));
}

/** A user's file can be valid JSON, or any text. */
const textOf = (name: string) => (name.includes("/") ? `my ${name}\n` : `${JSON.stringify({ mine: name })}\n`);

/** The files that a user keeps in a folder in which bft works. Their names are relative to the folder. */
export class UserFiles {
  readonly #folder: string;
  readonly #inodes = new Map<string, number>();

  constructor(folder: string) {
    this.#folder = folder;
  }

  get names(): readonly string[] {
    return [...this.#inodes.keys()];
  }

  /** Skips a name that is in use, or that leads through a file. */
  add(...names: readonly string[]): this {
    for (const name of names) {
      const file = join(this.#folder, name);
      if (isPresent(file)) continue;
      orNull(() => {
        mkdirSync(dirname(file), { recursive: true });
        writeFileSync(file, textOf(name), { flag: "wx" });
        this.#inodes.set(name, lstatSync(file).ino);
      });
    }
    return this;
  }

  /** Does what a refusal asks for. Returns false if the user has no file with this name, or below it. */
  moveAway(name: string): boolean {
    const meant = this.names.filter((each) => each === name || each.startsWith(`${name}/`));
    for (const each of meant) {
      rmSync(join(this.#folder, each));
      this.#inodes.delete(each);
      for (let folder = dirname(each); folder.startsWith(name); folder = dirname(folder))
        orNull(() => rmdirSync(join(this.#folder, folder)));
    }
    return meant.length > 0;
  }

  /** The files that are gone, replaced or changed. */
  harmed(): readonly string[] {
    return this.names.filter((name) => {
      const file = join(this.#folder, name);
      return !orNull(() => lstatSync(file).ino === this.#inodes.get(name) && readFileSync(file, "utf8") === textOf(name));
    });
  }
}
