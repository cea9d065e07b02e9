import { misuse } from "@bft/basics/cli-error";
import { FAULT_NAMES } from "@bft/cluster/loop/rates";
import { DEFAULT_PROTOCOL } from "@bft/core/protocols";
import type { LiveSystem } from "@bft/testing/live/system";
import type { Interfaces } from "@oclif/core";
import { durationFlag, invariantFlag, listFlag, nodeFlags, switchFlag, textFlag } from "../command-line/flags.js";
import { loadFlags } from "../scenario/under-load.js";

export const systemFlags = {
  ...nodeFlags,
  live: switchFlag("test real processes of the protocol, as --node does, and not the simulator", { exclusive: ["node"] }),
  service: textFlag("with --live: the service to replicate (default: kv)", "<name|./file.js>", { dependsOn: ["live"] }),
};

export const workloadFlags = {
  ...loadFlags,
  invariant: invariantFlag,
  within: durationFlag("a standstill of this length is a stall (default: 40s, and more on a busy host)"),
};

export const faultFlags = {
  faults: listFlag(`draw only these faults; --without leaves some out (${FAULT_NAMES.join(", ")})`, "<a,b,…>"),
  "power-failures": switchFlag(
    "also draw power failures, which lose what was not synced (default for etcd and the built-in protocols)",
  ),
  "restart-parts": switchFlag("with --node: also restart the engine alone, and the application alone"),
  "next-app": textFlag("with --node: upgrade replicas to this application, one by one", "<command>", { dependsOn: ["node"] }),
  "next-program": textFlag("with --node: upgrade replicas to this program, one by one", "<path>", { dependsOn: ["node"] }),
};

/** These need --node or --live. */
export const liveFlags = { ...workloadFlags, ...faultFlags };

/** The values of `systemFlags`. */
export type SystemFlags = Omit<Interfaces.InferredFlags<typeof systemFlags>, "json">;

/** Null if the flags ask for the simulator. */
export function systemIn({ node, app, live, service = "kv" }: SystemFlags, protocol: string | undefined): LiveSystem | null {
  if (node !== undefined && protocol !== undefined)
    throw misuse(`--node takes no protocol; if ${protocol} is the application, write --app before it`);
  if (node !== undefined) return { node, app };
  if (app !== undefined) throw misuse("--app works only with --node");
  return live ? { protocol: protocol ?? DEFAULT_PROTOCOL, service } : null;
}

export function refuseFlags(flags: Readonly<Record<string, unknown>>, names: readonly string[], why: string): void {
  const given = names.find((name) => flags[name] !== undefined && flags[name] !== false);
  if (given !== undefined) throw misuse(`--${given} ${why}`);
}
