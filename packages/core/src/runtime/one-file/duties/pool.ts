import { objectOf } from "../../../base/collections.ts";
import type { Certificate, Replica } from "../interface.ts";
import type { Fields } from "../json.ts";
import { areAlike } from "../replica/heard.ts";
import type { Duties } from "./declaration.ts";

/** The pool has at most so many certificates of each name. If more come, those of the earliest views go. */
export const POOL_MAX = 128;

/** An empty list is always this one, so that it is not written to disk again. */
export const NONE: readonly never[] = Object.freeze([]);

/** The certificates that a replica has formed or received, until a decision makes them needless. They are on disk. */
export class Pool {
  readonly #duties: Duties;
  readonly #replica: Replica;
  readonly #kept: Record<string, readonly Certificate[]>;
  readonly #latest: { "latest decision": Certificate | null };
  /** False if each number has its own views, and all certificates name their number. */
  readonly #endsByView: boolean;

  constructor(duties: Duties, replica: Replica) {
    const { kept, chain, certificates, seqField } = duties;
    this.#duties = duties;
    this.#replica = replica;
    this.#kept = replica.remember(objectOf(kept.map(fieldOf), () => NONE));
    this.#latest = replica.remember({ "latest decision": null });
    this.#endsByView = chain !== null || kept.some((name) => !certificates[name]?.same.includes(seqField));
  }

  /** The deciding certificate of the latest view, if views go on from number to number. */
  get decision(): Certificate | null {
    return this.#latest["latest decision"];
  }

  noteDecision(certificate: Certificate): void {
    const isLater = this.decision === null || this.#viewOf(certificate) > this.#viewOf(this.decision);
    if (this.#endsByView && isLater) this.#latest["latest decision"] = certificate;
  }

  /** Whether a certificate or message is about something that is not decided yet. */
  isOpen(about: Fields): boolean {
    const { chain, seqField, viewField } = this.#duties;
    const isByView = chain === null ? !(seqField in about) : viewField in about;
    if (!isByView) return Number(about[seqField]) > this.#replica.executed;
    return this.decision === null || this.#viewOf(about) >= this.#viewOf(this.decision);
  }

  /** The earliest comes first. */
  all(name: string): readonly Certificate[] {
    return this.#kept[fieldOf(name)] ?? NONE;
  }

  has(name: string, about: Fields): boolean {
    const same = this.#duties.certificates[name]?.same ?? NONE;
    return this.all(name).some((each) => areAlike(same, each, about));
  }

  /** Returns whether the certificate is new, and has found room. */
  add(name: string, certificate: Certificate): boolean {
    if (!this.isOpen(certificate) || this.has(name, certificate)) return false;
    const all = [...this.all(name), certificate].sort(this.byAge).slice(-POOL_MAX);
    if (!all.includes(certificate)) return false;
    this.#kept[fieldOf(name)] = all;
    return true;
  }

  /** Forgets what decisions have made needless. */
  tidy(): void {
    const isOpen = (certificate: Certificate) => this.isOpen(certificate);
    for (const name of this.#duties.kept) {
      if (this.all(name).every(isOpen)) continue;
      const open = this.all(name).filter(isOpen);
      this.#kept[fieldOf(name)] = open.length === 0 ? NONE : open;
    }
  }

  readonly byAge = (a: Fields, b: Fields): number => {
    const { chain, seqField } = this.#duties;
    const bySeq = chain === null && seqField in a && seqField in b ? Number(a[seqField]) - Number(b[seqField]) : 0;
    return bySeq || this.#viewOf(a) - this.#viewOf(b);
  };

  #viewOf(about: Fields): number {
    return Number(about[this.#duties.viewField] ?? 0);
  }
}

const FIELDS = new Map<string, string>();

/** The field of the memory. The space keeps it apart from the file's own fields. */
export function fieldOf(name: string): string {
  let field = FIELDS.get(name);
  if (field === undefined) {
    field = `kept ${name}`;
    FIELDS.set(name, field);
  }
  return field;
}
