import { fit, glyphs, printable } from "@bft/basics/format";
import { stakeOf, viewName } from "@bft/core";
import { type Account, type Chain, chainText } from "@bft/observe/account";
import { fitLine, type Line, lineWidth, paragraph, span } from "../../terminal/line.ts";

/** Two for the blocks, and two for the sentence. */
export const CHAIN_ROWS = 4;

/** A block in the drawing, or the sign for those that don't fit. */
type Box = Readonly<{ name: string; votes: string }>;

/** The blocks that have committed a number, each with an arrow to its parent, and the sentence about them. */
export function chainLines(account: Account, chain: Chain, isNow: boolean, columns: number): readonly Line[] {
  const { words, quorum } = account.rules;
  const signOf = (voters: readonly number[]) => (stakeOf(account.rules, voters) >= quorum ? glyphs.enough : "(no quorum)");
  const boxes = chain.blocks.map(({ seq, view, certificate, voters }) => ({
    name: `[${words.seq} ${seq}, ${words.view} ${viewName(view)}]`,
    votes: ` ${printable(certificate)}: ${voters.length > 5 ? `${voters.length} votes` : `votes of ${voters.join(" ")}`} ${signOf(voters)}`,
  }));
  let lines = drawn(boxes, isNow);
  // The last blocks decide, so the first ones make way.
  for (let from = 1; from < boxes.length && lines.some((line) => lineWidth(line) > columns); from++)
    lines = drawn([{ name: "…", votes: "" }, ...boxes.slice(from)], isNow);
  const sentence = paragraph(chainText(account, chain), columns - 1, "plain", span("  "));
  return [...lines.map((line) => fitLine(line, columns)), ...sentence];
}

function drawn(boxes: readonly Box[], isNow: boolean): readonly Line[] {
  const names = [span("  "), span("chain", isNow ? "chosen" : "strong"), span("  ")];
  const counts = [span(" ".repeat(lineWidth(names)))];
  for (const [index, { name, votes }] of boxes.entries()) {
    const isLast = index === boxes.length - 1;
    const arrow = isLast ? "" : `${" ←─".padEnd(votes.length - name.length + 1, glyphs.rule)} `;
    names.push(span(name, "primary"), span(arrow));
    counts.push(span(isLast ? votes : fit(votes, name.length + arrow.length), "good"));
  }
  return [names, counts];
}
