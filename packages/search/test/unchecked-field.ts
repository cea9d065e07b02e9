// Plants a crash in any one-file protocol with a table. It fires when one field of an otherwise valid message is false.
//
// A replica can't tell a false value by itself. So each message gets a further field, its stamp, which names what the
// rules have said. A liar that changes a field leaves the stamp as it is, and the receiver compares the two. The
// runtime undoes an event in which a lie makes the rules throw, so the crash comes with a timer after that event.
import { createHash } from "node:crypto";
import { getOrCreate, isObject, mapFields, range } from "@bft/core";
import type { CustomProtocol } from "@bft/core/protocols";
import type { Fields, Message, Replica } from "../src/targets/plain/envelopes.ts";

export const PLANTED = "the planted crash";

/** With a single copy, a liar that only exchanges the stamp would seem to have changed a field. */
const STAMPS = { stamp: "text", sameStamp: "text" };

/** What the rules have said, and which replicas may say it. */
type Truth = Readonly<{ content: unknown; senders: readonly number[] }>;

const isCertificate = (value: unknown): value is Fields & { votes: { message: Message }[] } =>
  isObject(value) && Array.isArray(value["votes"]);

/** The same for the search's messages and the simulator's. Batches, certificates and links become strings. */
function contentOf(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(contentOf);
  if (!isObject(value)) return value;
  if ("bytes" in value) return value["digest"];
  const names = Object.keys(value).filter((name) => !(name in STAMPS) && name !== "votes");
  const content = Object.fromEntries(names.sort().map((name) => [name, contentOf(value[name])]));
  const isLink = names.join() === "from,id,round";
  return isCertificate(value) || isLink ? JSON.stringify(content) : content;
}

function differences(truth: unknown, lie: unknown, path: readonly string[] = []): readonly string[] {
  if (Array.isArray(truth) && Array.isArray(lie) && truth.length === lie.length)
    return truth.flatMap((item, place) => differences(item, lie[place], path));
  if (isObject(truth) && isObject(lie))
    return Object.keys(truth).flatMap((name) => differences(truth[name], lie[name], [...path, name]));
  return truth === lie ? [] : [path.join(".")];
}

/** Ids may follow the false field, and so may a batch its digest. A signature inside the message must follow. */
function isOnlyFalse(field: string, truth: Truth, message: Message): boolean {
  const seals = Object.keys(message).filter((name) => isCertificate(message[name]) && message[name].votes.length === 1);
  const fits = (seal: Fields) => Object.keys(seal).every((name) => !(name in message) || seal[name] === message[name]);
  if (!seals.every((name) => name === field || fits(message[name]))) return false;
  const isPayload = (name: string) => name === "batch" || name === "digest";
  const follows = (name: string) => /\bid$/.test(name) || seals.includes(name) || (isPayload(field) && isPayload(name));
  const changed = differences(truth.content, contentOf(message));
  return changed.includes(field) && changed.every((name) => name === field || follows(name));
}

/** @param field a path such as `headers.view` */
export function withUncheckedField(protocol: CustomProtocol, kind: string, field: string): CustomProtocol {
  const truths = new Map<string, Truth>();
  const withStamp = (row: Fields) =>
    isObject(row["signed"]) ? { ...row, signed: { ...row["signed"], ...STAMPS } } : { ...row, ...STAMPS };

  function start(replica: Replica): ReturnType<CustomProtocol["start"]> {
    function stamped({ stamp: _copied, sameStamp: _copiedToo, ...message }: Message): Message {
      if (message.kind !== kind) return message;
      const content = contentOf(message);
      const stamp = createHash("sha256")
        .update(JSON.stringify([content, replica.replicas]))
        .digest("base64url");
      const maySend = (from: number) => rules.accepts?.(message, from) !== false;
      getOrCreate(truths, stamp, () => ({ content, senders: range(replica.replicas).filter(maySend) }));
      return { ...message, stamp, sameStamp: stamp };
    }
    function isFatal(message: Message, from: number): boolean {
      const isStamped = message.kind === kind && message["stamp"] === message["sameStamp"];
      const truth = isStamped ? truths.get(message["stamp"]) : undefined;
      return truth?.senders.includes(from) === true && isOnlyFalse(field, truth, message);
    }
    const rules = protocol.start(stamping(replica, stamped));
    const planted = replica.remember({ isDoomed: false });
    return {
      ...rules,
      accepts: (message, from) => isFatal(message, from) || rules.accepts?.(message, from) !== false,
      onMessage(message, from, proof) {
        planted.isDoomed ||= isFatal(message, from);
        if (!planted.isDoomed) rules.onMessage?.(message, from, proof);
      },
      advance() {
        if (!planted.isDoomed) rules.advance?.();
        else if (replica.waited("doom", 1)) throw new Error(PLANTED);
      },
    };
  }

  const messages = mapFields(protocol.messages as Record<string, Fields>, (row, name) => (name === kind ? withStamp(row) : row));
  return { ...protocol, messages, start } as CustomProtocol;
}

/** The same replica, but all that it sends goes through `stamped`. */
function stamping(replica: Replica, stamped: (message: Message) => Message): Replica {
  const senders: Pick<Replica, "tell" | "execute"> = {
    tell: (message, to) => replica.tell(stamped(message), to),
    execute: (batch, proof) => replica.execute(batch, proof && stamped(proof)),
  };
  return new Proxy(replica, {
    get(_, name) {
      const value = Reflect.get(name in senders ? senders : replica, name);
      return typeof value === "function" ? value.bind(replica) : value;
    },
    set: (_, name, value) => Reflect.set(replica, name, value),
  });
}
