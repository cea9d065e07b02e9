import { truthy } from "@bft/core";
import type { BehaviourInfo } from "@bft/lies";
import type { Chart } from "@bft/observe/chart";
import type { Order } from "@bft/sim/interactive";
import { PageState } from "./page-state.ts";
import { Playback } from "./playback.ts";
import { orderText } from "./run/orders.ts";
import { runOf } from "./run/recording.ts";
import { type Facts, type Groups, type ReplicaState, Run } from "./run/run.ts";

export interface LiveState {
  readonly facts: Facts;
  /** Null if there is no newer chart. */
  readonly chart: Chart | null;
  readonly executed: number;
  readonly replicas: readonly (Omit<ReplicaState, "at" | "slot"> & { readonly id: number })[];
  readonly groups: Groups | null;
  readonly lies: readonly BehaviourInfo[];
  /** Set once the cluster has forked. It stands in front of every notice. */
  readonly warning: string | null;
}

const POLL_MS = 500;

export class Live extends PageState {
  playback: Playback | null = null;
  readonly isFree = true;
  readonly wanted = undefined;
  state: LiveState | null = null;
  readonly #token = new URLSearchParams(location.search).get("token") ?? "";
  draft = "set x 1";
  override notice = "Connecting …";
  /** True while the notice only says that there is no connection. */
  #isOffline = true;
  #news = "";

  get lies(): readonly BehaviourInfo[] {
    return this.state?.lies ?? [];
  }

  get isCut(): boolean {
    return this.state !== null && this.state.groups !== null;
  }

  async follow(): Promise<void> {
    try {
      const state = await this.#ask(`state?executed=${this.state?.executed ?? -1}`, null);
      if (state !== null) this.#take(JSON.parse(state) as LiveState);
    } finally {
      setTimeout(() => void this.follow(), POLL_MS);
    }
  }

  async order(order: Order): Promise<void> {
    const text = order.kind === "submit" ? `submit ${order.operations.join("; ")}` : orderText(order);
    this.set({ chosen: null, isCutting: false });
    this.#notify("");
    const answer = await this.#ask("orders", text);
    if (answer !== null) this.#notify(answer);
  }

  async #ask(path: string, body: string | null): Promise<string | null> {
    const headers = { authorization: `Bearer ${this.#token}` };
    try {
      const response = await fetch(path, body === null ? { headers } : { method: "POST", headers, body });
      const text = await response.text();
      if (response.ok) return text;
      this.#notify(text);
    } catch {
      this.#notify("The cluster cannot be reached. Is bft play --live still running?", true);
    }
    return null;
  }

  #take(next: LiveState): void {
    const { state, playback: earlier } = this;
    const shown = ({ executed, replicas, groups, warning }: LiveState) => JSON.stringify([executed, replicas, groups, warning]);
    if (state !== null && shown(state) === shown(next)) return;
    const { facts, executed, replicas, groups } = next;
    // If the number of replicas has changed, the previous chart shows the wrong members.
    const old = state?.facts.replicas === facts.replicas ? state.chart : null;
    const latest = next.chart ?? old;
    this.state = { ...next, chart: latest };
    const run = latest === null ? new Run(facts, true) : runOf({ facts, chart: latest });
    // Show the cluster as it is now, after the last message.
    const now = (run.messages.at(-1)?.arrives ?? 0) + 1;
    for (const { id, ...replica } of replicas) run.states[id]?.push({ ...replica, at: now, slot: run.stateAt(id, now).slot });
    if (groups !== null) run.partitions.push({ at: now, groups });
    const playback = new Playback([run]);
    const first = run.messages.find(({ seq }) => seq !== null && seq > (state?.executed ?? executed));
    playback.t = first === undefined ? playback.end : first.sent;
    playback.speed = earlier?.speed ?? 1;
    this.playback = playback;
    this.#notify(this.#isOffline ? "" : this.#news);
  }

  #notify(news: string, isOffline = false): void {
    this.#isOffline = isOffline;
    this.#news = news;
    this.set({ notice: truthy([this.state?.warning, news]).join(" · ") });
  }
}
