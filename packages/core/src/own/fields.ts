import { mapFields, truthy } from "../collections.js";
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

/** `replicas` and `votes` must be functions. This removes other values, such as `replicas: 4`, which earlier versions of bft allowed. */
export function withoutEarlierFields(own: Protocol): Protocol {
  if (earlierFields(own).length === 0) return own;
  const ifFunction = (value: unknown) => (hasOtherMeaning(value) ? undefined : value);
  const certificates = mapFields(own.certificates ?? {}, (rule) => ({ ...rule, votes: ifFunction(rule.votes) }));
  return { ...own, replicas: ifFunction(own.replicas), certificates: own.certificates ? certificates : undefined } as Protocol;
}

function earlierFields(own: Protocol): readonly string[] {
  const hasEarlierVotes = Object.values(own?.certificates ?? {}).some((rule) => hasOtherMeaning(rule?.votes));
  return truthy([hasOtherMeaning(own?.replicas) && "replicas", hasEarlierVotes && "votes"]);
}

function hasOtherMeaning(value: unknown): boolean {
  return value !== undefined && typeof value !== "function";
}

/**
 * Returns the fields that have no effect. A module that was written for another version of bft can have such fields.
 * @throws RangeError if a field is probably misspelt, because bft would then run another protocol than the user expects
 */
export function unknownFields(name: string, own: Protocol): readonly string[] {
  const rules = Object.entries(own?.certificates ?? {});
  return [
    ...unknownIn(name, own, Object.keys(FIELDS)),
    ...earlierFields(own),
    ...rules.flatMap(([rule, value]) => unknownIn(`${name}: the certificate "${rule}"`, value, Object.keys(CERTIFICATE_FIELDS))),
  ];
}

/** @throws RangeError as `unknownFields` does */
export function warningAbout(name: string, own: Protocol): string | null {
  const unknown = unknownFields(name, own);
  return unknown.length === 0 ? null : `warning: ${name} has fields without effect: ${unknown.join(", ")}`;
}

function unknownIn(what: string, value: object, known: readonly string[]): readonly string[] {
  const given = Object.keys(value ?? {});
  const unknown = given.filter((field) => !known.includes(field));
  for (const field of unknown) {
    const meant = nearest(field, known);
    if (meant !== null && !given.includes(meant))
      throw new RangeError(`${what} has a field "${field}"; did you mean "${meant}"?`);
  }
  return unknown;
}
