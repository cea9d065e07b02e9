import type { ReplayProgress, StartedProcess } from "@bft/replica";

/** A replica that is up, and where it listens. */
export interface StartedReplica extends StartedProcess {
  readonly id: number;
  readonly address: string;
  readonly metrics: string | null;
}

/** Which replicas have started, and why the others have not. Both lists are ordered by id. */
export interface StartOutcome {
  readonly started: readonly StartedReplica[];
  readonly failed: readonly { readonly id: number; readonly why: string }[];
}

/** Tells the user how the start of the replicas is going, until `end` is called. */
export interface StartReport {
  /** Resolves once a quorum is up and need not recover. */
  readonly quorumUp: Promise<void>;
  onReplay(id: number, progress: ReplayProgress): void;
  onStarted(replica: StartedReplica): void;
  onFailed(why: string): void;
  end(): void;
}
