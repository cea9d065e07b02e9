import type { DecisionRule, Message, Protocol, Rules } from "./interface.ts";

/** One way to decide. The first of its certificates names the batch. */
export interface Path {
  readonly certificates: readonly [string, ...string[]];
  /** In a chain: how many blocks before the certified one the decided block is. */
  readonly ancestor: number;
  readonly when: Extract<DecisionRule, { readonly by: unknown }>["when"];
}

/** A protocol as the runtime runs it. These fields follow from the file's table (duties/expand.ts). */
export interface RuntimeProtocol extends Protocol {
  readonly paths?: readonly Path[];
  /** The kinds of messages that `bft` sends on the file's behalf. */
  readonly addedKinds?: readonly string[];
  /** Each message of these kinds is resent for as long as the rule `isResent` says. */
  readonly resentKinds?: readonly string[];
  /** Replicas pass such messages on unchanged, once they have their content on disk. `heard` doesn't store them. */
  readonly passingKinds?: readonly string[];
  /** The kinds with `counts: "first"`, and with `counts: "each"`. */
  readonly firstCounts?: readonly string[];
  readonly eachCounts?: readonly string[];
}

export interface RuntimeRules extends Rules {
  isResent?(message: Message): boolean;
}
