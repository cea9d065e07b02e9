import { PAYLOAD_BYTES_MAX } from "@bft/core";
import { addProtocol, type CustomProtocol, protocolNamed } from "@bft/core/protocols";
import { expect } from "chai";
import minimmit from "../../src/protocols/one-file/minimmit.ts";
import { adviceAbout, ignoredFieldOf } from "../../src/runtime/one-file/fields.ts";
import type { Message } from "../../src/runtime/one-file/interface.ts";
import { extentOf } from "../../src/runtime/one-file/replica/state.ts";
import { largestMessages } from "../../src/runtime/one-file/table/sizes.ts";
import { type MessageTable, tableOf } from "../../src/runtime/one-file/table/table.ts";
import { batchNamed, digestOf } from "../support/forge.ts";
import { certified, reasonsIn, replicaWith, saying, vote } from "../support/hosted.ts";
import { PAGE } from "../support/page.ts";

const TABLE = {
  messages: {
    vote: { view: "number" },
    news: { step: "integer", isLast: "boolean", note: "text | null", id: "digest", entries: "entry[2]", qc: "qc | null" },
  },
  records: { entry: { batch: "batch | null" } },
};
const news = {
  kind: "news",
  step: -1,
  isLast: true,
  note: null,
  id: digestOf("a"),
  entries: [{ batch: batchNamed("a") }],
  qc: null,
};
const USUAL = { checkpointInterval: 128, batchBytesMax: 1 << 18, batchOperationsMax: 1024 };

const declaring = (declared: object) => () => replicaWith(() => ({ advance() {} }), declared as Partial<CustomProtocol>);

describe("a protocol's table of messages", () => {
  function hearing(message: Message) {
    const heard: string[] = [];
    const { hosted } = replicaWith(() => ({ onMessage: ({ kind }) => void heard.push(kind) }), TABLE);
    hosted.hear([0, message]);
    return [...heard, ...reasonsIn(hosted.machine.effects)];
  }

  it("lets a declared message through, with its fields in any order", () => {
    const { step, ...rest } = news;
    expect(hearing({ ...rest, step, qc: certified("qc", vote) })).to.deep.equal(["news"]);
  });

  const wrong: Readonly<Record<string, Message>> = {
    "another kind": { kind: "gossip" },
    "a further field": { ...vote, pad: "x" },
    "a missing field": { ...news, step: undefined },
    "a negative number": { ...vote, view: -1 },
    "a text for a boolean": { ...news, isLast: "yes" },
    "a text that is too long": { ...news, note: "x".repeat(101) },
    "a text that is no digest": { ...news, id: "00" },
    "null where none is declared": { ...news, entries: null },
    "a list that is too long": { ...news, entries: [{ batch: null }, { batch: null }, { batch: null }] },
    "a further field in a record": { ...news, entries: [{ batch: null, pad: 1 }] },
    "a padded vote inside a certificate": { ...news, qc: certified("qc", { ...vote, pad: "x" }) },
    "a certificate with more votes than it needs": { ...news, qc: certified("qc", vote, [0, 1, 2, 3]) },
  };
  for (const [what, message] of Object.entries(wrong))
    it(`drops a message with ${what}`, () => expect(hearing(message)).to.deep.equal(["malformed"]));

  it("gives equal votes equal bytes, and drops a vote with its fields in another order", () => {
    const table = {
      messages: { vote: { view: "number", id: "number" } },
      certificates: { qc: { of: "vote", same: ["view", "id"] } },
    };
    const { hosted } = replicaWith((replica) => ({ advance: () => replica.tell({ id: 2, view: 1, kind: "vote" }) }), table);
    expect(hosted.machine.said("own")).to.deep.equal([saying(3, { kind: "vote", view: 1, id: 2 }).message]);
    hosted.hear([0, { kind: "vote", id: 2, view: 1 }]);
    expect(reasonsIn(hosted.machine.effects)).to.deep.equal(["malformed"]);
  });

  it("names the field if the protocol's own code tells something else", () => {
    const telling = (message: Message) => () => replicaWith((replica) => ({ advance: () => replica.tell(message) }), TABLE);
    expect(telling({ ...news, entries: [{ batch: 7 }] })).to.throw("tell(): news.entries[0].batch must be a batch");
    expect(telling({ kind: "vot" })).to.throw("tell(): vot is no declared kind of message");
  });

  const mistakes: Readonly<Record<string, object>> = {
    'vote.view has the unknown type "numbr"; did you mean "number"?': { messages: { vote: { view: "numbr" } } },
    "vote.all: a list needs a limit": { messages: { vote: { view: "number", all: "digest[]" } } },
    'news.lock: only a field "qc" can contain a qc': { messages: { ...TABLE.messages, news: { lock: "qc" } } },
    "vote.view needs a type in quotes": { messages: { vote: { view: Number } } },
    'a vote has no field "view"': { messages: { vote: { round: "number" } } },
    "a node can't contain itself": {
      messages: { vote: { view: "number", top: "node" } },
      records: { node: { next: "node | null" } },
    },
    'the message "vote" can contain a certificate of such messages': { messages: { vote: { view: "number", qc: "qc | null" } } },
    'with 4 replicas, a message "all" can have 26,838,342 bytes': {
      ...TABLE,
      messages: { ...TABLE.messages, all: { entries: "entry[100]" } },
    },
  };
  for (const [error, declared] of Object.entries(mistakes))
    it(`is refused: ${error}`, () => expect(declaring(declared)).to.throw(RangeError, error));

  it("bounds the size of each kind closely", () => {
    const protocol = { ...TABLE, certificates: { qc: { of: "vote", same: ["view"] } } } as unknown as CustomProtocol;
    const extent = {
      ...extentOf(protocol, protocolNamed("pbft").quorums(4, 1), USUAL),
      batchBytes: batchNamed("a").bytes.length,
    };
    const bound = largestMessages(tableOf(protocol) as MessageTable, extent).get("news")?.bytes ?? 0;
    const most = Number.MAX_SAFE_INTEGER;
    const entries = [{ batch: batchNamed("a") }, { batch: batchNamed("b") }];
    const largest = {
      ...news,
      step: -most,
      isLast: false,
      note: "\0".repeat(100),
      entries,
      qc: certified("qc", { ...vote, view: most }),
    };
    expect(saying(0, largest, 2 ** 33).payload.length).to.be.within(0.9 * bound, bound);
  });

  it("fits into a frame in each shipped protocol, with the largest batches or in a large cluster", () => {
    addProtocol("./minimmit.js", minimmit);
    const why = (name: string, faults: number, limits: Partial<typeof USUAL>) => {
      const { quorums, replicasFor, checkpointIntervalMax, whyTooLarge } = protocolNamed(name);
      const system = quorums(replicasFor(faults), faults);
      return whyTooLarge?.(system, { ...USUAL, checkpointInterval: Math.min(128, checkpointIntervalMax(system)), ...limits });
    };
    const largest = { batchBytesMax: 4 << 20, batchOperationsMax: 16_384 };
    expect([why("hotstuff", 85, largest), why("tendermint", 85, largest), why("./minimmit.js", 51, largest)]).to.deep.equal([
      null,
      null,
      null,
    ]);
    expect([why(PAGE, 10, largest), why(PAGE, 33, {})]).to.deep.equal([null, null]);
    expect(why(PAGE, 85, {})).to.match(
      /^with 256 replicas, a message "new-view" can have [\d,]+ bytes, but there is room for 8,388,533/,
    );
    expect(PAYLOAD_BYTES_MAX).to.equal(8_388_533);
  });

  it("is recommended to a module without one, whose field `messages` can mean something else", () => {
    const earlier = { tolerates: "lies", certificates: {}, messages: ["vote"], start: () => ({}) } as unknown as CustomProtocol;
    expect(adviceAbout("mine.js", earlier)).to.match(/^note: mine\.js does not declare its messages, so one liar might pad/);
    expect(ignoredFieldOf(earlier)?.path).to.deep.equal(["messages"]);
    expect(adviceAbout("mine.js", { ...earlier, ...TABLE })).to.equal(null);
  });
});
