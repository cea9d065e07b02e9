import { bft } from "@bft/basics/commands";
import { counted, replicasNamed } from "@bft/basics/format";
import { listed } from "@bft/core";
import { type NodesReading, refusalText } from "@bft/nodes";
import { type CheckLine, doubted, line, unlessEmpty, violated } from "../report.ts";

// The checks of what applications do with each other's proposals. A decided lie is no violation by itself, because a
// correct application can accept garbage, and let it fail when it is executed.

/** ABCI requires that ProcessProposal accepts whatever an honest PrepareProposal has made (its Requirement 3). */
export function honestProposals({ proposals }: NodesReading): CheckLine | null {
  if (proposals === undefined) return null;
  const { count, unmatched = [], refusal } = proposals;
  const looked = "the proposals in the logs of honest replicas";
  if (refusal === null && unmatched.length > 0) {
    const why = `a refusal at ${replicasNamed(unmatched)} has no proposal in the log; set the log level to info`;
    return unlessEmpty(line("honest-proposals", why), 0);
  }
  if (refusal === null)
    return unlessEmpty(line("honest-proposals", count > 0 ? looked : "bft has read no proposal in the logs"), count);
  const where = { replicas: [refusal.replica], seq: refusal.height };
  return violated(line("honest-proposals", looked), refusalText(refusal), where);
}

/** Null until the others have answered a lie whose file says that they must refuse it. */
export function mustBeRefused({ challenges }: NodesReading): CheckLine | null {
  const { lies = [], unrefused = null } = challenges ?? {};
  if (unrefused === null)
    return lies.length === 0 ? null : line("must-be-refused", `${counted(lies.length, "lie")}: ${listed(lies)}`);
  const { lie, what, height, isExact } = unrefused;
  const check = violated(line("must-be-refused", `the lie ${lie}`), `${lie} must be refused, but ${what}`, { seq: height });
  return isExact ? check : doubted(check, "the liar's application has written that commit, and might have repaired it");
}

/** Why `no-internal-error` has no verdict although no honest replica has failed, or null. */
export function hurtLiarText({ view }: NodesReading): string | null {
  const [hurt] = view.appLies?.hurt ?? [];
  if (hurt === undefined) return null;
  const next = `to see whether an honest replica fails too, replay the chain: ${bft`restart ${hurt.replica} --wipe`}`;
  return `replica ${hurt.replica} has failed, perhaps because of its own lie: ${hurt.why}; ${next}`;
}
