import { reasonOf } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { replicasNamed } from "@bft/basics/format";
import { groupBy, type RequestName, readTraceEvent, type Statement, type TraceEvent } from "@bft/core";
import { type Account, Ledger, type Rules, requestKey, type Skip, skipOf } from "@bft/observe/account";
import { ClusterTrace, type TraceWindow, traceNow } from "@bft/replica";
import { rulesIn } from "../account/live-accounts.ts";
import { type Cluster, crashedIn } from "../folder/cluster.ts";
import { isAmong, type Subject } from "./subject.ts";

/** A request that one replica has skipped at `seq`. */
export type SkipAt = Skip & Readonly<Record<"replica" | "seq", number>>;

/** What the traces say about a request or a sequence number. */
export interface TraceFacts {
  /** Why the traces are incomplete. */
  readonly gap: string | null;
  readonly account: Account | null;
  /**
   * Null until a replica has executed the subject.
   * Before that, a liar could claim any sequence number for a request.
   */
  readonly seq: number | null;
  /** Where a request that no replica has executed was proposed last. */
  readonly proposed: { readonly seq: number; readonly view: number } | null;
  readonly requests: readonly RequestName[];
  readonly executed: readonly { readonly replica: number; readonly view: number }[];
  /** Where replicas have skipped the request, or what they have skipped at the sequence number. */
  readonly skips: readonly SkipAt[];
  /** Where a status shows the request, although a replica has executed that sequence number without it. */
  readonly passedOver: readonly number[];
  /** The id under which the request's client has submitted it again. */
  readonly resentAs: RequestName | null;
  /** The service's message for the first operation that failed. */
  readonly serviceRefused: string | null;
  readonly invoked: boolean;
  readonly answered: boolean;
  readonly readOnly: boolean;
  /** The latest vote or proposal of each replica. */
  readonly voted: ReadonlyMap<number, { readonly kind: string; readonly view: number }>;
  readonly refusals: readonly Readonly<{ replica: number; from: string; message: string; reason: string; count: number }>[];
  /** The replicas that have taken the request in. */
  readonly took: readonly number[];
  readonly replies: readonly { readonly replica: number; readonly answer: string }[];
  readonly lastExecuted: ReadonlyMap<number, number>;
  readonly accused: readonly number[];
}

export function noTrace(gap: string | null): TraceFacts {
  return searchFor({ kind: "seq", seq: 0 }, null).facts(gap);
}

const READ_MS_MAX = 5_000;
const EVENTS_PER_CHECK = 4_096;
const END_BYTES = 8 << 20;
/** A sequence number that is still open began within this much of a trace's end. */
const OPEN_BYTES = 2 << 20;
const NOT_TRACED = `this cluster records no traces, so this shows only what the replicas report now; to record traces: ${bft`up --trace full`}`;
const DELETED = "the oldest part of the traces has been deleted";

/** `seq` is the subject's sequence number, if known. Never throws. */
export function readTrace(cluster: Cluster, subject: Subject, seq: number | null, withinMs = READ_MS_MAX): TraceFacts {
  const read = (number: number | null, window: TraceWindow) => readWindow(cluster, subject, number, window, withinMs);
  try {
    // Replicas work on at most two checkpoint intervals at once (§4.3).
    // So all messages about `seq` are within this distance of it.
    const ahead = 2 * cluster.config.limits.checkpointInterval;
    const around = (number: number) => read(number, { kind: "seq", seq: number, ahead });
    if (subject.kind === "seq") return around(subject.seq);
    const recent = seq === null ? read(null, { kind: "end", bytes: END_BYTES }) : around(seq);
    // Only the whole traces show that a skipped request was not executed earlier.
    const mightBeRepeat = recent.seq === null && (recent.skips.length > 0 || recent.refusals.some(isTooOld));
    const isFound = seq !== null || recent.executed.length + recent.took.length > 0;
    const found = isFound && !mightBeRepeat ? recent : read(seq, { kind: "all" });
    // An account needs its number from the beginning.
    const number = found.seq ?? found.skips.at(-1)?.seq ?? seq;
    if (number !== null) return number === seq ? found : { ...found, account: around(number).account };
    return found.took.length === 0 ? found : { ...found, proposed: lastProposal(cluster, subject) };
  } catch (error) {
    return noTrace(`the traces cannot be read: ${reasonOf(error)}`);
  }
}

/** The request has been executed before, or never will be. The replica no longer knows which. */
export function isTooOld({ reason }: { readonly reason: string }): boolean {
  return reason === "request-too-old";
}

function lastProposal(cluster: Cluster, subject: Subject): TraceFacts["proposed"] {
  const trace = new ClusterTrace(cluster.dir, cluster.config, traceNow(), { kind: "end", bytes: OPEN_BYTES });
  const ledger = new Ledger(rulesIn(cluster));
  for (const event of trace.causalEvents(crashedIn(cluster))) tell(ledger, event);
  const proposals = ledger.takeChanged().flatMap((seq) => {
    const { request = null, acts = [] } = ledger.accountOf(seq) ?? {};
    const view = acts.findLast(({ kind, leader }) => kind === "round" && leader !== null)?.view ?? null;
    return request !== null && view !== null && isAmong(subject, [request]) ? { seq, view } : [];
  });
  return proposals.sort((a, b) => a.view - b.view).at(-1) ?? null;
}

function tell(ledger: Ledger, event: TraceEvent): void {
  const valid = readTraceEvent(event);
  if (valid !== null) ledger.observe(valid);
}

function readWindow(cluster: Cluster, subject: Subject, seq: number | null, window: TraceWindow, withinMs: number): TraceFacts {
  const { dir, config } = cluster;
  const trace = new ClusterTrace(dir, config, traceNow(), window);
  const search = searchFor(subject, seq, rulesIn(cluster));
  const deadline = performance.now() + withinMs;
  let count = 0;
  let isLate = false;
  for (const event of trace.causalEvents(crashedIn(cluster))) {
    count += 1;
    search.observe(event);
    isLate = count % EVENTS_PER_CHECK === 0 && performance.now() > deadline;
    if (isLate) break;
  }
  // Ignore the histories if one has ended, because an answered request could look unanswered.
  if (!trace.histories.ended) for (const event of trace.histories.events) search.observeClient(event);
  const facts = search.facts(isLate ? "the traces are so long that only their beginning was read" : gapIn(trace, count));
  // If tracing is off, any traces are from an earlier run, so they do not show the replicas' progress.
  return config.trace === "full" ? facts : { ...facts, gap: NOT_TRACED, lastExecuted: new Map() };
}

function gapIn(trace: ClusterTrace, events: number): string | null {
  if (events === 0) return "this cluster has no traces, so this shows only what the replicas report now";
  const damaged = trace.summaries().find(({ damage }) => damage !== null);
  if (damaged !== undefined) return `the trace of replica ${damaged.replica} ends early, because ${damaged.damage}`;
  if (trace.isWhole()) return null;
  const absent = trace.summaries().filter((each) => each.events === 0 && !each.fromTheBeginning);
  const why = absent.length > 0 ? `nothing of ${replicasNamed(absent)} is in the traces` : DELETED;
  return `${why}, so this might not show everything`;
}

/** The search might learn only later that a refused message is about the subject. */
const DROPPED_KEPT = 50_000;

type EventOf<Kind> = Extract<TraceEvent, { kind: Kind }>;

export function searchFor(subject: Subject, seq: number | null, rules: Rules | null = null) {
  const ledger = seq === null || rules === null ? null : new Ledger(rules, new Set([seq]));
  const key = subject.kind === "request" ? requestKey(subject) : null;
  const names = (name: RequestName) => isAmong(subject, [name]);
  let found = seq;
  const request = {
    serviceRefused: null as string | null,
    invoked: false,
    answered: false,
    readOnly: false,
    resentAs: null as RequestName | null,
  };
  const skips: SkipAt[] = [];
  const passedOver = new Set<number>();
  let requests: readonly RequestName[] = [];
  const views = new Map<number, number>();
  const voted = new Map<number, { readonly kind: string; readonly view: number }>();
  const replies = new Map<number, string>();
  const lastExecuted = new Map<number, number>();
  const took = new Set<number>();
  const accused = new Set<number>();
  const ids = new Set<string | null>();
  let dropped: EventOf<"dropped">[] = [];

  function isAbout(statement: Statement): boolean {
    if (statement.kind === "accept") return statement.values.some((value) => value.seq === found);
    return "view" in statement && "seq" in statement && statement.seq === found;
  }

  function onExecuted({ replica, seq, view, requests: executed, skipped = [] }: EventOf<"executed">): void {
    const own = executed.find(names);
    const wanted = skipped.filter((each) => (subject.kind === "seq" ? seq === found : names(each)));
    // The account knows of executions that the replica has forgotten.
    const account = subject.kind === "seq" && wanted.length > 0 ? ledger?.accountOf(seq) : null;
    const ofAccount = account?.executions.find((each) => each.replica === replica)?.skipped;
    for (const skip of ofAccount ?? wanted.map((each) => skipOf(each))) skips.push({ ...skip, replica, seq });
    if (subject.kind === "request" && own === undefined && seq === found) passedOver.add(seq);
    if (subject.kind === "request" ? own === undefined : seq !== found) return;
    found = seq;
    views.set(replica, view);
    requests = executed.map(({ client, timestamp }) => ({ client, timestamp }));
    const refused = own?.results.find(({ ok }) => !ok);
    if (refused !== undefined) request.serviceRefused = refused.value ?? "it gave no reason";
  }

  return {
    observe(event: TraceEvent): void {
      if (ledger !== null) tell(ledger, event);
      if (event.kind === "started") lastExecuted.set(event.replica, event.lastExecuted);
      if (event.kind === "state-installed" || event.kind === "executed") lastExecuted.set(event.replica, event.seq);
      if (event.kind === "executed") onExecuted(event);
      if (event.kind === "sent" && "view" in event.statement && isAbout(event.statement)) {
        const { kind, view } = event.statement;
        ids.add(event.id);
        voted.set(event.replica, { kind, view });
      }
      if (event.kind === "took" && event.message === "request" && `${event.signer}#${event.timestamp}` === key) {
        took.add(event.replica);
        ids.add(event.id);
      }
      if (event.kind === "dropped" && event.id !== null) {
        dropped.push(event);
        // Remove many messages at once, because each removal copies the list.
        if (dropped.length > 2 * DROPPED_KEPT) dropped = dropped.slice(-DROPPED_KEPT);
      }
      // Answers are compared as strings, so the order of the fields must be fixed.
      if (event.kind === "replied" && names(event))
        replies.set(event.replica, JSON.stringify([event.seq, event.results.map(({ ok, value }) => [ok, value])]));
      if (event.kind === "evidence" && isAbout(event.first)) accused.add(event.accused);
    },
    observeClient(event: TraceEvent): void {
      if (event.kind === "fell-back" && names({ client: event.client, timestamp: event.from }))
        request.resentAs = { client: event.client, timestamp: event.timestamp };
      if (!("client" in event) || !("timestamp" in event) || !names(event)) return;
      if (event.kind === "answered") request.answered = true;
      else request.invoked = true;
      if (event.kind === "invoked") request.readOnly = event.readOnly;
    },
    /** @param gap why the traces are incomplete */
    facts(gap: string | null): TraceFacts {
      const refusals = dropped.flatMap(({ id, replica, from, message, reason }) =>
        ids.has(id) ? { replica, from, message, reason } : [],
      );
      const alike = groupBy(refusals, (refusal) => JSON.stringify(refusal));
      return {
        gap,
        account: ledger?.accountOf(seq ?? 0) ?? null,
        seq: views.size > 0 ? found : null,
        proposed: null,
        requests,
        executed: [...views].map(([replica, view]) => ({ replica, view })),
        skips,
        passedOver: [...passedOver],
        ...request,
        voted,
        refusals: Array.from(alike.values(), (equal) => ({ ...equal[0], count: equal.length })),
        took: [...took],
        replies: [...replies].map(([replica, answer]) => ({ replica, answer })),
        lastExecuted,
        accused: [...accused],
      };
    },
  };
}
