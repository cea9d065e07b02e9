import type { Names } from "./names.js";
import type { Reaction } from "./notes.js";
import type { Message, Plot } from "./plot.js";
import type { Arrow, Rule, RuleCall, Tone } from "./story.js";

/** If a story is too long, it first loses the beats and views with the least weight. */
export const WEIGHTS = { routine: 0, usual: 1, telling: 2, vital: 3 } as const;

/** A beat that might not make it into the story. */
export interface Draft {
  readonly text: string;
  readonly tone: Tone;
  readonly weight: number;
  /** Puts the beats of a view in order. */
  readonly tick: number;
  readonly arrows: readonly Arrow[];
  /** The picture shows the senders of these messages in the view of their message. */
  readonly sent?: readonly Message[];
  /** Only for crashes and restarts: the replicas that stop. */
  readonly stopped?: readonly number[];
}

export type Placed = Draft & { readonly view: number };

/** The last scene of a story. */
export interface Ending {
  readonly label: "fatal" | "stuck";
  readonly drafts: readonly Draft[];
  /** The views that it refers to. */
  readonly views: readonly number[];
}

export function draft(text: string, tone: Tone, weight: number, tick: number, arrows: readonly Arrow[] = []): Draft {
  return { text, tone, weight, tick, arrows };
}

export function ruleIn(reaction: Reaction | null, did: RuleCall["did"], name = ""): Rule | null {
  return reaction?.calls.findLast((call) => call.did === did && call.name === name)?.rule() ?? null;
}

export function ruleDraft(plot: Plot, what: string, rule: Rule | null, weight: number = WEIGHTS.vital): Draft | null {
  return rule && draft(`${what}, ${rule.place}: ${rule.code}`, "rule", weight, plot.end);
}

export function arrowsOf(plot: Plot, names: Names, messages: readonly Message[]): readonly Arrow[] {
  return messages.flatMap((message) => {
    const { from, kind } = message;
    const batch = names.batches.get(names.root(message) ?? "") ?? null;
    const receivers = [...message.to].filter((to) => to !== from && to < plot.replicas);
    return receivers.map((to) => ({ from, to, kind, batch, isInTime: plot.isInTime(message, to) }));
  });
}
