import { readFileSync } from "node:fs";
import { orNull } from "@bft/basics/errors";
import { linkAt, namesIn, numbersIn } from "@bft/basics/files";

// Which process has which TCP socket, according to proc(5). On other systems than Linux, all lists are empty.

/** A row of /proc/net/tcp. `link` is the target of the owner's entry in /proc/<pid>/fd. */
type TcpSocket = Readonly<{ port: number; remotePort: number; isExposed: boolean; link: string }>;

const LISTENING = "0A";
/** 127.x.x.x, also mapped to IPv6, and ::1. Each group of four bytes is reversed. */
const LOOPBACK = /^(0{16}FFFF0000)?[0-9A-F]{6}7F$|^0{24}01000000$/;

const textOf = (file: string) => orNull(() => readFileSync(file, "utf8")) ?? "";

export function socketsIn(table: string): readonly TcpSocket[] {
  const rows = table.matchAll(/^ *\d+: (\w+):(\w+) \w+:(\w+) (\w+)(?: +\S+){5} +(\d+)/gm);
  return Array.from(rows, ([, address = "", port = "", remotePort = "", state, inode]) => ({
    port: Number.parseInt(port, 16),
    remotePort: Number.parseInt(remotePort, 16),
    isExposed: state === LISTENING && !LOOPBACK.test(address),
    link: `socket:[${inode}]`,
  }));
}

export function tcpSockets(): readonly TcpSocket[] {
  return socketsIn(textOf("/proc/net/tcp") + textOf("/proc/net/tcp6"));
}

/** The open files of all processes in these groups. */
export function filesOf(groups: readonly number[]): ReadonlySet<string | null> {
  const groupOf = (stat: string) => Number(stat.slice(stat.lastIndexOf(")") + 2).split(" ")[2]);
  const pids = numbersIn(namesIn("/proc"), /^(\d+)$/).filter((pid) => groups.includes(groupOf(textOf(`/proc/${pid}/stat`))));
  return filesOfProcesses(pids);
}

export function filesOfProcesses(pids: readonly number[]): ReadonlySet<string | null> {
  return new Set(pids.flatMap((pid) => namesIn(`/proc/${pid}/fd`).map((fd) => linkAt(`/proc/${pid}/fd/${fd}`))));
}
