import { distinct, type Link, type Protocol, type Signed, type Staked, stakeOf } from "@bft/core";
import { Batch } from "@bft/core/pbft";
import { contentOf, isRecord, leavesIn, Votes } from "@bft/sim";

/** A number or a digest in a message. Only traits of the same `sort` can be compared. */
export type Trait = Readonly<{ value: number | string; sort: "view" | "seq" | "author" | "digest" | "support" | "excess" }>;

/** What can be compared in a message of any protocol with certificates. */
export interface Traits {
  readonly kind: string;
  /** The fields that are null, or are empty lists. They often select the case of a rule. */
  readonly empty: readonly string[];
  /** By names that people can read, such as `qc.round`. */
  readonly traits: ReadonlyMap<string, Trait>;
}

/** A liar can nest its certificates. */
const DEPTH_MAX = 4;

export function isLink(value: unknown): value is Link {
  const { round, from, id } = Object(value);
  return typeof round === "number" && typeof from === "number" && typeof id === "string";
}

/** The votes in the certificates of a message, but not those inside these votes. */
export function votesInside(protocol: Protocol, signed: Signed): readonly Signed[] {
  const certificates = leavesIn(contentOf(protocol, signed).fields).flatMap(([, part]) => (part instanceof Votes ? part : []));
  return certificates.flatMap(({ all }) => all.map((vote) => vote.signed));
}

export function traitsOf(protocol: Protocol, cluster: Staked, signed: Signed): Traits {
  const { kind, fields } = contentOf(protocol, signed);

  function sortOf(field: string): Trait["sort"] | null {
    const endsWith = (...words: string[]) => words.some((word) => field.toLowerCase().endsWith(word));
    if (endsWith(protocol.words.view, "view", "round")) return "view";
    if (endsWith(protocol.words.seq, "seq", "height")) return "seq";
    return field === "from" ? "author" : null;
  }

  function within(value: unknown, path: readonly string[]): readonly (readonly [string, Trait])[] {
    const [name, field = ""] = [path.join("."), path.at(-1)];
    const sort = sortOf(field);
    if (typeof value === "number") return sort === null ? [] : [[name, { value, sort }]];
    if (typeof value === "string") return [[name, { value, sort: "digest" }]];
    if (value instanceof Batch) return within(value.digest, path);
    if (path.length >= DEPTH_MAX) return [];
    if (value instanceof Votes) return inCertificate(value, path);
    if (isRecord(value)) return Object.entries(value).flatMap(([inner, part]) => within(part, [...path, inner]));
    if (!Array.isArray(value) || value.length === 0) return [];
    if (value.every(isLink)) return ofLinks(cluster, value, Number(fields["round"]), name);
    return [...within(value[0], path.with(-1, `${field}[0]`)), ...within(value.at(-1), path.with(-1, `${field}[last]`))];
  }

  /** If the votes differ, as view-changes do, the one that tells of the latest view usually binds the sender. */
  function inCertificate({ all }: Votes, path: readonly string[]) {
    const { same = [] } = protocol.plain?.certificates[path.at(-1) ?? ""] ?? {};
    const partsOf = (vote: (typeof all)[number] | undefined, isCommon: boolean) =>
      Object.fromEntries(Object.entries(vote?.fields ?? {}).filter(([field]) => same.includes(field) === isCommon));
    const reports = path.length > 1 ? [] : all.map((vote) => within(partsOf(vote, false), [...path, "votes[newest]"]));
    const viewIn = (report: ReturnType<typeof within>) =>
      Math.max(-2, ...report.flatMap(([, { sort, value }]) => (sort === "view" ? Number(value) : [])));
    const [newest = []] = reports.sort((a, b) => viewIn(b) - viewIn(a));
    return [...within(partsOf(all[0], true), path), ...newest];
  }

  // Links name seats, which are the ids only in the first epoch.
  const sender = "$epoch" in fields ? [] : [["the sender", { value: signed.signer.id, sort: "author" }] as const];
  const isEmpty = (value: unknown) => value === null || (Array.isArray(value) && value.length === 0);
  return {
    kind,
    empty: Object.keys(fields).filter((field) => isEmpty(fields[field])),
    traits: new Map([...sender, ...within(fields, [])]),
  };
}

function ofLinks(cluster: Staked, links: readonly Link[], round: number, name: string): readonly (readonly [string, Trait])[] {
  const authors = links.filter((link) => link.round === round - 1).map(({ from }) => from);
  return [
    [
      `the ${cluster.stakes ? "stake" : "number"} of authors of ${name} in the round before`,
      { value: stakeOf(cluster, authors), sort: "support" },
    ],
    [
      `the number of repeated authors in ${name}`,
      { value: links.length - distinct(links.map(({ from }) => from)).length, sort: "excess" },
    ],
    [`the number of ${name} in its own round`, { value: links.filter((link) => link.round === round).length, sort: "excess" }],
  ];
}
