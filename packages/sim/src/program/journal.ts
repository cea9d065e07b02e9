import { getOrCreate, type Protocol, type Signed } from "@bft/core";
import { Random } from "../random.js";
import { found } from "./lies/json.js";
import { type Json, kindOf, type RequestLine, type Said } from "./lines.js";

/** What the grader and the liars know about the programs of one run. */
export class Journal {
  /** The run's seed. Programs get seeds only if they declare what they tolerate. Otherwise, this is null. */
  readonly seed: number | null;
  readonly quorums: Protocol["quorums"];
  /** Each line that a program read, with its answer. A repeated run must give the same answers. */
  readonly answers: Readonly<Record<"line" | "answer", string>>[] = [];
  /** How many other actions came before the latest `execute`, in answer to the same line. */
  actionsBefore = 0;
  /** The current view, as `spoke` guesses it. Replica v mod n leads view v, as in PBFT (§2). */
  view = 0;
  /** The ids of the messages that liars have changed or invented. */
  readonly lies = new Set<string>();
  /** True if a liar has withheld something from a correct replica, or if a correct replica has heard a lie. */
  isDeceived = false;
  /** The ids of the liars' messages that each correct replica got. */
  readonly #fromLiars = new Map<number, Set<string>>();
  readonly #first = new Map<string, Signed<Said>>();
  readonly #requests = new Set<string>();
  /** The requests that no replica has mentioned yet. Both a request's id and its signature map to its id. */
  readonly #unmentioned = new Map<string, string>();

  constructor(seed: number | null, quorums: Protocol["quorums"]) {
    this.seed = seed;
    this.quorums = quorums;
  }

  /** Each start of each replica gets its own seed, from which the program can choose random timeouts. */
  seedOf(replica: number, start: number): number | null {
    return this.seed === null ? null : new Random(this.seed, `program ${replica}, start ${start}`).below(2 ** 31);
  }

  hear(listener: number, signed: Signed<Said>): void {
    getOrCreate(this.#first, nameOf(listener, signed.message), () => signed);
  }

  firstOfSameKindAndSender(listener: number, said: Pick<Said, "from" | "body">): Signed<Said> | undefined {
    return this.#first.get(nameOf(listener, said));
  }

  hearRequest({ id, sig }: RequestLine): void {
    if (!this.#requests.has(id)) this.#unmentioned.set(id, id).set(sig, id);
    this.#requests.add(id);
  }

  /** Guesses the view, because the grader can't read messages. The first replica to mention a new request counts as the leader. */
  spoke(replica: number, replicas: number, body: Json): void {
    if (this.#unmentioned.size === 0) return;
    const isNew = (part: Json): part is string => typeof part === "string" && this.#unmentioned.has(part);
    const ids = new Set(found(body, isNew).map((name) => this.#unmentioned.get(name)));
    if (ids.size === 0) return;
    for (const [name, id] of this.#unmentioned) if (ids.has(id)) this.#unmentioned.delete(name);
    this.view += (replica - (this.view % replicas) + replicas) % replicas;
  }

  hearLiar(listener: number, id: string): void {
    this.isDeceived ||= this.lies.has(id);
    getOrCreate(this.#fromLiars, listener, () => new Set()).add(id);
  }

  /**
   * A replica that runs twice lies without a false message: its two copies say different things.
   * So it also counts as a lie if two replicas each heard something from the liars that the other one did not hear.
   */
  get wasLiedTo(): boolean {
    const heard = [...this.#fromLiars.values()];
    const isMissing = (one: Set<string>, other: Set<string>) => [...one].some((id) => !other.has(id));
    return this.isDeceived || heard.some((a) => heard.some((b) => isMissing(a, b) && isMissing(b, a)));
  }
}

function nameOf(listener: number, { from, body }: Pick<Said, "from" | "body">): string {
  return `${listener} ${from} ${kindOf(body)}`;
}
