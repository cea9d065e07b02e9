import type { Random } from "@bft/basics/random";
import { areAlike, firstWith, mapFields, stakeIn, stakeOf, type Tally } from "@bft/core";
import type { Tuning } from "../../../tuning/table.ts";
import type { Cluster } from "../cluster.ts";
import { areEqual, Certificate, type Envelope, type Message, votesIn } from "../envelopes.ts";

type Group = readonly Envelope[];

const voterOf = ({ from }: Envelope) => from;

/** Forms the certificates that liars can have: from overheard votes, and from any votes of their own. */
export class Certificates {
  readonly #cluster: Cluster;
  readonly #random: Random;
  readonly #tuning: Tuning["forgeries"];
  readonly #falsified: (vote: Envelope) => Envelope | null;
  /** If the votes of a group can't differ, one certificate is as good as another. */
  readonly #uniform = new Map<Group, Certificate>();
  #isInsideVote = false;

  /** @param falsified gives another vote that the protocol accepts from the same liar */
  constructor(cluster: Cluster, random: Random, tuning: Tuning["forgeries"], falsified: (vote: Envelope) => Envelope | null) {
    this.#cluster = cluster;
    this.#random = random;
    this.#tuning = tuning;
    this.#falsified = falsified;
  }

  /** Any certificate of this name. */
  named(name: string): Certificate | null {
    const tally = this.#tallyNamed(name);
    if (tally === undefined) return null;
    const groups = this.#cluster.overheard.groupsOf(tally);
    for (const group of this.#random.sample(groups, groups.length)) {
      const certificate = this.#formed(tally, group, this.#random.pick([true, false]));
      if (certificate !== null) return certificate;
    }
    return null;
  }

  /** A certificate of this name, preferably from this view, or else from the latest one that has any. */
  lately(name: string, view: number): Certificate | null {
    const tally = this.#tallyNamed(name);
    if (tally === undefined) return null;
    const groups = this.#cluster.overheard.groupsOf(tally);
    const ageOf = ([vote]: Group) => view - (vote?.view ?? 0) + this.#random.next() * 2;
    const ranked = groups.map((group) => ({ group, age: ageOf(group) })).sort((a, b) => a.age - b.age);
    for (const { group } of ranked) {
      const certificate = this.#formed(tally, group, true);
      if (certificate !== null) return certificate;
    }
    return null;
  }

  /** A certificate of the change to this view, from the votes that know the least. It justifies the oldest claims. */
  leastInformed(name: string, view: number): Certificate | null {
    const tally = this.#tallyNamed(name);
    if (tally === undefined) return null;
    const recent = this.#cluster.overheard.groupsOf(tally).filter(([vote]) => vote?.view === view || vote?.view === view - 1);
    return recent.length === 0 ? null : this.#formed(tally, this.#random.pick(recent), true);
  }

  /** A certificate for the same thing, from other votes. If the liars need no other voter, it can say anything. */
  insteadOf(truth: Certificate): Certificate | null {
    const tally = Certificate.tallyOf(truth);
    const { roles, overheard } = this.#cluster;
    const model = truth.votes[0] as Envelope;
    if (stakeOf(tally, roles.liars) >= tally.needed) {
      const lie = this.#inside(roles.setting.envelope(this.#random.pick(roles.liars), model.message, model.view));
      return lie && this.#formed(tally, [lie], false);
    }
    const group = overheard.groupsOf(tally).find(([vote]) => areAlike(tally.same, (vote as Envelope).message, truth));
    return group !== undefined && hasClaims(tally, model) ? this.#formed(tally, group, true) : null;
  }

  /**
   * A certificate of this view's votes, in which the liars claim as much as `accepts` allows. A
   * certificate has no attached fields, so the liars need no evidence for that. Null while too few votes exist.
   */
  boasting(view: number): Certificate | null {
    const { roles, overheard } = this.#cluster;
    const choices = roles.setting.tallies.flatMap((tally) =>
      overheard
        .groupsOf(tally)
        .flatMap((group) => (group[0]?.view === view && hasClaims(tally, group[0]) ? { tally, group } : [])),
    );
    if (choices.length === 0) return null;
    const { tally, group } = this.#random.pick(choices);
    const model = group[0] as Envelope;
    const correct = new Map(group.filter(({ from }) => !roles.liars.includes(from)).map((vote) => [vote.from, vote]));
    const lies = roles.liars.flatMap((liar) => this.#boast(tally, liar, model) ?? []);
    const votes = [...lies, ...correct.values()];
    if (lies.length === 0 || stakeIn(tally, votes, voterOf) < tally.needed) return null;
    return new Certificate(tally, model.message, firstWith(tally, votes, tally.needed, voterOf));
  }

  /** Numbers in a vote mostly name views, such as that of a lock. If the latest views fail, any claim will do. */
  #boast({ same }: Tally, liar: number, { message, view }: Envelope): Envelope | null {
    const { setting } = this.#cluster.roles;
    const claiming = (claim: number) => {
      const fields = mapFields(message, (value, field) => (typeof value === "number" && !same.includes(field) ? claim : value));
      return setting.envelope(liar, fields as Message, view);
    };
    const isBoast = (vote: Envelope) => !areEqual(vote.message, message) && this.#cluster.isAccepted(vote);
    const boast = [view, view - 1].map(claiming).find(isBoast) ?? this.#inside(setting.envelope(liar, message, view));
    return boast !== null && areAlike(same, boast.message, message) ? boast : null;
  }

  #tallyNamed(name: string): Tally | undefined {
    return this.#cluster.roles.setting.tallies.find((each) => each.name === name);
  }

  /** @param hides whether to choose the votes that show the oldest certificates. A replica can have voted twice. */
  #formed(tally: Tally, alike: Group, hides: boolean): Certificate | null {
    const known = this.#uniform.get(alike);
    if (known !== undefined) return known;
    const { liars, setting } = this.#cluster.roles;
    if (stakeOf(tally, new Set(liars.concat(alike.map(voterOf)))) < tally.needed) return null;
    const ranked = (votes: Group) => {
      const shuffled = this.#random.sample(votes, votes.length);
      return hides ? shuffled.sort((a, b) => latestViewIn(a) - latestViewIn(b)) : shuffled;
    };
    const choices = ranked(alike);
    const model = choices[0] as Envelope;
    const correct = new Map<number, Envelope>();
    for (const vote of choices) if (!liars.includes(vote.from) && !correct.has(vote.from)) correct.set(vote.from, vote);
    const lies = liars.map((liar) => this.#voteLike(tally, setting.envelope(liar, model.message, model.view)));
    const votes = [...correct.values(), ...lies].filter((vote) => this.#cluster.isAccepted(vote));
    if (stakeIn(tally, votes, voterOf) < tally.needed) return null;
    const certificate = new Certificate(tally, model.message, firstWith(tally, ranked(votes), tally.needed, voterOf));
    if (!hasClaims(tally, model)) this.#uniform.set(alike, certificate);
    return certificate;
  }

  /** In the fields in which votes can differ, the liar's own vote can claim anything. */
  #voteLike(tally: Tally, model: Envelope): Envelope {
    const lies = hasClaims(tally, model) && this.#random.chance(this.#tuning.insideVote) && this.#cluster.isAccepted(model);
    const lie = lies ? this.#inside(model) : null;
    return lie !== null && areAlike(tally.same, lie.message, model.message) ? lie : model;
  }

  /** The certificates in a falsified vote have only true votes, or this might never end. */
  #inside(vote: Envelope): Envelope | null {
    if (this.#isInsideVote) return null;
    this.#isInsideVote = true;
    const lie = this.#falsified(vote);
    this.#isInsideVote = false;
    return lie;
  }
}

/** Whether the vote has fields in which the votes of a certificate can differ. */
function hasClaims({ same }: Tally, { message }: Envelope): boolean {
  return Object.keys(message).length > same.length + 1;
}

/** The latest view of which the message shows a certificate, or -1. */
function latestViewIn(envelope: Envelope): number {
  let latest = -1;
  for (const { view } of votesIn(envelope)) latest = Math.max(latest, view);
  return latest;
}
