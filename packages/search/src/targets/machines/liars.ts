import { getOrCreate, type Signed } from "@bft/core";
import type { Strategy } from "../../driver/strategy.ts";
import { signedBy } from "../../replicas/processes.ts";
import type { MachineCluster, MachineNode } from "./cluster.ts";
import type { PbftForger } from "./pbft-forger.ts";

/** What the liars do in one view on whole replicas, beyond running their twins. */
export class MachineLiars {
  readonly #cluster: MachineCluster;
  readonly #strategy: Strategy;
  readonly #forger: PbftForger | null;
  readonly #forgeryRate: number;
  readonly #copies: boolean;
  /** For each correct replica, the twins that it hears, and that hear it. */
  readonly #twinFor: ReadonlyMap<MachineNode, "first" | "second" | "both">;
  /** For each kind of message, the replicas that get a forgery instead. */
  readonly #deceived = new Map<string, readonly MachineNode[]>();
  /** Twins and copies say the same thing several times, but one forgery stands for all of them. */
  readonly #forgeries = new Map<string, Signed | null>();

  /** @param forger null if the protocol has no certificates that the search knows */
  constructor(cluster: MachineCluster, strategy: Strategy, forger: PbftForger | null) {
    const { copies, forgeryRates } = strategy.tuning.machines;
    const random = strategy.choice("liars");
    const forAll = random.chance(strategy.tuning.liars.oneTwin) ? random.pick(["first", "second"] as const) : null;
    this.#cluster = cluster;
    this.#strategy = strategy;
    this.#forger = forger;
    this.#twinFor = new Map(cluster.correct.map((node) => [node, forAll ?? random.pick(["first", "second", "both"] as const)]));
    this.#copies = strategy.choice("copies").chance(copies);
    this.#forgeryRate = strategy.choice("forgery rate").pick(forgeryRates);
  }

  /** Whether this correct replica and this twin hear each other. */
  meet(replica: MachineNode, { twin }: MachineNode): boolean {
    return this.#twinFor.get(replica) !== (twin?.isSecond === true ? "first" : "second");
  }

  /** The liars' copies of a correct replica's message. With them, they vote for whatever others vote for. */
  copiesOf(signed: Signed): readonly Signed[] {
    return this.#copies ? this.#cluster.processes.plan.liars.map(({ replica }) => signedBy(replica, signed)) : [];
  }

  /** What this replica gets in place of a liar's message. */
  versionFor(receiver: MachineNode, truth: Signed): Signed {
    const forger = this.#forger;
    const place = forger?.placeOf(truth) ?? null;
    if (forger === null || place === null || !this.#deceivedAbout(truth.kind).includes(receiver)) return truth;
    const forge = () => forger.instead(truth, this.#strategy.choice(`forged ${truth.kind}`));
    const lie = getOrCreate(this.#forgeries, place, forge);
    if (lie !== null) this.#cluster.used.add("reused-values");
    return lie ?? truth;
  }

  /** Messages that no rule has asked for, with their receivers. */
  unasked(view: number): readonly (readonly [MachineNode, Signed])[] {
    const receivers = this.#deceivedAbout("unasked");
    if (this.#forger === null || receivers.length === 0) return [];
    const lies = this.#forger.unasked(view, this.#strategy.choice("forged unasked"));
    return receivers.flatMap((receiver) => lies.map((lie) => [receiver, lie] as const));
  }

  #deceivedAbout(kind: string): readonly MachineNode[] {
    return getOrCreate(this.#deceived, kind, () => {
      const random = this.#strategy.choice(`deceived about ${kind}`);
      const { deceiveAll, disruptiveForgeries } = this.#strategy.tuning.machines;
      const { correct, processes } = this.#cluster;
      const isDisruptive = kind === "unasked" || kind === processes.protocol.words.phases[0]?.name;
      if (!random.chance(this.#forgeryRate * (isDisruptive ? disruptiveForgeries : 1))) return [];
      return random.chance(deceiveAll) ? correct : random.sample(correct, correct.length - 1);
    });
  }
}
