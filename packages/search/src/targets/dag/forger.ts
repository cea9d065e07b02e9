import type { Random } from "@bft/basics/random";
import { areAlike, Certified, enoughOf, type FieldType, isObject, LINK, withoutNull } from "@bft/core";
import { Batch } from "@bft/core/pbft";
import { Inventor } from "@bft/lies";
import type { Message } from "../plain/envelopes.ts";
import type { DagCluster } from "./cluster.ts";
import { type DagNode, type Sent, UNSIGNED } from "./node.ts";

/** Fills the fields of a liar's message with anything of their types that the liar holds or can sign. */
export class DagForger {
  readonly #cluster: DagCluster;
  readonly #liar: DagNode;
  readonly #random: Random;

  constructor(cluster: DagCluster, liar: DagNode, random: Random) {
    this.#cluster = cluster;
    this.#liar = liar;
    this.#random = random;
  }

  /** The message with another value in one field. The protocol might refuse it. Null if the liar has no value. */
  changed(truth: Message, mayChange: (field: string, type: FieldType) => boolean = () => true): Message | null {
    const random = this.#random;
    const { setting } = this.#cluster;
    // The runtime places a block by its round and its links, and liars.ts changes those links.
    const isPlace = (field: string, type: FieldType) =>
      areLinks(type) || (field === "round" && setting.linked.includes(truth.kind));
    const fields = [...(setting.table.get(truth.kind)?.fields ?? [])].filter((each) => !isPlace(...each) && mayChange(...each));
    if (fields.length === 0) return null;
    const held = [...this.#liar.state.heard, ...this.#liar.dag.blocks.values()];
    const stock = {
      mixesFields: true,
      heardOf: (kind: string) => held.map(({ message }) => message).filter((message) => message.kind === kind),
      certificatesNamed: (name: string) => this.#certificatesNamed(name, held),
      batchBesides: () => this.#liar.nothing,
    };
    const [field, type] = random.pick(fields);
    const value = new Inventor(setting.table, stock, random).value(type, field, truth[field]);
    if (value === undefined || value === truth[field]) return null;
    return { ...truth, [field]: value };
  }

  /** Those of any age that the liar has seen, and one that it forms from votes of any age and the liars' own. */
  #certificatesNamed(name: string, held: readonly Pick<Sent, "from" | "message">[]): readonly Certified[] {
    const { setting, liars } = this.#cluster;
    const seen = held.flatMap(({ message }) => certificatesIn(message)).filter((each) => Certified.packed(each).name === name);
    const tally = setting.tallies.find((each) => each.name === name);
    const votes = held.filter(({ message }) => message.kind === tally?.of);
    if (tally === undefined || votes.length === 0) return seen;
    const { message } = this.#random.pick(votes);
    const alike = [
      ...liars.map((from) => ({ from, message })),
      ...votes.filter((vote) => areAlike(tally.same, vote.message, message)),
    ];
    const enough = enoughOf(alike, tally, (vote, from) => this.#liar.accepts(vote, from));
    return enough === null
      ? seen
      : [
          ...seen,
          new Certified(
            name,
            tally.same,
            message,
            enough.map((vote) => ({ ...vote, ...UNSIGNED })),
          ),
        ];
  }
}

/** Whether this is a link or a list of links. Those within a record are values like any other. */
function areLinks(declared: FieldType): boolean {
  const type = withoutNull(declared);
  return type === LINK || (type.is === "list" && type.of === LINK);
}

function certificatesIn(value: unknown): readonly Certified[] {
  if (value instanceof Certified) return [value];
  const hasParts = Array.isArray(value) || (isObject(value) && !(value instanceof Batch));
  return hasParts ? Object.values(value).flatMap(certificatesIn) : [];
}
