import { expect } from "chai";
import { gapsIn } from "../../src/program-lies/invented/self-check.ts";

const TREE = { view: 1, votes: [{ signer: 0 }, { signer: 2 }], seal: "0x07" };
const pack = (tree) => ({ type: "vote", data: btoa(JSON.stringify(tree)) });
const unpack = ({ data }) => JSON.parse(atob(data));

describe("the check of an adapter's kit", () => {
  const CASES = [
    ["an exact kit", {}],
    ["another order of maps and sets", { forge: (_, { view, votes, seal }) => pack({ seal, votes: votes.toReversed(), view }) }],
    ["no tree", { show: () => null }, "no-fields", []],
    ["only empty objects", { show: () => ({ header: { $type: "Header" } }) }, "no-fields", []],
    ["a forgery that fails", { forge: () => null }, "not-rebuilt", []],
    ["a changed field", { forge: (_, tree) => pack({ ...tree, votes: [{ signer: 0 }] }) }, "damaged", ["votes.signer"]],
    ["the loss of a field that is not shown", { show: (body) => ({ view: unpack(body).view }) }, "damaged", []],
    ["a hidden field", { show: () => ({ votes: [{ $hidden: ["key"] }] }), forge: (body) => body }, "hidden", ["votes.key"]],
  ];
  for (const [name, own, kind, fields] of CASES)
    it(`reports ${kind ?? "nothing"} for ${name}`, () => {
      const adapter = { show: unpack, forge: (_, tree) => pack(tree), ...own };
      expect(gapsIn(pack(TREE), adapter)).to.eql(kind === undefined ? [] : [{ kind, fields }]);
    });
});
