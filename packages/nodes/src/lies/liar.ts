import { reasonOf } from "@bft/basics/errors";
import { printable, shorten } from "@bft/basics/format";
import type { AskApplication, CallHandlers } from "../abci/calls.ts";
import * as abci from "../abci/messages.ts";
import type { ExtendedCommit } from "../interface.ts";
import { asAbsent } from "./commits.ts";
import { differenceOfBytes, differenceOfProposals } from "./difference.ts";
import { askForFalseProposal, type ProposalTurn } from "./false-proposal.ts";
import { type AppLie, areSame, type ChainFeature, falseExtension, isAmong, partOf, type Scene } from "./lie.ts";
import { LiarMemory } from "./memory.ts";
import { type NewLie, type ToldLie, toldLie } from "./told.ts";

// A liar stands between an unchanged engine and an unchanged application. It changes the application's answers, and the
// engine signs them. It also hides its lies from its own application: a bug would otherwise end the liar before any
// honest validator has got the lie. Only a decided block reaches every application.

const TOLD_MAX = 100;
const REASON_MAX = 300;

/** One command to lie, and what has come of it. */
export interface LieOrder {
  readonly lie: AppLie;
  /** Null takes the next variant at each turn. */
  readonly seed: number | null;
  /** The latest lies, and the number of all. */
  told: readonly ToldLie[];
  count: number;
  /** The turns in which the lie had no chance, and the latest reason. */
  missed: number;
  whyMissed: string | null;
}

/** Without the extensions that only prepare a false proposal. */
export function attemptsOf({ told, lie }: LieOrder): readonly ToldLie[] {
  return told.filter(({ part }) => part === partOf(lie));
}

/** What a liar needs from its cluster. */
export interface LiarSurroundings {
  readonly replica: number;
  readonly address: string;
  onTold(told: ToldLie): void;
  /** Resolves when the false vote may leave. */
  beforeVote(told: ToldLie, isLate: boolean): Promise<void>;
  onDecision(told: ToldLie): void;
}

/** A lie whose block is still undecided. `txs` is null for an extension. */
type OpenLie = Readonly<{ told: ToldLie; txs: readonly Buffer[] | null }>;

/** Tells lies in the calls of one validator. It does no I/O of its own. */
export class Liar {
  /** Null while it is honest. */
  order: LieOrder | null = null;
  /** What its chain has been seen to use. */
  readonly seen = new Set<ChainFeature>();
  /** The height of its latest lie. */
  lastHeight = 0;
  readonly memory = new LiarMemory();
  readonly #world: LiarSurroundings;
  #open: readonly OpenLie[] = [];
  /** The height of its latest honest vote. */
  #honestAt = 0;

  constructor(world: LiarSurroundings) {
    this.#world = world;
  }

  readonly handlers: CallHandlers = {
    CheckTx: async (request, ask) => {
      const answer = await ask(request);
      if (answer !== null) this.memory.noteCheck(abci.checkedTransactionIn(request), abci.isRefusal(answer));
      return null;
    },
    PrepareProposal: (request, ask, answerBytesMax) => this.#prepare(request, ask, answerBytesMax),
    ProcessProposal: async (request, ask) => {
      if (this.#open.some((open) => this.#isProposalOf(open, abci.readBlock(request)))) return abci.ACCEPTANCE;
      return ask(request).then(() => null);
    },
    ExtendVote: (request, ask) => this.#extend(request, ask),
    VerifyVoteExtension: async (request, ask) => {
      const { address, extension } = abci.readVerifyVoteExtension(request);
      // Some versions of CometBFT verify their own extension, and panic if it is refused.
      if (address === this.#world.address && this.#open.some(({ txs }) => txs === null)) return abci.ACCEPTANCE;
      if (address !== this.#world.address) this.memory.othersExtension = extension;
      return ask(request).then(() => null);
    },
    FinalizeBlock: async (request, ask) => {
      this.#noteDecision(abci.readBlock(request));
      return ask(request).then(() => null);
    },
  };

  async #prepare(request: Buffer, ask: AskApplication, answerBytesMax = Number.POSITIVE_INFINITY): Promise<Buffer | null> {
    const { order, memory } = this;
    const { height, mempool, bytesMax: blockBytesMax, commit: signed } = abci.readPrepareProposal(request);
    const { commit, tainted } = this.#withoutOwnLie(signed, height - 1);
    const answer = await ask(commit === signed ? request : abci.withCommit(request, commit));
    const scene = memory.sceneOf({ height, address: this.#world.address, mempool });
    memory.olderCommit = commit;
    if (answer === null) return null;
    const honest = abci.proposalIn(answer);
    if (honest.some((tx) => !isAmong(tx, mempool))) this.seen.add("injection");
    if (order === null || partOf(order.lie) !== "proposal") return null;

    const prepareWith = (other: ExtendedCommit) => ask(abci.withCommit(request, other)).then((it) => it && abci.proposalIn(it));
    const bytesMax = Math.min(blockBytesMax, answerBytesMax);
    const turn = { scene, seed: seedOf(order), honest, bytesMax, commit, signed, tainted };
    const falsehood = await askForFalseProposal(order.lie, turn, prepareWith).catch(failureText);
    if (typeof falsehood === "string") return miss(order, falsehood);
    const { value: txs, text: change, seed, isExact } = falsehood;
    this.#note(order, { part: "proposal", height, change, seed, isExact, bytes: differenceOfProposals(honest, txs) }, txs);
    return abci.withProposal(answer, txs);
  }

  /** The engine's commit has the liar's own false extension, which an honest application never gets from itself. */
  #withoutOwnLie(signed: ExtendedCommit, height: number): Pick<ProposalTurn, "commit" | "tainted"> {
    const told = this.#open.findLast((open) => open.txs === null && open.told.height === height)?.told;
    const own = signed.votes.find(({ address, flag }) => address === this.#world.address && flag === "commit");
    if (told === undefined || own === undefined) return { commit: signed, tainted: null };
    const commit = { ...signed, votes: signed.votes.map((vote) => (vote === own ? asAbsent(vote) : vote)) };
    const isCurrent = this.order?.told.includes(told) && told.block !== "replaced";
    return { commit, tainted: isCurrent ? { value: signed, text: told.change, seed: told.seed } : null };
  }

  async #extend(request: Buffer, ask: AskApplication): Promise<Buffer | null> {
    const answer = await ask(request);
    this.seen.add("extensions");
    if (answer === null) return null;
    // A commit names its voters, but not their rounds. So at each height, only the latest vote can be judged, and only
    // if no honest one has come before it.
    const height = abci.heightOfExtendVote(request);
    for (const { told, txs } of this.#open) if (txs === null && told.height === height) told.block = "replaced";
    const falseAnswer = this.#honestAt === height ? null : await this.#falseVote(answer, height);
    if (falseAnswer === null) this.#honestAt = height;
    return falseAnswer;
  }

  async #falseVote(answer: Buffer, height: number): Promise<Buffer | null> {
    const { order, memory } = this;
    const honest = abci.extensionIn(answer);
    const scene = memory.sceneOf({ height, address: this.#world.address, mempool: [] });
    memory.olderExtension = honest;
    if (order?.lie.extension === undefined) return null;

    const falsehood = extensionFor(order, honest, scene);
    if (falsehood === null && partOf(order.lie) !== "extension") return null;
    if (falsehood === null || typeof falsehood === "string") return miss(order, falsehood ?? order.lie.lacks);
    const { value, text: change, seed } = falsehood;
    const bytes = differenceOfBytes(honest, value);
    const told = this.#note(order, { part: "extension", height, change, seed, isExact: true, bytes }, null);
    await this.#world.beforeVote(told, order.lie.isLate === true);
    return abci.withExtension(answer, value);
  }

  #note(order: LieOrder, what: NewLie, txs: OpenLie["txs"]) {
    const { lie } = order;
    const told = toldLie(this.#world.replica, lie, what);
    order.told = [...order.told, told].slice(-TOLD_MAX);
    if (what.part === partOf(lie)) order.count += 1;
    this.#open = [...this.#open, { told, txs }].slice(-TOLD_MAX);
    this.lastHeight = what.height;
    this.#world.onTold(told);
    return told;
  }

  #isProposalOf({ told, txs }: OpenLie, block: ReturnType<typeof abci.readBlock>): boolean {
    return txs !== null && told.height === block.height && block.proposer === this.#world.address && areSame(txs, block.txs);
  }

  #noteDecision(block: ReturnType<typeof abci.readBlock>): void {
    const { address, onDecision } = this.#world;
    const settled = this.#open.filter(({ told, txs }) => block.height >= told.height + (txs === null ? 1 : 0));
    this.#open = this.#open.filter((open) => !settled.includes(open));
    for (const open of settled.filter(({ told }) => told.block !== "replaced")) {
      const hasIt = open.txs === null ? block.voters.includes(address) : this.#isProposalOf(open, block);
      open.told.block = hasIt ? "has it" : "lacks it";
      if (open.txs === null && block.proposer === address) open.told.block = "own";
      onDecision(open.told);
    }
    if (!settled.some((open) => this.#isProposalOf(open, block))) this.memory.noteBlock(block.txs);
  }
}

/** Null if the lie changes nothing, and a text if it fails. */
function extensionFor(order: LieOrder, honest: Buffer, scene: Scene) {
  try {
    return falseExtension(order.lie, honest, { seed: seedOf(order), scene });
  } catch (error) {
    return failureText(error);
  }
}

function seedOf(order: LieOrder): number {
  return order.seed ?? (attemptsOf(order).at(-1)?.seed ?? -1) + 1;
}

function miss(order: LieOrder, why: string): null {
  order.missed += 1;
  order.whyMissed = why;
  return null;
}

/** Only a user's own lie is expected to throw. */
function failureText(error: unknown): string {
  return `it has failed: ${shorten(printable(reasonOf(error)), REASON_MAX)}`;
}
