import { expect } from "chai";
import { linkText, readLink } from "../src/run/orders.ts";
import { isWebAddress } from "../src/share.ts";

describe("sharing", () => {
  it("offers a link only if other people can open it", () => {
    const local = [
      "file:///home/ann/bft-play.html",
      "http://localhost:8000/",
      "http://127.0.0.1/",
      "http://[::1]/",
      "about:blank",
    ];
    const web = ["https://example.org/play.html#chapter=2", "http://localhost.example.org/"];
    expect([...local, ...web].filter(isWebAddress)).to.deep.equal(web);
  });

  it("keeps both clusters of a chapter that shows two", () => {
    const link = { setup: { protocol: "raft", faults: 1, seed: 1, beside: "pbft" }, orders: [], t: 4000 };
    expect(readLink(linkText(link), ["raft", "pbft"])).to.deep.equal(link);
    expect(readLink(linkText(link), ["raft"])).to.equal(null);
  });
});
