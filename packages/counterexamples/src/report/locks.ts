import { distinct, groupBy, listed } from "@bft/core";
import type { MessageFields } from "../recording/notes.ts";
import type { TraceSlice } from "../recording/trace-slice.ts";
import { draft, type PlacedDraft, WEIGHTS } from "./drafts.ts";
import { claimSigns } from "./marks.ts";
import { BARE, ids, type ReportNames, votesWithin } from "./names.ts";

/** The first views of a long run show which fields are locks. */
const VIEWS_MAX = 20;

/**
 * The part of the correct replicas' memory that acts as a lock. Only the run can tell which fields those are: a lock
 * holds a certificate, or it outlasts a view and is no mere copy of the replica's first vote.
 */
export class Locks {
  readonly #slice: TraceSlice;
  readonly #names: ReportNames;
  readonly #fields: readonly string[];

  constructor(slice: TraceSlice, names: ReportNames) {
    this.#slice = slice;
    this.#names = names;
    const fieldsOf = (countsVotes: boolean) =>
      distinct(slice.correct.flatMap((replica) => this.#fieldsOf(replica, countsVotes))).filter((name) => !BARE.includes(name));
    const fields = fieldsOf(false);
    // Without any lock, it can be an old vote that keeps a cluster stuck.
    this.#fields = fields.length === 0 && slice.violation.checker === "liveness" ? fieldsOf(true) : fields;
  }

  #fieldsOf(replica: number, countsVotes: boolean): readonly string[] {
    const [slice, names] = [this.#slice, this.#names];
    const sent = slice.sentBy(replica).filter(({ view }) => view <= slice.viewAt(0) + VIEWS_MAX);
    const fields = distinct(sent.flatMap(({ tick }) => names.claimsIn(names.memory(replica, tick)).map(({ name }) => name)));
    return fields.filter((field) => {
      const changes = slice.changesOf(replica, field);
      return sent.some(({ tick, view }) => {
        const value = names.memory(replica, tick)[field];
        const set = changes.findLast((each) => each.tick <= tick);
        if (votesWithin(value) !== null) return true;
        if (set === undefined || names.claimsIn({ value }).length === 0) return false;
        const phases = sent.filter(({ reaction }) => reaction === set).map(({ phase }) => phase);
        return slice.viewAt(set.tick + 1, [replica]) < view && (countsVotes || phases.includes(2) || !phases.includes(1));
      });
    });
  }

  at(replica: number, tick: number): MessageFields {
    const memory = Object.entries(this.#names.memory(replica, tick));
    return Object.fromEntries(memory.filter(([name]) => this.#fields.includes(name)));
  }

  /** The locks with which a replica enters a view. */
  before(replica: number, view: number): MessageFields {
    return this.at(replica, (this.#slice.leaving(replica, view - 1)?.tick ?? this.#slice.end + 1) - 1);
  }

  /** The moments at which correct replicas take or drop locks. Only the grid shows them. */
  changes(): readonly PlacedDraft[] {
    const changes = this.#slice.correct.flatMap((replica) => this.#changesOf(replica));
    return [...groupBy(changes, ({ view, isDrop }) => `${view} ${isDrop}`).values()].map((all) => {
      const parts = [...groupBy(all, ({ now }) => now)].map(
        ([now, some]) => `${ids(some.map(({ replica }) => replica))}: ${now}`,
      );
      const marks = all.flatMap(({ replica, tick, texts, claims }) =>
        texts.map((text) => ({ replica, tick, text, claims, tone: "rule" as const })),
      );
      // A replica changes its memory before it sends the messages of the same step.
      const tick = Math.min(...all.map((each) => each.tick)) - 0.1;
      const text = `The memory changes at replica ${parts.join("; at ")}.`;
      return { ...draft(text, "plain", WEIGHTS.telling, tick), view: all[0].view, marks };
    });
  }

  #changesOf(replica: number) {
    const [slice, names] = [this.#slice, this.#names];
    const end = slice.executions.find((each) => each.replica === replica)?.tick ?? Number.POSITIVE_INFINITY;
    const ticks = distinct(this.#fields.flatMap((field) => slice.changesOf(replica, field).map(({ tick }) => tick)));
    return ticks.flatMap((tick) => {
      const [before, after] = [this.at(replica, tick - 1), this.at(replica, tick)];
      const taken = claimSigns(names, after, " = ").filter((each) => !claimSigns(names, before, " = ").includes(each));
      const dropped = names.claimsIn(before).find(({ name }) => names.claimsIn(after).every((each) => each.name !== name));
      const texts = [...taken, ...(dropped === undefined ? [] : [`drops ${dropped.name}`])];
      if (tick >= end || texts.length === 0) return [];
      const vote = slice.sentBy(replica).findLast((each) => each.tick === tick && each.phase !== null);
      const now = listed(names.claims(after)) || listed(texts);
      return {
        replica,
        tick,
        view: vote?.view ?? slice.viewAt(tick, [replica]),
        texts,
        claims: names.claimsIn(after),
        now,
        isDrop: dropped !== undefined,
      };
    });
  }
}
