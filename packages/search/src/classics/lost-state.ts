import { type Attack, type Classic, ClassicMisuse, type ClassicReplica } from "@bft/core/classics";
import { runOrError } from "./finding.js";

/**
 * Each step starts the rules anew, so a variable outside the memory is lost, and a verdict would be about another
 * protocol than its author means. This plays an attack with and without such a loss. @throws ClassicMisuse
 */
export function refuseLostState(classic: Classic, attack: Attack): void {
  const courseWith = (rules: Classic) => {
    const run = runOrError(rules, attack);
    return JSON.stringify(typeof run === "string" ? run : [run.told, run.outputs]);
  };
  const usual = courseWith(classic);
  if (courseWith(classic) !== usual) throw unrepeatable();
  if (courseWith(startedOnce(classic)) !== usual)
    throw new ClassicMisuse(
      "the rules rely on a variable that is lost after each step; keep all that changes in replica.remember",
    );
}

export function unrepeatable(): ClassicMisuse {
  return new ClassicMisuse(
    "the rules act differently when a run is repeated; use only replica.remember and replica.coin, and no clock",
  );
}

/** A replica whose rules have outlived their step. */
interface Survivor {
  /** That of the current step. */
  replica: ClassicReplica;
  memory: object;
  rules?: ReturnType<Classic["start"]>;
}

/** The same protocol for one run, in which each replica keeps its variables. */
function startedOnce(classic: Classic): Classic {
  const survivors = new Map<number, Survivor>();
  const start: Classic["start"] = (replica) => {
    const survivor = survivors.get(replica.id) ?? { replica, memory: {} };
    survivors.set(replica.id, survivor);
    survivor.replica = replica;
    survivor.rules ??= classic.start({
      ...replica,
      remember: (initial) => Object.assign(survivor.memory, JSON.parse(JSON.stringify(initial))),
      tell: (message, to) => survivor.replica.tell(message, to),
      heard: (fields) => survivor.replica.heard(fields),
      coin: () => survivor.replica.coin(),
      output: (value) => survivor.replica.output(value),
      stop: () => survivor.replica.stop(),
    });
    replica.remember({ memory: {} }).memory = survivor.memory;
    return survivor.rules;
  };
  return Object.create(classic, { start: { value: start } });
}
