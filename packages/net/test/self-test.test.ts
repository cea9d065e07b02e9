import { selectScheme } from "@bft/net";
import { verify as nobleVerify } from "@noble/ed25519";
import { expect } from "chai";
import { nodeScheme } from "../src/crypto/ed25519.ts";
import type { SignatureScheme } from "../src/crypto/scheme.ts";
import { failedSelfTest } from "../src/crypto/select.ts";

describe("the self-test of a signature scheme", () => {
  const honest = selectScheme("noble");
  const judging = (verify: SignatureScheme["verify"]): SignatureScheme => ({ ...honest, verify });

  it("accepts sodium, node and noble", () => {
    const schemes = [selectScheme("auto"), nodeScheme(), honest];
    expect(schemes.map(({ name }) => name)).to.deep.equal(["sodium", "node", "noble"]);
    for (const scheme of schemes) expect(failedSelfTest(scheme)).to.equal(null);
  });

  it("detects a library that multiplies by the cofactor", () => {
    const cofactored = judging((publicKey, bytes, signature) => nobleVerify(signature, bytes, publicKey, { zip215: false }));
    expect(failedSelfTest(cofactored)).to.equal('it should refuse "small-order R (speccheck 2)", but does not');
  });

  it("detects a library that rejects everything", () => {
    expect(failedSelfTest(judging(() => false))).to.contain("should accept");
  });
});
