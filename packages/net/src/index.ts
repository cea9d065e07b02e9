export { ClientHost } from "./client-host.js";
export { type Clock, systemClock } from "./clock.js";
export { vetPublicKey } from "./crypto/encodings.js";
export {
  Keyring,
  type Member,
  memberName,
  OPERATOR,
  PublicKeys,
  type PublicKeysOptions,
  portsOf,
  sha256,
} from "./crypto/keyring.js";
export { generateKeyPair, KeyFileError, type PrincipalKey, parseKeyFile, readKeyFile, writeKeyFile } from "./crypto/keys.js";
export { type SchemeName, SIGNATURE_BYTES } from "./crypto/scheme.js";
export { selectScheme } from "./crypto/select.js";
export type { Encryption } from "./encryption.js";
export * from "./envelope.js";
export { encodeFrame, FRAME_HEADER_BYTES, FrameParser } from "./frame.js";
export { type CloseReason, isRefusal } from "./framed-socket.js";
export { type Acquaintances, type Behaviour, Host, type HostObserver, type HostStats, type OutgoingFilter } from "./host.js";
export { type NetLimits, tokenBucket } from "./limits.js";
export type { LinkStatus, PeerAddress, TimeAhead } from "./link.js";
export * from "./link-faults.js";
export { askWhetherNew, dialAsOperator } from "./operator.js";
export { afterwards, type DurableLog, type Work } from "./outbox.js";
export type { ReceiveRefusal } from "./receive.js";
export { type EndedCluster, ListenError } from "./server.js";
