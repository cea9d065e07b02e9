import { on } from "node:events";
import { CliError, reasonOf } from "@bft/basics/cli-error";
import { acceptSupervisor } from "@bft/modules/supervised";
import { findFilesWith } from "@bft/testing/base/bundled";
import type { MutantFate } from "@bft/testing/mutants/report";
import { MutantTrial, type TrialMessage, type TrialOrder } from "@bft/testing/mutants/trial";
import { bundled } from "./command-line/bundled.ts";

/** A process of `bft test --mutants`. It searches one copy after the other, until the command ends it. */
findFilesWith(bundled);
acceptSupervisor();
process.channel?.ref();
for await (const [order] of on(process, "message")) await carryOut(order);

function tell(message: TrialMessage): void {
  process.send?.(message, () => undefined);
}

async function carryOut(order: TrialOrder): Promise<void> {
  const trial = new MutantTrial(order, tell);

  function finish(fate: MutantFate, isSpoiled: boolean): void {
    tell({ kind: "fate", fate });
    tell({ kind: "finished", isSpoiled });
  }

  // The watch over a user's code reports a loop in this way, too.
  process.removeAllListeners("uncaughtException").on("uncaughtException", (error) => {
    const isLoop = error instanceof CliError && /has not returned|more and more memory/.test(error.message);
    finish({ ...trial.fate, state: isLoop ? "hangs" : "throws", reason: reasonOf(error) }, true);
    process.exit();
  });
  await trial.run();
  finish(trial.fate, false);
}
