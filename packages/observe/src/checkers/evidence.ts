import { type Statement, truthy, viewName, WIRE_LIMITS } from "@bft/core";
import { type Deposition, EvidenceBook, type Rule } from "@bft/core/evidence";
import { type Checker, checkerOf, type Finding } from "./checker.ts";
import type { Knowledge } from "./knowledge.ts";
import { votesIn } from "./votes.ts";

const text = new TextEncoder();
const LOSSES_MAX = 1_000;

/** With more than f liars, a correct replica can fetch a wrong state, and then break these rules. */
const REST_ON_AGREEMENT: ReadonlySet<Rule> = new Set(["two-checkpoints", "two-replies"]);

/**
 * No rule of `bft evidence` convicts a correct replica.
 * After a disk loss, some rules don't apply to it (docs/clusters/inspect.md).
 */
export function evidence(knowledge: Knowledge): Checker {
  /** A signature is valid for only one cluster, so a replica counts as a new signer in each cluster. */
  const signerOf = (replica: number, losses = 0) =>
    replica + WIRE_LIMITS.replicasMax * (losses + LOSSES_MAX * knowledge.startOf(replica));
  const lost = new Map<number, number>();
  const all = new EvidenceBook<string>(() => true);
  /** In this book, a replica that loses its disk becomes a new signer. */
  const sinceDiskLoss = new EvidenceBook<string>(() => true);

  function judge(signer: number, statement: Statement, id: string, reply: Deposition<string>["reply"] = null): Finding | null {
    // The id can stand in for the payload, because the evidence book only compares payloads.
    const found = contradiction({ signer, statement, reply, payload: text.encode(id), tag: reply ? "reply" : statement.kind });
    if (found === null || (knowledge.tooManyLiars && REST_ON_AGREEMENT.has(found.rule))) return null;
    const { rule, view, seq, first, second } = found;
    const place = truthy([seq !== null && `sequence number ${seq}`, view !== null && `view ${viewName(view)}`]).join(", ");
    const what = `the rule ${rule} would convict the correct replica ${signer} because of two messages (${first}, ${second}) at ${place}.`;
    return { what, replicas: [signer], seq };
  }

  function contradiction(signed: Deposition<string>) {
    const found = all.add({ ...signed, signer: signerOf(signed.signer) });
    const { kind } = signed.statement;
    if (kind !== "view-change" && kind !== "new-view" && kind !== "commit") return found;
    const signer = signerOf(signed.signer, lost.get(signed.signer));
    const recent = sinceDiskLoss.add({ ...signed, signer });
    const hidden = found?.rule === "hidden-certificate";
    // A correct replica forgets its view-changes and new-views with its disk.
    // So compare them only with messages since the last loss.
    if (kind === "commit") return hidden ? recent : found;
    // One exception: even after a loss, a view-change must not hide an earlier commit.
    // The replica abstains until a stable checkpoint covers its earlier commits.
    return hidden ? found : recent;
  }

  return checkerOf("evidence", {
    sent({ replica, id, statement }) {
      if (knowledge.lies(replica)) return null;
      const signed = statement.kind === "new-view" ? [statement, ...votesIn(statement)] : [statement];
      return signed.map((each, index) => judge(replica, each, `${id} ${index}`));
    },
    replied({ replica, id, client, timestamp, seq, ordered, results }) {
      // If replicas trust each other, a single liar can make a correct replica send contradictory replies.
      if (!knowledge.toleratesLies) return null;
      const reply = { client, timestamp, seq, ordered, results } as Deposition<string>["reply"];
      return judge(replica, { kind: "other", message: "reply" }, id, reply);
    },
    "disk-lost": ({ replica }) => void lost.set(replica, (lost.get(replica) ?? 0) + 1),
  });
}
