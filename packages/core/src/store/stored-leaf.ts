import type { Digest } from "../ids.js";
import { invariant } from "../invariant.js";
import { decodeNode } from "./merkle.js";
import type { Leaf } from "./trie.js";

/** A leaf from a file, decoded on first use. So a large state loads much sooner, and unused entries stay outside of the heap. */
export class StoredLeaf implements Leaf {
  readonly kind = "leaf";
  readonly owner = null;
  readonly size: number;
  readonly sample: string;
  digest: Digest | null;
  encoded: Uint8Array | null;
  #decoded: Leaf | null = null;

  /** @param encoded what `encodeLeaf` returned; the caller has checked that the file is intact */
  constructor(encoded: Uint8Array, { size, sample, digest }: Pick<Leaf, "size" | "sample" | "digest">) {
    this.size = size;
    this.sample = sample;
    this.digest = digest;
    this.encoded = encoded;
  }

  get keys(): readonly string[] {
    return this.#entries().keys;
  }

  get values(): readonly string[] {
    return this.#entries().values;
  }

  get entryDigests(): (Digest | null)[] {
    return this.#entries().entryDigests;
  }

  #entries(): Leaf {
    if (this.#decoded !== null) return this.#decoded;
    const node = this.encoded === null ? null : decodeNode(this.encoded);
    invariant(node?.ok === true && node.message.kind === "leaf", "the file contains what this replica wrote");
    this.encoded = null;
    this.#decoded = node.message;
    return node.message;
  }
}
