import { ascending, groupBy, type MachineStatus, replicasDo, sum, viewName } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import type { Inspection, SentMessage, Show, ShownRow } from "../scenario.ts";
import type { Situation } from "./situation.ts";
import { type Act, actsIn, type Topic } from "./topics.ts";

/** Replicas that do the same within this time share a row. */
const TOGETHER_MS = 100;
const ROWS_MAX = 40;

/**
 * The rows of a `show` step: what has happened since the request `since`, or else since the last such step.
 * @throws RangeError if the stage is not simulated
 */
export async function rowsOf({ topics, on, since }: Show, situation: Situation): Promise<readonly ShownRow[]> {
  const { stage, requests } = situation;
  if (stage.inspect === undefined) throw new RangeError("show needs the simulator; add --sim");
  const inspection = stage.inspect();
  const from = requests.find(({ name }) => since !== null && name === since)?.submittedAt ?? situation.shownUntil;
  situation.shownUntil = stage.now;
  const ids = on === null ? [...inspection.statuses.keys()] : await situation.select(on);
  const isShown = (topic: Topic) => topics.includes(topic);
  const { reasons } = protocolNamed(stage.protocol).explanations;
  const acts = actsIn(inspection.events, stage.system.replicas, reasons).filter(
    ({ at, topic, actor }) => at >= from && isShown(topic) && (actor.role === "client" || ids.includes(actor.id)),
  );
  const sent = inspection.sent.filter(({ at }) => at >= from);
  const rows = [
    ...actRows(acts, situation),
    ...(isShown("messages") ? tableRows(countsOf(sent)) : []),
    ...(isShown("state") ? tableRows(statesOf(inspection, ids)) : []),
  ];
  return rows.length > 0 ? rows : [{ at: null, text: "none" }];
}

/** Returns why the rows are not what the step expects, or null if they are. */
export function mismatchOf({ has, lacks }: Show, rows: readonly ShownRow[]): string | null {
  const isIn = (part: string) => rows.some(({ text }) => oneSpaced(text).includes(oneSpaced(part)));
  const missing = has.filter((part) => !isIn(part)).map((part) => `expected a row with: ${part}`);
  const unwanted = lacks.filter(isIn).map((part) => `expected no row with: ${part}`);
  return [...missing, ...unwanted].join("; ") || null;
}

/** Leaves out the middle of a long list, because its end usually has the outcome. */
export function shortened(rows: readonly ShownRow[]): readonly ShownRow[] {
  if (rows.length <= ROWS_MAX) return rows;
  const gap = { at: null, text: `(${rows.length - ROWS_MAX} more rows)` };
  return [...rows.slice(0, ROWS_MAX / 2), gap, ...rows.slice(-ROWS_MAX / 2)];
}

function oneSpaced(text: string): string {
  return text.replaceAll(/\s+/g, " ");
}

interface Group {
  readonly first: Act;
  /** How often each actor did it. */
  readonly times: Map<number, number>;
}

/** If a replica repeats itself, its first row counts that. Only executions always get a row. */
function actRows(acts: readonly Act[], { requests }: Situation): readonly ShownRow[] {
  const groups: Group[] = [];
  for (const act of acts) {
    const { actor, at } = act;
    const alike = groups.filter(({ first }) => first.verb === act.verb && first.rest === act.rest);
    const own = act.topic === "executions" ? undefined : alike.find(({ times }) => times.has(actor.id));
    const isJoinable = ({ first, times }: Group) =>
      actor.role === "replica" && !times.has(actor.id) && at - first.at <= TOGETHER_MS;
    const group = own ?? alike.find(isJoinable);
    if (group === undefined) groups.push({ first: act, times: new Map([[actor.id, 1]]) });
    else group.times.set(actor.id, (group.times.get(actor.id) ?? 0) + 1);
  }
  // The simulator numbers the clients in the order of their first requests.
  const clients = [...new Set(requests.map(({ client }) => client))];
  const nameOf = (client: number) => clients[client] ?? "the client";
  return groups.map(({ first: { at, topic, actor, verb, rest }, times }) => {
    const subject = actor.role === "client" ? `${nameOf(actor.id)} ${verb}s` : replicasDo(ascending(times.keys()), verb);
    const mentionsClients = topic === "requests" || topic === "views";
    const named = mentionsClients ? rest.replace(/\bclient (\d+)/, (_, id) => nameOf(Number(id))) : rest;
    return { at, text: `${subject} ${named}${timesText([...times.values()])}` };
  });
}

function timesText(times: readonly number[]): string {
  const most = Math.max(...times);
  if (most === 1) return "";
  return Math.min(...times) === most ? ` (${most} times)` : ` (up to ${most} times)`;
}

type Table = readonly (readonly string[])[];

function countsOf(sent: readonly SentMessage[]): Table {
  const kinds = [...groupBy(sent, ({ kind }) => kind)];
  const rows = kinds.map(([kind, some]) => [kind, `${new Set(some.map(({ from }) => from)).size}`, `${some.length}`]);
  return [["kind", "senders", "messages"], ...rows, ["total", "", `${sum(kinds, ([, some]) => some.length)}`]];
}

function statesOf({ statuses }: Inspection, ids: readonly number[]): Table {
  const rows = ids.map((id) => [`${id}`, ...cellsOf(statuses[id] ?? null)]);
  return [["replica", "view", "executed", "h", "H", "in its log", "waiting"], ...rows];
}

function cellsOf(status: MachineStatus | null): readonly string[] {
  if (status === null) return ["down"];
  const { view, viewChange, lastExecuted, lowWaterMark, highWaterMark, retained, queued } = status;
  const shownView = viewChange === null ? viewName(view) : `wants ${viewName(viewChange.view)}`;
  return [shownView, lastExecuted, lowWaterMark, highWaterMark, retained.slots, queued].map(String);
}

/** The first column is aligned to the left, and the others to the right. */
function tableRows(table: Table): readonly ShownRow[] {
  const widthOf = (column: number) => Math.max(...table.map((row) => row[column]?.length ?? 0));
  return table.map((row) => {
    const cells = row.map((cell, column) => (column === 0 ? cell.padEnd(widthOf(column)) : cell.padStart(widthOf(column))));
    return { at: null, text: cells.join("  ") };
  });
}
