import {
  type ClientEffect,
  type ClientInput,
  type ClientMessage,
  type Codec,
  type Decoded,
  type MessageBase,
  type Principal,
  type ReplicaId,
  replicaPrincipal,
  type Successor,
} from "@bft/core";
import { Endpoint, type EndpointOptions } from "./endpoint.ts";
import { encodeEnvelopeFrame } from "./envelope.ts";
import type { CloseReason } from "./framed-socket.ts";
import { Link, type PeerAddress } from "./link.ts";

type ClientDriverMessage = ClientMessage | Successor;

interface ClientDriverOptions extends EndpointOptions<ClientDriverMessage> {
  readonly machine: {
    step(input: ClientInput): readonly ClientEffect[];
    reasonToDrop?(from: Principal, message: ClientDriverMessage): string | null;
  };
  readonly replicas: readonly PeerAddress[];
  readonly onResult: (effect: ClientEffect) => void;
  readonly onClosed?: (replica: ReplicaId, reason: CloseReason) => void;
}

/** A client dials every replica, and gets the replies on the same connections. */
export class ClientDriver extends Endpoint<ClientDriverMessage, ClientDriverOptions> {
  constructor(options: ClientDriverOptions) {
    super(Object.assign({}, options, { codec: withDecodeCache(options.codec) }));
    for (const peer of options.replicas) {
      const link = new Link(this.context, peer, {
        onChange: (up, hint) => this.input({ kind: "link", replica: peer.id, up, hint }),
        onFrame: (body, connection) => this.onFrame(replicaPrincipal(peer.id), body, connection),
        onClosed: (reason) => options.onClosed?.(peer.id, reason),
      });
      this.links.set(peer.id, link);
    }
  }

  start(): void {
    for (const link of this.links.values()) link.dial();
  }

  input(input: ClientInput): void {
    this.guarded(() => this.step(input));
  }

  protected step(input: ClientInput): void {
    for (const effect of this.options.machine.step(input)) {
      if (effect.kind === "send") this.sendTo(effect.to, encodeEnvelopeFrame(effect.signed));
      else if (effect.kind === "start-timer") this.timers.start(effect.timer, effect.delayMs);
      else if (effect.kind === "cancel-timer") this.timers.cancel(effect.timer);
      else this.options.onResult(effect);
    }
  }
}

/** Caches the last payload, because several replicas send the same reply. Don't modify payloads or decoded messages. */
export function withDecodeCache<M extends MessageBase>(codec: Codec<M>): Codec<M> {
  let last: { readonly payload: Uint8Array; readonly decoded: Decoded<M> } | null = null;
  return {
    encode: (message) => codec.encode(message),
    decode(payload) {
      if (last !== null && Buffer.compare(last.payload, payload) === 0) return last.decoded;
      last = { payload, decoded: codec.decode(payload) };
      return last.decoded;
    },
  };
}
