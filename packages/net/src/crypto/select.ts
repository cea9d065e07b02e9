import { fromHex } from "@bft/core";
import { nobleScheme, nodeScheme, sodiumScheme } from "./ed25519.ts";
import { nameFor, type SignatureScheme, schemeOf } from "./scheme.ts";

/**
 * Every implementation except `none` must first pass a self-test.
 * Otherwise, a library update could change the verification rule and split the cluster.
 * @throws TypeError if the implementation fails the self-test
 */
export function selectScheme(name: "auto" | "noble" | "none"): SignatureScheme {
  if (name === "none") return noneScheme(selectScheme("auto"));
  if (name === "noble") return passing(nobleScheme());
  const scheme = sodiumScheme();
  return scheme !== null && failedSelfTest(scheme) === null ? signingLongWithOpenSsl(scheme) : passing(nodeScheme());
}

/** libsodium is faster on the curve, but OpenSSL has the faster SHA-512, and signing hashes the message twice. */
const LONG_MESSAGE_BYTES = 32 << 10;

/** Signing is deterministic, so both libraries make the same signature. Only `sodium` gives verdicts. */
function signingLongWithOpenSsl(sodium: SignatureScheme): SignatureScheme {
  const openSsl = nodeScheme();
  return { ...sodium, sign: (seed, bytes) => (bytes.length < LONG_MESSAGE_BYTES ? sodium : openSsl).sign(seed, bytes) };
}

function passing(scheme: SignatureScheme): SignatureScheme {
  const failed = failedSelfTest(scheme);
  if (failed !== null) throw new TypeError(`signature scheme ${scheme.name} cannot be used: ${failed}`);
  return scheme;
}

/** NOTHING IS AUTHENTICATED: ANYONE CAN SPEAK FOR ANYONE. Use this only to measure what signatures cost. */
function noneScheme(keys: SignatureScheme): SignatureScheme {
  const derive = (seed: Uint8Array) => {
    const publicKey = keys.publicKey(seed);
    return { publicKey, sign: (bytes: Uint8Array) => nameFor(publicKey, bytes) };
  };
  return schemeOf("none", derive, () => true);
}

/** One valid signature, and four that our rule refuses but some Ed25519 libraries accept. */
const KNOWN_ANSWERS = [
  {
    title: "RFC 8032 §7.1 test 2",
    accept: true,
    publicKey: "3d4017c3e843895a92b70aa74d1b7ebc9c982ccf2ec4968cc0cd55f12af4660c",
    message: "72",
    signature:
      "92a009a9f0d4cab8720e820b5f642540a2b27b5416503f8fb3762223ebdb69da085ac1e43e15996e458f3613d0f11d8c387b2eaeb4302aeeb00d291612bb0c00",
  },
  {
    title: "small-order A (speccheck 1)",
    accept: false,
    publicKey: "c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac03fa",
    message: "9bd9f44f4dcc75bd531b56b2cd280b0bb38fc1cd6d1230e14861d861de092e79",
    signature:
      "f7badec5b8abeaf699583992219b7b223f1df3fbbea919844e3f7c554a43dd43a5bb704786be79fc476f91d3f3f89b03984d8068dcf1bb7dfc6637b45450ac04",
  },
  {
    title: "small-order R (speccheck 2)",
    accept: false,
    publicKey: "f7badec5b8abeaf699583992219b7b223f1df3fbbea919844e3f7c554a43dd43",
    message: "aebf3f2601a0c8c5d39cc7d8911642f740b78168218da8471772b35f9d35b9ab",
    signature:
      "c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac03fa8c4bd45aecaca5b24fb97bc10ac27ac8751a7dfe1baff8b953ec9f5833ca260e",
  },
  {
    title: "valid only with the cofactor (speccheck 4)",
    accept: false,
    publicKey: "cdb267ce40c5cd45306fa5d2f29731459387dbf9eb933b7bd5aed9a765b88d4d",
    message: "e47d62c63f830dc7a6851a0b1f33ae4bb2f507fb6cffec4011eaccd55b53f56c",
    signature:
      "160a1cb0dc9c0258cd0a7d23e94d8fa878bcb1925f2c64246b2dee1796bed5125ec6bc982a269b723e0668e540911a9a6a58921d6925e434ab10aa7940551a09",
  },
  {
    title: "S >= L (speccheck 6)",
    accept: false,
    publicKey: "442aad9f089ad9e14647b1ef9099a1ff4798d78589e66f28eca69c11f582a623",
    message: "85e241a07d148b41e47d62c63f830dc7a6851a0b1f33ae4bb2f507fb6cffec40",
    signature:
      "e96f66be976d82e60150baecff9906684aebb1ef181f67a7189ac78ea23b6c0e547f7690a0e2ddcd04d87dbc3490dc19b3b3052f7ff0538cb68afb369ba3a514",
  },
];

export function failedSelfTest(scheme: SignatureScheme): string | null {
  for (const { title, accept, publicKey, message, signature } of KNOWN_ANSWERS) {
    if (scheme.verify(fromHex(publicKey), fromHex(message), fromHex(signature)) !== accept)
      return `it should ${accept ? "accept" : "refuse"} "${title}", but does not`;
  }
  return null;
}
