import { distinct, type TraceEvent } from "@bft/core";
import { lyingReplicas, type Plan, simulate } from "@bft/sim";
import type { RequestNames } from "../../src/flaws/diagram/request-names.ts";

export type EventOf<Kind> = Extract<TraceEvent, { kind: Kind }>;

/** A proposal, a first vote or a commit, with the name of its batch. */
type Said = Readonly<{ kind: "proposal" | "vote" | "commit"; from: number; name: string }>;

/** A trace uses PBFT's words for a protocol with three phases, and those of Paxos for one with two. */
const KINDS: Readonly<Record<string, Said["kind"]>> = {
  "pre-prepare": "proposal",
  prepare: "vote",
  commit: "commit",
  accept: "proposal",
  accepted: "vote",
};

/** The plain trace of a lesson's run. A diagram reads a `Recording` instead, so the two can check each other. */
export class Trace {
  readonly liars: readonly number[];
  readonly #events: TraceEvent[] = [];
  readonly #names: RequestNames;

  constructor(plan: Plan, names: RequestNames) {
    simulate(plan, (event) => this.#events.push(event));
    this.liars = lyingReplicas(plan);
    this.#names = names;
  }

  all<Kind extends TraceEvent["kind"]>(kind: Kind): readonly EventOf<Kind>[] {
    return this.#events.filter((each): each is EventOf<Kind> => each.kind === kind);
  }

  /** What correct replicas have sent in a view, about any sequence number. */
  sent(view: number): readonly (Said & Readonly<{ to: readonly number[]; seq: number }>)[] {
    return this.all("sent").flatMap(({ replica: from, to, statement }) => {
      const kind = KINDS[statement.kind];
      const slot = statement.kind === "accept" ? statement.values[0] : "digest" in statement ? statement : undefined;
      const isInView = "view" in statement && statement.view === view;
      if (kind === undefined || slot === undefined || !isInView || this.liars.includes(from)) return [];
      return { kind, from, to, seq: slot.seq, name: this.nameOf(slot.digest) };
    });
  }

  /** What has reached replicas in a view, about the first sequence number. */
  took(view: number): readonly (Said & Readonly<{ to: number }>)[] {
    const digests = this.all("sent").flatMap(({ statement }) => ("digest" in statement ? statement.digest : []));
    const taken = this.all("took").filter((each) => each.view === view && each.seq === 1);
    return taken.flatMap(({ message, signer, says, replica: to }) => {
      const kind = KINDS[message];
      const digest = digests.find((each) => says !== undefined && each.startsWith(says));
      return kind === undefined || digest === undefined ? [] : { kind, from: idIn(signer), to, name: this.nameOf(digest) };
    });
  }

  /** What a replica has said in a view. A script speaks for a liar, so only the receivers report that. */
  saidBy(replica: number, view: number): readonly Said[] {
    const all: readonly Said[] = this.liars.includes(replica) ? this.took(view) : this.sent(view);
    return all.filter(({ from }) => from === replica);
  }

  hasAskedFor(replica: number, view: number): boolean {
    return this.all("sent").some(
      (each) => each.replica === replica && each.statement.kind === "other" && each.statement.ofView === view,
    );
  }

  /** The replicas whose messages were lost on their way to this one. */
  lostFrom(replica: number): readonly number[] {
    return distinct(
      this.all("lost").flatMap(({ from, to }) => (to === `replica ${replica}` && from.startsWith("replica") ? idIn(from) : [])),
    );
  }

  firstExecutionOf(replica: number): EventOf<"executed"> | undefined {
    return this.all("executed").find((each) => each.replica === replica && each.seq === 1);
  }

  executedBy(replica: number): string | null {
    const first = this.firstExecutionOf(replica);
    return first === undefined ? null : this.nameOf(first.digest);
  }

  blockOf(author: number, round: number): EventOf<"block-added"> | undefined {
    return this.all("block-added").find((each) => each.author === author && each.round === round);
  }

  nameOf(digest: string): string {
    return this.#names.of(digest);
  }
}

function idIn(principal: string): number {
  return Number(/\d+/.exec(principal)?.[0]);
}
