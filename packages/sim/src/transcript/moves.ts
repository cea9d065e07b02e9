import { idList } from "@bft/core";
import { type Move, type Occasion, RISING, RISING_TEXT, type Rising, risingText } from "../plan/moves.ts";
import { KIND } from "../plan/wording.ts";
import { readIds, readNumber, refuse, Unreadable } from "./text.ts";
import { readWording, WORDING, writeWording } from "./wording.ts";

// The lines after the end of faults (plan/moves.ts). They stand in the blocks "once:" and "repeat …:".

const ONCE = "once:";
const REPEAT = "repeat for k = 0, 1, 2, ...:";

const IDS = /\d[\d, ]*?/.source;
/** People can use their protocol's word for a view. */
const VIEW = /[a-z]+ (?<view>\d{1,15}(?:\+\d{0,9}k)?)/.source;
const REPLICA = /(?<replica>\d{1,9})/.source;

const OCCASIONS: Readonly<Record<Occasion["kind"], string>> = {
  enters: `when ${REPLICA} enters ${VIEW}`,
  sends: `when ${REPLICA} sends (?<name>${KIND.source}) in ${VIEW}`,
  "before-timer": `just before ${REPLICA}['’]s timer (?<name>.{1,100}?) fires in ${VIEW}`,
  "after-timer": `just after ${REPLICA}['’]s timer (?<name>.{1,100}?) fires in ${VIEW}`,
};
const LIE = `, liars? (?<liars>${IDS}) tells? (?<receivers>${IDS}): (?<wording>${WORDING.source})`;
const LIES = Object.entries(OCCASIONS).map(([kind, start]) => ({ kind, pattern: new RegExp(`^${start}${LIE}$`, "s") }));
const DELAY = new RegExp(
  `^every (?<message>${KIND.source}) of ${VIEW} from (?<from>${IDS}) to (?<to>${IDS}) takes (?<ms>\\S+?) ?ms$`,
);

const EXAMPLES = [
  "when 0 enters view 1+4k, liar 3 tells 0, 1: vote {view: 1+4k}",
  "when 0 sends vote in view 2, liar …",
  "just before 0's timer view fires in view 2, liar …",
  "just after 0's timer …",
  "every vote of view 1+4k from 0 to 1, 2 takes 50 ms",
];

export function writeMoves(moves: readonly Move[]): readonly string[] {
  return [false, true].flatMap((repeats) => {
    const lines = moves.filter((move) => move.repeats === repeats).map((move) => `  ${writeMove(move)}`);
    return lines.length === 0 ? [] : ["", repeats ? REPEAT : ONCE, ...lines];
  });
}

function writeMove(move: Move): string {
  if (move.kind === "delay")
    return `every ${move.message} of view ${risingText(move.view)} from ${idList(move.from)} to ${idList(move.to)} takes ${move.ms} ms`;
  const who = move.liars.length > 1 ? `liars ${idList(move.liars)} tell` : `liar ${idList(move.liars)} tells`;
  return `${occasionText(move.occasion)}, ${who} ${idList(move.receivers)}: ${writeWording(move.wording)}`;
}

function occasionText(occasion: Occasion): string {
  const { replica } = occasion;
  const view = `view ${risingText(occasion.view)}`;
  if (occasion.kind === "enters") return `when ${replica} enters ${view}`;
  if (occasion.kind === "sends") return `when ${replica} sends ${occasion.name} in ${view}`;
  return `just ${occasion.kind === "before-timer" ? "before" : "after"} ${replica}'s timer ${occasion.name} fires in ${view}`;
}

/** Whether the lines below this one repeat. Null if it begins no block. */
export function readBlock(line: string): boolean | null {
  if (line === ONCE) return false;
  if (!/^repeat\b.*:$/.test(line)) return null;
  if (/^repeat(?: for k ?= ?0, ?1,(?: ?2,)? ?(?:\.\.\.|…))?:$/.test(line)) return true;
  return refuse(`a loop starts with k = 0 and never ends, so this line must be '${REPEAT}'`, line);
}

/** People also write `k` for 0+k, and `2k+1` for 1+2k. Strings and names stay as they are. */
const K_FIRST = /"(?:[^"\\]|\\.)*"|<[^>]*>|(?<=: |\b(?:in|enters|of) [a-z]+ )(\d{0,9})k(?:\+(\d{1,15}))?\b(?!:)/g;

export function readMove(written: string, repeats: boolean): Move {
  const text = written.replace(K_FIRST, (all, step?: string, first = "0") => (step === undefined ? all : `${first}+${step}k`));
  const move = readDelay(text, repeats) ?? readLie(text, repeats);
  if (move === null) refuse(`this line must look like ${EXAMPLES.map((each) => `'${each}'`).join(" or ")}`, written);
  const rises = JSON.stringify(move).includes(RISING) || text.replace(/"(?:[^"\\]|\\.)*"/g, "").match(RISING_TEXT) !== null;
  if (rises && !repeats) throw new Unreadable(`only a line below "${REPEAT}" can have k in its numbers`);
  return move;
}

function readDelay(text: string, repeats: boolean): Move | null {
  const { message, view = "", from = "", to = "", ms = "" } = DELAY.exec(text)?.groups ?? {};
  if (message === undefined) return null;
  const links = { from: readIds(from), to: readIds(to) };
  return { kind: "delay", message, view: readRising(view), ...links, ms: readNumber(ms, "the delay"), repeats };
}

function readLie(text: string, repeats: boolean): Move | null {
  for (const { kind, pattern } of LIES) {
    const { replica, name, view = "", liars = "", receivers = "", wording = "" } = pattern.exec(text)?.groups ?? {};
    if (replica === undefined) continue;
    const occasion = { kind, replica: Number(replica), view: readRising(view), ...(name !== undefined && { name }) } as Occasion;
    return {
      kind: "lie",
      occasion,
      liars: readIds(liars),
      receivers: readIds(receivers),
      wording: readWording(wording, true),
      repeats,
    };
  }
  return null;
}

function readRising(text: string): Rising {
  const [first, step] = text.split("+");
  return { first: Number(first), step: step === undefined ? 0 : Number(step.slice(0, -1) || 1) };
}

/** The replicas that a move names. */
export function replicasIn(move: Move): readonly number[] {
  return move.kind === "delay" ? [...move.from, ...move.to] : [move.occasion.replica, ...move.liars, ...move.receivers];
}
