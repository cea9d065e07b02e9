import { ascending, distinct, range, truthy, without } from "../../base/collections.js";
import { replicasDo } from "../../base/wire/text.js";
import type { Problem, Value } from "./interface.js";
import { type ClassicRun, SENDER } from "./run.js";

/** What a problem can demand of the correct replicas. */
export type ClassicPromise = "agreement" | "validity" | "termination" | "totality";

/** A broken promise, and the correct replicas that show it. */
export interface Breach {
  readonly promise: ClassicPromise;
  readonly replicas: readonly number[];
  readonly sentence: string;
}

/** What the judge needs of a run. */
export type Judged = Pick<ClassicRun, "problem" | "replicas" | "liars" | "inputs" | "outputs" | "isOver" | "loop">;

const PROMISES: Readonly<Record<Problem, readonly ClassicPromise[]>> = {
  agreement: ["agreement", "validity", "termination"],
  broadcast: ["agreement", "validity", "termination"],
  "reliable broadcast": ["agreement", "validity", "totality"],
  "consistent broadcast": ["agreement", "validity"],
};

export function promisesOf(problem: Problem): readonly ClassicPromise[] {
  return PROMISES[problem];
}

/** A run with the outputs of the correct replicas only. `failing` are those that will never have one. */
type Case = Judged & Readonly<Record<"correct" | "failing", readonly number[]>>;
type Evidence = Omit<Breach, "promise"> | null;

const CHECKS: Readonly<Record<ClassicPromise, (run: Case) => Evidence>> = { agreement, validity, termination, totality };

/** The promises that this run has broken, however it goes on. */
export function judge(run: Judged): readonly Breach[] {
  const correct = without(range(run.replicas), ...run.liars);
  const outputs = run.outputs.filter(({ replica }) => correct.includes(replica)).sort((a, b) => a.replica - b.replica);
  const failing = run.isOver || run.loop !== null ? without(correct, ...outputs.map(({ replica }) => replica)) : [];
  const breaches = promisesOf(run.problem).map((promise) => {
    const evidence = CHECKS[promise]({ ...run, correct, outputs, failing });
    return evidence && { promise, ...evidence };
  });
  return truthy(breaches);
}

/** All outputs of correct replicas are the same. */
function agreement({ outputs }: Case): Evidence {
  const [first] = outputs;
  const other = outputs.find(({ value }) => value !== first?.value);
  if (first === undefined || other === undefined) return null;
  const contrast = first.replica === other.replica ? "and then" : `but replica ${other.replica} outputs`;
  return {
    replicas: distinct([first.replica, other.replica]),
    sentence: `replica ${first.replica} outputs ${valueText(first.value)}, ${contrast} ${valueText(other.value)}`,
  };
}

/** The output is the input of a correct sender, or the one that all correct replicas share. */
function validity(run: Case): Evidence {
  const { problem, correct, inputs, outputs, failing } = run;
  const sources = problem === "agreement" ? correct : correct.filter((id) => id === SENDER);
  const [due = null, ...others] = distinct(sources.map((id) => inputs[id]));
  if (due === null || others.length > 0) return null;
  const premise = `${problem === "agreement" ? "all correct replicas have" : "the sender is correct and has"} the input ${due}`;
  const wrong = outputs.find(({ value }) => value !== due);
  if (wrong !== undefined)
    return { replicas: [wrong.replica], sentence: `${premise}, but replica ${wrong.replica} outputs ${valueText(wrong.value)}` };
  // Where a faulty sender can leave all without an output, validity demands one if the sender is correct.
  if (failing.length === 0 || promisesOf(problem).includes("termination")) return null;
  return { replicas: failing, sentence: `${premise}, but ${failureText(run)}` };
}

/** Each correct replica outputs. */
function termination(run: Case): Evidence {
  return run.failing.length === 0 ? null : { replicas: run.failing, sentence: failureText(run) };
}

/** If one correct replica outputs, all do. */
function totality(run: Case): Evidence {
  const [first] = run.outputs;
  if (first === undefined || run.failing.length === 0) return null;
  return {
    replicas: ascending([first.replica, ...run.failing]),
    sentence: `replica ${first.replica} outputs ${valueText(first.value)}, but ${failureText(run)}`,
  };
}

function failureText({ failing, loop }: Case): string {
  const never = replicasDo(failing, "never output");
  if (loop === null) return never;
  const rounds = loop.first === loop.last ? `round ${loop.first}` : `rounds ${loop.first} to ${loop.last}`;
  return `${never}, because ${rounds} can repeat forever`;
}

function valueText(value: Value | null): string {
  return value === null ? "null" : String(value);
}
