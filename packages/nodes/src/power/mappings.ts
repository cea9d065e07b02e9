import { type Call, numberIn } from "./calls.ts";
import type { File } from "./file.ts";
import type { Change } from "./loss.ts";

const PAGE_BYTES = 4096;

type Mapping = Readonly<{ file: File; address: number; length: number; offset: number }>;

const inPages = (text: string | undefined) => Math.ceil(numberIn(text) / PAGE_BYTES) * PAGE_BYTES;

/**
 * The shared mappings of one program, which tell what an `msync` has synced.
 * None is forgotten, because another process of the program can still have it at the same address.
 */
export class Mappings {
  #all: Mapping[] = [];

  map(file: File, { args, result }: Call): void {
    this.#add({ file, address: numberIn(result ?? ""), length: inPages(args[1]), offset: numberIn(args[5]) });
  }

  remap({ args, result }: Call): void {
    const from = numberIn(args[0]);
    for (const { file, address, offset } of this.#within(from, 1))
      this.#add({ file, address: numberIn(result ?? ""), length: inPages(args[2]), offset: offset + from - address });
  }

  /** Without MS_SYNC, Linux syncs nothing. */
  sync(call: Call): void {
    if (!call.args[2]?.includes("MS_SYNC")) return;
    const from = numberIn(call.args[0]);
    const length = inPages(call.args[1]);
    const found = this.#within(from, length);
    for (const mapping of found) {
      const first = mapping.offset + Math.max(0, from - mapping.address);
      const end = mapping.offset + Math.min(mapping.length, from + length - mapping.address);
      const isLatest = mapping.file === found.at(-1)?.file;
      mapping.file.syncSome(call, (change) => isLatest && isBetween(change, first, end));
    }
  }

  #add(mapping: Mapping): void {
    const { file, address, length } = mapping;
    this.#all = this.#all.filter((each) => each.file !== file || each.address !== address || each.length > length);
    this.#all.push(mapping);
  }

  #within(from: number, length: number): readonly Mapping[] {
    return this.#all.filter((each) => each.address < from + length && from < each.address + each.length);
  }
}

function isBetween(change: Change, first: number, end: number): boolean {
  if (change.kind !== "write") return true;
  return change.at !== "end" && first <= change.at && change.at + change.bytes.length <= end;
}
