import { fromHere } from "@bft/basics/files";
import { beforeOf, beforeText } from "@bft/cluster/folder/cluster";
import { collectFiles } from "@bft/cluster/folder/collect";
import { refuseUnsigned } from "@bft/cluster/folder/unsigned";
import { clusterCommand } from "../../command-line/command.js";
import { outputWidth } from "../../command-line/output.js";
import { evidenceLines, gatherEvidence } from "../../evidence/evidence.js";

export default clusterCommand({
  summary: "show which replicas lied, with proof",
  description: [
    "A proof is a pair of signed messages that contradict each other. A correct replica never signs both, so it is never convicted. The command compares what the replicas have recorded, and saves each proof to the cluster's folder. The cluster need not run.",
    "With --json: {proofs: [{accused, rule, view, seq, first, second, file, foundAtMs}], messages, witnesses}.",
    "Exit codes: 0 whether or not a proof was found; 2 if the cluster does not sign its messages (bft up --auth none).",
  ],
  examples: ["bft evidence", "bft evidence verify proof.json # check a proof"],
  readsRecords: true,
  async run({ cluster, output }) {
    refuseUnsigned(cluster.config, cluster.dir);
    output.warn(...(await collectFiles(cluster, { wanted: ["recording", "evidence"], onStep: output.progress })));
    const report = gatherEvidence(cluster);
    const proofs = report.proofs.map((proof) => ({ ...proof, file: fromHere(proof.file) }));
    output.answer(report, evidenceLines({ ...report, proofs }, cluster.config.protocol, outputWidth(120)));
    const before = await beforeOf(cluster);
    if (before !== null) output.hint(beforeText(before, "evidence"));
  },
});
