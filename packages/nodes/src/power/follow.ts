import { basename, dirname, join, resolve } from "node:path";
import { bytesIn, type Call, numberIn, pathIn } from "./calls.ts";
import { File, type FollowedFile, type Handle } from "./file.ts";
import { Mappings } from "./mappings.ts";

// Turns the calls of one program into the changes of each file. In doubt, it marks the file, which then loses nothing.

/** The calls that `follow` needs. Some processors lack those with a question mark. */
export const FOLLOWED_CALLS = [
  "?open,?creat,openat,?openat2,dup,?dup2,dup3,fcntl,ioctl,lseek,read,readv,preadv2",
  "write,writev,pwrite64,pwritev,pwritev2,ftruncate,truncate,fallocate,mmap,mremap,sendfile,splice,copy_file_range",
  "fsync,fdatasync,msync,sync,syncfs,?rename,?renameat,renameat2,?link,linkat,?unlink,unlinkat",
].join();

/** What one program has done. */
export interface Followed {
  /** By their present paths. Of a file outside the folder, they lack the first content and the written bytes. */
  readonly files: ReadonlyMap<string, FollowedFile>;
  /** True if it might have synced the files of other programs too. */
  readonly hasSyncedAll: boolean;
  /** True if it has renamed, linked or deleted something with this path, or with that of a folder above. */
  hasChangedName(path: string): boolean;
}

/** What `follow` must know about the folder. All paths are absolute. */
export interface Folder {
  /** The files that existed when the program started. */
  readonly firstPaths: readonly string[];
  /** True for the real path of a file that can lose data. */
  isData(path: string): boolean;
  /** The path without links. */
  realOf(path: string): string;
  /** True if the path is known to be on another file system than the folder. */
  isOnOtherDisk(path: string): boolean;
}

export function follow(calls: Iterable<Call>, folder: Folder): Followed {
  const follower = new Follower(folder);
  for (const call of calls) if (call.result !== "-1") follower.take(call);
  return follower;
}

const NO_BYTES = new Uint8Array();

class Follower implements Followed {
  readonly files: Map<string, File>;
  hasSyncedAll = false;
  readonly #folder: Folder;
  readonly #doubted = new Set<string>();
  readonly #changedNames = new Set<string>();
  readonly #linkedElsewhere = new Set<string>();
  /** The latest handle with each descriptor, because strace shows no path for a read. */
  readonly #handles = new Map<number, Handle>();
  readonly #mappings = new Mappings();
  #cwd = "/";

  constructor(folder: Folder) {
    this.files = new Map(folder.firstPaths.map((path) => [path, new File(path)]));
    this.#folder = folder;
  }

  hasChangedName(path: string): boolean {
    return this.#linkedElsewhere.has(path) || this.#isBelowChangedName(path);
  }

  #isBelowChangedName(path: string): boolean {
    return this.#changedNames.has(path) || (path !== "/" && this.#isBelowChangedName(dirname(path)));
  }

  take(call: Call): void {
    const { name, args } = call;
    if (args[0]?.startsWith("AT_FDCWD<")) this.#cwd = pathIn(args[0]) ?? this.#cwd;
    if (!/sync|^rename/.test(name) && metRename(call)) this.#doubt(call.renamed);
    if (/^(open|creat)/.test(name)) this.#open(call);
    else if (/^(rename|link|unlink|truncate)/.test(name)) this.#byName(call);
    else if (name.includes("sync")) this.#sync(call);
    else if (name.includes("read")) this.#read(call);
    else if (name === "mmap") this.#map(call);
    else if (name === "mremap") this.#mappings.remap(call);
    else if (/^(sendfile|splice|copy_file_range)/.test(name)) this.#copy(call);
    else this.#byDescriptor(call);
  }

  /** Outside the folder, only a file that the program opens for writing is followed. So its log is not. */
  #fileIn(descriptor: string | undefined, flags = ""): File | undefined {
    const path = pathIn(descriptor);
    if (path === null) return undefined;
    const known = this.files.get(path);
    const isData = this.#folder.isData(path);
    if (known !== undefined || !(isData || canWriteWith(flags))) return known;
    const file = new File(null);
    // Only a file that the program has created is known to begin empty.
    file.isUnclear = isData && (!flags.includes("O_CREAT") || hasNameOfAny(path, [...this.#doubted]));
    this.files.set(path, file);
    return file;
  }

  #open(call: Call): void {
    const flags = call.name === "creat" ? "O_WRONLY|O_CREAT|O_TRUNC" : call.args.join();
    const file = /O_DIRECTORY|O_PATH/.test(flags) ? undefined : this.#fileIn(call.result ?? "", flags);
    if (file === undefined) return;
    const syncs = /O_D?SYNC/.test(flags) ? "yes" : "no";
    this.#setHandle(file, call, { position: 0, appends: flags.includes("O_APPEND"), syncs, canWrite: canWriteWith(flags) });
    if (flags.includes("O_TRUNC")) file.change({ kind: "resize", size: 0 }, call);
  }

  #setHandle(file: File, call: Call, handle: Handle): void {
    const descriptor = numberIn(call.result ?? "");
    file.setHandle(descriptor, handle, call);
    if (this.#folder.isData(pathIn(call.result ?? "") ?? "")) this.#handles.set(descriptor, handle);
  }

  #read({ args, result }: Call): void {
    const handle = this.#handles.get(numberIn(args[0]));
    if (handle !== undefined && numberIn(result ?? "") !== 0) handle.position = null;
  }

  #map(call: Call): void {
    const [, , protection, flags, descriptor] = call.args;
    const file = flags?.includes("MAP_SHARED") ? this.#fileIn(descriptor) : undefined;
    if (file === undefined) return;
    file.isUsed = true;
    this.#mappings.map(file, call);
    if (protection?.includes("PROT_WRITE")) writeUnseen(file);
  }

  /** The kernel copies between two descriptors, and strace shows no bytes. */
  #copy({ name, args }: Call): void {
    const [source, target] = name.startsWith("sendfile") ? [args[1], args[0]] : [args[0], args[2]];
    const handle = this.#fileIn(source)?.handleOf(numberIn(source));
    if (handle !== undefined) handle.position = null;
    const file = this.#fileIn(target);
    if (file !== undefined) writeUnseen(file);
  }

  /** A sync that has not returned has promised nothing. */
  #sync(call: Call): void {
    const { name, args, result } = call;
    if (result === null) return;
    if (name === "msync") this.#mappings.sync(call);
    else if (name === "sync" || name === "syncfs") this.#syncAll(call);
    else if (metRename(call)) this.#syncRenamed(call);
    else {
      const file = this.#fileIn(args[0]);
      if (file !== undefined) file.isUsed = true;
      file?.sync(call);
    }
  }

  /** Two devices can still be one file system, as with the subvolumes of btrfs. */
  #syncAll(call: Call): void {
    this.hasSyncedAll = true;
    const path = pathIn(call.args[0]);
    const isInDoubt = path !== null && this.#folder.isOnOtherDisk(path);
    for (const file of this.files.values()) {
      if (isInDoubt) file.syncSome(call);
      else file.sync(call);
    }
  }

  /** The descriptor's path might be out of date, so its number must tell the file. */
  #syncRenamed(call: Call): void {
    const candidates = [...this.files].filter(([path]) => hasNameOfAny(path, call.renamed)).map(([, file]) => file);
    const owners = candidates.filter((file) => file.handleOf(numberIn(call.args[0])) !== undefined);
    for (const file of candidates) {
      file.isUsed = true;
      if (owners.length === 1 && file === owners[0]) file.sync(call);
      else file.syncSome(call);
    }
    // The file might have got yet another name meanwhile.
    if (owners.length === 0) for (const file of this.files.values()) file.syncSome(call);
  }

  #byDescriptor(call: Call): void {
    const { name, args, result } = call;
    const file = this.#fileIn(args[0]);
    if (file === undefined) return;
    const handle = file.handleOf(numberIn(args[0]));
    if (name.includes("write")) this.#write(file, handle, call);
    else if (name === "ftruncate") file.change({ kind: "resize", size: numberIn(args[1]) }, call);
    else if (name === "fallocate") this.#allocate(file, call);
    else if (name === "ioctl" && args[1]?.includes("CLONE")) writeUnseen(file);
    else if (result === null) return;
    else if (name.startsWith("dup") || args[1]?.startsWith("F_DUPFD")) this.#duplicate(file, handle, call);
    else if (handle === undefined) return;
    else if (name === "lseek") handle.position = numberIn(result);
    else if (args[1] === "F_SETFL") handle.appends = args[2]?.includes("O_APPEND") === true;
  }

  #duplicate(file: File, handle: Handle | undefined, call: Call): void {
    const isKnown = handle !== undefined && file.syncsThrough(numberIn(call.args[0]), call) === handle.syncs;
    this.#setHandle(file, call, isKnown ? handle : { position: null, appends: false, syncs: "maybe", canWrite: true });
  }

  #allocate(file: File, call: Call): void {
    const [, mode, offset, length] = call.args;
    if (mode === "0") file.change({ kind: "grow", size: numberIn(offset) + numberIn(length) }, call);
    else if (mode !== "FALLOC_FL_KEEP_SIZE") writeUnseen(file);
  }

  #write(file: File, handle: Handle | undefined, call: Call): void {
    const { name, args, result } = call;
    const syncs = file.syncsThrough(numberIn(args[0]), call);
    if (!this.#folder.isData(pathIn(args[0]) ?? "")) {
      file.change({ kind: "write", at: "end", bytes: NO_BYTES }, call, syncs);
      return;
    }
    const given = bytesIn(args);
    const length = result === null ? given.length : numberIn(result);
    const hasOffset = name.startsWith("p");
    const position = hasOffset ? numberIn(args.at(-1)) : (handle?.position ?? null);
    // strace prints a call before the call runs. So a call with half a line has changed nothing.
    if (length === 0 || (result === null && Number.isNaN(position))) return;
    const at = handle?.appends ? "end" : position;
    const isClear = handle !== undefined && at !== null && length <= given.length && name !== "pwritev2";
    if (isClear) file.change({ kind: "write", at, bytes: given.subarray(0, length) }, call, syncs);
    else writeUnseen(file);
    if (handle !== undefined && position !== null && !hasOffset) handle.position = position + length;
  }

  /** Unlike the path of a descriptor, a name can be relative, or lead through a link. */
  #byName({ name, args, result }: Call): void {
    const paths = args.flatMap((arg, index) => {
      if (!arg.startsWith('"')) return [];
      const path = resolve(pathIn(args[index - 1]) ?? this.#cwd, bytesIn([arg]).toString());
      return join(this.#folder.realOf(dirname(path)), basename(path));
    });
    const [from = "", to = ""] = paths;
    if (name.startsWith("link")) {
      this.#link(from, to, result !== null);
      return;
    }
    for (const path of paths) this.#changedNames.add(path);
    const found = [...this.files].filter(([path]) => path === from || path.startsWith(`${from}/`));
    const isPlain = result !== null && found.length > 0 && !args.join().includes("RENAME_EXCHANGE");
    if (name.startsWith("unlink")) {
      if (isPlain) this.files.delete(from);
      else this.#giveUpAll([from]);
    } else if (isPlain && name.startsWith("rename")) {
      for (const [path] of found) this.files.delete(path);
      this.#addNames(found, from, to);
    } else {
      this.#doubt([...paths, this.#folder.realOf(from)]);
    }
  }

  /** A file can also be named by a descriptor, as `/proc/self/fd/3`, or have no name at all (O_TMPFILE). */
  #link(from: string, to: string, hasReturned: boolean): void {
    this.#changedNames.add(to);
    const descriptor = Number(/\/fd\/(\d+)$/.exec(from)?.[1]);
    const sources = [from, this.#folder.realOf(from)];
    for (const [path, file] of this.files) {
      if (!sources.includes(path) && file.handleOf(descriptor) === undefined) continue;
      file.wasLinked = true;
      file.isUsed = true;
    }
    const known = hasReturned ? this.files.get(from) : undefined;
    if (known !== undefined) this.#addNames([[from, known]], from, to);
    else this.#doubt([to]);
    // Another program can have created the file.
    if (known === undefined) this.#linkedElsewhere.add(from);
  }

  #addNames(found: readonly (readonly [string, File])[], from: string, to: string): void {
    const newPathOf = (path: string) => to + path.slice(from.length);
    for (const [path, file] of found) this.files.set(newPathOf(path), file);
    // The bytes that were written outside the folder are not kept.
    const { isData } = this.#folder;
    if (found.some(([path]) => !isData(path) && isData(newPathOf(path)))) this.#doubt([to]);
  }

  /** Files with unknown content might now have these names, or be in folders with these names. */
  #doubt(paths: readonly string[]): void {
    for (const path of paths) this.#doubted.add(path);
    this.#giveUpAll(paths);
  }

  #giveUpAll(paths: readonly string[]): void {
    for (const [path, file] of this.files) if (hasNameOfAny(path, paths)) file.giveUp();
  }
}

function canWriteWith(flags: string): boolean {
  return /O_WRONLY|O_RDWR/.test(flags);
}

function writeUnseen(file: File): void {
  file.isWritten = true;
  file.giveUp();
}

/** True if the call's file was being renamed, so that its path might name another file. */
function metRename({ args, result, renamed }: Call): boolean {
  return renamed.length > 0 && [args[0], result].some((each) => hasNameOfAny(pathIn(each ?? "") ?? "", renamed));
}

/** Compares only names, because the folders of `others` might be wrong. */
function hasNameOfAny(path: string, others: readonly string[]): boolean {
  return others.some((other) => path.split("/").includes(basename(other)));
}
