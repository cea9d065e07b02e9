import { bytesEqual, type MessageBase, type SignedOf, stakesField } from "@bft/core";
import { ANY_TIME, type Liar, type Lie } from "./lie.ts";
import type { Lie as CustomLie, Message } from "./lie-interface.ts";

/** Returns a new copy of the lie. The command line sets this function, because the simulator reads no files. */
let read = (_path: string): CustomLie => {
  throw new RangeError("a lie of your own needs the command line");
};

export function lieOf(exported: unknown, path: string): CustomLie {
  if (typeof exported === "function") return exported as CustomLie;
  throw new RangeError(`${path} has no lie; write: export default (message, to, liar) => …, or let bft new lie write one`);
}

export function readLiesWith(reader: (path: string) => CustomLie): void {
  read = reader;
}

export function customLie<M extends MessageBase>(path: string): Lie<M> {
  // This refuses a bad module early.
  read(path);
  return {
    name: path,
    group: "your own",
    summary: "changes messages as its file says",
    holds: "",
    occasion: ANY_TIME,
    create(liar) {
      const { protocol } = liar;
      const ask = askingLie(path, liar);

      const insteadOf = ({ message, payload }: SignedOf<M>, to: number | "client"): readonly M[] | null => {
        const { plain } = protocol;
        const told = ask(plain === undefined ? message : plain.read(message as M), to);
        if (told === null) return null;
        const messages = (plain === undefined ? told : told.map((each) => plain.write(each, message as M))) as readonly M[];
        const encoded = explainingErrors(`${path} returned a message that cannot be sent`, () =>
          messages.map(protocol.codec.encode),
        );
        const [first] = encoded;
        return encoded.length === 1 && first !== undefined && bytesEqual(first, payload) ? null : messages;
      };

      return (_input, honest) =>
        honest.flatMap((effect) => {
          const own = liar.own(effect);
          if (own === null) return [effect];
          if (effect.kind === "reply") {
            const instead = insteadOf(own, "client");
            return instead?.map((message) => ({ ...effect, signed: liar.sign(message) as SignedOf<M> })) ?? [effect];
          }
          const told = liar.receivers(effect).map((to) => ({ to, instead: insteadOf(own, to) }));
          if (told.every(({ instead }) => instead === null)) return [effect];
          return told.flatMap(({ to, instead }) =>
            liar.send([to], ...(instead?.map((message) => liar.sign(message, own.attachment)) ?? [own])),
          );
        });
    },
  };
}

/** The returned function says what a user's lie sends instead of a message. Null keeps the message. */
export function askingLie(path: string, liar: Pick<Liar, "config" | "context" | "random">) {
  const lie = read(path);
  const { config, context, random } = liar;
  const { self: id, replicas, faults } = config;
  const self = {
    id,
    replicas,
    faults,
    ...stakesField(config),
    accomplices: context.accomplices,
    random: () => random.next(),
  };
  return (message: MessageBase, to: number | "client"): readonly MessageBase[] | null => {
    const shown = structuredClone(message) as unknown as Message;
    const answer = explainingErrors(path, () => lie(shown, to, self));
    if (answer === undefined) return null;
    return answer === null ? [] : [answer].flat();
  };
}

function explainingErrors<T>(what: string, run: () => T): T {
  try {
    return run();
  } catch (error) {
    throw new RangeError(`${what}: ${String(error)}`, { cause: error });
  }
}
