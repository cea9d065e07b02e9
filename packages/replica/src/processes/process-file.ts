import { closeSync, fstatSync, openSync, readFileSync, readSync, renameSync, writeFileSync } from "node:fs";
import { bft } from "@bft/basics/commands";
import { natural, readJson } from "@bft/basics/decode";
import { ClusterError, dirFlag, orNull, refuseUnderYarn, systemCode, userNamed, whyOthersOwn } from "@bft/basics/errors";
import { EXECUTION_VERSION, isCustomModule } from "@bft/core";
import * as v from "valibot";
import { type ClusterConfig, firstRulesOf } from "../cluster/config.ts";
import { ClusterPaths } from "../cluster/paths.ts";
import { type ClusterProcess, processesOf } from "./find.ts";
import { HeldFile } from "./held-file.ts";
import { identitySchema, isElsewhere, lookUpWriter, type ProcessIdentity, takeLock } from "./lock.ts";

const REPORT_EVERY_MS = 1000;
const LAST_LINE_BYTES_MAX = 8_192;

const phaseSchema = v.variant("kind", [
  /** Both numbers are 0 until the first report. */
  v.object({ kind: v.literal("starting"), replayed: natural, records: natural }),
  v.object({ kind: v.literal("serving") }),
  v.object({ kind: v.literal("failed"), why: v.string() }),
]);
const fileSchema = v.object({
  ...identitySchema.entries,
  phase: phaseSchema,
  execution: v.optional(natural, 1),
  node: v.optional(v.string()),
  engine: v.optional(v.string()),
  /** A paused replica can't be asked for this. Missing in earlier releases. */
  hasLinkFaults: v.optional(v.boolean()),
});

/**
 * Versions of Node.js with the same `ENGINE` give the user's code the same results.
 * Functions such as `toUpperCase` depend on the version of Unicode, and `Math.pow` on the version of V8.
 * ICU is left out, because that code can't use `Intl`.
 */
export const ENGINE = `Unicode ${process.versions["unicode"] ?? "missing"}, V8 ${/^\d+\.\d+/.exec(process.versions.v8)?.[0]}`;

const VERSIONS = { execution: EXECUTION_VERSION, node: process.version, engine: ENGINE };

type Phase = v.InferOutput<typeof phaseSchema>;
type ProcessFile = v.InferOutput<typeof fileSchema>;

export type ReplayProgress = Readonly<{ replayed: number; records: number }>;

/** The process of a replica, as its process file and the operating system describe it. */
export interface RunningReplica extends Readonly<Omit<ProcessFile, "phase">> {
  readonly state: "starting" | "running" | "paused";
  /** Only while a starting replica replays its log. */
  readonly replay: ReplayProgress | null;
  /** If true, `pid` belongs to another container. */
  readonly elsewhere: boolean;
  /** The user who runs the replica, if that keeps us from reading its files and from sending it signals. */
  readonly otherUser: number | null;
}

export function replicaProcess(dir: string, id: number): RunningReplica | null {
  const file = read(dir, id);
  if (file === "forbidden") return ofOtherUser(dir, id);
  const found = file === null ? null : lookUpWriter(new ClusterPaths(dir).process(id), file);
  if (file === null || found === null) return null;
  const { phase, ...process } = file;
  const starts = phase.kind === "starting";
  const replay = starts && phase.records > 0 ? { replayed: phase.replayed, records: phase.records } : null;
  const activity = starts ? "starting" : "running";
  return { ...process, state: found.paused ? "paused" : activity, replay, elsewhere: isElsewhere(file), otherUser: null };
}

function ofOtherUser(dir: string, id: number): RunningReplica | null {
  const found = processesOf(dir).find(({ replica }) => replica === id);
  if (found === undefined) return null;
  const { pid, started, paused, uid } = found;
  return { ...VERSIONS, pid, started, state: paused ? "paused" : "running", replay: null, elsewhere: false, otherUser: uid };
}

/** Returns a clause such as `runs as root (process 123); stop it with: sudo ${bft`down`}`. */
export function otherUserText(dir: string, { pid, uid }: Pick<ClusterProcess, "pid" | "uid">): string {
  return `runs as ${userNamed(uid)} (process ${pid}); to stop it: sudo bft down${dirFlag(dir)}`;
}

export function whyStopped(dir: string, id: number): string | null {
  const file = read(dir, id);
  if (file === "forbidden") return whyOthersOwn(new ClusterPaths(dir).process(id));
  return file?.phase.kind === "failed" ? file.phase.why : lastWordsIn(new ClusterPaths(dir).textLog(id));
}

/** A replica that has lost its process file can leave the reason for its end only in the last line of its log. */
function lastWordsIn(log: string): string | null {
  const fd = orNull(() => openSync(log, "r"));
  if (fd === null) return null;
  const tail = Buffer.alloc(LAST_LINE_BYTES_MAX);
  const length = orNull(() => readSync(fd, tail, { position: Math.max(0, fstatSync(fd).size - tail.length) })) ?? 0;
  closeSync(fd);
  const lastLine = tail.toString("utf8", 0, length).trimEnd().split("\n").at(-1) ?? "";
  return readJson(v.object({ whyEnded: v.string() }), lastLine)?.whyEnded ?? null;
}

/** Returns null if the file is missing or damaged. */
function read(dir: string, id: number): ProcessFile | "forbidden" | null {
  try {
    return readJson(fileSchema, readFileSync(new ClusterPaths(dir).process(id), "utf8"));
  } catch (error) {
    return systemCode(error) === "EACCES" ? "forbidden" : null;
  }
}

/** `process.json` locks the replica's folder, and shows the progress of the start. */
export class LocalProcessFile {
  readonly #path: string;
  readonly #self: ProcessIdentity;
  readonly #held: HeldFile;
  #hasLinkFaults = false;

  constructor(path: string) {
    refuseUnderYarn();
    this.#path = path;
    const phase: Phase = { kind: "starting", replayed: 0, records: 0 };
    const lock = takeLock(path, { phase, ...VERSIONS });
    if (lock === null) throw new ClusterError("refused", "another process of this replica is already running");
    this.#self = lock.holder;
    this.#held = new HeldFile(path);
  }

  reporting(log: Iterable<Uint8Array>, count: number): Iterable<Uint8Array> {
    return { [Symbol.iterator]: () => this.#report(log, count) };
  }

  *#report(log: Iterable<Uint8Array>, records: number): Generator<Uint8Array> {
    let reportedAt = performance.now();
    let replayed = 0;
    for (const record of log) {
      if (performance.now() - reportedAt > REPORT_EVERY_MS) {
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

  noteLinkFaults(hasLinkFaults: boolean): void {
    if (hasLinkFaults === this.#hasLinkFaults) return;
    this.#hasLinkFaults = hasLinkFaults;
    if (orNull(() => this.serves()) === null) this.#held.overwrite(this.#text({ kind: "serving" }));
  }

  failed(why: string): void {
    // After a move, the first sign can be the error of a write.
    const phase: Phase = { kind: "failed", why: this.#held.whyLost() ?? why };
    if (orNull(() => this.#write(phase)) === null) this.#held.overwrite(this.#text(phase));
  }

  /** `onLost` must end the process (held-file.ts). */
  watch(onLost: (why: string) => void, onInPlace: () => void): void {
    this.#held.watch((why) => {
      this.failed(why);
      onLost(why);
    }, onInPlace);
  }

  #text(phase: Phase): string {
    return JSON.stringify({ ...this.#self, phase, ...VERSIONS, hasLinkFaults: this.#hasLinkFaults } satisfies ProcessFile);
  }

  #write(phase: Phase): void {
    const why = this.#held.whyLost();
    if (why !== null) throw new ClusterError("refused", why);
    writeFileSync(`${this.#path}.next`, this.#text(phase), { mode: 0o600 });
    renameSync(`${this.#path}.next`, this.#path);
    this.#held.reopen();
  }
}

export function refuseOtherResults(dir: string, id: number, config: ClusterConfig): void {
  for (const other of config.replicas) {
    const running = other.id === id ? null : replicaProcess(dir, other.id);
    if (running === null) continue;
    const { execution, node = process.version, engine = ENGINE } = running;
    const next = `restart all replicas: ${bft`down`}${dirFlag(dir)}, then ${bft`up`}${dirFlag(dir)}`;
    const refuse = (what: string) => new ClusterError("refused", `replica ${other.id} still runs ${what}; ${next}`);
    if (execution !== EXECUTION_VERSION) throw refuse("another version of bft, which executes some operations differently");
    if (runsCustomCode(config) && (majorOf(node) !== majorOf(process.version) || engine !== ENGINE))
      throw refuse(`Node.js ${node}, with which your code can give other results than with ${process.version} (${ENGINE})`);
  }
}

/** Two replicas connect only if they have the same values here. */
export function resultsDependOn(config: ClusterConfig): Readonly<{ execution: number; engine: string; rules: number }> {
  const isOwn = runsCustomCode(config);
  const nodeVersion = isOwn ? majorOf(process.version) : 0;
  return { execution: EXECUTION_VERSION * 65_536 + nodeVersion, engine: isOwn ? ENGINE : "", rules: firstRulesOf(config) };
}

function runsCustomCode({ module, protocol }: ClusterConfig): boolean {
  return module !== null || isCustomModule(protocol);
}

function majorOf(version: string): number {
  return Number(/\d+/.exec(version)?.[0]);
}
