import { objectOf } from "../../../base/collections.ts";
import type { Path } from "../expanded.ts";
import type { Certificate, Header, Message, Replica } from "../interface.ts";
import type { Fields } from "../json.ts";
import type { Blocks } from "./blocks.ts";
import { ADDED, type Duties, PATH_MAX } from "./declaration.ts";
import type { Pool } from "./pool.ts";

/** The certificates of one path, by their names. `first` names the batch. */
type Proof = Readonly<{ path: Path; first: Certificate; certificates: Fields }>;

/** Executes what the declared certificates decide, and checks the proofs that late replicas get. */
export class Decisions {
  readonly #duties: Duties;
  readonly #replica: Replica;
  readonly #pool: Pool;
  readonly #blocks: Blocks;
  /** A `decided` has a field for the certificates of all paths. */
  readonly #noCertificates: Fields;

  constructor(duties: Duties, replica: Replica, pool: Pool, blocks: Blocks) {
    this.#duties = duties;
    this.#replica = replica;
    this.#pool = pool;
    this.#blocks = blocks;
    this.#noCertificates = objectOf(
      duties.paths.flatMap((path) => path.certificates),
      () => null,
    );
  }

  /** Whether this `decided` proves that its batch has its number. */
  isProven(decided: Message): boolean {
    return this.#proofIn(decided) !== null;
  }

  /** Executes the next batch, if this replica can prove it and has it. Returns whether it did. */
  executeNext(): boolean {
    const { seqField, paths } = this.#duties;
    if (paths.length === 0) return false;
    const [decided] = this.#replica.heard({ kind: ADDED.decided, [seqField]: this.#replica.executed + 1 }).values();
    const proof = decided && this.#proofIn(decided);
    if (!proof) return this.#proofs().some((each) => this.#execute(each));
    this.#pool.noteDecision(proof.first);
    this.#replica.execute(decided["batch"], decided);
    return true;
  }

  /** The earliest comes first, because its chain is the shortest. */
  #proofs(): readonly Proof[] {
    const proofs: Proof[] = [];
    for (const path of this.#duties.paths)
      for (const first of this.#pool.all(path.certificates[0])) {
        const proof = this.#completed(path, first, (name) => this.#pool.all(name));
        if (proof !== null) proofs.push(proof);
      }
    return proofs.sort((a, b) => this.#pool.byAge(a.first, b.first));
  }

  /** Null unless `first` is for a batch, and the path has certificates that agree in all common fields. */
  #completed(path: Path, first: Certificate, choices: (name: string) => readonly Certificate[]): Proof | null {
    if (first["digest"] === null) return null;
    const [name, ...others] = path.certificates;
    let partial: readonly Readonly<Record<string, Certificate>>[] = [{ [name]: first }];
    for (const other of others) {
      const same = this.#duties.certificates[other]?.same ?? [];
      const agree = (one: Certificate, two: Certificate) => same.every((field) => !(field in one) || one[field] === two[field]);
      partial = partial.flatMap((chosen) => {
        const fitting = choices(other).filter((each) => Object.values(chosen).every((earlier) => agree(earlier, each)));
        return fitting.map((each) => ({ ...chosen, [other]: each }));
      });
    }
    const [certificates] = partial;
    return certificates === undefined ? null : { path, first, certificates };
  }

  #execute({ path, first, certificates }: Proof): boolean {
    const { seqField, chain } = this.#duties;
    const seq = this.#replica.executed + 1;
    const isUnconditional = path.ancestor === 0 && path.when === undefined;
    // A replica that has copied the state of others must still learn which block is the latest.
    if (isUnconditional) this.#pool.noteDecision(first);
    if (chain === null ? first[seqField] !== seq : Number(first[seqField]) - path.ancestor < seq) return false;
    const headers = chain === null ? null : this.#blocks.upTo(first);
    if (chain !== null && (headers === null || !isFinal(path, first, headers))) return false;
    this.#pool.noteDecision(first);
    const batch = this.#replica.fetch((headers?.[0] ?? first)["digest"]);
    if (batch === null) return false;
    const decided = { kind: ADDED.decided, [seqField]: seq, batch, ...this.#noCertificates, ...certificates };
    // Without a proof, late replicas believe f+1 others.
    const isTooLong = headers !== null && headers.length > PATH_MAX;
    this.#replica.execute(batch, isTooLong ? undefined : { ...decided, ...(headers !== null && { headers }) });
    return true;
  }

  #proofIn(decided: Message): Proof | null {
    for (const path of this.#duties.paths) {
      const first: Certificate | null = decided[path.certificates[0]];
      const proof = first && this.#completed(path, first, (name) => (decided[name] === null ? [] : [decided[name]]));
      if (proof && this.#leadsTo(proof, decided)) return proof;
    }
    return null;
  }

  #leadsTo({ path, first }: Proof, decided: Message): boolean {
    const { seqField, chain } = this.#duties;
    const isDecided = (about?: Fields) =>
      about?.[seqField] === decided[seqField] && about?.["digest"] === decided["batch"].digest;
    if (chain === null) return isDecided(first);
    const headers: readonly Header[] = decided["headers"];
    const isLinked = (header: Header, i: number) =>
      this.#blocks.isGenuine(header) &&
      header[seqField] === decided[seqField] + i &&
      header.id === (i + 1 < headers.length ? headers[i + 1]?.parent : first["id"]);
    return isDecided(headers[0]) && headers.every(isLinked) && isFinal(path, first, headers);
  }
}

/** Whether the first of these headers is decided by a certificate for the last. */
function isFinal({ ancestor, when }: Path, certificate: Certificate, headers: readonly Header[]): boolean {
  if (headers.length <= ancestor) return false;
  return when === undefined || Boolean(when(certificate, ...headers.slice(-1 - ancestor).reverse()));
}
