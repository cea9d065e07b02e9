import { asMisuse, misuse } from "@bft/basics/cli-error";
import { listed, range } from "@bft/core";
import { type ClassicSize, promisesOf, timingOf } from "@bft/core/classics";
import { classicNamed, protocolNamed } from "@bft/core/protocols";
import type { SingleShotOptions } from "@bft/testing/single-shot/options";
import { checkersLeftOut } from "../sim/flags.ts";
import { pinsOf, pinTextsOf } from "../sim/subject.ts";
import { CLASSIC_REPLICAS_MAX, type ClusterFlags } from "./flags.ts";

const NO_VIEWS = "it has no views";
const UNSUITED = {
  stakes: "its rules count replicas",
  behaviour: "the search tries every lie",
  crashes: "a crash is one of the things that its liars try",
  views: NO_VIEWS,
  timeouts: NO_VIEWS,
};

type Flags = Partial<ClusterFlags> & Readonly<{ views?: number | undefined; timeouts?: number | undefined }>;

/** Loads the protocol. Null unless it is a classic. @throws CliError if the flags don't suit it */
export async function classicOrderOf(flags: Flags): Promise<SingleShotOptions | null> {
  const { protocol, f } = await pinsOf(pinTextsOf({ protocol: flags.protocol, f: flags.f }));
  const classic = protocol === undefined ? null : asMisuse(() => classicNamed(protocol));
  const { phases, liars, replicas } = flags;
  if (phases !== undefined && (classic === null || timingOf(classic) !== "asynchronous rounds"))
    throw misuse("--phases is only for a single-shot protocol with asynchronous rounds, such as ben-or");
  if (protocol === undefined || classic === null) return null;
  for (const [name, why] of Object.entries(UNSUITED)) {
    if (flags[name as keyof Flags] !== undefined) throw misuse(`${protocol} takes no --${name}, because ${why}; omit it`);
  }
  const promises: readonly string[] = promisesOf(classic.problem);
  const without = checkersLeftOut(flags.without);
  const unknown = without.find((name) => !promises.includes(name));
  if (unknown !== undefined) throw misuse(`--without can't leave out "${unknown}"; ${protocol} guarantees ${listed(promises)}`);
  const size = asMisuse(() => sizeOf(protocol, replicas, f, liars));
  const isSizeChosen = (replicas ?? f ?? liars) !== undefined;
  return { protocol, classic, ...size, mostLiars: liars ?? size.faults, phases, without, isSizeChosen };
}

/** Without --f, f is the most that the replicas tolerate, but at least 1: three generals get their traitor. */
function sizeOf(name: string, givenReplicas: number | undefined, givenFaults: number | undefined, liars = 0): ClassicSize {
  const protocol = protocolNamed(name);
  const tolerated = range(givenReplicas ?? 0, 1).filter((faults) => protocol.replicasFor(faults) <= (givenReplicas ?? 0));
  const faults = givenFaults ?? Math.max(1, liars, ...tolerated);
  const replicas = givenReplicas ?? protocol.replicasFor(faults);
  if (liars > faults) throw misuse(`${name} guarantees nothing if more than f replicas lie; use --f ${liars}, or fewer --liars`);
  if (replicas > CLASSIC_REPLICAS_MAX)
    throw misuse(`f = ${faults} needs ${replicas} replicas, but the search takes at most ${CLASSIC_REPLICAS_MAX}; lower --f`);
  // This throws if the protocol cannot run with this size.
  protocol.quorums(replicas, faults);
  return { replicas, faults };
}
