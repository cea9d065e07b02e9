import { type ComponentChild, render } from "preact";
import type { Playback } from "./playback.js";

/** People who prefer reduced motion see each moment for this long. */
const STILL_MS = 1_200;

interface Page {
  readonly playback: Playback | null;
  /** Runs while nothing is moving. Returns true if there is more to do. */
  work?(): boolean;
  /** Returns false if the key is not one of this page's own. */
  press?(key: string): boolean;
}

/** The width at which the story fits next to the picture. */
const WIDE = 1_000;

export const screen = {
  isProjected: false,
  project(): void {
    screen.isProjected = !screen.isProjected;
  },
  /** True if there is room for only one sentence, the picture and the next step. */
  get isCompact(): boolean {
    return screen.isProjected || innerWidth < WIDE;
  },
};

let page: Page;
let view: () => ComponentChild;
let isScheduled = false;
let last = 0;
let stillSince = 0;

export function show(shown: Page, itsView: () => ComponentChild): void {
  [page, view] = [shown, itsView];
  addEventListener("keydown", onKeyDown);
  // A click can change anything on the page.
  addEventListener("click", draw);
  addEventListener("resize", draw);
  draw();
}

export function isStill(): boolean {
  return matchMedia("(prefers-reduced-motion: reduce)").matches;
}

export function draw(): void {
  if (!isScheduled) requestAnimationFrame(drawNow);
  isScheduled = true;
}

function drawNow(now: number): void {
  isScheduled = false;
  const { playback } = page;
  const hasMoved = isStill() ? jump(playback, now) : playback?.tick(last === 0 ? 16 : now - last) === true;
  last = hasMoved ? now : 0;
  const isWorking = !hasMoved && page.work?.() === true;
  render(view(), document.getElementById("app") as HTMLElement);
  if (hasMoved || isWorking) draw();
}

function jump(playback: Playback | null, now: number): boolean {
  if (playback === null || !playback.isPlaying || playback.isAtRest) return false;
  if (now - stillSince < STILL_MS / playback.speed) return true;
  stillSince = now;
  playback.step(1);
  playback.isPlaying = true;
  return true;
}

function onKeyDown(event: KeyboardEvent): void {
  const { key, ctrlKey, metaKey, altKey } = event;
  const target = event.target as Element;
  const isWriting = target.closest("input") !== null && !key.startsWith("Page");
  const isForAnother = ctrlKey || metaKey || altKey || isWriting || target.closest("dialog") !== null;
  const isPress = key === " " && target.closest("button, [role=button], summary") !== null;
  if (isForAnother || isPress || !(page.press?.(key) === true || control(key))) return;
  event.preventDefault();
  draw();
}

function control(key: string): boolean {
  if (key === "p") {
    screen.project();
    return true;
  }
  const { playback } = page;
  if (playback === null) return false;
  const act = new Map([
    [" ", () => playback.toggle()],
    ["ArrowRight", () => playback.step(1)],
    ["ArrowLeft", () => playback.step(-1)],
    // Presenters' remote controls send these keys.
    ["PageDown", () => playback.step(1)],
    ["PageUp", () => playback.step(-1)],
    ["Home", () => playback.seek(playback.start)],
    ["End", () => playback.finish()],
    ["+", () => playback.changeSpeed(1)],
    ["-", () => playback.changeSpeed(-1)],
  ]).get(key);
  act?.();
  return act !== undefined;
}
