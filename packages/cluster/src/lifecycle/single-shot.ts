import { misuse } from "@bft/basics/cli-error";
import { noLogText } from "@bft/core/classics";
import { classicNamed } from "@bft/core/protocols";

type Flags = {
  readonly [Name in "service" | "reads" | "clients" | "trace" | "auth" | "replicas" | "roundMs" | "viewChangeMs"]?: unknown;
};

/** Refuses the flags of `bft up` that are not for this kind of protocol. The protocol must be loaded. */
export function refuseUnfitFlags(protocol: string, flags: Flags): void {
  if (classicNamed(protocol) === null) return refuseFlagsOfClassics(flags);
  const unfit = (["service", "reads", "clients"] as const).find((name) => flags[name] !== undefined);
  if (unfit !== undefined) throw misuse(`--${unfit}: ${noLogText(protocol)}; omit --${unfit}`);
  if (flags.viewChangeMs !== undefined)
    throw misuse(`${protocol} is a single-shot protocol, and has no views; omit --view-timeout`);
  if (flags.trace === "off") throw misuse(`the outputs and verdicts of ${protocol} come from its traces; omit --trace`);
  if ((flags.auth ?? "signatures") !== "signatures") throw misuse(`${protocol} runs only with signatures; omit --auth`);
}

export function refuseFlagsOfClassics({ replicas, roundMs }: Flags): void {
  const only = "works only for a single-shot protocol, such as --protocol phase-king";
  if (replicas !== undefined) throw misuse(`--replicas ${only}; choose the size of other clusters with --f`);
  if (roundMs !== undefined) throw misuse(`--round ${only}; omit it`);
}
