import { mapFields } from "../base/collections.ts";
import type { MessageBase } from "../base/messages.ts";
import { faultyStake } from "../base/stakes.ts";
import { isClassic } from "../runtime/classic/check.ts";
import type { Classic } from "../runtime/classic/interface.ts";
import { noLogText, protocolOfClassic } from "../runtime/classic/machine/protocol.ts";
import type { Protocol as CustomProtocol } from "../runtime/one-file/interface.ts";
import { type ProtocolModule, protocolOfModule } from "../runtime/one-file/protocol.ts";
import type { ProtocolWords } from "../runtime/replication/explanations.ts";
import { type Family, isCustomModule, type Protocol, type ProtocolName } from "../runtime/replication/protocol.ts";
import { reconfiguring } from "../runtime/replication/reconfiguring.ts";
import { CLASSIC_NAMES, CLASSICS } from "./classics/index.ts";
import { MULTIPAXOS } from "./multipaxos/protocol.ts";
import bullshark from "./one-file/bullshark.ts";
import hotstuff from "./one-file/hotstuff.ts";
import mysticeti from "./one-file/mysticeti.ts";
import tendermint from "./one-file/tendermint.ts";
import { PBFT } from "./pbft/protocol.ts";
import { RAFT } from "./raft/protocol.ts";

export type { Protocol as CustomProtocol } from "../runtime/one-file/interface.ts";

/** The casts hide the types of the messages. */
const BUILT_IN = [PBFT, MULTIPAXOS, RAFT] as unknown as readonly Protocol<MessageBase>[];
/** The runtime runs these protocols like a user's own protocol. */
const MODERN = new Map<string, ProtocolModule>(Object.entries({ hotstuff, tendermint, bullshark, mysticeti }));

/** The protocols that `bft compare` runs, and that a scenario runs unless it names its own. */
export const PROTOCOL_NAMES: readonly ProtocolName[] = BUILT_IN.map(({ name }) => name);
/** The built-in protocols with a log. */
export const ALL_PROTOCOL_NAMES: readonly ProtocolName[] = [...PROTOCOL_NAMES, ...MODERN.keys()];
export const BUILT_IN_NAMES: readonly ProtocolName[] = [...ALL_PROTOCOL_NAMES, ...CLASSIC_NAMES];

export const DEFAULT_PROTOCOL: ProtocolName = PBFT.name;

const protocols = new Map(BUILT_IN.map((protocol) => [protocol.name, reconfiguring(protocol)]));
for (const [name, classic] of Object.entries(CLASSICS)) addClassic(name, classic);
/** Loads a user's protocol. The driver provides this function, because this package cannot read files. */
let read: ((path: string) => CustomProtocol) | null = null;

/** Checking a module takes milliseconds, so a process does that only for those that it uses. */
function known(name: string): Protocol | undefined {
  const module = protocols.has(name) ? undefined : MODERN.get(name);
  if (module !== undefined) addProtocol(name, module);
  return protocols.get(name);
}

export function readProtocolsWith(reader: (path: string) => CustomProtocol): void {
  read = reader;
}

export function addProtocol(path: string, protocol: CustomProtocol): void;
export function addProtocol(path: string, protocol: ProtocolModule): void;
export function addProtocol(path: string, protocol: ProtocolModule): void {
  if (isClassic(protocol)) addClassic(path, protocol);
  else protocols.set(path, reconfiguring(protocolOfModule(path, protocol) as unknown as Protocol));
}

/** @throws RangeError if `exported` is no valid classic */
export function addClassic(name: string, exported: unknown): void {
  protocols.set(name, protocolOfClassic(name, exported) as unknown as Protocol);
}

/** For a protocol that is not a JavaScript module, such as a program in another language. */
export function registerProtocol(protocol: Protocol): void {
  protocols.set(protocol.name, protocol);
}

export function isProtocol(name: string): boolean {
  return protocols.has(name) || MODERN.has(name);
}

export function protocolNamed(name: string): Protocol {
  if (isCustomModule(name) && !protocols.has(name) && read !== null) addProtocol(name, read(name));
  const protocol = known(name);
  if (protocol === undefined)
    throw new RangeError(`unknown protocol "${name.slice(0, 40)}"; available protocols: ${BUILT_IN_NAMES.join(", ")}`);
  return protocol;
}

/** Null for a protocol with a log, and for an unknown name. @throws RangeError if a user's module can't be loaded */
export function classicNamed(name: string): Classic | null {
  const isKnown = isProtocol(name) || (isCustomModule(name) && read !== null);
  return isKnown ? (protocolNamed(name).classic ?? null) : null;
}

/** @throws RangeError if the protocol is a classic */
export function requireLog(name: string): void {
  if (classicNamed(name) !== null) throw new RangeError(`${noLogText(name)}; try: bft test ${name}`);
}

/** f in a cluster of this protocol with these stakes. @throws RangeError as `protocolNamed` does */
export function faultyStakeFor(protocol: string, stakes: readonly number[]): number {
  return (protocolNamed(protocol).faultyStake ?? faultyStake)(stakes);
}

export function wordsOf(protocol: string): ProtocolWords {
  return (known(protocol) ?? PBFT).words;
}

export function titleOf(protocol: string): string {
  return known(protocol)?.title ?? protocol;
}

export function trustsLeader(protocol: string): boolean {
  return known(protocol)?.toleratesLies === false;
}

/** True if only the leader answers clients. In a file with `clientsAsk: "all"`, each replica does. */
export function answersByLeader(protocol: string): boolean {
  return trustsLeader(protocol) && known(protocol)?.plain?.module.clientsAsk !== "all";
}

export function isOfUser(protocol: string): boolean {
  return !BUILT_IN_NAMES.includes(protocol);
}

/** Doesn't load a user's module. Like `wordsOf`, it takes an unknown protocol for PBFT. */
function familyOf(protocol: string): Family {
  return (known(protocol) ?? PBFT).family;
}

type Questions = Readonly<Record<string, Readonly<Record<Family, unknown>>>>;
type Answers<Q extends Questions> = { readonly [Question in keyof Q]: Q[Question][Family] };

/**
 * A package's table of what depends on a protocol's family. Each question needs an answer for each family, so a new
 * family doesn't compile until every package has decided about it. The result looks up a protocol, or its name.
 */
export function familyTable<const Q extends Questions>(
  questions: Q,
): (protocol: Pick<Protocol, "family"> | string) => Answers<Q> {
  const rows: Partial<Record<Family, Answers<Q>>> = {};
  const rowOf = (family: Family) => mapFields(questions, (answers) => (answers as Q[string])[family]) as Answers<Q>;
  return (protocol) => {
    const family = typeof protocol === "string" ? familyOf(protocol) : protocol.family;
    rows[family] ??= rowOf(family);
    return rows[family];
  };
}

/** Null if the protocol elects its leaders. */
export function leaderOf(protocol: string, view: number, replicas: number): number | null {
  return known(protocol)?.leaderOf(view, replicas) ?? null;
}
