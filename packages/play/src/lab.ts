import { range, SERVICES } from "@bft/core";
import { ALL_PROTOCOL_NAMES, DEFAULT_PROTOCOL, protocolNamed } from "@bft/core/protocols";
import { type BehaviourInfo, behaviourOf, behavioursOf, lieOf, readLiesWith } from "@bft/lies";
import type { Order } from "@bft/sim/interactive";
import { replaceAddress } from "./address-bar.js";
import { addCustomProtocols, customModules } from "./custom-modules.js";
import { dataIn, runScript } from "./embedded.js";
import { Lesson } from "./lesson.js";
import { PageState } from "./page-state.js";
import { CLIENTS, linkText, readLink, type Setup } from "./run/orders.js";
import { screen } from "./screen.js";
import { CHAPTERS, type Chapter, type Guess, type Step } from "./text/chapters.js";
import { bookingFor, passengersOf } from "./text/names.js";

const customCode = dataIn<string>("code");
if (customCode !== null) runScript(customCode);
const { lies = {}, first } = customModules();
const customProtocols = addCustomProtocols();
readLiesWith((path) => lieOf(lies[path]?.(), path));

/** The picture has no place for a DAG. */
export const ALL_PROTOCOLS: readonly string[] = [
  ...ALL_PROTOCOL_NAMES.filter((name) => !protocolNamed(name).hasLinks),
  ...customProtocols,
];
const CUSTOM_LIES: readonly BehaviourInfo[] = Object.keys(lies).map((path) => behaviourOf(DEFAULT_PROTOCOL, path));

const OPERATIONS = (SERVICES.get("kv")?.usage.split(" | ") ?? []).map((usage) => usage.split(" ")[0]);

const PEOPLE = ["Alice", "Bob", "Carol", "Dan", "Erin", "Frank", "Grace"] as const;

export interface Move {
  readonly text: string;
  readonly go: () => void;
}

/** The page with a simulated cluster. */
export class Lab extends PageState {
  readonly lesson = new Lesson(
    { protocol: first ?? DEFAULT_PROTOCOL, faults: 1, seed: 1 },
    first === undefined ? (CHAPTERS[0] ?? null) : null,
  );
  readonly player = this.lesson.player;
  readonly playback = this.player;
  draft: string = PEOPLE[0];

  get lies(): readonly BehaviourInfo[] {
    return [...CUSTOM_LIES, ...behavioursOf(this.player.setup.protocol)];
  }

  get isCut(): boolean {
    return this.player.run.groupsAt(this.player.t).length > 1;
  }

  get isFree(): boolean {
    return this.lesson.chapter === null || !this.lesson.progress.isOnPath;
  }

  get wanted(): number | undefined {
    const next = this.lesson.next?.orders[0];
    return next !== undefined && "replicas" in next ? next.replicas[0] : undefined;
  }

  /** A chapter shows how its run turns out with other protocols only after its last step. */
  get showsEndings(): boolean {
    const { chapter, why, next } = this.lesson;
    return this.player.isAtRest && (chapter === null || (why !== null && next === null));
  }

  work(): boolean {
    return this.showsEndings && this.player.compare(ALL_PROTOCOLS, 4);
  }

  order(order: Order): void {
    this.player.act([order]);
    this.#refresh();
  }

  #take(step: Step, guess?: Guess): void {
    this.lesson.take(step, guess);
    this.#refresh();
  }

  /** Takes the chapter's next step, without a guess. */
  begin(): void {
    if (this.lesson.next !== null) this.#take(this.lesson.next);
  }

  /** The buttons that continue the story. */
  get moves(): readonly Move[] {
    const { lesson, player } = this;
    const { chapter, next } = lesson;
    if (!player.isAtRest) return [{ text: "Skip to the end", go: () => player.finish() }];
    if (chapter === null) return [];
    if (!lesson.progress.isOnPath) return [{ text: "Back to the chapter", go: () => this.openChapter(chapter) }];
    if (screen.isCompact && lesson.page < lesson.pages.length - 1) return [{ text: "Next", go: () => lesson.turnPage(1) }];
    if (next === null) {
      const following = CHAPTERS[CHAPTERS.indexOf(chapter) + 1] ?? null;
      const text = following === null ? "Now play freely" : `Next: ${following.title}`;
      return [{ text, go: () => this.openChapter(following) }];
    }
    const guesses = next.guesses?.map((guess): Move => ({ text: guess.text, go: () => this.#take(next, guess) }));
    return guesses ?? [{ text: next.label, go: () => this.#take(next) }];
  }

  openChapter(chapter: Chapter | null): void {
    this.lesson.open(chapter);
    this.#refresh();
  }

  retell(change: Partial<Setup>): void {
    this.player.restart(change, this.player.orders);
    this.lesson.chapter = null;
    this.#refresh();
  }

  follow(text: string): void {
    if (text === "") return;
    const chapter = CHAPTERS[Number(/^chapter=(\d)$/.exec(text)?.[1]) - 1];
    if (chapter !== undefined) return this.openChapter(chapter);
    const link = readLink(text, ALL_PROTOCOLS);
    if (link === null) return this.set({ notice: "This link is damaged." });
    this.player.open(link);
    this.lesson.chapter = null;
    this.#refresh();
  }

  /**
   * A presenter's remote control has only Page Down and Page Up. At a question, Page Down continues without a guess.
   */
  override press(key: string): boolean {
    const { lesson, moves } = this;
    if (key === " " && this.player.isEmpty) {
      this.begin();
      return true;
    }
    if (lesson.chapter === null || !/^Page(Down|Up)$/.test(key)) return super.press(key);
    if (key === "PageUp") {
      if (screen.isCompact && lesson.page > 0) lesson.turnPage(-1);
      else lesson.back();
      this.#refresh();
    } else if (moves.length > 1 && lesson.next !== null) this.#take(lesson.next);
    else moves[0]?.go();
    return true;
  }

  /** Spaces separate the arguments of an operation, so the parts of a name are joined with no-break spaces. */
  override bookingIn(draft: string): string | null {
    const words = draft.trim().split(/\s+/);
    return words.length > 1 && OPERATIONS.includes(words[0]) ? null : bookingFor(words.join("\u00a0"));
  }

  override submit(): void {
    const { run, t } = this.player;
    const busy = run.requests.filter(({ at, answer }) => at <= t && answer === null).map(({ client }) => client);
    const idle = range(CLIENTS).find((id) => !busy.includes(id));
    super.submit(idle);
  }

  #refresh(): void {
    const { setup, orders, end, run } = this.player;
    const { chapter } = this.lesson;
    // Update the address, so that a reload shows the same chapter, or the end of the reader's own run.
    const address = chapter === null ? linkText({ setup, orders, t: end }) : `chapter=${CHAPTERS.indexOf(chapter) + 1}`;
    replaceAddress(`#${address}`);
    const draft = PEOPLE.find((name) => !passengersOf(run.requests).includes(name)) ?? PEOPLE[0];
    this.set({ chosen: null, isCutting: false, notice: "", draft });
  }
}
