import type { RunningCluster } from "@bft/cluster/running/interface";
import type { Interfaces } from "@oclif/core";
import { type Definition, folderCommand } from "../command-line/command.ts";
import { running } from "./running.ts";

/** Like `clusterCommand`, for a command that also works with nodes. */
export function anyClusterCommand<F extends Interfaces.FlagInput, A extends Interfaces.ArgInput>(
  definition: Definition<F, A, { readonly cluster: RunningCluster }>,
) {
  return folderCommand<F, A>({
    ...definition,
    run: async (context) => definition.run({ ...context, cluster: running(await context.openAny()) }),
  });
}
