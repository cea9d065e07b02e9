import { charactersOf, printable, widthOf } from "@bft/basics/format";
import type { ClusterModel } from "@bft/cluster/model/model";
import { clamp } from "@bft/core";
import { type Line, span } from "../terminal/line.ts";
import { classicOf, type DashboardState, type Mode, next, type Press, type Transition } from "./state.ts";

type Typing = Extract<Mode, { kind: "typing" }>;

const HISTORY_MAX = 50;
const PROMPT = " submit> ";

export function startTyping(state: DashboardState): DashboardState {
  return { ...state, mode: { kind: "typing", text: "", cursor: 0, recalled: null } };
}

/** Pasted text is never taken for keys. It goes into the prompt, where only Enter sends it. */
export function pasted(state: DashboardState, text: string): DashboardState {
  const { mode } = state;
  const { text: typed, cursor } = mode.kind === "typing" ? mode : { text: "", cursor: 0 };
  const characters = charactersOf(typed);
  const before = [
    ...characters.slice(0, cursor),
    ...charactersOf(text.replace(/(?<![\r\n])[\r\n]+$/, "").replace(/[\r\n]+/g, " ")),
  ];
  const whole = [...before, ...characters.slice(cursor)].join("");
  return { ...state, mode: { kind: "typing", text: whole, cursor: before.length, recalled: null } };
}

export function typingKey(state: DashboardState, mode: Typing, press: Press): Transition {
  const characters = charactersOf(mode.text);
  const before = characters.slice(0, mode.cursor);
  const after = characters.slice(mode.cursor);
  const edit = (start: readonly string[], end: readonly string[], recalled: number | null = null) =>
    next({ ...state, mode: { kind: "typing", text: [...start, ...end].join(""), cursor: start.length, recalled } });
  const move = (to: number) => next({ ...state, mode: { ...mode, cursor: clamp(to, 0, characters.length) } });
  const recall = (step: -1 | 1) => {
    const at = (mode.recalled ?? state.history.length) + step;
    if (at < 0) return next(state);
    return edit(charactersOf(state.history[at] ?? ""), [], at < state.history.length ? at : null);
  };
  const { input, ctrl = false } = press;
  if (press.escape) return next({ ...state, mode: { kind: "watch" } });
  if (press.return) return submitted(state, mode.text.trim());
  if (press.upArrow) return recall(-1);
  if (press.downArrow) return recall(1);
  if (press.leftArrow) return move(mode.cursor - 1);
  if (press.rightArrow) return move(mode.cursor + 1);
  if (press.home || (ctrl && input === "a")) return move(0);
  if (press.end || (ctrl && input === "e")) return move(characters.length);
  if (press.backspace) return edit(before.slice(0, -1), after);
  if (press.delete) return edit(before, after.slice(1));
  if (ctrl && input === "u") return edit([], after);
  if (ctrl && input === "k") return edit(before, []);
  if (ctrl && input === "w") return edit(charactersOf(before.join("").replace(/\S+\s*$/, "")), after);
  if (!ctrl && !press.meta && !press.tab && input !== "") return edit([...before, input], after);
  return next(state);
}

function submitted(state: DashboardState, operation: string): Transition {
  const watching = { ...state, mode: { kind: "watch" } } as const;
  if (operation === "") return next(watching);
  const history = [...state.history.filter((old) => old !== operation), operation].slice(-HISTORY_MAX);
  return next({ ...watching, history }, { kind: "submit", operation });
}

/** What the user can submit to this cluster. */
export function promptFor({ facts, replicas }: ClusterModel): string {
  const classic = classicOf(facts);
  if (classic === null) return `an operation${facts.service === "kv" ? ", such as set x 1" : ""}`;
  const { problem, values } = classic;
  const inputs = replicas.map(({ id }) => values[(id + 1) % values.length]);
  return problem === "agreement" ? `the inputs, such as ${inputs.join(" ")}` : `the sender's input, such as ${inputs[0]}`;
}

export function typingLine({ text, cursor }: Typing, columns: number, what: string): Line {
  const characters = charactersOf(text).map(printable);
  const under = characters[cursor] ?? " ";
  const room = Math.max(1, columns - PROMPT.length - widthOf(under));
  const before = characters.slice(Math.max(0, cursor - room), cursor);
  while (widthOf(before.join("")) > room) before.shift();
  const after = characters.slice(cursor + 1).join("");
  const hint = text === "" ? [span(`  ${what}; Enter sends it, Esc cancels`, "dim")] : [];
  return [span(PROMPT, "strong"), span(before.join("")), span(under, "chosen"), span(after), ...hint];
}
