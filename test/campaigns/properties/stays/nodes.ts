import { judgeNodes } from "@bft/cluster/check/nodes/check";
import type { CheckReport } from "@bft/cluster/check/report";
import { byzantineQuorums, range } from "@bft/core";
import { viewOf } from "../../../../packages/cluster/test/support/node-views.ts";
import type { Answers } from "../../../../packages/nodes/src/answers.ts";
import { digestOf, type Fact, History } from "../../../../packages/nodes/src/history.ts";

const ALL = range(4);
const QUORUMS = byzantineQuorums(4, 1);

/** Makes up what a supervisor reads from four nodes, and judges it. */
export class Chain {
  #history = new History(4);
  #height = 0;
  readonly #journal: Fact[] = [];

  record(...facts: readonly Fact[]): void {
    for (const fact of facts) if (this.#history.add(fact)) this.#journal.push(fact);
  }

  /** Adds a block with so many acknowledged requests. `changeAt` says how a replica's copy differs. */
  grow(requests: number, changeAt: (id: number) => Partial<Answers["blockAt"]> = () => ({})): void {
    const history = this.#history;
    const height = ++this.#height;
    const operations = range(requests).map((index) => `${height}=${index}`);
    for (const id of ALL) this.record(...history.read(id, height, { hash: "a", evidence: [], operations, ...changeAt(id) }));
    const replica = ALL.find((id) => !history.liars.includes(id)) ?? 0;
    for (const operation of operations) {
      const request = { kind: "acknowledged", replica, height, operation, digest: digestOf(operation) } as const;
      this.record(request, ...history.lookUp(request));
    }
  }

  accuse(replica: number): void {
    this.grow(0, () => ({ evidence: [{ replica, height: this.#height }] }));
  }

  wipe(replica: number): void {
    const { wipes, liars } = this.#history;
    this.record(wipes.wipeOf(replica, {}, { system: { tolerates: "lies" }, quorums: QUORUMS, liars, peak: this.#height }));
  }

  downAndUp(): void {
    this.#history = new History(4);
    for (const fact of this.#journal) this.#history.add(fact);
  }

  /** By now, all nodes work. */
  check(): CheckReport {
    const history = this.#history;
    const { liars, fork, evidence, failures, losses, olderRequests } = history;
    const presenceOf = (was: boolean | null) => (was === null ? "unlisted" : was ? "present" : "absent");
    const reading = {
      view: viewOf([], { liars, fork, evidence }),
      requests: history.requests.map((each) => ({ ...each, found: ALL.map((id) => presenceOf(history.wasPresent(each, id))) })),
      compared: ALL.map(() => ({ from: 1, to: this.#height, wanted: this.#height })),
      progress: { before: [], goal: 1, withinMs: 1 },
      excess: history.wipes.excess,
    };
    return judgeNodes({ ...reading, failures, losses, olderRequests, readsLogs: true, haveFaultsChanged: false }, QUORUMS);
  }
}
