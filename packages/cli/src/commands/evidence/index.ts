import { fromHere } from "@bft/basics/files";
import { exitCodeFrom, unmetIn, unmetJson } from "@bft/basics/pass/judge";
import { beforeOf, beforeText } from "@bft/cluster/folder/cluster";
import { collectFiles } from "@bft/cluster/folder/collect";
import { refuseUnsigned } from "@bft/cluster/folder/unsigned";
import { clusterCommand } from "../../command-line/command.ts";
import { outputWidth } from "../../command-line/output.ts";
import { evidenceLines, gatherEvidence } from "../../evidence/evidence.ts";

export default clusterCommand({
  summary: "show which replicas lied, with proof",
  description: [
    "A proof is a pair of signed messages that contradict each other. A correct replica never signs both, so it is never convicted. The command compares what the replicas have recorded, and saves each proof to the cluster's folder. The cluster need not run.",
    "With --json: {proofs: [{accused, rule, view, seq, first, second, file, foundAtMs}], messages, witnesses, unmet: [{requirement, text}]}.",
    "Exit codes: 0 whether or not a proof was found; 2 if no signed message is recorded, or if the cluster does not sign its messages (bft up --auth none).",
  ],
  examples: ["bft evidence", "bft evidence verify proof.json # check a proof"],
  readsRecords: true,
  async run({ cluster, output }) {
    refuseUnsigned(cluster.config, cluster.dir);
    output.warn(...(await collectFiles(cluster, { wanted: ["recording", "evidence"], onStep: output.progress })));
    const report = gatherEvidence(cluster);
    const proofs = report.proofs.map((proof) => ({ ...proof, file: fromHere(proof.file) }));
    const recordings = [{ seen: report.messages + proofs.length, why: "no signed message is recorded" }];
    const unmet = unmetIn([{ subject: "evidence", counts: { recordings } }]);
    output.answer(
      { ...report, unmet: unmetJson(unmet) },
      evidenceLines({ ...report, proofs }, cluster.config.protocol, outputWidth(120)),
    );
    const before = await beforeOf(cluster);
    if (before !== null) output.hint(beforeText(before, "evidence"));
    return exitCodeFrom({ hasFailed: false }, unmet);
  },
});
