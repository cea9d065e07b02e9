import path from "node:path";
import { counted } from "@bft/cluster/base/text";
import { sizeOf, smallerPlans } from "@bft/cluster/loop/shrink";
import type { Plan } from "@bft/cluster/loop/steps";
import { getOrCreate, truthy } from "@bft/core";
import { isPresent, orNull } from "@bft/modules";
import { oneLine } from "@bft/nodes";
import { harmOf } from "@bft/observe";
import { pathsIn, writeWhole } from "@bft/testing/folder/files";
import { fileNameFor, readSaved, SYMPTOM_MARK } from "@bft/testing/folder/saved";
import { type FormerCrash, isSameCrash } from "@bft/testing/live/former-ids";
import { saveLogs } from "@bft/testing/live/logs";
import type { FailedRun, LiveRun } from "@bft/testing/live/one-run";
import { scenarioText, stepLine } from "@bft/testing/live/scenario-file";
import type { ClusterSetup } from "@bft/testing/live/system";
import type { Entry } from "@bft/testing/report/stored";
import { span } from "../terminal/line.js";

const REPETITIONS = 3;
/** The rest of a finding's time is for its repetitions. */
const SHRINKING_SHARE = 0.7;
const STEPS_SHOWN = 24;

/** Plays a plan on a new cluster. Null if `limit` has ended it. */
export type Attempt = (plan: Plan, doing: string, limit: AbortSignal | null) => Promise<LiveRun | null>;

/** All runs with one id. */
interface Finding {
  /** The one with the fewest faults. */
  run: FailedRun;
  readonly file: string;
  text: string;
  /** Whether its file was there before. Such a file is never changed. */
  readonly isKept: boolean;
  /** How often the search has found it. */
  runs: number;
  readonly firstSize: number;
  /** Whether shrinking has ended before each smaller plan was tried. */
  mightBeSmaller?: boolean;
  /** How often its scenario was played again, and how often that has shown it. */
  repeated: number;
  shownAgain: number;
}

/** The findings of a test on real processes. Each is saved at once, so that it outlasts a killed process. */
export class LiveFindings {
  readonly formerCrashes: FormerCrash[] = [];
  /** By id. */
  readonly #formerIds = new Map<string, Set<string>>();
  readonly #all = new Map<string, Finding>();
  readonly #folder: string;
  readonly #subject: ClusterSetup;
  readonly #onChange: () => void;

  constructor(folder: string, subject: ClusterSetup, onChange: () => void) {
    this.#folder = folder;
    this.#subject = subject;
    this.#onChange = onChange;
  }

  get entries(): readonly Entry[] {
    return [...this.#all].map(([id, finding]) => ({ ...entryOf(finding), formerIds: [...(this.#formerIds.get(id) ?? [])] }));
  }

  addKept(run: FailedRun, file: string, text: string, repeated: number): void {
    this.#recognize(run, file);
    if (this.#all.has(run.id)) return;
    this.#all.set(run.id, { run, file, text, isKept: true, runs: 0, firstSize: 0, repeated, shownAgain: 1 });
    saveLogs(this.#folder, run.id, run.logs, run.data);
    this.#onChange();
  }

  add(run: FailedRun): void {
    this.#recognize(run, null);
    const finding = this.#all.get(run.id) ?? this.#first(run);
    finding.runs += 1;
    const isSmaller = finding.repeated === 0 && sizeOf(run.plan) < sizeOf(finding.run.plan);
    if (!finding.isKept && (finding.runs === 1 || isSmaller)) this.#save(finding, run);
  }

  #recognize(run: FailedRun, replayed: string | null): void {
    for (const former of this.formerCrashes)
      if (isSameCrash(former, run, replayed)) getOrCreate(this.#formerIds, run.id, () => new Set()).add(former.id);
  }

  #first(run: FailedRun): Finding {
    const file = fileNameFor(run.id, (name) => !isPresent(this.#pathOf(name)), ".yaml");
    const finding = { run, file, text: "", isKept: false, runs: 0, firstSize: sizeOf(run.plan), repeated: 0, shownAgain: 0 };
    this.#all.set(run.id, finding);
    return finding;
  }

  /** Drops faults as long as the finding still shows, and then repeats it at least once. */
  async examine(id: string, ms: number, play: Attempt): Promise<void> {
    const finding = this.#all.get(id);
    if (finding === undefined) return;
    const beganMs = performance.now();
    const hasTime = (share: number) => performance.now() - beganMs < share * ms;
    const limit = AbortSignal.timeout(Math.max(0, Math.ceil(ms)));
    const tried = new Set<string>();
    for (;;) {
      const smaller = [...smallerPlans(finding.run.plan, finding.run.replicas)].find((plan) => !tried.has(JSON.stringify(plan)));
      finding.mightBeSmaller = smaller !== undefined;
      if (smaller === undefined || !hasTime(SHRINKING_SHARE)) break;
      const run = await play(smaller, `shrinking ${id}`, limit);
      if (run !== null) tried.add(JSON.stringify(smaller));
      if (this.#shows(run, id)) this.#save(finding, run);
    }
    do {
      const run = await play(finding.run.plan, `repeating ${id}`, finding.repeated === 0 ? null : limit);
      if (run === null) return;
      if (this.#shows(run, id)) finding.shownAgain += 1;
      finding.repeated += 1;
    } while (finding.repeated < REPETITIONS && hasTime(1));
  }

  /** If the run shows another finding, that one is kept too. */
  #shows(run: LiveRun | null, id: string): run is FailedRun {
    if (run?.kind !== "violated") return false;
    if (run.id !== id) this.add(run);
    return run.id === id;
  }

  #pathOf(file: string): string {
    return path.join(pathsIn(this.#folder).findings, file);
  }

  /** Leaves a file alone that the user has edited meanwhile, or in which another shard has saved this finding. */
  #save(finding: Finding, run: FailedRun): void {
    const present = orNull(() => readSaved(this.#folder, finding.file));
    const isOurs = !isPresent(this.#pathOf(finding.file)) || present === finding.text;
    const about = truthy([run.what, run.parting && `The replicas part ${run.parting.text}`]).join(". ");
    finding.run = run;
    // The reader of scenarios counts open brackets, even in comments.
    const mark = run.checker === "broke" ? `${SYMPTOM_MARK}${oneLine(run.symptom).replace(/[[{]/g, "(")}\n` : "";
    finding.text = mark + scenarioText(this.#subject, run.id, about, run.steps);
    this.#onChange();
    if (!isOurs) return;
    saveLogs(this.#folder, run.id, run.logs, run.data);
    writeWhole(this.#pathOf(finding.file), finding.text);
  }
}

function entryOf(finding: Finding): Entry {
  const { run, file, text, isKept, runs, repeated, shownAgain } = finding;
  const { id, checker, symptom, title, what, parting } = run;
  const texts = isKept ? { transcript: null, keptText: text } : { transcript: text };
  const live = { height: parting?.height ?? null, repeated, shownAgain };
  const identity = { id, checker, harm: harmOf(checker), symptom, title, needs: [], leads: [] };
  return { ...identity, what, runs, file, ...texts, live, story: storyOf(finding) };
}

function shrinkingOf({ run, firstSize, mightBeSmaller }: Finding): string | null {
  const size = sizeOf(run.plan);
  const done = size < firstSize ? `from ${counted(firstSize, "fault")} to ${size}` : null;
  return mightBeSmaller && size > 1 ? `${done ?? "not at all"}; shrinking did not finish, so fewer faults might be enough` : done;
}

function storyOf(finding: Finding): Entry["story"] {
  const { run, isKept, repeated, shownAgain } = finding;
  const { what, parting, steps } = run;
  const shrinking = !isKept && shrinkingOf(finding);
  const hidden = steps.length - STEPS_SHOWN;
  const rare = shownAgain === 0 ? "; timing varies, so read its logs" : "";
  const again = repeated === 0 ? "not yet" : `it showed again in ${shownAgain} of ${counted(repeated, "run")}${rare}`;
  const rows = truthy([
    hidden > 0 && `    (${counted(hidden, "earlier step")})`,
    ...steps.slice(-STEPS_SHOWN).map((step) => `    ${stepLine(step)}`),
    parting && `  they part  ${parting.text}`,
    shrinking && `  shrunk     ${shrinking}`,
    `  repeated   ${again}`,
  ]);
  return [[span(what, "bad")], ...rows.map((row) => [span(row)])];
}
