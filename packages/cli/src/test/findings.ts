import path from "node:path";
import { setImmediate } from "node:timers/promises";
import { whyUnreadable } from "@bft/cluster/base/errors";
import { distinct, truthy } from "@bft/core";
import { isPresent, natural, orNull, readJson } from "@bft/modules";
import { harmOf, isLead, riskOf } from "@bft/observe";
import { DOES_NOT_REPEAT, hasRandomNetwork, keptTranscript, type Plan, simulate, symptomOf, writeTranscript } from "@bft/sim";
import { isAboutToStop } from "@bft/testing/base/signals";
import { pathsIn, saveUnconfirmed, type UnconfirmedFile, writeWhole } from "@bft/testing/folder/files";
import { whyKnown } from "@bft/testing/folder/known";
import { nameInTranscript, placesShortener } from "@bft/testing/folder/places";
import { fileNameFor, formerIdsOf, parseSaved, readSaved, SYMPTOM_MARK, savedFilesIn } from "@bft/testing/folder/saved";
import type { Entry, Replay } from "@bft/testing/report/stored";
import { type SearchBudget, stopwatch } from "@bft/testing/runner/clock";
import { UNCONFIRMED_MAX, type UnconfirmedRun } from "@bft/testing/runner/loop";
import { identified, type SimulatedFinding } from "@bft/testing/simulated/finding";
import { outcomeOf, replayed } from "@bft/testing/simulated/replay";
import type { StaleFinding } from "@bft/testing/simulated/searches";
import { unconfirmedFile } from "@bft/testing/simulated/transcripts";
import { allowService, latestCrashIn, programNamed, renewPrograms } from "@bft/testing/user-code/custom-code";
import * as v from "valibot";
import { violationLines } from "../explore/finding-lines.js";
import { shrunk } from "../sim/shrinking.js";

const SHRINK_RUNS = 500;
/** A comment in a transcript. */
const ROUTE_MARK = "# route of the search: ";
const MOVES_MAX = 1_000;
const MOVE = v.object({
  seed: natural,
  swarm: natural,
  rates: natural,
  seeksLivelock: v.boolean(),
  from: natural,
});
const ROUTE = v.object({ variant: v.string(), moves: v.pipe(v.array(MOVE), v.maxLength(MOVES_MAX)) });

/** All findings with one signature. */
interface Group extends Pick<Entry, "checker" | "file" | "runs"> {
  leads: readonly string[];
  formerIds: readonly string[];
  sighting: SimulatedFinding;
  /** Its transcript, as it was last read or written. Null until then. */
  text: string | null;
  /** Whether its file was there before. Such a file is never changed. */
  readonly isKept: boolean;
}

/** The findings of one protocol: those that are kept in its folder, and those that the search adds. */
export class Findings {
  readonly replays: Replay[] = [];
  readonly stale: StaleFinding[] = [];
  readonly unconfirmed: UnconfirmedFile[] = [];
  /** The kept files that are about another test. */
  readonly skipped: string[] = [];
  /** How often a program has crashed, but not again in the same run. */
  unrepeatedCrashes = 0;
  readonly #shortened: (text: string) => string;
  readonly #folder: string;
  readonly #protocol: string;
  readonly #without: readonly string[];
  readonly #belongs: (plan: Plan) => boolean;
  readonly #groups = new Map<string, Group>();

  /** @param without the checkers that the user leaves out. @param belongs whether to replay a kept plan */
  constructor(folder: string, protocol: string, without: readonly string[], belongs = (_: Plan) => true) {
    this.#belongs = belongs;
    this.#folder = folder;
    this.#shortened = placesShortener(protocol);
    this.#protocol = protocol;
    this.#without = without;
  }

  count(known: ReadonlyMap<string, string>): Readonly<Record<"new" | "known", number>> {
    const all = this.#listed;
    const { length } = all.filter((group) => isKnown(group, known));
    return { new: all.length - length, known: length };
  }

  get #listed(): readonly Group[] {
    const groups = [...this.#groups.values()];
    const kindOf = ({ checker, leads, sighting }: Group) => ({ checker, leads, needs: sighting.needs });
    return groups.filter((group) => group.isKept || !groups.some((other) => explains(kindOf(other), kindOf(group))));
  }

  async replayKept(stopped: () => boolean, onFile: (file: string) => void): Promise<void> {
    for (const file of savedFilesIn(this.#folder).transcripts) {
      if (stopped()) return;
      onFile(file);
      const unreadable = (error: unknown): Replay => ({ file, outcome: "unreadable", reason: whyUnreadable(error) });
      const replay = await this.#replay(file, stopped).catch(unreadable);
      if (replay !== null) this.replays.push(replay);
      // Node cleans up the programs that have ended only between two tasks.
      await setImmediate();
    }
  }

  /** Null if the file is skipped, or if a signal has spoiled the run. */
  async #replay(file: string, stopped: () => boolean): Promise<Replay | null> {
    const text = readSaved(this.#folder, file);
    const parsed = parseSaved(text, this.#protocol, this.#without);
    const { plan } = parsed.transcript;
    if (!this.#belongs(plan)) {
      this.skipped.push(file);
      return null;
    }
    await allowService(plan.service);
    const replay = replayed("its run", parsed.transcript, parsed.scriptLines);
    const { report, stale } = replay;
    if (report.violation !== null) {
      const sighting = await this.confirmed(identified({ plan: report.plan, violation: report.violation }), stopped);
      if (sighting === null) return null;
      const group = this.#groupOf(sighting, file);
      group.text ??= text;
      group.formerIds = distinct([...group.formerIds, ...formerIdsOf(sighting, file, text)]);
    }
    if (stale !== null) this.stale.push({ plan, route: routeIn(text) });
    return { file, outcome: outcomeOf(replay), reason: stale && `from line ${stale.line} on: ${stale.reason}` };
  }

  /** Null if a program has failed only because somebody has ended its processes. */
  async confirmed(first: SimulatedFinding, stopped: () => boolean): Promise<SimulatedFinding | null> {
    if (programNamed(this.#protocol) === null || this.#groups.has(first.id)) return first;
    if (await isAboutToStop(stopped)) {
      renewPrograms();
      const again = identified(first);
      return again.symptom === DOES_NOT_REPEAT ? null : again;
    }
    if (first.symptom !== DOES_NOT_REPEAT || harmOf(first.violation.checker) !== "crash") return first;
    this.unrepeatedCrashes += 1;
    this.addUnconfirmed({ plan: first.plan, suspicion: this.#shortened(first.violation.what).replace(/\s+/g, " ") });
    return null;
  }

  addUnconfirmed({ plan, suspicion }: UnconfirmedRun): void {
    if (this.unconfirmed.length >= UNCONFIRMED_MAX) return;
    const saved = unconfirmedFile({ plan: this.#portable(plan), suspicion });
    saveUnconfirmed(this.#folder, saved);
    this.unconfirmed.push(saved);
  }

  /**
   * Saves a finding at once, so that it outlasts a killed process. One of our inner rules might need no entry.
   * `onFirst` is called for each further id, before the file appears.
   */
  add(sighting: SimulatedFinding, onFirst = () => {}): void {
    const group = this.#groupOf(sighting, null);
    group.runs += 1;
    if (group.isKept) return;
    if (sizeOf(sighting.plan) < sizeOf(group.sighting.plan)) group.sighting = sighting;
    if (group.runs > 1) return;
    group.text = this.#transcriptOf(sighting);
    onFirst();
    if (riskOf(group.checker) === null) this.#save(group, group.text);
  }

  #groupOf(sighting: SimulatedFinding, keptFile: string | null): Group {
    const { id, violation, plan } = sighting;
    const file = keptFile ?? fileNameFor(id, (name) => this.replays.every((replay) => replay.file.toLowerCase() !== name));
    const group = this.#groups.get(id) ?? {
      sighting,
      checker: violation.checker,
      file,
      isKept: keptFile !== null,
      runs: 0,
      leads: [],
      formerIds: [],
      text: null,
    };
    if (!isLead(group.checker)) group.leads = distinct([...group.leads, ...(plan.without ?? []).filter(isLead)]);
    this.#groups.set(id, group);
    return group;
  }

  /** Shrinks the findings of the search. They share the time. */
  async shrink({ unit, ms }: SearchBudget, stopped: () => boolean, onId = (_: string) => {}): Promise<void> {
    const groups = this.#listed.filter(({ isKept }) => !isKept);
    for (const group of groups) {
      const { id, plan, violation, symptom, route } = group.sighting;
      if (stopped()) return;
      onId(id);
      const usedMs = stopwatch(unit);
      const signals = { stopped: () => stopped() || usedMs() > ms / groups.length };
      const { delivered } = simulate(plan).stats;
      const small = await shrunk(plan, violation, SHRINK_RUNS, signals, (candidate) => {
        const other = orNull(() => symptomOf(candidate, latestCrashIn, delivered));
        return other?.symptom === symptom ? other.violation : null;
      });
      const last = small.plan === plan ? null : simulate(small.plan).violation;
      const sighting = last && identified({ plan: small.plan, violation: last, route });
      if (sighting?.id === id) group.sighting = sighting;
    }
  }

  /** The findings so far, without their stories. */
  get entries(): readonly Entry[] {
    return this.#listed.map((group) => this.#entryOf(group));
  }

  /** Saves the findings of the search, and tells the story of each one that is not known, if there is time. */
  finish(known: ReadonlyMap<string, string>, hasTime = true, onId = (_: string) => {}): readonly Entry[] {
    renewPrograms();
    return this.#listed.map((group) => {
      onId(group.sighting.id);
      if (!group.isKept) this.#save(group, this.#transcriptOf(group.sighting));
      const lines = isKnown(group, known) || !hasTime ? [] : violationLines(group.sighting);
      const story = lines.map((line) => line.map((part) => ({ ...part, text: this.#shortened(part.text) })));
      return { ...this.#entryOf(group), story };
    });
  }

  #entryOf({ sighting: { id, symptom, title = symptom, needs, violation }, isKept, text, ...counts }: Group): Entry {
    const texts = isKept ? { transcript: null, keptText: text ?? undefined } : { transcript: text };
    return {
      id,
      harm: harmOf(counts.checker),
      symptom,
      title,
      needs,
      what: this.#shortened(violation.what),
      ...counts,
      ...texts,
      story: [],
    };
  }

  #portable(plan: Plan): Plan {
    return { ...plan, protocol: nameInTranscript(this.#protocol, this.#folder) };
  }

  /** Without its trace, because the file is for version control. */
  #transcriptOf({ plan, violation, symptom, route }: SimulatedFinding): string {
    const kept = keptTranscript(this.#shortened(violation.what), plan, violation);
    return truthy([
      writeTranscript({ ...kept, plan: this.#portable(kept.plan), trace: null }),
      harmOf(violation.checker) === "crash" && `${SYMPTOM_MARK}${symptom}\n`,
      route !== undefined && `${ROUTE_MARK}${JSON.stringify(route)}\n`,
    ]).join("");
  }

  /** Leaves a file alone that the user has edited meanwhile, or in which another shard has saved this finding. */
  #save(group: Group, text: string): void {
    const present = orNull(() => readSaved(this.#folder, group.file));
    const file = path.join(pathsIn(this.#folder).findings, group.file);
    if (!isPresent(file) || present === group.text) writeWhole(file, text);
    group.text = text;
  }
}

function isKnown({ sighting, checker, formerIds }: Group, known: ReadonlyMap<string, string>): boolean {
  return whyKnown({ ...sighting, checker, formerIds }, known) !== null;
}

type Kind = Pick<Entry, "checker" | "leads" | "needs">;

/**
 * One of our inner rules needs no entry if another entry shows the harm that follows. If it needs a fault that this
 * harm doesn't, it can be another mistake. A user's invariant always has an entry.
 */
export function explains(harm: Kind, { checker, needs }: Kind): boolean {
  return riskOf(checker) !== null && harm.leads.includes(checker) && needs.every((fault) => harm.needs.includes(fault));
}

/** A script with random faults is short, but explains little. */
function sizeOf(plan: Plan): number {
  return hasRandomNetwork(plan) ? Number.POSITIVE_INFINITY : plan.replicas * plan.actions.length;
}

function routeIn(transcript: string): StaleFinding["route"] {
  const line = transcript.split("\n").find((each) => each.startsWith(ROUTE_MARK)) ?? "";
  return readJson(ROUTE, line.slice(ROUTE_MARK.length)) ?? undefined;
}
