import { natural } from "@bft/basics/decode";
import * as v from "valibot";

const LATEST_MAX = 1000;
const HELD_MAX = 4000;

/** `operation` is shortened for people, and `digest` is that of the whole operation. */
export const acknowledgedSchema = v.object({
  kind: v.literal("acknowledged"),
  replica: natural,
  height: natural,
  operation: v.string(),
  digest: v.string(),
});

/** The fact that a replica has acknowledged a request. */
export type Acknowledged = v.InferOutput<typeof acknowledgedSchema>;

/** What identifies a request. */
export type Request = Pick<Acknowledged, "height" | "digest">;

/** What is known about one request, by replica. */
interface Sightings {
  /** Whether the replica's block contained it. */
  readonly found: Map<number, boolean>;
  /** In which of its runs the replica has first shown it, unless it was wiped since. */
  readonly shownInRun: Map<number, number>;
  hasMetRestart: boolean;
}

/**
 * The acknowledged requests that `bft check` looks for. These are the latest ones, and older ones that are held until
 * the next check, because a node has restarted soon after them, or because their blocks are unread.
 */
export class Requests {
  readonly all: Acknowledged[] = [];
  /** So many at the beginning of `all` are held. */
  held = 0;
  dropped = 0;
  readonly #sightings = new WeakMap<Request, Sightings>();
  /** How often each replica has started. Journals of 0.8.0 don't say that. */
  readonly #runs = new Map<number, number>();

  add(request: Acknowledged): void {
    this.all.push(request);
    this.#sightings.set(request, { found: new Map(), shownInRun: new Map(), hasMetRestart: false });
    this.#noteShown(request, request.replica);
    if (this.all.length - this.held <= LATEST_MAX) return;
    const oldest = this.#sightings.get(this.all[this.held] ?? request);
    const isAtRisk = oldest?.hasMetRestart || oldest?.found.size === 0;
    if (isAtRisk && this.held < HELD_MAX) this.held += 1;
    else this.dropped += this.all.splice(this.held, 1).length;
  }

  find({ height, digest }: Request): Acknowledged | undefined {
    return this.all.findLast((each) => each.height === height && each.digest === digest);
  }

  /** Drops the held requests up to this one. */
  release(last: Request): void {
    const count =
      1 + this.all.slice(0, this.held).findIndex((each) => each.height === last.height && each.digest === last.digest);
    this.dropped += this.all.splice(0, count).length;
    this.held -= count;
  }

  /** Returns whether that is news. A request that was missing once stays missing. */
  noteFound(request: Acknowledged, replica: number, isPresent: boolean): boolean {
    const before = this.wasPresent(request, replica);
    if (before === false || before === isPresent) return false;
    this.#sightings.get(request)?.found.set(replica, isPresent);
    if (isPresent) this.#noteShown(request, replica);
    return true;
  }

  noteStart(replica: number): void {
    this.#runs.set(replica, (this.#runs.get(replica) ?? 0) + 1);
    for (const sightings of this.all.flatMap((each) => this.#sightings.get(each) ?? [])) sightings.hasMetRestart = true;
  }

  noteWipe(replica: number): void {
    for (const request of this.all) this.#sightings.get(request)?.shownInRun.delete(replica);
  }

  wasPresent(request: Request, replica: number): boolean | null {
    return this.#sightings.get(request)?.found.get(replica) ?? null;
  }

  /** The replicas that had the request before their latest restart, and were not wiped. */
  formerHolders(request: Request): readonly number[] {
    const shown = [...(this.#sightings.get(request)?.shownInRun ?? [])];
    return shown.flatMap(([replica, run]) => (run === this.#runs.get(replica) ? [] : replica));
  }

  #noteShown(request: Request, replica: number): void {
    const run = this.#runs.get(replica);
    const shown = this.#sightings.get(request)?.shownInRun;
    if (run !== undefined && !shown?.has(replica)) shown?.set(replica, run);
  }
}
