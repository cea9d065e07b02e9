import { ascending, distinct, getOrCreate } from "@bft/core";
import type { Crossing, Ids } from "@bft/sim";
import { idIn, partsOf, type Said } from "@bft/sim/program";
import { lineFor } from "./script.ts";
import { type Message, UNKNOWN } from "./sight.ts";
import type { Stage } from "./stage.ts";

/** A message with its role in PBFT. Proposals and the beginnings of views are among the `other` ones. */
export interface Sent extends Message {
  readonly role: "complaint" | "prepare" | "commit" | "other";
}

/** A message that waits on one link. */
export type Held = Sent & Readonly<{ to: number; crossing: Crossing }>;

/** Holds every message of a run in lockstep until it is asked for, and knows who has said what. */
export class Mail {
  /** The view that is being played. A message that names none is about this one. */
  view = 0;
  /** What the programs have sent, without lies. */
  readonly sent: Sent[] = [];
  readonly held = new Set<Held>();
  readonly #stage: Stage;
  readonly #known = new Map<string, Sent>();

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  hold(crossing: Crossing): void {
    const sent = getOrCreate(this.#known, `${crossing.from} ${idIn(crossing.signed)}`, () => this.#read(crossing));
    this.held.add({ ...sent, to: crossing.to, crossing });
  }

  roleOf(type: string): Sent["role"] {
    const { phases, complaints } = this.#stage.setting.habits;
    if (complaints.includes(type)) return "complaint";
    if (type === phases.at(-1)) return "commit";
    return phases.indexOf(type) > 0 ? "prepare" : "other";
  }

  #read(crossing: Crossing): Sent {
    const message = this.#stage.sight.read(crossing);
    const { type, value, hasRound, round } = message;
    // A vote for a no-op, or with the program's own digest, names no request. Its texts still tell it from others.
    const texts = partsOf((crossing.signed.message as Said).body).filter((part) => typeof part === "string" && part !== type);
    const sent = {
      ...message,
      role: this.roleOf(type),
      round: hasRound ? round : this.view,
      value: value === UNKNOWN ? texts.join() : value,
    };
    if (!sent.isLie) this.sent.push(sent);
    return sent;
  }

  waiting(receivers: Ids, isWanted: (held: Held) => boolean): Held[] {
    return [...this.held].filter((each) => receivers.includes(each.to) && isWanted(each));
  }

  /** True if there was such a message. */
  deliver(receivers: Ids, isDue: (held: Held) => boolean): boolean {
    const due = this.waiting(receivers, isDue);
    for (const each of due) this.arrive(each);
    return due.length > 0;
  }

  arrive(held: Held): void {
    if (this.held.delete(held)) this.#stage.script.carryOut(lineFor("arrive", held.crossing));
  }

  /** The latest commit of a process shows what it has prepared. */
  lockOf(process: number, height: number): Sent | undefined {
    return this.sent.findLast((each) => each.from === process && each.height === height && each.role === "commit");
  }

  voteOf(process: number, height: number, view: number): Sent | undefined {
    return this.sent.findLast((each) => each.from === process && each.height === height && each.round === view && isVote(each));
  }

  /** The sequence numbers with votes in this view. */
  heightsIn(view: number): readonly number[] {
    return ascending(distinct(this.sent.filter((each) => each.round === view && isVote(each)).map(({ height }) => height)));
  }

  hasReachedView(process: number): boolean {
    return this.sent.some((each) => each.from === process && each.round >= this.view && each.role !== "other");
  }

  hasSpokenInPhases(process: number): boolean {
    return this.sent.some((each) => each.from === process && each.round === this.view && each.phase >= 0);
  }
}

export function isVote({ role }: Pick<Sent, "role">): boolean {
  return role === "prepare" || role === "commit";
}
