import { Point } from "@noble/ed25519";
import { PUBLIC_KEY_BYTES } from "./scheme.js";
import { loadSodium, type Sodium } from "./sodium.js";

/** p, the field prime (RFC 8032 §5.1). */
const P = (1n << 255n) - 19n;

/** The four points of order 8 have this y or its negative. The other small-order points have y = 1, -1 and 0 (twice). */
const ORDER_8_Y = 0x7a03ac9277fdc74ec6cc392cfa53202a0f67100d760b3cba4fd84d3d706a17c7n;
const SMALL_ORDER_Y = [0n, 1n, P - 1n, ORDER_8_Y, P - ORDER_8_Y];

export function littleEndian(bytes: Uint8Array): bigint {
  return BigInt(`0x${Buffer.from(bytes).reverse().toString("hex")}`);
}

/** Ignores the top bit of the last byte, which is the sign of x (RFC 8032 §5.1.2). */
function yOf(point: Uint8Array): bigint {
  return BigInt.asUintN(255, littleEndian(point));
}

export function hasCanonicalY(point: Uint8Array): boolean {
  return yOf(point) < P;
}

/** Detects all eight small-order points, but only if their y is canonical. */
export function hasSmallOrderY(point: Uint8Array): boolean {
  return SMALL_ORDER_Y.includes(yOf(point));
}

/** Accepts only the strict encoding of RFC 8032 §5.1.3. */
export function decodePoint(bytes: Uint8Array): InstanceType<typeof Point> | null {
  try {
    return Point.fromBytes(bytes);
  } catch {
    return null;
  }
}

export interface KeyRefusal {
  readonly code: "key-length" | "key-not-canonical" | "key-not-on-curve" | "key-small-order" | "key-mixed-order";
  readonly detail: string;
}

/** Returns null for a valid public key, which is the canonical encoding of a point of prime order. */
export function vetPublicKey(bytes: Uint8Array, sodium: Sodium | null = loadSodium()): KeyRefusal | null {
  if (bytes.length !== PUBLIC_KEY_BYTES)
    return { code: "key-length", detail: `expected ${PUBLIC_KEY_BYTES} bytes, got ${bytes.length}` };
  // sodium takes 50 µs, but gives no reason for a refusal. The checks below give one, but take 1 ms.
  if (sodium?.crypto_core_ed25519_is_valid_point(bytes) === true) return null;
  if (!hasCanonicalY(bytes)) return { code: "key-not-canonical", detail: "its y coordinate is not below the field prime" };
  if (hasSmallOrderY(bytes))
    return { code: "key-small-order", detail: "it is a point of small order, so its signatures prove nothing" };
  const point = decodePoint(bytes);
  if (point === null) return { code: "key-not-on-curve", detail: "it is not a point on the curve" };
  if (!point.isTorsionFree()) return { code: "key-mixed-order", detail: "it has a small-order part" };
  return null;
}
