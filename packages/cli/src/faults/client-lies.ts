import { randomInt } from "node:crypto";
import { setTimeout } from "node:timers/promises";
import { ClusterError } from "@bft/basics/errors";
import { Random } from "@bft/basics/random";
import type { Cluster } from "@bft/cluster/folder/cluster";
import { lookAt } from "@bft/cluster/look/look";
import type { ClusterModel } from "@bft/cluster/model/model";
import { type ClientEffect, type ClientInput, groupBy, range, type Staked, sameItems, stakeOf } from "@bft/core";
import type { Reply } from "@bft/core/pbft";
import { createClientBehaviour, THIEF } from "@bft/lies";
import { ClusterClient, rulesForClients } from "@bft/replica";

const REQUESTS_AT_ONCE = 10;
/** Replicas often ignore a liar, so the replies might never come. */
const ANSWER_TIMEOUT_MS = 1_000;
const LINGER_MS = 100;

/** What a lying client has sent, and how the cluster has answered. */
export interface ClientLies {
  readonly client: number;
  readonly behaviour: string;
  /** How many matching replies make an answer. */
  readonly needed: number;
  readonly liesTold: number;
  readonly messages: number;
  readonly requests: number;
  readonly timestamps: number;
  readonly replies: number;
  readonly answered: number;
  readonly refusedByService: number;
  /** Timestamps for which two different answers each got enough matching replies. */
  readonly contradicted: number;
  /** How often the replicas dropped its messages, by reason. */
  readonly reasons: Readonly<Record<string, number>>;
}

/** The lie decides which messages the client really sends. */
export async function runLyingClient(cluster: Cluster, behaviour: string, count: number): Promise<ClientLies> {
  const monitor = monitorClient(rulesForClients(cluster.config).answers, cluster.config);
  const before = await lookAt(cluster);
  await using client = await ClusterClient.open(cluster.dir, {
    behaviour,
    disguise: (context) => {
      const lie = createClientBehaviour(behaviour, { ...context, random: new Random(randomInt(2 ** 32)) });
      return (input, honest) => {
        const actual = lie(input, honest);
        monitor.observe(input, honest, actual);
        return actual;
      };
    },
  });
  // These operations do not affect other clients: kv gets separate keys, and the other built-in services refuse them.
  const operation = (number: number) =>
    cluster.config.service === "kv" ? `set liar-${client.id}-${number} ${number}` : `liar ${client.id} ${number}`;
  // This lie begins only after the first answer, so some requests must follow that.
  const sizeAt = (from: number) => (from === 0 && behaviour === THIEF ? 1 : REQUESTS_AT_ONCE);
  for (let from = 0; from < count; from += sizeAt(from)) {
    const all = range(Math.min(sizeAt(from), count - from), from).map((number) => answered(client, operation(number)));
    // The lie might replace these requests by others, so `all` might only time out.
    // Continue as soon as the sent requests are answered.
    await Promise.race([Promise.all(all), monitor.allAnswered()]);
  }
  await setTimeout(LINGER_MS);
  const after = await lookAt(cluster);
  return { client: client.id, behaviour, ...monitor.tally, reasons: newReasons(before, after, `client ${client.id}`) };
}

async function answered(client: ClusterClient, operation: string): Promise<void> {
  try {
    await client.submit([operation], { timeoutMs: ANSWER_TIMEOUT_MS });
  } catch (error) {
    if (!(error instanceof ClusterError) || !["no-quorum", "window-full", "refused"].includes(error.code)) throw error;
  }
}

function newReasons(before: ClusterModel, after: ClusterModel, peer: string): Readonly<Record<string, number>> {
  const reasons = new Map<string, number>();
  for (const { id, status } of after.replicas) {
    const known = before.replicas[id]?.status?.againstPeers[peer] ?? {};
    for (const [reason, count] of Object.entries(status?.againstPeers[peer] ?? {})) {
      const more = count - (known[reason] ?? 0);
      if (more > 0) reasons.set(reason, (reasons.get(reason) ?? 0) + more);
    }
  }
  return Object.fromEntries([...reasons].sort(([, a], [, b]) => b - a));
}

/** @param needed how many matching replies make an answer: f+1 in PBFT (§4.1) */
export function monitorClient(needed: number, cluster: Staked = {}) {
  const signed = new Set<string>();
  /** The different answers to each request, and the replicas that gave them. */
  const answers = new Map<string, { timestamp: number; isRefusal: boolean; from: Set<number> }>();
  const timestamps = new Set<number>();
  const open = new Set<number>();
  let onAllAnswered = () => {};
  let liesTold = 0;
  let messages = 0;
  let replies = 0;

  function onSent({ signed: { kind, message, payload } }: Extract<ClientEffect, { kind: "send" }>): void {
    messages++;
    signed.add(Buffer.from(payload).toString("base64"));
    if (kind !== "request" || timestamps.has(message.timestamp)) return;
    timestamps.add(message.timestamp);
    open.add(message.timestamp);
  }

  function onReply(from: number, { timestamp, results }: Reply): void {
    replies++;
    const key = JSON.stringify([timestamp, results.map(({ ok, value }) => [ok, value])]);
    const answer = answers.get(key) ?? { timestamp, isRefusal: results.some(({ ok }) => !ok), from: new Set() };
    answers.set(key, answer);
    if (stakeOf(cluster, answer.from.add(from)) >= needed) open.delete(timestamp);
    if (open.size === 0) onAllAnswered();
  }

  return {
    observe(input: ClientInput, honest: readonly ClientEffect[], actual: readonly ClientEffect[]): void {
      if (!sameItems(honest, actual)) liesTold++;
      for (const effect of actual) if (effect.kind === "send") onSent(effect);
      if (input.kind === "message" && input.signed.kind === "reply") onReply(input.signed.signer.id, input.signed.message);
    },
    /** Call this before the client sends its requests. */
    allAnswered(): Promise<void> {
      return new Promise((resolve) => {
        onAllAnswered = resolve;
      });
    },
    get tally() {
      const believed = [...answers.values()].filter(({ from }) => stakeOf(cluster, from) >= needed);
      const answered = [...groupBy(believed, ({ timestamp }) => timestamp).values()];
      return {
        needed,
        liesTold,
        messages,
        requests: signed.size,
        timestamps: timestamps.size,
        replies,
        answered: answered.length,
        refusedByService: answered.filter(([{ isRefusal }]) => isRefusal).length,
        contradicted: answered.filter(({ length }) => length > 1).length,
      };
    },
  };
}
