import { ascending, groupBy, range } from "../../../base/collections.ts";
import type { DagLeader, DagStatus } from "../../machine.ts";
import { EMPTY_DIGEST } from "../../replication/batch.ts";
import { viewIn } from "../../replication/epochs.ts";
import type { DagBlock, DagGrounds } from "../../trace/events.ts";
import { shortDigest } from "../../trace/statements.ts";
import type { Link } from "../declared.ts";
import type { Seats } from "../replica/seats.ts";
import type { RuntimeState } from "../replica/state.ts";
import { type AnyBlock, batchIn, isSeal, shortIdOf } from "./block.ts";
import type { Dag, Explanation } from "./dag.ts";

const ROUNDS_SHOWN = 16;
/** With more replicas, the links would make a status too long. */
const LINKS_SHOWN_UP_TO = 16;
const TEXT_MAX = 200;
const GROUPS_MAX = 8;

/** The seat that leads a round, if any. */
export type LeaderOf = (round: number) => number | null;

/** What traces and the status say about the DAG of one epoch. They name replicas by id, and count rounds like views. */
export class DagReport {
  readonly #r: RuntimeState;
  readonly #dag: Dag;
  readonly #leaderOf: LeaderOf;
  readonly #seats: Seats;
  readonly #roundZero: number;
  readonly #blocks: DagBlock[] = [];
  readonly #decided: DagLeader[] = [];
  readonly #explanations = new Map<number, Explanation>();

  constructor(r: RuntimeState, dag: Dag, leaderOf: LeaderOf) {
    this.#r = r;
    this.#dag = dag;
    dag.explanations = this.#explanations;
    this.#leaderOf = leaderOf;
    this.#seats = r.seats;
    this.#roundZero = viewIn(r.state.epoch.number, 0, r.config.replicas);
  }

  onAdded(block: AnyBlock): void {
    if (isSeal(block)) return;
    const batch = batchIn(block);
    const shown: DagBlock = {
      round: this.#roundZero + block.round,
      author: this.#seats.idAt(block.from),
      block: shortIdOf(block),
      links: block.links.map((link) => this.#shortIdAt(link)),
      digest: batch?.digest ?? EMPTY_DIGEST,
      requests: batch?.summary.requests ?? 0,
      isLeader: this.#leaderOf(block.round) === block.from,
    };
    this.#r.emit({ kind: "block-added", ...shown });
    const { replicas } = this.#r.config;
    this.#blocks.push(replicas > LINKS_SHOWN_UP_TO ? { ...shown, links: [] } : shown);
    if (this.#blocks.length > 2 * ROUNDS_SHOWN * replicas) this.#blocks.shift();
  }

  #shortIdAt(link: Link): string {
    const block = this.#dag.get(link);
    return block === null ? shortDigest(link.id) : shortIdOf(block);
  }

  /** The leaders between the round `before` and this one are skipped. */
  onCommitted(before: number, { round, from, id }: Link): void {
    const committed = { round: this.#roundZero + round, leader: this.#seats.idAt(from), state: "committed", block: id } as const;
    // If the rules have not come this far, other replicas have vouched for the commit (replica/witnesses.ts).
    const isByRules = this.#dag.committed >= round;
    for (const decided of [...this.#leaders(before + 1, round - 1, "skipped"), committed]) {
      const explanation = this.#explanations.get(decided.round - this.#roundZero);
      const why = isByRules && explanation !== undefined && { grounds: this.#groundsIn(explanation) };
      this.#r.emit({ kind: "leader-decided", round: decided.round, leader: decided.leader, block: decided.block, ...why });
      if (this.#decided.push({ ...decided, ...why }) > ROUNDS_SHOWN) this.#decided.shift();
    }
    for (const explained of this.#explanations.keys()) if (explained <= round) this.#explanations.delete(explained);
  }

  #groundsIn({ because, counted }: Explanation): DagGrounds {
    const groups = Object.entries(counted).flatMap(([role, all]) =>
      [...groupBy(all, ({ round }) => round)].map(([round, links]) => ({
        role: oneLine(role),
        round: this.#roundZero + round,
        authors: ascending(new Set(links.map(({ from }) => this.#seats.idAt(from)))),
        blocks: links.map((link) => this.#shortIdAt(link)),
      })),
    );
    return { because: oneLine(because), counted: groups.slice(0, GROUPS_MAX) };
  }

  #leaders(first: number, last: number, state: DagLeader["state"]): readonly DagLeader[] {
    return range(Math.max(0, last - first + 1), first).flatMap((round) => {
      const seat = this.#leaderOf(round);
      return seat === null ? [] : { round: this.#roundZero + round, leader: this.#seats.idAt(seat), state, block: null };
    });
  }

  status(): DagStatus {
    const { top, committed } = this.#dag;
    const floor = Math.max(top, committed) - ROUNDS_SHOWN;
    const isShown = ({ round }: DagBlock | DagLeader) => round > this.#roundZero + floor;
    const undecided = this.#leaders(Math.max(floor, committed) + 1, top, "undecided");
    return { blocks: this.#blocks.filter(isShown), leaders: [...this.#decided.filter(isShown), ...undecided] };
  }
}

/** Commands refuse a status that has long texts or control characters. */
function oneLine(text: string): string {
  return text.slice(0, TEXT_MAX).replace(/\p{Cc}/gu, " ");
}
