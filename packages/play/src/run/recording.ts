import { distinct, EMPTY_DIGEST, groupBy } from "@bft/core";
import type { Chart, ReplicaState as RecordedState } from "./chart.js";
import { contentsOf, keyOf } from "./contents.js";
import { clientAt, type Facts, type Message, PHASES, type ReplicaState, Run } from "./run.js";

/** `bft trace --output run.html` writes this into the page. */
export interface Recording {
  readonly facts: Facts;
  /** A sentence about a problem that the checkers found. */
  readonly violation: string | null;
  readonly chart: Chart;
}

/** Real clocks and delays vary, so the picture gives each phase the same duration. */
const PHASE_MS = 100;
const GAP_MS = 14;
/** The sending times of a phase lie within this span, and so do its arrival times. */
const SPREAD_MS = 12;
/** The least time between two rows, in a chart without phases. */
const ROW_MS = 4;

/** Returns functions that convert a row of the chart to a time in the playback. */
export function timesOf(chart: Chart) {
  const hasPhases = chart.bands.length > 0;
  const rows = hasPhases ? [] : timesWithoutPhases(chart);
  const arrival = (row: number) => (hasPhases ? timeInPhase(chart, row) : (rows[row] ?? 0));
  const departure = (row: number) => arrival(row) - (hasPhases ? PHASE_MS - SPREAD_MS : 0);
  /** A crash or a lie comes just before the row's messages, because it can cause them. */
  const cause = (row: number) => Math.max(0, departure(row) - (hasPhases ? GAP_MS : ROW_MS) / 2);
  return { arrival, departure, cause };
}

type Times = ReturnType<typeof timesOf>;

function timesWithoutPhases({ messages, marks }: Chart): readonly number[] {
  const arriving = groupBy(messages, ({ arrivedRow }) => arrivedRow);
  const last = Math.max(0, ...messages.map(({ sentRow, arrivedRow }) => arrivedRow ?? sentRow), ...marks.map(({ row }) => row));
  const times: number[] = [];
  for (let row = 0; row <= last; row++) {
    const arrivals = (arriving.get(row) ?? []).map(({ sentRow }) => (times[sentRow] ?? 0) + PHASE_MS);
    times.push(Math.max((times[row - 1] ?? 0) + ROW_MS, ...arrivals));
  }
  return times;
}

function timeInPhase({ bands }: Chart, row: number): number {
  const found = bands.findLastIndex(({ from }) => from <= row);
  const index = Math.max(0, found);
  const { from = 0, to = 0 } = bands[index] ?? {};
  const share = to > from ? Math.min(1, (row - from) / (to - from)) : 1;
  return index * (PHASE_MS + GAP_MS) + PHASE_MS - SPREAD_MS + share * SPREAD_MS;
}

export function runOf({ facts, chart }: Pick<Recording, "facts" | "chart">): Run {
  const run = new Run(facts, true, chart.bands.length > 0, contentsOf(chart));
  const times = timesOf(chart);
  run.messages.push(...messagesIn(chart, run, times).sort((a, b) => a.sent - b.sent));
  for (const { from, lying, sent } of run.messages) if (lying && !run.lied.has(from)) run.lied.set(from, sent);
  addRequests(run, chart, times);
  addStates(run, chart, times);
  const liars = chart.lanes.flatMap(({ role, id, behaviour }) => (role === "replica" && behaviour !== null ? id : []));
  for (const execution of chart.executions) {
    const [{ seq, replica, digest }, at] = [execution, times.arrival(execution.row)];
    const first = run.executions.find((each) => each.seq === seq && !liars.includes(each.replica));
    if (first !== undefined && first.says !== digest && !liars.includes(replica))
      run.disagreement ??= { at, seq, replicas: [first.replica, replica] };
    run.execute({ ...execution, at });
  }
  for (const { row, lane, kind, text } of chart.marks) {
    const process = chart.lanes[lane ?? -1];
    if (kind === "evidence" && process?.behaviour === null) {
      const [at, accused] = [times.arrival(row), Number(/\d+$/.exec(text)?.[0])];
      run.caught.set(accused, Math.min(at, run.caught.get(accused) ?? at));
    } else if (process !== undefined && (kind === "crashed" || kind === "lies" || kind === "honest"))
      run.marks.push({ at: times.cause(row), replica: process.id, kind });
  }
  return run;
}

function messagesIn(chart: Chart, { contents, unnumbered, hasPhases }: Run, times: Times): Message[] {
  const ends = chart.lanes.map(({ role, id }) => (role === "client" ? clientAt(id) : id));
  return chart.messages.flatMap((message): Message | readonly Message[] => {
    const { id, from, to, label, detail, digest, view, seq, arrivedRow, fate, lying } = message;
    const phase = hasPhases || message.phase === "request" ? PHASES[message.phase] : "word";
    if (phase === undefined) return [];
    const says = phase === "word" ? `word ${label}` : keyOf(message);
    if (phase === "word") contents.call(`word ${label}`, label, false);
    if (seq !== null && says === EMPTY_DIGEST) unnumbered.add(seq);
    const sent = times.departure(message.sentRow);
    const arrival = arrivedRow === null ? sent + PHASE_MS : times.arrival(arrivedRow);
    const fields = { view, seq, digest, about: detail, signature: `${id}…` };
    return {
      from: ends[from] ?? 0,
      to: ends[to] ?? 0,
      phase: phase === "propose" && detail?.startsWith("relayed") === true ? "proof" : phase,
      seq,
      says,
      sent,
      arrives: Math.max(arrival, sent + 0.7 * PHASE_MS),
      lost: fate === "lost",
      lying,
      read: () => ({ signer: `${chart.lanes[from]?.role} ${chart.lanes[from]?.id}`, kind: label, fields }),
    };
  });
}

function addRequests(run: Run, chart: Chart, times: Times): void {
  for (const { id, from, detail, phase, sentRow } of chart.messages) {
    const client = chart.lanes[from];
    const says = `request ${id}`;
    if (phase !== "request" || client?.role !== "client" || run.requests.some((known) => known.says === says)) continue;
    const answered = chart.marks.find((mark) => mark.kind === "answered" && mark.lane === from && mark.row > sentRow);
    const value = answered?.text.replace(/^receives its answer: /, "") ?? null;
    const answer = answered === undefined ? null : { at: times.arrival(answered.row), ok: true, value };
    run.requests.push({ client: client.id, at: times.departure(sentRow), operation: detail ?? "", says, answer });
  }
  run.requests.sort((a, b) => a.at - b.at);
}

function addStates(run: Run, chart: Chart, times: Times): void {
  const executed = new Map(chart.executions.map(({ seq, digest }) => [seq, digest]));
  const messages = groupBy(run.messages, ({ seq }) => seq);
  const led = run.messages.filter(({ phase }) => phase === "propose" || phase === "lead");
  // If the chart begins with a proposal, its sender has led from the start. Otherwise, the first leader is unknown.
  const first = led[0]?.phase === "propose" ? led[0] : undefined;
  const slotOf = (replica: number, { slots }: RecordedState, at: number): ReplicaState["slot"] => {
    const last = slots.at(-1);
    if (last === undefined) return null;
    const heard = (messages.get(last.seq) ?? []).filter((each) => each.arrives <= at && each.to === replica);
    const digest = heard.find(({ phase }) => phase === "propose")?.says ?? executed.get(last.seq) ?? null;
    const contrary = heard.filter(({ phase, says }) => phase === "prepare" && says !== null && says !== digest);
    return { ...last, digest, contrary: distinct(contrary.map(({ from }) => from)) };
  };
  for (const { row, replica, state } of chart.states) {
    const before = run.states[replica]?.at(-1);
    const isCause = before !== undefined && (before.up !== (state.up !== false) || before.lie !== state.behaviour);
    const at = row < 0 ? 0 : Math.max(before?.at ?? 0, isCause ? times.cause(row) : times.arrival(row));
    run.states[replica]?.push({
      at,
      up: state.up !== false,
      // A recording doesn't name the leader.
      leader: (led.findLast(({ sent }) => sent <= at) ?? first)?.from ?? null,
      election: state.viewChange === null ? null : [replica],
      lastExecuted: state.lastExecuted ?? 0,
      lie: state.behaviour,
      slot: slotOf(replica, state, at),
    });
  }
}
