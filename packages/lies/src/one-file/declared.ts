import { getOrCreate, type MessageTable } from "@bft/core";
import { Batch } from "@bft/core/pbft";
import { inGroup, type Liar, type Lie } from "../lie.ts";
import { Inventor } from "./inventor.ts";
import { type Deceit, say } from "./said.ts";
import { Speaker } from "./speaker.ts";

/** The lies that follow from a protocol's table of messages. */
export function declaredLies(table: MessageTable): readonly Lie[] {
  const telling = (deceit: typeof anyField) => (liar: Liar) => Speaker.of(liar).saying(deceit(liar, table));
  const lies = {
    "any-field": {
      summary: "puts other values of the declared type into some fields of its messages: null, what it has seen, or a mixture",
      holds: "replicas believe a field only if a certificate proves it, or if enough replicas say the same",
      create: telling(anyField),
    },
    "any-message": {
      summary: "also sends messages of all declared kinds that no rule has asked for, made from what it has seen",
      holds: "no declared message makes a replica fail, or act on the word of one replica",
      create: telling(anyMessage),
    },
  };
  return inGroup("leaders, votes and certificates", lies, { share: 0.08 });
}

export function inventorOf(liar: Liar, table: MessageTable): Inventor {
  const speaker = Speaker.of(liar);
  const stock = {
    heardOf: (kind: string) => speaker.heardOf(kind),
    certificatesNamed: (name: string) => speaker.certificates.filter(({ proof }) => proof.name === name),
    batchBesides: (truth: unknown) => speaker.otherBatch(truth instanceof Batch ? truth : null),
  };
  return new Inventor(table, stock, liar.random);
}

/**
 * The liar keeps to one field of each kind, and tells the truth in most kinds. Otherwise, it would only seem silent.
 * It prefers the fields in which the votes of a certificate can differ, because nobody else confirms those claims.
 */
function anyField(liar: Liar, table: MessageTable): Deceit {
  const { random } = liar;
  const [speaker, inventor] = [Speaker.of(liar), inventorOf(liar, table)];
  const habits = new Map<string, string | null>();

  function habitIn(kind: string): string | null {
    const fields = [...(table.get(kind)?.fields.keys() ?? [])];
    const rules = Object.values(speaker.rules).filter(({ of }) => of === kind);
    const claims = fields.filter((field) => rules.some(({ same }) => !same.includes(field)));
    if (claims.length > 0 && random.chance(0.8)) return random.pick(claims);
    return random.chance(0.3) ? (random.pick(fields) ?? null) : null;
  }

  return (truth) => {
    const field = getOrCreate(habits, truth.kind, () => habitIn(truth.kind));
    const type = field === null ? undefined : table.get(truth.kind)?.fields.get(field);
    if (field === null || type === undefined) return null;
    const value = inventor.value(type, field, truth[field]);
    return value === undefined ? null : say(speaker.changed(truth, { [field]: value }));
  };
}

function anyMessage(liar: Liar, table: MessageTable): Deceit {
  const [speaker, inventor] = [Speaker.of(liar), inventorOf(liar, table)];
  return (truth) => {
    const invented = inventor.message(liar.random.pick([...table.keys()]));
    return invented && say(truth, speaker.changed(invented, {}));
  };
}
