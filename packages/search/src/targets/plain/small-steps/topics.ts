import { getOrCreate } from "@bft/core";
import { type Cluster, NOBODY } from "../cluster.ts";
import type { Envelope, Post } from "../envelopes.ts";
import type { PlainNode } from "../node.ts";

/** A message that was sent. If it has evidence, `envelope` is that evidence, and `parts` also has the signed part. */
export interface Statement {
  envelope: Envelope;
  readonly parts: Envelope[];
  readonly to: number | null;
}

/** All messages of one kind about one view and number, such as the prevotes of round 2 at height 1. */
export type Topic = Readonly<{ kind: string; view: number; seq: unknown; statements: Statement[] }>;

/** Sorts a cluster's growing log by topic, and knows which topics have messages that no move has dealt with. */
export class Topics {
  readonly #cluster: Cluster;
  readonly #all = new Map<string, Topic>();
  /** The oldest comes first. */
  readonly #waiting = new Set<Topic>();
  #read = 0;

  /** A snapshot doesn't say what is on its way. So a current topic waits unless it has reached some replica. */
  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#catchUp();
    const nodes = cluster.roles.correct.map((id) => cluster.node(id));
    const hasArrived = ({ envelope }: Statement) => nodes.some((node) => node.id !== envelope.from && node.hasHeard(envelope));
    const { foremost } = cluster;
    for (const topic of this.#waiting)
      if (isPast(topic, foremost) || topic.statements.some(hasArrived)) this.#waiting.delete(topic);
  }

  /** Takes the topic that has waited longest. */
  next(): Topic | undefined {
    this.#catchUp();
    const [topic] = this.#waiting;
    if (topic !== undefined) this.#waiting.delete(topic);
    return topic;
  }

  /** The topics of which the replica has missed a message, the oldest first. */
  missedBy(node: PlainNode): readonly Topic[] {
    this.#catchUp();
    return [...this.#all.values()].filter(({ statements }) => statements.some((each) => isNewsTo(node, each)));
  }

  /** Logs a lie that has had an effect, so that later lies can build on it. Its topic doesn't wait because of that. */
  logLie(envelope: Envelope): void {
    const { log } = this.#cluster;
    this.#catchUp();
    if (this.#topicOf(envelope).statements.some((each) => each.envelope.gist === envelope.gist)) return;
    const post = { envelope, to: null, author: envelope.from };
    this.#read = log.push(post);
    this.#add(post);
  }

  #catchUp(): void {
    const { log } = this.#cluster;
    for (; this.#read < log.length; this.#read++) {
      const post = log[this.#read] as Post;
      if (post.to !== NOBODY) this.#waiting.add(this.#add(post));
    }
  }

  #topicOf({ message, view, seq }: Envelope): Topic {
    const kind = this.#cluster.roles.setting.ownerOf(message.kind);
    return getOrCreate(this.#all, `${kind} ${view} ${seq}`, () => ({ kind, view, seq, statements: [] }));
  }

  #add({ envelope, to }: Post): Topic {
    const topic = this.#topicOf(envelope);
    const { kind } = envelope.message;
    const last = topic.statements.at(-1);
    const isOtherHalf = last?.parts.length === 1 && last.envelope.from === envelope.from && last.envelope.message.kind !== kind;
    if (!isOtherHalf) topic.statements.push({ envelope, parts: [envelope], to });
    else {
      last.parts.push(envelope);
      if (kind !== topic.kind) last.envelope = envelope;
    }
    return topic;
  }
}

/** Whether the message was sent to this replica, which doesn't have it yet, and would not drop it. */
export function isNewsTo(node: PlainNode, { envelope, to }: Statement): boolean {
  return (to ?? node.id) === node.id && envelope.from !== node.id && !node.hasHeard(envelope) && !node.drops(envelope);
}

/** Whether the replica has left the view or the number of this topic. */
export function isPast({ view, seq }: Topic, node: PlainNode): boolean {
  return view < node.view || (typeof seq === "number" && seq > 0 && seq <= node.executed);
}
