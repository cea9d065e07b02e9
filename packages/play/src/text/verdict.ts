import type { Run } from "../run/run.js";

interface Verdict {
  readonly text: string;
  /** What the text means. */
  readonly hint: string;
  readonly state: "good" | "open" | "bad";
}

/** Says whether the cluster has been safe and live so far, and whether it has more faults than it tolerates. */
export function verdictsAt(run: Run, t: number, isAtRest: boolean): readonly Verdict[] {
  const isSafe = run.misledAt > t && run.disagreementAt(t) === null;
  const live = !run.isWaiting(t)
    ? ({ text: "live", state: "good" } as const)
    : isAtRest
      ? ({ text: "not live", state: "bad" } as const)
      : ({ text: "waiting", state: "open" } as const);
  return [
    faultsAt(run, t),
    {
      text: isSafe ? "safe" : "not safe",
      hint: "Safe: the honest replicas agree, and no client was misled.",
      state: isSafe ? "good" : "bad",
    },
    { ...live, hint: "Live: every request has been answered." },
  ];
}

export function faultsAt(run: Run, t: number): Verdict {
  const { faults, toleratesLies } = run.facts;
  const liars = run.replicas.filter((id) => run.stateAt(id, t).lie !== null).length;
  const working = (run.partitionAt(t) ?? [run.replicas]).map(
    (group) => group.filter((id) => run.stateAt(id, t).up && run.stateAt(id, t).lie === null).length,
  );
  const crashes = `At most ${faults} of ${run.facts.replicas} replicas may crash`;
  const hint = toleratesLies ? `${crashes}, lie or be cut off.` : `${crashes} or be cut off, and none may lie.`;
  const isLie = !toleratesLies && liars > 0;
  const [count, limit] = isLie ? [liars, 0] : [run.replicas.length - Math.max(...working), faults];
  return {
    text: `${count} ${isLie ? "liar" : "fault"}${count === 1 ? "" : "s"}, ${limit} allowed`,
    hint,
    state: count > limit ? "bad" : "open",
  };
}
