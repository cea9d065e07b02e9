import type { Program } from "@bft/sim/program";

type Action = Readonly<{ do: string; state?: unknown }>;

/** A mistake that does not depend on the text of a program: what it saves, and when. */
export type Habit = (start: () => Program) => () => Program;

const isSave = (action: Action) => action.do === "save";

function doing(change: (actions: readonly Action[]) => readonly Action[]): Habit {
  return (start) => () => {
    const program = start();
    return { ask: (line) => JSON.stringify(change(JSON.parse(program.ask(line)))), end: () => program.end() };
  };
}

/** The value before anything has happened. If its type does not tell, it is the one that the program saved first. */
function initial(first: unknown): unknown {
  if (Array.isArray(first)) return [];
  if (typeof first === "number") return 0;
  return typeof first === "object" && first !== null ? {} : first;
}

/** After a restart, this part of what the program has saved is as it was in the beginning. */
function forgetting(name: string): Habit {
  return (start) => () => {
    const program = start();
    const ask = (text: string) => {
      const line = JSON.parse(text);
      if (line.type !== "init" || !line.saved?.first) return saving(program.ask(text), line.saved);
      const { first, latest } = line.saved;
      return saving(program.ask(JSON.stringify({ ...line, saved: { ...latest, [name]: initial(first[name]) } })), line.saved);
    };
    let known: { first: unknown } | null = null;
    const saving = (answer: string, before: { first: unknown } | null | undefined) => {
      known ??= before ?? null;
      const actions = JSON.parse(answer).map((action: Action) => {
        if (!isSave(action)) return action;
        known ??= { first: action.state };
        return { ...action, state: { first: known.first, latest: action.state } };
      });
      return JSON.stringify(actions);
    };
    return { ask, end: () => program.end() };
  };
}

/** @param fields the names in what the program saves */
export function habitsFor(fields: readonly string[]): ReadonlyMap<string, Habit> {
  return new Map([
    ["saves nothing", doing((actions) => actions.filter((action) => !isSave(action)))],
    ["saves last", doing((actions) => [...actions.filter((action) => !isSave(action)), ...actions.filter(isSave)])],
    ...fields.map((name) => [`forgets ${name}`, forgetting(name)] as const),
  ]);
}
