import { isDag } from "@bft/cluster/model/dag";
import { throughput } from "@bft/cluster/model/model";
import { isCutOff, twinnedIn } from "@bft/cluster/model/nodes";
import { observe } from "@bft/cluster/model/observe";
import { liarsTurns } from "@bft/cluster/model/turns";
import { verdictOf } from "@bft/cluster/model/verdict";
import { clamp } from "@bft/core";
import { behavioursOf } from "@bft/lies";
import type { Fault } from "@bft/sim/faults";
import isEqual from "react-fast-compare";
import { stateSpan } from "../status/replica-cells.js";
import { behaviourKey, openBehaviours } from "./behaviour-menu.js";
import { chartedSlot, wantedChart } from "./chart-view.js";
import { dagKey } from "./figure/dag.js";
import { afterKey, played, withNews } from "./figure/replay.js";
import { instanceKey } from "./sections/rounds-page.js";
import { reachOf } from "./sections/slots-page.js";
import {
  type Command,
  classicOf,
  type DashboardAction,
  type DashboardState,
  hasOnePage,
  initialState,
  next,
  type Page,
  type Press,
  pages,
  type Transition,
} from "./state.js";
import { pasted, startTyping, typingKey } from "./typing.js";

export function reduce(state: DashboardState, action: DashboardAction): Transition {
  if (action.kind === "key") return onKey(state, action.press, action.atMs);
  if (action.kind === "paste") return next(pasted(state, action.text));
  if (action.kind === "accounts")
    return next(playing({ ...state, accounts: withNews(state.accounts, action.news) }, action.atMs));
  if (action.kind === "instances") return next({ ...state, instances: action.instances });
  if (action.kind === "values") return next({ ...state, values: action.values });
  if (action.kind === "resize") return next({ ...state, size: action.size });
  if (action.kind === "chart") return next({ ...state, chart: action.drawn, isDrawing: false });
  if (action.kind === "busy") {
    const { [action.replica]: _, ...others } = state.busy;
    return next({ ...state, busy: action.doing === null ? others : { ...others, [action.replica]: action.doing } });
  }
  const seen = { ...state, cluster: observe(state.cluster, action) };
  if (action.kind === "replaced") return afresh(seen);
  // The selected replica might have been removed.
  if (action.kind === "members") return next(select(seen, state.selected));
  return action.kind === "tick" ? withChart(playing(seen, action.atMs), action.atMs) : next(seen);
}

/** Keeps only the user's settings. Traffic that was meant for the earlier cluster stops. */
function afresh({ cluster, size, owned, page, history, replay, hasTraffic, mode }: DashboardState): Transition {
  const initial = initialState({
    cluster,
    size,
    owned,
    page: hasOnePage(cluster.facts) ? "overview" : page,
    behaviours: cluster.facts.hasNodes ? [] : behavioursOf(cluster.facts.protocol),
  });
  const kept = {
    history,
    replay: { ...initial.replay, speed: replay.speed },
    mode: mode.kind === "typing" ? mode : initial.mode,
  };
  return next({ ...initial, ...kept }, ...(hasTraffic ? [{ kind: "traffic", isOn: false } as const] : []));
}

function playing(state: DashboardState, atMs: number): DashboardState {
  return { ...state, replay: played(state.replay, state.accounts, state.cursor, atMs) };
}

/** The keys of the figure on the first page. Returns null for all other keys. */
function figureKey(state: DashboardState, press: Press, atMs: number): DashboardState | null {
  const { replay, accounts } = state;
  const { input } = press;
  const steered = afterKey(replay, press, atMs);
  if (steered !== null) return { ...state, replay: steered };
  const follow = () => playing({ ...state, cursor: null, replay: { ...replay, account: null, isPaused: false } }, atMs);
  if (press.end) return follow();
  const shown = state.cursor ?? replay.account?.seq ?? Number.POSITIVE_INFINITY;
  const select = (seq: number) => playing({ ...state, cursor: seq }, atMs);
  const [earlier, later] = [accounts.findLast(({ seq }) => seq < shown), accounts.find(({ seq }) => seq > shown)];
  if (input === "[" || press.pageUp) return earlier === undefined ? state : select(earlier.seq);
  if (input === "]" || press.pageDown) return later === undefined ? follow() : select(later.seq);
  return null;
}

function withChart(state: DashboardState, atMs: number): Transition {
  const seq = wantedChart(state, atMs);
  if (seq === null) return next(state);
  return next({ ...state, isDrawing: true }, { kind: "chart", seq, newest: state.cursor === null, columns: state.size.columns });
}

function onKey(state: DashboardState, press: Press, atMs: number): Transition {
  const { mode } = state;
  const { input, ctrl } = press;
  if (ctrl && input === "c") return next(state, { kind: "quit" });
  if (mode.kind === "typing") return typingKey(state, mode, press);
  if (mode.kind === "behaviours") return behaviourKey(state, mode, press);
  if (ctrl || press.meta) return next(state);
  if (input === "q") return next(state, { kind: "quit" });
  if (mode.kind === "help") return next({ ...state, mode: { kind: "watch" } });
  const logKey = isDag(state.cluster.facts.protocol) ? dagKey : figureKey;
  const overviewKey = classicOf(state.cluster.facts) === null ? logKey : instanceKey;
  const moved = state.page === "overview" ? overviewKey(state, press, atMs) : null;
  if (moved !== null) return next(moved);
  const isCharacter = input !== "" && !press.tab && !press.return && !press.escape;
  return isCharacter ? characterKey(state, input, atMs) : withChart(navigated(state, press), atMs);
}

function navigated(state: DashboardState, press: Press): DashboardState {
  const { page, selected, cluster } = state;
  const step = press.upArrow || press.leftArrow || (press.tab && press.shift) ? -1 : 1;
  if (press.tab) return openPage(state, pages[(pages.indexOf(page) + step + pages.length) % pages.length] ?? "overview");
  if (press.return) return page === "chart" ? redrawn(state) : openPage(state, "replica");
  if (press.escape) return openPage(state, page === "overview" ? page : state.cameFrom);
  if (page === "slots" || page === "chart") {
    if (press.leftArrow || press.rightArrow) return withCursor(state, step);
    if (press.home) return { ...state, cursor: reachOf(state)?.first ?? null };
    if (press.end) return { ...state, cursor: null };
  }
  // On the chart page, `Scrolled` handles the up and down arrows.
  if (press.upArrow || press.downArrow) return page === "chart" ? state : select(state, selected + step);
  if (press.home) return select(state, 0);
  return press.end ? select(state, cluster.replicas.length - 1) : state;
}

/**
 * On the replica page and the chart, Escape goes back to the page from which the user came.
 * Elsewhere, it opens the overview.
 */
function openPage(state: DashboardState, page: Page): DashboardState {
  if (page === state.page || hasOnePage(state.cluster.facts)) return state;
  const isDetail = (each: Page) => each === "replica" || each === "chart";
  const cameFrom = isDetail(state.page) ? state.cameFrom : state.page;
  return { ...state, page, cameFrom: isDetail(page) ? cameFrom : "overview" };
}

/**
 * Gives the chart a wrong width, so that `wantedChart` asks for a new one.
 * The old chart stays on the screen until then.
 */
function redrawn(state: DashboardState): DashboardState {
  return { ...state, chart: state.chart && { ...state.chart, columns: 0 } };
}

/** A step past the newest slot makes the page follow new slots again. */
function withCursor(state: DashboardState, step: 1 | -1): DashboardState {
  const reach = reachOf(state);
  if (reach === null) return state;
  const present = (state.page === "chart" ? chartedSlot(state) : state.cursor) ?? reach.last;
  const cursor = Math.max(reach.first, present + step);
  return { ...state, cursor: cursor > reach.last ? null : cursor };
}

function select(state: DashboardState, wanted: number): DashboardState {
  return { ...state, selected: clamp(wanted, 0, state.cluster.replicas.length - 1) };
}

const pageKeys: Readonly<Record<string, Page>> = { o: "overview", g: "slots", i: "replica", n: "links", c: "chart" };

function characterKey(state: DashboardState, character: string, atMs: number): Transition {
  const { selected: replica, cluster } = state;
  const page = pageKeys[character];
  if (page !== undefined) return withChart(openPage(state, page), atMs);
  if (/^\d$/.test(character)) {
    const last = cluster.replicas.length - 1;
    if (Number(character) <= last) return next(select(state, Number(character)));
    const text = `replica ${character} does not exist; this cluster has replicas 0 to ${last}`;
    return reduce(state, { kind: "note", atMs, text, tone: "warn" });
  }
  const replicas = [replica];
  const isPaused = cluster.replicas[replica]?.process === "paused";
  const cause = (fault: Fault) => next(state, { kind: "fault", replica, fault });
  // Only capital letters change the cluster, because a small one is easily typed by mistake.
  if (character === "K") return cause({ kind: "kill", replicas });
  if (character === "R") return cause({ kind: "restart", replicas });
  if (character === "P") return cause({ kind: isPaused ? "resume" : "pause", replicas });
  if (character === "X") return cause(isCutOff(replica, cluster) ? { kind: "heal" } : { kind: "partition", groups: [replicas] });
  if (character === "T") return next({ ...state, hasTraffic: !state.hasTraffic }, { kind: "traffic", isOn: !state.hasTraffic });
  if (character === "L" && cluster.nodes !== undefined)
    return cause({ kind: "byzantine", replicas, behaviour: twinnedIn(cluster.nodes).includes(replica) ? null : "equivocate" });
  if (character === "L") return next(openBehaviours(state, replica));
  if (character === "k") return next(select(state, replica - 1));
  if (character === "j") return next(select(state, replica + 1));
  if ("s/".includes(character)) return next(startTyping(state));
  if ("?h".includes(character)) return next({ ...state, mode: { kind: "help" } });
  return next(state);
}

/** If only counters such as messages per second have changed, the screen is redrawn only this often. */
const COUNTERS_MS = 20_000;

/** Holds the dashboard's latest state, and the possibly older one that is on the screen. */
export interface DashboardStore {
  state: DashboardState;
  dispatch(action: DashboardAction): void;
  /** Shows the latest state. */
  flush(): void;
  /** Skips frames without news, because drawing is expensive. `pauseMs` is the least time between two frames. */
  flushNews(pauseMs?: number): void;
  shown(): DashboardState;
  subscribe(onFlush: () => void): () => void;
}

/** Returns the parts of the state whose changes need a new frame. */
function newsIn({ cluster, ...others }: DashboardState) {
  const { feed, replicas, executedTo, waitingSinceMs, changingSinceMs, nowMs } = cluster;
  const verdict = verdictOf(cluster);
  const waits = verdict.kind === "waits" || waitingSinceMs !== null || changingSinceMs !== null;
  const second = waits || others.page === "replica" ? Math.floor(nowMs / 1000) : 0;
  const transfers = replicas.map(({ status }) => status?.machine.transfer);
  const states = replicas.map(stateSpan);
  // The other pages don't show the replay.
  const replay = others.page === "overview" ? others.replay : null;
  const blocks = replicas.map(({ status }) => status?.machine.dag?.blocks.at(-1)?.block);
  return {
    ...others,
    nodes: cluster.nodes,
    replay,
    blocks,
    turns: liarsTurns(cluster),
    feed,
    executedTo,
    verdict,
    second,
    transfers,
    states,
    rate: throughput(replicas),
  };
}

export function dashboardStore(initial: DashboardState, run: (command: Command) => void): DashboardStore {
  let shown = initial;
  let redraw = () => {};
  const store = {
    state: initial,
    dispatch(action: DashboardAction): void {
      const { state, commands } = reduce(store.state, action);
      store.state = state;
      // Run only one command on a replica at a time.
      for (const command of commands) if (!("replica" in command && command.replica in state.busy)) run(command);
    },
    flush(): void {
      shown = store.state;
      redraw();
    },
    flushNews(pauseMs = 0): void {
      const ageMs = store.state.cluster.nowMs - shown.cluster.nowMs;
      const isNews = () => ageMs >= COUNTERS_MS || !isEqual(newsIn(store.state), newsIn(shown));
      if (ageMs >= pauseMs && isNews()) store.flush();
    },
    shown: () => shown,
    subscribe(onFlush: () => void) {
      redraw = onFlush;
      return () => {};
    },
  };
  return store;
}
