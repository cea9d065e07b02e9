import { groupBy, type MachineStatus, requestText, viewName } from "@bft/core";
import type { Reporter } from "../cluster/model/model.js";
import { idsOf, replicasNamed, timeSpan } from "../terminal/text.js";
import type { Situation, Upcoming } from "./situation.js";

interface Awaited {
  /** The sequence number, if some replicas have already executed it. */
  readonly executed: number | null;
  /** True if messages are missing or late. */
  readonly messages: boolean;
}

/** `names` is text such as `replicas 1 and 2`. */
type Describe = (names: string, many: boolean) => string;

/** Lists what happens when each timer fires, earliest first. */
export function upcoming(s: Situation, awaited: Awaited): readonly Upcoming[] {
  const { sections, protocol } = s;
  const { catchUp, leader } = protocol.explanations.timers;
  const timers = s.heard
    .flatMap((replica) =>
      replica.status.timers.flatMap(({ timer, dueInMs }) => {
        const describe = consequenceOf(s, replica, timer, awaited);
        const section = timer === catchUp || timer === leader ? sections.retransmission : sections.patience;
        return describe === null ? [] : { replica: replica.id, dueInMs, describe, section };
      }),
    )
    .sort((a, b) => a.dueInMs - b.dueInMs);
  const timed = [...groupBy(timers, ({ describe }) => describe("", true)).values()].map((group): Upcoming => {
    const [{ dueInMs: inMs, describe, section }] = group;
    const replicas = idsOf(group);
    const last = group.at(-1)?.dueInMs ?? inMs;
    const until = last - inMs >= 100 ? ` (the last in ${timeSpan(last)})` : "";
    const names = replicasNamed(replicas) + until;
    return { replicas, inMs, text: describe(names, group.length > 1), section };
  });
  const all = [...timed, ...(awaited.executed === null ? afterwards(s) : [])];
  if (all.length > 0 || awaited.executed !== null) return all;
  const text = "nothing happens by itself, because no running timer would change this";
  return [{ replicas: [], inMs: null, text, section: sections.patience }];
}

/** Returns null if the timer does not matter for the subject. */
function consequenceOf(s: Situation, { status }: Reporter, timer: string, { executed, messages }: Awaited): Describe | null {
  const { machines, slotWords } = s;
  const { timers } = s.protocol.explanations;
  const { lastExecuted, isPrimary, view } = status.machine;
  const isBehind = lastExecuted < (executed ?? Math.max(...machines.map((machine) => machine.lastExecuted)));
  if (timer === timers.catchUp && (isBehind || (messages && s.toleratesLies)))
    return (names, many) => `${names} ${many ? "report their" : "reports its"} progress, and the others send what is missing`;
  if (timer === timers.leader && isPrimary && (messages || executed !== null))
    return (names) =>
      `leader ${names.replace(/^replica /, "")} tells the others what is ${slotWords.decided}, and resends what they are missing`;
  if (executed !== null) return null;
  const unless = "unless a leader sends something first";
  if (timer === "view-change") return patience(s, status.machine);
  if (timer === "silence") return (names, many) => `${names} ${many ? "begin" : "begins"} phase 1 of a higher ballot, ${unless}`;
  if (timer === "election")
    return (names, many) => `${names} ${many ? "stand" : "stands"} for election in term ${viewName(view + 1)}, ${unless}`;
  return null;
}

/** Describes what happens when a view-change timer fires (§4.4). */
function patience({ replicas }: Situation, { view, viewChange, transfer, waiting }: MachineStatus): Describe {
  const [oldest] = waiting;
  const request = oldest === undefined ? "the waiting request" : `request ${requestText(oldest)}`;
  const missing =
    viewChange === null ? `${request} is not executed` : `replica ${view % replicas.length} has not sent a new-view`;
  return (names, many) => {
    const fire = `the view-change ${many ? "timers" : "timer"} of ${names} ${many ? "fire" : "fires"}`;
    if (viewChange === null && transfer !== null)
      return `${fire} and ${many ? "restart, because the replicas are" : "restarts, because the replica is"} behind`;
    const asks = `${many ? "they ask" : "it asks"} for view ${viewName(view + 1)} with primary ${(view + 1) % replicas.length}`;
    return `${fire}; if ${missing} by then, ${asks}`;
  };
}

/** Describes how a new view begins once enough replicas have asked for it. */
function afterwards(s: Situation): readonly Upcoming[] {
  const { quorum, weakQuorum, replicas, sections, core } = s;
  const canAsk = ({ status: { machine, timers } }: Reporter) =>
    machine.viewChange === null && machine.transfer === null && timers.some(({ timer }) => timer === "view-change");
  if (!s.toleratesLies || !s.heard.some(canAsk)) return [];
  const view = Math.max(...s.machines.map((machine) => machine.view)) + 1;
  const text =
    core.length < quorum
      ? `view ${viewName(view)} begins only after ${quorum} connected replicas have asked for it`
      : `when ${weakQuorum} replicas have asked, the others join; when ${quorum} have asked, replica ${view % replicas.length} begins view ${viewName(view)} and orders the waiting requests`;
  return [{ replicas: [], inMs: null, text, section: sections.viewChange }];
}
