import type { Random } from "@bft/basics/random";
import { range, without } from "@bft/core";
import type { Ids } from "@bft/sim";

/** The circumstances in which a replica of the course makes a promise. */
interface Occasion {
  readonly role: "leader" | "backup" | "complainer";
  readonly views: readonly number[];
  /** The view begins with a value that was locked in the view before. */
  readonly inherits?: true;
  /** The replica changes its view because of what others say, and not because of its timer. */
  readonly follows?: true;
}

/** A program has its own line of code for each, and so its own chance not to save. lockstep-view.ts tests the locks. */
const PROMISES: Readonly<Record<string, Occasion>> = {
  proposes: { role: "leader", views: [0] },
  "begins a view": { role: "leader", views: [1], inherits: true },
  "votes in the first view": { role: "backup", views: [0] },
  "votes after a view change": { role: "backup", views: [1] },
  "enters a view": { role: "backup", views: [1], inherits: true },
  "enters a view for which it has not asked": { role: "backup", views: [1], inherits: true, follows: true },
  "asks for a view": { role: "complainer", views: [0, 1] },
  "joins those that ask for a view": { role: "complainer", views: [0, 1], follows: true },
};

/** The promise that a run with a split view tests. */
export type Temptation = Occasion & Readonly<{ view: number; liars: Ids }>;

export function drawTemptation(replicas: number, liars: number, random: Random): Temptation {
  const occasion = random.pick(Object.values(PROMISES));
  const view = random.pick(occasion.views);
  // Only a leader that lies can offer a backup two values.
  const leaders = occasion.role === "backup" ? [view] : [];
  return { ...occasion, view, liars: [...leaders, ...random.sample(without(range(replicas), view), liars - leaders.length)] };
}
