import { isProtocol, protocolNamed } from "@bft/core/protocols";
import { type ClusterConfig, dirFlag } from "@bft/replica";
import { CliError, misuse } from "../command-line/errors.js";
import type { Output } from "../command-line/output.js";
import { type Line, span } from "../terminal/line.js";
import { fit, plural, wrapped } from "../terminal/text.js";

const WARNINGS = [
  "NOT AUTHENTICATED: messages are not signed, so anyone can impersonate anyone; only for measurements",
  "NOT AUTHENTICATED: anyone can impersonate anyone; only for measurements",
  "NOT AUTHENTICATED: only for measurements",
  "NOT AUTHENTICATED",
] as const;

export function authWarning({ auth }: Pick<ClusterConfig, "auth">, columns: number): readonly Line[] {
  if (auth !== "none") return [];
  return wrapped(`${WARNINGS[0]} (bft up --auth none)`, columns).map((text) => [span(text, "badBar")]);
}

export function authBanner(columns: number): Line {
  const text = WARNINGS.map((words) => ` ${words}`).find((words) => words.length < columns) ?? WARNINGS[3];
  return [span(fit(text, columns), "badBar")];
}

export function noteUnauthenticated(output: Output, config: ClusterConfig): void {
  for (const line of authWarning(config, Number.POSITIVE_INFINITY)) output.note(...line);
}

/** Returns the messages that a cluster with MACs does not sign, such as `commits and replies`. */
export function unsignedKinds(protocol: string): string {
  const { macs = [] } = isProtocol(protocol) ? protocolNamed(protocol) : {};
  return [...macs, "reply"].map(plural).join(" and ");
}

/** @param dir the cluster's folder for the suggested command, or null if that folder is unknown */
export function refuseUnsigned({ auth }: ClusterConfig, dir: string | null): void {
  if (auth !== "none") return;
  const next = `to delete its data and start one with signatures: bft up --fresh${dir === null ? "" : dirFlag(dir)}`;
  const what = "this cluster does not sign its messages (--auth none), so nothing can be proven";
  throw new CliError("nothing-signed", `${what}; ${next}`, 2);
}

export function refuseIdleCrypto(auth: ClusterConfig["auth"] | undefined, crypto: ClusterConfig["crypto"] | undefined): void {
  if (auth !== "none" || crypto === undefined) return;
  throw misuse(`--crypto ${crypto} has no effect with --auth none; omit one of them`);
}
