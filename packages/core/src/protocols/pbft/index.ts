export { Batch, makeBatch, readBatch } from "../../runtime/replication/batch.ts";
export type { DropReason } from "./drop-reasons.ts";
export * from "./messages.ts";
export { PBFT } from "./protocol.ts";
export { pbftReplica } from "./replica.ts";
