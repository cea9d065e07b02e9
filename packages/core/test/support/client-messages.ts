import {
  type ClientId,
  type ClientMessage,
  clientCodec,
  clientPrincipal,
  type Principal,
  type ReplicaId,
  type Reply,
  type Request,
  replicaPrincipal,
  type SeqNum,
  type Signed,
  type Timestamp,
  type View,
} from "@bft/core";
import { portsOf } from "./keys.ts";
import { ANY_ORDER, FIRST_SESSION } from "./session.ts";

/** Every protocol encodes these messages in the same way. */
function signAs<M extends ClientMessage>(signer: Principal, message: M): Signed<M> {
  const payload = clientCodec.encode(message);
  return { kind: message.kind, signer, message, payload, signature: portsOf(signer).sign(payload), attachment: null };
}

export function requestOf(operation: string, client = 0, timestamp = 1, oldest = 0): Signed<Request> {
  return signAs<Request>(clientPrincipal(client as ClientId), {
    kind: "request",
    client: client as ClientId,
    ...ANY_ORDER,
    timestamp: timestamp as Timestamp,
    operations: [operation],
    readOnly: false,
    oldest: oldest as Timestamp,
    repliers: null,
  });
}

/** A reply from replica 2. */
export const REPLY = signAs<Reply>(replicaPrincipal(2 as ReplicaId), {
  kind: "reply",
  view: 0 as View,
  client: 0 as ClientId,
  session: FIRST_SESSION.session,
  timestamp: 1 as Timestamp,
  seq: 1 as SeqNum,
  ordered: true,
  results: [],
});
