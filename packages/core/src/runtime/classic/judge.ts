import { ascending, distinct, range, truthy, without } from "../../base/collections.ts";
import { replicasDo } from "../../base/wire/text.ts";
import type { Problem, Value } from "./interface.ts";
import { type ClassicRun, SENDER } from "./run.ts";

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

/** Whether other outputs, or fewer, would have broken the promise in this run. */
const TESTS: Readonly<Record<ClassicPromise, (run: Case) => boolean>> = {
  agreement: ({ correct, outputs }) => distinct(outputs.map(({ replica }) => replica)).length >= Math.min(2, correct.length),
  validity: (run) => dueIn(run) !== null && run.outputs.length > 0,
  termination: isSettled,
  totality: (run) => isSettled(run) && run.outputs.length > 0,
};

function caseOf(run: Judged): Case {
  const correct = without(range(run.replicas), ...run.liars);
  const outputs = run.outputs.filter(({ replica }) => correct.includes(replica)).sort((a, b) => a.replica - b.replica);
  const failing = run.isOver || run.loop !== null ? without(correct, ...outputs.map(({ replica }) => replica)) : [];
  return { ...run, correct, outputs, failing };
}

/** The promises that this run has broken, however it goes on. */
export function judge(run: Judged): readonly Breach[] {
  const judged = caseOf(run);
  const breaches = promisesOf(run.problem).map((promise) => {
    const evidence = CHECKS[promise](judged);
    return evidence && { promise, ...evidence };
  });
  return truthy(breaches);
}

/** The promises that this run has put to the test. A run without outputs keeps agreement, but shows nothing. */
export function testedBy(run: Judged): readonly ClassicPromise[] {
  const judged = caseOf(run);
  return promisesOf(run.problem).filter((promise) => TESTS[promise](judged) || CHECKS[promise](judged) !== null);
}

/** Each correct replica has an output, or will never have one. */
function isSettled({ correct, outputs, failing }: Case): boolean {
  return correct.every((id) => failing.includes(id) || outputs.some(({ replica }) => replica === id));
}

/** The output that validity demands, if any. */
function dueIn({ problem, correct, inputs }: Case): Value | null {
  const sources = problem === "agreement" ? correct : correct.filter((id) => id === SENDER);
  const [due = null, ...others] = distinct(sources.map((id) => inputs[id]));
  return others.length > 0 ? null : due;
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
  const { problem, outputs, failing } = run;
  const due = dueIn(run);
  if (due === null) return null;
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
