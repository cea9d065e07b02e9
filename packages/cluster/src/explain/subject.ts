import { misuse } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import type { RequestName } from "@bft/core";

export type Subject = { readonly kind: "seq"; readonly seq: number } | ({ readonly kind: "request" } & RequestName);

export function subjectOf(text: string): Subject {
  const numbers = /^\d+(:\d+)?$/.test(text) ? text.split(":").map(Number) : [];
  const [first, timestamp] = numbers;
  if (first === undefined || !numbers.every(Number.isSafeInteger))
    throw misuse(`"${text}" is neither a sequence number, such as 12, nor a request from bft submit, such as 0:523411`);
  if (timestamp !== undefined) return { kind: "request", client: first, timestamp };
  if (first === 0) throw misuse(`sequence numbers begin at 1; try: ${bft`explain 1`}`);
  return { kind: "seq", seq: first };
}

export function isAmong(subject: Subject, requests: readonly RequestName[]): boolean {
  if (subject.kind === "seq") return false;
  return requests.some(({ client, timestamp }) => client === subject.client && timestamp === subject.timestamp);
}
