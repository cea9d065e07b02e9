import { asMisuse, misuse } from "@bft/cluster/base/errors";
import { FAULT_NAMES, type FaultName } from "@bft/cluster/loop/rates";
import { faultyStake, readStakes, without } from "@bft/core";
import { faultyStakeFor, requireLog } from "@bft/core/protocols";
import { loadSystem, requireOtherProgram, requireProgram } from "@bft/nodes";
import type { Shard } from "@bft/testing/base/shard";
import { knownIn } from "@bft/testing/folder/known";
import { nearby } from "@bft/testing/folder/places";
import { folderOfSystem, type LiveSize, type LiveSystem, nameOfSystem } from "@bft/testing/live/system";
import { forgetReport, saveReport } from "@bft/testing/report/merge";
import type { Report } from "@bft/testing/report/stored";
import { verdictOf } from "@bft/testing/report/verdict";
import { allowCustomModules } from "@bft/testing/user-code/custom-code";
import type { Interfaces } from "@oclif/core";
import type { Context } from "../command-line/command.js";
import { checkedProtocol } from "../command-line/flags.js";
import { didYouMean } from "../command-line/other-words.js";
import type { clusterFlags } from "../explore/flags.js";
import { type LiveOrder, LiveTest } from "../live-test/run.js";
import { loadOptionsIn } from "../scenario/under-load.js";
import { checkersLeftOut } from "../sim/flags.js";
import { announce } from "./announce.js";
import { type liveFlags, refuseFlags } from "./live-flags.js";

type Flags = Omit<Interfaces.InferredFlags<typeof liveFlags & typeof clusterFlags>, "json"> &
  Readonly<Record<"budget" | "jobs" | "seed", number | undefined>> &
  Readonly<Record<"folder" | "junit", string | undefined>> &
  Readonly<Record<"replay-only" | "fail-if-short", boolean>> & { readonly shard: Shard | undefined };

const BUDGET_MS = 300_000;

/** `bft test --node` and `bft test --live`. Returns the exit code. */
export function testLive(system: LiveSystem, flags: Flags, context: Context): Promise<number> {
  const folder = nearby(flags.folder ?? folderOfSystem(system));
  const { jobs = 1, seed = null, shard = null } = flags;
  const budgetMs = flags["replay-only"] ? 0 : (flags.budget ?? BUDGET_MS);
  return announce(nameOfSystem(system), flags.junit, context.output, async () => {
    if (shard !== null) forgetReport(folder, shard);
    const known = knownIn(folder);
    const order = { ...(await liveOrderOf(system, flags)), folder, budgetMs, jobs, seed, shard, known };
    const save = shard === null ? undefined : (report: Report) => saveReport(folder, shard, report);
    const report = await new LiveTest(order, context, save).run();
    save?.(report);
    return verdictOf({ reports: [report], missing: [] }, known, folder, flags["fail-if-short"]);
  });
}

/** Refuses what can be refused before a cluster starts. */
async function liveOrderOf(system: LiveSystem, flags: Flags): Promise<Pick<LiveOrder, "subject" | "faults" | "requested">> {
  const ofSimulator = ["mutants", "liars", "phases", "crashes", "replicas", "behaviour"];
  refuseFlags(flags, ofSimulator, "is only for the simulator; real processes take --f, --stakes, --faults and --without");
  const requested = [...faultsNamed(flags.faults)];
  if (flags["power-failures"]) requested.push("power-failure");
  if (flags["restart-parts"]) requested.push("kill-engine", "kill-app");
  const faults = without(flags.faults ? requested : FAULT_NAMES, ...faultsNamed(flags.without));
  if (faults.length === 0) throw misuse("no fault is left; name more with --faults, or fewer with --without");
  allowCustomModules();
  if ("node" in system) await requireUsable(system.node, flags.load !== undefined);
  else asMisuse(() => requireLog(checkedProtocol(system.protocol)));
  const size = sizeIn(flags, system);
  const { "next-app": app, "next-program": program, within = null } = flags;
  if ("node" in system && program) await requireOtherProgram(loadSystem(system.node), program);
  const upgrade = { ...(app && { app }), ...(program && { program }) };
  return { subject: { system, size, load: loadOptionsIn(flags), upgrade, withinMs: within }, faults, requested };
}

async function requireUsable(node: string, hasCommand: boolean): Promise<void> {
  const system = loadSystem(node);
  if (system.submit === undefined) throw misuse(`${node} has no submit(), so no request can get through; see docs/node-files.md`);
  if (!hasCommand && (system.load ?? system.sample) === undefined)
    throw misuse(`${node} has no load(); add it, or give a command with --load (docs/test-nodes.md)`);
  await requireProgram(system);
}

function faultsNamed(lists: readonly string[] | undefined): readonly FaultName[] {
  return checkersLeftOut(lists).map((word) => {
    const name = FAULT_NAMES.find((each) => each === word);
    if (name !== undefined) return name;
    throw misuse(`there is no fault "${word}"${didYouMean(word, FAULT_NAMES)}; the faults are ${FAULT_NAMES.join(", ")}`);
  });
}

function sizeIn({ f, stakes: text }: Flags, system: LiveSystem): LiveSize {
  if (f !== undefined && !/^[0-5]$/.test(f)) throw misuse(`--f must be a whole number from 0 to 5, not "${f}"`);
  if (text === undefined) return { faults: Number(f ?? 1) };
  if (f !== undefined) throw misuse("f follows from --stakes; omit --f");
  const stakes = readStakes(text);
  if (typeof stakes === "string") throw misuse(`--stakes: ${stakes}`);
  return { faults: "node" in system ? faultyStake(stakes) : faultyStakeFor(system.protocol, stakes), stakes };
}
