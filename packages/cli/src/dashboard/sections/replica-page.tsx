import { bft } from "@bft/basics/commands";
import { compact, counted, countsText, prefixed, replicasNamed, replicasThat, timeSpan } from "@bft/basics/format";
import { refusedBy } from "@bft/cluster/explain/reasons";
import { timerEffect } from "@bft/cluster/explain/upcoming";
import { tallyText } from "@bft/cluster/folder/stakes";
import { absenceDetail, whyAbsent } from "@bft/cluster/model/absence";
import { type ClusterModel, convictionsOf, LOST_DISK, liesOfBehaviour, type Observation, rateOf } from "@bft/cluster/model/model";
import { poolDropsIn, poolDropsText } from "@bft/cluster/model/pool";
import { checkpointOf } from "@bft/cluster/model/slots";
import { clamp, type MachineStatus, requestText, stakeOf, truthy, viewName } from "@bft/core";
import { trustsLeader, wordsOf } from "@bft/core/protocols";
import type { ReplicaStatus } from "@bft/replica";
import { POOL_FULL } from "@bft/replica";
import { Box } from "ink";
import { idSpans, stateSpan } from "../../status/replica-cells.ts";
import { type Line, span } from "../../terminal/line.ts";
import { linkLines } from "./links-page.tsx";
import { bar, Fitting, field, fieldLine, LABEL, lights, Rows, Scrolled, section, voteTone } from "./parts.tsx";
import { dueIn, transferred, viewChangeLines } from "./progress.tsx";

const TWO_FROM = 130;
const WAITING_SHOWN = 8;
const REASONS_SHOWN = 8;

export const ReplicaPage = section(({ cluster, selected, busy, size: { columns } }) => {
  const replica = cluster.replicas[selected];
  if (replica === undefined) return null;
  const { status, answers } = replica;
  const hasTwo = columns >= TWO_FROM;
  const width = hasTwo ? Math.floor(columns / 2) - 1 : columns;
  return (
    <Scrolled>
      {head(cluster, replica, busy[selected])}
      {!answers && <Rows of={field("", whySilent(replica, cluster), columns, "warn")} />}
      {status !== null && (
        <Box flexDirection={hasTwo ? "row" : "column"} gap={1} paddingTop={1}>
          <Rows of={agreementLines(cluster, replica, status, width)} width={width} />
          <Rows of={otherLines(cluster, replica, status, width)} width={width} />
        </Box>
      )}
    </Scrolled>
  );
});

function head({ replicas, facts }: ClusterModel, replica: Observation, doing?: string) {
  const { id, pid, status } = replica;
  const convictions = convictionsOf(replicas);
  const holders = convictions.get(id) ?? [];
  const proof = `  a proven liar, ${replicasThat(holders, "has", "have")} a proof`;
  const state = doing === undefined ? stateSpan(replica) : span(doing, "warn");
  const left = [span(" replica", "strong"), ...idSpans(id, convictions), span(" "), state];
  const right = [facts.addresses[id], pid !== null && `pid ${pid}`, status !== null && `up ${timeSpan(status.uptimeMs)}`];
  const convicted = span(holders.length === 0 ? "" : proof, "lying");
  return <Fitting apart of={[[...left, convicted], [span(`${truthy(right).join(", ")} `, "dim")]]} />;
}

function whySilent(replica: Observation, { replicas, facts }: ClusterModel): string {
  const { id, process, heardAtMs } = replica;
  if (process === "unknown") return "nothing is known about it yet";
  const parts = [
    absenceDetail(replica, replicas) ?? `replica ${id} ${whyAbsent(replica)?.one}`,
    process === "down" && (facts.isSpread ? `start it with: ${bft`run`}` : `press R, or run: ${bft`restart ${id}`}`),
    process === "paused" && `to let it continue, press P, or run: ${bft`resume ${id}`}`,
    heardAtMs !== null && "below is its last report",
  ];
  return truthy(parts).join("; ");
}

function agreementLines(cluster: ClusterModel, replica: Observation, status: ReplicaStatus, width: number): Line[] {
  const { machine, protocol, operationsExecuted } = status;
  const { view, primary, viewChange, lastExecuted, abstaining, transfer, queued } = machine;
  const words = wordsOf(protocol);
  const leads = primary === null ? `no ${words.primary} yet` : `${words.primary} ${primary}`;
  const isBetween = viewChange !== null && !trustsLeader(protocol);
  const where = isBetween
    ? `changing to ${words.view} ${viewName(view)}`
    : `${words.view} ${viewName(view)}${machine.dag ? "" : `, ${leads}`}`;
  const named = machine.waiting.slice(0, WAITING_SHOWN).map(requestText);
  const waiting = `${counted(queued, "waiting request")}, oldest first: ${named.join(", ")}${queued > named.length ? ", …" : ""}`;
  return [
    ...field("state", `${where}; executed up to ${lastExecuted}`, width),
    windowLine(machine, width),
    checkpointLine(cluster, replica, status),
    ...field("executed", `${counted(operationsExecuted, "operation")} since it started${rateText(replica, "operations")}`, width),
    ...(abstaining === null ? [] : field("abstains", `it ${LOST_DISK}`, width, "warn")),
    ...viewChangeLines(cluster),
    ...(transfer === null ? [] : [fieldLine("transfer", ...transferred(transfer))]),
    ...field("queue", queued === 0 ? "no waiting requests" : waiting, width, queued === 0 ? "dim" : "warn"),
    ...timerLines(cluster, replica, status, width),
  ];
}

function windowLine({ lowWaterMark: low, highWaterMark: high, lastExecuted, slots }: MachineStatus, width: number): Line {
  const inProgress = Math.max(0, (slots.at(-1)?.seq ?? 0) - lastExecuted);
  const before = `h ${low} `;
  const after = ` H ${high}  ${lastExecuted - low} executed, ${inProgress} in progress`;
  const room = clamp(width - LABEL - before.length - after.length - 1, 8, 40);
  const cells = (count: number) => (count <= 0 ? 0 : Math.max(1, Math.round((count / Math.max(1, high - low)) * room)));
  const executed = Math.min(room, cells(lastExecuted - low));
  const used = Math.min(room - executed, cells(inProgress));
  return fieldLine(
    "window",
    span(before, "dim"),
    ...bar(1, 1, executed, "good"),
    ...bar(1, 1, used, "warn"),
    ...bar(0, 1, room - executed - used),
    span(after, "dim"),
  );
}

function checkpointLine({ replicas, facts }: ClusterModel, replica: Observation, { machine, protocol }: ReplicaStatus): Line {
  const next = checkpointOf(replica);
  if (next === null) return fieldLine(wordsOf(protocol).checkpoint, span(`at ${machine.lowWaterMark}`));
  const tone = voteTone(next.votes, stakeOf(facts, next.votes) >= facts.quorum);
  const left = next.seq - next.executed;
  return fieldLine(
    "checkpoint",
    span(`next at ${next.seq}: `),
    lights(next.votes, replicas.length, machine.dag ? null : machine.primary, tone),
    span(` ${tallyText(facts, next.votes)}`, tone),
    span(left > 0 ? `, ${left} more to execute` : ", already taken here", "dim"),
  );
}

function timerLines(
  cluster: ClusterModel,
  { id, heardAtMs, answers }: Observation,
  status: ReplicaStatus,
  width: number,
): Line[] {
  if (status.timers.length === 0) return [fieldLine("timers", span("none is running", "dim"))];
  const since = answers && heardAtMs !== null ? Math.max(0, cluster.nowMs - heardAtMs) : 0;
  const texts = status.timers.map(
    ({ timer, dueInMs }) =>
      `${timer} ${dueIn(dueInMs - since)}${prefixed(": ", timerEffect(cluster, id, status.machine, timer))}`,
  );
  return field("timers", texts, width);
}

function otherLines({ facts, nowMs }: ClusterModel, replica: Observation, status: ReplicaStatus, width: number): Line[] {
  const { convicted, behaviour, cpuMs, uptimeMs, signatures, memory, metrics } = status;
  const received = `${compact(status.messagesIn)} messages in (${compact(status.bytesIn)}B)`;
  const sent = `${compact(status.messagesOut)} out (${compact(status.bytesOut)}B)`;
  const share = uptimeMs > 0 ? ` (${Math.round((cpuMs / uptimeMs) * 100)}% of a core)` : "";
  const signed = `${compact(signatures.made)} signatures made, ${compact(signatures.checked)} checked`;
  const proofs = convicted.length === 0 ? "none" : `against ${replicasNamed(convicted)}; see them with: ${bft`evidence`}`;
  const told = behaviour === null ? "honest" : `${behaviour}, ${counted(liesOfBehaviour(status), "lie")} so far`;
  const used = `${compact(memory.residentBytes)}B, including ${compact(memory.heapUsedBytes)}B of objects`;
  const { [POOL_FULL]: _, ...notNeeded } = status.dropped;
  return [
    ...linkLines(status.links).map((line, index) => fieldLine(index === 0 ? "links" : "", ...line)),
    ...refusedLines({ ...status, refused: refusedBy(status, facts.protocol) }, width),
    ...poolDropsIn([replica], nowMs).flatMap((drops) =>
      field("pool", poolDropsText(drops), width, drops.isRecent ? "warn" : "dim"),
    ),
    ...field("not needed", countsText(notNeeded, REASONS_SHOWN) || "nothing", width, "dim"),
    ...field("proofs", proofs, width, convicted.length === 0 ? "dim" : "lying"),
    ...field("behaviour", told, width, behaviour === null ? "good" : "lying"),
    ...field("traffic", `${received}, ${sent}${rateText(replica, "messages")}`, width),
    ...field("clients", `${status.clientsConnected} connected`, width),
    ...field("work", `${timeSpan(cpuMs)} of CPU time${share}, ${timeSpan(status.diskMs)} for the disk, ${signed}`, width),
    ...field("memory", `${used}; keeps ${countsText(status.machine.retained) || "nothing"}`, width),
    ...field("metrics", metrics ?? `off; to serve them: ${bft`up --metrics auto`}`, width, "dim"),
  ];
}

function rateText(replica: Observation, counter: "messages" | "operations"): string {
  const rate = rateOf(replica, counter);
  return rate === null ? "" : `, ${compact(rate)} per second`;
}

function refusedLines({ againstPeers, refused }: ReplicaStatus, width: number): Line[] {
  const all = countsText(refused, REASONS_SHOWN);
  if (all === "") return [fieldLine("refused", span("nothing", "dim"))];
  const peers = Object.entries(againstPeers).flatMap(([peer, reasons]) => {
    const own = Object.entries(reasons).filter(([reason]) => reason in refused);
    const text = countsText(Object.fromEntries(own), REASONS_SHOWN);
    return text === "" ? [] : [`${peer}: ${text}`];
  });
  return field("refused", peers.length === 0 ? all : peers, width, "warn");
}
