import { setTimeout } from "node:timers/promises";
import { CliError } from "@bft/basics/cli-error";
import { ClusterError } from "@bft/basics/errors";
import type { Fault, KillPoint } from "@bft/basics/faults";
import { effectsOf, FaultWatch } from "@bft/basics/pass/fault-watch";
import { Random } from "@bft/basics/random";
import type { ToldLie } from "@bft/nodes";
import { seriesOf } from "../folder/spared-text.ts";
import { liesOfBehaviour } from "../model/model.ts";
import type { FaultOf, RunningCluster } from "../running/interface.ts";
import { pickPoint } from "./draw.ts";
import type { Ruling } from "./judge.ts";
import { LieDeck, whyNoFault } from "./lie-deck.ts";
import type { Load } from "./load.ts";
import { awaitBlocks } from "./outage.ts";
import { type FaultName, RATES } from "./rates.ts";
import {
  type AimedKill,
  type AnyLie,
  after,
  type Condition,
  type Episode,
  fitted,
  isCondition,
  type Move,
  NOTHING,
  namesOf,
  type Plan,
  repairsOf,
  type Step,
  tellsLie,
} from "./steps.ts";
import { type Circumstances, watch } from "./watch.ts";
import { untilJoined, untilStored, waitUntil } from "./working.ts";

export const WARM_UP_MS = 20_000;
/** A younger cluster seldom has a snapshot, so a state sync could not be shrunk to the first episode. */
const FIRST_SNAPSHOT_MS = 12_000;
/** No episode begins after so many steps, so that the run fits into a scenario. */
const STEPS_MAX = 4_800;
/** A scenario waits so many times as long for an answer, because its election can take longer. */
const ANSWER_MARGIN = 2;

type Limits = Pick<Circumstances, "startMs" | "withinMs" | "invariant">;

/** Carries out steps on one cluster, and writes down what has really happened. */
export class Player {
  readonly steps: Step[] = [];
  /** As far as it was played, and with the moments that its kills were aimed at. */
  readonly plan = { loadSeed: 0, episodes: [] as Episode[] };
  /** The latest reason for which the cluster has refused each fault. */
  readonly refusals = new Map<FaultName, string>();
  /** The episodes that were judged, and those of them in which replicas stayed down. */
  readonly judged = { episodes: 0, withDown: 0 };
  /** The kills that have waited for a height, a line or a write. After a miss, the kill has come anyway. */
  readonly moments = { hit: 0, missed: 0 };
  /** That of the latest check. No step follows one that doesn't hold. */
  ruling: Ruling = { kind: "holds" };
  inEffect = NOTHING;
  /** By all power failures. */
  discardedBytes = 0;
  /** The files that a power failure has left alone. A star stands for a number. */
  readonly spared = new Set<string>();
  /** One for each step that has told a lie to the application. */
  readonly lies: ToldLie[] = [];
  /** How each liar had failed before it was wiped. No verdict covers these failures. */
  readonly liarFailures: string[] = [];
  /** The false proposals that an honest CometBFT has refused before its application saw them. */
  invalidBlocks = 0;
  /** Each fault of links has its names. */
  readonly #links = new FaultWatch<readonly FaultName[]>();
  #deck = new LieDeck();
  /** Whether the latest lie has left a cluster in which further faults would only hide the cause. */
  #hasLieHalted = false;
  readonly #caused: FaultName[] = [];
  /** Those of our own replicas that are set to lie, but are not known to have lied since. */
  readonly #untold = new Set<number>();
  /** The names of each power failure before which no request has got through. */
  readonly #idlePowerFailures: (readonly FaultName[])[] = [];
  /** The lies after which the cluster stopped working, but which no honest replica is known to have got. */
  readonly #unansweredLies: FaultName[] = [];
  readonly #cluster: RunningCluster;
  readonly #load: Load;
  readonly #limits: Limits;
  readonly #signal: AbortSignal;
  readonly #beganMs = performance.now();
  #checkedAtMs = performance.now();
  /** The time since then in which the cluster was seen to work. */
  #workedMs = 0;
  /** The files that a block has needed during the present move. */
  #writes: readonly KillPoint[] = [];
  /** Whether the latest wait for an answer was in vain. */
  #lacksAnswer = false;

  /** If `signal` is aborted, the methods throw. */
  constructor(cluster: RunningCluster, load: Load, limits: Limits, signal: AbortSignal) {
    this.#cluster = cluster;
    this.#load = load;
    this.#limits = limits;
    this.#signal = signal;
  }

  /**
   * A pass says little about a power failure without new writes, so it counts as a kill. But it can still damage the
   * files that a node rewrites at its start, so it counts in full in a run with a violation.
   * Likewise, only a violation shows that an unanswered lie has done more than end its own liar.
   */
  get caused(): readonly FaultName[] {
    const isViolated = this.ruling.kind === "violated";
    const powerFailures = this.#idlePowerFailures.flatMap((names) => (isViolated ? names : ["kill" as const]));
    const ofLinks = this.#links.watched.flatMap((each) => (isViolated || effectsOf(each) > 0 ? each.label : []));
    return [...this.#caused, ...ofLinks, ...powerFailures, ...(isViolated ? this.#unansweredLies : [])];
  }

  /** The names of the faults of links that have affected no message. */
  get idleLinkFaults(): readonly FaultName[] {
    return this.#links.watched.flatMap((each) => (effectsOf(each) > 0 ? [] : each.label));
  }

  /** Says which nodes have talked beside the relays while a link was faulty. */
  get bypass(): string | null {
    return this.#links.bypass;
  }

  /** Once `isOver`, it causes no further fault, but still repairs and checks. It tries to cause at least one. */
  async playPlan({ loadSeed, episodes }: Plan, isOver = () => false, deck = this.#deck): Promise<void> {
    this.#deck = deck;
    this.plan.loadSeed = loadSeed;
    await this.play([{ kind: "load", seed: loadSeed }]);
    // Faults would only hide why the load fails.
    if (this.#load.served === 0 || episodes.length === 0) await this.play([{ kind: "check" }]);
    for (const episode of episodes) {
      if (this.ruling.kind !== "holds" || this.steps.length > STEPS_MAX) return;
      await this.#playEpisode(episode, loadSeed, isOver);
      if (isOver()) return;
    }
  }

  async #playEpisode({ moves, stayDown }: Episode, loadSeed: number, isOver: () => boolean): Promise<void> {
    const played: Move[] = [];
    this.#hasLieHalted = false;
    for (const [index, move] of moves.entries()) {
      // The liar counts against f, and a node that catches up from it doesn't verify its false vote.
      if (tellsLie(moves[index - 1] ?? []) && !tellsLie(move))
        await this.play([{ kind: "byzantine", replicas: this.inEffect.lying, behaviour: null }]);
      const steps = await this.#playMove(move);
      // A lie that has had no chance stays too, because its liar goes on trying.
      if (steps.length > 0) played.push(steps);
      if (this.#hasLieHalted || (isOver() && this.caused.length + this.idleLinkFaults.length > 0)) break;
    }
    this.plan.episodes.push({ moves: played, stayDown });
    await this.play(repairsOf(this.inEffect, stayDown, loadSeed));
    if (this.ruling.kind === "unknown") return;
    this.judged.episodes += 1;
    if (stayDown.length > 0) this.judged.withDown += 1;
  }

  /** The rest of a move makes no sense if the cluster refuses a restart, such as a wipe before the first snapshot. */
  async #playMove(move: Move): Promise<readonly Step[]> {
    const first = this.steps.length;
    this.#writes = [];
    for (const step of move) {
      const earlyMs = Math.ceil(FIRST_SNAPSHOT_MS - (performance.now() - this.#beganMs));
      if (step.kind === "restart" && step.stateSync && earlyMs > 0) await this.play([{ kind: "wait", ms: earlyMs }]);
      const before = this.steps.length;
      await this.play([step]);
      if (step.kind === "restart" && this.steps.length === before) break;
    }
    return this.steps.slice(first);
  }

  async play(wanted: Move): Promise<void> {
    for (const each of wanted) {
      if (isCondition(each)) {
        await this.#until(each);
        continue;
      }
      for (const step of fitted(await this.#chosen(each), this.inEffect)) {
        this.#signal.throwIfAborted();
        const lies = this.lies.length;
        if (this.ruling.kind !== "holds" || !(await this.#carryOut(step))) continue;
        // If the drawn variant of a lie had no chance, the scenario gets the one that was told.
        const told = this.lies[lies];
        this.steps.push(told && step.kind === "byzantine" ? { ...step, seed: told.seed } : step);
        this.inEffect = after(this.inEffect, step);
      }
    }
  }

  async #chosen(step: Step | AimedKill | AnyLie): Promise<Step> {
    if (step.kind === "aim") return this.#aimed(step);
    if (step.kind !== "any-lie") return step;
    const { lie, seed } = this.#deck.draw(new Random(step.choice));
    return { kind: "byzantine", replicas: [step.replica], behaviour: lie, seed };
  }

  async #until(condition: Condition): Promise<void> {
    if (condition.kind === "blocks") return this.#outage(condition.count);
    if (condition.kind === "joined") return this.#untilJoined(condition.replica);
    const isServed = this.#load.servedFromNow();
    await this.#waitFor(() => waitUntil(isServed, RATES.answerMs, this.#signal).then(() => false), ANSWER_MARGIN);
    this.#lacksAnswer = !this.inEffect.hasLoad || !isServed();
  }

  async #outage(blocks: number): Promise<void> {
    const [least] = RATES.outageBlocks;
    const isLong = await this.#waitFor(async () => (await awaitBlocks(this.#cluster, blocks, this.#signal)) >= least);
    if (isLong) this.#caused.push("outage");
    else this.refusals.set("outage", `the other replicas made fewer than ${least} blocks meanwhile`);
  }

  /** A node can take part although no block comes. */
  async #untilJoined(replica: number): Promise<void> {
    await this.#waitFor(() => untilJoined(this.#cluster, replica, this.#signal).then(() => false));
  }

  /** If no such moment is known, the kill comes at a random one. */
  async #aimed({ replica, at, choice, skip, withinMs, only }: AimedKill): Promise<Step> {
    const kill = { kind: "kill", replicas: [replica], ...(only && { only }) } as const;
    if (at === "log" && only !== undefined) await this.#untilJoined(replica);
    const known = await (at === "write" ? this.#writesOf(replica) : this.#cluster.killPoints(replica));
    const points = known.flatMap((point) => (point.kind === at ? [{ ...point, skip }] : []));
    const point = pickPoint(points, choice);
    if (point !== undefined) return { ...kill, at: point, withinMs, anyway: true };
    this.refusals.set(`kill-at-${at}`, `bft knew no ${at === "log" ? "line" : "file"} to wait for`);
    if (at === "log") await this.play([{ kind: "wait", ms: Math.ceil(choice * withinMs) }]);
    return kill;
  }

  /** It takes two blocks to learn which files each block needs. Later, one block shows that the replica works. */
  async #writesOf(replica: number): Promise<readonly KillPoint[]> {
    const isKnown = this.#writes.length > 0;
    const hasStored = await this.#waitFor(() => untilStored(this.#cluster, replica, isKnown ? 1 : 2, this.#signal));
    if (isKnown) return this.#writes;
    const writes = (await this.#cluster.killPoints(replica)).filter(({ kind }) => kind === "write");
    if (hasStored) this.#writes = writes;
    return writes;
  }

  /**
   * Waits for a condition, and writes down the time that this has taken. `wait` returns whether blocks have come.
   * If they have, and every replica could hear of them, no timeout has grown meanwhile.
   */
  async #waitFor(wait: () => Promise<boolean>, margin = 1): Promise<boolean> {
    const beganMs = performance.now();
    const hasWorked = await wait();
    const ms = Math.max(1, Math.round(performance.now() - beganMs));
    this.steps.push({ kind: "wait", ms: margin * ms });
    if (hasWorked && !this.inEffect.hasLinkFaults && this.inEffect.paused.length === 0) this.#workedMs += ms;
    return hasWorked;
  }

  /** False if the step has had no effect. */
  async #carryOut(step: Step): Promise<boolean> {
    const signal = this.#signal;
    switch (step.kind) {
      case "wait":
        return setTimeout(step.ms, true, { signal });
      case "load":
        this.#load.set(step.seed);
        await this.#load.warmUp(this.#limits.withinMs ?? WARM_UP_MS, signal);
        return true;
      case "check":
        await this.#wipeHurtLiars();
        await this.#check();
        // A liar can also fail during the check, which then has no verdict.
        if (this.ruling.kind === "unknown" && (await this.#wipeHurtLiars())) await this.#check();
        return true;
      default:
        return this.#cause(step);
    }
  }

  async #check(): Promise<void> {
    const absent = [...this.inEffect.down, ...this.inEffect.paused];
    const faultMs = performance.now() - this.#checkedAtMs - this.#workedMs;
    this.ruling = await watch(this.#cluster, this.#load, { ...this.#limits, absent, faultMs }, this.#signal);
    this.#checkedAtMs = performance.now();
    this.#workedMs = 0;
  }

  /**
   * A liar that has failed might be the victim of its own lie, or the only replica with the right state. A wipe tells
   * which: it replays the chain as an honest replica. Returns whether any liar was wiped.
   */
  async #wipeHurtLiars(): Promise<boolean> {
    if (!this.#cluster.facts.hasNodes) return false;
    const hurt = (await this.#cluster.look()).nodes?.appLies?.hurt ?? [];
    const replicas = hurt.map(({ replica }) => replica);
    const wipe = { kind: "restart", replicas, wipe: true } as const;
    if (replicas.length === 0 || !(await this.#cause(wipe))) return false;
    this.liarFailures.push(...hurt.map(({ why }) => why));
    this.steps.push(wipe);
    this.inEffect = after(this.inEffect, wipe);
    return true;
  }

  async #tellLie(fault: FaultOf<"byzantine">): Promise<void> {
    await this.#wipeHurtLiars();
    const outcome = await this.#cluster.cause<"byzantine">(fault);
    for (const each of outcome !== null && "lies" in outcome ? outcome.lies : []) {
      this.#deck.note(each);
      if (each.told !== null) this.lies.push(each.told);
      this.invalidBlocks += each.invalidBlocks ?? 0;
      const whyNot = whyNoFault(each);
      if (whyNot !== null && each.told !== null && each.obstacle !== null) this.#unansweredLies.push("app-lie");
      if (whyNot === null) {
        this.#caused.push("app-lie");
        this.refusals.delete("app-lie");
      } else if (!this.#caused.includes("app-lie")) this.refusals.set("app-lie", whyNot);
      this.#hasLieHalted = each.obstacle !== null;
    }
  }

  /** A lie counts once it has changed what its replica does. Only the replica knows, so ask before the lie ends. */
  async #countToldLies(fault: Fault): Promise<void> {
    if (!("replicas" in fault) || !fault.replicas.some((id) => this.#untold.has(id))) return;
    for (const { id, status } of (await this.#cluster.look()).replicas)
      if (status !== null && liesOfBehaviour(status) > 0 && this.#untold.delete(id)) {
        this.#caused.push("lie");
        this.refusals.delete("lie");
      }
  }

  async #setLie(fault: FaultOf<"byzantine">): Promise<void> {
    await this.#cluster.cause(fault);
    for (const id of fault.replicas) this.#untold.add(id);
    if (!this.#caused.includes("lie")) this.refusals.set("lie", "no liar had a chance to tell its lie");
  }

  /** A twin counts once an honest replica has seen both signatures. */
  async #signTwice(fault: FaultOf<"byzantine">): Promise<void> {
    const outcome = await this.#cluster.cause<"byzantine">(fault);
    if (outcome === null || "lies" in outcome) return;
    if (outcome.evidence.length > 0 || outcome.fork !== null) this.#caused.push("lie");
    else this.refusals.set("lie", `a validator got a twin, but no block has evidence of it: ${outcome.whyNot}`);
  }

  async #cause(fault: Fault): Promise<boolean> {
    const names = namesOf(fault, this.inEffect, this.#cluster.quorums.replicas);
    try {
      await this.#countToldLies(fault);
      const isOfLinks = fault.kind === "partition" || fault.kind === "link";
      if (fault.kind !== "byzantine" && this.#links.needsReading(fault)) this.#links.read(await this.#cluster.effects());
      if (fault.kind === "kill" && fault.powerFailure) {
        for (const { discarded } of await this.#cluster.cause<"kill">(fault)) {
          this.discardedBytes += discarded?.bytes ?? 0;
          for (const file of discarded?.spared ?? []) this.spared.add(seriesOf(file));
        }
        if (this.#lacksAnswer) {
          this.refusals.set("power-failure", "no request got through while the writes were tracked");
          this.#idlePowerFailures.push(names);
        } else this.#caused.push(...names);
      } else if (fault.kind === "kill" && fault.at !== undefined) {
        const hasHit = (await this.#cluster.cause<"kill">(fault)).some(({ moment }) => moment !== null);
        this.moments[hasHit ? "hit" : "missed"] += 1;
        this.#caused.push(...(hasHit || fault.only !== undefined ? names : ["kill" as const]));
      } else if (fault.kind === "byzantine" && names.includes("app-lie")) {
        await this.#tellLie(fault);
      } else if (fault.kind === "byzantine" && names.includes("lie")) {
        await (this.#cluster.facts.hasNodes ? this.#signTwice(fault) : this.#setLie(fault));
      } else {
        await this.#cluster.cause(fault);
        if (!isOfLinks) this.#caused.push(...names);
      }
      if (fault.kind !== "byzantine") this.#links.note(fault, names, this.#cluster.quorums.replicas);
      return true;
    } catch (error) {
      if (!(error instanceof ClusterError || error instanceof CliError)) throw error;
      // A restart has happened even if the replica doesn't survive it.
      if (fault.kind === "restart" && error.code === "start-failed") this.#caused.push(...names);
      else for (const name of names) this.refusals.set(name, error.message);
      if (fault.kind === "restart" && fault.tracksWrites) this.refusals.set("power-failure", error.message);
      // A replica has ended by itself, or cannot start. The next check says why.
      return error.code === "start-failed" || (error.code === "not-running" && fault.kind === "kill");
    }
  }
}
