import type { TraceEvent } from "@bft/core";

/** Each stream must be in chronological order. Equal times keep the order of the streams. */
export function* mergedByTime<Item extends { readonly at: number }>(streams: readonly Iterable<Item>[]): Generator<Item> {
  const iterators = streams.map((stream) => stream[Symbol.iterator]());
  const heads = iterators.map((iterator): Item | undefined => iterator.next().value);
  const timeOf = (stream: number) => heads[stream]?.at ?? Number.POSITIVE_INFINITY;
  for (;;) {
    let earliest = 0;
    for (let stream = 1; stream < heads.length; stream++) if (timeOf(stream) < timeOf(earliest)) earliest = stream;
    const item = heads[earliest];
    if (item === undefined) return;
    yield item;
    heads[earliest] = iterators[earliest]?.next().value;
  }
}

const AHEAD = 4096;
/** The merge remembers at least this many sent messages. */
const REMEMBERED = 1 << 16;

/**
 * Merges by time, but puts a `sent` event before the message's arrival, if it is among the next `ahead` events of its
 * stream.
 */
export function* mergedCausally(streams: readonly Iterable<TraceEvent>[], ahead = AHEAD): Generator<TraceEvent> {
  const processes = streams.map((stream) => new Process(stream, ahead));
  let sent = new Set<string>();
  let sentBefore = new Set<string>();
  for (;;) {
    const waiting = processes.filter(({ head }) => head !== null);
    if (waiting[0] === undefined) return;
    const free = waiting.filter((process) => blockerOf(process) === null);
    const earliest = (free.length > 0 ? free : cycleFrom(waiting[0])).reduce((best, each) => (each.at < best.at ? each : best));
    const event = earliest.take();
    for (const name of sentBy(event)) sent.add(name);
    if (sent.size >= REMEMBERED) [sentBefore, sent] = [sent, new Set()];
    yield event;
  }

  /** Returns the process that has yet to send the message that `process` needs next. */
  function blockerOf(process: Process): Process | null {
    const name = process.head === null ? null : neededBy(process.head);
    if (name === null || sent.has(name) || sentBefore.has(name)) return null;
    return processes.find((other) => other !== process && other.willSend(name)) ?? null;
  }

  /** Follows the blockers to processes that wait for each other. Only a liar's trace can cause such a cycle. */
  function cycleFrom(process: Process, path: readonly Process[] = []): readonly Process[] {
    if (path.includes(process)) return path.slice(path.indexOf(process));
    return cycleFrom(blockerOf(process) ?? process, [...path, process]);
  }
}

function sentBy(event: TraceEvent): readonly string[] {
  if (event.kind === "sent" || event.kind === "relayed") return [event.id];
  if (event.kind === "replied") return [event.id, `answer ${event.client}#${event.timestamp}`];
  return event.kind === "invoked" || event.kind === "fell-back" ? [`client ${event.client}#${event.timestamp}`] : [];
}

function neededBy(event: TraceEvent): string | null {
  if (event.kind === "answered") return `answer ${event.client}#${event.timestamp}`;
  if (event.kind === "dropped") return event.id;
  if (event.kind !== "took") return null;
  return event.timestamp !== null && event.via === event.signer ? `${event.signer}#${event.timestamp}` : event.id;
}

class Process {
  readonly #events: Iterator<TraceEvent>;
  readonly #ahead: number;
  readonly #read: TraceEvent[] = [];
  /** For each message: the last event in `#read` that sends it. */
  readonly #sends = new Map<string, TraceEvent>();
  #hasCrashed = false;

  constructor(events: Iterable<TraceEvent>, ahead: number) {
    this.#events = events[Symbol.iterator]();
    this.#ahead = ahead;
    this.#readOn();
  }

  get head(): TraceEvent | null {
    return this.#read[0] ?? null;
  }

  get at(): number {
    return this.head?.at ?? Number.POSITIVE_INFINITY;
  }

  willSend(name: string): boolean {
    return this.#sends.has(name);
  }

  take(): TraceEvent {
    const event = this.#read.shift() as TraceEvent;
    for (const name of sentBy(event)) if (this.#sends.get(name) === event) this.#sends.delete(name);
    this.#readOn();
    return event;
  }

  /**
   * Reads ahead, but not past a restart.
   * A crash can erase a `sent` event, and the restarted process can send that message again.
   * If the second `sent` event were visible, a receiver of the first copy would wrongly wait for it.
   */
  #readOn(): void {
    while (this.#read.length < this.#ahead) {
      if (this.#hasCrashed && this.#read.at(-1)?.kind === "started") return;
      const next = this.#events.next();
      if (next.done === true) return;
      this.#read.push(next.value);
      if (next.value.kind === "crashed") this.#hasCrashed = true;
      for (const name of sentBy(next.value)) this.#sends.set(name, next.value);
    }
  }
}
