import { randomUUID } from "node:crypto";
import { replicaId, replicaPrincipal, trieGet } from "@bft/core";
import { classicCodec } from "@bft/core/classics";
import { protocolNamed } from "@bft/core/protocols";
import { portsOf } from "@bft/net";
import { offering } from "../admin/offered-files.ts";
import type { AdminHandlers, Asked } from "../admin/protocol.ts";
import type { ReplicaStatus } from "../admin/status.ts";
import { traceNow } from "../disk/host-clock.ts";
import { beginningAfter } from "../earlier-clusters/earlier-clusters.ts";
import type { EventFeed, ExecutedFeed } from "./events.ts";
import type { HeldState } from "./held-state.ts";
import type { LieControl, LieParts } from "./lie-control.ts";
import type { LinkControl } from "./link-control.ts";
import type { Succeeded } from "./options.ts";
import type { RecentBatches } from "./recent-batches.ts";

const VALUE_SHOWN = 40;

/** The parts of a replica that admin requests read or change. */
interface AdminParts extends LieParts {
  readonly lies: LieControl;
  readonly linkControl: LinkControl;
  readonly held: HeldState;
  readonly feed: EventFeed;
  readonly recent: RecentBatches;
  readonly executed: () => ExecutedFeed;
  readonly status: () => ReplicaStatus;
  readonly hasStarted: () => boolean;
  readonly onSucceeded: (succeeded: Succeeded) => void;
}

/** How a replica answers each request in admin/protocol.ts. */
export function adminHandlers(replica: AdminParts): AdminHandlers {
  const { id, cluster, paths, machine, race, lies, linkControl, held, feed, recent, executed, status } = replica;
  return {
    status: () => ({ status: status(), steadyMs: traceNow(), events: feed.since(0) }),
    watch: ({ intervalMs }, { socket, send }) => {
      let reported = 0;
      const report = () => {
        const events = feed.since(reported);
        reported = feed.count;
        return { status: status(), steadyMs: traceNow(), events };
      };
      const timer = setInterval(() => send(report()), intervalMs);
      socket.on("close", () => clearInterval(timer));
      return report();
    },
    follow: ({ since }, { socket, send }) => {
      const stop = executed().follow((batch) => send({ executed: batch }), since);
      socket.on("close", stop);
      return { after: machine.inspect().lastExecuted };
    },
    values: ({ keys }) => ({ values: keys.map((key) => trieGet(machine.state(), `s/${key}`)?.slice(0, VALUE_SHOWN) ?? null) }),
    log: () => ({ lastExecuted: machine.inspect().lastExecuted, batches: recent.latest() }),
    race: ({ clients }) => race.expect(clients),
    behave: (asked) => lies.behave(asked),
    begin: (asked) => beginInstance(replica, asked),
    link: ({ change }) => linkControl.apply(change),
    ...held.handlers,
    ...offering(paths, id),
    succeed: (asked) => {
      const proof = Buffer.from(asked.proof, "base64");
      const beginning = beginningAfter(cluster, proof);
      if (beginning === null) throw new Error("this does not prove how the cluster has continued");
      replica.onSucceeded({ beginning, proof });
    },
  };
}

function beginInstance({ id, cluster, keyring, machine, driver, lies, hasStarted }: AdminParts, asked: Asked<"begin">): void {
  if (protocolNamed(cluster.protocol).classic === undefined || !hasStarted()) throw new Error(`replica ${id} runs no classic`);
  const signer = replicaPrincipal(replicaId(id));
  const message = { kind: "begin", ...asked, isLying: lies.current !== null, seed: randomUUID(), tosses: [] } as const;
  const payload = classicCodec.encode(message);
  const reason = classicCodec.decode(payload).ok ? machine.reasonToDrop(signer, message) : "malformed";
  if (reason !== null) throw new Error(`replica ${id} cannot begin instance ${asked.instance}: ${reason}`);
  driver.tellItself({ kind: "begin", signer, message, payload, signature: portsOf(keyring).sign(payload), attachment: null });
}
