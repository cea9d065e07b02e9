import { readFileSync } from "node:fs";
import type { Random } from "@bft/basics/random";
import { addProtocol } from "@bft/core/protocols";
import { Board, type BoardMove, type BoardPosition, openingText } from "@bft/counterexamples/board";
import { type BoardLevel, guideOf, openingOf } from "@bft/play";
import { bundled } from "../../src/command-line/bundled.ts";

/** Loads a protocol of `bft new protocol --like`, or its repair, and returns the name under which transcripts find it. */
export async function addTemplate(name: string): Promise<string> {
  const published = name.replace(/-repaired$/, "");
  const code = readFileSync(bundled(`protocols/${published}.js`), "base64");
  const module = await import(`data:text/javascript;base64,${code}`);
  const file = `./level-${name}.ts`;
  addProtocol(file, published === name ? module.default : module.protocol(true));
  return file;
}

/** The board of a level, with the protocol that the page has under this name. */
export async function boardOf(level: BoardLevel, name: string = level.name): Promise<Board> {
  return new Board(openingText(openingOf(level, await addTemplate(name))), undefined, guideOf(level, name !== level.name));
}

/** One of the moves that the page offers. */
export function randomMove(position: BoardPosition, random: Random): BoardMove | null {
  const { views, liars } = position.picture;
  const { view, rows } = random.pick(views);
  const { chips, tick, moment } = random.pick(random.pick(rows).cells);
  const { lies, timers, canAct } = position.inspect(moment.replica, tick, view);
  if (!canAct) return null;
  if (lies.length > 0 && random.chance(0.6)) {
    const { message, questions } = random.pick(lies);
    if (questions.some(({ choices }) => choices.length === 0)) return null;
    const wording = `${message} {${questions.map(({ choices }) => random.pick(choices).words).join(", ")}}`;
    return { kind: "lie", view, from: random.pick(liars), to: moment.replica, wording };
  }
  const clicks = chips.flatMap(({ click }) => (click !== null && "add" in click ? click.add : []));
  if (clicks.length > 0 && random.chance(0.7)) return random.pick(clicks);
  return timers.length > 0 && random.chance(0.6)
    ? { kind: "fire", timer: random.pick(timers), ...moment }
    : { kind: "restart", ...moment };
}
