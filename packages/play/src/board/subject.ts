import type { Counterexample } from "@bft/counterexamples";
import { fieldIn, OWN_BOARD } from "./address.ts";
import { BOARD_LEVELS, type BoardLevel, guideOf, openingOf, wholeOf } from "./levels.ts";
import type { OwnBoard, Retrial } from "./own.ts";
import type { Setup } from "./questions.ts";

/** That is time for three views if the timeouts double. */
const FAULTS_MS = 30_000;

/** What a board is about. */
export interface Subject {
  /** Its name in the address. */
  readonly name: string;
  readonly heading: string;
  readonly setup: Setup;
  readonly level: BoardLevel | null;
  /** The paragraphs about a published flaw. */
  readonly lesson?: readonly string[];
  /** The template, if the player has no file with the protocol. */
  readonly like?: string | undefined;
  /** The same board with the rule. */
  readonly whole?: Setup;
  /** The story of the untouched transcript. Unlike those that the page tells, it quotes the protocol's code. */
  readonly story?: Counterexample | null;
  readonly retrial?: Retrial | undefined;
  /** Only if the player chooses the liar: that replica, or null for none. */
  readonly liar?: number | null;
}

/** A page with a board of its own has no other. An unknown name leads to the first level. */
export function subjectAt(address: string): Subject {
  const own = document.getElementById("board")?.textContent;
  if (own != null) return ownSubject(JSON.parse(own) as OwnBoard, address);
  const name = fieldIn(address, "board");
  const level = BOARD_LEVELS.find((each) => each.name === name) ?? (BOARD_LEVELS[0] as BoardLevel);
  const setup = { ...openingOf(level, `./${level.name}.ts`), guide: guideOf(level, false) };
  const whole = { ...openingOf(level, `./${wholeOf(level)}.ts`), guide: guideOf(level, true) };
  return { name: level.name, heading: level.question, setup, whole, level };
}

function ownSubject(own: OwnBoard, address: string): Subject {
  const common = { name: OWN_BOARD, heading: own.name, level: null, lesson: own.lesson ?? [] };
  if ("text" in own) {
    const { text, story, retrial } = own;
    const judgement = story === null ? undefined : { violation: story.violation, seq: story.seq };
    return { ...common, setup: { text, judgement }, story, retrial };
  }
  const liars = (fieldIn(address, "liar")?.match(/^\d{1,2}$/) ?? []).map(Number);
  const setup = { protocol: own.protocol, liars, ms: FAULTS_MS, mustFinish: true };
  return { ...common, setup, like: own.like, liar: liars[0] ?? null };
}
