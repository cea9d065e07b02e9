import { CliError } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { dirFlag } from "@bft/basics/errors";
import { replicasThat } from "@bft/basics/format";
import type { ReplicaStatus } from "@bft/replica";

/** `status` is null if the replica has not answered. */
type Seen = Readonly<{ id: number; status: Pick<ReplicaStatus, "filtersKindLists"> | null }>;

/** @throws CliError if one of these replicas is so old that it might accept an order, and then misread it */
export function refuseEarlierRelease(dir: string, replicas: readonly Seen[]): void {
  const earlier = replicas.filter(({ status }) => status !== null && status.filtersKindLists !== true);
  if (earlier.length === 0) return;
  const at = dirFlag(dir);
  const why = `${replicasThat(earlier, "runs", "run")} a release of bft before 0.13.0`;
  throw new CliError("earlier-release", `${why}; first: ${bft`down`}${at}, and ${bft`up`}${at}`);
}
