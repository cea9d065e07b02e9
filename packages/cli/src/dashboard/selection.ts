import { clamp } from "@bft/core";
import type { DashboardState } from "./state.ts";

/** Digits that follow each other within this time are one number. */
const TOGETHER_MS = 3000;
const DIGITS = 10;

export function select(state: DashboardState, wanted: number): DashboardState {
  return { ...state, selected: clamp(wanted, 0, state.cluster.replicas.length - 1), hasChosen: true };
}

/** With up to ten replicas, each digit selects one. With more, a digit continues the number that was just typed. */
export function typedDigit(state: DashboardState, digit: string, atMs: number): DashboardState {
  const { typedId, cluster } = state;
  const { length } = cluster.replicas;
  const continues = length > DIGITS && typedId !== null && atMs - typedId.atMs < TOGETHER_MS && unknownReplica(state) === null;
  const digits = continues ? typedId.digits + digit : digit;
  const typed = { ...state, typedId: { digits, atMs } };
  return Number(digits) < length ? select(typed, Number(digits)) : typed;
}

/** The complaint if the number that the user has just typed is no replica's. Otherwise null. */
export function unknownReplica({ typedId, cluster: { replicas } }: DashboardState): string | null {
  if (typedId === null || Number(typedId.digits) < replicas.length) return null;
  return `replica ${typedId.digits} does not exist; this cluster has replicas 0 to ${replicas.length - 1}`;
}
