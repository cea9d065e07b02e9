import type { BehaviourInfo } from "@bft/sim/byzantine";
import type { Fault } from "@bft/sim/faults";
import type { Key } from "ink";
import type { ClusterModel } from "../cluster/model/model.js";
import type { WatchAction } from "../cluster/model/observe.js";
import type { Line } from "../terminal/line.js";

/** In the order in which Tab opens them. */
export const pages = ["overview", "slots", "replica", "links", "chart"] as const;

export type Page = (typeof pages)[number];

export type Size = Readonly<Record<"columns" | "rows", number>>;

/** A key as Ink reports it. `input` is what it types, or the letter that is pressed with Ctrl. */
export type Press = Partial<Key> & { readonly input: string };

/** Everything that the screen shows. Only `reduce` changes it. */
export interface DashboardState {
  readonly cluster: ClusterModel;
  readonly size: Size;
  /** Whether leaving the dashboard stops the cluster. */
  readonly owned: boolean;
  readonly selected: number;
  readonly page: Page;
  /** The page that Escape returns to. */
  readonly cameFrom: Page;
  /** The selected slot, or null to follow the newest one. */
  readonly cursor: number | null;
  /** `drawing` is the slot whose chart is being drawn. */
  readonly chart: { readonly drawn: DrawnChart | null; readonly drawing: number | null };
  readonly mode: Mode;
  readonly history: readonly string[];
  /** What is being done to the replicas, such as `restarting`. The keys are the replicas' ids. */
  readonly busy: Readonly<Record<number, string>>;
  readonly behaviours: readonly BehaviourInfo[];
}

export interface DrawnChart {
  readonly seq: number;
  readonly atMs: number;
  readonly tookMs: number;
  readonly columns: number;
  readonly result: { readonly ok: true; readonly lines: readonly Line[] } | { readonly ok: false; readonly why: string };
}

export type Mode =
  | { readonly kind: "watch" }
  | { readonly kind: "help" }
  /** `cursor` is the number of characters before the cursor. `recalled` is the text's index in the history, or null for a newly typed text. */
  | { readonly kind: "typing"; readonly text: string; readonly cursor: number; readonly recalled: number | null }
  /** The user is choosing how a replica lies. `chosen` is an index into the filtered menu. */
  | { readonly kind: "behaviours"; readonly replica: number; readonly chosen: number; readonly filter: string };

export type DashboardAction =
  | WatchAction
  | { readonly kind: "key"; readonly press: Press; readonly atMs: number }
  | { readonly kind: "resize"; readonly size: Size }
  | { readonly kind: "chart"; readonly drawn: DrawnChart }
  /** If `doing` is null, a command on the replica has ended. Otherwise, a command has started. */
  | { readonly kind: "busy"; readonly replica: number; readonly doing: string | null };

/** Work that the reducer cannot do itself, because it is a pure function. */
export type Command =
  | { readonly kind: "quit" }
  /** The user caused the fault while `replica` was selected. */
  | { readonly kind: "fault"; readonly replica: number; readonly fault: Fault }
  | { readonly kind: "submit"; readonly operation: string }
  /** If `newest` is true and no trace contains the slot yet, the newest traced slot is drawn instead. */
  | { readonly kind: "chart"; readonly seq: number; readonly newest: boolean; readonly columns: number };

export type Transition = ReturnType<typeof next>;

export function next(state: DashboardState, ...commands: Command[]) {
  return { state, commands };
}

export type FirstView = Partial<Pick<DashboardState, "page" | "selected" | "cursor">>;

type Given = Pick<DashboardState, "cluster" | "size" | "owned" | "behaviours"> & FirstView;

export function initialState(given: Given): DashboardState {
  return {
    selected: 0,
    page: "overview",
    cameFrom: "overview",
    cursor: null,
    chart: { drawn: null, drawing: null },
    mode: { kind: "watch" },
    history: [],
    busy: {},
    ...given,
  };
}
