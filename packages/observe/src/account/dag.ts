import {
  ascending,
  type DagBlock,
  type DagLeader,
  type DagStatus,
  distinct,
  groupBy,
  listed,
  range,
  replicaList,
  type Staked,
  stakeOf,
  truthy,
  viewName,
} from "@bft/core";
import type { Grid, Row, Tone, Words } from "./grid.ts";

/** The part of a DAG that one correct replica has, and what it has decided. */
export type HeldDag = DagStatus & { readonly replica: number };

/** What one replica has decided about a leader. */
export type LeaderVerdict = DagLeader & { readonly replica: number };

type State = DagLeader["state"];

const LOOKS: Readonly<Record<State, Readonly<{ sign: string; word: string; tone: Tone }>>> = {
  committed: { sign: "◆", word: "commit", tone: "rule" },
  skipped: { sign: "×", word: "skip", tone: "fault" },
  undecided: { sign: "◇", word: "undecided", tone: "plain" },
};
/** A cell only counts a liar's further blocks. */
const RIVALS_SHOWN = 3;

/** How to draw a DAG. */
export interface DagLayout {
  readonly liars: readonly number[];
  readonly width: number;
  /** The room between two rounds. */
  readonly gap: number;
  /** The decision whose blocks get labels. Without it, each block says whether it votes. */
  readonly focus?: LeaderVerdict | undefined;
  /** Words need no legend, but signs say more about each block, and leave room for more rounds. */
  readonly inWords?: boolean;
}

/** The DAGs of the correct replicas, laid over each other. The dashboard and the stories of findings draw it. */
export class DagPicture {
  /** Those with a block, in ascending order. */
  readonly rounds: readonly number[];
  readonly #replicas: number;
  readonly #byId: ReadonlyMap<string, DagBlock>;
  readonly #byRound: ReadonlyMap<number, readonly DagBlock[]>;
  readonly #verdicts: ReadonlyMap<number, readonly LeaderVerdict[]>;

  constructor(replicas: number, held: readonly HeldDag[]) {
    // With the order of their ids, a liar's blocks get the same letters wherever they have arrived first.
    const blocks = held.flatMap((dag) => dag.blocks).sort((a, b) => (a.block < b.block ? -1 : 1));
    const verdicts = held.flatMap(({ replica, leaders }) => leaders.map((leader) => ({ ...leader, replica })));
    this.#replicas = replicas;
    this.#byId = new Map(blocks.map((block) => [block.block, block]));
    this.#byRound = groupBy(this.#byId.values(), ({ round }) => round);
    this.#verdicts = groupBy(verdicts, ({ round }) => round);
    this.rounds = ascending(this.#byRound.keys());
  }

  blocksAt(round: number, author?: number): readonly DagBlock[] {
    return (this.#byRound.get(round) ?? []).filter((block) => author === undefined || block.author === author);
  }

  /** The replicas that have decided a round's leader, grouped by their decision. Two groups mean a fork. */
  sidesAt(round: number): readonly (readonly [LeaderVerdict, ...LeaderVerdict[]])[] {
    const decided = this.#verdicts.get(round)?.filter(({ state }) => state !== "undecided") ?? [];
    return [...groupBy(decided, ({ block }) => block).values()];
  }

  /** Tells a liar's blocks of one round apart. Empty for all other blocks. */
  letterOf(id: string | null): string {
    const block = this.#byId.get(id ?? "");
    const rivals = block === undefined ? [] : this.blocksAt(block.round, block.author);
    return rivals.length < 2 ? "" : ("abcdefghijklmnopqrstuvwxyz"[rivals.findIndex((each) => each === block)] ?? "+");
  }

  /** A sentence about the last of these rounds for which a replica has made several blocks. */
  rivalsText(rounds = this.rounds): string | null {
    const liarsAt = (round: number) => range(this.#replicas).filter((id) => this.blocksAt(round, id).length > 1);
    const round = rounds.findLast((each) => liarsAt(each).length > 0);
    if (round === undefined) return null;
    const made = liarsAt(round).map((id) => `replica ${id} has made ${this.blocksAt(round, id).length} different blocks`);
    return `For round ${viewName(round)}, ${listed(made)}.`;
  }

  /** A sentence about a round whose leader the replicas have decided differently. */
  disputeText(round: number): string {
    const did = this.sidesAt(round).map((side) => {
      const [{ block }] = side;
      const what = block === null ? "skipped it" : `committed its block ${this.letterOf(block)}`.trim();
      return `${replicaList(ascending(distinct(side.map(({ replica }) => replica))))} ${what}`;
    });
    return `The leader of round ${viewName(round)} is replica ${this.sidesAt(round)[0]?.[0].leader}: ${did.join(", but ")}.`;
  }

  /** The decision on a round's leader: that of `preferred` if it has given its grounds, or else of another replica. */
  explainedAt(round: number, preferred?: number): LeaderVerdict | undefined {
    const explained = this.#verdicts.get(round)?.filter(({ grounds }) => grounds !== undefined) ?? [];
    return explained.find(({ replica }) => replica === preferred) ?? explained[0] ?? this.#verdictAt(round);
  }

  /** The replicas whose blocks of the next round link to this leader; if it is committed, to the committed block. */
  votersFor({ round, block }: DagLeader): readonly number[] {
    const votes = this.blocksAt(round + 1).filter((each) => this.#votesIn(each)?.some((id) => block === null || id === block));
    return ascending(distinct(votes.map(({ author }) => author)));
  }

  /** Says why, if the replica has reported that. Otherwise, it only states the links. */
  verdictText(verdict: LeaderVerdict, cluster: Staked, hasCounts = true): string {
    const { replica, round, leader, state, block, grounds } = verdict;
    const named = (ids: readonly number[]) => replicaList(ids) + (cluster.stakes ? `, stake ${stakeOf(cluster, ids)}` : "");
    const letter = this.letterOf(block);
    const whose = state === "skipped" ? "" : `${letter ? `block ${letter}` : "the block"} of `;
    const subject = `${whose}the leader of round ${viewName(round)} (replica ${leader})`;
    if (grounds !== undefined) {
      const counts = grounds.counted.map(
        ({ role, round, authors }) =>
          `${authors.length} ${role}${authors.length > 1 ? "s" : ""} in round ${viewName(round)} (${named(authors)})`,
      );
      const counted = hasCounts && counts.length > 0 ? ` It counted ${listed(counts)}.` : "";
      return `Replica ${replica} ${state} ${subject}. Its reason: ${grounds.because}.${counted}`;
    }
    const targets = block === null ? this.blocksAt(round, leader).map((each) => each.block) : [block];
    const groups = targets.slice(0, RIVALS_SHOWN).flatMap((id) => {
      const voters = this.votersFor({ ...verdict, block: id });
      return voters.length === 0 ? [] : `${targets.length > 1 ? `for ${this.letterOf(id)}: ` : ""}${named(voters)}`;
    });
    const votes = groups.length > 0 ? ` It has votes in round ${viewName(round + 1)} (${groups.join("; ")}).` : "";
    if (state === "undecided") return `No correct replica has committed ${subject} or a later one yet.${votes}`;
    return `Replica ${replica} ${state} ${subject}, and has not reported by which rule.${votes}`;
  }

  /**
   * A row for each replica, and below them the decisions.
   * @param wanted the rounds, most important first. As many are shown as fit into the width
   */
  grid(wanted: readonly number[], layout: DagLayout): Grid & { readonly rounds: readonly number[] } {
    const gridOf = (count: number) => this.#gridOf(ascending(wanted.slice(0, count)), layout);
    let count = 1;
    while (count < wanted.length && widthOf(gridOf(count + 1), layout.gap) <= layout.width) count++;
    return gridOf(count);
  }

  #gridOf(rounds: readonly number[], { liars, focus, inWords = false }: DagLayout) {
    const row = (label: string, cellAt: (round: number) => Words): Row => {
      return { label, view: null, text: "", tone: "plain", cells: rounds.map((round) => [cellAt(round)]) };
    };
    const authors = range(this.#replicas).map((id) =>
      row(`${liars.includes(id) ? "liar" : "replica"} ${id}`, (round) =>
        inWords ? this.#wordsCell(round, id, focus) : this.#cell(round, id, focus),
      ),
    );
    const sides = rounds.map((round) => this.sidesAt(round)).find(({ length }) => length > 1);
    const decisionRow = (label: string, replica?: number) => row(label, (round) => this.#decision(round, replica, inWords));
    const decisions = sides?.map(([{ replica }]) => decisionRow(`${replica} decides`, replica));
    const leaders = inWords ? [row("leader", (round) => this.#leaderCell(round))] : [];
    return {
      rounds,
      columns: rounds.map((round, index) => ({
        replicas: [],
        title: `${index === 0 || inWords ? "round " : ""}${viewName(round)}`,
      })),
      rows: [...authors, ...leaders, ...(decisions ?? [decisionRow(inWords ? "its block" : "leader")])],
      legend: truthy([
        "leader: ◆ committed, × skipped, ◇ undecided",
        "■ has requests, □ is empty",
        "vote: links to the previous leader",
        focus?.grounds !== undefined && "✓ counted",
        this.rivalsText(rounds) !== null && "a, b: a liar's blocks",
      ]),
    };
  }

  /** A decision counts as soon as one replica has made it. */
  #verdictAt(round: number, replica?: number): LeaderVerdict | undefined {
    const all = this.#verdicts.get(round)?.filter((each) => replica === undefined || each.replica === replica) ?? [];
    return all.find(({ state }) => state === "committed") ?? all.find(({ state }) => state === "skipped") ?? all[0];
  }

  #decision(round: number, replica: number | undefined, inWords: boolean): Words {
    const verdict = this.#verdictAt(round, replica);
    if (verdict === undefined) return { text: "", tone: "plain" };
    const { word, tone } = LOOKS[verdict.state];
    const text = `${inWords ? verdict.state : word} ${this.letterOf(verdict.block)}`.trim();
    return { text, tone: this.sidesAt(round).length > 1 ? "fatal" : tone };
  }

  #leaderCell(round: number): Words {
    const verdict = this.#verdictAt(round);
    return { text: verdict === undefined ? "" : `replica ${verdict.leader}`, tone: "plain" };
  }

  #wordsCell(round: number, author: number, focus: LeaderVerdict | undefined): Words {
    const blocks = this.blocksAt(round, author);
    const [block] = blocks;
    if (block === undefined) return { text: "no block", tone: "aside" };
    if (blocks.length > 1) {
      const [role] = blocks.flatMap((each) => roleOf(each, focus) ?? []);
      const rivals = blocks.length > 2 ? `${blocks.length} blocks` : "blocks a and b";
      return { text: role === undefined ? rivals : `${blocks.length} blocks: ${role} ✓`, tone: "lie" };
    }
    const label = this.#labelOf(block, focus);
    const content = block.requests === 0 ? "empty block" : `${block.requests} request${block.requests > 1 ? "s" : ""}`;
    if (label === "leader") return { text: content, tone: LOOKS[focus?.state ?? "undecided"].tone };
    return label === "" ? { text: content, tone: block.requests > 0 ? "plain" : "aside" } : { text: label, tone: "decision" };
  }

  #cell(round: number, author: number, focus: LeaderVerdict | undefined): Words {
    const blocks = this.blocksAt(round, author);
    const verdict = this.#verdictAt(round);
    const state = verdict?.leader === author ? verdict.state : null;
    const committed = this.sidesAt(round).map(([{ block }]) => block);
    const signOf = ({ block, requests }: DagBlock) => {
      if (state === null) return requests > 0 ? "■" : "□";
      return LOOKS[state === "committed" && !committed.includes(block) ? "skipped" : state].sign + (requests > 0 ? "■" : "");
    };
    const texts = blocks.map((block) => `${signOf(block)}${this.letterOf(block.block)} ${this.#labelOf(block, focus)}`.trim());
    const more = texts.length > RIVALS_SHOWN ? ` +${texts.length - RIVALS_SHOWN}` : "";
    if (texts.length > 1) return { text: texts.slice(0, RIVALS_SHOWN).join(", ") + more, tone: "lie" };
    if (state !== null) return { text: texts[0] ?? `${LOOKS[state].sign} no block`, tone: LOOKS[state].tone };
    const standsOut = blocks.some((block) => block.requests > 0 || roleOf(block, focus) !== undefined);
    return { text: texts[0] ?? "", tone: standsOut ? "decision" : "aside" };
  }

  #labelOf(block: DagBlock, focus: LeaderVerdict | undefined): string {
    const role = roleOf(block, focus);
    if (role !== undefined) return `${role} ✓`;
    if (block.round === focus?.round && block.author === focus.leader) return "leader";
    const votes = focus === undefined || block.round === focus.round + 1 ? this.#votesIn(block) : null;
    if (votes === null) return "";
    const letters = votes.map((id) => this.letterOf(id)).join("+");
    return votes.length === 0 ? "non-vote" : `vote${letters && ` for ${letters}`}`;
  }

  /** The blocks of the last round's leader to which a block links. Null if there is no leader, or links are unknown. */
  #votesIn({ round, links }: DagBlock): readonly string[] | null {
    const leader = this.#verdictAt(round - 1)?.leader;
    if (leader === undefined) return null;
    const votes = this.blocksAt(round - 1, leader).flatMap(({ block }) => (links.includes(block) ? block : []));
    const areKnown = links.length > 0 && links.every((id) => this.#byId.has(id));
    return votes.length > 0 || areKnown ? votes : null;
  }
}

function roleOf({ block }: DagBlock, verdict: LeaderVerdict | undefined): string | undefined {
  return verdict?.grounds?.counted.find(({ blocks }) => blocks.includes(block))?.role;
}

function widthOf({ columns, rows }: Grid, gap: number): number {
  const widths = columns.map(({ title }, i) =>
    Math.max(title.length, ...rows.map(({ cells }) => cells?.[i]?.[0]?.text.length ?? 0)),
  );
  return widths.reduce((total, width) => total + gap + width, Math.max(...rows.map(({ label }) => label.length)));
}
