import { hasSupervisor, hasSupervisorStopped } from "@bft/modules/supervised";

type StopReason = NodeJS.Signals | "output-closed";

/** The requests to stop that this process gets. */
export interface Signals {
  readonly first: Promise<StopReason>;
  /** Resolves at the second request to stop. The command should then exit immediately. */
  readonly second: Promise<StopReason>;
  /** With a supervisor, this also answers in the middle of synchronous work. */
  stopped(): boolean;
  dispose(): void;
}

const names = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/** After this call, signals no longer end the process. */
export function catchSignals(): Signals {
  const reasons: StopReason[] = [];
  const resolvers: ((reason: StopReason) => void)[] = [];
  const nextReason = () => new Promise<StopReason>((resolve) => resolvers.push(resolve));
  const [first, second] = [nextReason(), nextReason()];
  const onReason = (reason: StopReason) => {
    // A closing terminal both sends SIGHUP and closes the output. That must count as one request to stop, not as two.
    if (reasons.length > 0 && (reason === "output-closed" || reasons.at(-1) === "output-closed")) return;
    resolvers[reasons.length]?.(reason);
    reasons.push(reason);
  };
  const closed = () => onReason("output-closed");
  for (const name of names) process.on(name, onReason);
  process.stdout.on("error", closed);
  return {
    first,
    second,
    stopped: () => reasons.length > 0 || hasSupervisorStopped(),
    dispose() {
      // Ctrl-C reaches the supervisor too, which passes it on a moment later.
      if ((reasons.length > 0 && hasSupervisor()) || hasSupervisorStopped()) return;
      for (const name of names) process.off(name, onReason);
      process.stdout.off("error", closed);
    },
  };
}
