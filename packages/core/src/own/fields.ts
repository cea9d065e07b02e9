import { nearest } from "../nearest.js";
import type { CertificateRule, Protocol } from "./interface.js";

const FIELDS: Readonly<Record<keyof Protocol, true>> = {
  title: true,
  tolerates: true,
  replicas: true,
  clientsAsk: true,
  certificates: true,
  window: true,
  skipsLateVotes: true,
  phases: true,
  words: true,
  start: true,
};
const CERTIFICATE_FIELDS: Readonly<Record<keyof CertificateRule, true>> = { of: true, same: true, votes: true, fewer: true };

/**
 * A module that was written for another version of bft can have fields without effect.
 * @throws RangeError if a field is probably misspelt, because bft would then run another protocol than the user expects
 */
export function unknownFields(name: string, own: Protocol): readonly string[] {
  const rules = Object.entries(own?.certificates ?? {});
  const ignored = unknownIn(name, own, FIELDS);
  if (isEarlierValue(own?.replicas)) ignored.push("replicas");
  if (rules.some(([, rule]) => isEarlierValue(rule?.votes))) ignored.push("votes");
  for (const [rule, value] of rules) ignored.push(...unknownIn(`${name}: the certificate "${rule}"`, value, CERTIFICATE_FIELDS));
  return ignored;
}

/** @throws RangeError as `unknownFields` does */
export function warningAbout(name: string, own: Protocol): string | null {
  const ignored = unknownFields(name, own);
  return ignored.length === 0 ? null : `warning: ${name} has fields without effect: ${ignored.join(", ")}`;
}

/**
 * `replicas` and `votes` count only if they are functions.
 * Earlier versions of bft allowed other values, such as `replicas: 4`.
 */
function isEarlierValue(value: unknown): boolean {
  return value !== undefined && typeof value !== "function";
}

function unknownIn(what: string, value: object, fields: object): string[] {
  const known = Object.keys(fields);
  const given = Object.keys(value ?? {});
  const unknown = given.filter((field) => !known.includes(field));
  for (const field of unknown) {
    const meant = nearest(field, known);
    if (meant !== null && !given.includes(meant))
      throw new RangeError(`${what} has a field "${field}"; did you mean "${meant}"?`);
  }
  return unknown;
}
