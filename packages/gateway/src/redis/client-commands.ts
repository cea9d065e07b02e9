import { acting, answering, type Command, command, group, replying } from "./command.ts";
import { OK, type Reply, ReplyError, syntaxError } from "./reply.ts";
import type { Peer, Session } from "./session.ts";
import { type Args, asciiOf, integerOf, lowerOf, optionsIn, type Word, wordOf } from "./words.ts";

export function clientCommands(session: Session): Command {
  const { connections, pause } = session.gateway;
  const verbatim = (peers: readonly Peer[]): Reply => ({ verbatim: peers.map((peer) => `${lineOf(peer)}\n`).join("") });
  return group("CLIENT", {
    id: answering(1, () => session.id),
    setname: acting(2, ([name]) => {
      session.name = clientNameOf(name);
    }),
    getname: answering(1, () => (session.name === "" ? null : session.name)),
    setinfo: answering(3, () => OK),
    "no-evict": acting(2, onOrOff),
    "no-touch": acting(2, onOrOff),
    getredir: answering(1, () => -1),
    unblock: answering(-2, ([id]) => {
      integerOf(id);
      return 0;
    }),
    pause: acting(-2, ([time, mode, ...more]) => {
      const milliseconds = Number(integerOf(time));
      if (milliseconds < 0) throw new ReplyError("ERR timeout is negative");
      if (more.length > 0 || (mode !== undefined && !["WRITE", "ALL"].includes(wordOf(mode))))
        throw new ReplyError("ERR CLIENT PAUSE mode must be WRITE or ALL");
      pause.start(milliseconds, wordOf(mode) === "WRITE");
    }),
    unpause: acting(1, () => pause.stop()),
    reply: acting(2, ([word]) => {
      const mode = lowerOf(word);
      if (mode === "on") session.unwantedReplies = 0;
      else if (mode === "off") session.unwantedReplies = Number.POSITIVE_INFINITY;
      // SKIP omits two replies: to this command, and to the next one.
      else if (mode === "skip") session.unwantedReplies = Math.max(2, session.unwantedReplies);
      else throw syntaxError();
    }),
    info: answering(1, () => verbatim([...connections].filter((peer) => peer.session === session))),
    list: answering(-1, ([option, ...values]) => {
      const all = [...connections];
      if (option === undefined) return verbatim(all);
      if (wordOf(option) === "TYPE" && values.length === 1) return verbatim(isNormal(values[0]) ? all : []);
      if (wordOf(option) !== "ID" || values.length === 0) throw syntaxError();
      const ids = values.map((id) => Number(integerOf(id)));
      return verbatim(all.filter((peer) => ids.includes(peer.session.id)));
    }),
    kill: command(-2, (args) => kill(session, args)),
  });
}

export function clientNameOf(word: Word): string {
  const name = asciiOf(word);
  if (/^[!-~]*$/.test(name)) return name;
  throw new ReplyError("ERR Client names cannot contain spaces, newlines or special characters.");
}

function onOrOff([word]: Args): void {
  if (!["ON", "OFF"].includes(wordOf(word))) throw syntaxError();
}

function isNormal(word: Word): boolean {
  const type = lowerOf(word);
  if (["normal", "master", "replica", "slave", "pubsub"].includes(type)) return type === "normal";
  throw new ReplyError(`ERR Unknown client type '${asciiOf(word)}'`);
}

const remoteOf = ({ socket }: Peer) => `${socket.remoteAddress}:${socket.remotePort}`;
const localOf = ({ socket }: Peer) => `${socket.localAddress}:${socket.localPort}`;

function kill(session: Session, args: Args) {
  // `CLIENT KILL <address>` is the older form of this command.
  const isOld = args.length === 1;
  let found = [...session.gateway.connections];
  let skipsOwn = !isOld;
  for (const [option, value] of optionsIn(isOld ? [Buffer.from("ADDR"), ...args] : args)) {
    const text = asciiOf(value);
    if (option === "ID") {
      const id = /^\d{1,15}$/.test(text) ? Number(text) : 0;
      if (id === 0) throw new ReplyError("ERR client-id should be greater than 0");
      found = found.filter((peer) => peer.session.id === id);
    } else if (option === "ADDR") found = found.filter((peer) => remoteOf(peer) === text);
    else if (option === "LADDR") found = found.filter((peer) => localOf(peer) === text);
    else if (option === "TYPE") found = isNormal(value) ? found : [];
    else if (option === "USER") {
      if (text !== "default") throw new ReplyError(`ERR No such user '${text}'`);
    } else if (option === "SKIPME" && ["YES", "NO"].includes(wordOf(value))) skipsOwn = wordOf(value) === "YES";
    else throw syntaxError();
  }
  const others = found.filter((peer) => peer.session !== session);
  for (const peer of others) peer.kill();
  const endsOwn = others.length < found.length && !skipsOwn;
  const count = others.length + (endsOwn ? 1 : 0);
  if (isOld && count === 0) throw new ReplyError("ERR No such client");
  return replying(isOld ? OK : count, endsOwn);
}

/** One line of CLIENT LIST. Fields about Redis's internals, such as its buffers, have fixed values. */
function lineOf(peer: Peer): string {
  const { session, socket, since, heardAt, receivedBytes } = peer;
  const secondsFrom = (time: number) => Math.floor((performance.now() - time) / 1000);
  const { id, name, database, protocol, transaction, lastCommand } = session;
  const fields = {
    id,
    addr: remoteOf(peer),
    laddr: localOf(peer),
    fd: -1,
    name,
    age: secondsFrom(since),
    idle: secondsFrom(heardAt),
    flags: transaction === null ? "N" : "x",
    db: database,
    sub: 0,
    psub: 0,
    ssub: 0,
    multi: transaction?.queued.length ?? -1,
    qbuf: receivedBytes,
    "qbuf-free": 0,
    "argv-mem": receivedBytes,
    "multi-mem": transaction?.bytes ?? 0,
    rbs: 0,
    rbp: 0,
    obl: 0,
    oll: 0,
    omem: socket.writableLength,
    "tot-mem": receivedBytes + socket.writableLength + (transaction?.bytes ?? 0),
    events: "r",
    cmd: lastCommand,
    user: "default",
    redir: -1,
    resp: protocol,
  };
  return Object.entries(fields)
    .map(([field, value]) => `${field}=${value}`)
    .join(" ");
}
