// An ABCI application whose validators put a price into their votes. The proposer injects the prices as JSON.
// It is correct, unless its argument names one of the `MISTAKES`.
import { createHash } from "node:crypto";
import { createServer } from "node:net";
import * as abci from "../../../packages/nodes/src/abci/messages.ts";
import { boundsOf, encodeField, fieldsOf, listAt, NO_BYTES, withLength } from "../../../packages/nodes/src/abci/protobuf.ts";

const MISTAKES = ["trusts-late-votes", "keeps-refused-blocks", "dies-of-false-commit"] as const;
const mistake = MISTAKES.find((name) => name === process.argv[2]);

type Quote = Readonly<{ validator: string; price: string }>;

const MARK = "quotes";
const VALIDATORS = 4;
let hash = NO_BYTES;

const isPrice = (text: unknown) => typeof text === "string" && /^[1-9]\d{0,5}$/.test(text);
const verdict = (isAccepted: boolean) => encodeField(1, isAccepted ? 1n : 2n);

function execute(txs: readonly Buffer[]): void {
  hash = createHash("sha256")
    .update(Buffer.concat([hash, ...txs]))
    .digest();
}

function hasQuotes(tx = NO_BYTES): boolean {
  try {
    const quotes: readonly Quote[] = JSON.parse(tx.toString().slice(MARK.length));
    return quotes.every(({ price }) => isPrice(price)) && new Set(quotes.map(({ validator }) => validator)).size > 2;
  } catch {
    return false;
  }
}

function prepareProposal(request: Buffer): Buffer {
  const { height, mempool, commit, bytesMax } = abci.readPrepareProposal(request);
  if (height === 1) return abci.withProposal(NO_BYTES, mempool);
  if (mistake === "dies-of-false-commit" && commit.votes.length !== VALIDATORS) throw new Error("CometBFT lists each validator");
  const votes = commit.votes.filter(({ flag }) => flag === "commit");
  const quotes = votes.map(({ address, extension }): Quote => ({ validator: address, price: Buffer.from(extension).toString() }));
  const kept = quotes.filter(({ price }) => mistake === "trusts-late-votes" || isPrice(price));
  const txs = [Buffer.from(MARK + JSON.stringify(kept)), ...mempool];
  while (abci.sizeOfProposal(txs) > bytesMax) txs.pop();
  return abci.withProposal(NO_BYTES, txs);
}

function processProposal(request: Buffer): Buffer {
  const { height, txs } = abci.readBlock(request);
  const isValid = height === 1 || hasQuotes(txs[0]);
  if (!isValid && mistake === "keeps-refused-blocks") execute(txs);
  return verdict(isValid);
}

function finalizeBlock(request: Buffer): Buffer {
  const txs = listAt(fieldsOf(request), 1);
  execute(txs);
  return Buffer.concat([...txs.map(() => encodeField(2, NO_BYTES)), encodeField(5, hash)]);
}

const HANDLERS: Readonly<Record<number, (request: Buffer) => Buffer>> = {
  // InitChain enables vote extensions from height 1 on.
  5: () => encodeField(1, encodeField(5, encodeField(1, 1n))),
  [abci.METHODS.PrepareProposal.field]: prepareProposal,
  [abci.METHODS.ProcessProposal.field]: processProposal,
  [abci.METHODS.ExtendVote.field]: (request) => encodeField(1, Buffer.from(`${1_000 + abci.heightOfExtendVote(request)}`)),
  [abci.METHODS.VerifyVoteExtension.field]: (request) =>
    verdict(isPrice(abci.readVerifyVoteExtension(request).extension.toString())),
  [abci.METHODS.FinalizeBlock.field]: finalizeBlock,
};

createServer({ noDelay: true }, (socket) => {
  let unread = NO_BYTES;
  socket.on("error", () => socket.destroy());
  socket.on("data", (chunk: Buffer) => {
    unread = Buffer.concat([unread, chunk]);
    for (let next = boundsOf(unread); next !== null && next.end <= unread.length; next = boundsOf(unread)) {
      for (const { number, value } of fieldsOf(unread.subarray(next.start, next.end)))
        socket.write(withLength(encodeField(number + 1, HANDLERS[number]?.(value as Buffer) ?? NO_BYTES)));
      unread = unread.subarray(next.end);
    }
  });
}).listen(Number(process.env["ABCI_PORT"]), "127.0.0.1");
