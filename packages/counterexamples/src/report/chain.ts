// The report of a fork in a program with chained blocks. Later blocks decide earlier ones there, so the votes of one
// round explain nothing. The picture has a column for each branch, and a row for each round. The sentences state only
// what was sent and decided, because a program doesn't declare its rules.
import { ascending, distinct, groupBy, plural, truthy } from "@bft/core";
import type { ChainBranch, ForkedChain, ProposedBlock } from "../recording/forked-chain.ts";
import type { ProgramReports } from "../recording/program-reports.ts";
import type { TraceSlice } from "../recording/trace-slice.ts";
import type { Grid, Row, Words } from "./counterexample.ts";
import { type BeatDraft, draft, type LastSection, WEIGHTS } from "./drafts.ts";
import { idsText } from "./marks.ts";
import { countText, ReportNames, sendersOf } from "./names.ts";

/** Of a long branch, the picture has so many blocks at each end, and the decided one. */
const END_BLOCKS = 4;

export class ChainReport {
  /** Only the blocks in the picture have names. */
  readonly names: ReportNames;
  readonly #slice: TraceSlice;
  readonly #chain: ForkedChain;
  readonly #reports: ProgramReports;
  readonly #drawn: readonly ProposedBlock[];

  constructor(slice: TraceSlice, chain: ForkedChain, reports: ProgramReports) {
    this.#slice = slice;
    this.#chain = chain;
    this.#reports = reports;
    this.#drawn = chain.branches.flatMap(({ blocks, decision }) =>
      blocks.filter(({ hash }, index) => index < END_BLOCKS || index >= blocks.length - END_BLOCKS || hash === decision.digest),
    );
    this.names = new ReportNames(slice, [chain.ancestor, ...this.#drawn.map(({ hash }) => hash)]);
  }

  get headline(): string {
    const sides = this.#chain.branches.map(
      ({ decision }) => `replica ${decision.replica} decided block ${this.names.letter(decision.digest)}`,
    );
    return `A fork at ${this.names.seq()}: ${sides.join(", but ")}.`;
  }

  get grid(): Grid {
    const { ancestor, proposed, branches } = this.#chain;
    const root = proposed.get(ancestor);
    const rounds = ascending(new Set(this.#drawn.map(({ round }) => round)));
    const rows = rounds.flatMap((round, index) => {
      const gap = (rounds[index - 1] ?? root?.round ?? round) + 1;
      return truthy([gap < round && this.#row(gap, round - 1), this.#row(round, round)]);
    });
    const text = truthy([this.names.letter(ancestor), root && this.#originOf(root), "the common ancestor"]).join(", ");
    return {
      columns: branches.map(({ decision: { replica } }) => ({ replicas: [replica], title: `the branch of replica ${replica}` })),
      rows: [{ label: root ? this.names.view(root.round) : "start", view: null, text, tone: "plain", cells: null }, ...rows],
      legend: truthy([
        "on = its parent is",
        "by = proposed by",
        "votes of = these replicas send a vote for it",
        "certified = a correct replica sends or gets a certificate for it",
        rows.some(({ cells }) => cells?.flat().some((each) => each.text === "|")) && "| = the branch skips this round",
      ]),
    };
  }

  get ending(): LastSection {
    const changes = this.#slice.correct.flatMap((replica) => this.#changeOfSides(replica) ?? []);
    const alike = [...groupBy(changes, ({ text }) => text)];
    const drafts = [
      ...this.#chain.branches.map((branch) => this.#decisionOf(branch)),
      ...alike.map(([text, some]) =>
        draft(`${this.names.subject(sendersOf(some), "vote")} ${text}.`, "fatal", WEIGHTS.vital, some[0].tick),
      ),
    ];
    return { label: "fatal", drafts, views: [], questions: [], changesOfSides: changes };
  }

  #row(first: number, last: number): Row {
    const label = first === last ? this.names.view(first) : `${plural(this.#slice.protocol.words.view)} ${first}-${last}`;
    const cells = this.#chain.branches.map((branch): readonly Words[] => {
      const here = branch.blocks.filter(({ round }) => round >= first && round <= last);
      if (here.length === 0) return branch.blocks.some(({ round }) => round > last) ? [{ text: "|", tone: "aside" }] : [];
      const drawn = here.filter((block) => this.#drawn.includes(block));
      if (drawn.length > 0) return drawn.flatMap((block) => this.#cellOf(block));
      return [{ text: `${countText(here.length)} more block${here.length > 1 ? "s" : ""}`, tone: "aside" }];
    });
    return { label, view: first === last ? first : null, text: "", tone: "plain", cells };
  }

  #cellOf(block: ProposedBlock): readonly Words[] {
    const { hash, parent, letter } = block;
    const { batches } = this.names;
    const link = truthy([batches.get(hash), batches.get(parent)]).join(" on ");
    const voters = sendersOf(this.#reports.votes.filter((vote) => vote.block === hash));
    const support = truthy([voters.length > 0 && `votes of ${idsText(ascending(voters))}`, this.#certificateOf(block)]).join(
      ", ",
    );
    const decisions = this.#reports.decisions.filter(({ digest, replica }) => digest === hash && !this.#slice.lies(replica));
    const decided = [...groupBy(decisions, ({ seq }) => seq)].map(([seq, some]): Words => {
      const deciders = idsText(ascending(distinct(some.map(({ replica }) => replica))));
      return { text: `DECIDED by ${deciders} at ${this.names.seq(seq)}`, tone: seq === this.#slice.seq ? "fatal" : "decision" };
    });
    const certifies = letter.program?.blocks.certifies ?? parent;
    return truthy<Words>([
      {
        text: truthy([`${link}, ${this.#originOf(block)}`, support]).join("; "),
        tone: this.#slice.lies(letter.from) ? "lie" : "plain",
      },
      certifies !== parent && { text: `has the certificate of ${batches.get(certifies) ?? "another block"}`, tone: "fault" },
      ...decided,
    ]);
  }

  #originOf({ letter: { from, isHonest } }: ProposedBlock): string {
    return this.#slice.lies(from) ? `${isHonest ? "" : "invented "}by liar ${from}` : `by ${from}`;
  }

  #certificateOf({ hash, letter }: ProposedBlock): string | false {
    const { letters, correct } = this.#slice;
    const carriers = letters.filter(({ program }) => program?.blocks.certifies === hash);
    // Nobody can have voted for a block in the step in which a liar invents it.
    if (!letter.isHonest && carriers.some(({ tick }) => tick === letter.tick)) return "false certificate";
    if (!carriers.some(({ from, taken }) => correct.some((id) => id === from || taken.has(id)))) return false;
    return carriers.some(({ isHonest }) => isHonest) ? "certified" : "a liar claims a certificate";
  }

  #decisionOf({ decision: { replica, digest, tick, reaction } }: ChainBranch): BeatDraft {
    const cause = reaction?.cause;
    const start = `Replica ${replica} decides ${this.names.letter(digest)}`;
    if (!(cause instanceof Object))
      return draft(`${start}${cause ? " when a timer fires" : ""}.`, "decision", WEIGHTS.vital, tick);
    const message = truthy([`"${cause.program?.type}"`, this.names.batches.get(cause.program?.value ?? "")]).join(" for ");
    const sender = `${this.#slice.lies(cause.from) ? "liar" : "replica"} ${cause.from}`;
    return draft(`${start} when it gets ${message} from ${sender}.`, "decision", WEIGHTS.vital, tick);
  }

  /** Locks allow some changes of sides. The last one is nearest to the fork. */
  #changeOfSides(replica: number): Readonly<{ from: number; tick: number; text: string }> | null {
    const votes = this.#reports.votes.flatMap((vote) => {
      const side = this.#chain.branches.findIndex(({ blocks }) => blocks.some(({ hash }) => hash === vote.block));
      return vote.from === replica && side >= 0 ? { ...vote, side } : [];
    });
    const index = votes.findLastIndex(({ side }) => side !== votes.at(-1)?.side);
    const [before, after] = [votes[index], votes[index + 1]];
    if (before === undefined || after === undefined) return null;
    const [one, other] = [before, after].map(({ block }) => this.names.batches.get(block) ?? block.slice(0, 8));
    const when = this.#slice.index.restartOf(replica, before.tick, after.tick) === undefined ? "then" : "after a restart";
    return { from: replica, tick: after.tick, text: `for ${one}, and ${when} for ${other} on the other branch` };
  }
}
