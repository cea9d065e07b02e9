/** How a shell ends if it cannot execute or find a program. */
const CANNOT_RUN = ["exit code 126", "exit code 127"];

/**
 * What it means that a program has ended without a command of bft.
 * - `failed`: the node's own fault.
 * - `unexplained`: perhaps its own fault.
 * - `killed`: a fault like `bft kill`.
 * - `missing`: the program has never run.
 */
export type Ending = "failed" | "unexplained" | "killed" | "missing";

/**
 * @param how a signal's name, or words such as `exit code 1`
 * @param isMain true for the node's last program, whose id `bft status` shows; false for its application
 */
export function endingOf(how: string, isMain: boolean, hasJoined: boolean): Ending {
  if (CANNOT_RUN.includes(how) && !hasJoined) return "missing";
  // A node can also send itself a signal, as CometBFT does if it cannot talk to its application.
  if (how === "SIGKILL" || how === "SIGTERM") return isMain && hasJoined ? "killed" : "unexplained";
  // A program that handles SIGTERM usually ends with 0.
  return how === "exit code 0" && isMain ? "unexplained" : "failed";
}
