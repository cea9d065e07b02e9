import { PROTOCOL_NAMES } from "@bft/core/protocols";
import { lieOf, readLiesWith } from "@bft/lies";
import { expect } from "chai";
import { assert, constantFrom, property, string } from "fast-check";
import { type Link, linkText, readLink, translated } from "../src/run/orders.ts";

const link: Link = {
  setup: { protocol: "pbft", faults: 1, seed: 7 },
  orders: [
    { at: 4000.5, order: { kind: "byzantine", replicas: [0], behaviour: "equivocate" } },
    { at: 4050.5, order: { kind: "submit", client: 1, operations: ["cas seat free Zoë & co"] } },
    { at: 4063.5, order: { kind: "partition", groups: [[0, 1], [2]] } },
    { at: 5000.5, order: { kind: "heal" } },
    { at: 5100.5, order: { kind: "kill", replicas: [3] } },
  ],
  t: 6000,
};

describe("a shared link", () => {
  it("contains the whole run", () => {
    expect(readLink(linkText(link), PROTOCOL_NAMES)).to.deep.equal(link);
  });

  it("describes each action in the same words as the command line", () => {
    expect(new URLSearchParams(linkText(link)).getAll("do")[0]).to.equal("4000.5 byzantine 0 equivocate");
  });

  it("can contain a lie that the user wrote, which works with every protocol", () => {
    readLiesWith((path) => lieOf(path === "./attack.js" ? () => undefined : undefined, path));
    const order = { kind: "byzantine", replicas: [0], behaviour: "./attack.js" } as const;
    const own: Link = { ...link, orders: [{ at: 4000.5, order }] };
    expect(readLink(linkText(own), PROTOCOL_NAMES)).to.deep.equal(own);
    expect(readLink(linkText(own).replace("attack", "missing"), PROTOCOL_NAMES)).to.equal(null);
    expect(translated(own.orders, { ...own.setup, protocol: "raft" })).to.deep.equal(own.orders);
  });

  for (const [what, from, to] of [
    ["a protocol that does not exist", "pbft", "gossip"],
    ["more faults than the page can show", "f=1", "f=9"],
    ["a replica that does not exist", "kill+3", "kill+4"],
    ["an unknown Byzantine behaviour", "equivocate", "flatter"],
    ["actions that are not in chronological order", "5+kill", "5-kill"],
    ["a client that does not exist", "submit+1", "submit+9"],
    ["a replica on both sides of a partition", "0%2C1+2", "0%2C1+1"],
    ["a time later than any run can reach", "at=6000", "at=99999999"],
  ] as const)
    it(`is rejected if it contains ${what}`, () => {
      const text = linkText(link);
      expect(text).to.contain(from);
      expect(readLink(text.replace(from, to), PROTOCOL_NAMES)).to.equal(null);
    });

  it("never causes an exception, even if its text is damaged", async () => {
    await assert(
      property(string(), constantFrom("", "do=", "&do=4000.5+", "&seed="), (text, where) => {
        readLink(text, PROTOCOL_NAMES);
        readLink(`${linkText(link)}${where}${text}`, PROTOCOL_NAMES);
      }),
      { numRuns: 1_000 },
    );
  });
});
