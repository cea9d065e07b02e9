import { addProtocol, type CustomProtocol } from "@bft/core/protocols";
import type { Assisted, Message, Replica, Rules } from "../../src/runtime/one-file/interface.ts";
import type { ProtocolMessage } from "../../src/runtime/one-file/replica/messages.ts";
import { OneFileReplica, signedBy } from "./hosted.ts";

export type Own = Replica & Assisted;

let count = 0;

/** Loads a protocol that tolerates lies, and whose rules do nothing unless `more` has a `start`. */
export function load(more: object): string {
  const name = `./duties-${count++}.js`;
  addProtocol(name, { tolerates: "lies", start: () => ({ advance() {} }), ...more } as CustomProtocol);
  return name;
}

/** Replica 3 among four. `seen.replica` is what the latest call of `start` has got. */
export function running(table: object, rules: (replica: Own) => Rules = () => ({})) {
  const seen = {} as { replica: Own };
  const start = (replica: Own) => {
    seen.replica = replica;
    return { advance() {}, ...rules(replica) };
  };
  const name = load({ ...table, start });
  const hosted = new OneFileReplica(name, 3);
  const restarted = () =>
    new OneFileReplica(name, 3, { state: hosted.machine.state, records: hosted.machine.records, lost: false });
  return { hosted, seen, restarted };
}

/** The protocol's messages that replica 0 gets after it has sent this message of the runtime. */
function answersTo({ machine }: OneFileReplica, message: object) {
  const effects = machine.deliver(signedBy(0, message as never));
  const sent = effects.flatMap((effect) =>
    effect.kind === "send" && effect.signed.kind === "own" ? [effect.signed.message as ProtocolMessage] : [],
  );
  return sent.map(({ name, body }) => ({ kind: name, ...JSON.parse(body) }));
}

export function resentBy(hosted: OneFileReplica) {
  hosted.fire("status");
  return answersTo(hosted, { kind: "status", executed: hosted.executed, stable: 0, isStuck: true });
}

export const proofsOf = (hosted: OneFileReplica) => answersTo(hosted, { kind: "fetch-decisions", after: 0 });

export const fromThree = (message: Message) => [0, 1, 2].map((from) => [from, message] as const);
