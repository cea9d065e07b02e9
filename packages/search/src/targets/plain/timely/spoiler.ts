import type { Random } from "@bft/basics/random";
import { ascending, getOrCreate, without } from "@bft/core";
import type { Tuning } from "../../../tuning/table.ts";
import type { Envelope } from "../envelopes.ts";
import { Repertoire } from "../forgery/repertoire.ts";
import type { PlainNode } from "../node.ts";
import { LaterLie } from "./again.ts";
import type { TimelyAdversary, TimelyNetwork } from "./network.ts";
import type { Cue, Slowed, Told } from "./plays.ts";
import { postponingLies, putsOff } from "./postponer.ts";
import type { Tactic } from "./tactic.ts";
import { proposalOf, withheld } from "./withholder.ts";

/** How often the adversary adds moves of its own. tuning/plain.ts explains the fields. */
export type Daring = Readonly<{
  lies: number;
  hurries: number;
  beforeTimers: number;
  holds: number;
  quits: number;
  boasts: number;
  withholds: number;
  delays: number;
  slowReplica: number;
  slowProposals: number;
}>;

export const NO_DARING: Daring = {
  lies: 0,
  hurries: 0,
  beforeTimers: 0,
  holds: 0,
  quits: 0,
  boasts: 0,
  withholds: 0,
  delays: 0,
  slowReplica: 0,
  slowProposals: 0,
};

type Link = (from: number, to: number) => boolean;

/**
 * The adversary of one timely view. It repeats a tactic, and adds moves at random. It tries each new lie on a copy of a
 * replica, and prefers one that makes a difference. So it tells few lies, and each of them just in time.
 */
export class Spoiler implements TimelyAdversary {
  readonly #network: TimelyNetwork;
  readonly #random: Random;
  readonly #tuning: Tuning;
  readonly #tactic: Tactic | null;
  readonly #daring: Daring;
  /** The lies of the tactic that are still to be told. */
  readonly #waiting: Told[];
  /** All messages of this replica are slow. */
  readonly #slowReplica: number | null;
  readonly #slowLinks = new Map<string, Link | null>();
  /** The kinds that the liars still want to send in place of the slow ones. */
  readonly #replaced = new Set<string>();
  /** Whether a liar gives the view up as soon as it begins, so that its report is in each certificate of timeouts. */
  readonly #quits: boolean;
  /** Whether the liars still want to complete a certificate of this view with votes that lack evidence. */
  #boasts: boolean;
  /** Whether a lying leader still wants to propose a digest whose batch nobody has. */
  #withholds: boolean;
  #repertoire: Repertoire | null = null;
  #hasBegun = false;

  constructor(network: TimelyNetwork, random: Random, tuning: Tuning, tactic: Tactic | null, daring: Daring) {
    this.#network = network;
    this.#random = random;
    this.#tuning = tuning;
    this.#tactic = tactic;
    this.#daring = daring;
    this.#waiting = tactic?.told.filter(({ isQuitting }) => !isQuitting) ?? [];
    this.#quits = this.#waiting.length < (tactic?.told.length ?? 0) || (daring.quits > 0 && random.chance(daring.quits));
    this.#boasts = daring.boasts > 0 && random.chance(daring.boasts);
    this.#withholds = daring.withholds > 0 && random.chance(daring.withholds);
    this.#slowReplica = random.chance(daring.slowReplica) ? (random.pick(network.running) as number) : null;
  }

  get #shift(): number {
    return this.#network.view - (this.#tactic?.view ?? 0);
  }

  get #lies(): Repertoire {
    this.#repertoire ??= new Repertoire(this.#network.cluster, this.#random, this.#tuning);
    return this.#repertoire;
  }

  isSlow({ kind, view, from, to }: Slowed): boolean {
    const isMeant = (each: Slowed) =>
      each.kind === kind && each.view + this.#shift === view && each.from === from && each.to === to;
    return this.#tactic?.slowed.some(isMeant) === true || this.#slowLinkFor(kind)?.(from, to) === true;
  }

  #slowLinkFor(kind: string): Link | null {
    return getOrCreate(this.#slowLinks, kind, () => {
      const random = this.#random;
      if (kind === this.#network.cluster.roles.setting.phases[0] && random.chance(this.#daring.slowProposals)) return () => true;
      if (this.#slowReplica === null && !random.chance(this.#daring.delays)) return null;
      if (random.chance(this.#tuning.timely.replace)) this.#replaced.add(kind);
      if (this.#slowReplica !== null) return (from) => from === this.#slowReplica;
      const one = random.pick(this.#network.running);
      const fromOne: Link = (from) => from === one;
      return random.pick<Link>([fromOne, fromOne, fromOne, (_, to) => to === one, (_, to) => to !== one, () => true]);
    });
  }

  onCues(cues: readonly Cue[], tell: (told: Told) => void): void {
    if (this.#network.cluster.roles.liars.length === 0) return;
    if (this.#quits && !this.#hasBegun) this.#quit(cues.find(({ kind }) => kind === "enters") ?? (cues[0] as Cue), tell);
    for (const cue of cues) {
      for (const told of this.#takeWaitingFor(cue)) {
        const again = this.#again(told, cue);
        if (again !== null) tell(again);
      }
      if (cue.kind === "sends" && this.#slowLinkFor(cue.name) !== null && this.#replaced.delete(cue.name))
        this.#replace(cue, tell);
    }
    if (this.#boasts) this.#boast(cues, tell);
    if (this.#withholds) this.#withhold(cues.at(-1) as Cue, tell);
    const told = this.#dare(cues);
    if (told) tell(told);
  }

  #quit(cue: Cue, tell: (told: Told) => void): void {
    const { cluster, running, now } = this.#network;
    for (const lie of this.#lies.givingUp(cluster.node(cue.replica), now))
      tell({ cue, lies: [lie], receivers: running, isQuitting: true });
  }

  /** The liars overhear each timeout as it is sent. So they have a certificate before the last timer fires. */
  #boast(cues: readonly Cue[], tell: (told: Told) => void): void {
    const cue = cues.findLast(({ kind }) => kind === "before-timer");
    if (cue === undefined) return;
    const { cluster, running } = this.#network;
    const { forger } = this.#lies;
    const certificate = forger.certificates.boasting(cue.view);
    const lie = certificate && forger.around(certificate, this.#random.pick(cluster.roles.liars), cue.view);
    if (lie === null) return;
    this.#boasts = false;
    tell({ cue, lies: [lie], receivers: running });
  }

  /** The twin's proposal has the certificates that this view needs. */
  #withhold(cue: Cue, tell: (told: Told) => void): void {
    const { cluster, running } = this.#network;
    const { setting, liars } = cluster.roles;
    const truth = liars.map((liar) => proposalOf(cluster, liar, cue.view)).find((each) => each !== undefined);
    const lie = truth && this.#lies.forger.withRightHashes(truth.from, withheld(setting, truth.message), truth.view);
    if (!lie || !cluster.overheard.allows(lie)) return;
    this.#withholds = false;
    tell({ cue, lies: [lie], receivers: running });
  }

  #dare(cues: readonly Cue[]): Told | null {
    const random = this.#random;
    const { lies, hurries, beforeTimers, holds } = this.#daring;
    const isFirst = !this.#hasBegun;
    const cue = (isFirst && cues.find(({ kind }) => kind === "enters")) || (cues.at(-1) as Cue);
    this.#hasBegun = true;
    if (cue.kind === "before-timer")
      return random.chance(holds) ? this.#postpone(cue) : random.chance(beforeTimers) ? this.#invent(cue) : null;
    return isFirst && random.chance(hurries) ? this.#hurry(cue) : random.chance(lies) ? this.#invent(cue) : null;
  }

  #takeWaitingFor(cue: Cue): readonly Told[] {
    const isAnyReplica = this.#tactic?.isLoose === true && cue.kind !== "before-timer";
    const due = this.#waiting.filter(
      ({ cue: { kind, name, replica, view } }) =>
        kind === cue.kind &&
        name === cue.name &&
        view + this.#shift === cue.view &&
        (replica === cue.replica || (isAnyReplica && !this.#comesLater(replica, cue))),
    );
    for (const told of due) this.#waiting.splice(this.#waiting.indexOf(told), 1);
    return due;
  }

  /** Whether the replica is likely to have the same event in this view. */
  #comesLater(replica: number, { kind, name }: Cue): boolean {
    const { cluster } = this.#network;
    return kind !== "sends" || name !== cluster.roles.setting.phases[0] || replica === cluster.leader;
  }

  #again({ cue: before, lies, receivers }: Told, cue: Cue): Told | null {
    const { cluster } = this.#network;
    const [first] = lies as [Envelope];
    const liar = cluster.roles.liars.find((id) => id === cluster.leader && lies.length === 1) ?? first.from;
    const shift = this.#shift;
    const same = this.#lies.forger.withRightHashes(
      liar,
      new LaterLie(cluster, before.view, shift).of(first.message),
      first.view + shift,
    );
    const told = same && { cue, lies: lies.length > 1 ? this.#lies.forger.fromAll(same) : [same], receivers };
    if (told === null || shift !== 0 || cue.kind !== "before-timer") return told;
    // To restart a timer once more, a lie often has to differ from the one before.
    const isSpent =
      this.#network.postponing.length > 0 && !putsOff(cluster.node(cue.replica), cue.name, told.lies, this.#network.now);
    return (isSpent && this.#postpone(cue)) || told;
  }

  #postpone(cue: Cue): Told | null {
    const { cluster, now, postponing } = this.#network;
    const node = cluster.node(cue.replica);
    for (const lie of postponingLies(node, postponing, this.#lies, { attempts: this.#tuning.timely.attempts, now })) {
      const lies = lie !== null && cluster.overheard.allows(lie) ? this.#lies.forger.fromAll(lie) : [];
      if (lies.length > 0 && putsOff(node, cue.name, lies, now)) return { cue, lies, receivers: [cue.replica] };
    }
    return null;
  }

  /** Tells all replicas something that makes one of them speak, if it can what the liars would say after a timeout. */
  #hurry(cue: Cue): Told | null {
    const { cluster, running, now } = this.#network;
    const node = cluster.node(cue.replica);
    const isEager = this.#random.chance(this.#tuning.timely.earlyTimeout);
    for (let attempt = 0; attempt < this.#tuning.timely.attempts; attempt++) {
      const lie = isEager && attempt % 2 === 0 ? this.#lies.afterTimeout(node, now) : this.#lies.draw(node, now);
      const lies = lie !== null && cluster.overheard.allows(lie) ? this.#lies.forger.fromAll(lie) : [];
      if (lies.length > 0 && this.#changes(node, lies)) return { cue, lies, receivers: running };
    }
    return null;
  }

  /** A liar's message can fill a quorum before the slow one arrives. */
  #replace(cue: Cue, tell: (told: Told) => void): void {
    const { cluster, running, now } = this.#network;
    const lie = this.#lies.draw(cluster.node(cue.replica), now, cue.name);
    if (lie !== null) tell({ cue, lies: this.#lies.forger.fromAll(lie), receivers: running });
  }

  #invent(cue: Cue): Told | null {
    const random = this.#random;
    const { cluster, running, now } = this.#network;
    const { attempts, forLater } = this.#tuning.timely;
    const isForLater = random.chance(forLater);
    const tried = new Set<string>();
    for (let attempt = 0; attempt < attempts; attempt++) {
      const node = cluster.node(cue.kind === "before-timer" || random.pick([true, false]) ? cue.replica : random.pick(running));
      const lie = this.#lies.draw(node, now);
      if (lie === null || tried.has(`${node.id} ${lie.content}`) || !cluster.overheard.allows(lie)) continue;
      tried.add(`${node.id} ${lie.content}`);
      const lies = this.#lies.forger.fromAll(lie);
      if (!isForLater && !this.#changes(node, lies)) continue;
      const others = without(running, node.id);
      const receivers = random.pick([
        [node.id],
        [node.id],
        running,
        running,
        [node.id, ...random.sample(others, random.below(others.length))],
      ]);
      return { cue, lies, receivers: ascending(receivers) };
    }
    return null;
  }

  /** Whether the lies make a difference to the replica at once, short of an execution. */
  #changes(node: PlainNode, lies: readonly Envelope[]): boolean {
    const trial = node.tryOut(lies, this.#network.now);
    return trial?.node.executed === node.executed && trial.node.hasChangedSince(node.snapshot());
  }
}
