import type { Cluster, Step } from "../cluster.ts";
import type { Envelope } from "../envelopes.ts";
import type { PlainNode } from "../node.ts";
import type { Portion } from "./split.ts";
import type { Topics } from "./topics.ts";

/** How the inputs of one try are given. */
export interface InputRules {
  /** A step with which a correct replica would execute more batches is taken back. */
  executedMax: number;
  /** Whether messages without an effect are taken back. A vote that a replica has stored can help it to recover. */
  readonly isSparing: boolean;
  /** The replicas from which a missing batch can be fetched. */
  readonly holders: readonly number[];
}

/** Gives single nodes their inputs. The methods return whether the node has said, remembered or started anything. */
export class Inputs {
  readonly #cluster: Cluster;
  readonly #topics: Topics;
  readonly #rules: InputRules;

  constructor(cluster: Cluster, topics: Topics, rules: InputRules) {
    this.#cluster = cluster;
    this.#topics = topics;
    this.#rules = rules;
  }

  /** A replica that hears all gets the lies only if it needs them. Any other gets the lies first. */
  serve(node: PlainNode, { hearing, truths, lies, timesOut }: Portion): boolean {
    if (lies.length + truths.length === 0) return false;
    const before = node.savedState();
    if (hearing !== "all") this.tell(node, lies, truths, timesOut);
    else {
      for (const { parts } of truths) this.#deliver(node, parts);
      if (node.state.told === before.told) this.tell(node, lies);
    }
    if (timesOut && node.nextTimer !== null) this.fire(node, node.nextTimer.name);
    return node.hasChangedSince(before);
  }

  /**
   * Delivers the lies, and then as few of the true messages as have an effect.
   * @param isForLater whether the messages stay even without an effect
   */
  tell(node: PlainNode, lies: readonly Envelope[], truths: Portion["truths"] = [], isForLater = false): boolean {
    if (lies.length + truths.length === 0) return false;
    const cluster = this.#cluster;
    const mark = cluster.mark(node);
    const hasEffect = () => cluster.log.length > mark.log || node.hasChangedSince(mark.state);
    this.#deliver(node, lies);
    for (const { parts } of truths) if (!hasEffect()) this.#deliver(node, parts);
    if (cluster.ending !== null) return true;
    if (!hasEffect()) {
      if (this.#rules.isSparing && !isForLater) cluster.takeBack(mark);
      return false;
    }
    if (lies[0] !== undefined) this.#topics.logLie(lies[0]);
    return true;
  }

  fire(node: PlainNode, timer: string): void {
    for (const step of this.#cluster.firingsOf(node, timer)) this.apply(step);
  }

  #deliver({ id }: PlainNode, envelopes: readonly Envelope[]): void {
    for (const envelope of envelopes) this.apply({ kind: "message", envelope, to: id, at: 0 });
  }

  /** Also gives the node the requests and batches that it lacks afterwards. */
  apply(step: Step): void {
    const cluster = this.#cluster;
    const { executedMax, holders } = this.#rules;
    // A twin that has executed before the correct replicas would no longer help them.
    const most = cluster.isCorrect(step.to) ? executedMax : cluster.foremost.executed;
    // Taking a step back doesn't restore the variables outside of `remember()`.
    const { hasHiddenState } = cluster.roles.setting;
    const allowed = hasHiddenState ? Number.POSITIVE_INFINITY : Math.max(most, cluster.node(step.to).executed);
    const give = (input: Step) => cluster.ending === null && cluster.attempt(input, ({ executed }) => executed <= allowed);
    give(step);
    for (const input of cluster.localInputsOf(step.to, 0, holders)) give(input);
  }
}
