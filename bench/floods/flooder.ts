import { type Effect, replicaPrincipal, type SeqNum, type Signed, type SignedOf, type View } from "@bft/core";
import { claimOf, type PbftMessage, pbftCodec, type ViewChange } from "@bft/core/pbft";
import type { Behaviour } from "@bft/net";
import type { BehaviourContext } from "@bft/replica/process";
import { ReceivedMessages } from "./received-messages.ts";

const TIMER = "flood";
/** Number of small messages that each replica gets per millisecond: more than it can process. */
const SMALL = 50;
const PATHS_MAX = 64;
/** Slightly less than the largest frame. */
const LARGEST_BYTES = 7 << 20;

export const REPLICA_FLOODS = [
  "statuses",
  "fetches of the state",
  "false proofs of 7 MB",
  "view-changes",
  "new-views",
  "old requests",
];

/** A faulty replica that does no useful work and floods the others with messages that are expensive to process. */
export class Flooder {
  readonly #context: BehaviourContext;
  readonly #quorum: number;
  readonly #received = new ReceivedMessages();
  #view = 1;

  constructor(context: BehaviourContext) {
    this.#context = context;
    this.#quorum = context.config.replicas - context.config.faults;
  }

  /** `listen` collects messages and behaves honestly. Every other name is one of `REPLICA_FLOODS`. */
  behaviour(name: string): Behaviour<PbftMessage> {
    let floods = false;
    return (input, honest) => {
      if (input.kind === "message") this.#received.add(input.signed);
      for (const effect of honest) if (effect.kind === "broadcast") this.#received.add(effect.signed);
      if (name === "listen") return honest;
      const silent = honest.filter(({ kind }) => kind !== "send" && kind !== "broadcast" && kind !== "reply");
      if (floods && !(input.kind === "timer-fired" && input.timer === TIMER)) return silent;
      floods = true;
      const messages = this.#messages(name).map((signed): Effect<PbftMessage> => ({ kind: "broadcast", signed }));
      return [...silent, { kind: "start-timer", timer: TIMER, delayMs: 1 }, ...messages];
    };
  }

  #messages(name: string): readonly SignedOf<PbftMessage>[] {
    const { config } = this.#context;
    const stable = this.#received.stable(this.#quorum);
    const seq = stable[0]?.message.seq ?? (0 as SeqNum);
    switch (name) {
      case "statuses": {
        const nothing = { lastExecuted: 0 as SeqNum, stableSeq: 0 as SeqNum, abstainsUntil: 0 as SeqNum };
        return repeat(this.#sign({ kind: "status", view: 0 as View, inView: true, ...nothing }));
      }
      case "fetches of the state":
        return repeat(this.#sign({ kind: "fetch-state", seq, paths: this.#received.paths.slice(-PATHS_MAX) }));
      case "false proofs of 7 MB": {
        const next = (seq + config.checkpointInterval) as SeqNum;
        return [this.#sign({ kind: "committed", seq: next, commits: [], last: true }, new Uint8Array(LARGEST_BYTES))];
      }
      case "view-changes":
        this.#view += 1;
        return [this.#sign(this.#viewChange(this.#view as View))];
      case "new-views": {
        const view = (config.self + config.replicas) as View;
        const own = claimOf(this.#sign(this.#viewChange(view)) as Signed<ViewChange>);
        const viewChanges = Array.from({ length: this.#quorum }, (_, i) => ({
          ...own,
          signerId: (config.self + i) % config.replicas,
        }));
        return [this.#sign({ kind: "new-view", view, viewChanges, prePrepares: [] })];
      }
      case "old requests":
        return this.#received.requests.slice(-SMALL);
      default:
        throw new RangeError(`there is no flood "${name}"`);
    }
  }

  #viewChange(newView: View): ViewChange {
    const checkpoints = this.#received.stable(this.#quorum);
    const stableSeq = checkpoints[0]?.message.seq ?? (0 as SeqNum);
    const prepared = this.#received.preparedAfter(stableSeq, this.#quorum);
    return { kind: "view-change", newView, stableSeq, checkpoints, prepared };
  }

  #sign(message: PbftMessage, attachment: Uint8Array | null = null): SignedOf<PbftMessage> {
    const { config, ports } = this.#context;
    const payload = pbftCodec.encode(message);
    const signed: Signed<PbftMessage> = {
      kind: message.kind,
      signer: replicaPrincipal(config.self),
      message,
      payload,
      signature: ports.sign(payload),
      attachment,
    };
    return signed as SignedOf<PbftMessage>;
  }
}

function repeat(signed: SignedOf<PbftMessage>): readonly SignedOf<PbftMessage>[] {
  return new Array<SignedOf<PbftMessage>>(SMALL).fill(signed);
}
