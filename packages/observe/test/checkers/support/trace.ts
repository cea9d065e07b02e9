import type { ExecutedRequest, OperationResult, Retained, Statement, TraceEvent, UntimedEvent, ViewChangeClaim } from "@bft/core";
import type { ClusterFacts, Violation } from "../../../src/checkers/checker.ts";
import { Checks } from "../../../src/protocols/checks.ts";

export const FACTS: ClusterFacts = {
  protocol: "pbft",
  replicas: 4,
  faults: 1,
  clients: 2,
  checkpointInterval: 2,
  clientWindow: 4,
  batchOperationsMax: 16,
  liars: [],
  calm: false,
  timing: null,
  nullDigest: "null",
  historyComplete: true,
  exactOrder: true,
};

/** An incomplete trace. Earlier events are unknown, so only contradictions inside the trace count. */
export const PARTIAL: ClusterFacts = { ...FACTS, historyComplete: false };

export type Trace = readonly (UntimedEvent | Trace)[];

function flat(trace: Trace): UntimedEvent[] {
  return trace.flatMap((each) => (Array.isArray(each) ? flat(each as Trace) : [each as UntimedEvent]));
}

/** Returns everything that the checkers find in a trace and at its end. There is one event per millisecond. */
export function findings(facts: ClusterFacts, trace: Trace): Violation[] {
  const checks = new Checks(facts);
  const events = flat(trace).map((untimed, at): TraceEvent => ({ at, ...untimed }));
  const found = events.map((event) => checks.observe(event));
  return [...found, checks.finish(events.length)].filter((each) => each !== null);
}

export function verdict(facts: ClusterFacts, trace: Trace): Violation | null {
  return findings(facts, trace)[0] ?? null;
}

export function check(facts: ClusterFacts, ...trace: Trace): string {
  const first = verdict(facts, trace);
  return first === null ? "holds" : `${first.checker}: ${first.what}`;
}

const others = (replica: number) => [0, 1, 2, 3].filter((id) => id !== replica);

export function says(replica: number, statement: Statement, to: readonly number[] = others(replica)): UntimedEvent {
  return { kind: "sent", id: "ab12", replica, to, statement };
}

type Vote = "pre-prepare" | "prepare" | "commit";

export function votes(
  kind: Vote,
  replica: number,
  seq: number,
  digest: string,
  { view = 0, to = others(replica) }: { view?: number; to?: readonly number[] } = {},
): UntimedEvent {
  return says(replica, { kind, view, seq, digest }, to);
}

/** The normal case of §4.2 up to the commits: all of `replicas` vote, and every replica gets their votes. */
export function committed(seq: number, digest: string, replicas = [0, 1, 2, 3], view = 0): Trace {
  const primary = view % 4;
  return [
    votes("pre-prepare", primary, seq, digest, { view }),
    ...replicas.filter((id) => id !== primary).map((id) => votes("prepare", id, seq, digest, { view })),
    ...replicas.map((id) => votes("commit", id, seq, digest, { view })),
  ];
}

export const ok = (value: string | null = null): OperationResult => ({ ok: true, value });

export function request(client: number, timestamp: number, over: Partial<ExecutedRequest> = {}): ExecutedRequest {
  const base = { client, timestamp, operations: [`set x ${timestamp}`], results: [ok("done")] };
  return { ...base, ...over } as ExecutedRequest;
}

export function executes(
  replica: number,
  seq: number,
  digest: string,
  { view = 0, requests = [] }: { view?: number; requests?: readonly ExecutedRequest[] } = {},
): UntimedEvent {
  return { kind: "executed", replica, seq, view, digest, requests };
}

export function invokes(client: number, timestamp: number, operations = [`set x ${timestamp}`], readOnly = false): UntimedEvent {
  return { kind: "invoked", client, timestamp, operations, readOnly };
}

export function replies(replica: number, client: number, timestamp: number, seq: number, results = [ok("done")]): UntimedEvent {
  return { kind: "replied", id: "ab12", replica, client, timestamp, seq, view: 0, ordered: true, results };
}

export function accepts(client: number, timestamp: number, seq: number, results = [ok("done")]): UntimedEvent {
  return { kind: "answered", client, timestamp, seq, results };
}

export function starts(
  replica: number,
  over: Partial<{ view: number; lastExecuted: number; lowWaterMark: number; abstaining: boolean }> = {},
): UntimedEvent {
  return { kind: "started", replica, view: 0, lastExecuted: 0, lowWaterMark: 0, abstaining: false, ...over };
}

export const crashes = (replica: number): UntimedEvent => ({ kind: "crashed", replica });

export const lies = (replica: number): UntimedEvent => ({ kind: "behaves", replica, behaviour: "equivocate" });

/** Shows that the replica is running, and makes everything before it durable. */
export const status = (replica: number): UntimedEvent => says(replica, { kind: "other", message: "status" });

export const entersView = (replica: number, view: number): UntimedEvent => ({
  kind: "view-entered",
  replica,
  view,
  primary: view % 4,
});

export const asksForView = (replica: number, view: number): UntimedEvent => ({
  kind: "view-change-started",
  replica,
  view,
  because: "request 0/1 was not executed within 1000 ms",
});

export function claim(newView: number, prepared: ViewChangeClaim["prepared"] = [], stableSeq = 0): ViewChangeClaim {
  return { newView, stableSeq, prepared };
}

export const prepared = (view: number, seq: number, digest: string) => ({ view, seq, digest });

/** A view-change of this replica, as a new-view contains it. */
export const by = (replica: number, what: ViewChangeClaim) => ({ replica, ...what });

export const changesView = (replica: number, what: ViewChangeClaim): UntimedEvent =>
  says(replica, { kind: "view-change", ...what });

export function announces(
  replica: number,
  view: number,
  viewChanges: readonly (ViewChangeClaim & { readonly replica: number })[],
  prePrepares: readonly { readonly seq: number; readonly digest: string }[],
): UntimedEvent {
  return says(replica, { kind: "new-view", view, viewChanges, prePrepares });
}

export const attests = (replica: number, seq: number, stateDigest: string): UntimedEvent =>
  says(replica, { kind: "checkpoint", seq, stateDigest });

export const takesForStable = (replica: number, seq: number, stateDigest: string): UntimedEvent => ({
  kind: "checkpoint-stable",
  replica,
  seq,
  stateDigest,
});

export const installs = (replica: number, seq: number, stateDigest: string): UntimedEvent => ({
  kind: "state-installed",
  replica,
  seq,
  stateDigest,
});

const NOTHING_KEPT: Retained = {
  slots: 0,
  votes: 0,
  requests: 0,
  batches: 0,
  viewChanges: 0,
  checkpointVotes: 0,
  snapshots: 0,
};

export const keeps = (replica: number, retained: Partial<Retained>): UntimedEvent => ({
  kind: "retained",
  replica,
  retained: { ...NOTHING_KEPT, ...retained },
});
