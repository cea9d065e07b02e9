import type { FollowedFile } from "./file.ts";
import type { Followed } from "./follow.ts";
import { type Loss, lossOf, sizeBound } from "./loss.ts";

// Accounts for one file after a power failure. A file is intact, or loses its unsynced changes, or is spared and named.
// The first two need a proof: the file's first content and the traced changes give its present content, byte for byte.

/** A larger file is neither copied nor compared. */
export const FILE_BYTES_MAX = 1 << 30;

/** Why a file has lost nothing, although it might have unsynced bytes. The keys are in the JSON of `bft kill`. */
export const SPARING_REASONS = {
  untraced: "changed in a way that the trace does not show",
  "partly-synced": "perhaps synced in part",
  "hard-link": "has had a hard link",
  shared: "used by several programs",
  "too-large": "larger than 1 GiB",
  inaccessible: "read-only or unreadable",
  outside: "outside the replica's folder",
  "no-record": "the record of writes is gone, or the disk is too full to trust it",
} as const;

/** A key of `SPARING_REASONS`. */
export type SparingReason = keyof typeof SPARING_REASONS;

/** What a power failure does to a file. */
export type Fate = Readonly<{ kind: "intact" } | { kind: "cut"; loss: Loss } | { kind: "spared"; reason: SparingReason }>;

/** A regular file in the folder, after all programs have ended. */
export interface PresentFile {
  readonly path: string;
  readonly size: number;
  readonly hasHardLink: boolean;
  /** True if it was too large or unreadable for the copy, and has kept its size and its time of change. */
  readonly seemsUnchanged: boolean;
  content(): Buffer;
}

/** The folder when the tracking began. */
export interface FirstFolder {
  /** For a path of null, it is empty. Null if the file could not be copied. */
  contentOf(path: string | null): Buffer | null;
  hadHardLink(path: string | null): boolean;
}

const INTACT: Fate = { kind: "intact" };
const spared = (reason: SparingReason): Fate => ({ kind: "spared", reason });

export function fateOf(present: PresentFile, programs: readonly Followed[], first: FirstFolder): Fate {
  const { path } = present;
  const users = programs.filter((program) => program.files.get(path)?.isUsed || program.hasChangedName(path));
  const writers = users.filter((program) => program.files.get(path)?.isWritten);
  // The traces of two programs have no common order.
  if (writers.length > 1) return spared("shared");
  const owner = writers[0] ?? users[0] ?? programs[0];
  const file = owner?.files.get(path);
  if (writers.length === 0 && present.seemsUnchanged) return INTACT;
  if (file === undefined) return present.size === 0 ? INTACT : spared("untraced");

  const fate = fateByTrace(present, file, first);
  if (fate.kind !== "cut") return fate;
  if (file.wasLinked || present.hasHardLink || first.hadHardLink(file.firstPath)) return spared("hard-link");
  const others = programs.filter((program) => program !== owner);
  return others.some((program) => program.hasSyncedAll || users.includes(program)) ? spared("shared") : fate;
}

function fateByTrace(present: PresentFile, file: FollowedFile, first: FirstFolder): Fate {
  if (present.size > FILE_BYTES_MAX) return spared("too-large");
  if (file.isUnclear && file.isWritten) return spared("untraced");
  const firstContent = first.contentOf(file.firstPath);
  if (firstContent === null) return spared("untraced");
  if (sizeBound(firstContent.length, file.changes) > FILE_BYTES_MAX) return spared("too-large");
  const content = present.content();
  const loss = lossOf(firstContent, file, content);
  if (loss === null) return spared("untraced");
  if (file.isSyncInDoubt) return spared("partly-synced");
  return loss.bytes === 0 && loss.content.equals(content) ? INTACT : { kind: "cut", loss };
}

/** For a file outside the folder, of which there is no copy. */
export function mightBeUnsynced({ isWritten, isUnclear, isSyncInDoubt, synced, changes }: FollowedFile): boolean {
  return isWritten && (isUnclear || isSyncInDoubt || synced < changes.length);
}
