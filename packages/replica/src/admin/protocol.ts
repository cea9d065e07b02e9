import type { Socket } from "node:net";
import { readAs } from "@bft/basics/decode";
import { reasonOf } from "@bft/basics/errors";
import { jsonIn } from "@bft/core";
import * as v from "valibot";
import { offeredFileSchema, pieceSchema, placeSchema } from "./offered-files.ts";
import { recentBatchesSchema } from "./recent-batch.ts";
import { classicValueSchema, type ExecutedBatch, impairmentSchema, listOf, reportSchema } from "./status.ts";

const LINE_BYTES_MAX = 16 << 20;

export const RIVALS_MAX = 8;

const integer = v.pipe(v.number(), v.safeInteger());
const replicas = listOf(integer);

/** `towards` lists the replicas at the other end of the links to change. */
const linkChangeSchema = v.variant("kind", [
  /** Cuts these links, and restores all other cut links. Leaves other faults alone. */
  v.object({ kind: v.literal("cut"), towards: replicas }),
  /** A cut link stays cut. */
  v.object({ kind: v.literal("impair"), towards: replicas, impairment: impairmentSchema }),
  v.object({ kind: v.literal("clear"), towards: replicas }),
]);
export type LinkChange = v.InferOutput<typeof linkChangeSchema>;

function request<Asked extends v.ObjectEntries, Answered extends v.ObjectEntries>(asked: Asked, answer: Answered) {
  return { asked: v.object(asked), answer: v.object(answer) };
}

const text = v.nullable(v.string());
/** `requests` needs no detailed check, because the reader uses a batch only if enough replicas report the same one. */
const batch = v.looseObject({ seq: integer, requests: v.custom<ExecutedBatch["requests"]>(Array.isArray) });

/**
 * Answers are checked too, because a replica might lie or run another release.
 * A new request needs a handler in admin-handlers.ts. A value that is cheap to read belongs in status.ts instead.
 */
export const REQUESTS = {
  status: request({}, reportSchema.entries),
  /** Answers immediately, and then every `intervalMs`. Later answers include only new events. */
  watch: request({ intervalMs: v.pipe(integer, v.minValue(50), v.maxValue(10_000)) }, reportSchema.entries),
  /**
   * Sends the recent batches after `since`, then the last executed sequence number (`after`), and then each new batch.
   */
  follow: request({ since: v.nullish(integer, null) }, { after: v.optional(integer), executed: v.optional(batch) }),
  /**
   * A null `behaviour` makes the replica honest again. `code` is the user's own lie, for a replica on another host.
   */
  behave: request({ behaviour: text, accomplices: replicas, code: v.optional(text, null) }, {}),
  /** Begins an instance of a classic. `absent` are the replicas that take no part. */
  begin: request({ instance: integer, input: classicValueSchema, absent: replicas }, {}),
  link: request({ change: linkChangeSchema }, {}),
  /** The digest of the state after `seq` (held-state.ts). `save` also writes the state to a file. */
  state: request({ seq: integer, save: v.boolean() }, { digest: text }),
  /** What the service has stored under these keys now, for people to compare. Long values are cut off. */
  values: request({ keys: v.pipe(v.array(v.string()), v.maxLength(16)) }, { values: listOf(text) }),
  /** The latest executed batches, oldest first. */
  log: request({}, { lastExecuted: integer, batches: recentBatchesSchema }),
  /** Tells a liar that these clients are about to send rival requests (race-gate.ts). */
  race: request({ clients: v.pipe(v.array(integer), v.maxLength(RIVALS_MAX)) }, {}),
  /** Deletes the file that `state` has saved. */
  "forget-state": request({}, {}),
  /** Reads the clock that the replica's trace uses. */
  clock: request({}, { clock: v.object({ boot: text, nowMs: v.pipe(v.number(), v.finite()) }) }),
  files: request({ place: placeSchema }, { files: listOf(offeredFileSchema) }),
  /** A part of a file, compressed (RFC 1951) and in base64. */
  piece: request(pieceSchema.entries, { piece: v.string() }),
  /** Tells a replica that the members have changed while it was down. The proof is in base64. */
  succeed: request({ proof: v.string() }, {}),
  /** Answers, and then ends the process without a clean shutdown. */
  kill: request({}, {}),
};

export type RequestName = keyof typeof REQUESTS;
export type Asked<Name extends RequestName> = v.InferOutput<(typeof REQUESTS)[Name]["asked"]>;
export type Answer<Name extends RequestName> = v.InferOutput<(typeof REQUESTS)[Name]["answer"]>;

const headSchema = v.object({ request: integer, command: v.picklist(Object.keys(REQUESTS) as RequestName[]) });

export function readJsonLines(socket: Socket, onLine: (value: unknown) => void): void {
  let rest = "";
  socket.setEncoding("utf8");
  socket.on("data", (chunk: string) => {
    const lines = chunk.split("\n");
    lines[0] = rest + lines[0];
    rest = lines.pop() ?? "";
    if (rest.length > LINE_BYTES_MAX) return void socket.destroy();
    for (const line of lines) {
      const value = jsonIn(line);
      if (value === undefined) return void socket.destroy();
      onLine(value);
    }
  });
}

export function writeJsonLine(socket: Socket, value: object, onWritten?: () => void): void {
  socket.write(`${JSON.stringify(value)}\n`, onWritten);
}

const UNREAD_BYTES_MAX = 4 << 20;
/** A replica that must kill itself waits at most this long for its answer to be sent. */
const LAST_WORDS_MS = 1_000;

/** A handler returns the first answer, and can `send` more. If a handler throws, the user sees the error. */
type Handler<Name extends RequestName> = (
  asked: Asked<Name>,
  connection: { readonly socket: Socket; readonly send: (answer: Answer<Name>) => void },
) => keyof Answer<Name> extends never ? unknown : Answer<Name> | Promise<Answer<Name>>;

export type AdminHandlers = { readonly [Name in Exclude<RequestName, "kill">]: Handler<Name> };

const killSelf = () => process.kill(process.pid, "SIGKILL");

/** Only the owner of the replica's folder and the operator can reach `socket`. */
export function serveAdmin(socket: Socket, handlers: AdminHandlers): void {
  readJsonLines(socket, async (value) => {
    const head = readAs(headSchema, value);
    const asked = head && readAs(REQUESTS[head.command].asked, value);
    if (head === null || asked === null) return void socket.destroy();
    const { request, command } = head;
    if (command === "kill") {
      setTimeout(killSelf, LAST_WORDS_MS);
      return writeJsonLine(socket, { request, ok: true }, killSelf);
    }
    const send = (answer: unknown) => {
      if (socket.writableLength > UNREAD_BYTES_MAX) socket.destroy();
      else writeJsonLine(socket, { request, ok: true, ...Object(answer) });
    };
    try {
      send(await handlers[command](asked as never, { socket, send }));
    } catch (error) {
      send({ ok: false, error: reasonOf(error) });
    }
  });
}
