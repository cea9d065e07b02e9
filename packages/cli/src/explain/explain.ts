import { setTimeout } from "node:timers/promises";
import { ascending, type MachineStatus, type RequestName, requestText, type SlotStatus, truthy, viewName } from "@bft/core";
import { dirFlag } from "@bft/replica";
import { type Cluster, clusterAt, clustersIn, refuseIfEnded, refuseIfStopped } from "../cluster/cluster.js";
import { collectFiles } from "../cluster/collect.js";
import { isHonest, type Observation, stateOf } from "../cluster/model/model.js";
import { unsignedKinds } from "../cluster/unauthenticated.js";
import { CliError } from "../command-line/errors.js";
import { lookAt } from "../status/status.js";
import { submitToTry } from "../submit/mistyped.js";
import { idsOf, missingText, printable } from "../terminal/text.js";
import { blockerOf } from "./blocker.js";
import { adviceFor, faultsOf, refusalsOf } from "./faults.js";
import { judgeAnswer, judgeByTraces, judgeExecuted, judgeInFlight } from "./judge-ordered.js";
import { judgeEnded, judgeNumber, judgeRequest, seqOfRequest } from "./judge-unordered.js";
import type { Judgement, Phase, Point, Situation } from "./situation.js";
import { KINDS, shownSeq, situationOf, slotOf, voteAwaited } from "./situation.js";
import { type Subject, sameRequest } from "./subject.js";
import { noTrace, readTrace } from "./trace-search.js";
import { upcoming } from "./upcoming.js";

const UNANSWERED_MS_MAX = 1_000;
const COLLECT_MS = 15_000;

/** Also searches the earlier clusters, which ended when the members changed. If `asked` is null, `subjectNow` chooses what to explain. */
export async function explainIn(cluster: Cluster, asked: Subject | null, onStep: (doing: string) => void): Promise<Explanation> {
  if (asked === null) {
    refuseIfEnded(cluster.dir);
    refuseIfStopped(cluster);
  }
  if (asked?.kind === "seq") return explainOne(await clusterAt(cluster, asked.seq), asked, onStep);
  const first = await explainOne(cluster, asked, onStep);
  if (asked === null && first.subject.kind === "seq") {
    // If nothing has happened since the members changed, the newest sequence number is from before the change.
    const owner = await clusterAt(cluster, first.subject.seq);
    return owner.dir === cluster.dir ? first : explainOne(owner, first.subject, onStep);
  }
  if (asked === null || first.seq !== null) return first;
  const others = (await clustersIn(cluster)).filter(({ dir }) => dir !== cluster.dir);
  let known = first;
  for (const other of others) {
    const explanation = await explainOne(other, asked, onStep);
    if (explanation.seq !== null) return explanation;
    if (!known.known) known = explanation;
  }
  return known;
}

async function explainOne(cluster: Cluster, asked: Subject | null, onStep: (doing: string) => void): Promise<Explanation> {
  onStep("asking the replicas");
  const { replicas } = await lookAt(cluster);
  const subject = asked ?? subjectNow(replicas);
  if (subject === null) {
    if (replicas.some(({ answers }) => answers))
      throw new CliError("nothing-to-explain", `there has been no request yet; submit one with: ${submitToTry(cluster)}`);
    const next = `see: bft status${dirFlag(cluster.dir)}`;
    throw new CliError("no-answer", `no replica answers, so the waiting requests are not known; ${next}`);
  }
  const missing = await collectFiles(cluster, { wanted: ["events"], timeoutMs: COLLECT_MS, onStep });
  onStep("reading the traces");
  const trace = readTrace(cluster, subject, subject.kind === "seq" ? subject.seq : shownSeq(replicas, subject));
  const gap = truthy([...missing, trace.gap]).join("; ") || null;
  return explainSlot(situationOf(cluster, replicas, { ...trace, gap }), subject);
}

export function subjectNow(replicas: readonly Observation[]): Subject | null {
  const machines = replicas.filter(isHonest).map(({ status }) => status.machine);
  const [oldest] = machines.flatMap(({ waiting }) => waiting.slice(0, 1));
  if (oldest !== undefined) return { kind: "request", ...oldest };
  const slots = machines.flatMap((machine) => machine.slots);
  // Skip empty batches if possible, because in HotStuff an empty batch follows each request.
  const empty = new Set(slots.flatMap(({ seq, prePrepared, requests }) => (prePrepared && requests === 0 ? seq : [])));
  const seqs = [...machines.map(({ lastExecuted }) => lastExecuted), ...slots.map((slot) => slot.seq)];
  const seq = Math.max(0, ...seqs.filter((each) => !empty.has(each))) || Math.max(0, ...seqs);
  return seq === 0 ? null : { kind: "seq", seq };
}

/** Never throws, because the caller already has an error to report. */
export async function explainUnanswered(cluster: Cluster, request: RequestName): Promise<Explanation | null> {
  try {
    const seen = await Promise.race([lookAt(cluster), setTimeout(UNANSWERED_MS_MAX, null, { ref: false })]);
    if (seen === null) return null;
    // The caller has just submitted the request, so mark it as submitted. The value of `invokedAt` does not matter, unless it is null.
    const trace = { ...noTrace(""), gap: null, invokedAt: 0 };
    return explainSlot(situationOf(cluster, seen.replicas, trace), { kind: "request", ...request });
  } catch {
    return null;
  }
}

function unproven({ auth, protocol }: Situation["config"]): string | null {
  if (auth === "none")
    return "this cluster does not sign its messages (bft up --auth none), so nobody has verified the senders that are named here";
  if (auth !== "macs") return null;
  return `${unsignedKinds(protocol)} carry no signatures (--auth macs), so nobody can prove who sent them`;
}

/** `bft explain --json` prints this object. Fields can be added, but existing ones never change. */
export type Explanation = ReturnType<typeof explainSlot>;

export function explainSlot(s: Situation, subject: Subject) {
  const { dir, config, protocol, replicas, trace } = s;
  const seq = subject.kind === "seq" ? subject.seq : seqOfRequest(s, subject);
  const { kind, text, section, causes = [] } = judge(s, subject, seq);
  const verdict: Point = { text, section: section === "" ? null : section };
  const { isFinal = false, hasChart = true } = KINDS[kind];
  const awaited = { executed: kind === "behind" ? seq : null, messages: kind.startsWith("waits-for-") && blockerOf(s) === null };
  return {
    dir,
    protocol: protocol.name,
    subject,
    kind,
    known: kind !== "unknown",
    verdict,
    seq,
    ...requestsIn(s, seq),
    replicas: replicas.map((replica) => progressOf(s, replica, subject, seq)),
    /** The likeliest cause comes first. */
    causes: distinct(verdict, truthy(isFinal ? causes : [...causes, ...faultsOf(s)])),
    refusals: isFinal ? [] : refusalsOf(s),
    next: isFinal || kind === "diverged" ? [] : upcoming(s, awaited),
    advice: isFinal ? null : adviceFor(s, kind),
    chart: seq === null || !hasChart ? null : `bft trace --seq ${seq}${dirFlag(dir)}`,
    /** Why the explanation might be incomplete or wrong. */
    notes: truthy([trace.gap, unproven(config)]),
  };
}

function judge(s: Situation, subject: Subject, seq: number | null): Judgement {
  const about = (name: string, judgement: Judgement): Judgement => ({ ...judgement, text: `${name} ${judgement.text}` });
  const name = subject.kind === "seq" ? `${s.words.seq} ${subject.seq}` : `request ${requestText(subject)}`;
  if (s.isOver) return about(name, judgeEnded(s, subject));
  if (subject.kind === "seq") return about(name, judgeSlot(s, subject.seq));
  if (seq === null) return about(name, judgeRequest(s, subject));
  const answer = judgeAnswer(s, seq);
  return answer === null ? about(`${name} is in ${s.words.seq} ${seq}, which`, judgeSlot(s, seq)) : about(name, answer);
}

function judgeSlot(s: Situation, seq: number): Judgement {
  return judgeExecuted(s, seq) ?? judgeInFlight(s, seq) ?? judgeByTraces(s) ?? judgeNumber(s, seq);
}

function requestsIn({ heard, trace }: Situation, seq: number | null) {
  const slots = seq === null ? [] : heard.flatMap((replica) => slotOf(replica, seq) ?? []);
  const { contains, requests } = slots.find((slot) => slot.contains.length > 0) ?? { contains: trace.requests, requests: 0 };
  return { requests: contains, requestCount: Math.max(requests, contains.length) };
}

function distinct(verdict: Point, points: readonly Point[]): readonly Point[] {
  const plain = ({ text }: Point) => text.replace(/\b(primary|leader|replicas?) (?=\d)/g, "");
  const shown = [verdict, ...points].map(plain);
  return points.filter((point, index) => !shown.slice(0, index + 1).some((each) => each.includes(plain(point))));
}

export type ReplicaProgress = ReturnType<typeof progressOf>;

function progressOf(s: Situation, replica: Observation, subject: Subject, seq: number | null) {
  const machine = replica.answers ? (replica.status?.machine ?? null) : null;
  const slot = seq === null ? null : slotOf(replica, seq);
  const hadExecuted = s.isOver && seq !== null && (s.trace.lastExecuted.get(replica.id) ?? 0) >= seq;
  const phase = machine === null ? phaseByTrace(s, replica.id, hadExecuted) : phaseOf(machine, slot, subject, seq);
  const state = s.isOver ? ("ended" as const) : stateOf(replica);
  const isChanging = machine !== null && machine.viewChange !== null && (state === "primary" || state === "backup");
  return {
    replica: replica.id,
    state: isChanging ? ("view-change" as const) : state,
    phase,
    view: slot?.view ?? machine?.view ?? null,
    digest: slot?.digest ?? null,
    votes: slot === null ? null : votesAwaited(s, replica, slot, phase),
    contrary: slot?.contrary ?? [],
    note: machine === null ? traceNote(s, replica.id, seq, hadExecuted) : noteOf(s, replica, machine, phase, seq),
  };
}

function phaseByTrace({ isOver, trace }: Situation, id: number, hadExecuted: boolean): Phase {
  if (hadExecuted) return "executed";
  return isOver && trace.lastExecuted.has(id) ? "nothing" : "unknown";
}

function phaseOf(machine: MachineStatus, slot: SlotStatus | null, subject: Subject, seq: number | null): Phase {
  if (seq !== null && machine.lastExecuted >= seq) return "executed";
  if (slot?.committed) return "committed";
  if (slot?.prePrepared) return slot.prepared ? "prepared" : "pre-prepared";
  const isWaiting = subject.kind === "request" && machine.waiting.some((each) => sameRequest(each, subject));
  return isWaiting ? "requested" : "nothing";
}

function votesAwaited(s: Situation, replica: Observation, slot: SlotStatus, phase: Phase) {
  if (phase !== "pre-prepared" && phase !== "prepared") return null;
  // If the protocol does not tolerate lies, only the leader counts votes.
  if (!s.toleratesLies && !replica.status?.machine.isPrimary) return null;
  const { of, have } = voteAwaited(s, slot);
  const missing = idsOf(s.replicas).filter((id) => !have.includes(id) && id !== replica.id);
  return { of, needed: s.quorum, have: ascending(have), missing };
}

function noteOf(s: Situation, replica: Observation, machine: MachineStatus, phase: Phase, seq: number | null): string {
  const { trace, words } = s;
  const { lowWaterMark, transfer, viewChange, lastExecuted, abstaining } = machine;
  const behaviour = replica.status?.behaviour ?? null;
  const voted = phase === "nothing" && seq !== null ? trace.voted.find((each) => each.replica === replica.id) : undefined;
  const parts = [
    voted && `sent its ${voted.kind} in ${words.view} ${viewName(voted.view)}`,
    behaviour !== null && `lies: ${printable(behaviour)}`,
    phase === "executed" && seq !== null && seq <= lowWaterMark && `at or below h = ${lowWaterMark}`,
    transfer && `fetches the state at ${transfer.seq}: ${transfer.fetched} parts received${missingText(transfer)}`,
    viewChange && `wants ${words.view} ${viewName(viewChange.view)}`,
    abstaining && "does not vote",
    seq !== null && phase !== "executed" && lastExecuted < seq - 1 && `has executed ${lastExecuted}`,
  ];
  return parts.filter(Boolean).join(", ");
}

function traceNote({ trace }: Situation, id: number, seq: number | null, hadExecuted: boolean): string {
  if (seq === null || hadExecuted) return "";
  if (trace.executed.some(({ replica }) => replica === id)) return "had executed it, according to its trace";
  const voted = trace.voted.find(({ replica }) => replica === id);
  if (voted !== undefined) return `had sent its ${voted.kind}, according to its trace`;
  const last = trace.lastExecuted.get(id);
  return last === undefined ? "" : `had executed ${last}, according to its trace`;
}
