import { clockTime } from "@bft/basics/format";
import { boundText } from "@bft/cluster/folder/stakes";
import { emptyFeed, entryText, withEvent } from "@bft/cluster/model/feed";
import { titleOf } from "@bft/core/protocols";
import { wallNow } from "@bft/net";
import { addressText, type ClusterConfig, quorumsOf, type ReplicaEvent, resultsDependOn, whyUnreachable } from "@bft/replica";
import type { ReplicaProcess } from "@bft/replica/process";
import type { Output } from "../command-line/output.ts";
import { span, type Tone } from "../terminal/line.ts";

const LOOK_EVERY_MS = 1000;
/** There can be thousands of these events per second. */
const FREQUENT: readonly string[] = ["executed", "checkpoint-stable"] satisfies ReplicaEvent["event"]["kind"][];

type Narrated = Pick<ReplicaProcess, "cluster" | "listensAt" | "peers" | "links" | "whyWaiting">;

/** Tells people in the terminal, or in the log of a container, what a replica does and why it waits. */
export function narrator(config: ClusterConfig, id: number, output: Pick<Output, "lines" | "object">) {
  let narrated: Narrated | null = null;
  let timer: NodeJS.Timeout | undefined;
  const said = new Map<number | "self", string>();
  return { onEvent, follow, look, end };

  function onEvent(event: ReplicaEvent["event"]): void {
    // `look` describes the links in more detail.
    const isAboutLink = event.kind === "link" || (event.kind === "refused" && /^told-|^handshake-timeout$/.test(event.reason));
    if (FREQUENT.includes(event.kind) || isAboutLink) return;
    const [entry] = withEvent(emptyFeed, id, { atMs: wallNow(), event }, config.protocol).entries;
    if (entry !== undefined) say(entryText(entry), entry.tone);
  }

  /** Call this again whenever the replica gets a new `ReplicaProcess`, for example after a change of the members. */
  function follow(replica: Narrated): void {
    const { clusterId, replicas, protocol, service } = replica.cluster;
    const isSame = narrated?.cluster.clusterId === clusterId;
    narrated = replica;
    timer ??= setInterval(look, LOOK_EVERY_MS);
    if (isSame) return;
    said.clear();
    const { host, port, metrics } = replica.listensAt;
    const at = host === null ? `port ${port}` : addressText({ host, port });
    const own = replicas[id];
    const others = own === undefined || addressText(own) === at ? "" : `; the others reach it at ${addressText(own)}`;
    const kind = `${titleOf(protocol)}, ${boundText(quorumsOf(replica.cluster))}, service ${service}`;
    say(`replica ${id} of ${replicas.length} (${kind}) listens on ${at}${others}`);
    if (metrics !== null) say(`metrics: ${metrics}`);
    const { engine } = resultsDependOn(replica.cluster);
    const hosts = replicas.map((each) => each.host).join(", ");
    const advice = `to change to another version of these, change all hosts together: ${hosts}`;
    if (engine !== "") say(`your code runs with Node.js ${process.version} (${engine}); ${advice}`);
  }

  function end(): void {
    clearInterval(timer);
    say(`replica ${id} has stopped`);
  }

  function look(): void {
    if (narrated === null) return;
    const places = narrated.peers();
    for (const { replica, connected, problem } of narrated.links()) {
      const { host, port } = places[replica] ?? { host: "", port: 0 };
      const where = `replica ${replica} at ${addressText({ host, port })}`;
      if (connected) sayOnce(replica, `reaches ${where}`, "plain");
      // `closed` is no problem: this replica closes its own links when it ends, and when the members change.
      else if (problem !== null && problem !== "closed")
        sayOnce(replica, `cannot reach ${where}: ${whyUnreachable(problem)}`, "warn");
    }
    const why = narrated.whyWaiting();
    if (why === null) sayOnce("self", `replica ${id} serves requests`, "good");
    else sayOnce("self", `replica ${id} waits: ${why}`, "warn");
  }

  function sayOnce(about: number | "self", text: string, tone: Tone): void {
    if (said.get(about) === text) return;
    said.set(about, text);
    say(text, tone);
  }

  function say(text: string, tone: Tone = "plain"): void {
    const atMs = wallNow();
    output.lines([[span(`${clockTime(atMs)} `, "dim"), span(text, tone)]]);
    output.object({ event: "feed", atMs, replicas: [id], text });
  }
}
