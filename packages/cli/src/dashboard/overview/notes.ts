import { counted, replicasNamed, replicasThat, timeSpan } from "@bft/basics/format";
import { type ClusterModel, convictionsOf, currentPrimary } from "@bft/cluster/model/model";
import { droppedSoFar, poolDropsIn } from "@bft/cluster/model/pool";
import { type LiarsTurn, liarsTurns } from "@bft/cluster/model/turns";
import { viewChangeOf } from "@bft/cluster/model/view-change";
import { capital, sum, truthy, viewName } from "@bft/core";
import { trustsLeader, wordsOf } from "@bft/core/protocols";
import { RECENT_DROP_MS } from "@bft/replica";
import { type Span, span } from "../../terminal/line.ts";
import { dueIn, pendingChangeText } from "../sections/progress.tsx";
import type { DashboardState } from "../state.ts";

/** Before a shorter timeout, the name of the next primary says more than a countdown. */
const COUNTDOWN_FROM_MS = 5000;

/** What else is going on now, below the verdict. The most urgent note comes first. */
export function notesOf({ cluster, busy }: DashboardState): readonly Span[] {
  const doing = Object.entries(busy).map(([id, what]) => span(`${capital(what)} replica ${id} ...`, "warn"));
  const change = changeText(cluster);
  const transfers = cluster.replicas.flatMap(({ id, status, answers }) => {
    const transfer = answers ? status?.machine.transfer : null;
    if (!transfer) return [];
    const parts =
      transfer.missing === null
        ? counted(transfer.fetched, "part")
        : `${transfer.fetched} of ${transfer.fetched + transfer.missing} parts`;
    return span(`Replica ${id} is behind, and fetches the state from the others: ${parts}.`, "warn");
  });
  const turns = liarsTurns(cluster).map((turn) => span(turnText(turn), "lying"));
  return truthy([
    ...doing,
    ...poolNotes(cluster),
    change !== null && span(change, "warn"),
    ...transfers,
    ...turns.slice(0, 1),
    ...proofNotes(cluster),
    cluster.forkProblem !== null && span(cluster.forkProblem, "warn"),
  ]);
}

/** Each note fits into one row of 80 columns, because a small terminal can have room for only one. */
function poolNotes({ replicas, nowMs }: ClusterModel): readonly Span[] {
  const recent = poolDropsIn(replicas, nowMs).filter(({ isRecent }) => isRecent);
  if (recent.length === 0) return [];
  const full = `A pool of requests (or a client's share of it) was full in the last ${timeSpan(RECENT_DROP_MS)}.`;
  const dropped = droppedSoFar(sum(recent, ({ count }) => count));
  return [span(full, "warn"), span(`${capital(replicasNamed(recent))}: ${dropped}.`, "warn")];
}

function turnText({ when, text }: LiarsTurn): string {
  return when === "now" ? `It is the liar's turn: ${text}.` : `The liar's turn comes later: ${text}.`;
}

function changeText(cluster: ClusterModel): string | null {
  const change = viewChangeOf(cluster);
  const pending = pendingChangeText(cluster);
  // A few replicas that have asked long ago must not hide the timeout of the others.
  const isIdle = change === null || change.asking.length === 0;
  if (isIdle || (pending !== null && change.asking.length <= cluster.facts.faults && change.timer === null))
    return pending && `${capital(pending)}.`;
  const { view, asking, primary, entered, timer } = change;
  const { protocol } = cluster.facts;
  const words = wordsOf(protocol);
  const name = `${words.view} ${viewName(view)}`;
  if (entered.length > 0 && !trustsLeader(protocol))
    return `${capital(replicasThat(asking, "still waits", "still wait"))} to enter ${name}.`;
  const asks = `${capital(replicasThat(asking, "asks", "ask"))} for ${name}`;
  const leftMs = timer === null ? 0 : timer.dueAtMs - cluster.nowMs;
  if (timer !== null && Math.max(leftMs, cluster.facts.viewTimeoutMs ?? 0) >= COUNTDOWN_FROM_MS)
    return `${asks}. The next attempt begins ${dueIn(leftMs)}.`;
  return primary === null ? `${asks}.` : `${asks}, whose ${words.primary} would be replica ${primary}.`;
}

function proofNotes({ replicas, facts }: ClusterModel): readonly Span[] {
  const accused = [...convictionsOf(replicas).keys()];
  if (accused.length === 0) return [];
  const signed = `${accused.length === 1 ? "it" : "each"} signed two conflicting messages`;
  const primary = currentPrimary(replicas);
  // Only this protocol is known to keep its primary.
  const stays = facts.protocol === "pbft" && primary?.answers === true && accused.includes(primary.id);
  const who = accused.length === 1 ? "It" : `Replica ${primary?.id}`;
  return truthy([
    span(`It is proven that ${replicasNamed(accused)} lied: ${signed}.`, "lying"),
    stays && span(`${who} still stays the primary, as long as requests finish in time.`),
  ]);
}
