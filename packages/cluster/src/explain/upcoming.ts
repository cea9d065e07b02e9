import { idsOf, prefixed, replicasNamed, timeSpan } from "@bft/basics/format";
import { groupBy, idRanges, type MachineStatus, viewName } from "@bft/core";
import { leaderOf, protocolNamed } from "@bft/core/protocols";
import { requestWords } from "@bft/observe/account";
import type { ClusterModel, Reporter } from "../model/model.ts";
import { blockerOf } from "./faults.ts";
import type { ExplainKind, Point, Situation } from "./situation.ts";

/** Something that will happen even if the user does nothing. */
export interface Upcoming extends Point {
  readonly replicas: readonly number[];
  readonly inMs: number | null;
}

/** `executed` is the explained sequence number, if some replicas have already executed it. */
type Awaited = Readonly<{ executed: number | null; lacksMessages: boolean }>;

type Explanations = Situation["protocol"]["explanations"];

/** Says what a timer makes some replicas do. `names` is text such as `replicas 1 and 2`, and `ids` is `1 and 2`. */
type Describe = (names: string, many: boolean, ids: string) => string;

export function upcoming(s: Situation, kind: ExplainKind): readonly Upcoming[] {
  const lacksMessages = kind.startsWith("waits-for-") && blockerOf(s) === null;
  const executed = kind === "behind" ? s.seq : null;
  const timers = s.heard.flatMap(({ id, status }) =>
    status.timers.flatMap(({ timer, dueInMs }) => {
      const describe = consequenceOf(s, status.machine, timer, { executed, lacksMessages });
      return describe ? { id, dueInMs, describe, section: sectionOf(s.protocol.explanations, timer) } : [];
    }),
  );
  timers.sort((a, b) => a.dueInMs - b.dueInMs);
  const timed = [...groupBy(timers, ({ describe }) => describe("", true, "")).values()].map((group): Upcoming => {
    const [{ dueInMs: inMs, describe, section }] = group;
    const replicas = idsOf(group);
    const last = group.at(-1)?.dueInMs ?? inMs;
    const until = last - inMs >= 100 ? ` (the last in ${timeSpan(last)})` : "";
    const names = replicasNamed(replicas) + until;
    return { replicas, inMs, text: describe(names, group.length > 1, idRanges(replicas) + until), section };
  });
  if (kind === "behind") return timed;
  const all = [...timed, ...afterwards(s)];
  const text = "nothing happens by itself, because no running timer would change this";
  return all.length > 0 ? all : [{ replicas: [], inMs: null, text, section: s.sections.leaderTimeout }];
}

/** Returns null if the timer has no effect on the explained request. */
function consequenceOf(
  s: Situation,
  machine: MachineStatus,
  timer: string,
  { executed, lacksMessages }: Awaited,
): Describe | null {
  const { explanations } = s.protocol;
  const isBehind = machine.lastExecuted < (executed ?? Math.max(...s.machines.map((each) => each.lastExecuted)));
  if (timer === explanations.timers.catchUp && (isBehind || (lacksMessages && s.toleratesLies))) return catchingUp;
  if (timer === explanations.timers.leader && machine.isPrimary && (lacksMessages || executed !== null))
    return leading(explanations);
  return executed === null ? givingUp(timer, machine, s) : null;
}

export function timerEffect(model: ClusterModel, id: number, machine: MachineStatus, timer: string): string | null {
  const { explanations } = protocolNamed(model.facts.protocol);
  const usual = timer === explanations.timers.catchUp ? catchingUp : givingUp(timer, machine, model);
  const describe = timer === explanations.timers.leader && machine.isPrimary ? leading(explanations) : usual;
  if (describe === null) return null;
  const section = sectionOf(explanations, timer);
  return describe(`replica ${id}`, false, String(id)) + (section === "" ? "" : ` (${section})`);
}

function sectionOf({ timers, sections }: Explanations, timer: string): string {
  return timer === timers.catchUp || timer === timers.leader ? sections.retransmission : sections.leaderTimeout;
}

const catchingUp: Describe = (names, many) =>
  `${names} ${many ? "report their" : "reports its"} progress, and the others send what is missing`;

function leading({ slot }: Explanations): Describe {
  return (_names, _many, ids) => `leader ${ids} tells the others what is ${slot.decided}, and resends what they are missing`;
}

/** In a protocol of one file, a view does not tell who leads it. */
function leaderIn({ facts, replicas }: ClusterModel, view: number): number | null {
  return leaderOf(facts.protocol, view, replicas.length);
}

/** Describes how a replica gives up on its leader (§4.4 in PBFT). */
function givingUp(timer: string, { view, viewChange, transfer, waiting }: MachineStatus, model: ClusterModel): Describe | null {
  const unless = "unless a leader sends something first";
  if (timer === "silence") return (names, many) => `${names} ${many ? "begin" : "begins"} phase 1 of a higher ballot, ${unless}`;
  if (timer === "election")
    return (names, many) => `${names} ${many ? "stand" : "stands"} for election in term ${viewName(view + 1)}, ${unless}`;
  if (timer !== "view-change") return null;
  const [oldest] = waiting;
  const request = oldest === undefined ? "the waiting request" : requestWords(oldest);
  const leader = prefixed("replica ", leaderIn(model, view)) || "the new leader";
  const missing = viewChange === null ? `${request} is not executed` : `no valid new-view from ${leader} has arrived`;
  return (names, many) => {
    const fire = `the view-change ${many ? "timers" : "timer"} of ${names} ${many ? "fire" : "fires"}`;
    if (viewChange === null && transfer !== null)
      return `${fire} and ${many ? "restart, because the replicas are" : "restarts, because the replica is"} behind`;
    const asks = `${many ? "they ask" : "it asks"} for view ${viewName(view + 1)}${prefixed(" with primary ", leaderIn(model, view + 1))}`;
    return `${fire}; if ${missing} by then, ${asks}`;
  };
}

function afterwards(s: Situation): readonly Upcoming[] {
  const { quorum, weakQuorum, sections, core } = s;
  const canAsk = ({ status: { machine, timers } }: Reporter) =>
    machine.viewChange === null && machine.transfer === null && timers.some(({ timer }) => timer === "view-change");
  if (!s.toleratesLies || !s.heard.some(canAsk)) return [];
  const view = Math.max(...s.machines.map((machine) => machine.view)) + 1;
  const text =
    core.length < quorum
      ? `view ${viewName(view)} begins only after ${quorum} connected replicas have asked for it`
      : `when ${weakQuorum} replicas have asked, the others join; when ${quorum} have asked, ${prefixed("replica ", leaderIn(s, view)) || "its leader"} begins view ${viewName(view)} and orders the waiting requests`;
  return [{ replicas: [], inMs: null, text, section: sections.viewChange }];
}
