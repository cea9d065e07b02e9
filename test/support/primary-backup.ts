import type { Batch } from "@bft/core/pbft";
import type { CustomProtocol } from "@bft/core/protocols";

/** `beats unheard`: a leader that hears nobody keeps its backups quiet. `view before log`: a backup's two writes are swapped. */
export type Mistake = "none" | "beats unheard" | "view before log";

type Log = readonly Readonly<{ batch: Batch }>[];
type Join = Readonly<{ view: number; logView: number; log: Log }>;
type Append = Readonly<{ view: number; beat: number; log: Log; commit: number }>;
type Ack = Readonly<{ seq: number; beat: number }>;

const N = "number";

/** A small protocol with heartbeats, whose messages carry the whole log. It suits only runs with a few requests. */
export function primaryBackup(mistake: Mistake): CustomProtocol {
  const start = (replica: Parameters<NonNullable<CustomProtocol["start"]>>[0]) => {
    const my = replica.remember({ view: 0, logView: 0, log: [] as Log, beat: 0, commit: 0, isSynced: true });
    const leader = () => my.view % replica.replicas;
    const heard = <Fields>(kind: string) =>
      replica.heard({ kind, view: my.view }) as ReadonlyMap<number, unknown> as ReadonlyMap<number, Fields>;
    const acknowledge = () =>
      replica.tell(
        { kind: "ack", view: my.view, seq: my.log.length, digest: my.log.at(-1)?.batch.digest ?? null, beat: my.beat },
        leader(),
      );

    function join(view: number): void {
      Object.assign(my, { view, beat: 0, isSynced: false });
      replica.tell({ kind: "join", view, logView: my.logView, log: my.log });
    }

    function append(): void {
      my.beat += 1;
      const { view, beat, log, commit } = my;
      replica.tell({ kind: "append", view, seq: log.length, digest: log.at(-1)?.batch.digest ?? null, beat, log, commit });
      acknowledge();
    }

    function takeOver(): void {
      const joins = [...heard<Join>("join").values()].sort((a, b) => b.logView - a.logView || b.log.length - a.log.length);
      if (joins.length < replica.quorum) return;
      Object.assign(my, { log: joins[0]?.log, logView: my.view, isSynced: true });
      append();
    }

    function lead(): void {
      const isAnswered =
        my.beat === 0 || [...heard<Ack>("ack").values()].filter(({ beat }) => beat === my.beat).length >= replica.quorum;
      const hasNews = isAnswered && my.commit < my.log.length;
      if (hasNews) my.commit = my.log.length;
      const batch = isAnswered && replica.executed >= my.log.length ? replica.take() : null;
      if (batch !== null) my.log = [...my.log, { batch: batch as Batch }];
      const isDue = replica.waited("heartbeat", replica.timeout / 2, my.beat);
      if (hasNews || batch !== null || (isDue && (isAnswered || mistake === "beats unheard"))) append();
    }

    /** The first append of a view takes a while, in which the backup does nothing else. */
    function isWriting(): boolean {
      if (my.isSynced || !heard<Append>("append").has(leader())) return false;
      if (mistake === "view before log") my.logView = my.view;
      return !replica.waited("disk", 5, my.view);
    }

    function follow(): void {
      const news = heard<Append>("append").get(leader());
      if (news === undefined || news.beat <= my.beat || isWriting()) return;
      Object.assign(my, {
        log: news.log,
        logView: my.view,
        isSynced: true,
        beat: news.beat,
        commit: Math.max(my.commit, news.commit),
      });
      acknowledge();
    }

    return {
      advance() {
        if (isWriting()) return;
        const views = ["join", "append"].flatMap((kind) =>
          [...replica.heard({ kind }).values()].map((each) => Number(each["view"])),
        );
        if (Math.max(...views) > my.view) join(Math.max(...views));
        if (leader() !== replica.id) follow();
        else if (my.isSynced) lead();
        else takeOver();
        while (replica.executed < Math.min(my.commit, my.log.length)) replica.execute(my.log[replica.executed]?.batch as Batch);
        const isSettled = leader() === replica.id && my.isSynced;
        if (!isSettled && replica.waited("leader", replica.timeout * 2 ** my.view, `${my.view} ${my.beat}`)) join(my.view + 1);
        Object.assign(replica, { view: my.view, leader: leader() });
      },
    };
  };
  const progress = { view: N, seq: N, digest: "digest | null", beat: N };
  const messages = {
    join: { view: N, logView: N, log: "entry[16]" },
    append: { ...progress, log: "entry[16]", commit: N },
    ack: progress,
  };
  return {
    title: "Primary and backups",
    clientsAsk: "all",
    phases: ["append", "ack"],
    certificates: {},
    records: { entry: { batch: "batch" } },
    messages,
    start,
  } as CustomProtocol;
}
