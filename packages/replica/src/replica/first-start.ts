import { setTimeout as sleep } from "node:timers/promises";
import { ASKS_TOO, answerTo, type Machine, verdictOn, withHeard } from "@bft/core";
import { askWhetherNew, type KnownPeers, type LinkStatus, type PeerAddress } from "@bft/net";
import { quorumsOf } from "../cluster/config.ts";
import { resultsDependOn } from "../processes/process-file.ts";
import type { ReplicaParts } from "./options.ts";

const ASK_EVERY_MS = 250;
const ANSWER_TIMEOUT_MS = 2_000;

/**
 * A replica without a log asks the others whether it is new or has lost its disk
 * (core/src/runtime/start-up/first-start.ts).
 */
export class FirstStart {
  /** While this replica still asks, it gives this answer to others that ask too. */
  #answer: number = ASKS_TOO;
  /** The result of the latest attempt to ask each replica. */
  readonly links = new Map<number, LinkStatus>();

  /** Notes which replicas have sent us messages. If one of them later asks whether it is new, it has lost its disk. */
  knownPeers({ cluster, identity, log }: ReplicaParts, machine: Machine): KnownPeers {
    if (log === null) return { note: () => undefined, answerTo: (_, asks) => (asks ? this.#answer : 0) };
    const keys = cluster.replicas.map(({ publicKey }) => publicKey);
    const executed = () => machine.inspect().lastExecuted - (cluster.start?.seq ?? 0);
    return {
      note: (id) => identity.update((record) => withHeard(record, keys[id] ?? "", keys)),
      answerTo: (id) => answerTo(keys[id] ?? "", identity.record, executed()),
    };
  }

  /** @param ended resolves if the operator proves that the cluster has ended. Too few might then be left to answer */
  async isNew({ id, cluster, keyring }: ReplicaParts, peers: readonly PeerAddress[], ended: Promise<unknown>): Promise<boolean> {
    const dialling = { keyring, encryption: cluster.encryption, ...resultsDependOn(cluster), timeoutMs: ANSWER_TIMEOUT_MS };
    const answers = new Map<number, number>();
    let { isNew } = verdictOn([], quorumsOf(cluster));
    const ask = async (replica: PeerAddress) => {
      const note = (connected: boolean, problem: string | null) =>
        this.links.set(replica.id, { replica: replica.id, connected, queuedBytes: 0, problem });
      note(false, null);
      while (isNew === null) {
        const answer = await askWhetherNew({ ...dialling, replica });
        note(typeof answer === "number", typeof answer === "string" ? answer : null);
        if (typeof answer === "number") answers.set(replica.id, answer);
        const verdict = verdictOn([...answers.values()], quorumsOf(cluster));
        isNew ??= verdict.isNew;
        this.#answer = verdict.answer;
        if (isNew === null) await sleep(ASK_EVERY_MS);
      }
      return isNew;
    };
    const others = peers.filter((peer) => peer.id !== id);
    // It is always safe to act as if the disk were lost.
    const givenUp = ended.then(() => {
      isNew ??= false;
      return isNew;
    });
    return isNew ?? Promise.race([givenUp, ...others.map(ask)]);
  }
}
