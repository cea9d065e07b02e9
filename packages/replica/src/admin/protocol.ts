import type { Socket } from "node:net";
import * as v from "valibot";
import { offeredFileSchema, pieceSchema, placeSchema } from "../collection/offered-files.js";
import { jsonOf } from "../text.js";
import { type ExecutedBatch, impairmentSchema, listOf, reportSchema } from "./status.js";

/** Each request and each answer on the admin socket is one line of JSON. */
const LINE_BYTES_MAX = 16 << 20;

const integer = v.pipe(v.number(), v.safeInteger());
const replicas = listOf(integer);

/** `towards` lists the replicas at the other end of the links to change. */
const linkChangeSchema = v.variant("kind", [
  /** Cuts the links in `towards`, and restores all other links that were cut. Leaves other faults alone. */
  v.object({ kind: v.literal("cut"), towards: replicas }),
  /** Replaces the impairment of these links. A cut link stays cut. */
  v.object({ kind: v.literal("impair"), towards: replicas, impairment: impairmentSchema }),
  v.object({ kind: v.literal("clear"), towards: replicas }),
]);
export type LinkChange = v.InferOutput<typeof linkChangeSchema>;

function request<Asked extends v.ObjectEntries, Answered extends v.ObjectEntries>(asked: Asked, answer: Answered) {
  return { asked: v.object(asked), answer: v.object(answer) };
}

const text = v.nullable(v.string());
/** `requests` needs no detailed check, because a batch counts only after enough replicas have reported the same batch. */
const batch = v.looseObject({ seq: integer, requests: v.custom<ExecutedBatch["requests"]>(Array.isArray) });

/**
 * The fields of each request and of its answer. Both are checked, because a remote replica might lie, and a local one can run another release. If you
 * add a request, the compiler asks for a handler in replica-process.ts. A value that is cheap to read belongs in status.ts instead.
 */
export const REQUESTS = {
  status: request({}, reportSchema.entries),
  /** Answers immediately, and then every `intervalMs`. Later answers include only new events. */
  watch: request({ intervalMs: v.pipe(integer, v.minValue(50), v.maxValue(10_000)) }, reportSchema.entries),
  /**
   * Answers with the last executed sequence number, and then with each new batch. With `since`, first sends the executed batches after
   * `since` that the replica still has.
   */
  follow: request({ since: v.nullish(integer, null) }, { after: v.optional(integer), executed: v.optional(batch) }),
  /**
   * Makes the replica lie together with its `accomplices`. If `behaviour` is null, the replica becomes honest again. If the user
   * wrote the lie, and the replica runs on another machine, `code` is the lie's module.
   */
  behave: request({ behaviour: text, accomplices: replicas, code: v.optional(text, null) }, {}),
  link: request({ change: linkChangeSchema }, {}),
  /** Answers with the digest of the state after `seq`, if the replica holds it (held-state.ts). With `save`, first writes the state to a file. */
  state: request({ seq: integer, save: v.boolean() }, { digest: text }),
  /** Deletes the state that `state` has saved. */
  "forget-state": request({}, {}),
  /** The clock of the replica's traces. */
  clock: request({}, { clock: v.object({ boot: text, nowMs: v.pipe(v.number(), v.finite()) }) }),
  /** Lists the replica's files in `place` (collection/offered-files.ts). */
  files: request({ place: placeSchema }, { files: listOf(offeredFileSchema) }),
  /** Answers with a part of a file that `files` lists, compressed (RFC 1951) and encoded in base64. */
  piece: request(pieceSchema.entries, { piece: v.string() }),
  /** Tells a replica how its cluster has continued, if the replica was down while the members changed. The proof is encoded in base64. */
  succeed: request({ proof: v.string() }, {}),
  /** Answers, and then ends the process without a clean shutdown. */
  kill: request({}, {}),
};

export type RequestName = keyof typeof REQUESTS;
export type Asked<Name extends RequestName> = v.InferOutput<(typeof REQUESTS)[Name]["asked"]>;
export type Answer<Name extends RequestName> = v.InferOutput<(typeof REQUESTS)[Name]["answer"]>;

/** Answers repeat the number of their request. */
export const headSchema = v.object({ request: integer, command: v.picklist(Object.keys(REQUESTS) as RequestName[]) });

/** Closes the connection after an overlong line or invalid JSON. */
export function readJsonLines(socket: Socket, onLine: (value: unknown) => void): void {
  let rest = "";
  socket.setEncoding("utf8");
  socket.on("data", (chunk: string) => {
    const lines = chunk.split("\n");
    lines[0] = rest + lines[0];
    rest = lines.pop() ?? "";
    if (rest.length > LINE_BYTES_MAX) return void socket.destroy();
    for (const line of lines) {
      const value = jsonOf(line);
      if (value === undefined) return void socket.destroy();
      onLine(value);
    }
  });
}

export function writeJsonLine(socket: Socket, value: object, onWritten?: () => void): void {
  socket.write(`${JSON.stringify(value)}\n`, onWritten);
}
