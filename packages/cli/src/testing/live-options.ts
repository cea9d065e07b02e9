import { asMisuse, misuse } from "@bft/basics/cli-error";
import { parseFault } from "@bft/basics/faults";
import { manualPage } from "@bft/basics/manual";
import { FAULT_NAMES, type FaultName } from "@bft/cluster/loop/rates";
import { isAppLie } from "@bft/cluster/running/nodes/limits";
import { faultyStake, isCustomModule, readStakes, without } from "@bft/core";
import { faultyStakeFor, requireLog } from "@bft/core/protocols";
import { loadSystem, requireApp, requireOtherProgram, requireProgram } from "@bft/nodes";
import { APP_LIES, loadOwnLie } from "@bft/nodes/faults";
import type { LiveOptions } from "@bft/testing/live/choices";
import type { LiveSize, LiveSystem } from "@bft/testing/live/system";
import { allowCustomModules } from "@bft/testing/user-code/custom-code";
import type { Interfaces } from "@oclif/core";
import { checkedProtocol } from "../command-line/flags.js";
import { didYouMean } from "../command-line/other-words.js";
import type { clusterFlags } from "../explore/flags.js";
import { loadOptionsIn } from "../scenario/under-load.js";
import { checkersLeftOut } from "../sim/flags.js";
import { type liveFlags, refuseFlags } from "./live-flags.js";

/** The flags that describe a real cluster and its faults. */
export type LiveFlagValues = Omit<Interfaces.InferredFlags<typeof liveFlags & typeof clusterFlags>, "json">;

/** Refuses what can be refused before a cluster starts. */
export async function liveOptionsOf(system: LiveSystem, flags: LiveFlagValues): Promise<LiveOptions> {
  const ofSimulator = ["mutants", "liars", "phases", "crashes", "replicas"];
  refuseFlags(flags, ofSimulator, "is only for the simulator; real processes take --f, --stakes, --faults and --without");
  if (!("node" in system)) refuseFlags(flags, ["behaviour", "invariant"], "works on real processes only with --node");
  const requested = [...faultsNamed(flags.faults)];
  if (flags["power-failures"]) requested.push("power-failure");
  if (flags["restart-parts"]) requested.push("kill-engine", "kill-app");
  const unwanted = faultsNamed(flags.without).flatMap((name) => (name === "lie" ? [name, "app-lie" as const] : name));
  const faults = without(allowedBy(flags, requested), ...unwanted);
  if (flags.behaviour !== undefined) requireAppLie(flags.behaviour, faults);
  if (faults.length === 0) throw misuse("no fault is left; name more with --faults, or fewer with --without");
  allowCustomModules();
  if ("node" in system) await requireUsable(system, flags.load !== undefined);
  else asMisuse(() => requireLog(checkedProtocol(system.protocol)));
  const size = sizeIn(flags, system);
  const { "next-app": app, "next-program": program, within = null } = flags;
  if ("node" in system && program) await requireOtherProgram(loadSystem(system.node), program);
  if ("node" in system && app) await requireApp(loadSystem(system.node), app);
  const upgrade = { ...(app && { app }), ...(program && { program }) };
  const { invariant, behaviour: lie } = flags;
  const own = { ...(invariant !== undefined && { invariant }), ...(lie !== undefined && { lie }) };
  return { setup: { system, size, load: loadOptionsIn(flags), upgrade, withinMs: within, ...own }, faults, requested };
}

/** Without `--faults`, `--behaviour` leaves only its lie, and what other flags ask for. */
function allowedBy(flags: LiveFlagValues, requested: readonly FaultName[]): readonly FaultName[] {
  if (flags.faults) return requested;
  if (flags.behaviour === undefined) return FAULT_NAMES;
  return (flags["next-app"] ?? flags["next-program"]) ? ["app-lie", "upgrade", ...requested] : ["app-lie", ...requested];
}

function requireAppLie(lie: string, faults: readonly FaultName[]): void {
  const names = APP_LIES.map(({ name }) => name);
  if (!faults.includes("app-lie")) throw misuse("--behaviour chooses the lie of the fault app-lie, which your flags leave out");
  if (!isAppLie(lie))
    throw misuse(`there is no lie "${lie}" to the application${didYouMean(lie, names)}; the lies are ${names.join(", ")}`);
  if (!parseFault(`byzantine 0 ${lie}`).ok) throw misuse("a scenario cannot name this file; choose a short path without spaces");
  if (isCustomModule(lie)) loadOwnLie(lie);
}

async function requireUsable({ node, app }: Extract<LiveSystem, { node: string }>, hasCommand: boolean): Promise<void> {
  const system = loadSystem(node);
  if (system.submit === undefined)
    throw misuse(`${node} has no submit(), so no request can get through; see ${manualPage("node-files")}`);
  if (!hasCommand && (system.load ?? system.sample) === undefined)
    throw misuse(`${node} has no load(); add it, or give a command with --load (${manualPage("node-tests-reference")})`);
  await requireProgram(system);
  await requireApp(system, app);
}

function faultsNamed(lists: readonly string[] | undefined): readonly FaultName[] {
  return checkersLeftOut(lists).map((word) => {
    const name = FAULT_NAMES.find((each) => each === word);
    if (name !== undefined) return name;
    throw misuse(`there is no fault "${word}"${didYouMean(word, FAULT_NAMES)}; the faults are ${FAULT_NAMES.join(", ")}`);
  });
}

function sizeIn({ f, stakes: text }: LiveFlagValues, system: LiveSystem): LiveSize {
  if (f !== undefined && !/^[0-5]$/.test(f)) throw misuse(`--f must be a whole number from 0 to 5, not "${f}"`);
  if (text === undefined) return { faults: Number(f ?? 1) };
  if (f !== undefined) throw misuse("f follows from --stakes; omit --f");
  const stakes = readStakes(text);
  if (typeof stakes === "string") throw misuse(`--stakes: ${stakes}`);
  return { faults: "node" in system ? faultyStake(stakes) : faultyStakeFor(system.protocol, stakes), stakes };
}
