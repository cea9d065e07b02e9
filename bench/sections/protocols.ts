import { join } from "node:path";
import { inProject } from "../../test/support/project.ts";
import { Contender, type Load, type Turn } from "../contender.ts";
import { ownCluster } from "../own-cluster.ts";
import { type Row, row, type Section } from "../report.ts";
import type { Settings } from "../settings.ts";
import { changeText, inTurns, medianOf } from "../turns.ts";

const SCHEDULE = { warmUpMs: 1_500, rounds: 6, turnMs: 350 };
const QUICK = { warmUpMs: 300, rounds: 3, turnMs: 200 };

const PAGE_FILE = "packages/core/src/protocols/one-file/pbft.ts";
const PAGE = "page";

const PROTOCOLS: Readonly<Record<string, string>> = {
  PBFT: "pbft",
  "PBFT on one page": PAGE,
  HotStuff: "hotstuff",
  Tendermint: "tendermint",
  Raft: "raft",
  "Multi-Paxos": "multipaxos",
};

/** The first load shows what messages cost, and the second what operations cost. */
const LOADS: readonly Load[] = [
  { title: "1 client", clients: 1, outstanding: 1, writesPerCall: 1 },
  { title: "16 clients × 100 writes", clients: 16, outstanding: 1, writesPerCall: 100 },
];

/** The clusters of one protocol. `earlier` is null without `--before`, or if that clone lacks the protocol. */
interface Pair {
  readonly now: Contender;
  readonly earlier: Contender | null;
}

export async function protocols({ before, isQuick, progress }: Settings): Promise<Section> {
  const schedule = isQuick ? QUICK : SCHEDULE;
  const steps = Object.keys(PROTOCOLS).length + LOADS.length * (1 + schedule.rounds);
  let step = 0;
  const say = (what: string) => progress(++step, steps, what);
  const contenders: Contender[] = [];
  const start = async (title: string, name: string, clone: string) => {
    const protocol = name === PAGE ? join(clone, PAGE_FILE) : name;
    const contender = new Contender(title, await ownCluster(clone, protocol, Math.max(...LOADS.map(({ clients }) => clients))));
    contenders.push(contender);
    return contender;
  };
  try {
    const pairs: Pair[] = [];
    for (const [title, name] of Object.entries(PROTOCOLS)) {
      say(`starting ${title}`);
      const now = await start(title, name, inProject());
      if (now !== null) pairs.push({ now, earlier: before === null ? null : await start(title, name, before) });
    }
    const rows: Row[] = [];
    for (const load of LOADS) rows.push(...rowsOf(load, pairs, await inTurns(contenders, load, schedule, say)));
    return {
      title: "All protocols: CPU time of one replica per write (ratio to PBFT)",
      about: `Medians of ${schedule.rounds} interleaved rounds. The clusters warm up for only ${schedule.warmUpMs / 1_000} s, so V8 is still compiling. Fully warmed clusters, such as those in the comparison with etcd, need less CPU time, so compare these rows only with each other.`,
      rows,
    };
  } finally {
    for (const contender of contenders) await contender.close();
  }
}

function rowsOf(load: Load, pairs: readonly Pair[], turns: ReadonlyMap<Contender, readonly Turn[]>): readonly Row[] {
  const turnsOf = (contender: Contender | undefined) => (contender && turns.get(contender)) ?? [];
  return pairs.map(({ now, earlier }, index): Row => {
    const own = turnsOf(now);
    const baseline = index === 0 ? null : medianOf(turnsOf(pairs[0]?.now), "serverUs");
    const note = earlier === null ? "" : `to the other clone, round by round: ${changeText(own, turnsOf(earlier), "serverUs")}`;
    return row(`${load.title}: ${now.title}`, medianOf(own, "serverUs"), "µs", baseline, note);
  });
}
