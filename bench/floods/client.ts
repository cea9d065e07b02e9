import { setTimeout } from "node:timers/promises";
import { ClusterError } from "@bft/basics/errors";
import { ClusterClient, DEFAULT_LIMITS } from "@bft/replica";
import { requestOf } from "./requests.ts";

/**
 * A client process that keeps its window full of one kind of request until it is killed. Its arguments are the cluster's folder
 * and the kind.
 */
const [dir = "", name = ""] = process.argv.slice(2);
const { operations, readOnly } = requestOf(name);
const client = await ClusterClient.open(dir);

async function flood(): Promise<never> {
  for (;;)
    try {
      await client.submit(operations, { timeoutMs: 600_000, linger: false, readOnly });
    } catch (error) {
      if (!(error instanceof ClusterError && error.code === "window-full")) throw error;
      // The window moves only after the oldest request is answered.
      await setTimeout(1);
    }
}

for (let i = 0; i < DEFAULT_LIMITS.clientWindow; i++) void flood();
process.send?.("floods");
