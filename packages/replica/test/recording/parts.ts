import type { RecordedInput } from "../../src/recording/format.ts";
import { type RecordingOf, type RecordingPart, readRecording } from "../../src/recording/recording.ts";

/** The content of a recording, grouped by kind. */
export interface ReadRecording {
  readonly lives: readonly Extract<RecordingPart, { kind: "life" }>[];
  readonly inputs: readonly RecordedInput[];
  /** The run and the number of each input, as `life:number`. */
  readonly numbers: readonly string[];
  readonly tornBytes: number;
}

export function readParts(of: RecordingOf): ReadRecording {
  const parts = [...readRecording(of)];
  const inputs = parts.flatMap((part) => (part.kind === "input" ? [part] : []));
  return {
    lives: parts.flatMap((part) => (part.kind === "life" ? [part] : [])),
    inputs: inputs.map(({ recorded }) => recorded),
    numbers: inputs.map(({ life, number }) => `${life}:${number}`),
    tornBytes: parts.reduce((sum, part) => sum + (part.kind === "torn" ? part.bytes : 0), 0),
  };
}
