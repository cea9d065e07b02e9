import {
  type AnyBlock,
  blockOf,
  type Link,
  type MessageBase,
  type MessageTable,
  NOTHING_SAVED,
  quorumSize,
  range,
  replicaId,
  replicaPrincipal,
} from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import type { Message } from "../../src/runtime/one-file/interface.ts";
import { type Route, routeClaim } from "../../src/runtime/one-file/links/route.ts";
import { batchNamed, batchOf } from "./forge.ts";
import { certified, OneFileReplica, saying, signedBy } from "./hosted.ts";
import { portsOf } from "./keys.ts";
import { effectsIn, type LoneReplica } from "./lone-replica.ts";

type Lone = LoneReplica<MessageBase>;

const { hash } = portsOf(replicaPrincipal(replicaId(0)));

/** A round in which each of four replicas links to all blocks of the round before. */
export const FULL = "0123 0123 0123 0123";

/** A DAG that a test draws. Each text is a round: for each author, the authors that it links to, or `-` for no block. */
export class Drawn {
  /** Each block comes after those that it links to. */
  readonly blocks: AnyBlock[] = [];
  readonly #protocol: string;
  readonly #replicas: number;

  /** @param loaded the blocks that have a request, such as `1/0` for round 1 and replica 0 */
  constructor(protocol: "mysticeti" | "bullshark", rounds: readonly string[], loaded: readonly string[] = []) {
    this.#protocol = protocol;
    this.#replicas = Math.max(4, rounds[0]?.split(" ").length ?? 0);
    for (const [before, text] of rounds.entries())
      for (const [from, linked] of text.split(" ").entries()) {
        if (linked === "-") continue;
        const round = before + 1;
        const parents = before === 0 ? [] : [...linked].map((author) => this.at(before, Number(author)).link);
        const place = loaded.indexOf(`${round}/${from}`);
        const block = this.block(from, round, parents, place < 0 ? batchOf() : batchNamed(`${round}/${from}`, place + 1));
        this.blocks.push(block, ...(protocol === "bullshark" ? [this.vertexOf(block)] : []));
      }
  }

  /** What later blocks link to. */
  at(round: number, from: number): AnyBlock {
    return this.blocks.findLast((block) => block.round === round && block.from === from) as AnyBlock;
  }

  block(from: number, round: number, parents: readonly Link[], batch = batchOf()): AnyBlock {
    return this.#of(from, { kind: this.#protocol === "bullshark" ? "header" : "block", round, parents, batch });
  }

  vertexOf({ from, round, link }: AnyBlock, id = link.id): AnyBlock {
    const acks = certified("acks", { kind: "ack", round, id }, range(quorumSize(this.#replicas, 1)));
    return this.#of(from, { kind: "vertex", round, header: link, acks });
  }

  #of(from: number, message: Message): AnyBlock {
    return blockOf(protocolNamed(this.#protocol).plain?.table as MessageTable, 0, from, message, hash);
  }

  /** Replica 3 after it has got these blocks. It has lost its disk, so it makes none itself. */
  observer(blocks: readonly AnyBlock[] = this.blocks): Lone {
    const config = { checkpointInterval: 8, replicas: this.#replicas };
    const { machine } = new OneFileReplica(this.#protocol, 3, { ...NOTHING_SAVED, lost: true }, config);
    give(machine, ...blocks);
    return machine;
  }
}

/** The block as `sender` passes it on, on a route with these signers. */
export function passedOn(sender: number, { from, message, id }: AnyBlock, signers = sender === from ? [] : [sender]) {
  const { payload, signature } = saying(from, message);
  const route: Route[number][] = [];
  for (const signer of signers)
    route.push({ signer, signature: portsOf(replicaPrincipal(replicaId(signer))).sign(routeClaim(id, route)) });
  return signedBy(sender, { kind: "fetched-block", author: from, payload, signature, route });
}

/** Each block comes from its author, or from replica 0 if that is the receiver. */
export function give(lone: Lone, ...blocks: readonly AnyBlock[]) {
  return lone.deliver(
    ...blocks.map((block) => (block.from === lone.config.self ? passedOn(0, block) : saying(block.from, block.message))),
  );
}

/** For example `1 skipped, 2 committed`. */
export function verdictsOf({ effects }: Lone): string {
  return effectsIn(effects, "leader-decided")
    .map(({ round, block }) => `${round} ${block === null ? "skipped" : "committed"}`)
    .join(", ");
}

/** What the replica has counted for its first decision, such as `vote 2: 0,1,2`. */
export function countedBy({ effects }: Lone): readonly string[] | undefined {
  const [first] = effectsIn(effects, "leader-decided");
  return first?.grounds?.counted.map(({ role, round, authors }) => `${role} ${round}: ${authors}`);
}

/** The `loaded` blocks in the order of their execution. */
export function executedBy({ effects }: Lone): readonly (string | undefined)[] {
  return effectsIn(effects, "executed").flatMap(({ requests }) => requests.map(({ operations }) => operations[0]?.split(" ")[1]));
}

/** The blocks that the replica has made itself. */
export function madeBy({ effects, config }: Lone) {
  return effectsIn(effects, "block-added").filter(({ author }) => author === config.self);
}
