import { replicasNamed } from "@bft/basics/format";
import { evidenceText, forkText, type TwinsOutcome } from "@bft/nodes";
import { type Span, span } from "../terminal/line.ts";

/** One sentence for each thing that the twins have achieved, or have not. */
export function twinsSentences(replicas: readonly number[], { evidence, fork, aimsAtFork, whyNot }: TwinsOutcome): Span[] {
  const unproven = replicas.filter((id) => !evidence.some(({ replica }) => replica === id));
  const missed = aimsAtFork ? "there is no fork" : `no new block proves that ${replicasNamed(unproven)} signed twice`;
  return [
    ...evidence.map((each) => span(evidenceText(each), "lying")),
    ...(fork === null ? [] : [span(`fork: ${forkText(fork)}`, "bad")]),
    ...(whyNot === null ? [] : [span(`${missed}: ${whyNot}`, "warn")]),
  ];
}
