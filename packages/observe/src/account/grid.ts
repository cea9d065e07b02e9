/**
 * The picture of a run: a column for each replica, and a few rows for each view.
 * That of a DAG has a row for each replica, and a column without `replicas` for each round.
 */
export interface Grid {
  /** Replicas that act alike share a column. */
  readonly columns: readonly Readonly<{ replicas: readonly number[]; title: string; lies?: boolean }>[];
  readonly rows: readonly Row[];
  /** Explains the letters and words in the cells. */
  readonly legend: readonly string[];
}

/** One step of the picture. */
export interface Row extends Words {
  /** For example `view 2`. The rows of one view have the same label. */
  readonly label: string;
  /** Null for a summary of views, and for a remark. */
  readonly view: number | null;
  /** The lines of each column. If null, the sentence in `text` stands across all columns. */
  readonly cells: readonly (readonly Words[])[] | null;
}

/** A text can contain what clients and liars wrote, so escape it. */
export interface Words {
  readonly text: string;
  readonly tone: Tone;
}

export type Tone = "plain" | "aside" | "lie" | "fault" | "decision" | "fatal" | "rule";
