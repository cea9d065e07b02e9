import { without } from "@bft/core";
import { MisbehaviorType } from "../abci/generated/abci/types_pb.ts";
import { sizeOfProposal } from "../abci/messages.ts";
import { requestTo } from "../abci/named.ts";
import { transactionText } from "../lies/difference.ts";
import type { AppLie } from "../lies/lie.ts";
import { ChainEnd, InvalidValue } from "./checks.ts";
import { Disturbances } from "./disturbances.ts";
import { type Genesis, NANOS_PER_MS, type ValidatorKey } from "./genesis.ts";
import { type DecidedBlock, type Evidence, type FirstAnswer, Ledger } from "./ledger.ts";
import { type LieAttempt, SimulatedLiar } from "./liar.ts";
import { KeyOfOtherLine } from "./lines.ts";
import { keyOfTx } from "./mempool.ts";
import { bytesOfOperation, SimulatedNode } from "./node.ts";
import type { Execution } from "./outcome.ts";
import { hasExtensions, reservedBytes, roomInBlock, timeMessage } from "./params.ts";
import type { HeightContext } from "./precommits.ts";
import { catchUp, initChain, startNew, wipe } from "./recovery.ts";
import { logOfFailure } from "./results.ts";
import { type Decision, Rounds } from "./rounds.ts";
import type { ChainConditions, HeightStep } from "./steps.ts";
import { type EngineTask, together } from "./task.ts";
import { powerOf, validatorMessage } from "./validators.ts";

const DEFAULT_MS = 1_000;
const LONG_GAP_MS = 60_000;
/** The bytes that a block needs for each piece of evidence, at most. */
const EVIDENCE_BYTES_MAX = 500;
/** In each round, a twin signs two prevotes and two precommits. The application gets an equal message for each pair. */
const DOUBLE_VOTES_PER_ROUND = 2;

export interface ChainOptions {
  readonly genesis: Genesis;
  /** One for each node. */
  readonly keys: readonly ValidatorKey[];
  readonly conditions: ChainConditions;
  /** The lies that steps can name. */
  readonly lies: readonly AppLie[];
  /** The transport's limit for a response, which is known once the applications run. */
  answerBytesMax(): number;
  readonly allowsRepeats: boolean;
}

type ChainFault = "outage" | "kill" | "wipe" | "state-sync" | "lie" | "rounds" | "queries" | "long-gaps";

/** What has come of the transactions of one height. */
export interface HeightResult {
  /** Of the clients' transactions, how many have succeeded in the block, and never before. */
  readonly succeeded: number;
  /** The size of the transactions that an honest application has added to the block, from honest votes. */
  readonly injectedBytes: number;
}

/**
 * Plays CometBFT 0.38 around the applications of all nodes, one height for each step. It does only what that engine can
 * do to an honest application while less than a third of the power lies.
 *
 * The machine is pure: the same steps and replies give the same effects. A task throws a `Breach` if a check fails, and
 * a `ChainEnd` if the chain cannot go on. Either ends the chain.
 */
export class SimulatedChain {
  readonly ledger: Ledger;
  readonly nodes: readonly SimulatedNode[];
  /** The latest transaction of a client that the application has refused, and where. */
  lastRefusal: string | null = null;
  /** Whether CheckTx has accepted any transaction of a client. */
  hasAccepted = false;
  /** True while a node can't return, because its peers have pruned the blocks that it lacks, and have no snapshot. */
  hasStrandedNode = false;
  /** The faults that the latest step has really caused, also if it has ended the chain. */
  faults: readonly ChainFault[] = [];
  readonly #options: ChainOptions;
  readonly #liar: SimulatedLiar | null;
  /** The liar is the last, so that the first answer to a call is an honest node's. */
  readonly #inOrder: readonly SimulatedNode[];
  readonly #succeeded = new Set<string>();
  /** By height, how many of the liar's double votes the blocks have proven. */
  readonly #proven = new Map<number, number>();
  #clockMs: number;

  constructor(options: ChainOptions) {
    const { genesis, keys, conditions, lies } = options;
    this.#options = options;
    this.#clockMs = conditions.startMs;
    this.ledger = new Ledger(genesis, conditions);
    this.nodes = keys.map((key, id) => new SimulatedNode(id, key, this.ledger));
    const liar = this.nodes.find(({ id }) => id === conditions.liar);
    this.#liar = liar === undefined ? null : new SimulatedLiar(liar, lies);
    this.#inOrder = liar === undefined ? this.nodes : [...without(this.nodes, liar), liar];
  }

  /** Each wish to lie so far, and what has come of it. */
  get attempts(): readonly LieAttempt[] {
    return this.#liar?.attempts ?? [];
  }

  get mayLie(): boolean {
    return this.#liar?.mayLie() === true;
  }

  /** If not, the next step ends the chain. */
  get hasQuorum(): boolean {
    return this.ledger.isQuorum(this.nodes);
  }

  get hasExtensions(): boolean {
    return hasExtensions(this.ledger.params, this.ledger.height);
  }

  /** The wall clock of the validators at the latest block. */
  get clockMs(): number {
    return this.#clockMs;
  }

  /** By how many bytes the fullest mempool falls short of `max_tx_bytes` in a block without evidence. */
  get freeBytes(): number {
    const waiting = this.nodes.map(({ mempool }) => sizeOfProposal(mempool.txs));
    return roomInBlock(this.ledger.params, this.ledger.validators.members.length) - Math.max(...waiting);
  }

  *boot(): EngineTask {
    const { params, validators } = this.#options.genesis;
    const needed = reservedBytes(this.ledger.params, validators.length || this.nodes.length);
    if (params.blockBytes >= 0n && params.blockBytes < needed)
      throw new Error(`block.max_bytes in the genesis is too small; a block's header and commit alone take ${needed} bytes`);
    const [info, ...others] = yield* together(this.#inOrder, startNew);
    this.ledger.appVersion = info?.appVersion ?? 0n;
    yield* together(this.#inOrder, (node) => initChain(node, this.ledger.initChain));
    this.#validate("InitChain", this.ledger.first, 0, (execution) => this.ledger.begin(execution));
    // Each node puts its own application's version into the first header, unless InitChain returns parameters.
    const odd = others.findIndex(({ appVersion }) => appVersion !== info?.appVersion);
    const node = this.#inOrder[odd + 1];
    if (odd >= 0 && node !== undefined && this.ledger.first?.execution.consensusParamUpdates === undefined)
      throw node.breach("invalid-response", "Info", "reports a different app version from another replica");
  }

  *play(step: HeightStep): EngineTask<HeightResult> {
    const { ledger } = this;
    const faults: ChainFault[] = [];
    this.faults = faults;
    for (const { node, query } of step.queries ?? [])
      if (this.nodes[node]) yield* this.nodes[node].ask("Query", Buffer.from(query, "base64"));
    if (!this.hasQuorum) throw new ChainEnd("the application has given a third of the power to validators that bft doesn't run");
    const nodes = yield* this.#presentAt(step, faults);
    yield* together(nodes, (node) => this.#rejoin(node));

    const wiped = nodes.find(({ id }) => id === step.wipe?.node);
    const peer = nodes.find((node) => node !== wiped && !node.isTainted);
    if (step.wipe && wiped && peer) yield* wipe(wiped, peer, step, (fault) => faults.push(fault));

    const txs = (step.txs ?? []).map(bytesOfOperation);
    yield* together(
      nodes.filter(({ id }) => id !== step.unheard),
      (node) => this.#submit(node, txs),
    );

    const liar = this.mayLie && nodes.some((node) => node === this.#liar?.node) ? this.#liar : null;
    const at: HeightContext = { ledger, step, nodes, liar, calls: new Disturbances(step) };
    const evidence = this.#evidenceFor(step);
    if (evidence.length > 0) faults.push("lie");
    const rounds = new Rounds(at, {
      timeFor: this.#advanceClock(step),
      evidence,
      answerBytesMax: this.#options.answerBytesMax(),
    });
    if ((step.ms ?? 0) >= LONG_GAP_MS) faults.push("long-gaps");
    try {
      return yield* this.#execute(yield* rounds.decide(), at);
    } finally {
      if (at.calls.hasKilled) faults.push("kill");
      if (at.calls.hasMadeNoise) faults.push("queries");
      if (rounds.played > 1) faults.push("rounds");
    }
  }

  /** A new node executes all blocks again. Its results must be those of the first time, however long ago that was. */
  *executeAgain(): EngineTask {
    for (const node of this.#inOrder.slice(0, 1)) {
      yield* startNew(node);
      yield* initChain(node, this.ledger.initChain);
      yield* catchUp(node);
    }
  }

  /**
   * The nodes that take part in this height. Block sync can't give a node blocks that all peers have pruned, so its
   * operator wipes it, and it needs a snapshot. Without one, it stays away.
   */
  *#presentAt({ absent }: HeightStep, faults: ChainFault[]): EngineTask<readonly SimulatedNode[]> {
    const { ledger } = this;
    const isWorking = (nodes: readonly SimulatedNode[]) =>
      ledger.isQuorum(nodes) && nodes.some((node) => node !== this.#liar?.node);
    const latest = ledger.blocks.at(-1)?.height ?? 0;
    const peers = this.#inOrder.filter(({ height }) => height === latest);
    const lacksBlocks = (node: SimulatedNode) =>
      node.height < latest && peers.every(({ base }) => base > Math.max(node.height + 1, ledger.genesis.initialHeight));
    const peer = peers.find(({ isTainted }) => !isTainted);
    for (const node of this.#inOrder.filter((each) => each.id !== absent && lacksBlocks(each))) {
      if (peer) yield* wipe(node, peer, { wipe: { node: node.id, syncs: true, only: true } }, (fault) => faults.push(fault));
      if (node === this.#liar?.node) this.#liar.signed = null;
      this.hasStrandedNode = lacksBlocks(node);
    }
    const able = this.#inOrder.filter((node) => !lacksBlocks(node));
    if (able.length < this.nodes.length && !isWorking(able))
      throw new ChainEnd("a node could not return after an outage, because retain_height had pruned the blocks that it lacked");
    const others = able.filter(({ id }) => id !== absent);
    const nodes = isWorking(others) ? others : able;
    if (nodes === others && this.nodes.some(({ id }) => id === absent)) faults.push("outage");
    return nodes;
  }

  *#rejoin(node: SimulatedNode): EngineTask {
    const latest = this.ledger.blocks.at(-1);
    if (latest === undefined || node.height === latest.height) return;
    yield* catchUp(node);
    node.commit = latest.commit;
    if (node === this.#liar?.node) this.#liar.signed = null;
  }

  #submit(node: SimulatedNode, txs: readonly Buffer[]): EngineTask {
    return node.submit(txs, (tx, answer) => {
      const isAccepted = answer.code === 0;
      this.hasAccepted ||= isAccepted;
      if (!isAccepted) this.lastRefusal = `CheckTx has refused ${transactionText(tx)}${logOfFailure(answer)}`;
      if (node === this.#liar?.node) this.#liar.memory.noteCheck(tx, !isAccepted);
    });
  }

  /**
   * The first block has the time of the genesis, and each other one the median of the times in its commit (MedianTime
   * in state/state.go). So it is later than the one before, has nanoseconds, and depends on the proposer.
   */
  #advanceClock({ ms = DEFAULT_MS }: HeightStep): (proposer: SimulatedNode) => bigint {
    const { blocks, genesisTime } = this.ledger;
    this.#clockMs += Math.max(1, ms);
    const time = BigInt(this.#clockMs) * NANOS_PER_MS;
    return ({ address }) => (blocks.length === 0 ? genesisTime : time + (BigInt(`0x${address}`) % NANOS_PER_MS));
  }

  /** For double votes that are not yet proven or expired (evidence/verify.go). */
  #evidenceFor({ evidence: ages = [] }: HeightStep): readonly Evidence[] {
    const { blocks, params } = this.ledger;
    const liar = this.#liar;
    const now = blocks.at(-1)?.time ?? 0n;
    const fitting = ages.slice(0, Number(params.evidenceBytes / BigInt(EVIDENCE_BYTES_MAX)));
    return fitting
      .toSorted((a, b) => b - a)
      .flatMap((age) => {
        const block = blocks.at(-age);
        const validator = block?.validators.members.find(({ address }) => address === liar?.node.address);
        if (!block || !validator || !liar?.mayLie(block.validators)) return [];
        const proven = this.#proven.get(block.height) ?? 0;
        if (proven >= DOUBLE_VOTES_PER_ROUND * (block.commit.round + 1)) return [];
        if (age > params.evidenceAgeBlocks && now - block.time > params.evidenceAgeNanos) return [];
        this.#proven.set(block.height, proven + 1);
        return {
          type: MisbehaviorType.DUPLICATE_VOTE,
          validator: validatorMessage(validator),
          height: BigInt(block.height),
          time: timeMessage(block.time),
          totalVotingPower: powerOf(block.validators.members),
        };
      });
  }

  *#execute(decision: Decision, { nodes, calls }: HeightContext): EngineTask<HeightResult> {
    const { ledger } = this;
    const { told, mempool, commit } = decision;
    const block: DecidedBlock = { ...decision.block, commit, before: ledger.standing, first: null, appVersion: 0n };
    for (const { told: other } of this.attempts.slice(-2))
      if (other?.part === "proposal" && other.height === block.height) other.block = other === told ? "has it" : "lacks it";
    const [witness] = nodes;
    const spent = witness && told && !this.#options.allowsRepeats ? yield* this.#spentAmong(block.txs, witness) : [];

    ledger.blocks.push(block);
    yield* together(nodes, (node) =>
      node.execute(block, (method, request) => calls.callFor(block.height, node, method, request)),
    );
    this.#validate("FinalizeBlock", block.first, block.height, (execution) => ledger.apply(block, execution));
    if (told === null) this.#liar?.memory.noteBlock(block.txs);

    const results = block.first?.execution.txResults ?? [];
    const offered = new Set(mempool.map(keyOfTx));
    const hasWorked = (_: Buffer, index: number) => results[index]?.code === 0;
    const again = block.txs.find((tx, index) => hasWorked(tx, index) && spent.includes(keyOfTx(tx)));
    if (witness && again) {
      const deed = "has let a transaction succeed a second time, although its CheckTx refuses it";
      throw witness.breach("repeated-transactions", "FinalizeBlock", deed, {
        details: transactionText(again),
        height: block.height,
      });
    }
    const succeededBefore = this.#succeeded.size;
    for (const tx of block.txs.filter(hasWorked).map(keyOfTx)) if (offered.has(tx)) this.#succeeded.add(tx);
    const failed = block.txs.find((tx, index) => !hasWorked(tx, index) && offered.has(keyOfTx(tx)));
    const failure = failed && results[block.txs.indexOf(failed)];
    if (failure) this.lastRefusal = `FinalizeBlock has returned an error for ${transactionText(failed)}${logOfFailure(failure)}`;
    const hasFalseVote = this.attempts
      .slice(-4)
      .some((each) => each.told?.height === block.height - 1 && each.told.part === "extension" && each.told.block === "has it");
    const injected = told === null && !hasFalseVote ? block.txs.filter((tx) => !offered.has(keyOfTx(tx))) : [];
    return { succeeded: this.#succeeded.size - succeededBefore, injectedBytes: sizeOfProposal(injected) };
  }

  /** The transactions that have succeeded before, and that the application's own CheckTx now refuses. */
  *#spentAmong(txs: readonly Buffer[], node: SimulatedNode): EngineTask<readonly string[]> {
    const spent: string[] = [];
    for (const tx of txs.filter((each) => this.#succeeded.has(keyOfTx(each))))
      if ((yield* node.call("CheckTx", requestTo("CheckTx", { tx }))).code !== 0) spent.push(keyOfTx(tx));
    return spent;
  }

  /** All nodes have given the same answer, so CometBFT's validation of it stands once. */
  #validate(
    method: "InitChain" | "FinalizeBlock",
    first: FirstAnswer | null,
    height: number,
    use: (execution: Execution) => void,
  ): void {
    const node = this.nodes[first?.node ?? -1];
    if (first === null || node === undefined) throw new TypeError(`no node has answered ${method}`);
    // In CometBFT 1.x, the key has two other fields.
    if (first.execution.validatorUpdates.some(({ pubKey, $unknown }) => pubKey === undefined && $unknown?.length === 2))
      throw new Error(`${method} returns validators as for CometBFT 1.x; build the application for CometBFT 0.38, 0.39 or 0.40`);
    try {
      use(first.execution);
    } catch (error) {
      if (!(error instanceof InvalidValue)) throw error;
      if (error instanceof KeyOfOtherLine && !this.ledger.isLineNamed) throw new Error(error.adviceFor(method));
      throw node.breach("invalid-response", method, `has returned what CometBFT refuses from ${method} (${error.message})`, {
        height,
      });
    }
  }
}
