import { executeRequests, reply } from "../../runtime/replication/requests.ts";
import type { PaxosRecord } from "./messages.ts";
import type { Instance, PaxosState, Proposal } from "./state.ts";

/** §3: executes the next instance. Returns false if its chosen value is not known yet. */
export function executeNext(r: PaxosState): boolean {
  const instance = r.instances.get(r.nextToExecute);
  const chosen = instance && chosenIn(r, instance);
  if (!instance || !chosen || r.state.end !== null) return false;
  const { seq } = instance;
  r.save(chosenRecord(r, instance, chosen));
  const outcome = executeRequests(r, seq, chosen.value.commands, (command, executed) => {
    if (r.leading !== null) reply(r, r.leading.ballot, command, executed);
  });
  for (const each of [chosen, instance.accepted]) each?.value.pack();
  r.lastExecuted = seq;
  r.emit({ kind: "executed", seq, view: chosen.ballot, digest: chosen.value.digest, ...outcome });
  return true;
}

/**
 * §2.3: the leader names the chosen instances, but not their values.
 * So only a value accepted in that leader's ballot counts.
 */
function chosenIn(r: PaxosState, instance: Instance): Proposal | null {
  const { ballot, upTo } = r.chosenUpTo;
  if (instance.chosen === null && instance.accepted?.ballot === ballot && instance.seq <= upTo)
    instance.chosen = instance.accepted;
  return instance.chosen;
}

/** A value that this replica accepted is already on disk, so the record omits it. */
export function chosenRecord(r: PaxosState, { seq, accepted }: Instance, { ballot, value }: Proposal): PaxosRecord {
  const kept = r.standing === "voting" && accepted?.value.digest === value.digest;
  return kept ? { kind: "executed", seq, ballot } : { kind: "learned", seq, ballot, value: value.bytes };
}
