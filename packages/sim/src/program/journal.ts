import { getOrCreate, type Protocol, type Signed } from "@bft/core";
import { Random } from "../random.js";
import { found } from "./lies/json.js";
import { type Json, kindOf, type MessageLine, type RequestLine, type Said, sayingOf } from "./lines.js";

/** What the grader and the liars know about the programs of one run. */
export class Journal {
  /** The run's seed, or null if the program doesn't declare what it tolerates. */
  readonly seed: number | null;
  readonly quorums: Protocol["quorums"];
  /** A repeated run must give the same answers. */
  readonly answers: Readonly<Record<"line" | "answer", string>>[] = [];
  /** How many other actions came before the latest `execute`, in answer to the same line. */
  actionsBefore = 0;
  /** The current view, as `spoke` guesses it. Replica v mod n leads view v, as in PBFT (§2). */
  view = 0;
  /** The ids of the messages that liars have changed or invented. */
  readonly lies = new Set<string>();
  /** True if a liar has withheld something from a correct replica, or if a correct replica has heard a lie. */
  isDeceived = false;
  readonly #fromLiars = new Map<number, Set<string>>();
  readonly #first = new Map<string, MessageLine>();
  readonly #requests = new Set<string>();
  #unmentioned: RequestLine[] = [];

  constructor(seed: number | null, quorums: Protocol["quorums"]) {
    this.seed = seed;
    this.quorums = quorums;
  }

  /** A program can choose random timeouts from this seed. */
  seedOf(replica: number, start: number): number | null {
    return this.seed === null ? null : new Random(this.seed, `program ${replica}, start ${start}`).below(2 ** 31);
  }

  hear(listener: number, signed: Signed<Said>): void {
    getOrCreate(this.#first, nameOf(listener, signed.message), () => sayingOf(signed));
  }

  /** The first line of the same kind that `listener` got from the same sender. */
  firstLike(listener: number, said: Said): MessageLine | undefined {
    return this.#first.get(nameOf(listener, said));
  }

  hearRequest(request: RequestLine): void {
    if (!this.#requests.has(request.id)) this.#unmentioned.push(request);
    this.#requests.add(request.id);
  }

  /**
   * Guesses the view, because the grader can't read messages.
   * The first replica to mention a new request counts as the leader.
   */
  spoke(replica: number, replicas: number, body: Json): void {
    if (this.#unmentioned.length === 0) return;
    const texts = new Set(found(body, (part) => typeof part === "string"));
    const rest = this.#unmentioned.filter(({ id, sig }) => !texts.has(id) && !texts.has(sig));
    if (rest.length === this.#unmentioned.length) return;
    this.#unmentioned = rest;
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

function nameOf(listener: number, { from, body }: Said): string {
  return `${listener} ${from} ${kindOf(body)}`;
}
