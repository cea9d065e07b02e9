import { groupBy, objectOf } from "../../../base/collections.ts";
import type { Certificate, Message, Proof, Replica, Rules } from "../interface.ts";
import type { Fields } from "../json.ts";
import { areAlike } from "../replica/heard.ts";
import { CERTIFIED, type Duties, evidenceKind, relayKind } from "./declaration.ts";
import type { Evidence } from "./evidence.ts";
import { NONE, POOL_MAX, type Pool } from "./pool.ts";

/** A certificate with the name that the file's table gives it. */
export type Named = Readonly<{ name: string; certificate: Certificate }>;

/** The field of the memory. Its spaces keep it apart from the file's own fields, and from those of the pool. */
const KEPT = "kept evidence of votes";

/**
 * Checks the votes of a certificate against `justifies`, although certificates leave out the evidence.
 *
 * A liar can sign any claim, such as a lock that doesn't exist, and put it beside true votes. So a vote is doubtful
 * unless it needs no evidence, or more than f replicas of the certificate have signed the same fields, one of which is
 * correct. A certificate counts only if this replica has evidence for each doubtful vote. No signature covers evidence,
 * so it can come from anywhere: whatever satisfies `justifies`, the voter could have attached itself.
 *
 * Others must be able to check what this replica has accepted. So it keeps the evidence on disk, and sends it ahead of
 * each message with that certificate, in one relay for each claim. A relay contains the certificate too, so that the
 * order of arrival doesn't matter. Certificates about what is already decided are not checked.
 */
export class Claims {
  readonly #duties: Duties;
  readonly #replica: Replica;
  readonly #rules: () => Rules;
  readonly #evidence: Evidence;
  readonly #pool: Pool;
  /** The relays for the certificates that this replica has used. The earliest comes first. */
  readonly #kept: Record<typeof KEPT, readonly Message[]>;

  constructor(duties: Duties, replica: Replica, rules: () => Rules, parts: Readonly<{ evidence: Evidence; pool: Pool }>) {
    this.#duties = duties;
    this.#replica = replica;
    this.#rules = rules;
    this.#evidence = parts.evidence;
    this.#pool = parts.pool;
    this.#kept = replica.remember({ [KEPT]: NONE });
  }

  /** The certificate whose vote this message justifies. Null unless the message is a relay. */
  certificateOf(message: Message): Named | null {
    const name = this.#duties.claiming.find((each) => relayKind(each) === message.kind);
    return name === undefined ? null : { name, certificate: message[CERTIFIED][name] };
  }

  /** Whether the relay has evidence for a vote of its certificate. */
  accepts(relay: Message, { certificate }: Named): boolean {
    return certificate.votes.some((vote) => isAbout(relay, vote) && this.#justifies(relay, vote));
  }

  /** @param beside the other certificates of the same message, which can be the evidence */
  isJustified(named: Named, beside: readonly Named[]): boolean {
    return this.#doubtfulIn(named).every((vote) => this.#relayFor(vote, named, beside) !== null);
  }

  /** Puts the evidence for these certificates on disk. */
  keep(all: readonly Named[], beside = all): void {
    for (const named of all)
      for (const vote of this.#doubtfulIn(named)) {
        const kept = this.#kept[KEPT];
        const isKept = kept.some((each) => isAbout(each, vote) && this.#justifies(each, vote));
        const relay = isKept ? null : this.#relayFor(vote, named, beside);
        if (relay === null) continue;
        const latest = [...kept, relay].sort(this.#pool.byAge).slice(-POOL_MAX);
        if (latest.includes(relay)) this.#kept[KEPT] = latest;
      }
  }

  /** Sends the evidence for these certificates. Call this before sending the message that contains them. */
  relay(all: readonly Named[], to?: number): void {
    for (const named of all)
      for (const vote of this.#doubtfulIn(named)) {
        const relay = this.#relayFor(vote, named, all);
        if (relay !== null) this.#replica.tell(relay, to);
      }
  }

  isOpen(relay: Message): boolean {
    return this.#pool.isOpen((this.certificateOf(relay) as Named).certificate);
  }

  /** Forgets what decisions have made needless. */
  tidy(): void {
    const open = this.#kept[KEPT].filter((relay) => this.isOpen(relay));
    if (open.length < this.#kept[KEPT].length) this.#kept[KEPT] = open.length === 0 ? NONE : open;
  }

  #doubtfulIn({ name, certificate }: Named): readonly Proof[] {
    if (!this.#duties.claiming.includes(name) || !this.#pool.isOpen(certificate)) return NONE;
    const replica = this.#replica;
    const equal = groupBy(certificate.votes, ({ message }) => JSON.stringify(message));
    const unvouched = [...equal.values()].filter((votes) => replica.stakeOf(votes.map(({ from }) => from)) <= replica.faults);
    return unvouched.flat().filter(({ message, from }) => this.#evidence.bare(message, from) === null);
  }

  /** Null if this replica has no evidence for the vote. */
  #relayFor(vote: Proof, { name, certificate }: Named, beside: readonly Named[]): Message | null {
    for (const source of this.#sourcesFor(vote, name, beside))
      if (this.#justifies(source, vote))
        return { ...this.#whole(source, vote), kind: relayKind(name), [CERTIFIED]: { [name]: certificate } };
    return null;
  }

  /** Values whose attached fields might justify the vote: what was kept or heard for it, and then any certificate. */
  *#sourcesFor(vote: Proof, name: string, beside: readonly Named[]): Iterable<Fields> {
    const { message } = vote;
    yield* this.#kept[KEPT].filter((relay) => isAbout(relay, vote));
    for (const kind of [evidenceKind(message.kind), relayKind(name)]) yield* this.#replica.heard({ ...message, kind }).values();
    const attached = Object.entries(this.#duties.messages[message.kind]?.attached ?? {});
    for (const [field] of attached) {
      const areOthersOptional = attached.every(([other, type]) => other === field || type.endsWith(" | null"));
      if (!areOthersOptional) continue;
      const carried = beside.flatMap((each) => (each.name === field ? each.certificate : []));
      for (const certificate of [...carried, ...this.#pool.all(field)]) yield { [field]: certificate };
    }
  }

  #justifies(source: Fields, vote: Proof): boolean {
    return this.#rules().justifies?.(this.#whole(source, vote), vote.from) !== false;
  }

  /** The vote with the attached fields of `source`. */
  #whole(source: Fields, { message }: Proof): Message {
    const attached = Object.keys(this.#duties.messages[message.kind]?.attached ?? {});
    return Object.freeze({ ...message, ...objectOf(attached, (field) => source[field] ?? null) });
  }
}

/** Whether a relay repeats the signed fields of this vote. */
function isAbout(relay: Message, { message }: Proof): boolean {
  const { kind, ...signed } = message;
  const [certificate] = Object.values<Certificate>(relay[CERTIFIED]);
  return certificate?.votes[0]?.message.kind === kind && areAlike(Object.keys(signed), relay, signed);
}
