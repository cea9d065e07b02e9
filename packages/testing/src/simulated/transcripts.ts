import { sha256 } from "@bft/lies";
import type { Finding } from "@bft/search";
import { keptTranscript, writeTranscript } from "@bft/sim";
import type { UnconfirmedFile } from "../folder/files.js";
import type { UnconfirmedRun } from "../runner/loop.js";

export function unconfirmedFile({ plan, suspicion }: UnconfirmedRun): UnconfirmedFile {
  const purpose = `unconfirmed: this run looked wrong (${suspicion}), but the simulator has seen no violation in it`;
  const transcript = writeTranscript({ purpose, plan, violated: null, trace: null });
  return { file: `unconfirmed-${sha256(transcript).slice(0, 8)}.txt`, suspicion, transcript };
}

export function transcriptOf({ plan, violation }: Finding): string {
  return writeTranscript(keptTranscript(violation.what, plan, violation));
}
