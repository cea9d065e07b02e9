import { fromHere } from "@bft/basics/files";
import { counted, idsOf, replicasNamed, replicasThat } from "@bft/basics/format";
import { manualPage } from "@bft/basics/manual";
import { distinct, type QuorumSystem, stakeOf, truthy, without } from "@bft/core";
import { evidenceText, forkText, type Loss, type NodesReading, type NodeView, withoutEscapes } from "@bft/nodes";
import { replicasOf } from "../../model/nodes.ts";
import {
  type CheckLine,
  type CheckReport,
  doubted,
  line,
  orUnknown,
  type Recall,
  reportOf,
  unlessEmpty,
  violated,
} from "../report.ts";
import { honestProposals, hurtLiarText, mustBeRefused } from "./lies.ts";
import { liveness } from "./liveness.ts";

/** The verdict on a cluster of nodes. */
export interface NodesReport extends CheckReport {
  readonly evidence: NodesReading["view"]["evidence"];
  /** What the verdict doesn't cover. */
  readonly unseen: readonly string[];
}

/** A pure function of what was read. */
export function judgeNodes(reading: NodesReading, system: QuorumSystem, recall: Recall = (checks) => checks): NodesReport {
  const { view } = reading;
  const honest = replicasOf(view).filter(({ replica }) => !view.liars.includes(replica));
  const checks = unlessWipesExplain(reading, [
    agreement(reading, honest),
    durability(reading, honest, view.quorums ?? system),
    failures(reading, honest),
    liveness(reading, honest, view.quorums ?? system),
    accusations(reading),
    ...truthy([honestProposals(reading), mustBeRefused(reading)]),
  ]);
  return { ...reportOf(recall(checks), view.liars), evidence: view.evidence, unseen: unseenIn(reading, honest) };
}

/** No protocol is safe if too many replicas lose their data. A fork then explains the halts and panics after it. */
function unlessWipesExplain({ excess, view, losses = [] }: NodesReading, checks: readonly CheckLine[]): readonly CheckLine[] {
  if (!excess) return checks;
  const isCovered = (height: number | null) => height !== null && height <= excess.upTo;
  const explainsFork = isCovered(view.fork?.height ?? null);
  const explainsLoss = (height: number | null) =>
    losses.every(({ isExcused }) => isExcused) && (explainsFork || isCovered(height));
  const isExplained = ({ name, seq }: CheckLine) => (name === "durability" ? explainsLoss(seq) : explainsFork);
  const lost = excess.kind === "wiped" ? "its data" : "what it signed";
  const but = `replica ${excess.replica} has lost ${lost}, which made more faults than the protocol tolerates`;
  return checks.map((check) => (isExplained(check) ? doubted(check, but) : check));
}

type Honest = readonly NodeView[];

function agreement({ view, compared }: NodesReading, honest: Honest): CheckLine {
  const read = honest.flatMap((node) => compared.filter((_, id) => id === node.replica).map((range) => ({ ...node, ...range })));
  const readAt = (height: number) => read.filter(({ from, to }) => from <= height && height <= to);
  const shared = Math.max(0, ...read.map(({ to }) => to).filter((height) => readAt(height).length > 1));
  const checked = line(
    "agreement",
    shared === 0 ? "nothing" : `the hashes of ${replicasNamed(readAt(shared))}, up to height ${shared}`,
  );
  if (view.fork !== null) {
    const { height, sides } = view.fork;
    const replicas = distinct(idsOf(sides));
    // The replicas might have lost or pruned the blocks since, or there might be only one.
    const looked = shared > 0 ? checked.looked : `the hashes of ${replicasNamed(replicas)}, at height ${height}`;
    return violated({ ...checked, looked }, forkText(view.fork), { replicas, seq: height });
  }
  const late = read.find(({ to, wanted }) => to < wanted);
  if (late === undefined && compared.length === 1) return unlessEmpty(line("agreement", "there is only one replica"), 0);
  if (late === undefined) return orUnknown(checked, shared > 0 ? null : "no two honest replicas have a block to compare");
  const why = late.problem ?? "try again";
  return orUnknown(checked, `the blocks of replica ${late.replica} were read only up to ${late.to} of ${late.wanted}; ${why}`);
}

/** The requests whose block no honest replica has shown, and at least one has pruned. */
function prunedUnread({ requests }: NodesReading, honest: Honest): NodesReading["requests"] {
  return requests.filter(({ found }) => {
    const heard = honest.filter(({ height, replica }) => height !== null || found[replica] === "absent");
    const kinds = heard.map(({ replica }) => found[replica]);
    return kinds.includes("pruned") && kinds.every((kind) => kind === "pruned" || kind === "behind");
  });
}

function promiseText({ replica, operation, height }: Loss["request"]): string {
  return `replica ${replica} acknowledged "${operation}" in block ${height}`;
}

function lossText({ request, replicas, hasVanished }: Omit<Loss, "isExcused">): string {
  if (!hasVanished) return `${promiseText(request)}, but that block lacks it at ${replicasNamed(replicas)}`;
  const advice = `if the node has pruned it, let blockAt() say so with prunedBelow (${manualPage("node-files")})`;
  return `${promiseText(request)}, but after a restart, that block is gone at ${replicasNamed(replicas)}; ${advice}`;
}

function durability(reading: NodesReading, honest: Honest, system: QuorumSystem): CheckLine {
  const requests = without(reading.requests, ...prunedUnread(reading, honest));
  const checked = line("durability", counted(requests.length, "acknowledged request"));
  const lost = (loss: Omit<Loss, "isExcused">) =>
    violated(checked, lossText(loss), { replicas: loss.replicas, seq: loss.request.height });
  const loss = reading.losses?.find(({ isExcused }) => !isExcused) ?? reading.losses?.[0];
  if (loss !== undefined) return lost(loss);
  const running = idsOf(honest.filter(({ process }) => process === "running"));
  let doubt: string | null = null;
  for (const request of requests) {
    const { height, found, formerHolders = [] } = request;
    const those = (...kinds: typeof found) => idsOf(honest).filter((id) => kinds.includes(found[id] ?? "unread"));
    const promise = promiseText(request);
    if (those("absent").length > 0) return lost({ request, replicas: those("absent"), hasVanished: false });
    const missing = { replicas: running, seq: height, mightRecover: true } as const;
    if (found.every((each) => each === "behind") && running.length === honest.length)
      return violated(checked, `${promise}, but no replica has that block`, missing);
    const isDelivered = those("present", "unlisted").length > 0;
    const losers = those("behind", "refused").filter((id) => formerHolders.includes(id) && running.includes(id));
    if (!isDelivered && stakeOf(system, losers) >= system.quorum)
      return violated(checked, `${promise}, but after a restart, no running replica has that block`, missing);
    const dropped = those("dropped");
    if (dropped.length > 0) doubt ??= lossText({ request, replicas: dropped, hasVanished: true });
    const withheld = those("unread", "refused").filter((id) =>
      honest.some((node) => node.replica === id && node.height !== null),
    );
    if (withheld.length > 0) doubt ??= `${promise}, but that block cannot be read from ${replicasNamed(withheld)}`;
    if (!isDelivered) doubt ??= `${promise}, but no honest replica delivers that block now`;
  }
  const seen = requests.filter(({ found }) => honest.some(({ replica }) => found[replica] === "present"));
  return doubt === null ? unlessEmpty(checked, seen.length) : orUnknown(checked, doubt);
}

function failures(reading: NodesReading, honest: Honest): CheckLine {
  const { failures, ends = [], view, readsLogs } = reading;
  const checked = line("broke", `the ${readsLogs ? "logs and " : ""}processes of ${replicasNamed(honest)}`);
  const [first, ...others] = failures;
  const logOf = (replica: number) => fromHere(view.nodes[replica]?.log ?? "");
  if (first === undefined) {
    const down = honest.find(({ whyDown }) => whyDown !== null);
    if (down !== undefined) return orUnknown(checked, `replica ${down.replica} is down: ${down.whyDown}`);
    const end = ends.find(({ wasKilled }) => !wasKilled);
    if (end === undefined) return orUnknown(checked, hurtLiarText(reading));
    return orUnknown(checked, `replica ${end.replica} went down without a command of bft: ${end.why}; see ${logOf(end.replica)}`);
  }
  const log = logOf(first.replica);
  const more =
    others.length === 0
      ? ""
      : `; ${replicasThat(
          others.toSorted((a, b) => a.replica - b.replica),
          "has",
          "have",
        )} failed too`;
  const whyWith = (quote: string) => `replica ${first.replica} has failed: ${quote}; see ${log}${more}`;
  const [why, verbatim] = [whyWith(withoutEscapes(first.why)), whyWith(first.why)];
  return { ...violated(checked, why, { replicas: idsOf(failures) }), ...(verbatim !== why && { verbatim }) };
}

/** A replica that signs twice without a twin or a wipe has forgotten its vote, for example in a crash. */
function accusations({ view: { evidence, liars } }: NodesReading): CheckLine {
  const [first] = evidence;
  const looked = first
    ? `against ${replicasNamed(distinct(idsOf(evidence)))}, first in block ${first.block}`
    : "no evidence was read";
  const checked = unlessEmpty(line("evidence", looked), evidence.length);
  const wrong = evidence.find(({ replica, hadNoTwin, hadForgotten }) => hadNoTwin || !(hadForgotten || liars.includes(replica)));
  if (wrong === undefined) return checked;
  return violated(checked, `${evidenceText(wrong)}, but it had no twin`, { replicas: [wrong.replica], seq: wrong.block });
}

export const APPLICATION_UNSEEN = "whether the application's results are right";

function unseenIn(reading: NodesReading, honest: Honest): readonly string[] {
  const { compared, requests, olderRequests, readsLogs, probe, overdue, ends = [] } = reading;
  const killed = ends.filter(({ wasKilled }) => wasKilled);
  const pruned = prunedUnread(reading, honest).length;
  const silent = honest.filter(({ height }) => height === null);
  const first = Math.max(1, ...honest.map(({ replica }) => compared[replica]?.from ?? 1));
  return truthy([
    "what the nodes send to each other",
    APPLICATION_UNSEEN,
    "requests that did not come from bft",
    silent.length > 0 && `the present blocks of ${replicasNamed(silent)}`,
    first > 1 && `blocks before height ${first}`,
    pruned > 0 && `${counted(pruned, "request")} in blocks that were pruned before bft read them`,
    !probe && "whether a new request gets into a block",
    probe?.refusal && `whether a new request gets into a block (the check's own was refused: ${probe.refusal})`,
    probe?.isServed && overdue && `why "${overdue.operation}" got no answer`,
    killed.length > 0 && `who killed ${replicasNamed(killed)} (it was not bft)`,
    ...honest.map(({ replica, whyUntracked }) => whyUntracked && `power failures of replica ${replica}: ${whyUntracked}`),
    olderRequests > 0 && counted(olderRequests, "older request"),
    requests.some(({ found }) => found.includes("unlisted")) && "which operations a block contains",
    !readsLogs && "panics in the logs (set `failure` in the node's file)",
  ]);
}
