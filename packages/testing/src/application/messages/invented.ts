import { Random } from "@bft/basics/random";
import { sum, truthy } from "@bft/core";
import { Inventor, LoadKnowledge } from "@bft/nodes/cosmos";
import { CHAIN_RATES } from "../rates.ts";
import { type ChainOutcome, type ChainPlayer, type ChainRig, type ChainScript, replayChain } from "../run.ts";
import type { Sending } from "../step.ts";
import { type ChainWallet, EndlessSimulation } from "./wallet.ts";

/** What the invented load of one worker knows. It begins with the first block of its first chain. */
export class InventedLoad {
  knowledge: LoadKnowledge | null = null;
}

/** The invented load of one simulated chain. */
export class ChainInventions {
  readonly #load: InventedLoad;
  readonly #seed: number;
  #inventor: Inventor | null = null;
  /** The steps so far, with the message of an endless simulation in a block. */
  #endless: ChainScript["steps"] | null = null;

  constructor(load: InventedLoad, seed: number) {
    this.#load = load;
    this.#seed = seed;
  }

  /** Whether the next block must get an example, and no fault. */
  async hasPlainExample({ wallet }: ChainPlayer): Promise<boolean> {
    return wallet?.isReady === true && (this.#inventor ?? (await this.#begin(wallet))).hasPlainExamples;
  }

  /** The transactions for the next block, if these clients have a turn. */
  async take(player: ChainPlayer, clients: readonly number[]): Promise<Sending[]> {
    const { wallet, chain } = player;
    if (!wallet?.isReady) return [];
    const inventor = this.#inventor ?? (await this.#begin(wallet));
    if (sum(chain.nodes, ({ mempool }) => mempool.txs.length) > CHAIN_RATES.cosmos.waitingMax * chain.nodes.length) return [];
    // One node gets all queries, so that their effects on a faulty chain show.
    const client = await wallet.clientAt(this.#seed % chain.nodes.length);
    const moment = { client, height: chain.ledger.height, nowMs: chain.clockMs };
    try {
      const txs = inventor.hasExamples ? [await inventor.nextExample(moment)] : [];
      for (const account of txs.length > 0 ? [] : inventor.drawAccounts(clients))
        txs.push(await inventor.nextTransaction(account, moment));
      return truthy(txs).map((tx) => ({ ...tx, messages: [...tx.messages] }));
    } catch (error) {
      if (!(error instanceof EndlessSimulation)) throw error;
      const { tx } = error;
      for (const message of tx.messages.slice(-1))
        Object.assign(this.#load.knowledge?.kinds.get(message["@type"]) ?? {}, { isEndless: true });
      this.#endless = [...player.steps, { signed: [{ ...tx, messages: [...tx.messages] }] }];
      throw error;
    }
  }

  /** Neither one process nor a simulation is enough for a finding, so all nodes must show the same in a block. */
  async confirm(
    rig: ChainRig,
    outcome: ChainOutcome,
    start: Omit<ChainScript, "steps">,
    isAlone: boolean,
  ): Promise<ChainOutcome> {
    const steps = this.#endless ?? (isAlone && outcome.kind === "broken" ? outcome.script.steps : null);
    const again = steps === null ? outcome : await replayChain(rig, { ...start, steps });
    if (again.kind === "broken") this.#inventor?.noteBreak();
    if (again.kind === "broken" || outcome.kind !== "broken") return again.kind === "broken" ? again : outcome;
    return { kind: "cut", why: `one process has failed, but not four with the same blocks (${outcome.breach.message})` };
  }

  async #begin(wallet: ChainWallet): Promise<Inventor> {
    this.#load.knowledge ??= new LoadKnowledge(await wallet.known());
    const inventor = new Inventor(this.#load.knowledge, new Random(this.#seed, "inventor"));
    wallet.onExecuted = (tx, outcome) => inventor.noteExecuted(tx, outcome);
    this.#inventor = inventor;
    return inventor;
  }
}
