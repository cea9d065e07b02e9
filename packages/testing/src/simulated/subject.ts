import { getOrCreate } from "@bft/core";
import type { Finding } from "@bft/search";
import { hasRandomNetwork, type Plan } from "@bft/sim";
import { nameInTranscript, placesShortener, titleOf } from "../folder/places.ts";
import type {
  SavingContext,
  SubjectCoverage,
  SubjectReplay,
  TestContext,
  TestSubject,
  TimeToDescribe,
} from "../pipeline/subject.ts";
import type { FindingDescription, ReportedFinding } from "../report/report.ts";
import type { UnconfirmedRun } from "../runner/unconfirmed.ts";
import { allowService } from "../user-code/custom-code.ts";
import type { SimulatedFinding } from "./finding.ts";
import { isUnconfirmedStall, outcomeOf, reasonOfReplay, replayed } from "./replay.ts";
import type { StaleFinding } from "./searches.ts";
import { formerIdsOf, parseSaved, routeIn, savedTranscriptOf, unconfirmedFile } from "./transcripts.ts";

/** Explains a run to people. The command line supplies this, because it depends on the screen. */
export type CounterexampleWriter = (finding: Finding, options: Readonly<{ hasSuspects: boolean }>) => FindingDescription;

/** What all subjects in the simulator have in common: their findings are transcripts, which replay exactly. */
export abstract class SimulatedSubject implements TestSubject<SimulatedFinding> {
  readonly name: string;
  readonly title: string;
  readonly format = "transcript";
  abstract readonly options: object;
  /** The saved findings whose scripts no longer apply. The bug can still be near them. */
  readonly stale: StaleFinding[] = [];
  readonly #serialized = new WeakMap<SimulatedFinding, Readonly<{ text: string; tookMs: number }>>();
  readonly #leftOut: readonly string[];
  readonly #writeCounterexample: CounterexampleWriter;

  /** @param leftOut the checkers that the user leaves out */
  constructor(protocol: string, leftOut: readonly string[], writeCounterexample: CounterexampleWriter) {
    this.name = protocol;
    this.title = titleOf(protocol);
    this.#leftOut = leftOut;
    this.#writeCounterexample = writeCounterexample;
  }

  abstract search(context: TestContext<SimulatedFinding>): Promise<void>;
  abstract coverage(findings: readonly ReportedFinding[], isInterrupted: boolean): SubjectCoverage;

  /** Gives the violation of a replay its id. Null if that run shall not count. */
  protected abstract identify(run: Finding, context: TestContext<SimulatedFinding>): Promise<SimulatedFinding | null>;

  /** Whether a saved file says nothing about this test, and is therefore not replayed. */
  protected skips(_file: string, _plan: Plan): boolean {
    return false;
  }

  async replay(
    file: string,
    text: string,
    context: TestContext<SimulatedFinding>,
  ): Promise<SubjectReplay<SimulatedFinding> | null> {
    const { transcript, scriptLines } = parseSaved(text, this.name, this.#leftOut);
    if (this.skips(file, transcript.plan)) return null;
    await allowService(transcript.plan.service);
    // Only a signal can cut a replay short.
    const replay = context.timetable.within("replaying", () => replayed("its run", transcript, scriptLines));
    if (replay === null) return null;
    const { stale } = replay;
    const { plan, violation } = replay.report;
    const finding = violation === null ? undefined : await this.identify({ plan, violation }, context);
    if (finding === null) return null;

    if (stale !== null) this.stale.push({ plan: transcript.plan, route: routeIn(text) });
    const result = {
      outcome: outcomeOf(replay),
      reason: reasonOfReplay(replay),
      ...(isUnconfirmedStall(transcript, replay.report) && { wasStall: true }),
    };
    if (finding === undefined) return result;
    const formerIds = [...(finding.formerIds ?? []), ...formerIdsOf(finding, file, text)];
    return { ...result, finding: { ...finding, formerIds } };
  }

  simpler(present: SimulatedFinding, found: SimulatedFinding): SimulatedFinding {
    return sizeOf(found.plan) < sizeOf(present.plan) ? found : present;
  }

  serialize(finding: SimulatedFinding, { folder, timetable, failedParts }: SavingContext): string {
    return getOrCreate(this.#serialized, finding, () => {
      const beganMs = timetable.elapsedMs;
      const text = savedTranscriptOf(finding, nameInTranscript(this.name, folder), timetable, failedParts);
      return { text, tookMs: timetable.elapsedMs - beganMs };
    }).text;
  }

  /** How long it has taken to write down this run, which repeats it. */
  protected repeatingMs(finding: SimulatedFinding): number {
    return this.#serialized.get(finding)?.tookMs ?? 0;
  }

  describe(finding: SimulatedFinding, time: TimeToDescribe): FindingDescription {
    const shortened = placesShortener(this.name);
    const { counterexample, suspects = [] } = this.#writeCounterexample(finding, { hasSuspects: time === "enough" });
    // An editor needs the whole path of a suspect.
    const textOf = (text: string) => (suspects.some(({ file, line }) => text === `${file}:${line}`) ? text : shortened(text));
    return { suspects, counterexample: counterexample.map((line) => line.map((part) => ({ ...part, text: textOf(part.text) }))) };
  }

  protected addUnconfirmed(run: UnconfirmedRun, { folder, findings }: TestContext<SimulatedFinding>): void {
    const protocol = nameInTranscript(this.name, folder);
    findings.addUnconfirmed(unconfirmedFile({ ...run, plan: { ...run.plan, protocol } }));
  }
}

/** A script with random faults is short, but explains little. */
function sizeOf(plan: Plan): number {
  return hasRandomNetwork(plan) ? Number.POSITIVE_INFINITY : plan.replicas * plan.actions.length;
}
