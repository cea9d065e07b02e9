import { answering, type Command, type Commands, command, commandIn, group, replying, takes } from "./command.js";
import { matcher } from "./glob.js";
import { type Reply, ReplyError, syntaxError } from "./reply.js";
import { type Args, asciiOf, lowerOf, wordOf } from "./words.js";

/** The places of the first and the last key among the words of a command, and the distance between keys. */
type Places = readonly [first: number, last: number, step: number];

const NO_KEYS: Places = [0, 0, 0];
const WITHOUT_KEYS = ["keys", "scan", "dbsize", "flushdb", "flushall", "script", "eval", "evalsha"];
/** All other commands with data have one key, which is their first argument. */
const SEVERAL_KEYS: Readonly<Record<string, Places>> = {
  ...Object.fromEntries(["mget", "del", "unlink", "exists", "touch", "watch"].map((name) => [name, [1, -1, 1]])),
  mset: [1, -1, 2],
  msetnx: [1, -1, 2],
};
const READING = [
  ...["get", "mget", "strlen", "getrange", "substr", "exists", "touch", "type", "keys", "scan", "dbsize"],
  ...["ttl", "pttl", "expiretime", "pexpiretime"],
];
const FLAGS = { read: ["readonly"], write: ["write"], scripting: ["noscript", "movablekeys"], connection: [] };

/** @param data the commands that the cluster executes */
export function commandCommand(data: Commands, all: () => Commands): Command {
  const isData = (name: string) => commandIn(data, name) !== undefined || name === "watch";
  const placesOf = (name: string): Places => {
    if (!isData(name) || WITHOUT_KEYS.includes(name)) return NO_KEYS;
    return SEVERAL_KEYS[name] ?? [1, 1, 1];
  };
  const categoryOf = (name: string) => {
    if (!isData(name)) return "connection";
    return /^(?:eval|script)/.test(name) ? "scripting" : READING.includes(name) ? "read" : "write";
  };
  const describe = (name: string): Reply => {
    const [word = "", part, ...more] = name.split("|");
    const known = commandIn(all(), word);
    const described = part === undefined ? known : commandIn(known?.parts ?? {}, part);
    if (described === undefined || more.length > 0) return null;
    const flags = FLAGS[categoryOf(word)].map((status) => ({ status }));
    return [name, described.arity, flags, ...placesOf(word), [], [], [], partsOf(name, described).map(describe)];
  };
  const names = () => Object.entries(all()).flatMap(([name, known]) => [name, ...partsOf(name, known)]);
  const partsOf = (name: string, { parts = {} }: Command) => Object.keys(parts).map((part) => `${name}|${part}`);
  const describeAll = () => Object.keys(all()).map(describe);

  const about = group("COMMAND", {
    count: answering(1, () => Object.keys(all()).length),
    list: answering(-1, ([filter, by, value, ...more]) => {
      if (filter === undefined) return names();
      if (wordOf(filter) !== "FILTERBY" || value === undefined || more.length > 0) throw syntaxError();
      if (wordOf(by) === "PATTERN") return names().filter((name) => matcher(value)(Buffer.from(name)));
      if (wordOf(by) === "MODULE") return [];
      if (wordOf(by) !== "ACLCAT") throw syntaxError();
      return names().filter((name) => categoryOf(name.split("|")[0] ?? "") === lowerOf(value));
    }),
    info: answering(-1, (args) => (args.length === 0 ? describeAll() : args.map((arg) => describe(lowerOf(arg))))),
    docs: answering(-1, () => ({ pairs: [] })),
    getkeys: answering(-2, keysIn),
  });
  return { ...about, ...command(-1, (args) => (args.length === 0 ? replying(describeAll()) : about.run(args))) };

  function keysIn(words: Args): readonly Buffer[] {
    const name = lowerOf(words[0]);
    const known = commandIn(all(), name);
    if (known === undefined) throw new ReplyError("ERR Invalid command specified");
    if (!takes(known, words.length)) throw new ReplyError("ERR Invalid number of arguments specified for command");
    if (name.startsWith("eval")) return words.slice(3, 3 + Number(asciiOf(words[2])));
    const [first, last, step] = placesOf(name);
    if (first === 0) throw new ReplyError("ERR The command has no key arguments");
    return words.filter((_, i) => i >= first && (last < 0 || i <= last) && (i - first) % step === 0);
  }
}
