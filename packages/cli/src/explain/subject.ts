import type { RequestName } from "@bft/core";
import { misuse } from "../command-line/errors.js";

export type Subject = { readonly kind: "seq"; readonly seq: number } | ({ readonly kind: "request" } & RequestName);

export function subjectOf(text: string): Subject {
  const seq = /^\d+$/.test(text) ? Number(text) : Number.NaN;
  if (Number.isSafeInteger(seq)) {
    if (seq > 0) return { kind: "seq", seq };
    throw misuse("sequence numbers begin at 1; try: bft explain 1");
  }
  const [, client, timestamp] = /^(\d+):(\d+)$/.exec(text) ?? [];
  const request = { client: Number(client), timestamp: Number(timestamp) };
  if (Number.isSafeInteger(request.client) && Number.isSafeInteger(request.timestamp)) return { kind: "request", ...request };
  throw misuse(`"${text}" is neither a sequence number, such as 12, nor a request from bft submit, such as 0:523411`);
}

export function sameRequest(a: RequestName, b: RequestName): boolean {
  return a.client === b.client && a.timestamp === b.timestamp;
}
