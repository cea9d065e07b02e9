import { type ClusterModel, type FeedEntry, type FeedFact, isLying } from "@bft/cluster/model/model";

/** One fact of the feed, with its time and the replicas that have reported it. */
export type Reported<Kind> = Pick<FeedEntry, "atMs" | "replicas"> & Extract<FeedFact, { kind: Kind }>;

export function reportsOf<Kind extends FeedFact["kind"]>({ feed }: ClusterModel, kind: Kind): readonly Reported<Kind>[] {
  return feed.entries.flatMap(({ atMs, replicas, fact }) =>
    fact.kind === kind ? ({ atMs, replicas, ...fact } as Reported<Kind>) : [],
  );
}

/** Returns the function that says whether a replica was set to lie at some moment. */
export function liarsOverTime(cluster: ClusterModel): (replica: number, atMs: number) => boolean {
  const switches = reportsOf(cluster, "behaviour").map(({ behaviour, ...when }) => ({ ...when, lies: behaviour !== null }));
  const crashes = reportsOf(cluster, "down").map(({ atMs, replica }) => ({ atMs, replicas: [replica], lies: false }));
  const changes = [...switches, ...crashes].sort((a, b) => a.atMs - b.atMs);
  return (replica, atMs) => {
    const own = changes.filter(({ replicas }) => replicas.includes(replica));
    const before = own.findLast((change) => change.atMs <= atMs);
    if (before !== undefined) return before.lies;
    // The feed can have lost the moment at which a lie began.
    const [after] = switches.filter(({ replicas }) => replicas.includes(replica));
    return after === undefined ? cluster.replicas.some((each) => each.id === replica && isLying(each)) : !after.lies;
  };
}

/** Leaves out the replicas that lied at the time, and the reports that nobody else has made. */
export function credibleReports<Kind extends FeedFact["kind"]>(cluster: ClusterModel, kind: Kind): readonly Reported<Kind>[] {
  const reports = reportsOf(cluster, kind);
  if (reports.length === 0) return [];
  const wasLying = liarsOverTime(cluster);
  return reports.flatMap((report) => {
    const replicas = report.replicas.filter((id) => !wasLying(id, report.atMs));
    return replicas.length === 0 ? [] : { ...report, replicas };
  });
}
