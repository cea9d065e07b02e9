import { existsSync, statSync } from "node:fs";
import { ClusterError } from "@bft/basics/errors";
import { type Cancel, setRealTimer, type TimeAhead } from "@bft/net";
import type { ClusterConfig } from "../cluster/config.ts";
import { loadCluster } from "../cluster/directory.ts";
import { ClusterPaths } from "../cluster/paths.ts";
import { ClusterClient, type SubmitOptions, type SubmitOutcome } from "./cluster-client.ts";
import { NoQuorumError, StoppedError } from "./request-failures.ts";

const LOOK_EVERY_MS = 500;

export class ReplacedError extends ClusterError {
  readonly clusterId: string;
  /** True if the old cluster might have executed the request. */
  readonly wasSent: boolean;

  /** The error's `message`, without the advice on what to do next. */
  readonly what: string;

  constructor(dir: string, clusterId: string, wasSent: boolean) {
    const what = `another cluster has taken the place of the one in ${dir}, and might lack your latest changes`;
    super("replaced", `${what}; check its data, then try again`);
    this.what = what;
    this.clusterId = clusterId;
    this.wasSent = wasSent;
  }
}

/** False only if the call that has failed with `error` is certain never to execute. */
export function mightTakeEffect(error: unknown): boolean {
  if (error instanceof ReplacedError) return error.wasSent;
  if (error instanceof NoQuorumError) return error.request !== null;
  if (error instanceof StoppedError) return error.mayHaveExecuted;
  // The other errors of a client refuse a call before it is sent. About an unexpected error, nothing is certain.
  return !(error instanceof ClusterError);
}

/**
 * A client for programs that run for a long time. Somebody might replace the folder's cluster, for example from a
 * backup, which can lose confirmed changes. To warn the program, all open calls then throw ReplacedError. If no call is
 * open, the next call throws. After that, calls use the new cluster.
 */
export class FolderClient {
  readonly #dir: string;
  readonly #paths: ClusterPaths;
  #client: ClusterClient;
  #version: string | null;
  #following: Promise<void> | null = null;
  /** For each open call, a function that makes it fail. */
  readonly #open = new Set<(error: ReplacedError) => void>();
  /** Set if the cluster was replaced while no call was open. */
  #untold: ReplacedError | null = null;
  #isClosed = false;
  #cancelLook: Cancel;

  static async open(dir: string): Promise<FolderClient> {
    const version = configVersion(new ClusterPaths(dir));
    return new FolderClient(dir, await ClusterClient.open(dir), version);
  }

  private constructor(dir: string, client: ClusterClient, version: string | null) {
    this.#dir = dir;
    this.#paths = new ClusterPaths(dir);
    this.#client = client;
    this.#version = version;
    this.#cancelLook = this.#lookLater();
  }

  #lookLater(): Cancel {
    const look = () => {
      this.#cancelLook = this.#lookLater();
      // If this fails, the next call reports why.
      this.#follow()?.catch(() => undefined);
    };
    return setRealTimer(look, LOOK_EVERY_MS, { ref: false });
  }

  get config(): ClusterConfig {
    return this.#client.config;
  }

  /** The client of the cluster that the folder had when we last looked. */
  get current(): ClusterClient {
    return this.#client;
  }

  get reachable(): number {
    return this.#client.reachable;
  }

  timesAhead(withinMs: number): Promise<readonly TimeAhead[]> {
    return this.#client.timesAhead(withinMs);
  }

  check(operations: readonly string[]): void {
    this.#client.check(operations);
  }

  async submit(operations: readonly string[], options?: SubmitOptions): Promise<SubmitOutcome> {
    const following = this.#beforeCall();
    if (following !== null) await following;
    return this.unlessReplaced(this.#client.submit(operations, options));
  }

  /** Looks which cluster the folder has, and then waits at most `timeoutMs` until `current` can submit. */
  async untilReady(timeoutMs: number): Promise<void> {
    await this.#beforeCall();
    if (!this.#client.canSubmit) await this.unlessReplaced(this.#client.untilReady(timeoutMs));
  }

  /** Makes `work` count as an open call. */
  unlessReplaced<T>(work: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const fail = (error: unknown) => {
        this.#open.delete(fail);
        reject(error);
      };
      this.#open.add(fail);
      work.then((result) => {
        this.#open.delete(fail);
        resolve(result);
      }, fail);
    });
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#cancelLook();
    await this.#following?.catch(() => undefined);
    await this.#client.close();
  }

  readonly [Symbol.asyncDispose] = this.close;

  /** Fails if the caller has to learn of a new cluster. Returns null if there is nothing to wait for. */
  #beforeCall(): Promise<void> | null {
    const news = this.#untold === null ? this.#follow() : Promise.reject(this.#untold);
    const noteTold = () => {
      this.#untold = null;
    };
    return news?.finally(noteTold) ?? null;
  }

  #follow(): Promise<void> | null {
    const version = configVersion(this.#paths);
    // If the folder has no cluster, keep the client, because the old cluster might come back.
    if (!this.#isClosed && version !== null && version !== this.#version)
      this.#following ??= this.#read(version).finally(() => {
        this.#following = null;
      });
    return this.#following;
  }

  async #read(version: string): Promise<void> {
    // The program might have changed its working directory. If not, messages name the folder as the user did.
    const dir = new ClusterPaths(this.#dir).dir === this.#paths.dir ? this.#dir : this.#paths.dir;
    const stored = await loadCluster(dir);
    const { clusterId, earlier } = stored;
    const continues = [clusterId, ...earlier].includes(this.config.clusterId);
    // A replica that catches up on several changes of the members writes each cluster in turn.
    const isOutdated = this.config.earlier.includes(clusterId) && existsSync(this.#paths.earlier(earlier.length + 1));
    if (continues) this.#client.follow(stored);
    if (continues || isOutdated) {
      this.#version = version;
      return;
    }
    let hasTold: boolean;
    try {
      const next = await ClusterClient.open(dir);
      void this.#client.close();
      this.#client = next;
      this.#version = version;
    } finally {
      hasTold = this.#open.size > 0;
      // The old cluster won't answer, even if we can't connect to the new one.
      for (const fail of this.#open) fail(new ReplacedError(this.#dir, clusterId, true));
    }
    const replaced = new ReplacedError(this.#dir, clusterId, false);
    this.#untold = hasTold ? null : replaced;
    throw replaced;
  }
}

/** Changes whenever `cluster.json` is replaced. */
export function configVersion({ config }: ClusterPaths): string | null {
  const found = statSync(config, { throwIfNoEntry: false });
  return found === undefined ? null : `${found.ino} ${found.mtimeMs}`;
}
