import { bft } from "@bft/basics/commands";
import { truthy } from "@bft/core";
import { fateOf, fateText, type LieOutcome, toldText, wasAgreedTo } from "@bft/nodes";
import { type Span, span } from "../terminal/line.ts";

const DECIDED_COMMIT = "that is no violation by itself; but if the application trusts these votes, one validator can choose them";

/** What a liar has changed, and what the others have done with it; or why it had no chance. */
export function lieSentences({ replica, lie, told, whyNot, obstacle }: LieOutcome): readonly Span[] {
  if (told === null) return [span(`replica ${replica} had no chance to tell the lie ${lie}: ${whyNot}`, "warn")];
  const isRefused = ["refused", "dropped"].includes(fateOf(told));
  const isFalseCommit = lie.startsWith("commit-") && told.isExact && fateOf(told) === "decided";
  return truthy([
    span(`${toldText(told)} (--seed ${told.seed})`, "lying"),
    span(`  ${told.bytes}`, "dim"),
    span(fateText(told), isRefused ? "good" : "warn"),
    isFalseCommit && span(DECIDED_COMMIT, "warn"),
    told.mustBeRefused &&
      told.isExact &&
      wasAgreedTo(told) &&
      span(`${lie} says that it must be refused; see: ${bft`check`}`, "bad"),
    obstacle !== null && span(`after that, ${obstacle}`, "bad"),
  ]);
}
