import { truthy } from "@bft/core";
import { inProject } from "../../test/support/project.js";
import { cometCluster } from "../cometbft.js";
import { Contender, type Load, type Turn } from "../contender.js";
import { etcdCluster } from "../etcd.js";
import { type Auth, ownCluster } from "../own-cluster.js";
import { figure, type Row, type Section } from "../report.js";
import { type Servers, versionOf } from "../servers.js";
import type { Settings } from "../settings.js";
import { changeText, inTurns, medianOf, type Schedule } from "../turns.js";

const CALLS = 200;
const QUICK: Schedule = { warmUpMs: 300, rounds: 1, turnMs: 300 };

/** A load, how long it runs, and the figure by which it is judged. */
export interface Comparison extends Load {
  readonly schedule: Schedule;
  readonly shows: keyof Turn;
  readonly unit: string;
}

const ONE = { clients: 1, outstanding: 1, writesPerCall: 1 };
const LATENCY = { shows: "medianMs", unit: "ms", schedule: { warmUpMs: 7_000, rounds: 8, turnMs: 600 } } as const;
const THROUGHPUT = { shows: "perSecond", unit: "writes/s", schedule: { warmUpMs: 3_000, rounds: 6, turnMs: 1_200 } } as const;

export const LONE: Comparison = { ...ONE, ...LATENCY, title: "a lone write" };
export const SEPARATE: Comparison = { ...ONE, ...THROUGHPUT, title: `${CALLS} clients`, clients: CALLS };
export const OPEN_CALLS: Comparison = { ...ONE, ...THROUGHPUT, title: `${CALLS} open calls`, outstanding: CALLS };
const LOADS = [LONE, SEPARATE, OPEN_CALLS];

/** One of our clusters, and the loads that it gets. All begin with the lone write, so that all are equally warm. */
type OwnCluster = Readonly<{ name: string; protocol: string; auth: Auth; loads: readonly Comparison[] }>;

function signed(name: string, loads = LOADS): OwnCluster {
  return { name, protocol: name.toLowerCase(), auth: "signatures", loads };
}

function pbftWith(auth: Auth): OwnCluster {
  return { name: `PBFT --auth ${auth}`, protocol: "pbft", auth, loads: [LONE, SEPARATE] };
}

/** Each peer, with those of our protocols that tolerate the same faults. */
const PEERS = [
  {
    name: "etcd",
    flag: "etcd",
    versionArgument: "--version",
    start: etcdCluster,
    source: "Debian (etcd-server) and conda-forge (etcd) have it",
    ours: [signed("Raft")],
  },
  {
    name: "CometBFT",
    flag: "cometbft",
    versionArgument: "version",
    start: cometCluster,
    source: "Install a release 0.38",
    ours: [
      signed("PBFT"),
      pbftWith("macs"),
      pbftWith("none"),
      signed("Tendermint"),
      signed("Mysticeti", [LONE]),
      signed("Bullshark", [LONE]),
    ],
  },
] as const;

const DIFFERENCES = `
| | bft | etcd | CometBFT |
| --- | --- | --- | --- |
| signed | requests, replies and messages between replicas. With \`--auth macs\`, all but commits and replies; with \`--auth none\`, nothing | nothing | proposals and votes, but no requests or replies |
| encrypted | nothing, on one host | nothing | the links between validators |
| a client believes | the leader in Raft, otherwise two replicas | the leader | one validator; one connection follows its blocks for all clients |
| open calls on one connection | share a request and its signatures | each get an entry in the log | each are a transaction |
| a request that is sent again | executes once | executes again | is refused while a cache has it |
| also keeps | traces, recordings, the clients' histories, and a Merkle tree of the state | every revision of each key, in a B+ tree on disk | every block with its votes; the state of its \`kvstore\` is only in memory |
| a lone write, which follows the previous one at once | waits for no timer | waits for no timer | can wait for the 15 ms between two blocks, and for an empty block |
| spreads messages | directly | directly | by gossip, which also works without links between all validators |
| settings | the defaults | the defaults; others were no faster | [tuned for speed](../maintainers/performance-profile.md#the-settings-of-the-peers), at the cost of memory |`;

/** A peer with its version, or one of our protocols. `isEarlier` marks those of the other clone. */
type Entrant = Readonly<{ name: string; version?: string; isEarlier?: boolean }>;

/** The turns of one cluster under one load. */
export type Measured = Entrant & Readonly<{ load: Comparison; turns: readonly Turn[] }>;

export async function peers(settings: Settings): Promise<Section> {
  const { before, isQuick, progress } = settings;
  const entrants = new Map<Contender, Entrant>();
  const loadsOf = new Map<Contender, readonly Comparison[]>();
  const enter = (entrant: Entrant, loads: readonly Comparison[], servers: Servers) => {
    const contender = new Contender(entrant.name, servers);
    entrants.set(contender, entrant);
    loadsOf.set(contender, loads);
    // This shows that the cluster works, and pauses it.
    return contender.turn(LONE, 0);
  };
  try {
    progress(1, 1 + LOADS.length, "starting the clusters");
    for (const { name, flag, versionArgument, start, ours } of PEERS) {
      const version = versionOf(settings[flag], versionArgument);
      if (version === null) progress(1, 1 + LOADS.length, `${name} was not found`);
      else await enter({ name, version }, LOADS, await start(settings[flag]));
      for (const { name, protocol, auth, loads } of ours) {
        await enter({ name }, loads, await ownCluster(inProject(), protocol, CALLS, auth));
        if (before !== null) await enter({ name, isEarlier: true }, loads, await ownCluster(before, protocol, CALLS, auth));
      }
    }
    const measured: Measured[] = [];
    for (const [index, load] of LOADS.entries()) {
      const contenders = [...entrants.keys()].filter((each) => loadsOf.get(each)?.includes(load));
      const say = (what: string) => progress(2 + index, 1 + LOADS.length, what);
      for (const [contender, turns] of await inTurns(contenders, load, isQuick ? QUICK : load.schedule, say))
        measured.push({ ...(entrants.get(contender) as Entrant), load, turns });
    }
    return peersSection(measured);
  } finally {
    for (const contender of entrants.keys()) await contender.close();
  }
}

export function peersSection(measured: readonly Measured[]): Section {
  const current = measured.filter(({ isEarlier }) => !isEarlier);
  const ofPbft = current
    .filter(({ name }) => name === "PBFT")
    .map((each) => `${figure(figureOf(each))} ${each.load.unit} for ${each.load.title}`);
  const about = [
    `**PBFT: ${ofPbft.join(", ")}.**\n`,
    `The ${CALLS} clients each have their own connections, and in bft their own key. The ${CALLS} open calls come from one client: in bft, from one \`connect()\`.`,
    "Each cluster tolerates one fault, runs on loopback, and waits for the disk. A write has 100 bytes, and counts once it is committed.",
    `Our clusters warm up for ${LATENCY.schedule.warmUpMs / 1_000} s, and for ${THROUGHPUT.schedule.warmUpMs / 1_000} s more before each further load.`,
    "Then the clusters take turns: one is measured while all others are paused. Each figure is the median of a cluster's turns. The systems don't do the same work:",
    DIFFERENCES,
  ];
  const missing = PEERS.filter((peer) => !current.some(({ name }) => name === peer.name));
  return {
    title: "Beside etcd and CometBFT (ratio of Raft to etcd, and of the others to CometBFT; above 1, bft is faster)",
    about: about.join("\n"),
    rows: current.map((each) => rowOf(each, current)),
    noteHeading: "CPU time per write; a server's memory",
    remarks: missing.map(
      ({ name, source, flag }) => `${name} was not found. ${source}; put it on the PATH, or name it with --${flag}.`,
    ),
    changes: measured.filter(({ isEarlier }) => isEarlier).map((earlier) => changeSince(earlier, current)),
  };
}

function figureOf({ turns, load }: Measured): number {
  return medianOf(turns, load.shows);
}

function rowOf(measured: Measured, all: readonly Measured[]): Row {
  const { name, version, load, turns } = measured;
  const peer = PEERS.find(({ ours }) => ours.some((each) => each.name === name));
  const baseline = all.find((each) => each.name === peer?.name && each.load === load);
  const shown = (which: keyof Turn) => figure(medianOf(turns, which));
  const note = `each server ${shown("serverUs")} µs, clients ${shown("clientsUs")} µs; ${shown("serverMb")} MB`;
  const what = truthy([`${load.title}:`, name, version]).join(" ");
  const speedOf = (each: Measured) => (load.unit === "ms" ? 1 / figureOf(each) : figureOf(each));
  const ratio = baseline === undefined ? null : speedOf(measured) / speedOf(baseline);
  return { what, value: figureOf(measured), unit: load.unit, ratio, note };
}

function changeSince({ name, load, turns }: Measured, current: readonly Measured[]): string {
  const now = current.find((each) => each.name === name && each.load === load)?.turns ?? [];
  const change = (which: keyof Turn) => changeText(now, turns, which);
  return `${load.title}: ${name}: ${load.unit} ${change(load.shows)}, a server's CPU time ${change("serverUs")}, its memory ${change("serverMb")}`;
}
