import { existsSync } from "node:fs";
import { bft } from "@bft/basics/commands";
import { ClusterError } from "@bft/basics/errors";
import { CODE_VERSION_OPERATION, codeOperations, truthy } from "@bft/core";
import type { BuiltService } from "@bft/modules";
import { operatorSigning, requireOperator } from "../cluster/config.ts";
import { loadCluster } from "../cluster/directory.ts";
import { asBuilt, isDue, withoutMigration } from "../cluster/migration.ts";
import { refuseTaken } from "../cluster/own-files.ts";
import { ClusterPaths } from "../cluster/paths.ts";
import { buildsLike, codeDigest, notedCode, noteServiceInUse } from "../cluster/service.ts";
import { ClusterClient, type SubmitOutcome } from "./cluster-client.ts";

/**
 * Replaces the code of a running service, and keeps its data. If anything fails, the old code stays.
 * In the result, `version` counts the upgrades, and the new code executes the batches after `seq`.
 * @param migrates overrules the rule that each migration runs once
 */
export async function changeServiceCode(dir: string, built: BuiltService, migrates?: boolean) {
  const config = await loadCluster(dir);
  const paths = new ClusterPaths(dir);
  // Earlier releases could give a built-in service the user's code. Such a service can still be upgraded.
  if (config.module === null && !existsSync(paths.serviceInUse))
    throw new ClusterError(
      "refused",
      `the service ${config.service} is part of bft, so its code cannot change; to continue with your own, use bft backup, then ${bft`restore --service`}`,
    );
  requireOperator(dir, config);
  refuseTaken(dir, [paths.serviceInUse]);
  // Open the client first, because `open` explains the problem if the folder lacks the operator's key.
  await using client = await ClusterClient.open(dir);
  const sign = operatorSigning(paths, config);
  let last = await client.submit([CODE_VERSION_OPERATION]);
  const [latest = "", inUse, refusals = 0] = resultOf(last)?.split(" ") ?? [];
  // An earlier attempt might have succeeded although its answer was lost. The data must not be migrated twice.
  const running = buildsLike(dir, built.code).find((code) => codeDigest(code) === inUse);
  const isDone = running !== undefined;
  const { migrationOf } = await import("@bft/modules/service-builder");
  const noted = notedCode(dir);
  // The first code counts too: the data began in the form that it needs.
  const done = truthy([...noted.migrations, noted.code !== null && migrationOf(asBuilt(noted.code))]);
  const isNoted = noted.code !== null && (!inUse || codeDigest(noted.code) === inUse);
  const next = isDone ? null : migrationOf(built.code);
  const isSkipped = next !== null && !(migrates ?? isDue(next, isNoted ? done : null));
  const code = running ?? (isSkipped ? withoutMigration(built.code) : built.code);
  const operations = isDone ? [] : codeOperations(Number(latest), code, codeDigest(code), sign);
  for (const operation of operations) {
    last = await client.submit([operation]);
    resultOf(last);
  }
  noteServiceInUse(dir, { ...built, code }, done);
  const upgrades = Number(latest) - Number(refusals);
  return { version: isDone ? upgrades : upgrades + 1, seq: last.seq, isNew: !isDone, isSkipped };
}

function resultOf({ results: [result] }: SubmitOutcome): string | null {
  if (result?.ok) return result.value;
  const why = result?.value ?? "no reason";
  throw new ClusterError("bad-service", `the replicas refused the new code, and keep the old one: ${why}`);
}
