import { orNull } from "@bft/basics/errors";
import { counted } from "@bft/basics/format";
import { groupBy, truthy } from "@bft/core";
import { type AbciMethod, FLAGS, hexOf, sizeOfProposal } from "../abci/messages.ts";
import { type AnswerTo, readAnswer, readRequest } from "../abci/named.ts";
import { asBuffer, NO_BYTES } from "../abci/protobuf.ts";
import { excerptOf, transactionText } from "../lies/difference.ts";
import type { SimulatedChain } from "./chain.ts";
import type { LoggedEffect } from "./node.ts";
import { type CodedResult, hashText, inOneLine, logOfFailure } from "./results.ts";

// One line for a call and its answer, for the report of a finding.

const NAME_DIGITS = 8;
const CODES_SHOWN = 6;

/** For a key or the hash of a block, which differ from their first byte on. */
const short = (hash: Uint8Array) => hexOf(hash).slice(0, NAME_DIGITS) || "empty";
const shown = (bytes: Uint8Array) => excerptOf(asBuffer(bytes), 0);
const verdict = ({ status }: Readonly<{ status: number }>) => ["UNKNOWN", "ACCEPT"][status] ?? "REJECT";
const coded = (result: CodedResult) => `code ${result.code}${logOfFailure(result)}`;
const numbered = ({ result }: Readonly<{ result: number }>) => `result ${result}`;

const ANSWERS: { readonly [Method in AbciMethod]?: (answer: AnswerTo<Method>) => string } = {
  Info: ({ lastBlockHeight, lastBlockAppHash }) => `height ${lastBlockHeight}, app hash ${hashText(lastBlockAppHash)}`,
  Query: coded,
  CheckTx: coded,
  OfferSnapshot: numbered,
  ApplySnapshotChunk: numbered,
  PrepareProposal: ({ txs }) => `${counted(txs.length, "transaction")}, ${counted(sizeOfProposal(txs), "byte")}`,
  ProcessProposal: verdict,
  ExtendVote: ({ voteExtension }) => shown(voteExtension),
  VerifyVoteExtension: verdict,
  FinalizeBlock({ txResults, validatorUpdates, consensusParamUpdates, appHash }) {
    const codes = txResults.map(({ code }) => code);
    const failed = txResults.find((result) => logOfFailure(result) !== "");
    const parts = truthy([
      codes.length > CODES_SHOWN
        ? `${codes.filter((code) => code === 0).length} of ${codes.length} succeed`
        : codes.length > 0 && `codes ${codes.join(" ")}`,
      failed && `transaction ${txResults.indexOf(failed) + 1} has ${coded(failed)}`,
      ...validatorUpdates
        .slice(0, CODES_SHOWN)
        .map(({ power, pubKey }) => `power ${power} for the key ${short(pubKey?.sum.value ?? NO_BYTES)}`),
      consensusParamUpdates && "new parameters",
      `app hash ${hashText(appHash)}`,
    ]);
    return parts.join(", ");
  },
  Commit: ({ retainHeight }) => (retainHeight === 0n ? "" : `retain_height ${retainHeight}`),
};

function answerText<Method extends AbciMethod>(method: Method, answer: Buffer): string {
  return orNull(() => ANSWERS[method]?.(readAnswer(method, answer)) ?? "") ?? "no message";
}

function requestText(method: AbciMethod, request: Buffer, { nodes }: SimulatedChain): string {
  const who = (address: Uint8Array) => `replica ${nodes.findIndex((node) => node.address === hexOf(address))}`;
  if (method === "CheckTx") return transactionText(asBuffer(readRequest(method, request).tx));
  if (method === "Query") {
    const { path, data } = readRequest(method, request);
    return `path ${shown(path)}, data ${transactionText(asBuffer(data))}`;
  }
  if (method === "VerifyVoteExtension") {
    const { voteExtension, validatorAddress } = readRequest(method, request);
    return `${shown(voteExtension)} of ${who(validatorAddress)}`;
  }
  if (method === "PrepareProposal") {
    const { txs, localLastCommit } = readRequest(method, request);
    const byFlag = groupBy(localLastCommit?.votes ?? [], ({ blockIdFlag }) => FLAGS[blockIdFlag as number]);
    const votes = [...byFlag].map(([flag, { length }]) => `${length} ${flag}`);
    return truthy([counted(txs.length, "transaction"), votes.length > 0 && `votes: ${votes.join(", ")}`]).join("; ");
  }
  if (method !== "ProcessProposal" && method !== "FinalizeBlock") return "";
  const { txs, hash, proposerAddress, misbehavior } = readRequest(method, request);
  const evidence = misbehavior.length > 0 ? " and evidence" : "";
  return `block ${short(hash)} of ${who(proposerAddress)}, with ${counted(txs.length, "transaction")}${evidence}`;
}

export function callText({ effect, answer, error, sentAfter }: LoggedEffect, chain: SimulatedChain): string {
  if (effect.kind === "start") return effect.wipes ? "(starts without data)" : "(is killed, and starts again)";
  const call = `${effect.method}(${requestText(effect.method, effect.request, chain)})`;
  if (effect.kind === "interrupt") return `${call}, with a kill after ${effect.micros} µs`;
  if (error !== undefined) return `${call} -> error: ${inOneLine(error)}`;
  if (sentAfter !== undefined)
    return `${call} -> no answer, nor to the ${counted(sentAfter, "call")} sent with it; any can be the cause`;
  const outcome = answer === null ? "no answer" : answerText(effect.method, answer);
  return outcome === "" ? call : `${call} -> ${outcome}`;
}
