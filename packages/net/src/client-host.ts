import type { ClientEffect, ClientInput, ClientMessage, Codec, Decoded, MessageBase, ReplicaId, Successor } from "@bft/core";
import { isSamePrincipal, type Principal, replicaPrincipal } from "@bft/core";
import { Endpoint, type EndpointOptions } from "./endpoint.js";
import { encodeEnvelopeFrame } from "./envelope.js";
import type { CloseReason } from "./framed-socket.js";
import { Link, type PeerAddress } from "./link.js";

type ClientHostMessage = ClientMessage | Successor;

export interface ClientHostOptions extends EndpointOptions<ClientHostMessage> {
  readonly machine: { step(input: ClientInput): readonly ClientEffect[] };
  readonly replicas: readonly PeerAddress[];
  readonly onResult: (effect: ClientEffect) => void;
  readonly onClosed?: (replica: ReplicaId, reason: CloseReason) => void;
  /** Returns a reason to drop the reply without checking its signature. */
  readonly reasonToDrop?: (from: Principal, message: ClientHostMessage) => string | null;
}

/** Runs one client's machine. Dials every replica, and gets the replies on the same connections. */
export class ClientHost extends Endpoint<ClientHostMessage, ClientHostOptions> {
  constructor(options: ClientHostOptions) {
    const { codec, replicas, reasonToDrop = () => null } = options;
    // A client accepts a message only from the replica that signed it, not from one that relays it.
    super({ ...options, codec: withDecodeCache(codec) }, { mayCarry: isSamePrincipal, machine: { reasonToDrop } });
    for (const peer of replicas) {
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
    for (const effect of this.options.machine.step(input)) this.#carryOut(effect);
  }

  #carryOut(effect: ClientEffect): void {
    switch (effect.kind) {
      case "send":
        return this.sendTo(effect.to, encodeEnvelopeFrame(effect.signed));
      case "start-timer":
        return this.timers.start(effect.timer, effect.delayMs);
      case "cancel-timer":
        return this.timers.cancel(effect.timer);
      default:
        this.options.onResult(effect);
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
