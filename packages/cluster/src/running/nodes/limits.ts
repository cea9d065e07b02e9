import type { Fault, LinkImpairment } from "@bft/basics/faults";
import { isCustomModule, listed } from "@bft/core";
import { loadSystem, type NodeCluster, sourceOf } from "@bft/nodes";
import { APP_LIES, layoutOf, whyNoAppLies, whyNoParts, whyNoRestart, whyNoTwins } from "@bft/nodes/faults";

const TWIN_LIES = [
  { name: "equivocate", summary: "a twin with the same key votes differently, until a block has the evidence" },
  { name: "collude", summary: "more than f replicas and their twins form two quorums, until correct replicas fork" },
];

/** An unchanged node lies through a twin, or through a relay in front of its application. */
export const NODE_LIES = [
  ...TWIN_LIES.map((lie) => ({ group: "twins", holds: "", ...lie })),
  ...APP_LIES.map(({ name, summary }) => ({ group: "lies to the application", holds: "", name, summary })),
];

/** For nodes, a user's file is always such a lie. */
export function isAppLie(behaviour: string | null): boolean {
  return behaviour !== null && (isCustomModule(behaviour) || APP_LIES.some(({ name }) => name === behaviour));
}

/** Why nodes can never have this fault, or null. A scenario asks before it starts any node. */
export function whyNotForNodes(fault: Fault<unknown>): string | null {
  switch (fault.kind) {
    case "byzantine":
      return whyNoNodeLie(fault);
    case "link":
      return whyNoNodeLink(fault.impairment);
    case "kill":
    case "restart":
    case "pause":
    case "resume":
    case "partition":
    case "heal":
      return null;
  }
}

/** Adds the limits of the node's file, which it loads when it first needs them. The supervisor enforces those. */
export function limitsOfNodes(cluster: NodeCluster): (fault: Fault) => string | null {
  let loaded: ReturnType<typeof loadSystem> | null = null;
  function system() {
    loaded ??= loadSystem(sourceOf(cluster.config));
    return loaded;
  }
  return (fault) => {
    if ("only" in fault && fault.only !== undefined) return whyNoParts(system(), layoutOf(cluster, system()));
    if (fault.kind === "restart") return whyNoRestart(system(), cluster.config.replicas.length, fault);
    if (fault.kind === "byzantine" && isAppLie(fault.behaviour)) return whyNoAppLies(system(), layoutOf(cluster, system()));
    const needsTwins = fault.kind === "byzantine" && fault.behaviour !== null;
    return whyNotForNodes(fault) ?? (needsTwins ? whyNoTwins(system()) : null);
  };
}

function whyNoNodeLie({ behaviour, seed }: Extract<Fault<unknown>, { kind: "byzantine" }>): string | null {
  if (isAppLie(behaviour)) return null;
  const names = NODE_LIES.map(({ name }) => name);
  if (behaviour === null || [...names, "twin"].includes(behaviour))
    return seed === undefined ? null : "only a lie to the application has a --seed; omit it";
  return `an unchanged node cannot tell the lie "${behaviour}"; its lies are ${listed(names)}`;
}

function whyNoNodeLink(impairment: LinkImpairment | null): string | null {
  if (impairment?.kind !== undefined)
    return "--kind works only for bft's own replicas, because bft can't read the messages of nodes; omit --kind";
  const flag = (["drop", "duplicate", "reorder"] as const).find((name) => impairment !== null && impairment[name] > 0);
  return flag === undefined ? null : `--${flag} would corrupt the stream of bytes between nodes; use --delay, or a partition`;
}
