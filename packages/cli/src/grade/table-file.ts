import { realpathSync, statSync, writeFileSync } from "node:fs";
import { misuse, notWritten, writingTo } from "@bft/basics/cli-error";
import { readIfThere, updateBytes } from "@bft/basics/files";
import { printable } from "@bft/basics/format";
import { nameIn } from "./cells.ts";
import { anotherFile, type Grade, refuseOtherFile } from "./reports.ts";
import { seedFor, type Turn, withGrades } from "./table.ts";
import { type Table, TableError, tableIn, textOf } from "./table-format.ts";

const EXAMPLE = "grades.csv";

/** The file of `--csv`. Several commands can write to it at the same time. */
export class TableFile {
  /** The programs that it listed at the start. */
  readonly programs: readonly string[];
  /** The seed for this command, or null if neither the user nor the table names one. */
  readonly seed: number | null;
  readonly path: string;
  /** Parsing the whole class after each result would take quadratic time. */
  #latest: Readonly<{ bytes: Buffer; table: Table }> | null = null;

  /** Changes nothing. @throws CliError if the file is no table of grades, or has another seed than `seed` */
  constructor(path: string, seed: number | null) {
    this.path = path;
    refuseOtherFile(path, "--csv", EXAMPLE, () => true);
    const bytes = writingTo(path, "--csv", () => readIfThere(path));
    const table = this.#refusing(() => this.#tableIn(bytes));
    this.programs = table.rows.map(({ program = "" }) => nameIn(program));
    this.seed = this.#refusing(() => seedFor(table, seed));
  }

  /** @throws CliError, and leaves the file unchanged, if the grades would overwrite something that a teacher wrote */
  write(grades: readonly Grade[], turn: Turn): void {
    let written = this.#latest;
    const change = (bytes: Buffer | null): Buffer => {
      const table = withGrades(this.#tableIn(bytes), grades, turn);
      written = { bytes: Buffer.from(textOf(table)), table };
      return written.bytes;
    };
    try {
      // A new file gets the usual permissions in this way, and a link stays a link.
      writeFileSync(this.path, "", { flag: "a" });
      updateBytes(realpathSync(this.path), change, statSync(this.path).mode);
    } catch (error) {
      throw error instanceof TableError ? this.#misuseOf(error) : notWritten(this.path, "--csv", error);
    }
    this.#latest = written;
  }

  #tableIn(bytes: Buffer | null): Table {
    if (bytes !== null && this.#latest?.bytes.equals(bytes)) return this.#latest.table;
    const table = tableIn(bytes ?? Buffer.alloc(0));
    if (table === null) throw new TableError(anotherFile(this.path, "--csv", EXAMPLE));
    if (bytes !== null) this.#latest = { bytes, table };
    return table;
  }

  #refusing<T>(read: () => T): T {
    try {
      return read();
    } catch (error) {
      throw error instanceof TableError ? this.#misuseOf(error) : error;
    }
  }

  #misuseOf({ message }: TableError): Error {
    return misuse(`--csv would overwrite ${this.path}, which ${printable(message)}`);
  }
}
