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

/** Removes fields that had another meaning in earlier releases, such as `replicas: 4`. */
export function withoutEarlierFields(own: Protocol): Protocol {
  const rules = Object.entries(own.certificates ?? {});
  if (!hasOtherMeaning(own.replicas) && !rules.some(([, rule]) => hasOtherMeaning(rule?.votes))) return own;
  const { replicas, certificates, ...rest } = own;
  const known = rules.map(([name, { votes, ...rule }]) => [
    name,
    hasOtherMeaning(votes) ? rule : { ...rule, ...(votes && { votes }) },
  ]);
  return {
    ...rest,
    ...(replicas && !hasOtherMeaning(replicas) && { replicas }),
    ...(certificates && { certificates: Object.fromEntries(known) }),
  };
}

function hasOtherMeaning(value: unknown): boolean {
  return value !== undefined && typeof value !== "function";
}

/**
 * A module for another version can have fields that bft does not know.
 * @throws RangeError if a field is probably misspelt, because bft would then run another protocol than the user expects
 */
export function unknownFields(name: string, own: Protocol): readonly string[] {
  const rules = Object.entries(own?.certificates ?? {});
  return [
    ...unknownIn(name, own, Object.keys(FIELDS)),
    ...(hasOtherMeaning(own?.replicas) ? ["replicas"] : []),
    ...(rules.some(([, rule]) => hasOtherMeaning(rule?.votes)) ? ["votes"] : []),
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
