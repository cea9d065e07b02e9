import { getOrCreate, isObject, stakesField } from "@bft/core";
import { hasEvidence, withoutEvidence } from "../program/json.ts";
import { type Json, kindOf, type Line } from "../program/lines.ts";
import { ProgramError, readActions } from "../program/program.ts";
import type { Deceiver } from "./deceiver.ts";

/** Enough for a program to lose patience, even if it has other timers that fire more often. */
const TIMERS_MAX = 100;

/**
 * Returns a function that turns a message into what its sender would have said if it had no proofs.
 *
 * It is not enough to cut the proofs out. That can leave a claim without its proof, which a program refuses. So a new
 * copy of the program, which hears nobody, shows how this program says that it knows nothing.
 */
export function knowingNothing(liar: Deceiver): (body: Json) => Json {
  let blanks: ReadonlyMap<string, Json> | null = null;
  return (body) => {
    if (!hasEvidence(body)) return body;
    blanks ??= saidAlone(liar);
    const blank = blanks.get(kindOf(body));
    if (!isObject(blank) || !isObject(body)) return withoutEvidence(body);
    // The copy only ever asks for view 1, at number 1. A message that goes further needs its own numbers.
    const goesFurther = Object.entries(blank).some(([name, value]) => value === 1 && body[name] !== 1);
    return goesFurther ? withoutEvidence(body) : blank;
  };
}

/** The first message of each kind that a replica sends if a request waits, and nobody answers. */
function saidAlone({ launch, config, requests }: Deceiver): ReadonlyMap<string, Json> {
  const { self: id, replicas: n, faults: f } = config;
  const said = new Map<string, Json>();
  const timers = new Map<string, number>();
  const ask = launch();
  let now = 0;
  const tell = (line: Line) => {
    const text = JSON.stringify(line);
    for (const action of readActions(ask(text), text, n)) {
      if (action.do === "send" && !hasEvidence(action.body)) getOrCreate(said, kindOf(action.body), () => action.body);
      if (action.do === "timer") action.ms === null ? timers.delete(action.name) : timers.set(action.name, now + action.ms);
    }
  };
  try {
    tell({ type: "init", id, n, f, ...stakesField(config), saved: null, executed: [] });
    for (const request of [...requests.values()].slice(0, 1)) tell(request);
    for (let fired = 0; fired < TIMERS_MAX && timers.size > 0; fired++) {
      const [name, due] = [...timers].reduce((first, each) => (each[1] < first[1] ? each : first));
      timers.delete(name);
      now = due;
      tell({ type: "timer", name });
    }
  } catch (error) {
    // The real replicas show whether the program is to blame.
    if (!(error instanceof ProgramError)) throw error;
  }
  return said;
}
