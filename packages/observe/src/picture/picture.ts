import { ascending, distinct, groupBy, range, truthy } from "@bft/core";
import { type Classic, hasInput, judge, type Passage, roundsOf, type Told } from "@bft/core/classics";
import { liesIn, passageKey } from "./lies.ts";
import {
  type Cell,
  type DrawnRun,
  type Layout,
  type Names,
  type Picture,
  REPLICAS,
  type Row,
  SIGNS,
  type Word,
} from "./model.ts";
import { Words } from "./words.ts";

/** More arrows don't fit on a screen of 24 rows. */
const ARROWS_MAX = 14;

/** How to draw a run. */
export interface PictureOptions {
  readonly layout?: Layout;
  readonly names?: Names;
  /** These get an arrow even if nothing is told. */
  readonly passages?: readonly Passage[];
}

/** The layouts that suit a run. The first is the easiest to read, and each further one needs less room. */
export function layoutsFor(classic: Classic, run: DrawnRun): readonly [Layout, ...Layout[]] {
  const isBrief = Object.values(classic.messages).every((fields) => Object.keys(fields).length <= 1);
  if (isBrief) return ["grid", "sender"];
  const hasFewArrows = run.replicas <= 4 && distinct(run.told.map(passageKey)).length <= ARROWS_MAX;
  return hasFewArrows && run.timing !== "no rounds" ? ["arrow", "sender"] : ["sender"];
}

export function pictureOfRun(classic: Classic, run: DrawnRun, options: PictureOptions = {}): Picture {
  const { layout = layoutsFor(classic, run)[0], names = REPLICAS, passages = [] } = options;
  return new Drawing(classic, run, { layout, names, passages }).picture();
}

/** A message, or the place of one that a liar has withheld. */
interface Entry extends Told {
  readonly isLie: boolean;
  readonly isWithheld: boolean;
}

class Drawing {
  readonly #classic: Classic;
  readonly #run: DrawnRun;
  readonly #options: Required<PictureOptions>;
  readonly #words: Words;
  readonly #ids: readonly number[];
  readonly #late: ReadonlySet<string>;
  readonly #entries: readonly Entry[];
  /** If not, all that a liar says is marked. */
  readonly #knowsLies: boolean;

  constructor(classic: Classic, run: DrawnRun, options: Required<PictureOptions>) {
    this.#classic = classic;
    this.#run = run;
    this.#options = options;
    this.#words = new Words(classic, options.names);
    this.#ids = range(run.replicas);
    this.#late = new Set(run.missed.map(passageKey));
    const lies = liesIn(classic, run);
    const marked = new Set(lies?.told ?? run.told.filter(({ from }) => run.liars.includes(from)));
    this.#knowsLies = lies !== null;
    this.#entries = [
      ...run.told.map((told) => ({ ...told, isLie: marked.has(told), isWithheld: false })),
      ...(lies?.withheld ?? []).map((told) => ({ ...told, isLie: true, isWithheld: true })),
    ];
  }

  picture(): Picture {
    const { layout, names } = this.#options;
    const { liars, down = [] } = this.#run;
    const columns = this.#ids.map((id) => {
      const lying = liars.includes(id) ? names.liar : null;
      return { title: names.title(id), fault: down.includes(id) ? ("down" as const) : lying };
    });
    const rounds = this.#rounds().flatMap((round) => [...this.#messageRows(round), ...this.#coinRows(round)]);
    const rows = [this.#inputRow(), ...rounds, this.#outputRow()];
    return { layout, columns, rows, legend: this.#legend(rows.flatMap(wordsIn)) };
  }

  /** Includes round 0, which has the first coins, or without rounds all messages. */
  #rounds(): readonly number[] {
    const { timing, isOver, coins, loop } = this.#run;
    if (loop !== null) return range(1 + loop.last);
    const rounds = distinct([...this.#entries, ...coins, ...this.#options.passages].map(({ round }) => round));
    const due = timing === "synchronous rounds" && isOver ? roundsOf(this.#classic, this.#run) : 0;
    return range(1 + Math.max(due, ...rounds));
  }

  #inputRow(): Row {
    const { inputs, liars, problem } = this.#run;
    const unknown = (id: number) => (liars.includes(id) && hasInput(problem, id) ? [{ text: "?" }] : []);
    const cells = inputs.map((input, id) => (input === null ? unknown(id) : [this.#words.ofValue(input)]));
    return { kind: "input", label: this.#options.names.input, topic: "", cells };
  }

  #coinRows(round: number): readonly Row[] {
    const tosses = this.#run.coins.filter((toss) => toss.round === round && !this.#run.liars.includes(toss.replica));
    const cells = this.#ids.map((id) =>
      tosses.filter(({ replica }) => replica === id).map(({ value }) => this.#words.ofValue(value)),
    );
    return tosses.length === 0 ? [] : [{ kind: "coin", label: "", topic: "coin", cells }];
  }

  #outputRow(): Row {
    const { liars, down = [], outputs, isOver, loop, timing } = this.#run;
    const breaches = this.#run.verdict?.breaches ?? judge({ ...this.#run, liars: [...liars, ...down] });
    // If two replicas disagree, validity can tell which of them is right.
    const wrong = (breaches.find(({ promise }) => promise === "validity") ?? breaches[0])?.replicas ?? [];
    const cells = this.#ids.map((id): Cell => {
      if (liars.includes(id)) return [];
      const isWrong = wrong.includes(id);
      const own = outputs.filter(({ replica }) => replica === id);
      if (own.length === 0 && !down.includes(id)) return [{ text: isOver || loop !== null ? "none" : "not yet", isWrong }];
      const when = (round: number) => timing === "asynchronous rounds" && { detail: `round ${round}` };
      return own.map(({ value, round }) => ({ ...this.#words.ofValue(value), ...when(round), isWrong }));
    });
    return { kind: "output", label: this.#options.names.output, topic: "", cells };
  }

  #messageRows(round: number): readonly Row[] {
    const { layout } = this.#options;
    const entries = this.#entries.filter((entry) => entry.round === round);
    const kinds = Object.keys(this.#classic.messages).map((kind) => entries.filter(({ message }) => message.kind === kind));
    const rowsOfKind = (each: readonly Entry[]) => (layout === "grid" ? this.#gridRow(each) : this.#senderRows(each));
    const rows =
      layout === "arrow" ? this.#arrowRows(round, entries) : kinds.filter((each) => each.length > 0).flatMap(rowsOfKind);
    if (round === 0) return rows;
    const [first = { kind: "sender", topic: "silence", cells: this.#ids.map(() => []) } as const, ...others] = rows;
    return [{ ...first, label: `round ${round}` }, ...others];
  }

  #arrowRows(round: number, entries: readonly Entry[]): readonly Row[] {
    const { names, passages } = this.#options;
    const shared = this.#words.sharedBy(entries.map(({ message }) => message));
    const all = [...entries, ...passages.filter((each) => each.round === round)].sort((a, b) => a.from - b.from || a.to - b.to);
    return Array.from(groupBy(all, passageKey).values(), ([{ from, to }], index) => ({
      kind: "arrow",
      label: "",
      topic: index === 0 && names === REPLICAS ? shared.join(" ") : "",
      passage: { round, from, to },
      cell: this.#cell(between(entries, from, to), shared),
    }));
  }

  #senderRows(entries: readonly Entry[]): readonly Row[] {
    const shared = this.#words.sharedBy(entries.map(({ message }) => message));
    return ascending(distinct(entries.map(({ from }) => from))).map((from) => ({
      kind: "sender",
      label: "",
      topic: `${shared.join(" ")} from ${from}`,
      cells: this.#ids.map((to) => this.#cell(between(entries, from, to), shared)),
    }));
  }

  #gridRow(entries: readonly Entry[]): Row {
    const shared = this.#words.sharedBy(entries.map(({ message }) => message));
    const told = this.#ids.map((from) => this.#ids.map((to) => this.#cell(between(entries, from, to), shared)));
    const places = this.#ids.map((to) =>
      told.map((cells, from) => (from === to ? this.#ownPlace(from, cells) : (cells[to] ?? []))),
    );
    return { kind: "grid", label: "", topic: shared.join(" "), places };
  }

  /** A replica counts its own vote too. So its own place has what it has told all others. */
  #ownPlace(id: number, cells: readonly Cell[]): Cell {
    const [first = [], ...others] = cells.toSpliced(id, 1);
    const toAll = first.filter((word) => others.every((cell) => cell.some(({ text }) => text === word.text)));
    return this.#run.liars.includes(id) ? [] : toAll.map((word) => ({ ...word, isLate: false }));
  }

  #cell(entries: readonly Entry[], shared: readonly string[]): Cell {
    const told = entries.filter(({ isWithheld }) => !isWithheld);
    if (told.length === 0 && entries.length > 0)
      return [{ text: this.#options.layout === "grid" ? SIGNS.nothing : "nothing", isLie: true }];
    return told.map((entry) => ({
      ...this.#words.ofMessage(entry.message, shared),
      isLie: entry.isLie,
      isLate: this.#late.has(passageKey(entry)),
    }));
  }

  #legend(words: readonly Word[]): readonly string[] {
    const { layout, names } = this.#options;
    const { loop } = this.#run;
    return truthy([
      words.some(({ isLie }) => isLie) && `${SIGNS.lie} ${this.#knowsLies ? "a lie" : `from a ${names.liar}`}`,
      layout === "grid" && `${SIGNS.nothing} nothing`,
      words.some(({ isLate }) => isLate) && `${SIGNS.late} not heard in time`,
      words.some(({ text }) => text === SIGNS.noValue) && `${SIGNS.noValue} no value`,
      words.some(({ detail }) => detail?.includes("(sig ")) && "sig: signed by",
      words.some(({ isWrong }) => isWrong) && `${SIGNS.wrong} breaks a property`,
      loop !== null && `after round ${loop.last}, all is as before round ${loop.first}`,
    ]);
  }
}

function between(entries: readonly Entry[], from: number, to: number): readonly Entry[] {
  return entries.filter((entry) => entry.from === from && entry.to === to);
}

function wordsIn(row: Row): readonly Word[] {
  if (row.kind === "arrow") return row.cell;
  return row.kind === "grid" ? row.places.flat(2) : row.cells.flat();
}
