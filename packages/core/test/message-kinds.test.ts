import { doubtAboutKinds, type Protocol, whyNoMessageKinds } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { expect } from "chai";
import { protocolOfModule } from "../src/runtime/one-file/protocol.ts";

describe("the kinds of message that a link fault names", () => {
  it("must all be kinds of the protocol", () => {
    const pbft = protocolNamed("pbft");
    expect(whyNoMessageKinds(pbft, ["prepare", "commit"])).to.equal(null);
    expect(whyNoMessageKinds(pbft, ["prepare", "comit"])).to.contain('send each other no "comit"');
    expect(doubtAboutKinds(protocolNamed("tendermint"), ["prevote"])).to.equal(null);
  });

  it("get a warning if a protocol without a table names them nowhere", () => {
    const file = { phases: ["propose", "vote"], certificates: { qc: { of: "ack", same: ["digest"] } }, start: () => ({}) };
    const protocol = protocolOfModule("./mine.js", file) as unknown as Protocol;
    expect(whyNoMessageKinds(protocol, ["voet"])).to.equal(null);
    expect(doubtAboutKinds(protocol, ["vote", "ack", "checkpoint"])).to.equal(null);
    expect(doubtAboutKinds(protocol, ["vote", "voet"])).to.contain(`bft can't tell whether it sends "voet";`);
  });
});
