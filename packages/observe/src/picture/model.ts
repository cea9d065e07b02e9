import type { ClassicRun, Passage, Value } from "@bft/core/classics";

/** A run of a classic, and the replicas that have crashed in it. */
export interface DrawnRun extends ClassicRun {
  readonly down?: readonly number[];
  /** The verdict on an observed run. It blames nobody if an assumption was broken. */
  readonly verdict?: { readonly breaches: readonly { readonly promise: string; readonly replicas: readonly number[] }[] };
}

/** An input, an output, a toss of a coin, or what one message says. */
export interface Word {
  readonly text: string;
  /** The other fields of a message, such as `via 0,2`. */
  readonly detail?: string;
  /** The place of its value among the protocol's `values`. It chooses the colour. */
  readonly colour?: number;
  readonly isLie?: boolean;
  /** It has not arrived within its round. */
  readonly isLate?: boolean;
  /** An output that breaks a promise. */
  readonly isWrong?: boolean;
}

/** The head of one replica's column. */
export interface Column {
  readonly title: string;
  readonly fault: "liar" | "traitor" | "down" | null;
}

/** The words in one place of the picture. */
export type Cell = readonly Word[];

/** One row of the picture. `cells` has an entry for each column, and `places` one for each column and sender. */
export type Row = Readonly<
  { label: string; topic: string } & (
    | { kind: "input" | "coin" | "output" | "sender"; cells: readonly Cell[] }
    | { kind: "arrow"; passage: Passage; cell: Cell }
    | { kind: "grid"; places: readonly (readonly Cell[])[] }
  )
>;

/** What gets a row: each pair of sender and receiver, each sender, or each kind of message. */
export type Layout = "arrow" | "sender" | "grid";

/** One run as plain data, for the terminal and the page. Time runs down, and a column is all that one replica knows. */
export interface Picture {
  readonly layout: Layout;
  readonly columns: readonly Column[];
  readonly rows: readonly Row[];
  readonly legend: readonly string[];
}

/** Two runs that one replica can't tell apart. Their pictures have the same rows. */
export interface PicturePair {
  readonly runs: readonly { readonly title: string; readonly picture: Picture }[];
  readonly witness: number;
  readonly premise: string;
  /** What each output of the witness would break. */
  readonly choices: readonly string[];
}

/** The content of a page with recorded instances. */
export interface Sheet {
  readonly title: string;
  readonly parts: readonly { readonly verdict: string; readonly drawing: Picture | PicturePair }[];
}

/** How a picture names replicas and values. */
export interface Names {
  readonly liar: "liar" | "traitor";
  readonly loyal: string;
  readonly input: string;
  readonly output: string;
  /** Above a column. */
  title(id: number): string;
  /** In a sentence. */
  replica(id: number): string;
  signers(ids: readonly number[]): string;
  value(value: Value | null): string;
  /** What a replica with this output does. */
  acts(value: Value | null): string;
}

export const SIGNS = { lie: "▲", nothing: "·", late: "~", wrong: "✗", noValue: "⊥" } as const;

export const REPLICAS: Names = {
  liar: "liar",
  loyal: "correct",
  input: "input",
  output: "output",
  title: (id) => `replica ${id}`,
  replica: (id) => `replica ${id}`,
  signers: (ids) => `(sig ${ids.join(",")})`,
  value: (value) => String(value ?? SIGNS.noValue),
  acts: (value) => `outputs ${REPLICAS.value(value)}`,
};

/** The words of Lamport, Shostak and Pease, for a broadcast of 0 or 1. */
export const GENERALS: Names = {
  liar: "traitor",
  loyal: "loyal",
  input: "wants",
  output: "does",
  title: (id) => (id === 0 ? "commander" : `general ${id}`),
  replica: (id) => (id === 0 ? "the commander" : `general ${id}`),
  signers: (ids) => `signed by ${ids.map((id) => (id === 0 ? "C" : id)).join(", ")}`,
  value: (value) => ["retreat", "attack"][Number(value ?? -1)] ?? "wait",
  acts: (value) => `${GENERALS.value(value)}s`,
};
