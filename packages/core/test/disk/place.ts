import {
  type Change,
  type Decision,
  decide,
  type Found,
  NEVER_VOTED,
  type Superblock,
  withLossInLog,
  withoutEarlierLogs,
  withoutPlace,
} from "../../src/runtime/start-up/superblock.ts";

/** The key that has the place in each cluster, one after the other. A and B differ, and null is no member. */
export const HISTORIES = [
  ["A", "A"],
  ["A", "A", "B"],
  ["A", null, "B"],
  [null, "A", "A"],
  [null, "A", null],
] as const;
export type History = (typeof HISTORIES)[number];

export type Deciding = (found: Found, isNew: boolean | null) => Decision;

type LogState = "knows-votes" | "lost-votes" | "damaged";

/** Everything about one replica's folder, and what nobody on its machine knows. */
interface World {
  /** The number of the cluster in `cluster.json`. */
  json: number;
  record: Superblock | null;
  keys: string[];
  logs: Record<string, LogState>;
  /** Until the folder is synced, a power failure can bring back `before`, and destroy the logs in `unsynced`. */
  unsynced: string[];
  before?: Superblock | null;
  newest: number;
  /** All votes that ever left, as `key@cluster`, and those that each log contains. */
  voted: string[];
  inLog: Record<string, string[]>;
  losses: number;
  runs: "votes" | "abstains" | null;
}

const LOSSES_MAX = 1;
const STATES_MAX = 60_000;

/** Explores every state that a folder can reach. `problem` is the shortest way to one that must not exist, or null. */
export function explore(isSpread: boolean, history: History, deciding: Deciding = decide) {
  const own = history.find((key) => key !== null) ?? "A";
  const firstJson = Math.max(0, history.findIndex((key) => key !== null) - 1);
  const first: World = {
    json: 0,
    // On one machine, the command that creates a member writes its record. On several, no command does.
    record: isSpread ? null : { key: null, logs: [], heard: [] },
    keys: isSpread || history[0] !== null ? [own] : [],
    logs: {},
    unsynced: [],
    newest: 0,
    voted: [],
    inLog: {},
    losses: 0,
    runs: null,
  };
  const text = JSON.stringify(first);
  const seen = new Map<string, readonly [string, string] | null>([[text, null]]);
  const queue = [text];
  const roles = new Set<string>();

  for (const state of queue) {
    if (queue.length > STATES_MAX) throw new Error("too many states");
    let problem: string | null = null;
    const reach = (how: string, change: (next: World) => void) => {
      const next = JSON.parse(state) as World;
      change(next);
      const reached = JSON.stringify(next);
      if (seen.has(reached)) return;
      seen.set(reached, [state, how]);
      queue.push(reached);
    };
    problem = explored(JSON.parse(state) as World);
    if (problem !== null) return { states: queue.length, roles, problem: `${problem}: ${wayTo(state)}` };

    function explored(world: World): string | null {
      const { json, record, keys, logs, newest, runs } = world;
      if (runs !== null) return running(world, runs);
      if (json < newest)
        reach("others write cluster.json", (next) => {
          next.json += 1;
        });
      if (!isSpread && history.some((key) => key === "B") && !keys.includes("B"))
        reach("a command leaves a key and ends", (next) => void next.keys.push("B"));
      if (world.unsynced.length > 0 || world.before !== undefined) reach("power failure", loseUnsynced);
      if (json > 0 && record !== null && record.logs.length > 0)
        reach("an old copy of cluster.json", (next) => {
          next.json -= 1;
        });
      // Kubernetes does so at each start of a pod, if `bft init` of an earlier release has written its file.
      if (isSpread && (json !== firstJson || !keys.includes(own)))
        reach("a second copy of the first files", (next) => {
          next.json = firstJson;
          next.keys = [...new Set([...next.keys, own])];
        });
      if (world.losses < LOSSES_MAX) lose(world);
      changeMembers(world);

      const key = history[json] ?? null;
      const hasVoted = world.voted.some((vote) => vote.startsWith(`${key}@`));
      // A client learns whether it is a member of the newest cluster. A member can ask the others.
      const isWaiting = key === null || !keys.includes(key);
      const answer = isWaiting ? (json === newest && world.voted.length === 0 ? true : null) : !hasVoted;
      for (const isNew of isSpread ? [null, answer] : [null]) {
        const found: Found = {
          isSpread,
          cluster: { id: `c${json}`, earlier: Array.from({ length: json }, (_, i) => `c${i}`), key },
          keys,
          record,
          logs: Object.keys(logs),
          read: ({ name, lost }) => (lost && logs[name] === "knows-votes" ? "lost-votes" : (logs[name] ?? "damaged")),
        };
        const decision = deciding(found, isNew);
        const { role, changes } = decision;
        roles.add(role);
        if (role === "waits" && !isWaiting) return "a member only waits";
        for (let count = 1; count <= changes.length; count++)
          reach(`${role}, crash after ${count} of ${changes.length} changes`, (next) => {
            for (const change of changes.slice(0, count)) carryOut(next, change);
          });
        if (role === "outdated")
          reach("cluster.json is computed again", (next) => {
            next.json += 1;
          });
        if (role === "leaves")
          reach("leaves", (next) => {
            next.keys = next.keys.filter((each) => each !== record?.key);
            if (isSpread || key === null) {
              write(next, withoutPlace(record ?? NEVER_VOTED, `c${json}`, found.read));
              Object.assign(next, { logs: {}, inLog: {}, unsynced: [] });
            }
          });
        if (role !== "member") continue;
        const log = decision.record.logs.at(-1);
        if (log === undefined) return "a member has no log";
        const abstains = log.lost || logs[log.name] === "lost-votes";
        if (world.losses === 0 && abstains) return "abstains although nothing is lost";
        reach(abstains ? "abstains" : "votes", (next) => {
          for (const change of changes) carryOut(next, change);
          next.runs = abstains ? "abstains" : "votes";
          if (!abstains) return;
          next.logs[log.name] = "lost-votes";
          write(next, withLossInLog(decision.record));
        });
      }
      return null;
    }

    function running(world: World, runs: "votes" | "abstains"): string | null {
      const { json, newest, record } = world;
      const vote = `${history[json]}@c${json}`;
      const log = record?.logs.at(-1)?.name ?? "";
      reach("crash", (next) => {
        next.runs = null;
      });
      if (record !== null && record.logs.length > 1) reach("saves a state", (next) => write(next, withoutEarlierLogs(record)));
      if (runs === "votes") {
        if (world.voted.includes(vote) && !(world.inLog[log] ?? []).includes(vote))
          return `votes again as ${vote} without its earlier votes`;
        if (!world.voted.includes(vote))
          reach(`vote ${vote}`, (next) => {
            next.voted.push(vote);
            next.inLog[log] = [...new Set([...(next.inLog[log] ?? []), vote])];
          });
      } else if (json === newest)
        // The cluster orders its request, so a new epoch begins, in which earlier votes don't count. A cluster that has ended orders nothing.
        reach("joins", (next) => {
          next.voted = next.voted.filter((each) => each !== vote);
          next.logs[log] = "knows-votes";
          next.runs = "votes";
        });
      if (json < newest)
        reach("sees the end of its cluster", (next) => {
          next.json += 1;
          next.runs = null;
        });
      changeMembers(world);
      return null;
    }

    function changeMembers({ newest }: World): void {
      if (newest === history.length - 1) return;
      reach("the members change", (next) => {
        next.newest += 1;
        const key = history[next.newest] ?? null;
        if (!isSpread && key !== null && !next.keys.includes(key)) next.keys.push(key);
      });
    }

    function lose({ logs }: World): void {
      const loss = (what: string, change: (next: World) => void) =>
        reach(what, (next) => {
          change(next);
          next.losses += 1;
        });
      loss("lost record", (next) => {
        next.record = null;
      });
      for (const name of Object.keys(logs)) {
        loss(`lost ${name}`, (next) => void delete next.logs[name]);
        loss(`damaged ${name}`, (next) => {
          next.logs[name] = "damaged";
        });
      }
      loss(isSpread ? "lost disk, and a second copy of the first folder" : "lost folder of the replica", (next) => {
        Object.assign(next, { record: null, logs: {}, unsynced: [], inLog: {} });
        delete next.before;
        if (isSpread) next.json = firstJson;
      });
    }
  }
  return { states: queue.length, roles, problem: null };

  function wayTo(state: string): string {
    const steps: string[] = [];
    for (let at = seen.get(state); at; at = seen.get(at[0])) steps.unshift(at[1]);
    return steps.join(", ");
  }
}

function loseUnsynced(world: World): void {
  for (const name of world.unsynced) delete world.logs[name];
  world.unsynced = [];
  if (world.before !== undefined) world.record = world.before;
  delete world.before;
}

function write(world: World, record: Superblock): void {
  carryOut(world, { kind: "write-record", record });
  carryOut(world, { kind: "sync" });
}

function carryOut(world: World, change: Change): void {
  switch (change.kind) {
    case "create-log":
      world.logs[change.name] = "knows-votes";
      if (!world.unsynced.includes(change.name)) world.unsynced.push(change.name);
      delete world.inLog[change.name];
      return;
    case "sync":
      world.unsynced = [];
      delete world.before;
      return;
    case "write-record":
      if (world.before === undefined) world.before = world.record;
      world.record = change.record;
      return;
    case "remove-log":
    case "set-aside":
      delete world.logs[change.name];
      delete world.inLog[change.name];
  }
}
