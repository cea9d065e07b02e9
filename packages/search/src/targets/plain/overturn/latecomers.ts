import type { Cluster } from "../cluster.ts";
import type { Delivery } from "./censor.ts";
import { winsVote } from "./impatience.ts";
import type { Stances } from "./stance.ts";

type Message = Pick<Delivery, "envelope" | "to">;

/**
 * Lets only the next leader leave a view through its quorum. The others follow by timeouts, and hear of that quorum
 * with the proposal. If they time out once more before they vote (impatience.ts), their reports deny the quorum on
 * which their votes build. A replica that knew the quorum would report it, so its late vote would do no harm.
 */
export class Latecomers {
  readonly #cluster: Cluster;
  readonly #stances: Stances;
  readonly #held: (Message & Readonly<{ untilView: number }>)[] = [];

  constructor(cluster: Cluster, stances: Stances) {
    this.#cluster = cluster;
    this.#stances = stances;
  }

  /** Keeps a message for the rival batch if it would take its receiver to another leader's view, without a decision. */
  holdsBack({ envelope, to }: Message): boolean {
    if (this.#stances.of(envelope) !== "against") return false;
    const node = this.#cluster.node(to);
    const after = node.tryOut([envelope], 0)?.node;
    if (after === undefined || after.view <= node.view || after.leader === to || after.executed > node.executed) return false;
    this.#held.push({ envelope, to, untilView: after.view });
    return true;
  }

  /** A message whose receiver has reached that view in another way. One that wins a vote comes first. */
  release(): Message | undefined {
    const cluster = this.#cluster;
    const due = this.#held.filter(({ to, untilView }) => cluster.node(to).view >= untilView);
    const next = due.find(({ envelope, to }) => winsVote(cluster, envelope, cluster.node(to))) ?? due[0];
    if (next !== undefined) this.#held.splice(this.#held.indexOf(next), 1);
    return next;
  }
}
