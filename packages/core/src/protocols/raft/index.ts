export type { RaftDropReason } from "./drop-reasons.ts";
export * from "./messages.ts";
export { RAFT } from "./protocol.ts";
