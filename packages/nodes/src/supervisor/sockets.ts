import { orNull } from "@bft/basics/errors";
import { linkAt, namesIn } from "@bft/basics/files";
import { processIds, procText, statOf } from "@bft/basics/proc";

// Which process has which TCP socket, according to proc(5). On other systems than Linux, all lists are empty.

/** A row of /proc/net/tcp. `link` is the target of the owner's entry in /proc/<pid>/fd. */
type TcpSocket = Readonly<{ port: number; remotePort: number; isExposed: boolean; link: string }>;

const LISTENING = "0A";
/** 127.x.x.x, also mapped to IPv6, and ::1. Each group of four bytes is reversed. */
const LOOPBACK = /^(0{16}FFFF0000)?[0-9A-F]{6}7F$|^0{24}01000000$/;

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
  return socketsIn(procText("net", "tcp") + procText("net", "tcp6"));
}

/** The open files of all processes in these groups. */
export function filesOf(groups: readonly number[]): ReadonlySet<string | null> {
  return filesOfProcesses(processIds().filter((pid) => groups.includes(orNull(() => statOf(pid))?.group ?? Number.NaN)));
}

export function filesOfProcesses(pids: readonly number[]): ReadonlySet<string | null> {
  return new Set(pids.flatMap((pid) => namesIn(`/proc/${pid}/fd`).map((fd) => linkAt(`/proc/${pid}/fd/${fd}`))));
}
