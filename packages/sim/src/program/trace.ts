import { type Happening, happeningText } from "@bft/core";
import type { Action } from "../plan/plan.js";

/** The messages that programs and their clients exchange. */
const MESSAGES = ["message", "request", "reply"];

/** False for a fault that waits for something that no program does, such as a checkpoint. */
export function canHappen(action: Action): boolean {
  if (action.kind === "ambush") return !["view-entered", "checkpoint-stable"].includes(action.moment);
  return action.kind !== "lose" || MESSAGES.includes(action.message);
}

/**
 * Describes an event, or returns null if the event says nothing about a program. The text leaves out views, checkpoints and votes,
 * because we don't know them for a program.
 */
export function programText(happening: Happening): string | null {
  switch (happening.kind) {
    case "retained":
    case "never-heard-of":
      return null;
    case "started":
      return `starts: executed ${happening.lastExecuted}`;
    case "executed":
      return happeningText(happening).replace(/ in view 0: \w+/, ":");
    case "replied":
      return happeningText(happening).replace(/ in view 0$/, "");
    case "delivered":
    case "lost":
      return happeningText({ ...happening, message: happening.message.replace(" view 0 ", " ") });
    case "broke":
      // Keep only the first line of the error. The rest is the program's last output, which is already in the trace.
      return happeningText({ ...happening, error: happening.error.replace(/^ProgramError: |\n.*$/gs, "") });
    default:
      return happeningText(happening);
  }
}
