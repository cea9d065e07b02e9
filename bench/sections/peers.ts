import { truthy } from "@bft/core";
import { inProject } from "../../test/support/project.ts";
import { cometCluster } from "../cometbft.ts";
import { Contender, type Load, type Turn } from "../contender.ts";
import { etcdCluster } from "../etcd.ts";
import { type CryptoSteps, cryptoCosts, floorUs, STEPS_PER_WRITE } from "../floor.ts";
import { type Auth, ownCluster } from "../own-cluster.ts";
import { figure, type Row, type Section } from "../report.ts";
import { type Servers, versionOf } from "../servers.ts";
import type { Settings } from "../settings.ts";
import { changeText, inTurns, medianOf, type Schedule } from "../turns.ts";

const CALLS = 200;
const LARGE_VALUES = { keys: 100, valueBytes: 60_000 };

/** How long every cluster runs unmeasured: first with `CALLS` clients, and then with each later load. */
type WarmUp = Readonly<{ firstMs: number; laterMs: number }>;

/** V8 needs about this long to compile a replica's code. */
const WARM_UP: WarmUp = { firstMs: 15_000, laterMs: 2_000 };
const QUICK = { firstMs: 300, laterMs: 300, rounds: 1, turnMs: 300 };

/** A load, how long it runs, and the figure by which it is judged. */
export interface Comparison extends Load {
  readonly schedule: Omit<Schedule, "warmUpMs">;
  readonly shows: keyof Turn;
  readonly unit: string;
}

const ONE = { clients: 1, outstanding: 1, writesPerCall: 1 };
const LATENCY = { shows: "medianMs", unit: "ms", schedule: { rounds: 8, turnMs: 500 } } as const;
const THROUGHPUT = { shows: "perSecond", unit: "writes/s", schedule: { rounds: 6, turnMs: 1_000 } } as const;

export const LONE: Comparison = { ...ONE, ...LATENCY, title: "a lone write" };
export const SEPARATE: Comparison = { ...ONE, ...THROUGHPUT, title: `${CALLS} clients`, clients: CALLS };
export const OPEN_CALLS: Comparison = { ...ONE, ...THROUGHPUT, title: `${CALLS} open calls`, outstanding: CALLS };
export const LARGE: Comparison = {
  ...ONE,
  ...THROUGHPUT,
  title: `values of ${LARGE_VALUES.valueBytes / 1_000} kB`,
  clients: 16,
  data: LARGE_VALUES,
};
/** The first load continues the warm-up. Large values come last, because they leave the servers with more memory. */
const LOADS = [SEPARATE, LONE, OPEN_CALLS, LARGE];

/** One of our clusters, and the loads that it gets. */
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
      signed("Tendermint", [SEPARATE, LONE, OPEN_CALLS]),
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
| a value between client and server | travels once | travels once | travels as base64 in JSON, and returns in its block |
| spreads messages | directly | directly | by gossip, which also works without links between all validators |
| settings | the defaults | the defaults; others were no faster | tuned for speed in \`bench/cometbft.ts\`, at the cost of memory |`;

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
        // Each cluster adds about 45 s, so the other clone runs only with the default `--auth`.
        if (before !== null && auth === "signatures")
          await enter({ name, isEarlier: true }, loads, await ownCluster(before, protocol, CALLS, auth));
      }
    }
    // Connecting so many clients keeps one core busy for seconds, so two contenders do it at a time.
    const unconnected = entrants.keys();
    const connect = async () => {
      for (const contender of unconnected) await contender.turn(SEPARATE, 0);
    };
    await Promise.all([connect(), connect()]);
    const warmUp = isQuick ? QUICK : WARM_UP;
    for (const contender of entrants.keys()) {
      progress(1, 1 + LOADS.length, `warming up ${contender.title}`);
      await contender.turn(SEPARATE, warmUp.firstMs);
    }
    const measured: Measured[] = [];
    for (const [index, load] of LOADS.entries()) {
      const contenders = [...entrants.keys()].filter((each) => loadsOf.get(each)?.includes(load));
      const say = (what: string) => progress(2 + index, 1 + LOADS.length, what);
      const schedule = { ...(isQuick ? QUICK : load.schedule), warmUpMs: load === SEPARATE ? 0 : warmUp.laterMs };
      for (const [contender, turns] of await inTurns(contenders, load, schedule, say))
        measured.push({ ...(entrants.get(contender) as Entrant), load, turns });
    }
    return peersSection(measured, cryptoCosts(LARGE_VALUES.valueBytes), warmUp);
  } finally {
    for (const contender of entrants.keys()) await contender.close();
  }
}

export function peersSection(measured: readonly Measured[], costs: CryptoSteps | null = null, warmUp = WARM_UP): Section {
  const current = measured.filter(({ isEarlier }) => !isEarlier);
  const ofPbft = current
    .filter(({ name }) => name === "PBFT")
    .map((each) => `${figure(figureOf(each))} ${each.load.unit} for ${each.load.title}`);
  const about = [
    `**PBFT: ${ofPbft.join(", ")}.**\n`,
    `The ${CALLS} clients each have their own connections, and in bft their own key. The ${CALLS} open calls come from one client: in bft, from one \`connect()\`.`,
    "Each cluster tolerates one fault, runs on loopback, and waits for the disk. A write counts once it is committed.",
    `The ${LARGE.title} come from ${LARGE.clients} clients, which each wait for their answer, and go to ${LARGE_VALUES.keys} keys. All other values have 100 bytes.`,
    "The clusters take turns: one is measured while all others are paused. Each figure is the median of a cluster's turns. The systems don't do the same work:",
    DIFFERENCES,
  ];
  const missing = PEERS.filter((peer) => !current.some(({ name }) => name === peer.name));
  return {
    title: "Beside etcd and CometBFT (ratio of Raft to etcd, and of the others to CometBFT; above 1, bft is faster)",
    about: about.join("\n"),
    rows: current.map((each) => rowOf(each, current)),
    noteHeading: "CPU time per write; the largest server's memory (in brackets: ratio to the peer; below 1, bft needs less)",
    remarks: [
      `Every cluster, including the peers, warms up for ${warmUp.firstMs / 1_000} s with ${SEPARATE.title}, and for ${warmUp.laterMs / 1_000} s with each later load.`,
      ...(costs === null ? [] : floorRemarks(current, costs)),
      ...missing.map(
        ({ name, source, flag }) => `${name} was not found. ${source}; put it on the PATH, or name it with --${flag}.`,
      ),
    ],
    changes: measured.filter(({ isEarlier }) => isEarlier).map((earlier) => changeSince(earlier, current)),
  };
}

function floorRemarks(current: readonly Measured[], costs: CryptoSteps): readonly string[] {
  const us = (value: number) => `${figure(value)} µs`;
  const distances = current.flatMap(({ name, load, turns }) => {
    const counts = STEPS_PER_WRITE[name];
    if (load !== LARGE || counts === undefined) return [];
    const [floor, used] = [floorUs(counts, costs), medianOf(turns, "totalUs")];
    return `In ${name}, signatures and hashes set a floor of ${us(floor)} of CPU time for such a write. Replicas and clients together use ${us(used)}, or ${figure(used / floor)} times the floor.`;
  });
  const { sign, signValue, check, checkValue, hashValue } = costs;
  return [
    `With ${LARGE.title}, signing a request takes ${us(sign + signValue)}, checking it ${us(check + checkValue)}, and hashing it ${us(hashValue)}.`,
    ...distances,
  ];
}

function figureOf({ turns, load }: Measured): number {
  return medianOf(turns, load.shows);
}

function rowOf(measured: Measured, all: readonly Measured[]): Row {
  const { name, version, load, turns } = measured;
  const peer = PEERS.find(({ ours }) => ours.some((each) => each.name === name));
  const baseline = all.find((each) => each.name === peer?.name && each.load === load);
  const shown = (which: keyof Turn) => figure(medianOf(turns, which));
  const toPeer = (which: keyof Turn) =>
    baseline === undefined ? "" : ` (× ${figure(medianOf(turns, which) / medianOf(baseline.turns, which))})`;
  const cpu = `busiest server ${shown("busiestUs")} µs${toPeer("busiestUs")}, mean ${shown("serverUs")} µs, clients ${shown("clientsUs")} µs`;
  const note = `${cpu}; ${shown("largestMb")} MB${toPeer("largestMb")}`;
  const what = truthy([`${load.title}:`, name, version]).join(" ");
  const speedOf = (each: Measured) => (load.unit === "ms" ? 1 / figureOf(each) : figureOf(each));
  const ratio = baseline === undefined ? null : speedOf(measured) / speedOf(baseline);
  return { what, value: figureOf(measured), unit: load.unit, ratio, note };
}

function changeSince({ name, load, turns }: Measured, current: readonly Measured[]): string {
  const now = current.find((each) => each.name === name && each.load === load)?.turns ?? [];
  const change = (which: keyof Turn) => changeText(now, turns, which);
  return `${load.title}: ${name}: ${load.unit} ${change(load.shows)}, a server's CPU time ${change("serverUs")}, the busiest server's ${change("busiestUs")}, the largest memory ${change("largestMb")}`;
}
