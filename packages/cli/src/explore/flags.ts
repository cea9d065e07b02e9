import { misuse } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { counted } from "@bft/basics/format";
import { DEFAULT_PROTOCOL, protocolNamed } from "@bft/core/protocols";
import { USUAL_PHASES } from "@bft/search/classics";
import { faultsOf } from "@bft/sim/perf";
import type { SearchedCluster } from "@bft/testing/simulated/searches";
import { programNamed } from "@bft/testing/user-code/custom-code";
import type { Interfaces } from "@oclif/core";
import { numberFlag, switchFlag, textFlag } from "../command-line/flags.ts";
import { pinFlags, withoutFlag } from "../sim/flags.ts";
import { type PinTexts, pinsOf, pinTextsOf } from "../sim/subject.ts";

const REPLICAS_MAX = 7;
/** Ben-Or needs so many for two liars. */
export const CLASSIC_REPLICAS_MAX = 11;

/** The flags that narrow a search. */
export const clusterFlags = {
  liars: numberFlag(
    "number of replicas that lie (default, if the protocol tolerates lies: up to f, but 1 if f is 0, and in the exhaustive search of views)",
    0,
    3,
  ),
  crashes: numberFlag(
    "number of correct replicas that can stop for good (default: f and the protocol's crashes, less the liars); for an engine, 0 also means no restarts",
    0,
    3,
  ),
  replicas: numberFlag(
    `number of replicas, instead of as many as the protocol needs; only a single-shot protocol takes --f as well, or more than ${REPLICAS_MAX}`,
    1,
    CLASSIC_REPLICAS_MAX,
    { exclusive: ["stakes"] },
  ),
  phases: numberFlag(
    `for a single-shot protocol with asynchronous rounds: search this many phases (default: ${USUAL_PHASES})`,
    1,
    100,
  ),
  without: withoutFlag,
  behaviour: textFlag(
    "for an engine: the only lie that its liars tell; with twin, they run twice, but falsify no message. With bft test --node: the only lie to the application, or your own file",
    "<name>",
  ),
  f: textFlag("number of faulty replicas that the cluster tolerates (default: 1, and some runs try a larger cluster)", "<0-5>"),
  stakes: pinFlags.stakes,
};

export const failIfShortFlag = switchFlag("exit with 2 if the search was too short to mean anything, or a run got no verdict", {
  default: true,
  allowNo: true,
});

/** The values of those flags, and the protocol. */
export type ClusterFlags = Omit<Interfaces.InferredFlags<typeof clusterFlags>, "json"> & {
  readonly protocol: string | undefined;
};

function requireCorrectReplica(protocol: string, replicas: number, liars = Number(protocolNamed(protocol).toleratesLies)): void {
  // The adversary of engines always spares one replica.
  if (liars < replicas || programNamed(protocol)?.core.toleratesLies === true) return;
  const cluster = `${counted(replicas, "replica")} and ${counted(liars, "liar")}`;
  throw misuse(`with ${cluster}, no correct replica is left to check; use more replicas, or --liars ${replicas - 1}`);
}

/** Loads the protocol. The `texts` have neither `liars` nor `crashes`. @throws CliError if the flags are invalid */
export async function searchedCluster(flags: ClusterFlags): Promise<{ readonly texts: PinTexts; readonly mayGrow: boolean }> {
  const { f, replicas, stakes, behaviour, without } = flags;
  if (replicas !== undefined && f !== undefined)
    throw misuse("--replicas decides f, except for a single-shot protocol; omit one of the two flags");
  if (replicas !== undefined && replicas > REPLICAS_MAX)
    throw misuse(`the search takes at most ${REPLICAS_MAX} replicas; for more, use: ${bft`sim run`}`);
  const texts = pinTextsOf({ protocol: flags.protocol, f, stakes, behaviour, without });
  const { protocol = DEFAULT_PROTOCOL, stakes: given = [], f: faults = 1 } = await pinsOf(texts);
  if (given.length > REPLICAS_MAX)
    throw misuse(`the search takes at most ${REPLICAS_MAX} stakes; for more, use: ${bft`sim run`}`);
  if (behaviour !== undefined && programNamed(protocol)?.core.toleratesLies !== true)
    throw misuse(`--behaviour is only for a program that tolerates lies; for other protocols, use it with: ${bft`sim run`}`);
  requireCorrectReplica(protocol, replicas ?? (given.length || protocolNamed(protocol).replicasFor(faults)), flags.liars);
  if (replicas === undefined) return { texts, mayGrow: f === undefined && stakes === undefined };
  // With --replicas, f is the most that so many replicas tolerate. So there can be more than f liars.
  return { texts: { ...texts, replicas: String(replicas), f: String(faultsOf(protocol, replicas)) }, mayGrow: false };
}

/** The same, in the form that `bft test` gives to its threads. */
export async function testedCluster(flags: ClusterFlags): Promise<SearchedCluster> {
  const { texts, mayGrow } = await searchedCluster(flags);
  const typed = { f: "1", ...texts };
  return { fixed: await pinsOf(typed), typed, faults: { liars: flags.liars, crashes: flags.crashes, mayGrow } };
}
