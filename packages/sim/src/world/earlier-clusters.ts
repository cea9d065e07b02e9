import { type Effect, type Input, type Machine, type MessageBase, principalName, type Signed, type SignedOf } from "@bft/core";
import type { Cluster } from "./clusters.js";

const TOLD_EVERY_MS = 100;
/** How many messages a liar keeps for use in later clusters. */
const HEARD_MAX = 256;

type Message = Extract<Input<MessageBase>, { readonly kind: "message" }>;

/** What a replica says in the clusters that it has left. Each change of the members ends a cluster. */
export class EarlierClusters {
  /** The proof of how each cluster ended. A liar also keeps its old machine, and so takes part in several clusters. */
  readonly #left = new Map<Cluster, Readonly<{ proof: Signed; machine: Machine<MessageBase> | null }>>();
  readonly #told = new Map<string, number>();
  heard: Signed[] = [];

  hear(signed: Signed): void {
    this.heard.push(signed);
    if (this.heard.length > 2 * HEARD_MAX) this.heard = this.heard.slice(HEARD_MAX);
  }

  leave(cluster: Cluster, proof: Signed, machine: Machine<MessageBase> | null): void {
    this.#left.set(cluster, { proof, machine: machine ?? this.#left.get(cluster)?.machine ?? null });
  }

  has(cluster: Cluster): boolean {
    return this.#left.has(cluster);
  }

  forget(): void {
    this.#left.clear();
  }

  answer(input: Message, cluster: Cluster, now: number): readonly Effect<MessageBase>[] {
    const { proof, machine } = this.#left.get(cluster) ?? {};
    if (machine) return machine.step(input);
    const { signed, via } = input;
    const name = principalName(via);
    // Never answer a proof with a proof. Otherwise, two replicas could send each other proofs forever.
    if (proof === undefined || signed.kind === proof.kind || now < (this.#told.get(name) ?? 0)) return [];
    this.#told.set(name, now + TOLD_EVERY_MS);
    const said = { signed: proof as SignedOf<MessageBase> };
    return [via.role === "client" ? { kind: "reply", to: via.id, ...said } : { kind: "send", to: via.id, ...said }];
  }
}
