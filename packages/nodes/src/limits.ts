import { bft } from "@bft/basics/commands";
import { orNull } from "@bft/basics/errors";
import { firstRefusal, type RestartOptions } from "@bft/basics/faults";
import { manualPage } from "@bft/basics/manual";
import { whyOtherEngine } from "./engine-version.ts";
import type { Cluster, NodeSystem } from "./interface.ts";
import { whyNoPowerFailure } from "./power-self-test.ts";
import { whyNoSlowDisk } from "./slow-disk.ts";
import { canRun } from "./system.ts";

// Why a node's file, or this host, doesn't allow a fault. Null means that it does.

export function whyNoTwins({ title, tolerates, setUpTwin }: NodeSystem): string | null {
  if (setUpTwin !== undefined) return null;
  if (tolerates === "lies") return `the file for ${title} has no setUpTwin(); see ${manualPage("node-files")}`;
  return `${title} tolerates only crashes, so its nodes have no twins; try ${bft`kill`}, pause or partition`;
}

export function whyNoAppLies(system: NodeSystem, layout: Cluster): string | null {
  const { title, tolerates, validatorAddress, lastDecision } = system;
  const see = `see ${manualPage("app-simulation")}`;
  if (tolerates === "crashes") return `${title} tolerates only crashes`;
  const [node] = layout.replicas;
  if (!node || !validatorAddress || !lastDecision) return `the file for ${title} has no relay for ABCI; ${see}`;
  const engine = orNull(() => system.commands({ ...node, relayPort: 0 }, layout))?.at(-1);
  const [program = ""] = engine?.words ?? [];
  if (engine?.relayTo !== undefined) {
    if (!program.includes("/") && !canRun(program)) return `a lying validator needs the program ${program} in the PATH`;
    return whyOtherEngine(orNull(() => system.commands(node, layout))?.at(-1)?.words[0] ?? program, program);
  }
  if (!engine?.words.includes("--proxy_app") || !engine.words.includes(layout.app))
    return `commands() in the file for ${title} doesn't use relayPort; ${see}`;
  const instead = "--app 'abci-cli kvstore --address $ABCI_ADDRESS', or your own application";
  return `${layout.app} is built into cometbft, so it has no ABCI connection to lie on; use ${instead}`;
}

export function whyNoParts(system: NodeSystem, layout: Cluster): string | null {
  if (layout.replicas.every((node) => system.commands(node, layout).length > 1)) return null;
  return `these nodes of ${system.title} are one program each, so engine and application can only end together`;
}

export function whyNoRestart(system: NodeSystem, replicas: number, options: RestartOptions): string | null {
  const { title, wipe, hasSnapshot, setUpWiped, defaultApp } = system;
  const lacks = (flag: string, field: string) =>
    `${flag} needs ${field} in the file for ${title}; see ${manualPage("node-files")}`;
  return firstRefusal(options, {
    wipe() {
      if (replicas === 1) return "a single node cannot get its data back after a wipe";
      return wipe ? null : lacks("--wipe", "the field wipe");
    },
    stateSync: () => (hasSnapshot && setUpWiped ? null : lacks("--state-sync", hasSnapshot ? "setUpWiped()" : "hasSnapshot()")),
    forgetsVotes: () =>
      wipe?.votes?.length === 0 ? `a wiped node of ${title} is a new member, and has no votes to forget` : null,
    app: () => (defaultApp === undefined ? `nodes of ${title} have no application; use --program` : null),
    slowDiskMs: whyNoSlowDisk,
    tracksWrites: whyNoPowerFailure,
    program: null,
    noWait: null,
    // See whyNoParts.
    only: null,
  });
}
