import { clientId, clientPrincipal, messageIdOf, type Signed, type TraceEvent } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { simPorts } from "@bft/lies";
import type { Rules } from "@bft/observe/account";

const HASHING = simPorts(clientPrincipal(clientId(0)));

export type Proposal = Readonly<{ view: number; seq: number; digest: string }>;
export type Quorum = Readonly<{ view: number; commits: readonly number[] }>;

/** What was really done to a replica, and when. */
export interface Deed {
  readonly at: number;
  readonly kind: "kill" | "restart" | "pause" | "resume" | "byzantine" | "honest" | "cut" | "impair" | "heal";
  readonly replica: number;
}

/** What the simulator knows about a run or a lecture. */
export interface Played {
  readonly protocol: string;
  readonly replicas: number;
  readonly rules: Rules;
  readonly events: readonly TraceEvent[];
  /** The operations in each batch, read from the bytes on the network. */
  readonly contents: Map<string, readonly string[]>;
  /** By message id: the proposals in each short new-view, which its events omit. */
  readonly shortForms: Map<string, readonly Proposal[]>;
  /** Only a lecture has any. */
  readonly deeds: readonly Deed[];
  /** By replica and number: the voters that the machine itself has in its quorums. Only a run has them. */
  readonly quorums?: ReadonlyMap<string, Quorum>;
}

/** Notes what only the bytes of a message tell. */
export function noteMessage({ protocol, contents, shortForms }: Played, signed: Signed): void {
  for (const { digest, operations, isUnproven } of protocolNamed(protocol).batchesIn?.(signed, HASHING) ?? [])
    if (!isUnproven || !contents.has(digest)) contents.set(digest, operations);
  if (signed.kind !== "short-new-view") return;
  const { prePrepares } = signed.message as unknown as { prePrepares: readonly { message: Proposal }[] };
  const proposals = prePrepares.map(({ message }) => message);
  shortForms.set(messageIdOf(signed), proposals);
}
