import { misuse } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { dirFlag } from "@bft/basics/errors";
import { submitAndRemember } from "@bft/cluster/check/classic";
import type { Cluster } from "@bft/cluster/folder/cluster";
import { BRIEFLY_MS, lookAt } from "@bft/cluster/look/look";
import { hasFaultyLinks } from "@bft/cluster/model/classic";
import { faultsText } from "@bft/cluster/model/fault-list";
import type { Requests } from "@bft/cluster/running/interface";
import { type Classic, DEFAULT_ROUND_MS, noLogText } from "@bft/core/classics";
import type { InstanceRun } from "@bft/observe";
import { type Output, outputWidth } from "../command-line/output.ts";
import { faultsNow } from "../faults/warning.ts";
import { running } from "../running/running.ts";
import { instanceJson, instanceLines, outputsOf } from "../terminal/instance.ts";

/** Ben-Or can take hundreds of rounds. `bft trace` shows them all. */
const ROWS_MAX = 40;

type Flags = Readonly<{ timeout: number | undefined; quiet: boolean; read: boolean }>;

/** Runs one instance for each request. Returns the exit code. */
export async function submitToClassic(
  cluster: Cluster,
  classic: Classic,
  requests: Requests,
  flags: Flags,
  output: Output,
): Promise<number> {
  const { protocol } = cluster.config;
  if (flags.read) throw misuse(`--read: ${noLogText(protocol)}; omit --read`);
  const verdicts: InstanceRun["verdict"]["kind"][] = [];
  for await (const words of requests) {
    const stop = flags.timeout === undefined ? null : AbortSignal.timeout(Math.ceil(flags.timeout));
    const run = await submitAndRemember(cluster, classic, words.join(" "), stop);
    output.object(instanceJson(run));
    if (flags.quiet)
      output.values([
        outputsOf(run)
          .map((value) => (value === undefined ? "-" : String(value)))
          .join(" "),
      ]);
    else if (!output.json) {
      output.lines([...(verdicts.length > 0 ? [[]] : []), ...instanceLines(protocol, classic, run, outputWidth(100), ROWS_MAX)]);
      const hasNoVerdict = run.verdict.kind === "assumption-broken" || run.verdict.kind === "open";
      if (hasNoVerdict) output.warn(faultsText(await faultsNow(running(cluster))));
      if (wasTooSlow(run)) output.hint(await remedyFor(cluster));
    }
    verdicts.push(run.verdict.kind);
  }
  if (verdicts.includes("violated")) return 1;
  return verdicts.every((kind) => kind === "holds") ? 0 : 2;
}

function wasTooSlow({ verdict, liars, down, faults }: InstanceRun): boolean {
  return verdict.kind === "assumption-broken" && liars.length + down.length <= faults;
}

async function remedyFor(cluster: Cluster): Promise<string> {
  const at = dirFlag(cluster.dir);
  if (hasFaultyLinks(await lookAt(cluster, BRIEFLY_MS))) return `heal the links with: ${bft`heal`}${at}`;
  const longerMs = 4 * (cluster.config.roundMs ?? DEFAULT_ROUND_MS);
  return `if this computer is busy, allow more time: ${bft`down`}${at}, then ${bft`up --round ${longerMs}ms`}${at}`;
}
