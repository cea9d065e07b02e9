import { setTimeout } from "node:timers/promises";
import { atAsyncEnd, atEnd } from "@bft/basics/at-end";
import { reasonOf } from "@bft/basics/cli-error";
import { printable, shorten } from "@bft/basics/format";
import { manualPage } from "@bft/basics/manual";
import { judgeInvariant } from "@bft/cluster/check/nodes/invariant";
import { crashInLog, type LocatedCrash } from "@bft/cluster/loop/cause";
import { runInvariant } from "@bft/cluster/running/nodes/invariant";
import { listed, range, truthy } from "@bft/core";
import { oneLine } from "@bft/nodes";
import {
  AGAIN_MS_MAX,
  type AppLie,
  Breach,
  type ChainConditions,
  ChainEnd,
  type ChainOrigin,
  type HeightResult,
  RPC_METHODS,
  type SimulatedChain,
  type Testbed,
} from "@bft/nodes/simulation";
import { isAboutToStop } from "../base/signals.ts";
import { readLog, readLogFrom } from "../live/logs.ts";
import { placesOf } from "./load.ts";
import { ChainWallet, type CosmosProgram } from "./messages/wallet.ts";
import type { ApplicationOptions } from "./options.ts";
import type { ScriptStep } from "./step.ts";

const LAST_WORDS_MAX = 300;
/** The calls in a stack trace that compute, encode or store for a module of a Cosmos chain. */
const SDK_HELPERS =
  /^ {2}(math\/|cosmossdk\.io\/(math|store|collections|errors)\b|github\.com\/cosmos\/cosmos-sdk\/(types\.|types\/(address|bech32|kv)|codec|store))/;

/** All that decides which calls an application gets. */
export type ChainScript = Readonly<{ origin: ChainOrigin; conditions: ChainConditions; steps: readonly ScriptStep[] }>;

/** See `Testbed` for `isAlone`. A finding never has it, because four processes must confirm that. */
type ChainStart = Omit<ChainScript, "steps"> & Readonly<{ isAlone?: boolean }>;

/** What all chains of one worker run on. */
export interface ChainRig {
  readonly testbed: Testbed;
  readonly options: ApplicationOptions;
  readonly lies: readonly AppLie[];
  /** Only for `--node cosmos`. */
  readonly cosmos?: CosmosProgram | undefined;
  readonly signal: AbortSignal;
}

/** A chain that has ended with a failed check. `script` ends with the step at which it has. */
export interface BrokenChain {
  readonly breach: Breach;
  readonly script: ChainScript;
  readonly chain: SimulatedChain;
  /** The faults that have really happened. */
  readonly caused: ReadonlySet<string>;
  readonly crash: LocatedCrash | null;
  /** The last line that the application has printed, if it has crashed without a trace. */
  readonly lastWords: string | null;
  readonly logs: readonly string[];
  readonly cosmos?: CosmosProgram | undefined;
}

/** A chain that has passed all checks. */
export type HeldChain = Readonly<{ kind: "holds"; chain: SimulatedChain; script: ChainScript; caused: ReadonlySet<string> }>;

/** How the life of one chain has ended. A chain is `cut` if it could not go on, for no fault of the application. */
export type ChainOutcome = HeldChain | Readonly<{ kind: "cut"; why: string }> | (BrokenChain & Readonly<{ kind: "broken" }>);

/** Plays the steps of one chain, and remembers them. */
export class ChainPlayer {
  readonly chain: SimulatedChain;
  readonly steps: ScriptStep[] = [];
  readonly wallet: ChainWallet | undefined;
  /** The transactions that the latest step has sent, with the signed ones. */
  txs: readonly string[] = [];
  /** The faults that these steps have really caused. */
  readonly caused = new Set<string>();
  /** Why a check of the invariant has had no verdict. */
  readonly doubts: string[] = [];
  /** How often the invariant was run. */
  checks = 0;
  readonly #rig: ChainRig;

  constructor(rig: ChainRig, chain: SimulatedChain) {
    this.#rig = rig;
    this.chain = chain;
    this.wallet = rig.cosmos && new ChainWallet(rig.cosmos, rig.testbed, chain);
  }

  /** What the load has asked since the latest step. A replay asks that at the beginning of the next one. */
  takeAsked(): ScriptStep {
    const [queries, signed] = [this.#rig.testbed.queries.splice(0), this.wallet?.simulated.splice(0) ?? []];
    return { ...(queries.length > 0 && { queries }), ...(signed.length > 0 && { signed }) };
  }

  async play({ signed: wished = [], ...step }: ScriptStep, asked: ScriptStep = {}): Promise<HeightResult> {
    const { wallet } = this;
    const sendings = wallet?.isReady ? wished.map((sending) => wallet.adopt(sending)) : [];
    const signed = [...(asked.signed ?? []), ...sendings];
    this.steps.push({ ...asked, ...step, ...(signed.length > 0 && { signed }) });
    const txs = [...(step.txs ?? [])];
    for (const [index, sending] of sendings.entries()) txs.push(...truthy([await wallet?.send(sending, wished[index]?.made)]));
    this.txs = txs;
    using _faults = atEnd(() => {
      for (const fault of this.chain.faults) this.caused.add(fault);
    });
    const result = await this.#rig.testbed.run(this.chain.play({ ...step, txs }));
    wallet?.noteBlock();
    return result;
  }

  /** Checks the invariant for this node or, if that is behind or lies, for another. */
  async check(wanted: number): Promise<void> {
    const { testbed, options, signal } = this.#rig;
    const { invariant } = options.setup;
    const { nodes, ledger } = this.chain;
    const fitting = nodes.filter(({ height, isTainted }) => height === ledger.height - 1 && !isTainted);
    const node = fitting.find(({ id }) => id === wanted) ?? fitting[0];
    if (invariant === undefined || node === undefined) return;
    Object.assign(this.steps.at(-1) ?? {}, { check: node.id });
    this.checks += 1;
    const { unknownCalls } = testbed;
    const line = judgeInvariant([await runInvariant(invariant, placesOf(testbed), node.id, signal)]);
    await testbed.settled();
    const why = line.why ?? "";
    if (testbed.unknownCalls > unknownCalls) return void this.doubts.push(whyUnknown(testbed) ?? why);
    if (line.verdict === "holds") return;
    if (line.verdict !== "violated") return void this.doubts.push(why);
    const what = `at height ${node.height}, the invariant is violated ${testbed.withoutFolder(why)}`;
    const symptom = `the invariant fails: ${oneLine(why.replace(/^at replica \d+: |\n.*/gs, ""))}`;
    throw new Breach("invariant", { what, symptom, nodes: [node.id], method: null, height: node.height });
  }
}

/** Null unless a command has asked for a method of RPC that the simulation lacks. */
export function whyUnknown({ unknownMethods }: Testbed): string | null {
  if (unknownMethods.size === 0) return null;
  const asked = shorten(printable(listed([...unknownMethods])), LAST_WORDS_MAX);
  return `your command has called ${asked}, but the simulation answers only ${listed(RPC_METHODS)}`;
}

/** Starts a chain, lets `play` use it, and stops it. @throws if the application doesn't start, or at the signal */
export async function runChain(
  rig: ChainRig,
  { isAlone, ...start }: ChainStart,
  play: (player: ChainPlayer) => Promise<void>,
): Promise<ChainOutcome> {
  const { testbed, options, lies } = rig;
  const chain = await testbed.newChain({ ...start, isAlone, lies, allowsRepeats: options.allowsRepeats });
  return outcomeOf(rig, start, new ChainPlayer(rig, chain), async (player) => {
    await testbed.run(chain.boot());
    await play(player);
  });
}

/** Lets a new node execute the blocks of an earlier chain. A finding has only the steps up to the block that fails. */
export async function executeAgain(rig: ChainRig, { chain, script }: HeldChain, afterMs: number): Promise<ChainOutcome> {
  const { origin, conditions, steps } = script;
  const player = new ChainPlayer(rig, await rig.testbed.turnTo(chain, origin));
  player.steps.push(...steps);
  const start = { origin, conditions: { ...conditions, againAfterMs: Math.min(Math.ceil(afterMs), AGAIN_MS_MAX) } };
  const outcome = await outcomeOf(rig, start, player, () => rig.testbed.run(chain.executeAgain()));
  if (outcome.kind !== "broken") return outcome;
  return {
    ...outcome,
    script: { ...start, steps: steps.slice(0, outcome.breach.height - chain.ledger.genesis.initialHeight + 1) },
  };
}

async function outcomeOf(
  { testbed, signal, cosmos }: ChainRig,
  start: Omit<ChainScript, "steps">,
  player: ChainPlayer,
  play: (player: ChainPlayer) => Promise<void>,
): Promise<ChainOutcome> {
  const { chain } = player;
  await using _testbed = atAsyncEnd(() => testbed.stop());
  try {
    await play(player);
    await testbed.settled();
    return { kind: "holds", chain, script: { ...start, steps: player.steps }, caused: player.caused };
  } catch (error) {
    if (error instanceof ChainEnd) return { kind: "cut", why: error.message };
    if (!(error instanceof Breach)) throw error;
    // A signal that is meant for all processes of a job looks like a crash.
    if (error.failure?.text.includes("SIG")) await isAboutToStop(() => signal.aborted);
    signal.throwIfAborted();
    if (error.failure !== null) testbed.requireRoom();
    const output = outputOf(error, testbed, cosmos && SDK_HELPERS);
    const logs = range(chain.nodes.length).map((id) => readLog(testbed.logOf(id).file));
    await refuseOlderAbci(error, chain, testbed);
    const hasNotStarted = error.failure !== null && player.steps.length === 0;
    if (hasNotStarted && start.conditions.smallBlocks && error.method !== "Query")
      return { kind: "cut", why: "the application does not start with bft's small block.max_bytes" };
    if (hasNotStarted && error.method === null) throw startFailure(error, output);
    if (hasNotStarted && cosmos) {
      const why = oneLine(output.crash?.error ?? error.message);
      throw new Error(`the chain does not start with the genesis that bft has made: ${why}; see ${manualPage("cosmos")}`);
    }
    // A query of the load might have been the last thing.
    const asked = error.method === "Query" ? player.takeAsked() : {};
    const steps = [...player.steps, ...(Object.keys(asked).length > 0 ? [asked] : [])];
    return { kind: "broken", breach: error, script: { ...start, steps }, chain, caused: player.caused, ...output, logs, cosmos };
  }
}

/** Before 0.38, ABCI had no FinalizeBlock, and a service of another name. Some servers say so. */
async function refuseOlderAbci({ failure, method }: Breach, { ledger }: SimulatedChain, testbed: Testbed): Promise<void> {
  if (failure === null || ledger.blocks.some(({ first }) => first !== null)) return;
  const advice = "build it for CometBFT 0.38, 0.39 or 0.40";
  const isUnknown = failure.kind === "error" && /unknown (request|service|method)/i.test(failure.text);
  if (isUnknown && method !== "Query" && method !== "CheckTx") {
    const answer = `it has answered ${method ?? "its first call"} with "${oneLine(failure.text)}"`;
    throw new Error(`the application does not speak ABCI 2.0: ${answer}; ${advice}, and not for 0.34, 0.37 or 1.x`);
  }
  const older = method === null ? null : await testbed.olderAbci();
  if (older !== null) throw new Error(`the application does not speak ABCI 2.0, but that of ${older}; ${advice}`);
}

function outputOf(
  { failure, nodes: [id = 0] }: Breach,
  testbed: Testbed,
  helpers?: RegExp,
): Pick<BrokenChain, "crash" | "lastWords"> {
  if (failure === null) return { crash: null, lastWords: null };
  const { file, start } = testbed.logOf(id);
  const log = testbed.withoutFolder(readLogFrom(file, start));
  // An application that answers with an error, or hangs, might have logged another one long before.
  const logged = failure.kind === "silent" ? null : crashInLog(log, helpers);
  const isRelated = failure.kind === "ended" || logged?.error.includes(failure.text.trim());
  const crash = (isRelated ? logged : null) ?? (failure.kind === "error" ? crashInLog(failure.text, helpers) : null);
  const last = log.trimEnd().split("\n").at(-1) ?? "";
  return { crash, lastWords: crash === null && failure.kind === "ended" && last !== "" ? oneLine(last) : null };
}

function startFailure({ failure }: Breach, { crash, lastWords }: Pick<BrokenChain, "crash" | "lastWords">): Error {
  const advice = `it must stay in the foreground, and listen at $ABCI_ADDRESS (${manualPage("app-simulation")})`;
  return new Error(
    truthy([`the application does not start: ${reasonOf(failure?.text)}`, crash?.error ?? lastWords, advice]).join("; "),
  );
}

/**
 * An application may answer a group of calls only when it has done them all, which can take longer than one call may.
 * So only a silence after a single call is a hang.
 */
export function mightBeSlow(outcome: ChainOutcome): boolean {
  const failure = outcome.kind === "broken" ? outcome.breach.failure : null;
  return failure?.kind === "silent" && failure.sentAfter !== undefined;
}

export function replayOneByOne(rig: ChainRig, script: ChainScript & ChainStart, doubts: string[] = []): Promise<ChainOutcome> {
  rig.testbed.callOneByOne();
  return replayOnce(rig, script, doubts);
}

/** Plays a script again. `doubts` gets the reasons for which a check of the invariant has had no verdict. */
export async function replayChain(rig: ChainRig, script: ChainScript & ChainStart, doubts: string[] = []): Promise<ChainOutcome> {
  const outcome = await replayOnce(rig, script, doubts);
  return mightBeSlow(outcome) ? replayOneByOne(rig, script, doubts) : outcome;
}

function replayOnce(rig: ChainRig, { steps, ...start }: ChainScript & ChainStart, doubts: string[]): Promise<ChainOutcome> {
  const { againAfterMs, followsClock } = start.conditions;
  // With the old times, each deadline would have passed before the first execution.
  const conditions = { ...start.conditions, ...(againAfterMs !== undefined && followsClock && { startMs: Date.now() }) };
  return runChain(rig, { ...start, conditions }, async (player) => {
    for (const step of steps) {
      await player.play(step);
      if (step.check !== undefined) await player.check(step.check);
    }
    doubts.push(...player.doubts);
    if (againAfterMs === undefined) return;
    await setTimeout(againAfterMs, null, { signal: rig.signal });
    await rig.testbed.run(player.chain.executeAgain());
  });
}
