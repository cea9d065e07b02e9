// A release can't tell what a later one means by a new kind of record or operation. If it took an unknown record for
// damage, it would set an intact log aside. If it refused an unknown operation while it replays the log, it would lose
// an acknowledged write. So a replica's superblock names the release that its files need, before the replica writes to
// its log (superblock.ts), and a release that is older doesn't start.

/**
 * The oldest release that understands everything that this release can store.
 * test/architecture/stored-forms.test.ts fails if a kind of record or operation is added, and this stays as it is.
 */
export const NEEDED_RELEASE = "0.15.0";

/** A later release has written the replica's files. They are intact, and must stay as they are. */
export class NewerError extends Error {
  override readonly name = "NewerError";

  /** @param needs null if the files don't name a release */
  constructor(needs: string | null) {
    super(
      needs === null
        ? "its files have a kind of record that only a later release of bft knows; start it with the release that ran it last"
        : `its files need bft ${needs} or later; start it with such a release`,
    );
  }
}

/** Whether this release understands files that need the release `needs`, such as `0.15.0`. */
export function understands(needs: string): boolean {
  const given = /^(\d+)\.(\d+)\.(\d+)$/.exec(needs)?.slice(1);
  if (given === undefined) return false;
  const differences = NEEDED_RELEASE.split(".").map((own, i) => Number(own) - Number(given[i]));
  return (differences.find((difference) => difference !== 0) ?? 0) >= 0;
}

/** The first byte of a CBOR array with 1 to 23 items. */
const SHORT_ARRAY = { first: 0x81, last: 0x97 } as const;
/** In CBOR, a number from 0 to 255 begins with a byte up to this one. */
const SMALL_NUMBER_MAX = 0x18;

/**
 * The disk has checked the record's checksum, so a kind that the codec lacks comes from a later release.
 * This doesn't decode the record, whose fields can exceed the limits of today's codec.
 * @throws NewerError
 */
export function refuseUnknownKind(record: Uint8Array, codec: { kindOf(record: Uint8Array): string | null }): void {
  const [head = 0, code = Number.POSITIVE_INFINITY] = record;
  const namesKind = head >= SHORT_ARRAY.first && head <= SHORT_ARRAY.last && code <= SMALL_NUMBER_MAX;
  if (namesKind && codec.kindOf(record) === null) throw new NewerError(null);
}
