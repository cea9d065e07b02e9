import { listed, type RequestName, SLOTS_SHOWN, viewName } from "@bft/core";
import { counted, replicasNamed } from "../terminal/text.js";
import { blockerOf, primaryProblem, whyNotProposed, whyNotStable } from "./blockers.js";
import { type Judgement, type Point, type Situation, shownSeq } from "./situation.js";
import { type Subject, sameRequest } from "./subject.js";

/** Judges a sequence number that no replica reports. */
export function judgeNumber(s: Situation, seq: number): Judgement {
  const { heard, sections, words, slotWords } = s;
  const section = sections.order;
  const blocker = blockerOf(s);
  const causes: readonly Point[] = blocker === null ? [] : [blocker];
  const machines = heard.map(({ status }) => status.machine);
  if (machines.length === 0)
    return { kind: "too-few", text: "is not known, because no replica answers", section: sections.model, causes };
  // A replica reports only its newest slots. Slot `seq` might be older.
  if (machines.some(({ slots }) => slots.length >= SLOTS_SHOWN && slots.every((slot) => slot.seq > seq)))
    return { kind: "not-shown", text: "is in progress, but the replicas report only newer numbers", section, causes };
  const refusal = refusedProposal(s);
  if (refusal !== null) return { kind: "waits-for-proposal", text: refusal, section, causes };
  const last = Math.max(0, ...machines.flatMap(({ lastExecuted, slots }) => [lastExecuted, ...slots.map((slot) => slot.seq)]));
  if (seq <= last) {
    if (blocker?.kind === "view-change") return { ...blocker, text: `is not decided: ${blocker.text}` };
    const text = `is missing: ${words.seq} ${last} is in use, but no replica has a ${slotWords.proposal} for ${seq}`;
    const why = `the ${words.primary} skipped it, or its ${slotWords.proposal} was lost; the next ${words.primary} fills the gap with a ${words.noOp}`;
    return { kind: "waits-for-proposal", text, section, causes: [...causes, { text: why, section: sections.viewChange }] };
  }
  const high = Math.max(...machines.map(({ highWaterMark }) => highWaterMark));
  if (seq > high) {
    const until = `until a later ${words.checkpoint} ${words.checkpointDone}; the next number is ${last + 1}`;
    const machine = machines.find(({ highWaterMark }) => highWaterMark === high);
    const isFull = last >= high && machine !== undefined;
    return {
      kind: "beyond-window",
      text: `is outside the window: nothing is ordered above H = ${high} ${until}`,
      section: sections.checkpoint,
      causes: isFull ? [{ text: whyNotStable(s, machine), section: sections.checkpoint }] : [],
    };
  }
  const waiting = Math.max(...machines.map(({ queued }) => queued));
  if (waiting === 0 || seq > last + 1) {
    const next = seq === last + 1 ? "it is the next number" : `the next number is ${last + 1}`;
    const text = `has not been used yet: ${next}${waiting === 0 ? ", and no request is waiting" : ""}`;
    return { kind: "unused", text, section, causes: waiting === 0 ? [] : causes };
  }
  const knownBy = heard.filter(({ status }) => status.machine.queued > 0).map(({ id }) => id);
  const why = blocker ?? whyNotProposed(s, knownBy);
  const text = `is the next number, but ${counted(waiting, "request is", "requests are")} still waiting: ${why.text}`;
  return { kind: blocker?.kind ?? "not-proposed", text, section: why.section };
}

/** Judges `subject` in a cluster that has ended and has a successor (docs/adr/0077). The outcome is final. */
export function judgeEnded(s: Situation, subject: Subject): Judgement {
  const { trace, sections, words } = s;
  const by = replicasNamed(trace.executed.map(({ replica }) => replica));
  const [first] = trace.executed;
  if (first !== undefined) {
    const at = subject.kind === "seq" ? "" : ` at ${words.seq} ${trace.seq}`;
    const text = `was executed${at} by ${by} in ${words.view} ${viewName(first.view)}, before the members of the cluster changed`;
    const refused = trace.serviceRefused;
    if (subject.kind === "seq" || refused === null) return { kind: "executed", text, section: sections.execution };
    return { kind: "refused-by-service", text: `${text}, but the service refused it: ${refused}`, section: sections.client };
  }
  if (subject.kind === "request") return judgeRequest(s, subject);
  const text = "was executed before the members of the cluster changed, but the traces do not contain it";
  return { kind: "collected", text, section: sections.checkpoint };
}

/** Returns null unless replicas refused a proposal for this sequence number. */
function refusedProposal({ refusals, slotWords }: Situation): string | null {
  const faults = refusals.filter(({ message, kind }) => message === slotWords.proposalKind && kind === "fault");
  const [first] = faults;
  if (first === undefined) return null;
  const by = [...new Set(faults.map(({ replica }) => replica))];
  return `waits for the ${slotWords.proposal}: ${replicasNamed(by)} refused the one from ${first.from}, because ${first.words}`;
}

export function seqOfRequest({ heard, trace }: Situation, request: RequestName): number | null {
  // After a view change, a request can appear under two sequence numbers. It is executed under only one of them.
  return trace.executed.length > 0 ? trace.seq : (shownSeq(heard, request) ?? trace.seq);
}

export function judgeRequest(s: Situation, request: RequestName): Judgement {
  const { heard, sections, config, trace, words } = s;
  const section = sections.client;
  const waitingAt = heard.flatMap(({ id, status }) =>
    status.machine.waiting.some((each) => sameRequest(each, request)) ? id : [],
  );
  const blocker = blockerOf(s);
  if (waitingAt.length > 0) {
    const why = blocker ?? whyNotProposed(s, waitingAt);
    return { kind: blocker?.kind ?? "not-proposed", text: `has no ${words.seq} yet: ${why.text}`, section: why.section };
  }
  if (request.client >= config.clients.length)
    return { kind: "unknown", text: `cannot exist: this cluster has clients 0 to ${config.clients.length - 1}`, section };
  if (trace.readOnly) {
    const needs = `its client needs ${s.answers} matching answers, and might not have them`;
    const text = `is a fast read, which no replica orders or remembers: ${trace.answered ? "its client has its answer" : needs}`;
    return { kind: "fast-read", text, section: "TOCS '02 §5.1.3" };
  }
  const refusal = refusedRequest(s);
  if (refusal !== null) return { kind: "refused", text: refusal, section };
  const wasSubmitted = trace.took.length > 0 || trace.invokedAt !== null;
  if (isCrowded(s) && (wasSubmitted || trace.gap !== null)) {
    const queued = Math.max(...heard.map(({ status }) => status.machine.queued));
    const waiting = `${counted(queued, "request is", "requests are")} waiting, and they report only the oldest`;
    const text = `is not among the requests that the replicas report: ${waiting}`;
    return { kind: "not-shown", text, section, causes: blocker === null ? [] : [blocker] };
  }
  if (!wasSubmitted) return { kind: "unknown", text: "is unknown: no replica, trace or client history mentions it", section };
  const now = heard.length === 0 ? "no replica answers" : "no replica that answers has it";
  const text =
    trace.took.length === 0 ? `was submitted by its client, but ${now}` : `reached ${replicasNamed(trace.took)}, but now ${now}`;
  const problem = heard.length === 0 ? null : primaryProblem(s);
  const keeps = s.protocol.toleratesLies
    ? "a restarted replica has forgotten its waiting requests; a client that is still waiting sends it to all replicas again"
    : `only the ${words.primary} keeps requests; a client that is still waiting sends it again`;
  return { kind: "lost", text, section, causes: [blocker ?? [], problem ?? [], { text: keeps, section }].flat() };
}

/** Returns null unless replicas refused the request itself and would refuse it again. */
function refusedRequest(s: Situation): string | null {
  const refusals = s.refusals.filter(({ message, kind }) => message === "request" && kind !== "repeat" && kind !== "timing");
  if (refusals.length === 0) return null;
  const by = [...new Set(refusals.map(({ replica }) => replica))];
  return `was refused by ${replicasNamed(by)}: ${listed([...new Set(refusals.map(({ words }) => words))])}`;
}

/** True if a replica has more unexecuted requests than its status can list. */
function isCrowded({ heard }: Situation): boolean {
  return heard.some(
    ({ status: { machine } }) =>
      machine.queued > machine.waiting.length ||
      machine.slots.some((slot) => !slot.executed && slot.requests > slot.contains.length),
  );
}
