import { wallNow } from "@bft/net";
import { tokenCheck } from "@bft/replica";
import { clientCommands, clientNameOf } from "./client-commands.ts";
import { acting, answering, type Command, type Commands, command, commandIn, group, replying, takes } from "./command.ts";
import { matcher } from "./glob.ts";
import { OK, type Reply, ReplyError, syntaxError, wrongNumber } from "./reply.ts";
import type { Session } from "./session.ts";
import { Statistics } from "./statistics.ts";
import { type Args, asciiOf, integerOf, lowerOf, wordOf } from "./words.ts";

const CONFIG = { save: "", appendonly: "yes", appendfsync: "always", databases: "1" };

export function connectionCommands(session: Session): Commands {
  return {
    ping: answering(-1, (args) => {
      if (args.length > 1) throw wrongNumber("ping");
      return args[0] ?? { status: "PONG" };
    }),
    echo: answering(2, ([text]) => text ?? ""),
    quit: command(-1, () => replying(OK, true)),
    select: acting(2, ([index]) => session.select(integerOf(index))),
    auth: acting(-2, (args) => authenticate(session, args)),
    hello: answering(-1, (args) => hello(session, args)),
    time: answering(1, () => {
      const now = session.gateway.requests.now() ?? wallNow();
      return [String(Math.floor(now / 1000)), String((now % 1000) * 1000)];
    }),
    client: clientCommands(session),
    config: group("CONFIG", {
      resetstat: acting(1, () => {
        session.gateway.statistics = new Statistics();
      }),
      get: answering(-2, (patterns) => {
        const matchers = patterns.map((pattern) => matcher(Buffer.from(lowerOf(pattern))));
        return { pairs: Object.entries(CONFIG).filter(([name]) => matchers.some((matches) => matches(name))) };
      }),
    }),
    command: commandCommand(session),
    info: answering(-1, (sections) => ({ verbatim: infoText(session, sections) })),
  };
}

function authenticate(session: Session, args: Args): void {
  if (args.length > 2) throw syntaxError();
  const user = args.length === 1 ? null : asciiOf(args[0]);
  const { token } = session.gateway;
  if (token === null) {
    if (user === "default") return;
    throw new ReplyError(
      "ERR AUTH <password> called without any password configured for the default user. Are you sure your configuration is correct?",
    );
  }
  if ((user !== null && user !== "default") || !tokenCheck(token)(args.at(-1) ?? ""))
    throw new ReplyError("WRONGPASS invalid username-password pair or user is disabled.");
  session.isTrusted = true;
}

function hello(session: Session, args: Args): Reply {
  const [version, ...options] = args;
  const text = version === undefined ? String(session.protocol) : asciiOf(version);
  if (!/^-?\d{1,18}$/.test(text)) throw new ReplyError("ERR Protocol version is not an integer or out of range");
  if (text !== "2" && text !== "3") throw new ReplyError("NOPROTO unsupported protocol version");
  let { name } = session;
  for (let i = 0; i < options.length; i++) {
    const option = wordOf(options[i]);
    if (option === "AUTH" && i + 2 < options.length) {
      authenticate(session, options.slice(i + 1, i + 3));
      i += 2;
    } else if (option === "SETNAME" && i + 1 < options.length) name = clientNameOf(options[++i]);
    else throw new ReplyError(`ERR Syntax error in HELLO option '${asciiOf(options[i])}'`);
  }
  if (!session.isTrusted)
    throw new ReplyError(
      "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO <proto> AUTH <user> <pass> option can be used to authenticate the client and select the RESP protocol version at the same time",
    );
  session.name = name;
  session.protocol = text === "3" ? 3 : 2;
  const { protocol: proto, id } = session;
  const facts = { server: "redis", version: REDIS_VERSION, proto, id, mode: "standalone", role: "master", modules: [] };
  return { pairs: Object.entries(facts) };
}

/** Programs use the version to find out which commands exist. */
const REDIS_VERSION = "7.0.0";

function sectionsOf({ gateway }: Session) {
  const { statistics, connections } = gateway;
  const { user, system } = process.cpuUsage();
  const seconds = (microseconds: number) => (microseconds / 1e6).toFixed(6);
  const uptime = Math.floor(process.uptime());
  return {
    Server: {
      redis_version: REDIS_VERSION,
      redis_mode: "standalone",
      os: `${process.platform} ${process.arch}`,
      server_name: "bft",
      process_id: process.pid,
      uptime_in_seconds: uptime,
      uptime_in_days: Math.floor(uptime / 86_400),
    },
    Clients: { connected_clients: connections.size, blocked_clients: gateway.pause.waiting },
    Memory: { used_memory: process.memoryUsage.rss(), maxmemory: 0 },
    Persistence: { loading: 0 },
    Stats: statistics.totals,
    Replication: { role: "master", connected_slaves: 0, master_repl_offset: gateway.requests.seq },
    CPU: { used_cpu_sys: seconds(system), used_cpu_user: seconds(user) },
    Errorstats: statistics.errors,
    Cluster: { cluster_enabled: 0 },
    Commandstats: statistics.commands,
  };
}

function infoText(session: Session, args: Args): string {
  const names = args.map(lowerOf);
  const has = (name: string) => names.includes(name);
  const isAll = has("all") || has("everything");
  const isDefault = isAll || has("default") || names.length === 0;
  const linesOf = (fields: object) => Object.entries(fields).map(([name, value]) => `${name}:${value}\r\n`);
  return Object.entries(sectionsOf(session))
    .filter(([title]) => has(title.toLowerCase()) || (title === "Commandstats" ? isAll : isDefault))
    .map(([title, fields]) => `# ${title}\r\n${linesOf(fields).join("")}`)
    .join("\r\n");
}

/** Says which words of a command are keys. Word 0 is the command's name, and -1 is the last word. */
type Places = readonly [first: number, last: number, step: number];

const WITHOUT_KEYS = ["keys", "scan", "dbsize", "flushdb", "flushall", "script", "eval", "evalsha"];
const SEVERAL_KEYS = ["mget", "del", "unlink", "exists", "touch", "watch"];
const READING = "get mget strlen getrange substr exists touch type keys scan dbsize ttl pttl expiretime pexpiretime".split(" ");
const FLAGS = { read: ["readonly"], write: ["write"], scripting: ["noscript", "movablekeys"], connection: [] };

function commandCommand(session: Session): Command {
  const placesOf = (name: string): Places => {
    if (!session.usesData(name) || WITHOUT_KEYS.includes(name)) return [0, 0, 0];
    if (name === "mset" || name === "msetnx") return [1, -1, 2];
    return SEVERAL_KEYS.includes(name) ? [1, -1, 1] : [1, 1, 1];
  };
  const categoryOf = (name: string) => {
    if (!session.usesData(name)) return "connection";
    if (/^(?:eval|script)/.test(name)) return "scripting";
    return READING.includes(name) ? "read" : "write";
  };
  const describe = (name: string): Reply => {
    const [word = "", part, ...more] = name.split("|");
    const known = commandIn(session.commands, word);
    const described = part === undefined ? known : commandIn(known?.parts ?? {}, part);
    if (described === undefined || more.length > 0) return null;
    const flags = FLAGS[categoryOf(word)].map((status) => ({ status }));
    return [name, described.arity, flags, ...placesOf(word), [], [], [], partsOf(name, described).map(describe)];
  };
  const names = () => Object.entries(session.commands).flatMap(([name, known]) => [name, ...partsOf(name, known)]);
  const partsOf = (name: string, { parts = {} }: Command) => Object.keys(parts).map((part) => `${name}|${part}`);
  const describeAll = () => Object.keys(session.commands).map(describe);

  const about = group("COMMAND", {
    count: answering(1, () => Object.keys(session.commands).length),
    list: answering(-1, ([filter, by, value, ...more]) => {
      if (filter === undefined) return names();
      if (wordOf(filter) !== "FILTERBY" || value === undefined || more.length > 0) throw syntaxError();
      if (wordOf(by) === "PATTERN") return names().filter(matcher(value));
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
    const known = commandIn(session.commands, name);
    if (known === undefined) throw new ReplyError("ERR Invalid command specified");
    if (!takes(known, words.length)) throw new ReplyError("ERR Invalid number of arguments specified for command");
    if (name.startsWith("eval")) return words.slice(3, 3 + Number(asciiOf(words[2])));
    const [first, last, step] = placesOf(name);
    if (first === 0) throw new ReplyError("ERR The command has no key arguments");
    return words.filter((_, i) => i >= first && (last < 0 || i <= last) && (i - first) % step === 0);
  }
}
