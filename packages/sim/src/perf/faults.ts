import { parseDuration, UNITS_MS } from "@bft/basics/duration";
import { type Fault, parseFaultWith } from "@bft/basics/faults";
import { accept, type Parsed, refuse } from "@bft/basics/parsed";
import { isCustomModule } from "@bft/core";
import { behavioursOf } from "@bft/lies";
import { primaryIn, type Selector, type Statuses, select, selectorsFor, withIds } from "../scenario/selector.ts";
import { faultsOf, type Setting } from "./setting.ts";

/** `atMs` counts from the start of the run. `text` is the fault without its time. */
export type TimedFault = Readonly<{ atMs: number; text: string; fault: Fault<Selector> }>;

const WITH_TIME = /^(.*\S)\s*@\s*([^@\s][^@]*)$/;

/** The time of a valid fault such as `kill primary @10s`, in milliseconds. */
export function timeOf(text: string): number {
  const at = parseDuration(WITH_TIME.exec(text.trim())?.[2] ?? "");
  return at.ok ? at.value : 0;
}

export function parseTimedFault(text: string, replicas: number, faults: number, stakes?: readonly number[]): Parsed<TimedFault> {
  const [, what, when] = WITH_TIME.exec(text.trim()) ?? [];
  if (what === undefined || when === undefined)
    return refuse(`"${text.slice(0, 60)}" has no time; write, for example: kill primary @10s`);
  const at = UNITS_MS.has(/^0+ ?([a-z]+)$/.exec(when)?.[1] ?? "") ? accept(0) : parseDuration(when);
  if (!at.ok) return at;
  const fault = parseFaultWith(what, selectorsFor(replicas, faults, stakes));
  if (!fault.ok) return fault;
  return accept({ atMs: at.value, text: what.split(/\s+/).join(" "), fault: fault.value });
}

export function plannedFaults({ protocol, replicas, faults }: Setting): readonly TimedFault[] {
  const planned = faults.map((text) => {
    const parsed = parseTimedFault(text, replicas, faultsOf(protocol, replicas));
    if (!parsed.ok) throw new RangeError(parsed.error);
    return parsed.value;
  });
  return planned.sort((a, b) => a.atMs - b.atMs);
}

export function missingLies(protocol: string, { faults }: { readonly faults: readonly string[] }): readonly string[] {
  const known = behavioursOf(protocol).map(({ name }) => name);
  return faults.flatMap((text) => {
    const parsed = parseTimedFault(text, Number.POSITIVE_INFINITY, 1);
    if (!parsed.ok || parsed.value.fault.kind !== "byzantine") return [];
    const { behaviour } = parsed.value.fault;
    return behaviour === null || known.includes(behaviour) || isCustomModule(behaviour) ? [] : [behaviour];
  });
}

/** Also updates `liars`, if the fault starts or ends a lie. */
export function faultAt(fault: Fault<Selector>, statuses: Statuses, liars: Set<number>): Parsed<Fault> {
  const moment = { statuses, primary: primaryIn(statuses), liars };
  const problems: string[] = [];
  const chosen = withIds(fault, (selector) => {
    const found = select(selector, moment);
    if (found.ok && found.value.length > 0) return found.value;
    problems.push(found.ok ? "there is no such replica at the moment" : found.error);
    return [];
  });
  if (problems[0] !== undefined) return refuse(problems[0]);
  if (chosen.kind === "byzantine")
    for (const id of chosen.replicas) {
      if (chosen.behaviour === null) liars.delete(id);
      else liars.add(id);
    }
  return accept(chosen);
}
