import { type Fault, parseEach } from "@bft/basics/faults";
import { accept, type Parsed, refuse } from "@bft/basics/parsed";
import { ascending, type MachineStatus, moreThanFaulty } from "@bft/core";
import { notOneOf } from "./parse/mistakes.ts";

/**
 * Names replicas in scenarios, experiments and `bft bench --fault`.
 * A word such as `primary` is resolved only when it is used.
 */
export type Selector = readonly (
  | { readonly kind: "id"; readonly id: number }
  | { readonly kind: "role"; readonly role: string }
  /** A `count` of null selects the whole set. */
  | { readonly kind: "set"; readonly set: ReplicaSet; readonly count: number | null; readonly from: "first" | "last" }
)[];

/** `backups` and `correct` contain only replicas that are up. `liars` includes replicas that no longer lie. */
export type ReplicaSet = "primary" | "backups" | "correct" | "liars" | "all" | "up" | "down";

const NOUNS = ["primary", "leader", "backup", "backups", "correct", "liar", "liars", "all", "up", "down"] as const;
const COUNTED = `(?:(one|another|first|last|f|f\\+1|\\d{1,3}) )?(${NOUNS.join("|")})`;

/** Reads `2`, `primary`, `one backup`, a role, or several of these, separated by commas. */
export function selectorsFor(replicas: number, faults: number, stakes?: readonly number[]) {
  /**
   * Names that earlier steps of a scenario defined.
   * They must be identifiers, because they go into a regular expression.
   */
  const roles: string[] = [];
  const present = { replicas, faults };

  function parseOne(word: string): Parsed<Selector[number]> {
    const { replicas, faults } = present;
    const counts: Readonly<Record<string, number>> = {
      one: 1,
      another: 1,
      first: 1,
      last: 1,
      f: faults,
      "f+1": moreThanFaulty(present),
    };
    const last = replicas - 1;
    if (/^\d{1,9}$/.test(word))
      return Number(word) <= last
        ? accept({ kind: "id", id: Number(word) })
        : refuse(`replica ${word} does not exist; there are replicas 0 to ${last}`);
    if (roles.includes(word)) return accept({ kind: "role", role: word });
    const [, counted, named] = new RegExp(`^${COUNTED}$`).exec(word) ?? [];
    const noun = NOUNS.find((each) => each === named);
    if (noun === undefined || ((noun === "primary" || noun === "leader") && counted !== undefined))
      return refuse(notOneOf(word, "a replica", [`0 to ${last}`, ...NOUNS, "one backup", "f+1 backups", ...roles]));
    if (stakes !== undefined && (counted === "f" || counted === "f+1"))
      return refuse(`with stakes, f is no number of replicas; instead of "${word}", give their ids`);
    const count = counted === undefined ? null : (counts[counted] ?? Number(counted));
    const from = counted === "last" ? counted : "first";
    if (noun === "backup" || noun === "liar") return accept({ kind: "set", set: `${noun}s`, count: count ?? 1, from });
    return accept({ kind: "set", set: noun === "leader" ? "primary" : noun, count, from });
  }

  return {
    roles,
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

/** The primary that most running replicas in `among` follow in the same view. That primary might be down. */
export function followedIn(statuses: Statuses, among: readonly number[] | null = null): Primary | null {
  const up = statuses.flatMap((status, id) => (status === null || among?.includes(id) === false ? [] : [status]));
  const settled = up.filter(({ viewChange }) => viewChange === null);
  for (const { primary, view } of settled) {
    const followers = settled.filter((other) => other.primary === primary && other.view === view);
    if (primary !== null && 2 * followers.length > up.length) return { replica: primary, view };
  }
  return null;
}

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
  /**
   * The replicas that are not `correct`; by default, the `liars`. A scenario that is played without its lies has none.
   */
  readonly incorrect?: ReadonlySet<number>;
  readonly roles?: ReadonlyMap<string, readonly number[]>;
}

export function select(selector: Selector, moment: Moment, except: readonly number[] = []): Parsed<readonly number[]> {
  const found: number[] = [];
  for (const each of selector) {
    const chosen = selectPart(each, moment, [...except, ...found]);
    if (!chosen.ok) return chosen;
    found.push(...chosen.value);
  }
  return accept(ascending(new Set(found)));
}

function selectPart(one: Selector[number], moment: Moment, except: readonly number[]): Parsed<readonly number[]> {
  const { statuses, primary, liars, incorrect = liars, roles } = moment;
  if (one.kind === "id") return accept([one.id]);
  if (one.kind === "role") return accept(roles?.get(one.role) ?? []);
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
  const eligible = set === "down" ? all : all.filter(isUp);
  if (eligible.length < count)
    return refuse(`expected ${count} of "${set}", but there are only ${eligible.length} at the moment`);
  return accept(from === "first" ? eligible.slice(0, count) : eligible.slice(-count));
}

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
