import { getOrCreate, LatestMap, listed, sum } from "@bft/core";
import {
  type Attack,
  type Classic,
  ClassicMisuse,
  type ClassicReplica,
  copyOf,
  type Inspectable,
  type InspectedRules,
  isInspectable,
  type RoundRules,
  type Snapshot,
  type UponRules,
  withStart,
} from "@bft/core/classics";
import { countWork } from "@bft/sim/work";
import { runOrError } from "./finding.ts";
import { Survivor } from "./survivor.ts";

const SNAPSHOTS_KEPT = 2_000;
/** A step copies the memory, so only this can differ in it. */
const LOST_IN_COPY = "a shared object or a named item of a list";
const HOW_COPIES_DIFFER =
  "a list keeps only its numbered items, and a list or object that two remembered fields share becomes two copies";
const NAMES_MAX = 3;

/**
 * Each step starts the rules anew, so a variable outside the memory is lost, and a verdict could be about another
 * protocol than its author means. Nothing is lost if each step leaves the variables as the next `start` makes them.
 */
export class LostState {
  /** The same protocol, but it checks that at the end of each step. */
  readonly watched: Classic;
  readonly #classic: Classic;
  readonly #variables = new Set<string>();
  readonly #fresh = new LatestMap<string, Snapshot["contents"]>(SNAPSHOTS_KEPT);

  constructor(classic: Classic) {
    this.#classic = classic;
    this.watched = isInspectable(classic) ? withStart(classic, (replica) => this.#start(classic, replica)) : classic;
  }

  /** True once a step has lost something. That can be harmless, as with a cache. */
  get isSuspected(): boolean {
    return this.#variables.size > 0;
  }

  /** Such as `decision (mine.js:12:9)`. */
  get variables(): string {
    return listed([...this.#variables].slice(0, NAMES_MAX));
  }

  /** Why no search of these rules can be complete. */
  blindSpot(): string | null {
    const classic = this.#classic;
    const what = isInspectable(classic) ? (classic.outsideUse ?? classic.changedBuiltIn()) : null;
    return what && `the file uses the state of ${what}, which the search can't see`;
  }

  /** A finding could rest on what an earlier run has left there, and would never show again. @throws ClassicMisuse */
  refuseSharedData(): void {
    const name = isInspectable(this.#classic) ? this.#classic.changedBuiltIn() : null;
    if (name !== null)
      throw new ClassicMisuse(`the file keeps data in ${name}, which all runs share; use a constant, or replica.remember`);
  }

  /** Plays an attack with and without the loss. @throws ClassicMisuse if the runs differ */
  check(attack: Attack): void {
    const classic = this.#classic;
    const courseWith = (rules: Classic) => {
      const run = runOrError(rules, attack);
      return JSON.stringify(typeof run === "string" ? run : [run.told, run.outputs]);
    };
    const usual = courseWith(classic);
    if (courseWith(classic) !== usual) throw unrepeatable();
    const survivors = new Map<number, Survivor>();
    const keeping = withStart(classic, (replica) =>
      getOrCreate(survivors, replica.id, () => new Survivor(classic)).start(replica),
    );
    if (courseWith(keeping) !== usual) throw this.misuse();
  }

  misuse(): ClassicMisuse {
    if (this.variables === LOST_IN_COPY)
      return new ClassicMisuse(`the rules rely on a variable that is lost after each step: ${HOW_COPIES_DIFFER}`);
    const examples = this.isSuspected ? `, such as ${this.variables}` : "";
    return new ClassicMisuse(
      `the rules rely on a variable that is lost after each step; keep all that changes in replica.remember${examples}`,
    );
  }

  #start(classic: Inspectable, replica: ClassicReplica): InspectedRules["rules"] {
    const { rules, snapshot, memory } = started(classic, replica, replica.remember);
    const compare = ({ contents, names }: Snapshot, kept: object | null) => {
      const fresh = this.#freshContents(classic, replica, kept, contents[0]);
      countWork(
        "character of a snapshot",
        sum(contents, ({ length }) => length),
      );
      const changed = contents.findIndex((content, index) => content !== fresh[index]);
      if (changed >= 0) this.#variables.add(changed === 0 ? LOST_IN_COPY : (names[changed] as string));
    };
    const last = replica.rounds === 0 ? "advance" : "send";
    const rule = (rules as Partial<RoundRules & UponRules> | undefined)?.[last];
    if (typeof rule !== "function") return rules;
    return {
      ...rules,
      [last](round: number) {
        const result = rule(round);
        compare(snapshot(memory), memory);
        return result;
      },
    };
  }

  /** The variables after the next `start`. None if that fails, which the next step will report. */
  #freshContents(classic: Inspectable, replica: ClassicReplica, kept: object | null, memoryText = ""): Snapshot["contents"] {
    return getOrCreate(this.#fresh, `${replica.id} ${replica.input} ${memoryText}`, () => {
      try {
        const { snapshot, memory } = started(classic, replica, () => copyOf(kept));
        return snapshot(memory).contents;
      } catch {
        return [];
      }
    });
  }
}

function started(classic: Inspectable, replica: ClassicReplica, recall: (initial: object) => object | null) {
  let memory: object | null = null;
  function remember<Memory extends object>(initial: Memory): Memory {
    memory = recall(initial);
    return memory as Memory;
  }
  const { rules, snapshot } = classic.startInspected({ ...replica, remember });
  return { rules, snapshot, memory };
}

export function unrepeatable(): ClassicMisuse {
  return new ClassicMisuse(
    "the rules act differently when a run is repeated; use only replica.remember and replica.coin, and no clock",
  );
}
