import path from "node:path";
import { orNull } from "@bft/basics/errors";
import { isPresent } from "@bft/basics/own-files";
import { distinct } from "@bft/core";
import { harmOf, riskOf } from "@bft/observe";
import { pathsIn, saveUnconfirmed, type UnconfirmedFile, writeWhole } from "../folder/files.ts";
import { ANY_FAULTS, lapsedMarks, marksInForce, whyKnown } from "../folder/known.ts";
import { ENDINGS, fileNameFor, readSaved } from "../folder/saved.ts";
import type { FindingDescription, ReplayResult, ReportedFinding } from "../report/report.ts";
import { firstOfEachKind, inListedOrder } from "../report/verdict.ts";
import { hasRoomFor } from "../runner/unconfirmed.ts";
import type { FindingGroup, FindingSink, SavingContext, SubjectReplay, TestFinding, TestSubject } from "./subject.ts";

/** All runs with one id, and their file. */
interface Group<F> extends FindingGroup<F> {
  finding: F;
  runs: number;
  isKnown: boolean;
  /** Of all its runs together. */
  leads: readonly string[];
  formerIds: readonly string[];
  /** Within the folder of findings. */
  readonly file: string;
  /** Whether its file was there before the test. Such a file is never changed. */
  readonly isReplayed: boolean;
  /** The text of its file, as it was last read or serialized. */
  text: string;
  unshrunk?: true;
  description?: FindingDescription | undefined;
}

/**
 * The findings of one test: those that a replay has shown again, and those that the search adds.
 *
 * A search finds the same bug hundreds of times, so the store keeps one group for each id, and one file for each group.
 * The first run of a group goes into `findings/<id>` at once, so that it outlasts a killed process. Simpler runs then
 * take its place, and `saveAll` writes the best one.
 *
 * The folder belongs to the user, and other shards can share it. So the store replaces a file only if that file still
 * has the text that the store has given it.
 */
export class FindingStore<F extends TestFinding> implements FindingSink<F> {
  readonly replays: ReplayResult[] = [];
  readonly unconfirmedRuns: UnconfirmedFile[] = [];
  readonly #groups = new Map<string, Group<F>>();
  readonly #subject: TestSubject<F>;
  readonly #saving: SavingContext;
  readonly #folder: string;
  readonly #known: ReadonlyMap<string, string>;
  #lapsed: readonly string[] = [];
  readonly #onChange: () => void;

  /** @param onChange is called before a file is written. So a shard that has left a finding has left a report, too */
  constructor(subject: TestSubject<F>, saving: SavingContext, known: ReadonlyMap<string, string>, onChange: () => void) {
    this.#subject = subject;
    this.#saving = saving;
    this.#folder = saving.folder;
    this.#known = known;
    this.#onChange = onChange;
  }

  /** Takes the result of a saved file, which has this `text`. Of several files with one id, the first counts. */
  addReplay(file: string, { finding, text, ...result }: SubjectReplay<F> & { readonly text: string }): void {
    this.replays.push({ file, ...result });
    this.#lapsed = lapsedMarks(this.#known, this.replays);
    for (const group of this.#groups.values()) this.#judge(group);
    if (finding === undefined) return;
    const present = this.#groups.get(finding.id);
    this.#learnFrom(finding, present ?? this.#newGroup(finding, { file, text, isReplayed: true }));
    if (present === undefined) this.#subject.saveLogs?.(finding, this.#folder);
    this.#onChange();
  }

  add(finding: F): void {
    const group = this.#groups.get(finding.id);
    if (group === undefined) return this.#addFirst(finding);
    group.runs += 1;
    this.#learnFrom(finding, group);
    const simpler = this.#subject.simpler(group.finding, finding);
    if (simpler !== group.finding) this.replace(simpler);
  }

  #addFirst(finding: F): void {
    // A file with this id can be there already, if its replay has not failed. The new run then gets `<id>-2`.
    // Under the name of a lapsed mark, the file would revive that mark in the next test.
    const format = finding.format ?? this.#subject.format;
    const ofMarks = this.#lapsed.map((mark) => mark.replace(ANY_FAULTS, "") + ENDINGS[format]);
    const isFree = (name: string) => !ofMarks.includes(name) && this.replays.every(({ file }) => file.toLowerCase() !== name);
    const file = fileNameFor(finding.id, format, isFree);
    const text = this.#subject.serialize(finding, this.#saving);
    const group = this.#newGroup(finding, { file, text, isReplayed: false });
    group.runs = 1;
    this.#learnFrom(finding, group);
    this.#onChange();
    // A later finding might explain this one, which then needs no file. If none does, `saveAll` writes it.
    if (finding.isPreliminary !== true) this.#write(group, text);
  }

  replace(finding: F): void {
    const group = this.#groups.get(finding.id);
    if (group === undefined || group.isReplayed) return;
    group.finding = finding;
    if (this.#subject.savesEachImprovement === true) this.#save(group);
  }

  markUnshrunk(id: string): void {
    const group = this.#groups.get(id);
    if (group !== undefined) group.unshrunk = true;
  }

  /** Writes the best run of each finding of the search. */
  saveAll(): void {
    for (const group of this.#listed) if (!group.isReplayed) this.#save(group);
  }

  #save(group: Group<F>): void {
    const earlier = group.text;
    group.text = this.#subject.serialize(group.finding, this.#saving);
    if (group.text !== earlier) this.#onChange();
    this.#write(group, earlier);
  }

  /** Leaves a file alone that the user has edited meanwhile, or in which another shard has saved this finding. */
  #write({ file, text, finding }: Group<F>, earlier: string): void {
    const target = path.join(pathsIn(this.#folder).findings, file);
    const present = orNull(() => readSaved(this.#folder, file));
    const isOurs = !isPresent(target) || present === earlier;
    if (!isOurs || present === text) return;
    this.#subject.saveLogs?.(finding, this.#folder);
    writeWhole(target, text);
  }

  #newGroup(finding: F, saved: Pick<Group<F>, "file" | "text" | "isReplayed">): Group<F> {
    const group = { ...saved, finding, runs: 0, isKnown: false, leads: [], formerIds: [] };
    this.#groups.set(finding.id, group);
    return group;
  }

  #learnFrom({ leads = [], formerIds = [] }: F, group: Group<F>): void {
    group.leads = distinct([...group.leads, ...leads]);
    group.formerIds = distinct([...group.formerIds, ...formerIds]);
    this.#judge(group);
  }

  #judge(group: Group<F>): void {
    const marks = marksInForce(this.#known, this.#lapsed);
    group.isKnown = whyKnown({ ...group.finding, formerIds: group.formerIds }, marks) !== null;
  }

  addUnconfirmed(run: UnconfirmedFile): boolean {
    if (!hasRoomFor(run, this.unconfirmedRuns)) return false;
    saveUnconfirmed(this.#folder, run);
    this.unconfirmedRuns.push(run);
    return true;
  }

  /**
   * Asks for the counterexample of each finding that known.txt doesn't mark, beginning with the first of each kind.
   * `left` counts that finding, too.
   */
  describeNew(
    describe: (finding: F, turn: Readonly<{ left: number; isFirstOfKind: boolean }>) => FindingDescription | null,
  ): void {
    const fresh = this.#listed.filter(({ isKnown }) => !isKnown).sort((a, b) => inListedOrder(a.finding, b.finding));
    const firsts = firstOfEachKind(fresh.map(({ finding }) => finding));
    const isFirst = ({ finding }: Group<F>) => firsts.includes(finding);
    for (const [index, group] of fresh.toSorted((a, b) => Number(isFirst(b)) - Number(isFirst(a))).entries())
      group.description = describe(group.finding, { left: fresh.length - index, isFirstOfKind: isFirst(group) }) ?? undefined;
  }

  has(id: string): boolean {
    return this.#groups.has(id);
  }

  hasViolationOf(checker: string): boolean {
    return [...this.#groups.values()].some(({ finding }) => finding.checker === checker);
  }

  countsText(): string {
    const listed = this.#listed;
    const known = listed.filter(({ isKnown }) => isKnown);
    return `${listed.length - known.length} new, ${known.length} known`;
  }

  /** Whether the test fails, whatever it finds later. */
  get hasNew(): boolean {
    return this.#listed.some(({ isKnown, finding }) => !isKnown && finding.isPreliminary !== true);
  }

  get searched(): readonly FindingGroup<F>[] {
    return this.#listed.filter(({ isReplayed }) => !isReplayed);
  }

  get reported(): readonly ReportedFinding[] {
    return this.#listed.map(reportedFinding);
  }

  /** All groups, apart from those that another one explains. */
  get #listed(): readonly Group<F>[] {
    const groups = [...this.#groups.values()];
    const causeOf = ({ finding: { checker, needs }, leads }: Group<F>) => ({ checker, needs, leads });
    const isExplained = (group: Group<F>) => groups.some((other) => explains(causeOf(other), causeOf(group)));
    return groups.filter((group) => group.isReplayed || !isExplained(group));
  }
}

function reportedFinding(group: Group<TestFinding>): ReportedFinding {
  const { finding, file, runs, leads, formerIds, isReplayed, text, unshrunk } = group;
  const { id, symptom, title, needs, what, checker, details } = finding;
  const identity = { id, harm: harmOf(checker), symptom, title, needs, what, checker };
  const description = group.description ?? { counterexample: details?.counterexample ?? [] };
  return {
    ...identity,
    file,
    runs,
    leads,
    formerIds,
    isReplayed,
    text,
    live: details?.live,
    ...description,
    ...(unshrunk && { unshrunk }),
  };
}

type Cause = Pick<ReportedFinding, "checker" | "leads" | "needs">;

/**
 * One of bft's own invariants is not listed if another finding shows the violation that follows from it. If it needs a
 * fault that this violation doesn't, it can be another mistake. A user's invariant is always listed.
 */
export function explains(violation: Cause, { checker, needs }: Cause): boolean {
  const isOnItsWay = riskOf(checker) !== null && violation.leads.includes(checker);
  return isOnItsWay && needs.every((fault) => violation.needs.includes(fault));
}
