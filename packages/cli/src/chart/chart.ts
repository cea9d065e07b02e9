import { wordsOf } from "@bft/core/protocols";
import { type Chart, type ChartMessage, type Lane, type MarkKind, type Phase, VIEW_PHASES } from "@bft/play";

export function isOfView(phase: string): boolean {
  return (VIEW_PHASES as readonly string[]).includes(phase);
}

export function phaseName(phase: Phase, protocol: string): string {
  return phase === "request" || phase === "reply" ? phase : (wordsOf(protocol).messages[phase] ?? phase);
}

/** For each outcome, `ends` has the terminal's arrowheads to the right and to the left, and `mermaid` has the arrow in Mermaid. */
export const OUTCOMES = {
  received: { name: "received", ends: "▶◀", mermaid: "->>", isBad: false },
  late: { name: "too late, not needed", ends: "▷◁", mermaid: "-->>", isBad: false },
  refused: { name: "refused", ends: "✗✗", mermaid: "-x", isBad: true },
  lost: { name: "lost", ends: "××", mermaid: "-x", isBad: true },
  unknown: { name: "fate unknown", ends: "??", mermaid: "-->>", isBad: false },
} as const;
export type Outcome = keyof typeof OUTCOMES;

/** Reasons that just mean the message was no longer needed. This is normal for votes that arrive after a quorum. */
const NOT_NEEDED = /already|^(request-known|duplicate|view-old|below-window)$/;

export function outcomeOf({ fate, because, phase, arrivedRow }: ChartMessage): Outcome {
  // A vote counts as late if its receiver is already the leader.
  const isLate = NOT_NEEDED.test(because ?? "") || (phase === "promise" && because === "not-asked-for");
  if (fate === "dropped") return isLate ? "late" : "refused";
  return fate === "lost" || (fate === "unknown" && arrivedRow === null) ? fate : "received";
}

/** Returns the outcomes that a legend must explain. */
export function outcomesOf(messages: readonly ChartMessage[]): readonly Outcome[] {
  const found = new Set(messages.map(outcomeOf));
  return (Object.keys(OUTCOMES) as Outcome[]).filter((outcome) => found.has(outcome));
}

/** Returns true if messages cause marks of this kind. Within a row, such marks come after the messages, and all other marks come before. */
export function isConsequence(kind: MarkKind): boolean {
  return kind === "entered-view" || kind === "evidence" || kind === "answered";
}

/** Returns what sets a process apart, such as `primary` and `lies: equivocate`. */
export function rolesOf({ protocol }: Chart, { primary, behaviour }: Lane): readonly string[] {
  return [...(primary ? [wordsOf(protocol).primary] : []), ...(behaviour === null ? [] : [`lies: ${behaviour}`])];
}

export function fateText(message: ChartMessage): string {
  const { fate, because, arrivedRow } = message;
  if (fate === "unknown" && arrivedRow !== null) return "sent before the client had its answer";
  const outcome = outcomeOf(message);
  return `${outcome === "late" ? "too late" : OUTCOMES[outcome].name}${because === null ? "" : `, ${because}`}`;
}

export type Uptime = ReturnType<typeof uptimeOf>;

/** Returns the periods in which a process is up, and those in which it is down. A period includes row `from`, but not row `to`. */
export function uptimeOf({ rows, states }: Chart, { role, id }: Lane) {
  const periods: { readonly from: number; readonly to: number; readonly isUp: boolean }[] = [];
  // If nothing is known about a replica, assume that it is up.
  let [from, isUp] = [0, true];
  for (const { row, replica, state } of role === "replica" ? states : []) {
    const now = state.up ?? true;
    if (replica !== id || now === isUp) continue;
    if (row >= 0) periods.push({ from, to: row, isUp });
    [from, isUp] = [Math.max(0, row), now];
  }
  return [...periods, { from, to: rows.length, isUp }];
}
