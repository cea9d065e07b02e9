import { setTimeout } from "node:timers/promises";
import { CliError } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { dirFlag } from "@bft/basics/errors";
import { idsOf, missingText, printable } from "@bft/basics/format";
import { ascending, type RequestName, type SlotStatus, stakeOf, truthy, without } from "@bft/core";
import { type Finding, liesShownBy, type RequestFate, requestWords } from "@bft/observe/account";
import { type Fork, isSpread, type ReplicaStatus } from "@bft/replica";
import { type Cluster, clusterAt, clustersIn, refuseIfEnded, refuseIfStopped } from "../folder/cluster.ts";
import { collectFiles } from "../folder/collect.ts";
import { submitToTry } from "../folder/examples.ts";
import { unsignedKinds } from "../folder/unsigned.ts";
import { rememberForkIn } from "../look/cluster-watch.ts";
import { askForLogs } from "../look/logs.ts";
import { lookAt } from "../look/look.ts";
import { faultList } from "../model/fault-list.ts";
import { forkOf } from "../model/fork.ts";
import { type ClusterModel, isHonest, machinesOf, type Observation, type ShownState, stateOf } from "../model/model.ts";
import { type PoolDrops, poolDropsIn } from "../model/pool.ts";
import { fateOf, judgeSkipped, skipClause, withSkipsIn } from "./fate.ts";
import { adviceFor, faultsOf, refusalsOf } from "./faults.ts";
import { judgeAnswer, judgeByTraces, judgeExecuted, judgeInFlight } from "./judge-ordered.ts";
import { judgeEnded, judgeNumber, judgeRequest } from "./judge-unordered.ts";
import {
  batchOf,
  type ExplainKind,
  type Judgement,
  type Phase,
  type Point,
  type Refusal,
  type Situation,
  shownSeq,
  situationOf,
  slotOf,
  voteAwaited,
} from "./situation.ts";
import { isAmong, type Subject } from "./subject.ts";
import { noTrace, readTrace, type TraceFacts } from "./trace-search.ts";
import { type Upcoming, upcoming } from "./upcoming.ts";

const UNANSWERED_MS_MAX = 2_000;
const UNANSWERED_READ_MS = 500;
const COLLECT_MS = 15_000;

/** Also searches the clusters that ended when the members changed. */
export async function explainIn(cluster: Cluster, asked: Subject | null, onStep: (doing: string) => void): Promise<Explanation> {
  if (asked === null) {
    refuseIfEnded(cluster.dir);
    refuseIfStopped(cluster);
  }
  if (asked?.kind === "seq") return explainOne(await clusterAt(cluster, asked.seq), asked, onStep);
  const first = await explainOne(cluster, asked, onStep);
  if (first.subject.kind === "seq") {
    // If nothing has happened since the members changed, the newest sequence number is from before the change.
    const owner = await clusterAt(cluster, first.subject.seq);
    return owner.dir === cluster.dir ? first : explainOne(owner, first.subject, onStep);
  }
  if (asked === null || first.seq !== null) return first;
  let known = first;
  for (const other of await clustersIn(cluster)) {
    if (other.dir === cluster.dir) continue;
    const explanation = await explainOne(other, asked, onStep);
    if (explanation.seq !== null) return explanation;
    if (!known.known) known = explanation;
  }
  return known;
}

async function explainOne(cluster: Cluster, asked: Subject | null, onStep: (doing: string) => void): Promise<Explanation> {
  onStep("asking the replicas");
  const model = await lookAt(cluster);
  const { replicas } = model;
  const subject = asked ?? subjectNow(model);
  if (subject === null) {
    if (replicas.some(({ answers }) => answers))
      throw new CliError("nothing-to-explain", `there has been no request yet; submit one with: ${submitToTry(cluster)}`);
    const next = `see: ${bft`status`}${dirFlag(cluster.dir)}`;
    throw new CliError("no-answer", `no replica answers, so the waiting requests are not known; ${next}`);
  }
  const missing = await collectFiles(cluster, { wanted: ["events"], timeoutMs: COLLECT_MS, onStep });
  onStep("reading the traces");
  const trace = readTrace(cluster, subject, shownSeq(replicas, subject));
  rememberForkIn(cluster, truthy([trace.account]));
  const gap = truthy([...missing, trace.gap]).join("; ") || null;
  return explainSlot(situationOf(cluster.config, model, subject, await withLogs(model, subject, { ...trace, gap })));
}

/** A trace lags behind its replica, and can be off. So this asks the replicas what they have skipped lately. */
async function withLogs(model: ClusterModel, subject: Subject, trace: TraceFacts, timeoutMs?: number): Promise<TraceFacts> {
  const seq = shownSeq(model.replicas, subject);
  const isExecuted = seq !== null && seq <= model.executedTo;
  if (!isExecuted || trace.executed.length + trace.skips.length > 0) return trace;
  return withSkipsIn(await askForLogs(model, timeoutMs), subject, trace);
}

export function subjectNow(model: ClusterModel): Subject | null {
  // After a fork, nothing that the cluster does later can be trusted.
  const fork = forkOf(model);
  if (fork !== null) return { kind: "seq", seq: fork.seq };
  const machines = machinesOf(model.replicas.filter(isHonest));
  const [oldest] = machines.flatMap(({ waiting }) => waiting.slice(0, 1));
  if (oldest !== undefined) return { kind: "request", ...oldest };
  const slots = machines.flatMap((machine) => machine.slots);
  // Skip empty batches if possible, because in HotStuff an empty batch follows each request.
  const empty = new Set(slots.flatMap(({ seq, prePrepared, requests }) => (prePrepared && requests === 0 ? seq : [])));
  // A liar can give some replicas an empty batch, and the others a request.
  for (const { seq, requests } of slots) if (requests > 0) empty.delete(seq);
  const seqs = [...machines.map(({ lastExecuted }) => lastExecuted), ...slots.map((slot) => slot.seq)];
  const seq = Math.max(0, ...seqs.filter((each) => !empty.has(each))) || Math.max(0, ...seqs);
  return seq === 0 ? null : { kind: "seq", seq };
}

/** Never throws, because the caller already has an error to report. */
export async function explainUnanswered(cluster: Cluster, request: RequestName): Promise<Explanation | null> {
  try {
    const looking = lookAt(cluster, 0.9 * UNANSWERED_MS_MAX);
    const seen = await Promise.race([looking, setTimeout(UNANSWERED_MS_MAX, null, { ref: false })]);
    if (seen === null) return null;
    const subject = { kind: "request", ...request } as const;
    // Copying the traces of other hosts would take too long.
    const isAtHand = cluster.config.trace === "full" && !isSpread(cluster.config);
    const trace = isAtHand ? readTrace(cluster, subject, shownSeq(seen.replicas, subject), UNANSWERED_READ_MS) : noTrace(null);
    const known = await withLogs(seen, subject, { ...trace, invoked: true, answered: false }, UNANSWERED_READ_MS);
    return explainSlot(situationOf(cluster.config, seen, subject, known));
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

/** Nothing in the cluster can change these outcomes. So the explanation omits the cluster's faults and next steps. */
const FINAL: ExplainKind[] = [
  "executed",
  "collected",
  "unused",
  "fast-read",
  "refused-by-service",
  "unanswered",
  "unknown",
  "skipped",
];
const WITHOUT_CHART: ExplainKind[] = ["not-proposed", "unused", "beyond-window", "not-shown"];

/**
 * What has become of a request or a sequence number, and why.
 * `bft explain --json` prints this object. Fields can be added, but existing ones never change.
 */
export interface Explanation {
  readonly dir: string;
  readonly protocol: string;
  readonly subject: Subject;
  readonly kind: ExplainKind;
  readonly known: boolean;
  readonly verdict: Point;
  /** Null if the subject is unknown, or if nobody orders it. */
  readonly fate: RequestFate | null;
  readonly seq: number | null;
  /** The first requests of the batch, and how many it has. */
  readonly requests: readonly RequestName[];
  readonly requestCount: number;
  /** The operations of the number, if the traces name them. */
  readonly batch: string | null;
  /** Who lied about the number, who was deceived, and why the lie failed or worked. */
  readonly lies: readonly string[];
  /** The kind of each sentence in `lies`. */
  readonly lieKinds: readonly Finding["kind"][];
  /** Set once the cluster has forked, at whichever number. */
  readonly fork: Fork | null;
  readonly replicas: readonly ReplicaProgress[];
  /** The likeliest cause comes first. */
  readonly causes: readonly Point[];
  /** The faults of replicas and links, whether or not they are causes. */
  readonly faults: readonly string[];
  readonly refusals: readonly Refusal[];
  /** Drops of any client's requests. Old drops are listed only if the subject still waits, or was refused. */
  readonly poolDrops: readonly PoolDrops[];
  readonly next: readonly Upcoming[];
  readonly advice: string | null;
  /** The command that draws the messages. */
  readonly chart: string | null;
  /** Why the explanation might be incomplete or wrong. */
  readonly notes: readonly string[];
}

export function explainSlot(s: Situation): Explanation {
  const { subject, seq, config, protocol, replicas, trace } = s;
  const { dir } = s.facts;
  const { kind, text, section, causes = [] } = judge(s);
  const verdict: Point = { text, section: section || null };
  // A number far ahead has no cause of its own, unless the window is full. Then it is merely unused.
  const isFinal = FINAL.includes(kind) || (kind === "beyond-window" && causes.length === 0);
  const [only, ...others] = trace.account?.batches.filter(({ operations }) => operations !== null) ?? [];
  const findings = trace.account === null ? [] : liesShownBy(trace.account);
  // A liar can hold a request under a number, but propose another batch. That number's batch is then not the subject.
  const named = seq !== null && others.length === 0 ? only?.digest : undefined;
  return {
    dir,
    protocol: protocol.name,
    subject,
    kind,
    known: kind !== "unknown",
    verdict,
    fate: fateOf(s, kind),
    seq,
    ...requestsIn(s),
    batch: named === undefined ? null : batchOf(s, named),
    lies: findings.map((finding) => finding.text),
    lieKinds: findings.map((finding) => finding.kind),
    fork: forkOf(s),
    replicas: replicas.map((replica) => progressOf(s, replica)),
    causes: distinct(verdict, truthy(isFinal ? causes : [...causes, ...faultsOf(s)])),
    faults: faultList(s),
    refusals: isFinal ? [] : refusalsOf(s),
    poolDrops: poolDropsIn(s.heard, s.nowMs).filter(({ isRecent }) => isRecent || !isFinal),
    next: isFinal || kind === "diverged" ? [] : upcoming(s, kind),
    advice: isFinal ? (isWorthRepeating(s, kind) ? "submit it again" : null) : adviceFor(s, kind),
    chart: seq === null || WITHOUT_CHART.includes(kind) ? null : `${bft`trace --seq ${seq}`}${dirFlag(dir)}`,
    notes: truthy([trace.gap, unproven(config)]),
  };
}

function isWorthRepeating({ trace }: Situation, kind: ExplainKind): boolean {
  return kind === "skipped" && trace.gap === null && trace.resentAs === null;
}

function judge(s: Situation): Judgement {
  const { subject, seq } = s;
  const about = (name: string, judgement: Judgement): Judgement => ({ ...judgement, text: `${name} ${judgement.text}` });
  const name = subject.kind === "seq" ? `${s.words.seq} ${subject.seq}` : requestWords(subject);
  const skipped = judgeSkipped(s);
  if (skipped !== null) return about(name, skipped);
  const withSkip = (judgement: Judgement) => ({
    ...judgement,
    text: judgement.text + (judgement.kind === "diverged" ? "" : skipClause(s)),
  });
  if (s.isOver) return about(name, withSkip(judgeEnded(s)));
  if (subject.kind === "seq") return about(name, withSkip(judgeSlot(s, subject.seq)));
  if (seq === null) return about(name, judgeRequest(s, subject));
  const answer = judgeAnswer(s, seq);
  return answer === null ? about(`${name} is in ${s.words.seq} ${seq}, which`, judgeSlot(s, seq)) : about(name, answer);
}

function judgeSlot(s: Situation, seq: number): Judgement {
  return judgeExecuted(s, seq) ?? judgeInFlight(s, seq) ?? judgeByTraces(s) ?? judgeNumber(s, seq);
}

function requestsIn({ heard, trace, seq }: Situation) {
  const slots = heard.flatMap((replica) => slotOf(replica, seq) ?? []);
  const { contains, requests } = slots.find((slot) => slot.contains.length > 0) ?? { contains: trace.requests, requests: 0 };
  return { requests: contains, requestCount: Math.max(requests, contains.length) };
}

function distinct(verdict: Point, points: readonly Point[]): readonly Point[] {
  const plain = ({ text }: Point) => text.replace(/\b(primary|leader|replicas?) (?=\d)/g, "");
  const shown = [verdict, ...points].map(plain);
  return points.filter((point, index) => !shown.slice(0, index + 1).some((each) => each.includes(plain(point))));
}

/** How far one replica has got with the subject of an `Explanation`. */
export interface ReplicaProgress {
  readonly replica: number;
  readonly state: ShownState | "ended" | "view-change";
  readonly phase: Phase;
  readonly view: number | null;
  readonly digest: string | null;
  readonly batch: string | null;
  /** The votes that the replica waits for. */
  readonly votes: Readonly<{
    of: "prepare" | "commit";
    needed: number;
    have: readonly number[];
    /** Only with stakes: the stake behind `have`. `needed` is then an amount of stake, too. */
    stake?: number;
    missing: readonly number[];
  }> | null;
  /** The replicas that have voted for another digest. */
  readonly contrary: readonly number[];
  /** The lie that the replica is set to tell now. */
  readonly behaviour: string | null;
  readonly note: string;
}

function progressOf(s: Situation, replica: Observation): ReplicaProgress {
  const status = replica.answers ? replica.status : null;
  const slot = slotOf(replica, s.seq);
  const phase = status === null ? phaseByTrace(s, replica.id) : phaseOf(s, status, slot);
  const state = s.isOver ? ("ended" as const) : stateOf(replica);
  const isChanging = status?.machine.viewChange && (state === "primary" || state === "backup");
  return {
    replica: replica.id,
    state: isChanging ? ("view-change" as const) : state,
    phase,
    view: slot?.view ?? status?.machine.view ?? null,
    digest: slot?.digest ?? null,
    batch: slot?.digest ? batchOf(s, slot.digest) : null,
    votes: slot && (phase === "pre-prepared" || phase === "prepared") ? votesAwaited(s, replica, slot) : null,
    contrary: slot?.contrary ?? [],
    behaviour: status?.behaviour ?? null,
    note: status === null ? traceNote(s, replica.id, phase) : noteOf(s, replica.id, status, phase),
  };
}

function phaseByTrace({ isOver, trace, seq }: Situation, id: number): Phase {
  const last = trace.lastExecuted.get(id);
  if (!isOver || last === undefined) return "unknown";
  return seq !== null && last >= seq ? "executed" : "nothing";
}

function phaseOf({ subject, seq, skip, trace }: Situation, { machine }: ReplicaStatus, slot?: SlotStatus): Phase {
  const isSkipped = subject.kind === "request" && trace.seq === null && skip?.seq === seq;
  if (seq !== null && machine.lastExecuted >= seq) return isSkipped ? "skipped" : "executed";
  if (slot?.committed) return "committed";
  if (slot?.prePrepared) return slot.prepared ? "prepared" : "pre-prepared";
  return isAmong(subject, machine.waiting) ? "requested" : "nothing";
}

function votesAwaited(s: Situation, replica: Observation, slot: SlotStatus) {
  // If the protocol does not tolerate lies, only the leader counts votes.
  if (!s.toleratesLies && !replica.status?.machine.isPrimary) return null;
  const { of, have, needed } = voteAwaited(s, slot);
  const missing = without(idsOf(s.replicas), replica.id, ...have);
  return { of, needed, have: ascending(have), ...(s.stakes && { stake: stakeOf(s, have) }), missing };
}

function noteOf({ trace, seq, viewText }: Situation, id: number, { machine, behaviour }: ReplicaStatus, phase: Phase): string {
  const { lowWaterMark, transfer, viewChange, lastExecuted, abstaining } = machine;
  const voted = trace.voted.get(id);
  return truthy([
    seq !== null && phase === "nothing" && voted && `sent its ${voted.kind} in ${viewText(voted.view)}`,
    behaviour !== null && `lies: ${printable(behaviour)}`,
    seq !== null && phase === "executed" && seq <= lowWaterMark && `at or below h = ${lowWaterMark}`,
    transfer && `fetches the state at ${transfer.seq}: ${transfer.fetched} parts received${missingText(transfer)}`,
    viewChange && `wants ${viewText(viewChange.view)}`,
    abstaining && "does not vote",
    seq !== null && lastExecuted < seq - 1 && `has executed ${lastExecuted}`,
  ]).join(", ");
}

function traceNote({ trace, seq }: Situation, id: number, phase: Phase): string {
  if (seq === null || phase === "executed") return "";
  if (idsOf(trace.executed).includes(id)) return "had executed it, according to its trace";
  const voted = trace.voted.get(id);
  if (voted !== undefined) return `had sent its ${voted.kind}, according to its trace`;
  const last = trace.lastExecuted.get(id);
  return last === undefined ? "" : `had executed ${last}, according to its trace`;
}
