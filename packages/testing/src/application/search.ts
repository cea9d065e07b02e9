import { Random } from "@bft/basics/random";
import { stakeOfOne } from "@bft/core";
import { readGenesis } from "@bft/nodes/simulation";
import { stopwatch } from "../runner/clock.ts";
import { ChainDraw, type ChainView } from "./draw.ts";
import { ChainLoad } from "./load.ts";
import { ChainInventions, type InventedLoad } from "./messages/invented.ts";
import { CHAIN_RATES } from "./rates.ts";
import { type ChainOutcome, type ChainPlayer, type ChainRig, mightBeSlow, replayOneByOne, runChain, whyUnknown } from "./run.ts";
import type { ScriptStep } from "./step.ts";
import { type OperationStock, sizeInBlock } from "./stock.ts";
import type { ChainTally } from "./tally.ts";

/** A chain ends before its steps are too large for a finding's file. */
const STEP_BYTES_MAX = 16 << 20;
const SIZES_SAMPLED = 256;

type Activity = keyof typeof CHAIN_RATES.timeShares;

/** Keeps the slow parts of a search within their shares of its time. With a budget of work, they have no limit. */
export class TimeShares {
  readonly isTimed: boolean;
  readonly #elapsedMs = stopwatch("clock");
  readonly #usedMs = new Map<Activity, number>();

  constructor(isTimed: boolean) {
    this.isTimed = isTimed;
  }

  allows(activity: Activity): boolean {
    const allMs = this.#elapsedMs() - (activity === "examining" ? 0 : (this.#usedMs.get("examining") ?? 0));
    return !this.isTimed || (this.#usedMs.get(activity) ?? 0) <= CHAIN_RATES.timeShares[activity] * allMs;
  }

  async spend<Result>(activity: Activity, work: () => Promise<Result>): Promise<Result> {
    const tookMs = stopwatch("clock");
    try {
      return await work();
    } finally {
      this.#usedMs.set(activity, (this.#usedMs.get(activity) ?? 0) + tookMs());
    }
  }
}

/** What the chains of one worker share. */
export type ChainSearch = Readonly<{
  rig: ChainRig;
  tally: ChainTally;
  shares: TimeShares;
  stock: OperationStock;
  /** Only for a Cosmos chain without `--load`. */
  invented?: InventedLoad | undefined;
  isOver(): boolean;
}>;

/** Draws one chain from a seed, and plays it under load until it ends, breaks, or the search is over. */
export async function searchChain(search: ChainSearch, seed: number): Promise<ChainOutcome> {
  const { rig, tally } = search;
  const { origin, layout } = rig.testbed;
  const random = new Random(seed, "chain");
  const { params } = readGenesis(origin.genesis, rig.options.line);
  const earlier = search.stock.forNewChain(new Random(seed, "stock"));
  if (rig.options.setup.system.genesis !== undefined || params.blockBytes !== params.line.blockBytes)
    tally.whyNot.set("small-limits", "your genesis sets the limits");
  const inventions = search.invented && new ChainInventions(search.invented, seed);
  const mayBeAlone = inventions !== undefined && tally.counts.chains >= CHAIN_RATES.openingHeights.length && !tally.hasExtensions;
  const isAlone = mayBeAlone && random.chance(CHAIN_RATES.cosmos.alone);
  const draw = new ChainDraw(random, new Random(seed, "details"), {
    faults: rig.options.faults.filter((fault) => !isAlone || fault === "long-gaps"),
    invented: inventions && (isAlone ? "alone" : "whole"),
    stakes: layout.replicas.map(({ id }) => stakeOfOne(rig.options.setup.size, id)),
    lies: tally.lies,
    isOpening: tally.counts.chains === 0,
    hasTriedLimits: tally.hasTriedLimits,
    needsDowntime: !tally.hasDrawnDowntime && tally.counts.chains >= CHAIN_RATES.downtime.chainsBefore,
    nowMs: Date.now(),
    largest: tally.whyNot.has("small-limits") || tally.counts.succeeded === 0 ? null : tally.largest,
    sizes: earlier.slice(0, SIZES_SAMPLED).map(sizeInBlock),
    line: rig.options.line,
  });
  tally.counts.chains += 1;
  tally.hasDrawnDowntime ||= draw.hasDowntime;
  const start = { origin, conditions: draw.conditions };
  const played = await runChain(rig, { ...start, isAlone }, async (player) => {
    if (player.chain.ledger.hasSmallBlocks) tally.noteSmallLimits();
    else if (draw.conditions.smallBlocks) tally.whyNot.set("small-limits", "InitChain sets the limits");
    const load = new ChainLoad(rig.testbed, rig.options.setup.load.command, seed);
    try {
      await playDrawn(search, { draw, random, load, player, earlier, inventions });
    } finally {
      load.end();
      tally.noteLoad(load);
      tally.counts.invariants += player.checks;
      tally.doubts.push(...player.doubts);
      // The application itself may call what the RPC lacks, and do without it.
      if (rig.options.setup.load.command !== null || load.lastFailure !== null) tally.whyUnknown ??= whyUnknown(rig.testbed);
      tally.lastRefusal = player.chain.lastRefusal ?? load.lastFailure ?? tally.lastRefusal;
    }
  });
  const isDoubtful = played.kind === "broken" && mightBeSlow(played);
  const ended = isDoubtful ? await replayOneByOne(rig, { ...played.script, isAlone }) : played;
  tally.hangsOnlyInGroups ||= isDoubtful && ended.kind !== "broken";
  const outcome = (await inventions?.confirm(rig, ended, start, isAlone)) ?? ended;
  if (outcome.kind === "cut" && draw.conditions.smallBlocks && !tally.hasTriedLimits && !tally.whyNot.has("small-limits"))
    tally.whyNot.set("small-limits", outcome.why);
  return outcome;
}

/** `earlier` has the transactions of earlier chains that this one has not yet got. */
type DrawnChain = Readonly<{
  draw: ChainDraw;
  random: Random;
  load: ChainLoad;
  player: ChainPlayer;
  earlier: string[];
  inventions: ChainInventions | undefined;
}>;

async function playDrawn({ rig, tally, shares, stock, isOver }: ChainSearch, drawnChain: DrawnChain): Promise<void> {
  const { draw, random, load, player, earlier, inventions } = drawnChain;
  const { testbed, options, signal } = rig;
  const { chain } = player;
  // Such a chain is there to fill its blocks, and is short if the load has used up its share.
  const isSmall = chain.ledger.hasSmallBlocks;
  const latest: Record<"latestTx" | "latestQuery", string | undefined> = { latestTx: undefined, latestQuery: undefined };
  const tookMicros: ChainView["tookMicros"] = (node, method) => (shares.isTimed ? testbed.tookMicros(node, method) : undefined);
  const waiting = isSmall ? earlier.splice(0, SIZES_SAMPLED) : [];
  let [bytes, injected] = [0, 0];
  for (let count = 1, isLast = false; !isLast; count++) {
    while (!isOver() && (await inventions?.hasPlainExample(player))) {
      const step = { signed: (await inventions?.take(player, [])) ?? [] };
      const result = await player.play(step, player.takeAsked());
      tally.noteHeight({ txs: [...player.txs] }, result, chain);
    }
    // The Cosmos SDK answers no query before its first block.
    const { clients, each } = draw.drawClients(count > 1 && (isSmall || shares.allows("load")) ? options.setup.load.clients : 0);
    const signed = (await inventions?.take(player, clients)) ?? [];
    const fresh = inventions ? [] : await shares.spend("load", () => load.take(clients, each, signal));
    stock.add(fresh);
    for (const operation of [...fresh, ...earlier.splice(0, draw.drawFromStock())]) waiting.push(operation);
    const txs = chain.ledger.hasSmallBlocks ? draw.takeTransactions(waiting, chain.freeBytes, injected) : waiting.splice(0);
    const asked = player.takeAsked();
    latest.latestTx = txs.at(-1) ?? player.txs.at(-1) ?? latest.latestTx;
    latest.latestQuery = asked.queries?.at(-1)?.query ?? latest.latestQuery;
    const mayRestart = shares.isTimed ? shares.allows("restarts") : random.chance(CHAIN_RATES.work.restartChance);
    const { mayLie, hasExtensions, clockMs } = chain;
    const drawn = draw.drawStep({ mayLie, hasExtensions, lagMs: Date.now() - clockMs, mayRestart, tookMicros, ...latest });
    const step: ScriptStep = { ...(txs.length > 0 && { txs: [...txs] }), signed, ...drawn };

    const attempts = chain.attempts.length;
    const play = () => player.play(step, asked).finally(() => tally.noteFaults(chain.faults, chain.attempts.slice(attempts)));
    const result = await (step.kill || step.wipe ? shares.spend("restarts", play) : play());
    tally.noteHeight({ ...step, txs: [...player.txs] }, result, chain);
    injected = result.injectedBytes;
    if (step.proposal && !chain.attempts.slice(attempts).some(({ wish }) => wish === step.proposal)) draw.postpone(step.proposal);

    bytes += JSON.stringify(player.steps.at(-1)).length;
    const isCostly = isSmall && count >= CHAIN_RATES.openingHeights[1] && !shares.allows("load");
    isLast = count >= draw.heights || isCostly || bytes > STEP_BYTES_MAX || isOver();
    const isDue = shares.isTimed ? shares.allows("invariant") : count % CHAIN_RATES.work.invariantEvery === 0;
    if (options.setup.invariant === undefined || !(isLast || isDue || !chain.hasQuorum)) continue;
    const node = count % chain.nodes.length;
    await shares.spend("invariant", () => player.check(node));
  }
}
