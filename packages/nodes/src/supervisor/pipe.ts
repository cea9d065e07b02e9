import type { Duplex } from "node:stream";
import type { LinkFault } from "@bft/net";

/** Above this many held chunks or bytes, the sender has to wait. */
const CHUNKS_MAX = 4096;
const BYTES_MAX = 1 << 20;

/**
 * Carries one direction of a connection. A faulty link only holds bytes back: dropping or reordering some would
 * corrupt the stream. Returns a function to call whenever the fault has changed.
 */
export function pipe(source: Duplex, sink: Duplex, faultNow: () => LinkFault): () => void {
  /** Null stands for the end of the stream. `luck` is the chunk's share of the jitter. */
  const held: { bytes: Buffer | null; atMs: number; luck: number }[] = [];
  let heldBytes = 0;
  let timer: NodeJS.Timeout | undefined;

  function flush(): void {
    clearTimeout(timer);
    const { cut, delayMs, jitterMs } = faultNow();
    for (let next = held[0]; next !== undefined && !cut && sink.writable && !sink.writableNeedDrain; next = held[0]) {
      const leftMs = next.atMs + delayMs + next.luck * jitterMs - performance.now();
      if (leftMs > 0) {
        timer = setTimeout(flush, leftMs);
        break;
      }
      held.shift();
      heldBytes -= next.bytes?.length ?? 0;
      if (next.bytes === null) sink.end();
      else sink.write(next.bytes);
    }
    if (held.length > CHUNKS_MAX || heldBytes > BYTES_MAX) source.pause();
    else source.resume();
  }

  function hold(bytes: Buffer | null): void {
    held.push({ bytes, atMs: performance.now(), luck: Math.random() });
    heldBytes += bytes?.length ?? 0;
    flush();
  }

  source.on("data", hold).on("end", () => hold(null));
  source.on("error", () => sink.destroy());
  sink.on("drain", flush).on("close", () => clearTimeout(timer));
  return flush;
}
