import type { Socket } from "node:net";
import { bootId, traceNow } from "../disk/machine-clock.js";
import { reasonOf } from "../errors.js";
import { readAs } from "../text.js";
import { type Answer, type Asked, headSchema, REQUESTS, type RequestName, readJsonLines, writeJsonLine } from "./protocol.js";

const UNREAD_BYTES_MAX = 4 << 20;
/** A replica that must kill itself waits at most this long for its answer to be sent. */
const LAST_WORDS_MS = 1_000;

/** `send` is for further answers. If a handler throws, the user sees the error. */
type Handler<Name extends RequestName> = (
  asked: Asked<Name>,
  connection: { readonly socket: Socket; readonly send: (answer: Answer<Name>) => void },
) => keyof Answer<Name> extends never ? unknown : Answer<Name> | Promise<Answer<Name>>;

export type AdminHandlers = { readonly [Name in Exclude<RequestName, "clock" | "kill">]: Handler<Name> };

const killSelf = () => process.kill(process.pid, "SIGKILL");

const OF_PROCESS = {
  clock: () => ({ clock: { boot: bootId(), nowMs: traceNow() } }),
  kill: () => void setTimeout(killSelf, LAST_WORDS_MS),
};

/** Only the owner of the replica's folder and the operator can reach `socket`. */
export function serveAdmin(socket: Socket, handlers: AdminHandlers): void {
  readJsonLines(socket, async (value) => {
    const head = readAs(headSchema, value);
    const asked = head && readAs(REQUESTS[head.command].asked, value);
    if (head === null || asked === null) return void socket.destroy();
    const { request, command } = head;
    const send = (answer: unknown) => {
      if (socket.writableLength > UNREAD_BYTES_MAX) socket.destroy();
      else writeJsonLine(socket, { request, ok: true, ...Object(answer) }, command === "kill" ? killSelf : undefined);
    };
    try {
      send(await { ...handlers, ...OF_PROCESS }[command](asked as never, { socket, send }));
    } catch (error) {
      send({ ok: false, error: reasonOf(error) });
    }
  });
}
