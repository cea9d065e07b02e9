import { getOrCreate, sum } from "@bft/core";
import { allGroups, type Fault, faultText, kindsOf, LINK_FIELDS } from "../faults.ts";
import type { NamedFault } from "./faults.ts";
import type { Count } from "./requirements.ts";

/** How many messages of one kind the faults of one link have affected. Nodes send bytes, which have the kind "". */
export type LinkEffect = Readonly<{ from: number; to: number; kind: string; count: number }>;

/** What all faults of a cluster have done so far. */
export interface FaultEffects {
  readonly links: readonly LinkEffect[];
  /** By replica. */
  readonly lies: readonly number[];
  /** Set if nodes have talked to each other beside the relays, where no fault reaches them. */
  readonly bypass?: string | undefined;
}

/** A partition, a faulty link or a lie, which is in force for a while. */
export interface WatchedFault<Label> {
  readonly label: Label;
  readonly fault: Fault;
  /** The messages that it has affected, by their kind. Lies have the kind "". */
  readonly effects: Map<string, number>;
}

/**
 * Tells which faults have taken effect. A kill does so at once, but a partition or a lie only sets a trap, and a test
 * in which no message runs into it has tested nothing. The cluster counts for each link and each liar, and this class
 * credits what was added since the last reading to the fault that was in force there.
 */
export class FaultWatch<Label> {
  readonly watched: WatchedFault<Label>[] = [];
  bypass: string | null = null;
  readonly #partitions = new Map<string, WatchedFault<Label>>();
  readonly #impairments = new Map<string, WatchedFault<Label>>();
  readonly #lies = new Map<number, WatchedFault<Label>>();
  /** A message to such a replica is lost anyway. */
  readonly #down = new Set<number>();
  /** A partition that has replaced another. It can have moved to a replica that is down, in order to reopen links. */
  #reopening: WatchedFault<Label> | null = null;
  readonly #read = new Map<string, number>();

  /**
   * Whether `read` must come before this fault or, with null, before the end. A reading of real processes takes time.
   */
  needsReading(fault: Fault | null): boolean {
    const inForce = [...this.#partitions.values(), ...this.#impairments.values(), ...this.#lies.values()];
    const isOpen = (each: WatchedFault<Label>) => effectsOf(each) === 0 || kindsIn(each.fault).length > 0;
    return (fault !== null && isTrap(fault)) || inForce.some(isOpen);
  }

  read({ links, lies, bypass }: FaultEffects): void {
    if (this.#partitions.size + this.#impairments.size > 0) this.bypass ??= bypass ?? null;
    for (const { from, to, kind, count } of links) {
      const link = `${from} ${to}`;
      const owner = this.#partitions.get(link) ?? this.#impairments.get(link);
      const isLostAnyway = this.#down.has(to) && owner !== this.#reopening;
      this.#credit(isLostAnyway ? undefined : owner, kind, `${link} ${kind}`, count);
    }
    for (const [replica, count] of lies.entries()) this.#credit(this.#lies.get(replica), "", `${replica}`, count);
  }

  #credit(owner: WatchedFault<Label> | undefined, kind: string, counter: string, count: number): void {
    const added = count - (this.#read.get(counter) ?? 0);
    if (added <= 0) return;
    this.#read.set(counter, count);
    owner?.effects.set(kind, (owner.effects.get(kind) ?? 0) + added);
  }

  /** Call this for each fault that was caused, and for each repair. */
  note(fault: Fault, label: Label, replicas: number): void {
    const entry = { label, fault, effects: new Map<string, number>() };
    if (isTrap(fault)) this.watched.push(entry);
    switch (fault.kind) {
      case "kill":
        for (const id of fault.replicas) this.#down.add(id);
        return;
      case "restart":
        for (const id of fault.replicas) this.#down.delete(id);
        return;
      case "byzantine":
        // The evidence of a lie can come after its end.
        if (fault.behaviour !== null) for (const id of fault.replicas) this.#lies.set(id, entry);
        return;
      case "partition": {
        const groups = allGroups(fault.groups, replicas, fault.oneWay);
        this.#reopening = this.#partitions.size > 0 ? entry : null;
        this.#partitions.clear();
        for (const [index, from] of (fault.oneWay ? groups.slice(0, 1) : groups).entries())
          for (const link of linksOf(from, groups.toSpliced(index, 1).flat())) this.#partitions.set(link, entry);
        return;
      }
      case "link":
        for (const link of [...linksOf(fault.from, fault.to), ...(fault.oneWay ? [] : linksOf(fault.to, fault.from))]) {
          if (fault.impairment !== null) this.#impairments.set(link, entry);
          else for (const owners of [this.#impairments, this.#partitions]) owners.delete(link);
        }
        return;
      case "heal":
        this.#partitions.clear();
        return this.#impairments.clear();
      case "pause":
      case "resume":
        return;
      default:
        return fault satisfies never;
    }
  }

  /** @param placeOf names a fault for the user, such as "step 3". `advice` says how to make messages meet it */
  counts(placeOf: (label: Label) => string, advice: string): FaultCounts {
    const about = ({ label, fault }: WatchedFault<Label>) => `${placeOf(label)} (${faultText(fault)})`;
    const counts = { fault: [] as Count<NamedFault>[], lie: [] as Count[], message: [] as Count[] };
    for (const each of this.watched) {
      const { fault, effects } = each;
      const [at, seen] = [about(each), effectsOf(each)];
      if (fault.kind === "byzantine") counts.lie.push({ at, seen, why: `the lie of ${at} was never told; ${LIE_ADVICE}` });
      if (fault.kind !== "partition" && fault.kind !== "link") continue;
      const kinds = kindsIn(fault);
      const help = isHarmless(fault) ? HARMLESS_ADVICE : `${kinds.length > 0 ? "check the kind, or " : ""}${advice}`;
      const missed = (what: string) => `${at} has affected no ${what}; ${help}`;
      counts.fault.push({ name: fault.kind, at, seen, why: missed("message") });
      if (seen > 0) counts.message.push(...kinds.map((name) => ({ name, at, seen: effects.get(name) ?? 0, why: missed(name) })));
    }
    return counts;
  }
}

const LIE_ADVICE = "give its liar an occasion, such as a request, or choose a lie that changes what this replica sends";
const HARMLESS_ADVICE = "give it a delay or a share above 0";

/** The counts for three rows of requirements.ts. */
export type FaultCounts = Readonly<{ fault: readonly Count<NamedFault>[]; lie: readonly Count[]; message: readonly Count[] }>;

export function effectsOf({ effects }: WatchedFault<unknown>): number {
  return sum(effects.values(), Number);
}

/** Whether the fault does nothing until a message meets it. */
export function isTrap(fault: Fault): boolean {
  if (fault.kind === "link") return fault.impairment !== null;
  return fault.kind === "partition" || (fault.kind === "byzantine" && fault.behaviour !== null);
}

function isHarmless(fault: Fault): boolean {
  return fault.kind === "link" && LINK_FIELDS.every((field) => fault.impairment?.[field] === 0);
}

function kindsIn(fault: Fault): readonly string[] {
  return (fault.kind === "link" && kindsOf(fault.impairment ?? {})) || [];
}

function linksOf(from: readonly number[], to: readonly number[]): readonly string[] {
  return from.flatMap((sender) => to.map((receiver) => `${sender} ${receiver}`));
}

/** Counts the messages that the faults of links affect, for `FaultEffects`. */
export class LinkEffects {
  readonly #counts = new Map<string, { -readonly [Field in keyof LinkEffect]: LinkEffect[Field] }>();

  add(from: number, to: number, kind: string, count = 1): void {
    getOrCreate(this.#counts, `${from} ${to} ${kind}`, () => ({ from, to, kind, count: 0 })).count += count;
  }

  get all(): readonly LinkEffect[] {
    return Array.from(this.#counts.values(), (each) => ({ ...each }));
  }
}
