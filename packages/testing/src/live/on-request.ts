import type { FaultName } from "@bft/cluster/loop/rates";
import { isCustomModule } from "@bft/core";
import { loadSystem } from "@bft/nodes";
import type { LiveSystem } from "./system.ts";

const onRequest = (flag: string) => `it comes only on request; add --${flag}`;

/** Why a test leaves out a fault that a correct system need not survive, or null. */
export function whyUnwanted(name: FaultName, system: LiveSystem, requested: readonly FaultName[]): string | null {
  if (name === "power-failure") return whyPowerStaysOn(system, requested.includes(name));
  const isOfOnePart = name === "kill-engine" || name === "kill-app";
  return isOfOnePart && "node" in system && !requested.includes(name)
    ? `${onRequest("restart-parts")}, if a node has several programs`
    : null;
}

function whyPowerStaysOn(system: LiveSystem, isRequested: boolean): string | null {
  if (!("node" in system)) return isRequested || !isCustomModule(system.protocol) ? null : onRequest("power-failures");
  const { survivesPowerFailures } = loadSystem(system.node);
  if (survivesPowerFailures === false) return "the node's file says that its system isn't guaranteed to survive one";
  return isRequested || survivesPowerFailures ? null : onRequest("power-failures");
}
