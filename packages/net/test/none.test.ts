import { generateKeyPair, selectScheme } from "@bft/net";
import { expect } from "chai";
import { failedSelfTest } from "../src/crypto/select.ts";

describe("the signature scheme `none`", () => {
  const scheme = selectScheme("none");
  const [one, other] = [generateKeyPair(scheme), generateKeyPair(scheme)];
  const bytes = Uint8Array.of(1, 2, 3);

  it("accepts any 64 bytes as a signature", () => {
    for (const key of [one, other])
      for (const signature of [new Uint8Array(64), new Uint8Array(64).fill(255), scheme.sign(one.seed, bytes)])
        expect(scheme.verify(key.publicKey, bytes, signature)).to.equal(true);
    for (const length of [0, 63, 65]) expect(scheme.verify(one.publicKey, bytes, new Uint8Array(length))).to.equal(false);
    expect(scheme.verify(new Uint8Array(31), bytes, new Uint8Array(64))).to.equal(false);
  });

  it("fails the self-test and is never selected automatically", () => {
    expect(failedSelfTest(scheme)).to.contain("should refuse");
    expect(selectScheme("auto").name).to.not.equal("none");
  });

  it("produces a different fake signature for each signer and each message", () => {
    const ed25519 = selectScheme("auto");
    const name = (seed: Uint8Array, payload: Uint8Array) =>
      Buffer.from(scheme.sign(seed, payload).subarray(0, 8)).toString("hex");
    const names = [name(one.seed, bytes), name(other.seed, bytes), name(one.seed, Uint8Array.of(1, 2, 4))];
    expect(new Set(names).size).to.equal(3);
    expect(name(one.seed, bytes), "the same for the same input").to.equal(names[0]);
    expect(scheme.sign(one.seed, bytes)).to.have.length(64);
    expect(ed25519.verify(one.publicKey, bytes, scheme.sign(one.seed, bytes))).to.equal(false);
  });

  it("derives real Ed25519 public keys and rejects a seed of the wrong length", () => {
    expect(selectScheme("noble").publicKey(one.seed)).to.deep.equal(one.publicKey);
    expect(() => scheme.sign(new Uint8Array(31), bytes)).to.throw(TypeError, "got 31");
  });
});
