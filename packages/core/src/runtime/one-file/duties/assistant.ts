import { objectOf } from "../../../base/collections.ts";
import type { RuntimeRules } from "../expanded.ts";
import type { Certificate, Message, Proof, Replica, Rules } from "../interface.ts";
import type { Fields } from "../json.ts";
import { areAlike, type Filter } from "../replica/heard.ts";
import { Blocks } from "./blocks.ts";
import { Claims, type Named } from "./claims.ts";
import { Decisions } from "./decisions.ts";
import { ADDED, type Duties } from "./declaration.ts";
import { Evidence } from "./evidence.ts";
import { Pool } from "./pool.ts";

/** What follows from the table, once for all replicas. */
export interface Layout {
  /** The fields of a `forward` besides its certificates. */
  readonly forwardedBy: readonly string[];
  /** The kinds of messages in which a certificate can stand. */
  readonly carriers: ReadonlySet<string>;
  /** For each kind that is resent for longer than usual: for how many views. */
  readonly resent: ReadonlyMap<string, number>;
}

/**
 * Stands between a file's rules and its replica, and does what the file has left to `bft`. It uses only the calls that
 * any file has, so real replicas, the simulator and the search all run this same code.
 */
export class Assistant implements RuntimeRules {
  /** The file's own rules. */
  rules: Rules = {};
  readonly pool: Pool;
  readonly blocks: Blocks;
  readonly #duties: Duties;
  readonly #layout: Layout;
  readonly #replica: Replica;
  readonly #evidence: Evidence;
  /** Null if no certificate of the file can contain an unchecked claim. */
  readonly #claims: Claims | null;
  readonly #decisions: Decisions;

  constructor(duties: Duties, layout: Layout, replica: Replica) {
    this.#duties = duties;
    this.#layout = layout;
    this.#replica = replica;
    this.pool = new Pool(duties, replica);
    this.blocks = new Blocks(duties, replica);
    this.#evidence = new Evidence(duties, replica, () => this.rules);
    const parts = { evidence: this.#evidence, pool: this.pool };
    this.#claims = duties.claiming.length === 0 ? null : new Claims(duties, replica, () => this.rules, parts);
    this.#decisions = new Decisions(duties, replica, this.pool, this.blocks);
  }

  // What the replica calls.

  accepts(message: Message, from: number): boolean {
    const { kind } = message;
    if (this.#evidence.isEvidence(message)) return this.#evidence.accepts(message, from);
    const relayed = this.#claims?.certificateOf(message);
    if (relayed) return this.#claims?.accepts(message, relayed) === true;
    if (!this.#isOfFile(kind)) {
      if (kind === ADDED.decided) return this.#decisions.isProven(message);
      return kind !== ADDED.blocks || message["headers"].every((header: Fields) => this.blocks.isGenuine(header));
    }
    const isBlock = kind === this.#duties.chain?.of;
    if (isBlock && !(message["digest"] === message["batch"].digest && this.blocks.isGenuine(message))) return false;
    return this.rules.accepts?.(message, from) !== false;
  }

  onMessage(received: Message, from: number, proof: Proof): void {
    const isHalf = this.#evidence.isEvidence(received) || this.#evidence.isNeededBy(received.kind);
    const message = isHalf ? this.#evidence.completedBy(received, from) : received;
    const carried = this.#layout.carriers.has(received.kind) ? this.#certificatesIn(received) : [];
    for (const each of carried) this.#keep(each, carried);
    if (message === null) return;
    const relayed = this.#claims?.certificateOf(message);
    if (relayed) this.#onRelay(relayed, from);
    else if (this.#isOfFile(message.kind)) this.#deliver(message, from, proof);
    else if (message.kind === ADDED.wanted) this.blocks.answer(message, from);
  }

  #deliver(message: Message, from: number, proof: Proof): void {
    if (!this.#hasJustifiedVotes(message, from)) return;
    this.#claims?.keep(this.#certificatesIn(message));
    for (const each of this.#formedWith(message)) this.#keep(each, []);
    this.rules.onMessage?.(message, from, proof);
  }

  /** A message can overtake the evidence for its certificate. The rules get it once that evidence has come. */
  #onRelay({ name, certificate }: Named, from: number): void {
    if (from === this.#replica.id) return;
    const same = this.#duties.certificates[name]?.same ?? [];
    const isMeant = (each: Named) => each.name === name && areAlike(same, each.certificate, certificate);
    for (const kind of Object.keys(this.#duties.messages)) {
      const message = this.heard({ kind }).get(from);
      const carried = message === undefined ? [] : this.#certificatesIn(message);
      if (message === undefined || !carried.some(isMeant)) continue;
      for (const each of carried) this.#keep(each, carried);
      this.#deliver(message, from, { from, message });
    }
  }

  /** The file's rules see no decision that is still to be executed, unless its block is missing. */
  advance(): void {
    if (this.#decisions.executeNext()) return;
    this.pool.tidy();
    this.#claims?.tidy();
    this.blocks.tidy();
    this.rules.advance?.();
    this.blocks.askForMissing();
  }

  leaderOf(view: number, seq?: number): number | null {
    return this.rules.leaderOf?.(view, seq) ?? null;
  }

  isResent(message: Message): boolean {
    const { forwarded, viewField } = this.#duties;
    if (this.#claims?.certificateOf(message)) return this.#claims.isOpen(message);
    const views = this.#layout.resent.get(message.kind);
    if (views === undefined) return forwarded.some((name) => message[name] !== null && this.pool.isOpen(message[name]));
    return this.pool.isOpen(message) && !(message[viewField] <= this.#replica.view - views);
  }

  // What the file's rules call.

  tell(message: Message, to?: number): void {
    const { paths, certificates, chain } = this.#duties;
    const kind = message?.kind;
    if (!this.#isOfFile(kind)) throw new RangeError(`tell(): ${kind} is no declared kind of message`);
    this.#claims?.relay(this.#certificatesIn(message), to);
    if (this.#evidence.isNeededBy(kind)) this.#evidence.tell(message, to);
    else this.#replica.tell(message, to);
    const backsBatch = kind === chain?.of || Object.values(certificates).some(({ of }) => of === kind);
    if (paths.length > 0 && backsBatch) this.blocks.back(message);
  }

  heard(fields: Fields): ReadonlyMap<number, Message> {
    const found = this.#heard(fields);
    return this.#claims === null
      ? found
      : new Map([...found].filter(([from, message]) => this.#hasJustifiedVotes(message, from)));
  }

  #heard(fields: Fields): ReadonlyMap<number, Message> {
    const { kind } = fields;
    if (kind !== undefined) return this.#evidence.isNeededBy(kind) ? this.#evidence.heard(fields) : this.#replica.heard(fields);
    const latest = this.#replica.heard(fields);
    const isPlain = ({ kind }: Message) => this.#isOfFile(kind) && !this.#evidence.isNeededBy(kind);
    if ([...latest.values()].every(isPlain)) return latest;
    // The rules know neither added kinds nor halves. For such a sender, they get another of its messages.
    const others = Object.keys(this.#duties.messages).flatMap((each) => [...this.#heard({ ...fields, kind: each })]);
    return new Map([...others, ...[...latest].filter(([, message]) => isPlain(message))]);
  }

  certificate(name: string, fields: Fields, isUsable?: Filter): Certificate | null {
    const { kept, certificates } = this.#duties;
    if (!kept.includes(name)) return this.#form(name, fields, isUsable);
    const isFit = ({ votes }: Certificate) =>
      isUsable === undefined || votes.every(({ message, from }) => isUsable(message, from));
    const found = this.certificates(name, fields).findLast(isFit) ?? null;
    // The pool has one certificate for each thing. Other votes for it might pass the filter.
    const isExact = certificates[name]?.same.every((field) => fields[field] !== undefined);
    return found === null && isUsable !== undefined && isExact ? this.#form(name, fields, isUsable) : found;
  }

  certificates(names: string | readonly string[], fields: Fields = {}): readonly Certificate[] {
    if (typeof names !== "string") return names.flatMap((name) => this.certificates(name, fields)).sort(this.pool.byAge);
    const { kept, certificates } = this.#duties;
    const rule = certificates[names];
    if (rule === undefined) throw new RangeError(`the protocol declares no certificate "${names}"`);
    if (!kept.includes(names)) throw new RangeError(`certificates() needs "keep: true" at the certificate "${names}"`);
    const asked = rule.same.filter((field) => fields[field] !== undefined);
    // A misspelt field would match every certificate. But a whole message can stand for the fields that it has.
    const stray = asked.length < rule.same.length ? Object.keys(fields).find((field) => !asked.includes(field)) : undefined;
    if (stray !== undefined) {
      const why = rule.same.includes(stray) ? `got undefined for "${stray}"` : `has no field "${stray}"`;
      throw new RangeError(`the certificate "${names}" ${why}; ask by ${rule.same.join(", ")}, or leave a field out`);
    }
    return this.pool.all(names).filter((each) => areAlike(asked, each, fields));
  }

  #isOfFile(kind: string): boolean {
    return Object.hasOwn(this.#duties.messages, kind);
  }

  /** Whether all votes in the message's certificates have passed `justifies`. A replica trusts its own messages. */
  #hasJustifiedVotes(message: Message, from: number): boolean {
    const claims = this.#claims;
    if (claims === null || from === this.#replica.id) return true;
    const carried = this.#certificatesIn(message);
    return carried.every((each) => claims.isJustified(each, carried));
  }

  /** Adds a new certificate to the pool, and forwards it, if the file asks for that. */
  #keep(named: Named, beside: readonly Named[]): void {
    const { name, certificate } = named;
    const { kept, forwarded } = this.#duties;
    if (!kept.includes(name) || this.pool.has(name, certificate)) return;
    const all = this.#claims === null ? [] : this.#certificatesIn({ [name]: certificate });
    if (all.some((each) => this.#claims?.isJustified(each, beside) === false)) return;
    if (!this.pool.add(name, certificate)) return;
    this.#claims?.keep(all, beside);
    if (!forwarded.includes(name)) return;
    this.#claims?.relay(all);
    this.#forward(named);
  }

  /** A vote counts only while it is justified, and so are the votes in its own certificates. */
  #form(name: string, fields: Fields, isUsable?: Filter): Certificate | null {
    const needsEvidence = this.#evidence.isNeededBy(this.#duties.certificates[name]?.of);
    if (!needsEvidence && this.#claims === null) return this.#replica.certificate(name, fields, isUsable);
    const counts: Filter = (vote, from) => {
      const whole = needsEvidence ? this.#evidence.whole(vote, from) : vote;
      return whole !== null && this.#hasJustifiedVotes(whole, from) && (isUsable?.(vote, from) ?? true);
    };
    const certificate = this.#replica.certificate(name, fields, counts);
    if (certificate !== null) this.#claims?.keep([{ name, certificate }]);
    return certificate;
  }

  #formedWith(vote: Message): readonly Named[] {
    const { kept, certificates } = this.#duties;
    return kept.flatMap((name) => {
      if (certificates[name]?.of !== vote.kind || !this.pool.isOpen(vote) || this.pool.has(name, vote)) return [];
      const certificate = this.#form(name, vote);
      return certificate === null ? [] : { name, certificate };
    });
  }

  /** A certificate stands only in a field of its name. Those inside its votes count, too. */
  #certificatesIn(value: object, found: Named[] = []): Named[] {
    const { certificates } = this.#duties;
    for (const [name, part] of Object.entries(value)) {
      if (typeof part !== "object" || part === null || name === "batch") continue;
      if (!Object.hasOwn(certificates, name)) {
        this.#certificatesIn(part, found);
        continue;
      }
      const certificate = part as Certificate;
      found.push({ name, certificate });
      for (const { message } of certificate.votes ?? [])
        if (this.#layout.carriers.has(message.kind)) this.#certificatesIn(message, found);
    }
    return found;
  }

  /** Each certificate has its own message, so that the forwards of all replicas are equal (`Instance.hasShown`). */
  #forward({ name, certificate }: Named): void {
    this.#replica.tell({
      kind: ADDED.forward,
      ...objectOf(this.#layout.forwardedBy, (field) => certificate[field]),
      ...objectOf(this.#duties.forwarded, (each) => (each === name ? certificate : null)),
    });
  }
}
