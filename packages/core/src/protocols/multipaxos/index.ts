export type { PaxosDropReason } from "./drop-reasons.ts";
export * from "./messages.ts";
export { MULTIPAXOS } from "./protocol.ts";
