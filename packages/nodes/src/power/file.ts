import type { Call } from "./calls.ts";
import type { Change, Changes } from "./loss.ts";

/** Whether something has synced a change. With `maybe`, a power failure spares the file, and names it. */
export type Synced = "yes" | "maybe" | "no";

/** A file, under whatever name it has now. */
export interface FollowedFile extends Changes {
  /** Its path when the program started, or null if it is new. */
  readonly firstPath: string | null;
  /** True if it might have changes or syncs that `changes` lacks. */
  readonly isUnclear: boolean;
  /** True if some of the first `synced` changes only might be synced. */
  readonly isSyncInDoubt: boolean;
  /** True if it has had a second name, under which a sync would go unnoticed. */
  readonly wasLinked: boolean;
  /** True if the program has written it, or has mapped it for writing. */
  readonly isWritten: boolean;
  /** True if the program has written, mapped, linked or synced it. */
  readonly isUsed: boolean;
}

/** What an `open` has created, and its duplicates share. `position` is null after a read. */
export type Handle = { position: number | null; appends: boolean; readonly syncs: Synced; readonly canWrite: boolean };

/** `syncs` is what holds for the writes of other threads, which can belong to another process. */
type Descriptor = Readonly<{ handle: Handle; thread: string; syncs: Synced | null }>;

type Entry = { readonly change: Change; readonly began: number; synced: Synced };

/** What one program does to one file. */
export class File implements FollowedFile {
  readonly firstPath: string | null;
  finished = 0;
  isUnclear = false;
  isUsed = false;
  isWritten = false;
  wasLinked = false;
  readonly #entries: Entry[] = [];
  /** The entries that are not certainly synced. */
  #open: Entry[] = [];
  /** The line in which the latest successful sync of the whole file has begun. */
  #syncBegan = 0;
  readonly #descriptors = new Map<number, Descriptor>();

  constructor(firstPath: string | null) {
    this.firstPath = firstPath;
  }

  get changes(): readonly Change[] {
    return this.#entries.map(({ change }) => change);
  }

  get synced(): number {
    return this.#entries.findLastIndex(({ synced }) => synced !== "no") + 1;
  }

  /** A file system stores a new size with the next synced write, but it need not store earlier writes. */
  get isSyncInDoubt(): boolean {
    const isInDoubt = ({ change, synced }: Entry) => synced === "maybe" || (synced === "no" && change.kind === "write");
    return this.#entries.slice(0, this.synced).some(isInDoubt);
  }

  /** @param syncs whether the call itself syncs the change before it returns */
  change(change: Change, { began, result }: Call, syncs: Synced = "no"): void {
    this.isUsed = true;
    this.isWritten = true;
    const entry: Entry = { change, began, synced: result === null ? "no" : syncs };
    if (began < this.#syncBegan) entry.synced = "yes";
    this.#entries.push(entry);
    if (entry.synced !== "yes") this.#open.push(entry);
    if (result !== null) this.finished = this.#entries.length;
  }

  /**
   * A sync covers the changes that have begun before it, because the program can see a change before its call
   * returns.
   */
  sync(call: Call): void {
    this.#syncBegan = Math.max(this.#syncBegan, call.began);
    this.syncSome(call, () => true);
  }

  /** The earlier changes for which `isCertain` is false might be synced. */
  syncSome({ began }: Call, isCertain: (change: Change) => boolean = () => false): void {
    for (const entry of this.#open) if (entry.began < began) entry.synced = isCertain(entry.change) ? "yes" : "maybe";
    this.#open = this.#open.filter(({ synced }) => synced !== "yes");
  }

  giveUp(): void {
    this.isUsed = true;
    this.isUnclear = true;
  }

  handleOf(descriptor: number): Handle | undefined {
    return this.#descriptors.get(descriptor)?.handle;
  }

  /**
   * A trace doesn't tell processes from threads, so an earlier descriptor with this number might still be open
   * elsewhere.
   */
  setHandle(descriptor: number, handle: Handle, { thread }: Call): void {
    const before = this.#descriptors.get(descriptor)?.syncs ?? null;
    const own = handle.canWrite ? handle.syncs : before;
    const syncs = before === null || before === own ? own : "maybe";
    this.#descriptors.set(descriptor, { handle, thread, syncs });
  }

  /** O_SYNC and O_DSYNC belong to one descriptor, and not to its file. */
  syncsThrough(descriptor: number, { thread }: Call): Synced {
    const known = this.#descriptors.get(descriptor);
    if (known?.thread === thread && known.handle.canWrite) return known.handle.syncs;
    return known?.syncs ?? "maybe";
  }
}
