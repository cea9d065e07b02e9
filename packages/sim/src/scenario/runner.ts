import { allGroups, faultText, optionWords } from "@bft/basics/faults";
import { type UnmetJson, unmetIn, unmetJson } from "@bft/basics/pass/judge";
import { ascending, type ByKind, byKind, listed, type QuorumSystem, stakeOf } from "@bft/core";
import { titleOf } from "@bft/core/protocols";
import { type Expectations, PROPERTIES } from "./parse/conditions.ts";
import type { Scenario } from "./parse/scenario.ts";
import {
  divergenceOf,
  judgeEvidence,
  judgeProperty,
  newestSlot,
  type Observation,
  observe,
  propertyOf,
  unknownIn,
  type Verdict,
} from "./play/observations.ts";
import { observedIn } from "./play/observed.ts";
import { mismatchOf, rowsOf, shortened } from "./play/show.ts";
import { type Request, Situation } from "./play/situation.ts";
import { operationsText, replicasText, resultText, spanText, valueText } from "./play/words.ts";
import type { Divergence, Entry, Judgement, NodeFindings, ScenarioStep, Stage, Submission } from "./scenario.ts";

/**
 * Calls `onEntry` after each step, and at the end with the checkers' findings. The caller must close the stage.
 * @param withoutLies leaves out the steps that make replicas lie; any violation then fails the scenario
 */
export async function runScenario(
  scenario: Scenario,
  stage: Stage,
  withoutLies: boolean,
  onEntry: (entry: Entry) => void,
): Promise<Outcome> {
  const { name, plays } = scenario;
  const { protocol, system } = stage;
  const steps = plays.find((play) => play.protocol === protocol)?.steps;
  if (steps === undefined) {
    const names = plays.map((play) => play.protocol).join(", ");
    throw new RangeError(`the scenario ${name} does not support ${protocol}; it supports: ${names}`);
  }
  const entries: Entry[] = [];
  const report: Report = ({ number, kind, say }, found) => {
    const entry = { at: stage.now, step: number, kind, say, ...found };
    entries.push(entry);
    onEntry(entry);
  };
  const now = new Situation(stage, withoutLies);
  now.lieOmitted = withoutLies && scenario.sim?.lyingClient !== undefined;
  const isFinished = await carryOut(steps, now, report);
  const judgement = await stage.judge();
  if (isFinished) await now.readEffects(null);
  const liars = withoutLies ? [] : ascending(now.liars);
  const properties = steps.flatMap((step) => (step.kind === "expect" ? PROPERTIES.map((each) => step.expectations[each]) : []));
  if (isFinished) report(END, conclusion(liars, judgement, stage, !withoutLies && properties.includes("broken")));
  const failure = failureIn(isFinished, entries, judgement);
  const observed = observedIn({ service: scenario.service, steps, entries, judgement }, now);
  const unmet = failure === null ? unmetJson(unmetIn([observed])) : [];
  return {
    scenario: name,
    protocol,
    system,
    withoutLies,
    verdict: failure ?? (unmet.length > 0 ? "unknown" : "held"),
    unmet,
    entries,
    requests: now.requests.map((request) => ({ ...request })),
    liars,
    violations: judgement.violations,
    why: propertyOf("safety", judgement).what,
    agreement: propertyOf("agreement", judgement).is,
    divergence: divergenceOf(judgement),
    linearizable: judgement.linearizable,
    cost: { ...judgement.cost, lies: judgement.lies },
    elapsedMs: stage.now,
    ...(unknownIn(judgement).length > 0 && { unknown: unknownIn(judgement) }),
    ...(judgement.nodes && { nodes: judgement.nodes }),
    ...(judgement.spared && { spared: judgement.spared }),
  };
}

function failureIn(isFinished: boolean, entries: readonly Entry[], { nodes, violations }: Judgement) {
  // Nodes that have failed can make the remaining steps impossible.
  if (!isFinished) return nodes !== undefined && violations.length > 0 ? "failed" : "not-run";
  return entries.some(({ verdict }) => verdict === "failed") ? "failed" : null;
}

/** How a scenario went with one protocol. This is plain JSON data, which `--json` prints. */
export interface Outcome {
  readonly scenario: string;
  readonly protocol: string;
  readonly system: QuorumSystem;
  readonly withoutLies: boolean;
  readonly verdict: "held" | "failed" | "unknown" | "not-run";
  /** Why the verdict is "unknown". */
  readonly unmet: readonly UnmetJson[];
  readonly entries: readonly Entry[];
  readonly requests: readonly Request[];
  readonly liars: readonly number[];
  readonly violations: Judgement["violations"];
  /** A checker's explanation of the clearest violation, or null if there was no violation. */
  readonly why: string | null;
  /** The checks that have no verdict. */
  readonly unknown?: Judgement["unknown"];
  readonly agreement: "held" | "broken" | "unknown";
  readonly divergence: Divergence | null;
  readonly linearizable: boolean | null;
  readonly cost: Judgement["cost"] & { readonly lies: number };
  readonly elapsedMs: number;
  readonly nodes?: NodeFindings;
  readonly spared?: Judgement["spared"];
}

const START = { number: null, kind: "start", say: null } as const;
const END = { ...START, kind: "end" } as const;

type Report = (step: ScenarioStep | typeof START | typeof END, found: Result) => void;

async function carryOut(steps: readonly ScenarioStep[], now: Situation, report: Report): Promise<boolean> {
  for (const step of [START, ...steps]) {
    now.step = step.number ?? 0;
    try {
      if (now.stage.now >= now.deadline)
        throw new RangeError("the scenario takes too long, so the remaining steps are not carried out");
      report(step, await byKind(STEPS, step, now));
    } catch (error) {
      // Steps and stages throw a RangeError to tell the author of the scenario why a step is impossible.
      if (!(error instanceof RangeError)) throw error;
      report(step, result("failed", "the step could not be carried out", error.message));
      return false;
    }
  }
  return true;
}

function conclusion(liars: readonly number[], judgement: Judgement, { protocol, system }: Stage, canBreak: boolean): Result {
  const { is, what } = propertyOf("safety", judgement);
  const stall = judgement.nodes && judgement.violations.find(({ checker }) => checker === "liveness");
  if (stall && is !== "broken") return result("failed", `${titleOf(protocol)} violated liveness`, stall.what);
  const broken = new Set(judgement.violations.map(({ checker }) => checker));
  const passed =
    is === "broken"
      ? `violated ${listed([...broken])}`
      : judgement.nodes || is === "unknown"
        ? "violated no check"
        : "passed all checks";
  const judged = liars.length === 0 ? "all replicas are correct" : `not counting ${replicasText(liars)}, which lied`;
  const did = `${titleOf(protocol)} ${passed} (${judged})`;
  if (is !== "broken" || canBreak) return result("held", did);
  const bound = stakeOf(system, liars) > system.faults ? `; ${replicasText(liars)} lied, but f = ${system.faults}` : "";
  return result("failed", did, `no step expects a violation${bound}. ${what ?? ""}`.trim());
}

/** If a lie was left out, a condition might never be met. `wait until` then waits at most this long. */
const WITHOUT_LIE_MS = 2_000;
/** `expect` waits this long for a violation, because some replicas execute and record a batch later than others. */
const BROKEN_WITHIN_MS = 5_000;
/** The checkers run seldom, because they read all events each time. */
const JUDGE_EVERY_MS = 250;

type Result = Pick<Entry, "did" | "verdict" | "why" | "rows">;

function result(verdict: Entry["verdict"], did: string, why: string | null = null): Result {
  return { did, verdict, why };
}

const STEPS: ByKind<ScenarioStep | typeof START, [now: Situation], Promise<Result>> = {
  async start(_, now) {
    if (now.stage.hasNodes) return result("done", `${now.stage.system.replicas} replicas are up`);
    now.primaryBefore = await now.primary();
    return result("done", `${now.stage.system.replicas} replicas are up; ${now.primaryText(now.primaryBefore)}`);
  },

  async submit(step, now) {
    for (let count = 1; ; count++) {
      const found = await submitOnce(step, now);
      if (step.times === 1) return found;
      if (count === step.times || found.verdict === "failed") return { ...found, did: `${count} times; at last, ${found.did}` };
    }
  },

  async show(step, now) {
    const all = await rowsOf(step, now);
    const did = `${listed(step.topics)}:`;
    const isChecked = !now.lieOmitted && step.has.length + step.lacks.length > 0;
    const why = isChecked ? mismatchOf(step, all) : null;
    const checked = why === null ? "held" : "failed";
    return { ...result(isChecked ? checked : "done", did, why), rows: shortened(all) };
  },

  async cast({ roles }, now) {
    const taken: number[] = [];
    const roleTexts: string[] = [];
    for (const { role, replicas } of roles) {
      const ids = await now.select(replicas, taken);
      taken.push(...ids);
      now.roles.set(role, ids);
      roleTexts.push(`${role} is ${replicasText(ids)}`);
    }
    return result("done", listed(roleTexts));
  },

  kill: (step, now) => changeProcesses(step, now, true, "already down", "killed"),
  restart: (step, now) => changeProcesses(step, now, false, "still up", "restarted"),
  pause: (step, now) => changeProcesses(step, now, true, "already down or paused", "paused"),
  resume: (step, now) => changeProcesses(step, now, false, "not paused", "resumed"),

  async byzantine({ replicas, behaviour, seed }, now) {
    const ids = notEmpty(await now.select(replicas));
    const does = behaviour === null ? `${are(ids)} honest again` : `${ids.length === 1 ? "starts" : "start"} lying: ${behaviour}`;
    const did = `${await described(ids, now)} ${does}`;
    if (behaviour !== null) for (const id of ids) now.liars.add(id);
    if (now.withoutLies) {
      now.lieOmitted = true;
      return result("skipped", did);
    }
    await now.cause({ kind: "byzantine", replicas: ids, behaviour, ...(seed !== undefined && { seed }) });
    return result("done", [did, ...(now.stage.lieReport?.() ?? [])].join("; "));
  },

  async partition({ groups, oneWay = false }, now) {
    const named: (readonly number[])[] = [];
    for (const group of groups) named.push(await now.select(group));
    const taken = named.flat();
    const twice = taken.find((id, index) => taken.indexOf(id) !== index);
    if (twice !== undefined) throw new RangeError(`replica ${twice} is in two groups; remove it from one of them`);
    const all = allGroups(named, now.stage.system.replicas, oneWay).filter(({ length }) => length > 0);
    if (all.length < 2) throw new RangeError("all replicas are in one group, so there is no link to cut");
    if (oneWay && all.length > 2)
      throw new RangeError("a partition with --one-way has only two groups: the senders and the receivers");
    await now.cause({ kind: "partition", groups: all, oneWay });
    const texts = all.map((group) => `{${group.join(", ")}}`);
    const did = oneWay ? `messages from ${texts.join(" to ")} are lost` : `the network is partitioned: ${texts.join(" | ")}`;
    return result("done", did);
  },

  async link(step, now) {
    const from = notEmpty(await now.select(step.from));
    const isFromAll = from.length === now.stage.system.replicas;
    const to = notEmpty(await now.select(step.to, isFromAll ? [] : from));
    const fault = { ...step, from, to };
    await now.cause(fault);
    return result("done", `the link changes: ${faultText(fault)}`);
  },

  async heal({ kind }, now) {
    await now.cause({ kind });
    return result("done", "all links work again");
  },

  async replace({ replicas }, now) {
    const [replica, ...more] = notEmpty(await now.select(replicas));
    if (replica === undefined || more.length > 0)
      throw new RangeError("replace needs exactly one replica; use one step for each");
    const who = await described([replica], now);
    await now.change({ kind: "replace", replica });
    return result("done", `${who} is replaced by a new replica ${replica}`);
  },

  grow: resize,
  shrink: resize,

  async load({ seed }, { stage }) {
    if (stage.load === undefined) throw new RangeError("load needs real processes; use submit, or omit --sim");
    await stage.load(seed);
    return result("done", seed === null ? "the load stops" : "clients keep sending requests");
  },

  async check(_, now) {
    if (now.stage.check === undefined) throw new RangeError("check needs real processes; use expect, or omit --sim");
    const violation = await now.stage.check();
    now.renewDeadline();
    return violation === null
      ? result("held", "the cluster works, and all checks hold")
      : result("failed", "a check fails", violation);
  },

  async wait({ ms }, now) {
    await now.stage.wait(ms);
    return result("done", `${spanText(ms)} passed`);
  },

  async "wait-until"({ conditions, withinMs }, now) {
    const { stage, lieOmitted } = now;
    const began = stage.now;
    const within = lieOmitted ? Math.min(withinMs, WITHOUT_LIE_MS) : withinMs;
    const seen = await now.poll(within, () => observe(conditions, now, true), allHold);
    const shown = allHold(seen) ? seen : seen.filter(({ holds }) => !holds);
    const did = `after ${spanText(stage.now - began)}: ${shown.map(({ saw }) => saw).join("; ")}`;
    if (allHold(seen)) return result("held", did);
    if (lieOmitted) return result("skipped", did, "without the lie, this does not have to happen");
    return result("failed", did, "this did not happen in time");
  },

  async expect({ expectations }, now) {
    const seen = now.lieOmitted ? [] : await observe(expectations, now, false);
    const verdicts = await askCheckers(expectations, now);
    const all = [...seen, ...verdicts];
    if (all.length === 0) return result("skipped", "without the lie, this step expects nothing");
    const did = all.map(({ saw }) => saw).join("; ");
    const what = verdicts.find((each) => each.what !== null)?.what ?? null;
    if (allHold(all)) return result("held", did, what);
    const unmet = all.filter(({ holds }) => !holds);
    const reasons = unmet.map((each) => ("expected" in each ? `expected ${each.expected}; ${each.saw}` : each.saw));
    return result("failed", did, `${reasons.join("; ")}${what === null ? "" : `. ${what}`}`);
  },
};

async function submitOnce(step: ScenarioStep & Submission, now: Situation): Promise<Result> {
  const { number, operations, as, by, withinMs, gives, answer: expected } = step;
  const { stage, lieOmitted } = now;
  now.slotBefore = newestSlot(await stage.look());
  const id = await stage.submit(operations, by);
  const request = {
    ...{ step: number, name: as, client: by, operations, submittedAt: stage.now },
    get answer() {
      return stage.answer(id);
    },
  };
  now.requests.push(request);
  const asked = `${by ?? "the client"} submits ${operationsText(operations)}${as === null ? "" : ` (${as})`}`;
  const wanted = lieOmitted && expected === "none" ? "maybe" : expected;
  if (wanted === "later") return result("done", `${asked} and does not wait`);
  const refusal = () => stage.refusal?.(id) ?? null;
  await now.poll(withinMs, async () => request.answer ?? refusal());
  const { answer } = request;
  const within = `within ${spanText(withinMs)}`;
  if (answer === null) {
    const did = `${asked}: ${refusal() ?? `no answer ${within}`}`;
    if (wanted === "now" && refusal() !== null) return result("failed", did, "expected an answer, but the request has failed");
    if (wanted === "now") return result("failed", did, `expected an answer ${within}, but there was none`);
    if (wanted === "none" && refusal() !== null) return result("failed", did, "expected silence, but the request was refused");
    return result(wanted === "none" ? "held" : "done", did);
  }
  const results = listed(answer.results.map(resultText));
  const did = `${asked} and gets ${results} (sequence number ${answer.seq}, ${spanText(answer.latencyMs)})`;
  if (wanted === "none") return result("failed", did, `expected no answer ${within}, but there was one`);
  if (lieOmitted || gives.kind === "any") return result("done", did);
  const last = answer.results.at(-1) ?? { ok: true, value: null };
  const isSame = last.ok && last.value === gives.value;
  if (isSame === (gives.kind === "value")) return result("held", did);
  const right = gives.kind === "value" ? "the answer" : "any answer except";
  return result("failed", did, `expected ${right} ${valueText(gives.value)}, got ${resultText(last)}`);
}

async function resize({ kind, faults }: Extract<ScenarioStep, { faults: number }>, now: Situation) {
  await now.change({ kind, faults });
  return result("done", `the cluster ${kind}s to ${now.stage.system.replicas} replicas (f = ${faults})`);
}

type ProcessFault = Extract<ScenarioStep, { kind: "kill" | "restart" | "pause" | "resume" }>;

async function changeProcesses(fault: ProcessFault, now: Situation, needsUp: boolean, wrongly: string, isDone: string) {
  const statuses = await now.stage.look();
  const ids = notEmpty(await now.select(fault.replicas));
  const wrong = ids.filter((id) => (statuses[id] !== null) !== needsUp);
  const options = fault.kind === "kill" || fault.kind === "restart" ? optionWords(fault).join(" ") : "";
  // A plain restart of a running replica is probably a mistake, but an upgrade or a wipe is not.
  const fitsAnyState = fault.kind === "restart" && options !== "";
  if (wrong.length > 0 && !fitsAnyState) throw new RangeError(`${replicasText(wrong)} ${are(wrong)} ${wrongly}`);
  const who = await described(ids, now);
  await now.cause({ ...fault, replicas: ids });
  return result("done", `${who} ${are(ids)} ${isDone}${options && ` (${options})`}`);
}

/** A run without lies expects each named property to hold, and needs no evidence. */
async function askCheckers(expectations: Expectations, now: Situation): Promise<readonly Verdict[]> {
  const judges = PROPERTIES.flatMap((property) => {
    const wanted = now.withoutLies ? expectations[property] && "held" : expectations[property];
    return wanted === undefined ? [] : [(judgement: Judgement) => judgeProperty(property, wanted, judgement)];
  });
  if (expectations.evidence !== undefined && !now.withoutLies) {
    const accused = await now.select(expectations.evidence);
    judges.push((judgement) => judgeEvidence(accused, judgement));
  }
  if (judges.length === 0) return [];
  const ask = async () => {
    const judgement = await now.stage.judge();
    return judges.map((judge) => judge(judgement));
  };
  const verdicts = await now.poll(BROKEN_WITHIN_MS, ask, (found) => found.every(({ isFinal }) => isFinal), JUDGE_EVERY_MS);
  const unmet = verdicts.filter(({ holds }) => !holds);
  if (unmet.length > 0 && unmet.every(({ isUnknown }) => isUnknown)) throw new RangeError(unmet.map(({ saw }) => saw).join("; "));
  return verdicts;
}

async function described(ids: readonly number[], now: Situation): Promise<string> {
  const primary = await now.primaryOf();
  if (primary === null || !ids.includes(primary.replica)) return replicasText(ids);
  const which = ids.length === 1 ? "" : `${primary.replica} is `;
  return `${replicasText(ids)} (${which}the ${now.words.primary})`;
}

function allHold(seen: readonly Observation[]): boolean {
  return seen.every(({ holds }) => holds);
}

function are({ length }: readonly number[]): string {
  return length === 1 ? "is" : "are";
}

function notEmpty(ids: readonly number[]): readonly number[] {
  if (ids.length === 0) throw new RangeError("no replica matches this at the moment");
  return ids;
}
