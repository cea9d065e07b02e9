import { once } from "node:events";
import { CliError, reasonOf } from "@bft/cluster/base/errors";
import { acceptSupervisor } from "./command-line/supervised.js";
import type { Fate } from "./mutants/report.js";
import { Trial, type TrialNews, type TrialOrder } from "./mutants/trial.js";
import { compileLess } from "./sim/engine.js";

/** A process of `bft test --mutants`. It searches one copy, and the command then ends it (mutants/process.ts). */
const [order] = (await once(process, "message")) as [TrialOrder];
acceptSupervisor();
compileLess();
const tell = (news: TrialNews) => process.send?.(news, () => undefined);
const trial = new Trial(order, tell);

function finish(fate: Fate): void {
  tell({ kind: "fate", fate });
  tell({ kind: "finished" });
}

// The watch over a user's code reports a loop in this way, too.
process.on("uncaughtException", (error) => {
  const isLoop = error instanceof CliError && /has not returned|more and more memory/.test(error.message);
  finish({ ...trial.fate, state: isLoop ? "hangs" : "throws", reason: reasonOf(error) });
  process.exit();
});
await trial.run();
finish(trial.fate);
