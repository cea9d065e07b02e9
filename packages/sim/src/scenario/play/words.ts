import { listed, type OperationResult } from "@bft/core";

export function replicasText(ids: readonly number[]): string {
  if (ids.length === 0) return "no replica";
  return ids.length === 1 ? `replica ${ids[0]}` : `replicas ${listed(ids)}`;
}

export function operationsText(operations: readonly string[]): string {
  return operations.length === 0 ? "nothing" : listed(operations.map(valueText));
}

export function executedText({ replica, operations }: { readonly replica: number; readonly operations: readonly string[] }) {
  return `replica ${replica} executed ${operationsText(operations)}`;
}

export function resultText({ ok, value }: OperationResult): string {
  return ok ? valueText(value) : `refused (${value ?? "no reason given"})`;
}

export function valueText(value: string | null): string {
  return value === null ? "no value" : `"${value}"`;
}

export function spanText(ms: number): string {
  return ms < 1000 ? `${Math.round(ms)} ms` : `${Math.round(ms / 100) / 10} s`;
}
