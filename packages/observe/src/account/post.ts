import { ascending, LatestMap, type Protocol, range, replicaIn, type Statement, shortDigest, type TraceEvent } from "@bft/core";
import { Arrivals } from "./arrivals.js";
import { isDroppedBy } from "./dropped.js";
import type { Attempt, Entry, Exchange } from "./entry.js";
import { gistOf, hasGist, isTooLate, placeInRound } from "./reading.js";
import type { Rules } from "./rules.js";

type EventOf<Kind> = Extract<TraceEvent, { kind: Kind }>;

/** Where the messages belong. `by` is the replica that mentions a number. */
interface Entries {
  entry(seq: number, by: number): Entry | null;
  open(): readonly Entry[];
  /** The entry of the number that the cluster has to decide next. */
  waiting(): Entry | null;
  isWaiting(): boolean;
  /** The lie that a replica is set to tell now. */
  lieOf(replica: number): string | undefined;
  touch(entry: Entry): void;
}

/** One thing that a signed message says. A message can say several, such as a proposal that is also a vote. */
interface Claim {
  readonly attempt: Attempt;
  readonly exchange: Exchange;
  readonly from: number;
  readonly says: string | null;
}

/**
 * PBFT sends a large new-view whole to one replica, and then in a short form to all. The events of the short form name
 * neither its view nor its proposals. A correct primary says the same in both forms, and a backup counts the proposals
 * once it has rebuilt the new-view and enters the view. A liar's two forms can differ, so only a backup's vote shows
 * what the liar has proposed to that backup.
 */
export const SHORT_NEW_VIEW = "short-new-view";

/** A new-view, with the id of its whole form. */
interface Announcement {
  readonly id: string;
  readonly view: number;
  shortForm: "none" | "same" | "unknown";
}

const MESSAGES_MAX = 1 << 15;
const VIEWS_MAX = 64;

/** Follows each message from its sender to its receivers, and files it under the numbers that it is about. */
export class Post {
  readonly #rules: Rules;
  readonly #protocol: Protocol;
  readonly #entries: Entries;
  readonly #claims = new LatestMap<string, readonly Claim[]>(MESSAGES_MAX, MESSAGES_MAX / 2);
  readonly #changes = new LatestMap<number, Attempt>(VIEWS_MAX);
  /** The latest new-view of each replica. */
  readonly #announcements = new Map<number, Announcement>();
  /** Links as `from>to`. */
  readonly #cut = new Set<string>();
  /** For each link with a fault: the kinds of message that it drops. */
  readonly #faulty = new Map<string, readonly string[] | undefined>();
  /** The replicas whose latest input is a timer. */
  readonly #timedOut = new Set<number>();
  readonly #arrivals = new Arrivals((id, { replica }) => this.#underWay(id, replica));

  constructor(rules: Rules, protocol: Protocol, entries: Entries) {
    this.#rules = rules;
    this.#protocol = protocol;
    this.#entries = entries;
  }

  hasFaultyLinks(replica: number): boolean {
    return range(this.#rules.replicas).some(
      (other) => this.#faulty.has(`${replica}>${other}`) || this.#faulty.has(`${other}>${replica}`),
    );
  }

  forget(): void {
    this.#claims.clear();
    this.#changes.clear();
    this.#announcements.clear();
  }

  observe(event: TraceEvent): void {
    switch (event.kind) {
      case "sent":
        if (event.statement.kind !== "other") this.#arrivals.settle(event.replica);
        return this.#onSent(event);
      case "took":
        this.#timedOut.delete(event.replica);
        return this.#onTook(event);
      case "dropped":
        return this.#onDropped(event);
      case "lost":
        for (const { message } of this.#copies(event.id, replicaIn(event.to))) if (message.fate === "sent") message.fate = "lost";
        return;
      case "timer-fired":
        return void (event.timer === "status" ? this.#timedOut.delete(event.replica) : this.#timedOut.add(event.replica));
      case "view-entered":
        this.#countShortForm(event);
        return this.#onEntered(event);
      case "link-fault":
        return this.#onLinks(event);
      case "started":
        for (const links of [this.#cut, this.#faulty])
          for (const link of links.keys()) if (link.startsWith(`${event.replica}>`)) links.delete(link);
    }
  }

  #onSent({ id, at, replica, to, statement }: EventOf<"sent">): void {
    if (statement.kind === "other" && statement.message === SHORT_NEW_VIEW && !this.#protocol.usesRuntime)
      return this.#sendShortForm(replica, to);
    if (statement.kind === "new-view" && this.#announcements.get(replica)?.view !== statement.view)
      this.#announcements.set(replica, { id, view: statement.view, shortForm: "none" });
    if (statement.kind === "prepare") this.#inferShortForm(replica, at, statement);
    const claims = this.#claimsOf(statement, replica, at).filter(({ attempt }) => !attempt.entry.absent.has(replica));
    if (claims.length > 0) this.#claims.set(id, claims);
    const lostFor = to.filter((other) => isDroppedBy(this.#faulty.get(`${replica}>${other}`), statement, this.#rules.words));
    for (const claim of claims) this.#send(claim, to, lostFor);
  }

  #sendShortForm(primary: number, to: readonly number[]): void {
    const announcement = this.#announcements.get(primary);
    if (announcement === undefined) return;
    announcement.shortForm = this.#entries.lieOf(primary) === undefined ? "same" : "unknown";
    if (announcement.shortForm === "unknown") return;
    for (const claim of this.#claims.get(announcement.id) ?? []) this.#send(claim, to);
  }

  #countShortForm({ replica, view, primary }: EventOf<"view-entered">): void {
    const announcement = this.#announcements.get(primary);
    if (announcement?.view !== view || announcement.shortForm !== "same") return;
    for (const { exchange, message } of this.#underWay(announcement.id, replica)) exchange.arrive(message);
  }

  #inferShortForm(
    voter: number,
    at: number,
    { view, seq, digest }: Readonly<{ view: number; seq: number; digest: string }>,
  ): void {
    const found = [...this.#announcements].find(([, each]) => each.view === view && each.shortForm === "unknown");
    if (found === undefined) return;
    const [primary] = found;
    if (voter === primary) return;
    const isLiar = this.#entries.lieOf(voter) !== undefined;
    for (const claim of this.#inRound(primary, at, view, seq, 0, digest)) {
      // A lying backup also votes for digests that it has made up, or that it was not told.
      const isProposed = claim.attempt.entry.digests.get(digest) === true;
      const isToldNothing = claim.exchange.find(primary, voter) === undefined;
      if (isLiar && !(isProposed && isToldNothing)) continue;
      this.#send(claim, [voter]);
      const message = claim.exchange.find(primary, voter, digest);
      if (message?.fate === "sent") claim.exchange.arrive(message);
    }
  }

  #send({ attempt, exchange, from, says }: Claim, to: readonly number[], lostFor: readonly number[] = []): void {
    const { entry, phases } = attempt;
    const { proposalIsVote, replicas } = this.#rules;
    const isProposal = attempt.kind === "round" && exchange === phases[0];
    const lie = this.#entries.lieOf(from);
    if (says !== null && lie !== undefined && !entry.digests.has(says)) entry.reopen(from, lie, to);
    if (says !== null) entry.mention(from, says, isProposal);
    if (isProposal) attempt.leader ??= from;
    // A vote that goes only to the leader is not counted by its sender. A candidate votes for itself.
    if (exchange.isVote && (to.length !== 1 || phases.length > 2)) exchange.keep(from, says);
    if (!exchange.isVote && phases[1]?.isVote && (proposalIsVote || !isProposal)) phases[1].keep(from, says);
    const isLost = (receiver: number) => lostFor.includes(receiver) || this.#cut.has(`${from}>${receiver}`);
    for (const receiver of to)
      if (receiver < replicas && this.#concerns({ attempt, exchange }, receiver))
        exchange.send(from, receiver, says, isLost(receiver) ? "lost" : "sent");
    this.#entries.touch(entry);
  }

  /** In Raft and Multi-Paxos, only the leader counts votes, even if a liar sends them to others. */
  #concerns({ attempt, exchange }: Pick<Claim, "attempt" | "exchange">, receiver: number): boolean {
    const isForLeader = !this.#rules.toleratesLies && !this.#protocol.usesRuntime && attempt.kind === "round" && exchange.isVote;
    return !attempt.entry.absent.has(receiver) && (!isForLeader || (attempt.leader ?? receiver) === receiver);
  }

  #claimsOf(statement: Statement, from: number, at: number): readonly Claim[] {
    if (statement.kind === "other") return claimIn(this.#timeout(statement.message, from, at), 0, from);
    if (!hasGist(statement)) return [];
    const { view, slots } = gistOf(statement);
    // The slots of a new-view are proposals.
    const place = placeInRound(statement.kind) ?? 0;
    const inRounds = () => slots.flatMap(({ seq, digest }) => this.#inRound(from, at, view, seq, place, digest));
    switch (statement.kind) {
      case "accepted":
        return [...this.#prefix(statement, from), ...inRounds()];
      case "view-change":
        return claimIn(this.#change(view, at, "view-change", "new-view"), 0, from);
      case "new-view": {
        const announced = claimIn(this.#change(view, at, "view-change", "new-view"), 1, from);
        for (const { attempt } of announced) attempt.leader ??= from;
        const proposals = inRounds();
        if (this.#entries.lieOf(from) === undefined) for (const claim of proposals) noteCertificate(claim, statement);
        return [...announced, ...proposals];
      }
      case "candidate":
      case "promise":
        return claimIn(this.#change(view, at, "candidate", "promise"), statement.kind === "promise" ? 1 : 0, from);
      default:
        return inRounds();
    }
  }

  #inRound(from: number, at: number, view: number, seq: number, place: number, says: string): readonly Claim[] {
    const entry = this.#entries.entry(seq, from);
    const attempt = entry === null || entry.absent.has(from) ? null : entry.round(view, at);
    const { proposalIsVote, toleratesLies } = this.#rules;
    // In PBFT, the backups count the pre-prepare as the primary's prepare (§4.2).
    const isAlsoVote = place === 0 && proposalIsVote && toleratesLies;
    return [...claimIn(attempt, place, from, says), ...(isAlsoVote ? claimIn(attempt, 1, from, says) : [])];
  }

  /** In Raft, a follower acknowledges all earlier entries too. */
  #prefix({ view, seq }: { readonly view: number; readonly seq: number }, from: number): readonly Claim[] {
    if (!this.#protocol.acknowledgesPrefix) return [];
    return this.#entries.open().flatMap((entry) => {
      const round = entry.attempts.find((each) => each.kind === "round" && each.view === view);
      const told = round === undefined || entry.seq >= seq ? undefined : round.phases[0]?.find(round.leader ?? -1, from);
      return told?.fate === "counted" ? claimIn(round ?? null, 1, from, told.says) : [];
    });
  }

  #change(view: number, at: number, ...kinds: readonly ["view-change", "new-view"] | readonly ["candidate", "promise"]) {
    const known = this.#changes.get(view);
    if (known !== undefined) return known;
    const { words, toleratesLies } = this.#rules;
    const phases = kinds.map((kind, place) => [words.messages[kind] ?? kind, (place === 0) === toleratesLies] as const);
    const change = this.#entries.waiting()?.begin("change", view, at, phases) ?? null;
    if (change === null) return null;
    if (toleratesLies) change.collector = this.#protocol.leaderOf(view, this.#rules.replicas);
    this.#changes.set(view, change);
    return change;
  }

  /**
   * Traces don't know how a protocol of one file changes its leader.
   * So this takes the first message that a replica sends because of a timer, while a request waits.
   */
  #timeout(name: string, from: number, at: number): Attempt | null {
    const { usesRuntime = false, codec } = this.#protocol;
    if (!usesRuntime || codec.kinds.includes(name) || !this.#entries.isWaiting()) return null;
    const wasTimer = this.#timedOut.delete(from);
    const entry = this.#entries.waiting();
    const latest = entry?.attempts.at(-1);
    const change = latest?.kind === "change" ? latest : wasTimer ? entry?.begin("change", null, at, [[name, true]]) : undefined;
    if (change === undefined || change.phases[0]?.name !== name) return null;
    if (wasTimer && !change.timedOut?.includes(from)) change.timedOut = [...(change.timedOut ?? []), from];
    return change;
  }

  #onEntered({ at, replica, view, primary }: EventOf<"view-entered">): void {
    const change = this.#changes.get(view);
    if (change === undefined || change.entry.absent.has(replica) || change.entered.includes(replica)) return;
    change.leader = primary;
    if (this.#entries.lieOf(replica) === undefined) change.begunAt = Math.min(at, change.begunAt ?? at);
    change.entered = [...change.entered, replica].sort((a, b) => a - b);
    this.#entries.touch(change.entry);
  }

  #onTook(event: EventOf<"took">): void {
    for (const { exchange, message } of this.#arrivals.took(event, () => this.#unannounced(event))) exchange.arrive(message);
  }

  /** Files a message of which no `sent` event has told for this receiver. */
  #unannounced(event: EventOf<"took">) {
    const { id, replica, via, signer } = event;
    if (!this.#claims.has(id)) this.#recover(event);
    for (const claim of this.#claims.get(id) ?? []) {
      const { exchange, from, says } = claim;
      // A copy that another replica passes on matters only if the receiver has nothing from the signer.
      const isNews = via === signer || exchange.find(from, replica) === undefined;
      if (isNews && from !== replica && this.#concerns(claim, replica)) exchange.send(from, replica, says);
    }
    return this.#underWay(id, replica);
  }

  /** A killed replica loses the end of its trace, so the receiver's event must do. */
  #recover({ id, at, replica, signer, message, view, seq, says }: EventOf<"took">): void {
    const [from, place] = [replicaIn(signer), placeInRound(message)];
    if (from === null || from >= this.#rules.replicas) return;
    if (place === null || view === null || seq === null || says === undefined) return;
    const digests = [...(this.#entries.entry(seq, from)?.digests.keys() ?? [])];
    const claims = this.#inRound(from, at, view, seq, place, digests.find((digest) => shortDigest(digest) === says) ?? says);
    for (const claim of claims) this.#send(claim, [replica]);
    this.#claims.set(id, claims);
  }

  #onDropped(event: EventOf<"dropped">): void {
    const { reason } = event;
    const { reasons } = this.#protocol.explanations;
    const { kind, words } = (Object.hasOwn(reasons, reason) ? reasons[reason] : undefined) ?? { kind: "fault", words: reason };
    const { copies, wereTaken } = this.#arrivals.dropped(event);
    if (wereTaken && kind !== "fault" && kind !== "bound") return;
    const isDelayed = event.id === null && kind === "fault";
    for (const { message } of isDelayed ? this.#unanswered(event) : copies) {
      if (kind === "fault") Object.assign(message, { fate: "refused", because: words });
      // Otherwise, the message came too early, and its sender will repeat it.
      else message.fate = isTooLate(reason) ? "late" : "sent";
    }
  }

  /**
   * A replica can refuse a proposal after a timer, for example if nobody vouches for its requests. That event has
   * no id, so this finds the first proposal of the sender that the replica has taken, but not voted for.
   */
  #unanswered({ replica, from, message: kind }: EventOf<"dropped">) {
    const leader = replicaIn(from);
    if (leader === null || placeInRound(kind) !== 0) return [];
    const rounds = this.#entries.open().flatMap(({ attempts }) => attempts.filter((each) => each.kind === "round"));
    const round = rounds.find(
      ({ phases: [proposal, votes] }) => proposal?.find(leader, replica)?.fate === "counted" && !votes?.find(replica, replica),
    );
    if (round === undefined) return [];
    this.#entries.touch(round.entry);
    const says = round.phases[0]?.find(leader, replica)?.says;
    const claimed = round.phases.slice(0, this.#rules.proposalIsVote ? 2 : 1);
    return claimed.flatMap((exchange) => exchange.find(leader, replica, says) ?? []).map((message) => ({ message }));
  }

  #onLinks({ replica, towards, fault, drops }: EventOf<"link-fault">): void {
    for (const to of towards) {
      if (fault === null) this.#faulty.delete(`${replica}>${to}`);
      else this.#faulty.set(`${replica}>${to}`, drops);
      if (fault === "cut") this.#cut.add(`${replica}>${to}`);
      else if (this.#cut.delete(`${replica}>${to}`)) this.#reconnected(to);
    }
  }

  #reconnected(replica: number): void {
    for (const entry of this.#entries.open()) if (entry.isDecided && !entry.hasExecuted(replica)) entry.absent.add(replica);
  }

  #underWay(id: string, to: number) {
    return this.#copies(id, to).filter(({ message }) => message.fate === "sent" || message.fate === "lost");
  }

  #copies(id: string, to: number | null) {
    if (to === null) return [];
    return (this.#claims.get(id) ?? []).flatMap(({ attempt: { entry }, exchange, from, says }) => {
      const message = entry.absent.has(to) || from === to ? undefined : exchange.find(from, to, says);
      if (message === undefined) return [];
      this.#entries.touch(entry);
      return { exchange, message };
    });
  }
}

function claimIn(attempt: Attempt | null, place: number, from: number, says: string | null = null): readonly Claim[] {
  const exchange = attempt?.phases[place];
  return attempt === null || exchange === undefined ? [] : [{ attempt, exchange, from, says }];
}

/** A new primary must propose the batch of the highest prepared certificate in the view-changes (§4.4). */
function noteCertificate({ attempt, says }: Claim, { viewChanges }: Extract<Statement, { kind: "new-view" }>): void {
  const certificates = viewChanges.flatMap(({ replica, prepared }) =>
    prepared.flatMap(({ seq, view, digest }) => (seq === attempt.entry.seq && digest === says ? { replica, view } : [])),
  );
  if (certificates.length === 0) return;
  const view = Math.max(...certificates.map((each) => each.view));
  attempt.carried = { view, by: ascending(certificates.flatMap((each) => (each.view === view ? each.replica : []))) };
}
