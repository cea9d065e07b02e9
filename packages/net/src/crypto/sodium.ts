import { existsSync } from "node:fs";
import { createRequire, Module } from "node:module";
import { dirname, join } from "node:path";
import { newBytes } from "@bft/core";
import { cachedByKey, PUBLIC_KEY_BYTES, SIGNATURE_BYTES, type SignatureScheme, withLengthChecks } from "./scheme.js";

/** The part of sodium-native 5.1 that we use. The package has no types. */
export interface Sodium {
  crypto_sign_seed_keypair(publicKey: Uint8Array, secretKey: Uint8Array, seed: Uint8Array): void;
  crypto_sign_detached(signature: Uint8Array, message: Uint8Array, secretKey: Uint8Array): void;
  crypto_sign_verify_detached(signature: Uint8Array, message: Uint8Array, publicKey: Uint8Array): boolean;
  crypto_core_ed25519_is_valid_point(point: Uint8Array): boolean;
}

let loaded: Sodium | null | undefined;

/** Returns null if the library can't be loaded, for example on a platform without a prebuilt binary. */
export function loadSodium(): Sodium | null {
  if (loaded !== undefined) return loaded;
  try {
    const require = createRequire(import.meta.url);
    loadBinary(require);
    loaded = require("sodium-native") as Sodium;
  } catch {
    loaded = null;
  }
  return loaded;
}

/** sodium-native searches many folders for its binary, which takes 20 ms. So look in the usual folder first. */
function loadBinary(require: NodeJS.Require): void {
  const loader = require.resolve("sodium-native/binding.js");
  const binary = join(dirname(loader), "prebuilds", `${process.platform}-${process.arch}`, "sodium-native.node");
  // Alpine Linux cannot run the binary in the usual folder.
  if (!existsSync(binary) || existsSync("/etc/alpine-release")) return;
  const found = new Module(loader);
  found.exports = require(binary);
  found.loaded = true;
  require.cache[loader] = found;
}

/** The fastest implementation. libsodium already follows the cluster's verification rule. */
export function sodiumScheme(sodium: Sodium): SignatureScheme {
  const keyPair = cachedByKey((seed) => {
    const publicKey = new Uint8Array(PUBLIC_KEY_BYTES);
    const secretKey = new Uint8Array(64);
    sodium.crypto_sign_seed_keypair(publicKey, secretKey, seed);
    return { publicKey, secretKey };
  });
  return withLengthChecks({
    name: "sodium",
    publicKey: (seed) => keyPair(seed).publicKey.slice(),
    sign(seed, bytes) {
      const signature = newBytes(SIGNATURE_BYTES);
      sodium.crypto_sign_detached(signature, bytes, keyPair(seed).secretKey);
      return signature;
    },
    verify: (publicKey, bytes, signature) => sodium.crypto_sign_verify_detached(signature, bytes, publicKey),
  });
}
