import { setTimeout } from "node:timers/promises";
import type { NodePart } from "@bft/basics/faults";
import type { ProcessGroup } from "../process-groups.ts";
import type { SlowDisk } from "../slow-disk.ts";

/** An application that ends this soon after its engine has ended because of that. */
const NOTICE_MS = 1_000;
/** An engine that can't go on without its application gets this long to shut down. */
const SHUT_DOWN_MS = 4_000;

/** A program of a node. `index` is its place in `commands()`, and the last one there is the engine. */
export type Program = Readonly<{ index: number; part: NodePart; group: ProcessGroup }>;

/** The programs that keep running after `--only` has ended the rest of a node. Their end is no failure. */
export class Survivors {
  readonly programs: readonly Program[];
  /** The disk that they still write to. */
  readonly disk: SlowDisk | null;
  readonly #ended = new Set<Program>();
  /** When the other part had ended. */
  readonly #sinceMs: Promise<number>;

  constructor(programs: readonly Program[], disk: SlowDisk | null, otherPartEnded = Promise.resolve()) {
    this.#sinceMs = otherPartEnded.then(() => performance.now());
    this.programs = programs;
    this.disk = programs.length === 0 ? null : disk;
    for (const program of programs) void program.group.ended.then(() => this.#ended.add(program));
  }

  /** Those that the next run can use. The others have ended when this returns, so that they can start again. */
  async usable(survivesApp: boolean): Promise<readonly Program[]> {
    const sinceMs = await this.#sinceMs;
    for (const { part, group } of this.programs) {
      const mustEnd = part === "engine" && !survivesApp;
      const leftMs = (mustEnd ? SHUT_DOWN_MS : NOTICE_MS) - (performance.now() - sinceMs);
      await Promise.race([group.ended, setTimeout(Math.max(0, leftMs))]);
      if (!mustEnd) continue;
      group.signal("SIGKILL");
      await group.ended;
    }
    return this.programs.filter((program) => !this.#ended.has(program));
  }
}
