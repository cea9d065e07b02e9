import type { Digest } from "../../base/ids.ts";
import type { Ports } from "../../base/messages.ts";
import type { Service } from "../../state/service.ts";
import { hasUsableCode } from "../../state/service-code.ts";
import { type Hash, leafGroups, rootDigest, withLeaves } from "../../state/store/merkle.ts";
import { MerkleStore } from "../../state/store/store.ts";
import type { Snapshot } from "../../state/store/trie.ts";
import type { StateAt } from "../replication/replica-base.ts";
import { isUsable } from "../replication/replicated-state.ts";

/** Each part has about one mebibyte, so this limits a snapshot to about 4 GiB. */
export const PARTS_MAX = 4096;

/** Some leaves of the tree of the state after `seq`, from left to right. Parts are numbered from 0. */
export interface StatePart extends Omit<StateAt, "root"> {
  readonly part: number;
  readonly last: boolean;
  readonly leaves: readonly Uint8Array[];
}

/**
 * Encodes one part at a time, because a large state takes seconds.
 * The generator never ends: stop after the `last` part.
 */
export function* partsOf({ seq, stateDigest, root }: StateAt, bytesMax: number): Generator<StatePart, never> {
  const groups = leafGroups(root, bytesMax);
  let group = groups.next();
  for (let part = 0; ; part++) {
    const leaves = group.done === true ? [] : group.value;
    group = groups.next();
    yield { seq, stateDigest, part, last: group.done === true, leaves };
  }
}

export class ArrivingState {
  readonly #parts: (readonly Uint8Array[])[] = [];
  #root: Snapshot = null;

  get next(): number {
    return this.#parts.length;
  }

  /**
   * Returns false if the leaves cannot be read.
   * Each part is hashed when it arrives, because hashing a whole state takes seconds.
   */
  add(leaves: readonly Uint8Array[], hash: Hash): boolean {
    const grown = withLeaves(this.#root, leaves);
    if (grown === null) return false;
    this.#root = grown.root;
    rootDigest(grown.root, hash);
    this.#parts.push(leaves);
    return true;
  }

  finish(stateDigest: Digest, { ports: { hash }, service }: Readonly<{ ports: Pick<Ports, "hash">; service: Service }>) {
    if (rootDigest(this.#root, hash) !== stateDigest) return "snapshot-digest-mismatch";
    if (!isUsable(this.#root) || !hasUsableCode(new MerkleStore(this.#root), service)) return "snapshot-malformed";
    return { root: this.#root, parts: this.#parts };
  }
}
