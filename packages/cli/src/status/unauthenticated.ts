import { misuse } from "@bft/basics/cli-error";
import { fit } from "@bft/basics/format";
import type { ClusterConfig } from "@bft/replica";
import type { Output } from "../command-line/output.ts";
import { type Line, span } from "../terminal/line.ts";
import { wrapped } from "../terminal/rows.ts";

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

export function refuseIdleCrypto(auth: ClusterConfig["auth"] | undefined, crypto: ClusterConfig["crypto"] | undefined): void {
  if (auth !== "none" || crypto === undefined) return;
  throw misuse(`--crypto ${crypto} has no effect with --auth none; omit one of them`);
}
