import { listed, replicasDo, truthy } from "@bft/core";
import { type Breach, type ClassicPromise, judge, type Passage, promisesOf } from "@bft/core/classics";
import type { InstanceRecord } from "./record.ts";
import { correctIn, type ObservedRun } from "./run.ts";

/** A broken promise, or with `broke`, an error in the rules of a correct replica. */
export interface InstanceBreach extends Omit<Breach, "promise"> {
  readonly promise: ClassicPromise | "broke";
}

/** What an instance shows. With a broken assumption it shows nothing: it is no bug of the protocol, and no pass. */
export interface InstanceVerdict {
  readonly kind: "holds" | "violated" | "assumption-broken" | "open";
  readonly sentence: string;
  readonly breaches: readonly InstanceBreach[];
}

/** @param isOverdue true if the instance has been silent for longer than any message or round may take */
export function verdictOn(run: ObservedRun, record: InstanceRecord, isOverdue: boolean): InstanceVerdict {
  const correct = correctIn(run);
  const isSynchronous = run.timing === "synchronous rounds";
  const unfinished = () => (isOverdue ? overdue(run, record) : null) ?? open(run, record);
  if (run.replicas - correct.length > run.faults) return assumptionBroken(excessText(run));
  // An unknown input could refute a verdict. So could a slow replica that has yet to speak in a round that is over.
  if (correct.some((id) => !record.participants.has(id)) || (isSynchronous && !run.isOver)) return unfinished();
  const [late, ...more] = isSynchronous
    ? run.missed.filter(({ from, to }) => correct.includes(from) && correct.includes(to))
    : [];
  if (late !== undefined) return assumptionBroken(`${messageText(late)} missed round ${late.round}${likewise(more)}`);
  const breaches = breachesIn(run, record);
  const [first] = breaches;
  if (first !== undefined) return { kind: "violated", sentence: first.sentence, breaches };
  if (!run.isOver && record.withoutOutput(correct).length > 0) return unfinished();
  return { kind: "holds", sentence: `${listed(promisesOf(run.problem))} hold`, breaches };
}

/** A replica whose rules have failed is silent from then on, so the promises say nothing more. */
function breachesIn(run: ObservedRun, { participants }: InstanceRecord): readonly InstanceBreach[] {
  for (const id of correctIn(run)) {
    const error = participants.get(id)?.error ?? null;
    if (error !== null) return [{ promise: "broke", replicas: [id], sentence: `the rules of replica ${id} failed: ${error}` }];
  }
  return judge({ ...run, liars: [...run.liars, ...run.down] });
}

function assumptionBroken(sentence: string): InstanceVerdict {
  return { kind: "assumption-broken", sentence, breaches: [] };
}

function open(run: ObservedRun, record: InstanceRecord): InstanceVerdict {
  const waiting = record.withoutOutput(correctIn(run));
  const state = waiting.length === 0 ? "the replicas go on" : `${replicasDo(waiting, "have", "has")} no output yet`;
  return { kind: "open", sentence: run.round === 0 ? state : `in round ${run.round}, ${state}`, breaches: [] };
}

function overdue(run: ObservedRun, record: InstanceRecord): InstanceVerdict | null {
  const correct = correctIn(run);
  const isStuck = (id: number) =>
    run.timing === "synchronous rounds" ? !record.participants.get(id)?.hasEnded : record.isTraceBehind(id);
  const stuck = correct.filter(isStuck);
  if (stuck.length > 0) return assumptionBroken(`${replicasDo(stuck, "have", "has")} not kept up with the others`);
  const [lost, ...more] = record.awaited(correct);
  return lost === undefined ? null : assumptionBroken(`${messageText(lost)} did not arrive${likewise(more)}`);
}

function excessText({ liars, down, faults }: ObservedRun): string {
  const faulty = truthy([
    liars.length > 0 && replicasDo(liars, "lie"),
    down.length > 0 && replicasDo(down, "are down", "is down"),
  ]);
  return `${faulty.join(" and ")}, but f = ${faults}`;
}

function messageText({ from, to }: Passage): string {
  return `a message from correct replica ${from} to replica ${to}`;
}

function likewise(others: readonly Passage[]): string {
  return others.length === 0 ? "" : ` (the first of ${others.length + 1})`;
}
