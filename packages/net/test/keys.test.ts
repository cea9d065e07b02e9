import { chmodSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { clientId, clientPrincipal, replicaId, replicaPrincipal } from "@bft/core";
import {
  generateKeyPair,
  KeyFileError,
  Keyring,
  type PrincipalKey,
  portsOf,
  readKeyFile,
  selectScheme,
  sha256,
  writeKeyFile,
} from "@bft/net";
import { expect } from "chai";
import { MIXED_ORDER_KEY } from "./support/crypto-vectors.ts";

const scheme = selectScheme("auto");
const replica0: PrincipalKey = { principal: replicaPrincipal(replicaId(0)), ...generateKeyPair(scheme) };
const client0: PrincipalKey = { principal: clientPrincipal(clientId(0)), ...generateKeyPair(scheme) };

describe("key file storage", () => {
  let folder: string;
  let file: string;

  beforeEach(() => {
    folder = mkdtempSync(path.join(tmpdir(), "bft-keys-"));
    file = path.join(folder, "replica-0.json");
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  it("writes a key file that only the owner can read", () => {
    writeKeyFile(file, replica0);
    expect(statSync(file).mode & 0o777).to.equal(0o600);
    expect(readKeyFile(file)).to.deep.equal(replica0);
  });

  for (const mode of [0o640, 0o604, 0o620, 0o644]) {
    it(`rejects a key file with mode ${mode.toString(8)}`, () => {
      writeKeyFile(file, replica0);
      chmodSync(file, mode);
      const sentence = `other users can access key file ${file} (mode 0${mode.toString(8)}); run: chmod 600 ${file}`;
      expect(() => readKeyFile(file))
        .to.throw(KeyFileError)
        .with.property("message", sentence);
    });
  }

  it("does not overwrite an existing key file", () => {
    writeKeyFile(file, replica0);
    expect(() => writeKeyFile(file, client0)).to.throw(KeyFileError, `key file ${file} cannot be written: it already exists`);
    expect(readKeyFile(file)).to.deep.equal(replica0);
  });

  it("names the missing key file in the error message", () => {
    expect(() => readKeyFile(file)).to.throw(
      KeyFileError,
      `key file ${file} cannot be read (it does not exist); restore a copy of it`,
    );
  });

  const damages: readonly (readonly [title: string, damage: (json: Record<string, unknown>) => unknown, says: string])[] = [
    ["an unsupported version", (json) => ({ ...json, version: 2 }), "expected version 1"],
    ["an unsupported algorithm", (json) => ({ ...json, algorithm: "rsa" }), "algorithm ed25519"],
    ["an unknown role", (json) => ({ ...json, role: "king" }), 'role must be "replica", "client" or "operator"'],
    ["a negative id", (json) => ({ ...json, id: -1 }), "id must be an integer >= 0"],
    ["a short seed", (json) => ({ ...json, seed: "00" }), "64 hexadecimal digits"],
    ["no public key", ({ publicKey: _, ...json }) => json, "64 hexadecimal digits"],
    ["null instead of an object", () => null, "not a JSON object"],
  ];
  for (const [title, damage, says] of damages) {
    it(`rejects a key file with ${title}`, () => {
      writeKeyFile(file, replica0);
      writeFileSync(file, JSON.stringify(damage(JSON.parse(readFileSync(file, "utf8")))));
      expect(() => readKeyFile(file)).to.throw(KeyFileError, says);
    });
  }

  it("keeps the content of an invalid key file out of the error message", () => {
    writeFileSync(file, "seed: 1234", { mode: 0o600 });
    expect(() => readKeyFile(file))
      .to.throw(KeyFileError, "it is not a JSON object")
      .with.property("message")
      .that.does.not.contain("1234");
  });
});

describe("Keyring", () => {
  const clusterId = new Uint8Array(16).fill(1);
  const keys = [replica0, client0];
  const signers = { replica0: replicaPrincipal(replicaId(0)), client0: clientPrincipal(clientId(0)) };
  const options = { scheme, clusterId, self: replica0.principal, seed: replica0.seed, keys };
  const payload = Uint8Array.of(1, 2, 3);

  it("accepts a signature only for the right signer and payload", () => {
    const ports = portsOf(new Keyring(options));
    const signature = ports.sign(payload);
    expect(ports.verify(signers.replica0, payload, signature)).to.equal(true);
    expect(ports.verify(signers.client0, payload, signature)).to.equal(false);
    expect(ports.verify(replicaPrincipal(replicaId(1)), payload, signature)).to.equal(false);
    expect(ports.verify(signers.replica0, Uint8Array.of(1, 2), signature)).to.equal(false);
  });

  it("rejects a signature that was made for another purpose or another cluster", () => {
    const keyring = new Keyring(options);
    const other = new Keyring({ ...options, clusterId: new Uint8Array(16).fill(2) });
    const signature = keyring.sign("bft message", payload);
    expect(keyring.verify("bft message", replica0.principal, payload, signature)).to.equal(true);
    expect(keyring.verify("bft handshake", replica0.principal, payload, signature)).to.equal(false);
    expect(other.verify("bft message", replica0.principal, payload, signature)).to.equal(false);
  });

  it("signs the protocol version and the cluster id together with each payload", () => {
    const prefix = Buffer.concat([Buffer.from("bft message"), Uint8Array.of(2), clusterId]);
    for (const size of [0, 3, (1 << 16) - 1, 1 << 16, (1 << 16) + 1, 300_000]) {
      const large = new Uint8Array(size).fill(7);
      const expected = scheme.sign(replica0.seed, Buffer.concat([prefix, large]));
      expect(new Keyring(options).sign("bft message", large), `${size} bytes`).to.deep.equal(expected);
    }
  });

  const mistakes: readonly (readonly [title: string, change: Partial<typeof options>, says: string])[] = [
    ["a cluster id of 15 bytes", { clusterId: new Uint8Array(15) }, "16 bytes, got 15"],
    ["an owner that is not listed", { keys: [client0] }, "replica 0 is not in the cluster's list"],
    ["a seed that belongs to another key", { seed: client0.seed }, "the secret key of replica 0 does not match"],
    [
      "a principal listed twice",
      { keys: [replica0, { ...client0, principal: replica0.principal }] },
      "replica 0 is listed twice",
    ],
    [
      "one key for two principals",
      { keys: [replica0, { ...replica0, principal: client0.principal }] },
      "two principals have the public key",
    ],
    [
      "an invalid public key",
      { keys: [replica0, { ...client0, publicKey: MIXED_ORDER_KEY }] },
      "the public key of client 0 is invalid: it has a small-order part",
    ],
  ];
  for (const [title, change, says] of mistakes) {
    it(`rejects ${title}`, () => expect(() => new Keyring({ ...options, ...change })).to.throw(TypeError, says));
  }

  it("`sha256` returns a lower-case hexadecimal hash (FIPS 180-2, B.1)", () => {
    expect(sha256(new TextEncoder().encode("abc"))).to.equal("ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
  });
});

describe("a short message that a replica repeats", () => {
  const replica1 = { principal: replicaPrincipal(replicaId(1)), ...generateKeyPair(scheme) };
  const self = replicaPrincipal(replicaId(0));
  const { seed } = replica0;
  const newKeyring = () => new Keyring({ scheme, clusterId: new Uint8Array(16), keys: [replica0, replica1], self, seed });

  it("is signed once and checked once", () => {
    const keyring = newKeyring();
    for (const payload of [1, 1, 1, 2].map((byte) => Uint8Array.of(byte)))
      expect(keyring.verifyMessage(self, payload, keyring.signMessage(payload))).to.equal(true);
    expect(keyring.signatures).to.deep.equal({ made: 2, checked: 2 });
  });

  it("does not vouch for another signer, signature or payload", () => {
    const keyring = newKeyring();
    const payload = Uint8Array.of(1);
    const signature = keyring.signMessage(payload);
    expect(keyring.verifyMessage(self, payload, signature)).to.equal(true);
    for (const signer of [replica1.principal, replica1.principal, clientPrincipal(clientId(0))])
      expect(keyring.verifyMessage(signer, payload, signature)).to.equal(false);
    expect(keyring.verifyMessage(self, payload, signature.toReversed())).to.equal(false);
    expect(keyring.verifyMessage(self, payload.fill(2), signature)).to.equal(false);
  });
});
