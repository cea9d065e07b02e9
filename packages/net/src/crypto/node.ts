import { createPrivateKey, createPublicKey, sign, verify } from "node:crypto";
import { hasCanonicalY, hasSmallOrderY } from "./encodings.js";
import { cachedByKey, type SignatureScheme, withLengthChecks } from "./scheme.js";

/** The DER bytes before the 32-byte seed in a PKCS #8 Ed25519 private key (RFC 8410 §7). */
const PKCS8_PREFIX = Buffer.from("302e020100300506032b657004220420", "hex");

/**
 * node:crypto (OpenSSL), plus the checks that it lacks. OpenSSL accepts a small-order A or R, and a non-canonical A
 * (see `SignatureScheme`). A non-canonical R needs no check, because OpenSSL compares R with bytes that it has encoded itself.
 */
export function nodeScheme(): SignatureScheme {
  const secretKey = cachedByKey((seed) => {
    const privateKey = createPrivateKey({ key: Buffer.concat([PKCS8_PREFIX, seed]), format: "der", type: "pkcs8" });
    const { x } = createPublicKey(privateKey).export({ format: "jwk" });
    return { privateKey, publicKey: new Uint8Array(Buffer.from(x ?? "", "base64url")) };
  });
  // Null means that no signature by this key is valid. Importing a key takes 8 µs as JWK, but 195 µs as DER.
  const importKey = cachedByKey((key) => {
    if (!hasCanonicalY(key) || hasSmallOrderY(key)) return null;
    return createPublicKey({ format: "jwk", key: { kty: "OKP", crv: "Ed25519", x: key.toString("base64url") } });
  });
  return withLengthChecks({
    name: "node",
    publicKey: (seed) => secretKey(seed).publicKey.slice(),
    sign: (seed, bytes) => new Uint8Array(sign(null, bytes, secretKey(seed).privateKey)),
    verify(publicKey, bytes, signature) {
      if (hasSmallOrderY(signature.subarray(0, 32))) return false;
      const key = importKey(publicKey);
      return key !== null && verify(null, bytes, key, signature);
    },
  });
}
