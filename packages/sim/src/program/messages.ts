import type { ClientMessage, Protocol, Signed, SignedOf } from "@bft/core";
import { clientCodec, getOrCreate, HAND_OVER_TIMER, messageIdOf, tellingOf } from "@bft/core";
import { idOf, type Json, type MessageLine, type RequestLine, signatureOf, signedBytes, summaryOf, withMarks } from "./lines.js";

/** What one program says to others. */
export interface Said {
  readonly kind: "message";
  readonly from: number;
  /** Undefined only if a liar has left it out. */
  readonly body: Json;
}
export type ProgramMessage = ClientMessage | Said;

const BRACE = "{".charCodeAt(0);
const utf8 = new TextDecoder();

/** Programs' messages are JSON, and those of clients are CBOR. No CBOR array begins with a brace. */
export const codec: Protocol<ProgramMessage>["codec"] = {
  kinds: ["message", ...clientCodec.kinds],
  kindOf: (payload) => (payload[0] === BRACE ? "message" : clientCodec.kindOf(payload)),
  encode(message) {
    if (message.kind !== "message") return clientCodec.encode(message);
    return signedBytes({ type: "message", from: message.from, body: message.body });
  },
  decode(payload) {
    if (payload[0] !== BRACE) return clientCodec.decode(payload);
    const { from, body } = JSON.parse(utf8.decode(payload)) as MessageLine;
    return { ok: true, message: { kind: "message", from, body } };
  },
};

const toldOfAll = tellingOf<ProgramMessage>((message) => ({
  kind: "other",
  message: message.kind === "message" ? summaryOf(message.body) : message.kind,
}));

export const telling: typeof toldOfAll = {
  ...toldOfAll,
  ofInput(input, ...context) {
    // Programs never get the timer that announces a stop.
    const isUnheard = input.kind === "timer-fired" && input.timer === HAND_OVER_TIMER;
    return isUnheard ? null : toldOfAll.ofInput(input, ...context);
  },
};

/** A cache, because a message goes to several replicas. */
const written = new WeakMap<Uint8Array, string>();

export function lineOf(signed: SignedOf<ProgramMessage>): string {
  return getOrCreate(written, signed.payload, () =>
    JSON.stringify(signed.kind === "request" ? requestLine(signed) : sayingOf(signed as Signed<Said>, true)),
  );
}

export function sayingOf(signed: Signed<Said>, withValid = false): MessageLine {
  const { from, body } = signed.message;
  return { type: "message", from, body: withValid ? withMarks(body) : body, sig: messageIdOf(signed) };
}

export function requestLine({ message }: Extract<SignedOf<ProgramMessage>, { readonly kind: "request" }>): RequestLine {
  const { client, operations } = message;
  const line = { type: "request", from: `c${client}`, id: idOf(message), op: operations.join("; ") } as const;
  return { ...line, sig: signatureOf(line) ?? "" };
}
