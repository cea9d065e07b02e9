import type { AdversaryFactory } from "./adversary.ts";
import { falseFields } from "./false-fields.ts";
import { game } from "./game.ts";
import { overturn } from "./overturn.ts";
import { recovery } from "./recovery.ts";
import { smallSteps } from "./small-steps.ts";
import { lateSwings, swings } from "./swings.ts";

/**
 * The adversaries of one-file protocols. If the scheduled one can't play from a state, the first one that can gets the
 * try. So add a new adversary at the end.
 */
export const ADVERSARIES: readonly AdversaryFactory[] = [
  smallSteps, // timers, lies and messages, without a goal
  swings, // votes for a batch, and then for a rival
  lateSwings, // the same, while replicas restart
  overturn, // plays against a decision
  recovery, // ends the faults, and waits
  game, // spoils views in a timely network
  falseFields, // lies about each field
];
