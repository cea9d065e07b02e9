import { listed, type OperationResult, type TraceEvent } from "@bft/core";
import { answerText, operationsName } from "./words.ts";

/** One client of `bft submit --race`. */
export interface Rival {
  readonly client: number;
  readonly timestamp: number;
  readonly operations: readonly string[];
  readonly answer: Readonly<{ at: number; seq: number; results: readonly OperationResult[] }> | null;
}

/** The requests that one command has sent at the same time. `clients` names all that take part. */
export type Race = Readonly<{ clients: readonly number[]; rivals: readonly Rival[] }>;

const RACES_MAX = 8;

/** Follows the latest races in the clients' histories. Returns the same list if the event is about none. */
export function racesAfter(races: readonly Race[], event: TraceEvent): readonly Race[] {
  if (event.kind === "answered")
    return withRival(races, event, { answer: { at: event.at, seq: event.seq, results: event.results } });
  if (event.kind === "fell-back") return withRival(races, { ...event, timestamp: event.from }, { timestamp: event.timestamp });
  if (event.kind !== "invoked" || event.rivals === undefined) return races;
  const { client, timestamp, operations, rivals: clients } = event;
  const rival: Rival = { client, timestamp, operations, answer: null };
  const last = races.at(-1);
  if (last?.clients.join() === clients.join() && last.rivals.every((each) => each.client !== client))
    return races.with(-1, { clients, rivals: [...last.rivals, rival] });
  return [...races, { clients, rivals: [rival] }].slice(-RACES_MAX);
}

function withRival(races: readonly Race[], request: Pick<Rival, "client" | "timestamp">, news: Partial<Rival>): readonly Race[] {
  const isIt = ({ client, timestamp }: Rival) => client === request.client && timestamp === request.timestamp;
  const index = races.findLastIndex(({ rivals }) => rivals.some(isIt));
  const race = races[index];
  if (race === undefined) return races;
  return races.with(index, { ...race, rivals: race.rivals.map((each) => (isIt(each) ? { ...each, ...news } : each)) });
}

/** Such as `A race: client 0 got "yes" for "cas seat free Alice" and client 1 got "no" for "cas seat free Bob".` */
export function raceText({ clients, rivals }: Race): string {
  const inOrder = rivals.toSorted((a, b) => clients.indexOf(a.client) - clients.indexOf(b.client));
  const parts = inOrder.map(({ client, operations, answer }) => {
    const got = answer === null ? "has no answer" : `got ${answerText(answer.results)}`;
    return `client ${client} ${got} for ${operationsName(operations, operations.length)}`;
  });
  return `A race: ${listed(parts)}.`;
}
