import { ascending } from "@bft/core";
import { type Account, sendersIn, tallyOf, toldIn } from "../account/account.ts";
import type { Ledger } from "../account/ledger.ts";
import type { Arranged } from "./arrange.ts";
import type { ReplicaState, SlotState, StateChange } from "./chart.ts";
import { snapshotAfter, UNKNOWN } from "./collect.ts";

const SLOTS_LISTED = 8;

/** Follows each replica's state from row to row. `ledger` must not have seen the chart's events yet. */
export function trackStates({ before, placed }: Arranged, ledger: Ledger): readonly StateChange[] {
  const changes: StateChange[] = [];
  const snapshots = before.map((snapshot) => ({ ...snapshot, timersFired: 0 }));
  const slots = before.map(() => new Map<number, SlotState>());

  function note(row: number, replica: number): void {
    const { links: _, ...snapshot } = snapshots[replica] ?? UNKNOWN;
    const listed = [...(slots[replica]?.values() ?? [])].sort((a, b) => a.seq - b.seq).slice(-SLOTS_LISTED);
    const state: ReplicaState = { ...snapshot, slots: listed };
    const last = changes.findLast((change) => change.replica === replica);
    if (last !== undefined && JSON.stringify(last.state) === JSON.stringify(state)) return;
    if (last?.row === row) changes.splice(changes.lastIndexOf(last), 1);
    changes.push({ row, replica, state });
  }

  for (const replica of before.keys()) note(-1, replica);
  for (const { event, row } of placed) {
    ledger.observe(event);
    if ("replica" in event) {
      const { replica } = event;
      snapshots[replica] = snapshotAfter(snapshots[replica] ?? UNKNOWN, event);
      for (const account of ledger.takeChanged().flatMap((seq) => ledger.accountOf(seq) ?? [])) {
        const slot = slotOf(account, replica);
        if (slot !== null) slots[replica]?.set(slot.seq, slot);
      }
      note(row, replica);
    }
  }
  return changes;
}

/** What a replica has of a number, in the latest round that has reached it. Null if it has nothing. */
function slotOf({ seq, rules, acts, executions }: Account, replica: number): SlotState | null {
  const hasExecuted = executions.some((each) => each.replica === replica);
  const round = acts.findLast(
    ({ kind, phases }) =>
      kind === "round" &&
      phases.some(({ messages }) =>
        messages.some(({ from, to, fate }) => from === replica || (to === replica && fate === "counted")),
      ),
  );
  if (round === undefined) return hasExecuted ? { seq, phase: "executed", prepares: [], commits: [] } : null;
  const [first = [], second] = round.phases.slice(1).map((phase) => tallyOf(rules, round, phase, replica).voters);
  const hasVoted = (index: number) => round.phases.slice(index, index + 1).some((phase) => sendersIn(phase).includes(replica));
  const early = toldIn(round, replica) === null ? "unknown" : "pre-prepared";
  const phase = hasExecuted ? "executed" : hasVoted(2) ? "prepared" : early;
  if (second !== undefined) return { seq, phase, prepares: first, commits: second };
  // A follower counts no votes. It knows only that it and its leader have the value.
  const known = early === "unknown" ? [] : [round.leader ?? replica, ...(hasVoted(1) ? [replica] : [])];
  return { seq, phase, prepares: [], commits: ascending(new Set([...first, ...(rules.proposalIsVote ? known : [])])) };
}
