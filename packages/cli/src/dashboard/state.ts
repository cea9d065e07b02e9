import type { Fault } from "@bft/basics/faults";
import type { ViewReason } from "@bft/cluster/account/live-accounts";
import type { WatchEvent } from "@bft/cluster/look/cluster-watch";
import type { ClusterFacts, ClusterModel } from "@bft/cluster/model/model";
import type { WatchAction } from "@bft/cluster/model/observe";
import type { Classic } from "@bft/core/classics";
import { classicNamed } from "@bft/core/protocols";
import type { BehaviourInfo } from "@bft/lies";
import type { InstanceRun } from "@bft/observe";
import type { Account, Race } from "@bft/observe/account";
import type { Key } from "ink";
import type { Line } from "../terminal/line.ts";
import { noReplay, type Replay } from "./figure/replay.ts";

export const pages = ["overview", "slots", "replica", "links", "chart", "votes", "metrics", "events"] as const;

export type Page = (typeof pages)[number];

/** Most pages show a log. A classic has none, and bft cannot read that of nodes. */
export function pagesOf(facts: ClusterFacts): readonly Page[] {
  if (facts.hasNodes) return ["overview", "votes", "events"];
  return classicOf(facts) === null ? pages : ["overview", "events"];
}

/** The keys that open the pages. */
export const PAGE_KEYS: Readonly<Record<Page, string>> = {
  overview: "o",
  slots: "g",
  replica: "i",
  links: "n",
  chart: "c",
  votes: "v",
  metrics: "m",
  events: "e",
};

export function pageTitle(page: Page): string {
  return page === "slots" ? "grid" : page;
}

export function classicOf({ hasNodes, protocol }: ClusterFacts): Classic | null {
  return hasNodes ? null : classicNamed(protocol);
}

export type Size = Readonly<Record<"columns" | "rows", number>>;

/** `input` is what the key types, or the letter that is pressed with Ctrl. */
export type Press = Partial<Key> & { readonly input: string };

export interface DashboardState {
  readonly cluster: ClusterModel;
  readonly size: Size;
  /** Whether leaving the dashboard stops the cluster. */
  readonly owned: boolean;
  /** When the dashboard began to look. What happened earlier is known only from the replicas' records. */
  readonly openedMs: number;
  readonly selected: number;
  /** The first page marks the selected replica only once the user has chosen one. */
  readonly hasChosen: boolean;
  /** The digits of a replica's number that the user has just typed. */
  readonly typedId: Readonly<{ digits: string; atMs: number }> | null;
  readonly page: Page;
  readonly cameFrom: Page;
  /** The selected slot, or null to follow the newest one. */
  readonly cursor: number | null;
  /** What happened to the latest numbers, in ascending order. Under load, this is a sample. */
  readonly accounts: readonly Account[];
  /** The time of day at which the clock of the traces began. */
  readonly clockBeganMs: number;
  /** What the traces say about the latest view changes. */
  readonly reasons: readonly ViewReason[];
  readonly races: readonly Race[];
  /** With a classic: its latest instances, in ascending order. `cursor` selects one. */
  readonly instances: readonly InstanceRun[];
  /** With a classic: how often the user has turned the page of a picture that is too high. */
  readonly turned: number;
  readonly replay: Replay;
  /** While the picture of a DAG is paused: the cluster at that moment, and the round that the user has chosen. */
  readonly stillDag: { readonly cluster: ClusterModel; readonly round: number | null } | null;
  readonly values: Values | null;
  /** True while the dashboard keeps submitting operations. */
  readonly hasTraffic: boolean;
  /** The operations that the user has typed, and that have been waiting for a while. */
  readonly late: readonly string[];
  readonly chart: DrawnChart | null;
  readonly isDrawing: boolean;
  readonly mode: Mode;
  readonly history: readonly string[];
  /** What is being done to each replica, such as `restarting`. */
  readonly busy: Readonly<Record<number, string>>;
  readonly behaviours: readonly BehaviourInfo[];
}

/** What the replicas have stored under the keys that number `seq` is about. Null for a replica that does not say. */
export interface Values {
  readonly seq: number;
  readonly keys: readonly string[];
  /** What each replica had executed when it was asked. */
  readonly executed: readonly number[];
  readonly byReplica: readonly (readonly (string | null)[] | null)[];
}

export interface DrawnChart {
  readonly seq: number;
  readonly atMs: number;
  readonly tookMs: number;
  readonly columns: number;
  readonly result: { readonly ok: true; readonly lines: readonly Line[] } | { readonly ok: false; readonly why: string };
}

export type Mode = Readonly<
  | { kind: "watch" | "help" }
  /** `recalled` is the text's index in the history, or null for a new text. */
  | { kind: "typing"; text: string; cursor: number; recalled: number | null }
  /** `chosen` is an index into the filtered menu. */
  | { kind: "behaviours"; replica: number; chosen: number; filter: string }
>;

export type DashboardAction = Readonly<
  | WatchEvent
  | { kind: "key"; press: Press; atMs: number }
  | { kind: "paste"; text: string }
  | { kind: "instances"; instances: readonly InstanceRun[] }
  | { kind: "values"; values: Values }
  | { kind: "late"; operations: readonly string[] }
  | { kind: "resize"; size: Size }
  | { kind: "chart"; drawn: DrawnChart }
  /** `doing` is null when the command on the replica has ended. */
  | { kind: "busy"; replica: number; doing: string | null }
>;

/** Work that the reducer cannot do itself, because it is a pure function. */
export type Command = Readonly<
  | { kind: "quit" }
  /** The feed belongs to the model, which only the `ClusterWatch` changes. */
  | WatchAction<"note">
  | { kind: "fault"; replica: number; fault: Fault }
  | { kind: "submit"; operation: string }
  | { kind: "traffic"; isOn: boolean }
  /** If `newest` is true and no trace contains the slot yet, the newest traced slot is drawn instead. */
  | { kind: "chart"; seq: number; newest: boolean; columns: number }
>;

/** The state after an action, and the commands that the action asks for. */
export interface Transition {
  readonly state: DashboardState;
  readonly commands: readonly Command[];
}

export function next(state: DashboardState, ...commands: Command[]): Transition {
  return { state, commands };
}

export type FirstView = Partial<Pick<DashboardState, "page" | "selected" | "cursor">>;

type Given = Pick<DashboardState, "cluster" | "size" | "owned" | "behaviours"> & FirstView;

export function initialState(given: Given): DashboardState {
  return {
    openedMs: given.cluster.nowMs,
    selected: 0,
    hasChosen: (given.selected ?? 0) !== 0,
    typedId: null,
    page: "overview",
    cameFrom: "overview",
    cursor: null,
    accounts: [],
    clockBeganMs: 0,
    reasons: [],
    races: [],
    instances: [],
    turned: 0,
    replay: noReplay,
    stillDag: null,
    values: null,
    hasTraffic: false,
    late: [],
    chart: null,
    isDrawing: false,
    mode: { kind: "watch" },
    history: [],
    busy: {},
    ...given,
  };
}
