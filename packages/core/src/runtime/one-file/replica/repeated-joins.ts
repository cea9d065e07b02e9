import type { ReplicaId } from "../../../base/ids.ts";
import { Batch } from "../../replication/batch.ts";
import { joinerIn } from "../../replication/epochs.ts";
import type { Request } from "../../replication/messages.ts";
import { type RequestKey, requestKey } from "../../replication/request-pool.ts";
import type { Message } from "../interface.ts";
import type { RuntimeState } from "./state.ts";
import { certifiedBy, partsIn } from "./values.ts";

/**
 * Under the rules of earlier releases, each join begins an epoch with the same first leader (seats.ts). A liar can keep
 * those rules, and then propose only its own joins.
 *
 * So while a request waits, an upgraded replica lets no replica join twice: it ignores such a proposal, and the next
 * leader takes over. That changes only how it votes. It still executes the same as replicas of earlier releases.
 */
export class RepeatedJoins {
  readonly #r: RuntimeState;
  /** For each replica: the requests that were waiting when it last joined. */
  readonly #overtaken = new Map<ReplicaId, Set<RequestKey>>();

  constructor(r: RuntimeState) {
    this.#r = r;
  }

  /** Call this with the batch that has begun an epoch. */
  onEpoch({ commands }: Batch): void {
    const { pool, state, toleratesLies } = this.#r;
    if (state.hasLaterRules || !toleratesLies) return this.#overtaken.clear();
    const joiners = new Set(commands.flatMap((request) => (this.#isOld(request) ? [] : (joinerIn(request) ?? []))));
    const waiting = [...pool.requests()].map(({ message }) => message);
    for (const joiner of joiners) {
      // As a leader, this replica must not propose what the others would ignore.
      for (const request of waiting) if (joinerIn(request) === joiner) pool.remove(requestKey(request));
      this.#overtaken.set(joiner, new Set(waiting.map(requestKey)));
    }
  }

  /** A liar can add a correct replica's earlier join to its batch. That must not count against the correct replica. */
  #isOld(request: Request): boolean {
    const { clients, epoch } = this.#r.state;
    return (
      request.session !== clients.last(request.client).session || (clients.cached(request)?.seq ?? epoch.start) < epoch.start
    );
  }

  isRepeated(request: Request): boolean {
    const joiner = joinerIn(request);
    const overtaken = joiner === null ? undefined : this.#overtaken.get(joiner);
    if (overtaken === undefined) return false;
    for (const key of overtaken) {
      if (this.#r.pool.get(key) !== undefined) return true;
      overtaken.delete(key);
    }
    return false;
  }

  /**
   * A batch with a certificate might be locked, so it is never ignored.
   * Nor is any batch once each replica has led twice: a request might wait at this replica alone.
   * @param held all values that this replica holds
   */
  areProposedIn(message: Message, view: number, held: () => Iterable<unknown>): boolean {
    const { protocol, config } = this.#r;
    const [proposal = message.kind] = protocol.phases ?? [];
    if (this.#overtaken.size === 0 || message.kind !== proposal || view > 2 * config.replicas) return false;
    const parts = partsIn([message]);
    const batches = parts.filter((part) => part instanceof Batch);
    const repeating = batches.filter(({ commands }) => commands.some((request) => this.isRepeated(request)));
    if (repeating.length === 0) return false;
    const certified = certifiedBy([...parts, ...partsIn(held())]);
    return repeating.some(({ digest }) => !certified.has(digest));
  }
}
