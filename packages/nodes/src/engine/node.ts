import { orNull } from "@bft/basics/errors";
import { counted } from "@bft/basics/format";
import { getOrCreate } from "@bft/core";
import { CheckTxType, ResponseProcessProposal_ProposalStatus as Status } from "../abci/generated/abci/types_pb.ts";
import type { AbciMethod } from "../abci/messages.ts";
import { type AnswerTo, answerTo, readAnswer, requestTo } from "../abci/named.ts";
import { NO_BYTES } from "../abci/protobuf.ts";
import type { ExtendedCommit } from "../interface.ts";
import { transactionOf } from "../systems/cometbft.ts";
import { type AppCheck, Breach, ChainEnd } from "./checks.ts";
import type { ValidatorKey } from "./genesis.ts";
import type { DecidedBlock, FirstAnswer, Ledger } from "./ledger.ts";
import { PROTOCOL_VERSIONS } from "./lines.ts";
import { Mempool } from "./mempool.ts";
import { type BlockOutcome, differenceOf, differenceTexts, outcomeOf } from "./outcome.ts";
import { roomInBlock } from "./params.ts";
import { hashText } from "./results.ts";
import {
  type AppEffect,
  type AppFailure,
  type AppReply,
  type EngineTask,
  perform,
  type REFUSABLE_CALLS,
  replyAt,
} from "./task.ts";

const LARGE_ANSWER_BYTES = 4_096;
const LOG_BYTES_KEPT = 256;

/** One thing that has happened to an application, while its chain worked on `height`. */
export type LoggedEffect = Readonly<{
  effect: AppEffect;
  height: number;
  answer: Buffer | null;
  /** The application's own text. */
  error?: string;
  /** As in `AppFailure`. */
  sentAfter?: number;
}>;

export const bytesOfOperation = (operation: string) => Buffer.from(transactionOf(operation), "base64");

/** One node of the simulated CometBFT: its calls to its application, and the checks of single responses. */
export class SimulatedNode {
  readonly id: number;
  readonly key: ValidatorKey;
  readonly address: string;
  readonly ledger: Ledger;
  /** All that its application has been through since its folder was new. */
  log: LoggedEffect[] = [];
  mempool = new Mempool();
  /** The latest block that its application has committed, or 0. */
  height = 0;
  /** It lacks the blocks below this height, because of `retain_height` or state sync. */
  base = 0;
  /** The precommits that it has for its latest block. Nodes differ in them. */
  commit: ExtendedCommit = { round: 0, votes: [] };
  /**
   * Set once a liar has given its application a false commit. No honest node gets one, so what follows is no finding.
   */
  isTainted = false;

  constructor(id: number, key: ValidatorKey, ledger: Ledger) {
    this.id = id;
    this.key = key;
    this.address = key.address;
    this.ledger = ledger;
  }

  /** @param deed what the application has done, as in "has returned no results" */
  breach(check: AppCheck, method: AbciMethod | null, deed: string, more: BreachDetails = {}): Error {
    const { details, other, failure, height = this.ledger.height } = more;
    if (this.isTainted || other?.isTainted) return new ChainEnd("the liar's own application has failed after a false commit");
    const what = `at height ${height}, the application of replica ${this.id} ${deed}${details ? `: ${details}` : ""}`;
    const nodes = other === undefined || other.id === this.id ? [this.id] : [this.id, other.id];
    return new Breach(check, { symptom: `the application ${deed}`, what, nodes, method, height, ...(failure && { failure }) });
  }

  *perform(effect: AppEffect, height = this.ledger.height): EngineTask<Buffer> {
    return this.#answerIn(yield* this.#replyTo(effect, height), effect, height);
  }

  *call<Method extends AbciMethod>(
    method: Method,
    request: Buffer = NO_BYTES,
    height = this.ledger.height,
  ): EngineTask<AnswerTo<Method>> {
    return this.#fieldsIn(yield* this.perform({ kind: "call", node: this.id, method, request }, height), method, height);
  }

  info(height = this.ledger.height): EngineTask<AnswerTo<"Info">> {
    const { block, p2p, abci } = PROTOCOL_VERSIONS;
    const version = Buffer.from(this.ledger.params.line.version);
    return this.call(
      "Info",
      requestTo("Info", { version, blockVersion: block, p2pVersion: p2p, abciVersion: Buffer.from(abci) }),
      height,
    );
  }

  /** Like `call`, but returns the text of a refusal. */
  *ask<Method extends (typeof REFUSABLE_CALLS)[number]>(
    method: Method,
    request: Buffer = NO_BYTES,
    height = this.ledger.height,
  ): EngineTask<AnswerTo<Method> | string> {
    const effect = { kind: "call", node: this.id, method, request } as const;
    const reply = yield* this.#replyTo(effect, height);
    if (!Buffer.isBuffer(reply) && reply.kind === "refusal") return reply.text;
    return this.#fieldsIn(this.#answerIn(reply, effect, height), method, height);
  }

  *#replyTo(effect: AppEffect, height: number): EngineTask<AppReply> {
    return this.#logged(effect, yield* perform(effect), height);
  }

  #logged(effect: AppEffect, reply: AppReply, height: number): AppReply {
    if (Buffer.isBuffer(reply)) this.log.push({ effect, height, answer: essenceOf(effect, reply) });
    else if (reply.kind === "error" || reply.kind === "refusal")
      this.log.push({ effect, height, answer: null, error: reply.text });
    else this.log.push({ effect, height, answer: null, ...(reply.sentAfter && { sentAfter: reply.sentAfter }) });
    return reply;
  }

  #answerIn(reply: AppReply, effect: AppEffect, height: number): Buffer {
    if (Buffer.isBuffer(reply)) return reply;
    const more = { details: reply.text, failure: reply, height };
    if (effect.kind === "start") throw this.breach("crash", null, "does not start again", more);
    const { method } = effect;
    if (reply.kind === "silent") throw this.breach("hang", method, `does not answer ${method}`, more);
    throw this.breach(
      "crash",
      method,
      reply.kind === "error" ? `has returned an error from ${method}` : `has crashed in ${method}`,
      more,
    );
  }

  #fieldsIn<Method extends AbciMethod>(answer: Buffer, method: Method, height: number): AnswerTo<Method> {
    const fields = orNull(() => readAnswer(method, answer));
    if (fields === null)
      throw this.breach("invalid-response", method, `has answered ${method} with bytes that are no message`, { height });
    return fields;
  }

  /** Any client can cause these calls at any time, by the RPC methods abci_info, abci_query and check_tx. */
  *serveClient({ query, tx }: Readonly<{ query: string; tx: string }>, height = this.ledger.height): EngineTask {
    yield* this.info(height);
    yield* this.ask("Query", Buffer.from(query, "base64"), height);
    yield* this.call("CheckTx", requestTo("CheckTx", { tx: bytesOfOperation(tx) }), height);
  }

  /** CometBFT panics at the status UNKNOWN, and takes any other for a refusal. */
  accepts(method: "ProcessProposal" | "VerifyVoteExtension", { status }: Readonly<{ status: number }>): boolean {
    if (status === Status.UNKNOWN)
      throw this.breach("invalid-response", method, `has answered ${method} with the status UNKNOWN`);
    return status === Status.ACCEPT;
  }

  /** Offers clients' transactions to the mempool. `onAnswer` gets those that reach CheckTx. */
  *submit(txs: readonly Buffer[], onAnswer: OnCheck): EngineTask {
    const { params, validators, height } = this.ledger;
    const room = roomInBlock(params, validators.members.length);
    for (const offered = [...txs]; offered.length > 0;)
      yield* this.#check(this.mempool.admit(offered, room, params.line), CheckTxType.NEW, height, onAnswer);
  }

  /** Like CheckTxAsync in abci/client/socket_client.go, this sends each call without waiting for earlier answers. */
  *#check(txs: readonly Buffer[], type: CheckTxType, height: number, onAnswer?: OnCheck): EngineTask {
    if (txs.length === 0) return;
    const call = { kind: "call", node: this.id, method: "CheckTx" } as const;
    const checks = txs.map((tx) => ({ tx, effect: { ...call, request: requestToCheck(tx, type) } }));
    const replies = yield checks.map(({ effect }) => effect);
    for (const [index, { tx, effect }] of checks.entries()) {
      const reply = this.#logged(effect, replyAt(replies, index), height);
      const answer = this.#fieldsIn(this.#answerIn(reply, effect, height), "CheckTx", height);
      this.mempool.note(tx, answer, this.ledger.params.blockGas);
      onAnswer?.(tx, answer);
    }
  }

  /** ApplyBlock in state/execution.go. `call` returns null if a restart has executed the block instead. */
  *execute(block: DecidedBlock, call: BlockCall = (method, request) => this.call(method, request, block.height)): EngineTask {
    const answer = yield* call("FinalizeBlock", block.request);
    if (answer === null) return;
    const results = answer.txResults;
    // If another node has the right number, the two differ, and experiments can find out why.
    if (block.first === null && results.length !== block.txs.length) {
      const details = `${counted(results.length, "result")} for ${counted(block.txs.length, "transaction")}`;
      const deed = "has returned a wrong number of results from FinalizeBlock";
      throw this.breach("invalid-response", "FinalizeBlock", deed, { details, height: block.height });
    }
    if (block.first === null && this.isTainted) throw new ChainEnd("no honest node has executed the block before the liar");
    if (block.first === null) {
      const execution = readAnswer("FinalizeBlock", withoutEvents(answer));
      this.ledger.latestResults = results;
      block.first = { node: this.id, execution, outcome: outcomeOf(execution, block.before) };
    } else this.requireSame("FinalizeBlock", block.first, outcomeOf(answer, block.before), block.height);

    const committed = yield* call("Commit", NO_BYTES);
    if (committed === null) return;
    this.height = block.height;
    const retained = Number(committed.retainHeight);
    if (retained <= block.height) this.base = Math.max(this.base, retained);
    for (const [index, tx] of block.txs.entries()) this.mempool.noteExecuted(tx, results[index]?.code === 0);
    yield* this.#check(this.mempool.txs, CheckTxType.RECHECK, block.height);
  }

  /** The response to Info must have the app hash that the chain has agreed on for this block. */
  requireHash(
    { height, first }: Pick<DecidedBlock, "height" | "first">,
    { lastBlockAppHash }: AnswerTo<"Info">,
    check: "recovery" | "state-sync",
    event: string,
  ): void {
    const wanted = first?.outcome["app hash"];
    if (wanted === undefined || wanted.equals(lastBlockAppHash)) return;
    const source = height < this.ledger.genesis.initialHeight ? "InitChain has returned" : `block ${height} has`;
    const details = `${hashText(lastBlockAppHash)}, but ${source} ${hashText(wanted)}`;
    throw this.breach(check, "Info", `reports a wrong app hash after ${event}`, { details });
  }

  requireSame(method: "InitChain" | "FinalizeBlock", first: FirstAnswer, outcome: BlockOutcome, height: number): void {
    const part = differenceOf(first.outcome, outcome);
    if (part === null) return;
    const whose = first.node === this.id ? "it had returned before" : `replica ${first.node} has`;
    const [got, wanted] = differenceTexts(part, outcome[part], first.outcome[part]);
    const details = `${got}, but ${whose} ${wanted}`;
    const other = { id: first.node, isTainted: false };
    throw this.breach("wrong-hash", method, `has returned ${part === "app hash" ? "another" : "other"} ${part} from ${method}`, {
      details,
      other,
      height,
    });
  }
}

/** All nodes get the same transactions, and a waiting one is checked after each block, so each is encoded only once. */
const CHECKS = { first: new WeakMap<Buffer, Buffer>(), again: new WeakMap<Buffer, Buffer>() };
const requestToCheck = (tx: Buffer, type: CheckTxType) =>
  getOrCreate(type === CheckTxType.NEW ? CHECKS.first : CHECKS.again, tx, () => requestTo("CheckTx", { tx, type }));

/** No check and no report reads events, or the contents of queries and chunks. A long chain must not keep them. */
function essenceOf(effect: AppEffect, answer: Buffer): Buffer {
  if (effect.kind !== "call" || answer.length < LARGE_ANSWER_BYTES) return Buffer.from(answer);
  const { method } = effect;
  if (method === "FinalizeBlock") return orNull(() => withoutEvents(readAnswer(method, answer))) ?? answer;
  if (method === "LoadSnapshotChunk") return NO_BYTES;
  if (method !== "CheckTx" && method !== "Query") return answer;
  const result = orNull(() => readAnswer(method, answer));
  return result === null ? answer : answerTo(method, { code: result.code, log: result.log.subarray(0, LOG_BYTES_KEPT) });
}

function withoutEvents(answer: AnswerTo<"FinalizeBlock">): Buffer {
  const txResults = answer.txResults.map((result) => ({ ...result, events: [], log: result.log.subarray(0, LOG_BYTES_KEPT) }));
  return answerTo("FinalizeBlock", { ...answer, events: [], txResults });
}

type OnCheck = (tx: Buffer, answer: AnswerTo<"CheckTx">) => void;

type BlockCall = <Method extends "FinalizeBlock" | "Commit">(
  method: Method,
  request: Buffer,
) => EngineTask<AnswerTo<Method> | null>;

/** `other` is the node whose answer differs, or whose message was refused. */
type BreachDetails = Readonly<{
  details?: string;
  other?: Pick<SimulatedNode, "id" | "isTainted">;
  failure?: AppFailure;
  height?: number;
}>;
