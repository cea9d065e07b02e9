import type { Run } from "../run/run.js";

type Verdict = Readonly<{ text: string; hint: string; state: "good" | "open" | "bad" }>;

export function verdictsAt(run: Run, t: number, isAtRest: boolean): readonly Verdict[] {
  return [faultsAt(run, t), safetyAt(run, t), livenessAt(run, t, isAtRest)];
}

function safetyAt(run: Run, t: number): Verdict {
  const hint = "Safe: the honest replicas agree, and no client was misled.";
  const isSafe = run.misledAt > t && run.disagreementAt(t) === null;
  return isSafe ? { text: "safe", hint, state: "good" } : { text: "not safe", hint, state: "bad" };
}

function livenessAt(run: Run, t: number, isAtRest: boolean): Verdict {
  const hint = "Live: every request has been answered.";
  if (!run.isWaiting(t)) return { text: "live", hint, state: "good" };
  return isAtRest ? { text: "not live", hint, state: "bad" } : { text: "waiting", hint, state: "open" };
}

export function faultsAt(run: Run, t: number): Verdict {
  const { faults, toleratesLies } = run.facts;
  const liars = run.replicas.filter((id) => !run.isHonest(id, t)).length;
  const works = (id: number) => run.stateAt(id, t).up && run.isHonest(id, t);
  const working = (run.partitionAt(t) ?? [run.replicas]).map((group) => group.filter(works).length);
  const crashes = `At most ${faults} of ${run.facts.replicas} replicas may crash`;
  const hint = toleratesLies ? `${crashes}, lie or be cut off.` : `${crashes} or be cut off, and none may lie.`;
  const isLie = !toleratesLies && liars > 0;
  const [count, limit] = isLie ? [liars, 0] : [run.replicas.length - Math.max(...working), faults];
  const text = `${count} ${isLie ? "liar" : "fault"}${count === 1 ? "" : "s"}, ${limit} allowed`;
  return { text, hint, state: count > limit ? "bad" : "open" };
}
