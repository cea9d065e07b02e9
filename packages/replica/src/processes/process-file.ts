import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { EXECUTION_VERSION, isOwnModule } from "@bft/core";
import * as v from "valibot";
import type { ClusterConfig } from "../cluster/config.js";
import { ClusterPaths } from "../cluster/paths.js";
import { ClusterError, dirFlag, orNull } from "../errors.js";
import { natural, readJson } from "../text.js";
import { identitySchema, isElsewhere, lookUpWriter, type ProcessIdentity, takeLock } from "./lock.js";

const REPORT_EVERY_MS = 1000;

const phaseSchema = v.variant("kind", [
  /** Both numbers are 0 until the replica first reports its progress. */
  v.object({ kind: v.literal("starting"), replayed: natural, records: natural }),
  v.object({ kind: v.literal("serving") }),
  /** The replica had to stop. `why` is one sentence. */
  v.object({ kind: v.literal("failed"), why: v.string() }),
]);
const fileSchema = v.object({
  ...identitySchema.entries,
  phase: phaseSchema,
  /** `EXECUTION_VERSION` of the replica's code. Files without this field come from version 1. */
  execution: v.optional(natural, 1),
  /** The version of Node.js. Missing in files of earlier releases. */
  node: v.optional(v.string()),
  engine: v.optional(v.string()),
});

/**
 * Versions of Node.js with the same `ENGINE` give the user's code the same results. `\p{…}`, `toUpperCase` and `normalize` depend on the version of
 * Unicode, and functions such as `Math.pow` on the version of V8. The user's code can't use functions that depend on the locale, such as `Intl`.
 */
export const ENGINE = `Unicode ${process.versions["unicode"] ?? "missing"}, V8 ${/^\d+\.\d+/.exec(process.versions.v8)?.[0]}`;

/** The results of operations can depend on these. */
const VERSIONS = { execution: EXECUTION_VERSION, node: process.version, engine: ENGINE };

type Phase = v.InferOutput<typeof phaseSchema>;
type ProcessFile = v.InferOutput<typeof fileSchema>;

export type ReplayProgress = Readonly<{ replayed: number; records: number }>;

export type RunningReplica = NonNullable<ReturnType<typeof replicaProcess>>;

/** `replay` is null unless the replica is replaying its log. If `elsewhere` is true, its process id belongs to another container. */
export function replicaProcess(dir: string, id: number) {
  const file = read(dir, id);
  const found = file === null ? null : lookUpWriter(new ClusterPaths(dir).process(id), file);
  if (file === null || found === null) return null;
  const { phase, ...process } = file;
  const starts = phase.kind === "starting";
  const replay = starts && phase.records > 0 ? { replayed: phase.replayed, records: phase.records } : null;
  const state = found.paused ? "paused" : starts ? "starting" : "running";
  return { ...process, state, replay, elsewhere: isElsewhere(file) } as const;
}

/** Returns the error that stopped the replica. Null if the replica reported none, for example because a user killed it. */
export function whyStopped(dir: string, id: number): string | null {
  const phase = read(dir, id)?.phase;
  return phase?.kind === "failed" ? phase.why : null;
}

/** Returns null if there is no such file, or if another user's replica wrote it. */
function read(dir: string, id: number): ProcessFile | null {
  return orNull(() => readJson(fileSchema, readFileSync(new ClusterPaths(dir).process(id), "utf8")));
}

/** This replica's own `process.json`. It locks the replica's folder and shows how far startup has progressed. */
export class OwnProcessFile {
  readonly #path: string;
  readonly #self: ProcessIdentity;

  /** @throws ClusterError `refused` if another process is already running this replica */
  constructor(path: string) {
    this.#path = path;
    const phase: Phase = { kind: "starting", replayed: 0, records: 0 };
    const lock = takeLock(path, { phase, ...VERSIONS });
    if (lock === null) throw new ClusterError("refused", "another process of this replica is already running");
    this.#self = lock.holder;
  }

  /** Returns the records of `log`. While the caller reads them, `process.json` shows how many of `count` have been replayed. */
  reporting(log: Iterable<Uint8Array>, count: number): Iterable<Uint8Array> {
    return { [Symbol.iterator]: () => this.#report(log, count) };
  }

  *#report(log: Iterable<Uint8Array>, records: number): Generator<Uint8Array> {
    let reportedAt = performance.now();
    let replayed = 0;
    for (const record of log) {
      if (performance.now() - reportedAt > REPORT_EVERY_MS) {
        // Ignore errors, because a replica with an unusable disk stops anyway.
        orNull(() => this.#write({ kind: "starting", replayed, records }));
        reportedAt = performance.now();
      }
      yield record;
      replayed += 1;
    }
  }

  serves(): void {
    this.#write({ kind: "serving" });
  }

  failed(why: string): void {
    const phase: Phase = { kind: "failed", why };
    // A full disk has no room for a new file, but we can overwrite the old one.
    if (orNull(() => this.#write(phase)) === null) orNull(() => writeFileSync(this.#path, this.#text(phase), { flag: "r+" }));
  }

  #text(phase: Phase): string {
    return JSON.stringify({ ...this.#self, phase, ...VERSIONS } satisfies ProcessFile);
  }

  #write(phase: Phase): void {
    writeFileSync(`${this.#path}.next`, this.#text(phase), { mode: 0o600 });
    renameSync(`${this.#path}.next`, this.#path);
  }
}

/**
 * All replicas must compute the same results. The results of the user's code also depend on the version of Node.js.
 * @throws ClusterError `refused` if results of this replica could differ from the results of the running replicas
 */
export function refuseOtherResults(dir: string, id: number, config: ClusterConfig): void {
  for (const other of config.replicas) {
    const running = other.id === id ? null : replicaProcess(dir, other.id);
    if (running === null) continue;
    const { execution, node = process.version, engine = ENGINE } = running;
    let what: string | null = null;
    if (execution !== EXECUTION_VERSION) what = "another version of bft, which executes some operations differently";
    else if (runsOwnCode(config) && (majorOf(node) !== majorOf(process.version) || engine !== ENGINE))
      what = `Node.js ${node}, with which your code can give other results than with ${process.version} (${ENGINE})`;
    if (what === null) continue;
    const next = `restart all replicas: bft down${dirFlag(dir)}, then bft up${dirFlag(dir)}`;
    throw new ClusterError("refused", `replica ${other.id} still runs ${what}; ${next}`);
  }
}

/** Replicas compare these values when they connect, because all must compute the same results. Earlier releases compare only `execution`. */
export function resultsDependOn(config: ClusterConfig): { readonly execution: number; readonly engine: string } {
  const isOwn = runsOwnCode(config);
  return {
    execution: EXECUTION_VERSION * 65_536 + (isOwn ? majorOf(process.version) : 0),
    engine: isOwn ? ENGINE : "",
  };
}

function runsOwnCode({ module, protocol }: ClusterConfig): boolean {
  return module !== null || isOwnModule(protocol);
}

/** @param version such as `v22.1.0` */
function majorOf(version: string): number {
  return Number(/\d+/.exec(version)?.[0]);
}
