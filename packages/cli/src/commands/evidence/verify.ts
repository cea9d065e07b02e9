import path from "node:path";
import { folderCommand } from "../../command-line/command.ts";
import { fileFlag, requiredArg } from "../../command-line/flags.ts";
import { verdictLines, verifyEvidence } from "../../evidence/evidence.ts";

export default folderCommand({
  summary: "check a proof, using only the cluster's public keys",
  description: [
    "The keys are in cluster.json, which contains no secrets. To check a proof on another host, copy both files.",
    "With --json: {ok: true, accused, rule, view, seq, first, second} or {ok: false, reason}.",
    "Exit codes: 0 if the proof convicts the replica; 1 if it does not; 2 if it cannot be checked.",
  ],
  examples: [
    "bft evidence verify .bft/evidence/replica-0-two-pre-prepares-0123456789ab.json",
    "bft evidence verify proof.json --cluster cluster.json",
  ],
  args: { file: requiredArg("file with the proof") },
  flags: { cluster: fileFlag("configuration of the cluster (default: cluster.json in its folder)") },
  async run({ args, flags, output }) {
    const { verdict, protocol } = await verifyEvidence(args.file, flags.cluster ?? path.join(flags.dir, "cluster.json"));
    output.answer(verdict, verdictLines(verdict, protocol));
    return verdict.ok ? 0 : 1;
  },
});
