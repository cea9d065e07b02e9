import { asMisuse, misuse } from "@bft/basics/cli-error";
import { parseFault } from "@bft/basics/faults";
import { manualPage } from "@bft/basics/manual";
import { FAULT_NAMES, type FaultName } from "@bft/cluster/loop/rates";
import { isAppLie } from "@bft/cluster/running/nodes/limits";
import { distinct, faultyStake, isCustomModule, readStakes, without } from "@bft/core";
import { faultyStakeFor, requireLog } from "@bft/core/protocols";
import { COSMOS, lineInChain, loadSystem, requireApp, requireOtherProgram, requireProgram } from "@bft/nodes";
import { readExamples } from "@bft/nodes/cosmos";
import { APP_LIES, loadOwnLie } from "@bft/nodes/faults";
import { readUsersGenesis, whyNoSimulation } from "@bft/nodes/simulation";
import { SIMULATED_FAULTS, type SimulatedFault } from "@bft/testing/application/faults";
import type { ApplicationOptions } from "@bft/testing/application/options";
import type { LiveOptions } from "@bft/testing/live/choices";
import { type ClusterSetup, flagsText, type LiveSize, type LiveSystem, type NodeSystemChoice } from "@bft/testing/live/system";
import { allowCustomModules } from "@bft/testing/user-code/custom-code";
import type { Interfaces } from "@oclif/core";
import { checkedProtocol } from "../command-line/flags.ts";
import { didYouMean } from "../command-line/other-words.ts";
import type { clusterFlags } from "../explore/flags.ts";
import { loadOptionsIn } from "../scenario/under-load.ts";
import { checkersLeftOut } from "../sim/flags.ts";
import { type liveFlags, refuseFlags } from "./live-flags.ts";

/** The flags that describe a real cluster and its faults. */
export type LiveFlagValues = Omit<Interfaces.InferredFlags<typeof liveFlags & typeof clusterFlags>, "json"> & {
  readonly folder?: string | undefined;
};

/** `--without` can also name this check of the simulation. */
const REPEATS = "repeated-transactions";
const NEEDS_NODES = "needs real nodes; use --node cometbft, without --simulation-only";
const ALL_FAULTS: readonly string[] = distinct([...FAULT_NAMES, ...SIMULATED_FAULTS]);

/** What runs on real processes, and what in the simulation of CometBFT. At least one of them is there. */
export type LiveParts = Readonly<{ real: LiveOptions | null; simulated: ApplicationOptions | null }>;

/** Refuses what can be refused before a cluster starts. */
export async function livePartsOf(given: LiveSystem, flags: LiveFlagValues, isOnlySimulated: boolean): Promise<LiveParts> {
  const ofSimulator = ["mutants", "liars", "phases", "crashes", "replicas"];
  refuseFlags(flags, ofSimulator, "is only for protocols in the simulator; here, use --f, --stakes, --faults and --without");
  if (!("node" in given)) refuseFlags(flags, ["behaviour", "invariant"], "works on real processes only with --node");
  if (isOnlySimulated) refuseFlags(flags, ["power-failures", "restart-parts", "next-app", "next-program"], NEEDS_NODES);
  const requested = [...faultsNamed(flags.faults, ALL_FAULTS)];
  if (flags["power-failures"]) requested.push("power-failure");
  if (flags["restart-parts"]) requested.push("kill-engine", "kill-app");
  // Only the running chain knows its modules.
  const isCosmos = "node" in given && given.node === COSMOS;
  const leftOut = isCosmos && flags.load === undefined ? without(checkersLeftOut(flags.without), ...ALL_FAULTS, REPEATS) : [];
  const unwanted = faultsNamed(without(checkersLeftOut(flags.without), ...leftOut), [...ALL_FAULTS, REPEATS]).flatMap((name) =>
    name === "lie" ? [name, "app-lie"] : name,
  );
  const system = leftOut.length > 0 ? { ...given, leftOut } : given;
  const allowed = without(allowedBy(flags, requested), ...unwanted);
  if (flags.behaviour !== undefined) requireAppLie(flags.behaviour, allowed);
  allowCustomModules();

  const whyNot = "node" in system ? whyNoSimulation(system.node, system.app) : "it has no application that speaks ABCI";
  if (whyNot !== null) refuseFlags(flags, ["cometbft"], `is for the simulation of CometBFT, but ${whyNot}`);
  const ofParts = { real: isOnlySimulated ? [] : FAULT_NAMES, simulated: whyNot === null ? SIMULATED_FAULTS : [] };
  if (isOnlySimulated && whyNot !== null)
    throw misuse(
      `the simulation needs an application with a command of its own, but ${whyNot}; use real nodes, as in --node cometbft`,
    );
  const [impossible] = without<string>(requested, ...ofParts.real, ...ofParts.simulated);
  if (impossible !== undefined)
    throw misuse(`the fault ${impossible} ${isOnlySimulated ? NEEDS_NODES : `needs the simulation of CometBFT, but ${whyNot}`}`);
  const partOf = <Name extends string>(names: readonly Name[]) => ({
    faults: names.filter((name) => allowed.includes(name)),
    requested: names.filter((name) => requested.includes(name)),
  });
  const [real, simulated] = [partOf<FaultName>(ofParts.real), partOf<SimulatedFault>(ofParts.simulated)];
  if (real.faults.length + simulated.faults.length === 0)
    throw misuse("no fault is left; name more with --faults, or fewer with --without");

  const setup = await setupOf(system, flags, real.faults.length > 0);
  const realPart = real.faults.length > 0 ? { setup, ...real } : null;
  if (!("node" in system) || whyNot !== null) return { real: realPart, simulated: null };
  const allowsRepeats = unwanted.includes(REPEATS);
  const needed = simulated.faults.filter(
    (name) => simulated.requested.includes(name) || (name === "app-lie" && setup.lie !== undefined),
  );
  const own = { faults: simulated.faults, requested: needed, allowsRepeats, replayFlags: replayFlagsOf(system, flags) };
  const line = flags.cometbft ?? (isCosmos && (await lineInChain(system.app ?? loadSystem(COSMOS).defaultApp ?? "")));
  return { real: realPart, simulated: { setup: { ...setup, system }, ...own, ...(line && { line }) } };
}

async function setupOf(system: LiveSystem, flags: LiveFlagValues, hasRealNodes: boolean): Promise<ClusterSetup> {
  if ("node" in system) await requireUsable(system, flags.load !== undefined, hasRealNodes);
  else asMisuse(() => requireLog(checkedProtocol(system.protocol)));
  const size = sizeIn(flags, system);
  const { "next-app": app, "next-program": program, within = null } = flags;
  if ("node" in system && program) await requireOtherProgram(loadSystem(system.node), program);
  if ("node" in system && app) await requireApp(loadSystem(system.node), app);
  const upgrade = { ...(app && { app }), ...(program && { program }) };
  const { invariant, behaviour: lie } = flags;
  const own = { ...(invariant !== undefined && { invariant }), ...(lie !== undefined && { lie }) };
  return { system, size, load: loadOptionsIn(flags), upgrade, withinMs: within, ...own };
}

/** A finding's file has its genesis, its stakes and its transactions, so it needs no flags for those. */
function replayFlagsOf(
  { node, app, gasPrices }: NodeSystemChoice,
  { invariant, behaviour, folder, within }: LiveFlagValues,
): string {
  const ofNode = node !== "cometbft" && { node, "simulation-only": true };
  const lie = behaviour !== undefined && isCustomModule(behaviour) && behaviour;
  return flagsText({
    ...ofNode,
    app,
    "gas-prices": gasPrices,
    invariant,
    behaviour: lie,
    within: within !== undefined && `${within}ms`,
    folder,
    "replay-only": true,
  });
}

/** Without `--faults`, `--behaviour` leaves only its lie, and what other flags ask for. */
function allowedBy(flags: LiveFlagValues, requested: readonly string[]): readonly string[] {
  if (flags.faults) return requested;
  if (flags.behaviour === undefined) return ALL_FAULTS;
  return (flags["next-app"] ?? flags["next-program"]) ? ["app-lie", "upgrade", ...requested] : ["app-lie", ...requested];
}

function requireAppLie(lie: string, faults: readonly string[]): void {
  const names = APP_LIES.map(({ name }) => name);
  if (!faults.includes("app-lie")) throw misuse("--behaviour chooses the lie of the fault app-lie, which your flags leave out");
  if (!isAppLie(lie))
    throw misuse(`there is no lie "${lie}" to the application${didYouMean(lie, names)}; the lies are ${names.join(", ")}`);
  if (!parseFault(`byzantine 0 ${lie}`).ok) throw misuse("a scenario cannot name this file; choose a short path without spaces");
  if (isCustomModule(lie)) loadOwnLie(lie);
}

async function requireUsable(
  { node, app, genesis, voteExtensions, examples, gasPrices }: NodeSystemChoice,
  hasCommand: boolean,
  hasRealNodes: boolean,
): Promise<void> {
  const system = loadSystem(node);
  if (system.submit === undefined)
    throw misuse(`${node} has no submit(), so no request can get through; see ${manualPage("node-files")}`);
  if (!hasCommand && (system.load ?? system.sample) === undefined)
    throw misuse(`${node} has no load(); add it, or give a command with --load (${manualPage("node-clusters")})`);
  if ((genesis !== undefined || voteExtensions) && system.validatorAddress === undefined)
    throw misuse("--genesis and --vote-extensions are only for CometBFT");
  if ((examples ?? gasPrices) !== undefined && (node !== COSMOS || hasCommand))
    throw misuse(`--examples and --gas-prices work only with --node ${COSMOS}, and without --load`);
  if (examples !== undefined) await readExamples(examples);
  if (genesis !== undefined) readUsersGenesis(genesis);
  if (hasRealNodes) await requireProgram(system);
  await requireApp(system, app);
}

function faultsNamed(lists: readonly string[] | undefined, names: readonly string[]): readonly string[] {
  return checkersLeftOut(lists).map((word) => {
    if (names.includes(word)) return word;
    throw misuse(`there is no fault "${word}"${didYouMean(word, names)}; the faults are ${names.join(", ")}`);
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
