import { bft, type SuggestedCommand } from "@bft/basics/commands";
import { dirFlag } from "@bft/basics/errors";
import { hasInput } from "@bft/core/classics";
import { classicNamed } from "@bft/core/protocols";
import type { Turn } from "@bft/nodes";
import { serviceInUse } from "@bft/replica";
import type { Cluster } from "./cluster.ts";

/** A user's service can bring its own examples. */
const EXAMPLES: Readonly<Record<string, readonly string[]>> = {
  kv: ["set x 1"],
  counter: ["add 1"],
  bank: ["open ann 100", "balance ann"],
};

export function exampleOperations({ dir, config }: Cluster): readonly string[] {
  const classic = classicNamed(config.protocol);
  if (classic !== null) {
    const withInput = config.replicas.filter(({ id }) => hasInput(classic.problem, id));
    return [withInput.map(({ id }) => classic.values[(id + 1) % 2]).join(" ")];
  }
  return serviceInUse(dir, config).examples ?? EXAMPLES[config.service] ?? [];
}

export function submitCommand({ dir }: Pick<Cluster, "dir">, operations: readonly string[], flags = ""): SuggestedCommand {
  return bft`submit`.withFlags(flags + dirFlag(dir)).submitting(operations);
}

export function submitToTry(cluster: Cluster): SuggestedCommand {
  const [example = "<operation>"] = exampleOperations(cluster);
  return submitCommand(cluster, [example]);
}

export function trafficOperation({ dir, config }: Cluster, count: number): string {
  if (config.service === "kv" && classicNamed(config.protocol) === null) return `set traffic ${count}`;
  const examples = exampleOperations({ dir, config });
  return examples[(count - 1) % examples.length] ?? "hello";
}

/** A client of the store writes and reads in turn, so that linearizability has something to judge. */
export function loadOperation(cluster: Cluster, { count, key, value }: Turn): string {
  if (cluster.config.service !== "kv") return trafficOperation(cluster, count + 1);
  return count % 2 === 1 || value === "" ? `get ${key}` : `set ${key} ${value}`;
}
