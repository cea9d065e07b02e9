import type { MachineStatus } from "@bft/core";
import { accept, type Fault, type Parsed, parseEach, refuse } from "./faults.js";
import { notOneOf } from "./scenario/parse/schemas.js";

/**
 * Names replicas in scenarios, in experiments and in `bft bench --fault`. A word such as `primary` is resolved only when the step or
 * fault happens.
 */
export type Selector = readonly (
  | { readonly kind: "id"; readonly id: number }
  | { readonly kind: "role"; readonly role: string }
  /** `count` replicas of the set, starting with the lowest or the highest id. Null selects the whole set. */
  | { readonly kind: "set"; readonly set: ReplicaSet; readonly count: number | null; readonly from: "first" | "last" }
)[];

/** `backups` and `correct` contain only replicas that are up. `liars` contains the replicas that lie now or have lied before. */
export type ReplicaSet = "primary" | "backups" | "correct" | "liars" | "all" | "up" | "down";

const NOUNS = ["primary", "leader", "backup", "backups", "correct", "liar", "liars", "all", "up", "down"] as const;
const COUNTED = `(?:(one|another|first|last|f|f\\+1|\\d{1,3}) )?(${NOUNS.join("|")})`;

/** Reads `2`, `primary`, `one backup`, a name that an earlier step defined, or several of these, separated by commas. */
export function selectorsFor(replicas: number, faults: number) {
  /** Names that earlier steps defined. They become parts of a regular expression, so they must be identifiers. */
  const roles: string[] = [];
  const present = { replicas, faults };

  function parseOne(word: string): Parsed<Selector[number]> {
    const counts: Readonly<Record<string, number>> = {
      one: 1,
      another: 1,
      first: 1,
      last: 1,
      f: present.faults,
      "f+1": present.faults + 1,
    };
    const last = present.replicas - 1;
    if (/^\d{1,9}$/.test(word))
      return Number(word) <= last
        ? accept({ kind: "id", id: Number(word) })
        : refuse(`replica ${word} does not exist; there are replicas 0 to ${last}`);
    if (roles.includes(word)) return accept({ kind: "role", role: word });
    const [, counted, named] = new RegExp(`^${COUNTED}$`).exec(word) ?? [];
    const noun = NOUNS.find((each) => each === named);
    if (noun === undefined || ((noun === "primary" || noun === "leader") && counted !== undefined))
      return refuse(notOneOf(word, "a replica", [`0 to ${last}`, ...NOUNS, "one backup", "f+1 backups", ...roles]));
    const count = counted === undefined ? null : (counts[counted] ?? Number(counted));
    const from = counted === "last" ? counted : "first";
    // "backup" and "liar" mean one replica, even without a number.
    if (noun === "backup" || noun === "liar") return accept({ kind: "set", set: `${noun}s`, count: count ?? 1, from });
    return accept({ kind: "set", set: noun === "leader" ? "primary" : noun, count, from });
  }

  return {
    roles,
    /** The size of the cluster at this step. */
    present,
    split(text: string): readonly string[] {
      const one = `(?:${[COUNTED, ...roles, "[^\\s,]+"].join("|")})(?=[\\s,]|$)`;
      return text.match(new RegExp(`${one}(?:,\\s*${one})*|\\S+`, "g")) ?? [];
    },
    parse: (text: string): Parsed<Selector> => parseEach(text.split(","), (word) => parseOne(word.trim())),
  };
}

/** What each replica says about itself, or null if it is down or paused. */
export type Statuses = readonly (Pick<MachineStatus, "view" | "viewChange" | "primary"> | null)[];

export type Primary = { readonly replica: number; readonly view: number };

/** Returns the primary that more than half of the running replicas in `among` follow in the same view, or null. It might be down. */
export function followedIn(statuses: Statuses, among: readonly number[] | null = null): Primary | null {
  const up = statuses.flatMap((status, id) => (status === null || among?.includes(id) === false ? [] : [status]));
  const followed = up.flatMap(({ viewChange, view, primary }) =>
    viewChange === null && primary !== null ? [{ replica: primary, view }] : [],
  );
  const followers = (one: Primary) => followed.filter(({ replica, view }) => replica === one.replica && view === one.view);
  return followed.find((one) => 2 * followers(one).length > up.length) ?? null;
}

/** Like `followedIn`, but returns null if that primary is not running. */
export function primaryIn(statuses: Statuses, among: readonly number[] | null = null): Primary | null {
  const primary = followedIn(statuses, among);
  return primary !== null && statuses[primary.replica] ? primary : null;
}

export function needsPrimary(selector: Selector): boolean {
  return selector.some((each) => each.kind === "set" && (each.set === "primary" || each.set === "backups"));
}

export interface Moment {
  readonly statuses: Statuses;
  readonly primary: Primary | null;
  readonly liars: ReadonlySet<number>;
  /** The liars that the set `correct` leaves out. The default is all `liars`. */
  readonly incorrect?: ReadonlySet<number>;
  readonly roles?: ReadonlyMap<string, readonly number[]>;
}

/** Returns ids in order, or why there are too few. Sets such as `backups` leave out the replicas in `except`. */
export function select(selector: Selector, moment: Moment, except: readonly number[] = []): Parsed<readonly number[]> {
  const found: number[] = [];
  for (const each of selector) {
    const chosen =
      each.kind === "id"
        ? accept([each.id])
        : each.kind === "role"
          ? accept(moment.roles?.get(each.role) ?? [])
          : selectFrom(each, moment, [...except, ...found]);
    if (!chosen.ok) return chosen;
    found.push(...chosen.value);
  }
  return accept([...new Set(found)].sort((a, b) => a - b));
}

function selectFrom(
  one: Extract<Selector[number], { kind: "set" }>,
  { statuses, primary, liars, incorrect = liars }: Moment,
  except: readonly number[],
): Parsed<readonly number[]> {
  const { set, count, from } = one;
  if (primary === null && needsPrimary([one])) return refuse("most replicas don't follow the same running primary");
  const isUp = (id: number) => statuses[id] !== null;
  const isIn: Readonly<Record<ReplicaSet, (id: number) => boolean>> = {
    all: () => true,
    up: isUp,
    down: (id) => !isUp(id),
    primary: (id) => id === primary?.replica,
    backups: (id) => id !== primary?.replica && isUp(id),
    liars: (id) => liars.has(id),
    correct: (id) => isUp(id) && !incorrect.has(id),
  };
  const all = [...statuses.keys()].filter((id) => isIn[set](id) && !except.includes(id));
  if (count === null) return accept(all);
  // If the selector has a count, as in "one liar", choose only replicas that are up. The set `down` is the only exception.
  const eligible = set === "down" ? all : all.filter(isUp);
  if (eligible.length < count)
    return refuse(`expected ${count} of "${set}", but there are only ${eligible.length} at the moment`);
  return accept(from === "first" ? eligible.slice(0, count) : eligible.slice(-count));
}

/** Returns the fault with the replicas that `choose` finds for each selector. */
export function withIds(fault: Fault<Selector>, choose: (selector: Selector) => readonly number[]): Fault {
  switch (fault.kind) {
    case "heal":
      return fault;
    case "partition":
      return { ...fault, groups: fault.groups.map(choose) };
    case "link":
      return { ...fault, from: choose(fault.from), to: choose(fault.to) };
    default:
      return { ...fault, replicas: choose(fault.replicas) };
  }
}
