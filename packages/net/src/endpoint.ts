import { type Input, type MessageBase, type Principal, principalName, type ReplicaId, replicaPrincipal } from "@bft/core";
import { NamedTimers } from "./clock.ts";
import { type ConnectionOptions, contextOf, type NetContext } from "./context.ts";
import type { FramedSocket } from "./framed-socket.ts";
import type { Link, LinkStatus, TimeAhead } from "./link.ts";
import { type ReceiveRules, receive } from "./receive.ts";

export interface EndpointOptions<M extends MessageBase> extends ConnectionOptions, ReceiveRules<M> {
  readonly observer?: EndpointObserver<M>;
  /** Called at most once, after a bug or a disk failure has stopped the driver and closed its connections. */
  readonly onFatal: (error: unknown) => void;
}

export interface EndpointObserver<M extends MessageBase> {
  /** `from` is unproven, because `signature` was not checked or is not valid. */
  readonly onDropped?: (from: Principal, message: M["kind"], reason: string, signature: Uint8Array, via: Principal) => void;
  /** `peer` is null until it has authenticated. `count` is the total for this peer and this reason. */
  readonly onRefused?: (peer: Principal | null, reason: string, count: number) => void;
}

export interface EndpointStats extends Readonly<NetContext["traffic"]> {
  readonly links: readonly LinkStatus[];
  /** Counts by reason. A refusal means that a peer misbehaved or a limit took effect. */
  readonly refused: Readonly<Record<string, number>>;
  /** Counts by reason. A drop is often normal, for example if a vote arrives late. */
  readonly dropped: Readonly<Record<string, number>>;
  /** Counts refused and dropped messages for each peer, such as "replica 2", and each reason. */
  readonly againstPeers: Readonly<Record<string, Readonly<Record<string, number>>>>;
}

export abstract class Endpoint<M extends MessageBase, Options extends EndpointOptions<M>> {
  protected readonly options: Options;
  protected readonly context: NetContext;
  protected readonly links = new Map<ReplicaId, Link>();
  protected readonly timers: NamedTimers;
  readonly #refused = new Map<string, number>();
  readonly #dropped = new Map<string, number>();
  /** Each key consists of the peer's name, a tab and the reason. */
  readonly #againstPeers = new Map<string, number>();
  #closing: Promise<void> | null = null;

  constructor(options: Options) {
    this.context = contextOf(options, (peer, reason) => this.refuse(peer, reason));
    this.timers = new NamedTimers(this.context.clock, (timer) => this.guarded(() => this.step({ kind: "timer-fired", timer })));
    this.options = options;
  }

  protected abstract step(input: Exclude<Input<M>, { kind: "start" }>): void;

  /** Stops sending immediately. Resolves once the driver no longer uses its port and its log. */
  close(): Promise<void> {
    this.#closing ??= this.stop();
    return this.#closing;
  }

  protected async stop(): Promise<void> {
    this.timers.cancelAll();
    for (const link of this.links.values()) link.close();
  }

  stats(): EndpointStats {
    return {
      ...this.context.traffic,
      links: [...this.links.values()].map((link) => link.status),
      refused: Object.fromEntries(this.#refused),
      dropped: Object.fromEntries(this.#dropped),
      againstPeers: byPeer(this.#againstPeers),
    };
  }

  timesAhead(withinMs: number): Promise<readonly TimeAhead[]> {
    return Promise.all([...this.links.values()].map((link) => link.timeAhead(withinMs)));
  }

  protected get isClosed(): boolean {
    return this.#closing !== null;
  }

  /** An exception stops the driver, because it is always our bug, never a peer's fault. */
  protected guarded<T>(work: () => T): T | undefined {
    if (this.isClosed) return undefined;
    try {
      return work();
    } catch (error) {
      this.fail(error);
      return undefined;
    }
  }

  protected fail(error: unknown): void {
    if (this.isClosed) return;
    void this.close();
    this.options.onFatal(error);
  }

  protected onFrame(via: Principal, body: Uint8Array, connection: FramedSocket): void {
    this.guarded(() => {
      const received = receive(body, via, this.options, connection.macs);
      if (received.kind === "message") return this.step({ kind: "message", signed: received.signed, via });
      const { kind, reason, unproven } = received;
      if (kind === "dropped") this.drop(via, reason);
      else this.refuse(via, reason);
      if (unproven) this.options.observer?.onDropped?.(unproven.from, unproven.message, reason, unproven.signature, via);
      if (kind === "dropped") return;
      connection.badMessages++;
      if (connection.badMessages >= this.context.limits.badMessagesMax) connection.close("too-many-bad-messages");
    });
  }

  protected sendTo(replica: ReplicaId, frame: Uint8Array, isRelayedRequest = false): void {
    const link = this.links.get(replica);
    if (link === undefined) this.refuse(replicaPrincipal(replica), "no-such-replica");
    else link.send(frame, isRelayedRequest);
  }

  protected refuse(peer: Principal | null, reason: string): void {
    addOne(this.#refused, reason);
    const count = addOne(this.#againstPeers, `${peer === null ? "unauthenticated" : principalName(peer)}\t${reason}`);
    this.options.observer?.onRefused?.(peer, reason, count);
  }

  protected drop(peer: Principal, reason: string): void {
    addOne(this.#dropped, reason);
    addOne(this.#againstPeers, `${principalName(peer)}\t${reason}`);
  }
}

/** Enough for a thousand clients with a dozen reasons each. */
const NAMES_MAX = 16_384;
const OTHER = "other";

function byPeer(counts: ReadonlyMap<string, number>): EndpointStats["againstPeers"] {
  const peers: Record<string, Record<string, number>> = {};
  for (const [key, count] of counts) {
    const [peer = OTHER, reason = OTHER] = key.split("\t");
    peers[peer] = { ...peers[peer], [reason]: count };
  }
  return peers;
}

function addOne(counts: Map<string, number>, name: string): number {
  const counted = counts.has(name) || counts.size < NAMES_MAX ? name : OTHER;
  const count = (counts.get(counted) ?? 0) + 1;
  counts.set(counted, count);
  return count;
}
