import { ADDED, evidenceKind, objectOf, type Protocol } from "@bft/core";
import { inGroup, type Liar, type Lie } from "../lie.ts";
import { inventorOf } from "./declared.ts";
import { type Certificate, type Deceit, type Said, say } from "./said.ts";
import { Speaker } from "./speaker.ts";

type Plain = NonNullable<Protocol["plain"]>;

/** How many certificates a liar sends beside each true message. */
const FILLING = 8;

/** The lies about what a file leaves to `bft`. Each exists only if the file has such a duty. */
export function dutyLies(plain: Plain): readonly Lie[] {
  const { addedKinds = [] } = plain.module;
  const telling = (deceit: (liar: Liar, plain: Plain) => Deceit) => (liar: Liar) => Speaker.of(liar).saying(deceit(liar, plain));
  const hasEvidence = addedKinds.some((kind) => ownerOf(kind, plain) !== undefined);
  const lies = {
    ...(hasEvidence && {
      "swap-evidence": {
        summary: "keeps what it signs, but attaches other evidence for some replicas, and none for others",
        holds: "a message counts only with evidence that proves it, and certificates don't depend on what was attached",
        create: telling(swapEvidence),
      },
    }),
    ...(addedKinds.includes(ADDED.forward) && {
      "withhold-certificates": {
        summary: "keeps its votes to itself, and shows the certificates that they complete to one replica",
        holds: "a correct replica forwards each certificate, so all can follow it",
        create: telling(withholdCertificates),
      },
      "fill-pool": {
        summary: "sends all certificates that it has ever known or could form, again and again",
        holds: "replicas keep a certificate only once, and only until a decision makes it needless",
        create: telling(fillPool),
      },
    }),
  };
  return inGroup("leaders, votes and certificates", lies, { share: 0.08 });
}

/** The kind to which this evidence belongs. */
function ownerOf(kind: string, { table }: Plain): string | undefined {
  return [...(table?.keys() ?? [])].find((owner) => evidenceKind(owner) === kind);
}

function swapEvidence(liar: Liar, plain: Plain): Deceit {
  const { table } = plain;
  const inventor = table && inventorOf(liar, table);
  return (truth) => {
    const signed = table?.get(ownerOf(truth.kind, plain) ?? "")?.fields;
    if (inventor === null || signed === undefined) return null;
    const attached = [...(table?.get(truth.kind)?.fields ?? [])].filter(([field]) => !signed.has(field));
    const other = attached.map(([field, type]) => [field, inventor.value(type, field, truth[field]) ?? null]);
    const choices = [[truth], [{ ...truth, ...Object.fromEntries(other) }], []];
    const chosen = new Map(liar.others.map((id) => [id, liar.random.pick(choices)]));
    return (to) => chosen.get(to);
  };
}

/** A `forward` with this one certificate. Null if the file doesn't forward such certificates. */
function forwardOf({ table }: Plain, certificate: Certificate): Said | null {
  const fields = [...(table?.get(ADDED.forward)?.fields.keys() ?? [])];
  const { proof, common } = certificate;
  if (!fields.includes(proof.name)) return null;
  return { ...objectOf(fields, (field) => (field === proof.name ? certificate : (common[field] ?? null))), kind: ADDED.forward };
}

function withholdCertificates(liar: Liar): Deceit {
  const speaker = Speaker.of(liar);
  const favourite = liar.random.pick(liar.others);
  return (truth) => {
    if (speaker.isVote(truth.kind)) return say();
    return truth.kind === ADDED.forward ? (to) => (to === favourite ? undefined : []) : null;
  };
}

function fillPool(liar: Liar, plain: Plain): Deceit {
  const speaker = Speaker.of(liar);
  return (truth) => {
    // Other voters make a certificate look new.
    const known = liar.random.sample(speaker.certificates, FILLING).map((each) => speaker.recounted(each) ?? each);
    return say(truth, ...known.flatMap((each) => forwardOf(plain, each) ?? []));
  };
}
