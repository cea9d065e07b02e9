import { type Effect, type MessageBase, type ReplicaId, replicaPrincipal, type SignedOf } from "@bft/core";
import { type Appended, type RaftMessage, raftCodec } from "@bft/core/raft";
import { behaviourOf } from "@bft/lies";
import { expect } from "chai";
import { portsOf } from "../../../core/test/support/keys.ts";
import { contextOf } from "../support.ts";
import { configOf } from "./config.ts";

const SELF = 1;

function signedBy(id: number, message: RaftMessage): SignedOf<RaftMessage> {
  const signer = replicaPrincipal(id as ReplicaId);
  const payload = raftCodec.encode(message);
  const signature = portsOf(signer).sign(payload);
  return { kind: message.kind, signer, message, payload, signature, attachment: null } as SignedOf<RaftMessage>;
}

/** Acknowledges an index. Every second acknowledgement has no digest. */
function appended(index: number): Appended {
  const digest = index % 2 === 0 ? null : "d".repeat(64);
  return { kind: "appended", term: 1, success: true, index, digest, counts: true } as Appended;
}

describe("fuzzed messages in Raft", () => {
  for (const name of ["fuzz-small", "fuzz-any"])
    it(`\`${name}\` never adds or removes a digest`, () => {
      const behaviour = behaviourOf("raft", name).create(contextOf(configOf(SELF), [SELF], 1));
      const messages: RaftMessage[] = [];
      for (let index = 1; index <= 600; index++) {
        const received = signedBy(2, appended(index)) as unknown as SignedOf<MessageBase>;
        const honest = { kind: "send", to: 0, signed: signedBy(SELF, appended(index)) } as unknown as Effect<MessageBase>;
        for (const effect of behaviour({ kind: "message", signed: received, via: replicaPrincipal(2 as ReplicaId) }, [honest]))
          if (effect.kind === "send") messages.push((effect.signed as unknown as SignedOf<RaftMessage>).message);
      }
      const lies = messages.filter((message, i) => JSON.stringify(message) !== JSON.stringify(appended(i + 1)));
      expect(messages).to.have.length(600);
      expect(lies.length).to.be.greaterThan(20);
      for (const [i, message] of messages.entries())
        expect((message as Appended).digest === null, `round ${i + 1}`).to.equal((i + 1) % 2 === 0);
    });
});
