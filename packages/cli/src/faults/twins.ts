import { misuse } from "@bft/cluster/base/errors";
import { replicasNamed } from "@bft/cluster/base/text";
import { listed } from "@bft/core";
import { askNodes, evidenceText, forkText, type NodeCluster, type TwinsOutcome } from "@bft/nodes";
import { type Span, span } from "../terminal/line.js";

const SIGNS_TWICE_WITHIN_MS = 60_000;

/** An unchanged node lies only through a twin. */
export const NODE_LIES = [
  { name: "equivocate", summary: "a twin with the same key votes differently, until a block has the evidence" },
  { name: "collude", summary: "more than f replicas and their twins form two quorums, until honest replicas fork" },
];

export function whyNoNodeLie(behaviour: string | null): string | null {
  const names = NODE_LIES.map(({ name }) => name);
  if (behaviour === null || [...names, "twin"].includes(behaviour)) return null;
  return `an unchanged node cannot tell the lie "${behaviour}"; its lies are ${listed(names)}`;
}

export function whyNoNodeLink(impairment: Readonly<Record<"drop" | "duplicate" | "reorder", number>> | null): string | null {
  const flag = (["drop", "duplicate", "reorder"] as const).find((name) => impairment !== null && impairment[name] > 0);
  return flag === undefined ? null : `--${flag} would corrupt the stream of bytes between nodes; use --delay, or a partition`;
}

export function signTwice({ dir }: NodeCluster, replicas: readonly number[], behaviour: string): Promise<TwinsOutcome> {
  const why = whyNoNodeLie(behaviour);
  if (why !== null) throw misuse(why);
  return askNodes(dir, "twins", { replicas, colludes: behaviour === "collude", withinMs: SIGNS_TWICE_WITHIN_MS });
}

/** One sentence for each thing that the twins have achieved, or have not. */
export function twinsSentences(replicas: readonly number[], { evidence, fork, aimsAtFork, whyNot }: TwinsOutcome): Span[] {
  const unproven = replicas.filter((id) => !evidence.some(({ replica }) => replica === id));
  const missed = aimsAtFork ? "there is no fork" : `no new block proves that ${replicasNamed(unproven)} signed twice`;
  return [
    ...evidence.map((each) => span(evidenceText(each), "lying")),
    ...(fork === null ? [] : [span(`fork: ${forkText(fork)}`, "bad")]),
    ...(whyNot === null ? [] : [span(`${missed}: ${whyNot}`, "warn")]),
  ];
}
