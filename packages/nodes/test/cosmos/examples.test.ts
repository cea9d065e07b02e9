import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { expect } from "chai";
import { CLIENT_ACCOUNTS } from "../../src/cosmos/accounts.ts";
import { readExamples } from "../../src/cosmos/examples.ts";
import { examplesFor } from "../../src/cosmos/script.ts";
import type { ChainMessage } from "../../src/cosmos/sites.ts";
import { type ProtoFiles, SDK } from "./descriptors.ts";
import { chainWith, refusalOf, stranger } from "./support.ts";

const [ALICE, BOB, CONTRACT] = [stranger(1), stranger(2), stranger(3)];

const send = (from_address: string, to_address: string, denom = "stake") => ({
  "@type": "/cosmos.bank.v1beta1.MsgSend",
  ...{ from_address, to_address, amount: [{ denom, amount: "1" }] },
});

describe("the files of --examples", () => {
  const MESSAGE = send(ALICE, BOB);
  const TX = JSON.stringify({ body: { messages: [MESSAGE], memo: "" }, auth_info: {}, signatures: [] }, null, 2);
  let dir: string;
  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), "bft-examples-"));
  });
  afterEach(() => rmSync(dir, { recursive: true }));

  function fileWith(content: string | Buffer, name = "1.json"): string {
    writeFileSync(join(dir, name), content);
    return join(dir, name);
  }

  it("are read in the order of their numbers, without other files", async () => {
    for (const name of ["10-close.json", "2-bid.JSON", "1-open.json"]) fileWith(TX, name);
    for (const name of ["README.md", "._1-open.json"]) fileWith("no JSON", name);
    expect((await readExamples(dir)).map(({ source }) => basename(source))).to.deep.equal([
      "1-open.json",
      "2-bid.JSON",
      "10-close.json",
    ]);
  });

  it("can have the byte order mark and the line ends of Windows", async () => {
    const text = `\ufeff${TX}\n`.replaceAll("\n", "\r\n");
    for (const content of [text, Buffer.from(text, "utf16le")]) {
      const source = fileWith(content);
      expect(await readExamples(source)).to.deep.equal([{ source, messages: [MESSAGE] }]);
    }
  });

  it("have one transaction each", async () => {
    const refusal = await refusalOf(readExamples(fileWith(`${TX}\n${TX}\n`)));
    expect(refusal).to.match(/^--examples: .*1\.json: .*; save one transaction in each file, .*$/);
  });

  it("have whole transactions, with at least one message that has a type", async () => {
    for (const json of [MESSAGE, { body: { messages: [] } }, { body: { messages: [{ from_address: ALICE }] } }])
      expect(await refusalOf(readExamples(fileWith(JSON.stringify(json))))).to.match(
        /1\.json: it has no body\.messages; .*--generate-only/,
      );
  });

  it("must exist", async () => {
    expect(await refusalOf(readExamples(dir))).to.contain("the folder has no file whose name ends in .json");
    expect(await refusalOf(readExamples(join(dir, "gone")))).to.contain("there is no such file or folder");
  });
});

describe("the messages of --examples", () => {
  const TOY: ProtoFiles = {
    toy: {
      messages: {
        MsgCall: { sender: "address", msg: "JSON" },
        MsgDelegate: { delegator: "address", to: "validator" },
        MsgReport: { reporter: "validator" },
        MsgSwap: { parties: "address[]" },
      },
    },
  };

  async function adopted(...transactions: ChainMessage[][]) {
    const examples = transactions.map((messages, index) => ({ source: `${index}.json`, messages }));
    const chain = await chainWith({ ...SDK, ...TOY }, { examples });
    const [first = "", second = ""] = chain.addresses;
    return { chain, first, second, sent: examplesFor(chain).map(({ account, messages }) => [account, ...messages]) };
  }

  it("get one of bft's accounts for each signer, wherever they name it, and keep all other addresses", async () => {
    const call = (sender: string, owner: string) => ({ "@type": "/toy.MsgCall", sender, msg: { mint: { owner, at: CONTRACT } } });
    const { sent, first, second } = await adopted(
      [send(ALICE, BOB)],
      [send(BOB, CONTRACT, `factory/${ALICE}/gold`)],
      [call(ALICE, BOB)],
    );
    expect(sent).to.deep.equal([
      [0, send(first, second)],
      [1, send(second, CONTRACT, `factory/${first}/gold`)],
      [0, call(first, second)],
    ]);
  });

  it("get the chain's validators for those that they name", async () => {
    const delegate = (delegator: string, to: string) => ({ "@type": "/toy.MsgDelegate", delegator, to });
    const report = (reporter: string) => ({ "@type": "/toy.MsgReport", reporter });
    const validator = stranger(4, "cosmosvaloper");
    const named = await adopted([delegate(ALICE, validator)]);
    const ours = named.chain.validatorAt(CLIENT_ACCOUNTS);
    expect(named.sent).to.deep.equal([[0, delegate(named.first, ours)]]);
    expect((await adopted([report(validator)])).sent).to.deep.equal([[CLIENT_ACCOUNTS, report(ours)]]);
  });

  it("must fit the chain, and the refusal names their file", async () => {
    expect(await refusalOf(adopted([send(ALICE, BOB)], [{ "@type": "/toy.MsgGone" }]))).to.equal(
      "--examples: 1.json: the chain has no message /toy.MsgGone",
    );
    expect(await refusalOf(adopted([{ ...send(ALICE, BOB), colour: "red" }]))).to.match(/^--examples: 0\.json: .*"colour"/);
  });

  it("must have the same signer within a transaction", async () => {
    expect((await adopted([send(ALICE, BOB), send(ALICE, CONTRACT)])).sent).to.have.length(1);
    expect(await refusalOf(adopted([send(ALICE, BOB), send(BOB, ALICE)]))).to.match(/0\.json: .* several signers/);
  });

  it("must not need two signatures for one message", async () => {
    expect(await refusalOf(adopted([{ "@type": "/toy.MsgSwap", parties: [ALICE, BOB] }]))).to.match(
      /0\.json: .* several signers/,
    );
  });
});
