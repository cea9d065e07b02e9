import { open, readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { constants, deflateRaw } from "node:zlib";
import { natural } from "@bft/basics/decode";
import * as v from "valibot";
import type { ClusterPaths } from "../cluster/paths.ts";
import { bootId, traceNow } from "../disk/host-clock.ts";
import { RECORDING_BOUNDS } from "../recording/format.ts";
import { TRACE_BOUNDS } from "../trace/format.ts";
import { STATES_BYTES_MAX } from "../trace/segment-packer.ts";

interface Place {
  readonly folderOf: (paths: ClusterPaths, replica: number) => string;
  /** The replica offers no other names, and the operator accepts no others. */
  readonly names: RegExp;
  /** The operator copies at most this much from each replica (docs/reference/cluster-directory.md). */
  readonly bytesMax: number;
}

/** A place is a kind of file that the operator can copy from a replica on another host. */
export const PLACES = {
  trace: {
    folderOf: (paths, replica) => paths.trace(replica),
    names: /^(?:\d{6,12}\.jsonl(?:\.gz)?|state-\d{1,12})$/,
    bytesMax: TRACE_BOUNDS.totalBytesMax + STATES_BYTES_MAX,
  },
  recording: {
    folderOf: (paths, replica) => paths.recording(replica),
    names: /^\d{6,12}\.rec$/,
    bytesMax: RECORDING_BOUNDS.totalBytesMax,
  },
  evidence: {
    folderOf: (paths) => paths.evidence,
    names: /^replica-\d{1,5}-[a-z-]{1,40}-[0-9a-f]{12}\.json$/,
    bytesMax: 32 << 20,
  },
  log: { folderOf: (paths, replica) => paths.replica(replica), names: /^replica\.log$/, bytesMax: 512 << 10 },
  backup: { folderOf: (paths, replica) => paths.replica(replica), names: /^backup$/, bytesMax: 2 ** 33 },
} as const satisfies Readonly<Record<string, Place>>;
export type PlaceName = keyof typeof PLACES;

export const placeSchema = v.picklist(Object.keys(PLACES) as PlaceName[]);

export const offeredFileSchema = v.object({ name: v.string(), bytes: natural, modifiedMs: natural });
export type OfferedFile = v.InferOutput<typeof offeredFileSchema>;

/** A small piece arrives in time even over a slow line. */
export const PIECE_BYTES_MAX = 128 << 10;

export const pieceSchema = v.object({
  place: placeSchema,
  name: v.string(),
  from: natural,
  length: v.pipe(natural, v.maxValue(PIECE_BYTES_MAX)),
});
export type Piece = v.InferOutput<typeof pieceSchema>;

const compress = promisify(deflateRaw);

export function offering(paths: ClusterPaths, replica: number) {
  return {
    clock: () => ({ clock: { boot: bootId(), nowMs: traceNow() } }),

    async files({ place }: Pick<Piece, "place">) {
      const folder = PLACES[place].folderOf(paths, replica);
      const present = await readdir(folder).catch(() => []);
      const found = present
        .filter((name) => PLACES[place].names.test(name))
        .map(async (name) => {
          // The file might have just been compressed or deleted.
          const stats = await stat(join(folder, name)).catch(() => null);
          return stats === null ? [] : { name, bytes: stats.size, modifiedMs: Math.floor(stats.mtimeMs) };
        });
      return { files: (await Promise.all(found)).flat() };
    },

    async piece({ place, name, from, length }: Piece) {
      if (!PLACES[place].names.test(name)) throw new RangeError(`${name} is not a file that replicas show`);
      await using file = await open(join(PLACES[place].folderOf(paths, replica), name));
      const { buffer, bytesRead } = await file.read(Buffer.alloc(length), 0, length, from);
      return { piece: (await compress(buffer.subarray(0, bytesRead), { level: constants.Z_BEST_SPEED })).toString("base64") };
    },
  };
}
