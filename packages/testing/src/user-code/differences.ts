import { isMainThread } from "node:worker_threads";
import { CliError, reasonOf } from "@bft/basics/cli-error";
import { ClusterError, orNull } from "@bft/basics/errors";
import { isCustomModule, SERVICES } from "@bft/core";
import { type BuiltService, type Bundle, bundleOf, UserModule } from "@bft/modules";
import { buildUserService } from "@bft/replica";
import { BUILT_INS, SimulatedGlobals } from "./globals.ts";
import { parser } from "./parser.ts";
import { type OnWarning, warn } from "./warnings.ts";

type Options = Readonly<{ isService?: boolean; report?: OnWarning; bundle?: Bundle }>;

/**
 * Warns where a module would act differently in Node.js, or in a replay.
 * This runs its top level without a time limit, so load the module first.
 */
export function warnOfDifferences(name: string, { isService = false, report = warn, bundle }: Options = {}): void {
  if (!isMainThread) return;
  try {
    const { built, probes } = parser().inspected(bundle ?? bundleOf(name), isService, BUILT_INS, (place, what, flaw) =>
      report(`${place}: ${what}`, flaw),
    );
    const ignore = () => undefined;
    const globals = new SimulatedGlobals(() => name, ignore, ignore);
    globals.isMuted = true;
    const watch = { probes, enter: () => undefined, traceOf: () => null };
    const module = new UserModule(name, built, { watch, globals: globals.create.bind(globals) });
    // Errors of the top level have already shown when the module was loaded.
    orNull(() => module.copy());
  } catch (error) {
    report(`${name} was not compared with what Node.js would do: ${reasonOf(error)}`);
  }
}

/**
 * Checks the protocol of a new cluster, before anything is written or deleted. The module must load.
 * @throws ClusterError if its recordings would not replay
 */
export function inspectProtocol(name: string): void {
  const found: Parameters<OnWarning>[] = [];
  warnOfDifferences(name, { report: (...each) => found.push(each) });
  const [refusal] = found.find(([, flaw]) => flaw === "unrepeatable") ?? [];
  if (refusal !== undefined) throw new ClusterError("bad-protocol", refusal);
  for (const [warning] of found) warn(warning);
}

/** Builds a service, and warns of its differences. @throws ClusterError */
export async function inspectedService(name: string, report: OnWarning = warn): Promise<BuiltService> {
  const built = await buildUserService(name);
  warnOfDifferences(name, { isService: true, report });
  return built;
}

export async function serviceToReplicate(service: string): Promise<string | BuiltService> {
  if (isCustomModule(service)) return inspectedService(service);
  if (SERVICES.has(service)) return service;
  const names = [...SERVICES.keys()].join(", ");
  throw new CliError("bad-service", `there is no service ${service}; use ${names} or the path of your own module`, 2);
}
