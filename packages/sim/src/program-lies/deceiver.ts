import { type Effect, isObject, messageIdOf, type ReplicaId, type SignedOf } from "@bft/core";
import { type Behaviour, type Effects, Liar } from "@bft/lies";
import type { Journal } from "../program/journal.ts";
import { found, hasEvidence, isEvidence, isRequest } from "../program/json.ts";
import {
  canonical,
  type Json,
  type MessageLine,
  type ProgramMessage,
  type RequestLine,
  requestLine,
  type Said,
  sayingOf,
} from "../program/lines.ts";
import type { Program } from "../program/program.ts";
import { Stock } from "./stock.ts";

export type ProgramBehaviour = Behaviour<ProgramMessage>;

/** Returns what a liar says instead of its program's message, or null to tell the truth. */
export type Edit = (body: Json, liar: Deceiver, to: ReplicaId) => Json | null;

export function lie(summary: string, create: (liar: Deceiver) => ProgramBehaviour) {
  return { summary, holds: "everything", create };
}

/** Random plans don't draw this lie, because a search or a scenario must set it up. */
export function onRequestOnly<L>(lie: L) {
  return { ...lie, occasion: { share: 0 } };
}

const VALUES_KEPT = 20;

/** A liar that runs the user's program, and changes what the program says. */
export class Deceiver extends Liar<ProgramMessage> {
  readonly journal: Journal;
  readonly launch: () => Program["ask"];
  /** All requests that the liar has seen, by signature. */
  readonly requests = new Map<string, RequestLine>();
  /** The latest values of each field in the messages of all replicas. */
  readonly heard = new Map<string, readonly Json[]>();
  /** The lines that replicas really sent, by signature. */
  readonly genuine = new Map<Json | undefined, MessageLine>();
  hasSeenProof = false;
  readonly #stock = new Stock();
  /** The lines that are not yet in the stock. Most liars never look there. */
  readonly #unsorted: Json[] = [];

  constructor({ protocol, context }: Liar<ProgramMessage>, journal: Journal, launch: () => Program["ask"]) {
    super(protocol, context);
    this.journal = journal;
    this.launch = launch;
  }

  get stock(): Stock {
    for (const line of this.#unsorted.splice(0)) this.#stock.add(line);
    return this.#stock;
  }

  readonly isOwn = (line: Json) => isEvidence(line) && line["from"] === this.config.self;
  readonly truth = (line: Json) => (isEvidence(line) ? this.genuine.get(line["sig"]) : undefined);

  /** A line that the liar has signed, for use as evidence in another message. */
  line(body: Json): MessageLine {
    return sayingOf(this.sign<Said>({ kind: "message", from: this.config.self, body }));
  }

  say(to: readonly ReplicaId[], body: Json | undefined): Effects<ProgramMessage> {
    const signed = this.sign<Said>({ kind: "message", from: this.config.self, body: body as Json });
    this.journal.lies.add(messageIdOf(signed));
    return this.send(to, signed);
  }

  sayVersions(effect: Effect<ProgramMessage>, versions: (body: Json) => readonly (Json | undefined)[]) {
    const own = this.own(effect);
    return own?.kind === "message" ? versions(own.message.body).flatMap((body) => this.say(this.receivers(effect), body)) : [];
  }

  editing(edit: Edit): ProgramBehaviour {
    const lie = this.replacing((signed, to) => {
      if (signed.kind !== "message") return null;
      this.note(signed);
      const { body } = signed.message;
      return to.flatMap((each) => {
        const instead = edit(body, this, each);
        const isTrue = instead === null || canonical(instead) === canonical(body);
        return isTrue ? this.send([each], signed) : this.say([each], instead);
      });
    });
    return (input, honest) => {
      if (input.kind === "message") this.note(input.signed);
      return lie(input, honest);
    };
  }

  note(signed: SignedOf<ProgramMessage>): void {
    if (signed.kind === "request") {
      const line = requestLine(signed);
      if (!this.requests.has(line.sig)) this.#unsorted.push(line);
      this.requests.set(line.sig, line);
    }
    if (signed.kind !== "message") return;
    const { body } = signed.message;
    const [id, said] = [messageIdOf(signed), sayingOf(signed)];
    if (!this.genuine.has(id)) this.#unsorted.push(said);
    this.genuine.set(id, said);
    this.hasSeenProof ||= hasEvidence(body);
    for (const { valid, ...line } of found(body, isRequest)) if (!this.requests.has(line.sig)) this.requests.set(line.sig, line);
    for (const [name, value] of isObject(body) ? Object.entries(body) : [])
      this.heard.set(name, [...(this.heard.get(name) ?? []).slice(-VALUES_KEPT), value]);
  }
}
