import { ascending, EMPTY_DIGEST, getOrCreate, groupBy, type TraceEvent } from "@bft/core";
import type { Played } from "./played.ts";

export type Of<Kind> = Extract<TraceEvent, { kind: Kind }>;
export type RequestId = Readonly<{ client: number | string; timestamp: number }>;

/** One proposal or vote that a replica signed. `place` is 0 for a proposal, and 1 or 2 for a vote. */
export interface Said {
  readonly id: string;
  readonly at: number;
  readonly from: number;
  readonly to: readonly number[];
  readonly place: number;
  readonly view: number;
  readonly digest: string;
}

const isSameRequest = (a: RequestId, b: RequestId | null) => a.client === b?.client && a.timestamp === b.timestamp;

/** Each list of events is asked thousands of questions. */
const byKind = new WeakMap<readonly TraceEvent[], ReadonlyMap<string, readonly TraceEvent[]>>();

/** What really happened to one number, looked up in the plain list of events. It shares no code with the account. */
export class Truth {
  readonly run: Played;
  readonly seq: number;
  readonly events: readonly TraceEvent[];
  readonly said: Said[] = [];
  readonly executed: readonly Of<"executed">[];

  constructor(run: Played, seq: number, events: readonly TraceEvent[]) {
    [this.run, this.seq, this.events] = [run, seq, events];
    this.executed = this.all("executed").filter((event) => event.seq === seq);
    for (const { id, at, replica: from, to, statement: s } of this.all("sent")) {
      const add = (place: number, view: number, digest: string) => {
        this.said.push({ id, at, from, to, place, view, digest });
        // A proposal is the leader's vote, except where the leader also sends one.
        if (place === 0 && !/hotstuff|tendermint/.test(run.protocol))
          this.said.push({ id, at, from, to, place: 1, view, digest });
      };
      const values = s.kind === "accept" ? s.values : s.kind === "new-view" ? s.prePrepares : [];
      for (const value of values) if (value.seq === seq && "view" in s) add(0, s.view, value.digest);
      for (const value of run.shortForms.get(id) ?? []) if (value.seq === seq) add(0, value.view, value.digest);
      if (!("digest" in s)) continue;
      if (s.seq === seq) add({ "pre-prepare": 0, prepare: 1, accepted: 1, commit: 2 }[s.kind], s.view, s.digest);
      const earlier = this.said.find((each) => each.place === 0 && each.view === s.view && each.to.includes(from));
      // In Raft, an acknowledgement covers all earlier entries. That matters only until the sender has executed them.
      const isOpen = this.executed.every((event) => event.replica !== from || event.at >= at);
      if (run.protocol === "raft" && s.seq > seq && earlier !== undefined && isOpen) add(1, s.view, earlier.digest);
    }
  }

  all<Kind extends TraceEvent["kind"]>(kind: Kind): readonly Of<Kind>[] {
    const groups = getOrCreate(byKind, this.events, () => groupBy(this.events, (event) => event.kind));
    return (groups.get(kind) ?? []) as readonly Of<Kind>[];
  }

  /** Batches with the same content are told apart by "another", which says nothing about the content. */
  isCalled(digest: string, name: string): boolean {
    const bare = (text: string) => text.replaceAll('"', "").replace(/^(another|a falsified|an?) | \(\d+\)$/g, "");
    if (digest === EMPTY_DIGEST) return bare(name) === "empty proposal";
    if (name.startsWith("…")) return bare(this.#contentOf(digest)).endsWith(bare(name.slice(1)));
    if (bare(name) === "replica's request to join") return this.run.contents.get(digest)?.includes("join") === true;
    if (bare(name) === "proposal without new requests")
      return this.executed.some((event) => event.digest === digest && event.requests.length === 0);
    const [, copied, more = "0"] = /^3 copies of (.*?)(?: and (\d+) more)?$/.exec(bare(name)) ?? [];
    const operations = this.run.contents.get(digest) ?? [];
    if (copied !== undefined)
      return operations.length === 3 + Number(more) && operations.slice(0, 3).every((each) => isShownAs(each, copied));
    if (operations.length === 2 && bare(name) === `${operations[0]} and 1 more`) return true;
    return isShownAs(bare(this.#contentOf(digest)), bare(name));
  }

  #contentOf(digest: string): string {
    const operations = this.run.contents.get(digest);
    if (operations === undefined)
      return this.said.some((each) => each.place === 0 && each.digest === digest)
        ? "a proposal of unknown content"
        : "a made-up proposal";
    const [first = "", second] = operations;
    if (operations.length > 2) return `${first} and ${operations.length - 1} more`;
    return second === undefined ? first : first === second ? `two copies of ${first}` : `${first} then ${second}`;
  }

  /** The messages of one kind and view, perhaps only those about the batch with this name. */
  messages(place: number, view: number | null, name: string | null = null): readonly Said[] {
    const isMadeUp = (digest: string) => this.said.every((each) => each.place > 0 || each.digest !== digest);
    const isNamed = ({ digest }: Said) =>
      name === null || this.isCalled(digest, name) || (name.includes("made-up proposal") && isMadeUp(digest));
    return this.said.filter((each) => each.place === place && (view === null || each.view === view) && isNamed(each));
  }

  /** The replicas that have replied to a request with what a correct replica got when it executed the request. */
  trueRepliers(request: RequestId | null): readonly number[] {
    const done = this.#executedByCorrect(request);
    const replies = this.all("replied").filter((reply) => isSameRequest(reply, request));
    const truthful = replies.filter((reply) => done.some((each) => answerIn(each) === answerIn(reply)));
    return ascending(new Set(truthful.map(({ replica }) => replica)));
  }

  /** A quorum has executed the request, but a liar's false reply leaves too few true ones. */
  isDenied(request: RequestId | null): boolean {
    const isOwn = (event: RequestId) => isSameRequest(event, request);
    const hasLiar = this.all("replied").some((reply) => isOwn(reply) && this.wasSetToLie(reply.replica));
    const executors = new Set(this.all("executed").flatMap(({ replica, requests }) => (requests.some(isOwn) ? replica : [])));
    return hasLiar && executors.size >= this.run.rules.quorum && this.isUnanswerable(request);
  }

  /** A correct replica has executed the request, but too few replicas have sent its result. */
  isUnanswerable(request: RequestId | null): boolean {
    if (this.all("answered").some((answer) => isSameRequest(answer, request))) return false;
    return this.#executedByCorrect(request).length > 0 && this.trueRepliers(request).length < this.run.rules.answers;
  }

  /** The latest request that began with this operation. */
  requestFor(operation: string): RequestId | null {
    const asked = this.all("invoked").findLast(({ operations }) => operations[0] === operation) ?? null;
    // A client can submit the same operations again, under another timestamp.
    const again = this.all("fell-back").find(({ client, from }) => client === asked?.client && from === asked.timestamp);
    return again ?? asked;
  }

  #executedByCorrect(request: RequestId | null) {
    const executions = this.all("executed").filter(({ replica }) => !this.wasSetToLie(replica));
    return executions.flatMap(({ requests }) => requests.filter((each) => isSameRequest(each, request)));
  }

  hasTimedOut(id: number): boolean {
    return this.all("timer-fired").some(({ replica, timer }) => replica === id && timer !== "status");
  }

  hasTaken(replica: number, { id, from }: Pick<Said, "id" | "from">): boolean {
    if (from === replica) return true;
    // A short new-view is of no use until the replica has rebuilt the whole one.
    const [short] = this.run.shortForms.get(id) ?? [];
    if (short && !this.all("view-entered").some((event) => event.replica === replica && event.view === short.view)) return false;
    return this.all("took").some((event) => event.id === id && event.replica === replica);
  }

  /** The replicas whose votes have reached `replica`. */
  voters(replica: number, place: number, view: number | null, name: string | null): readonly number[] {
    return [...new Set(this.messages(place, view, name).flatMap((each) => (this.hasTaken(replica, each) ? each.from : [])))];
  }

  hasExecuted(replica: number, name: string): boolean {
    return this.executed.some((event) => event.replica === replica && this.isCalled(event.digest, name));
  }

  /** True if the replica has executed the number without having taken a quorum of its last votes in any view. */
  hasLearned(replica: number): boolean {
    const execution = this.executed.find((event) => event.replica === replica);
    if (execution === undefined) return false;
    const place = Math.max(...this.said.map((each) => each.place));
    const votes = this.messages(place, null).filter((each) => each.digest === execution.digest && this.hasTaken(replica, each));
    const counts = [...groupBy(votes, ({ view }) => view).values()].map((some) => new Set(some.map(({ from }) => from)).size);
    return this.wasFaulty(replica) || counts.every((count) => count < this.run.rules.quorum);
  }

  hasSkipped(replica: number, name: string): boolean {
    return this.executed.some(
      (event) => event.replica === replica && this.isCalled(event.digest, name) && event.requests.length === 0,
    );
  }

  /**
   * Whether the replica has skipped a request here, and the words about that are true. It counts the executions of the
   * whole run, and doesn't trust the replica's reason.
   */
  isSkipTrue(replica: number, operation: string | undefined, how: string | undefined): boolean {
    const own = this.executed.flatMap((event) => (event.replica === replica ? (event.skipped ?? []) : []));
    return own.some(({ client, timestamp, operation: first }) => {
      const isIt = (request: { client: number; timestamp: number }) =>
        request.client === client && request.timestamp === timestamp;
      const executions = this.all("executed").filter((event) => event.replica === replica && event.requests.some(isIt));
      const [, repeated] = /^as a repeat of .* (\d+)$/.exec(how ?? "") ?? [];
      if (operation !== undefined && operation !== first && !operation.endsWith("…")) return false;
      // A replica that has fetched a state has no event for what that state contains.
      const all = this.all("executed").filter(({ requests }) => requests.some(isIt));
      if (repeated !== undefined) return all.some(({ seq }) => seq === Number(repeated) && seq <= this.seq);
      return how === "for good" ? executions.length === 0 : executions.every(({ seq }) => seq > this.seq);
    });
  }

  /** Whether the new-view of `view` has view-changes of exactly these replicas with this number's certificate. */
  hasCarried(ids: readonly number[], view: number | null, from: number): boolean {
    return this.all("sent").some(({ statement: s }) => {
      if (s.kind !== "new-view" || s.view !== (view ?? s.view)) return false;
      const carriers = s.viewChanges.filter(({ prepared }) =>
        prepared.some((each) => each.seq === this.seq && each.view === from),
      );
      return (
        carriers
          .map(({ replica }) => replica)
          .sort((a, b) => a - b)
          .join() === ids.join()
      );
    });
  }

  /** The replicas whose requests for this view have reached `replica`. */
  askers(replica: number, view: number | null): readonly number[] {
    const asks = this.all("sent").filter(({ statement: s }) => s.kind === "view-change" && s.newView === view);
    return [...new Set(asks.flatMap(({ id, replica: from }) => (this.hasTaken(replica, { id, from }) ? from : [])))];
  }

  hasCrashed(replica: number): boolean {
    return this.all("crashed").some((event) => event.replica === replica);
  }

  /** For what no trace shows, such as a pause. */
  hasSuffered(replica: number, kind: string): boolean {
    return this.run.deeds.some((deed) => deed.replica === replica && deed.kind === kind);
  }

  /** True if the replica has crashed or was cut off. What it hears while it catches up is in no account. */
  wasFaulty(replica: number): boolean {
    const incoming = this.all("link-fault").filter(({ towards }) => towards.includes(replica));
    const wasDeafTo = (sender: number) => incoming.some((event) => event.replica === sender && event.fault === "cut");
    const healed = this.all("link-fault").filter(({ fault }) => fault === null);
    return (
      this.hasCrashed(replica) ||
      healed.some((event) => event.replica === replica || (incoming.includes(event) && wasDeafTo(event.replica)))
    );
  }

  wasSetToLie(replica: number): boolean {
    return this.all("behaves").some((event) => event.replica === replica && event.behaviour !== null);
  }

  /** True if the replica has signed two different messages of one kind in one view, up to view `upTo`. */
  isTwoFaced(replica: number, upTo = Number.POSITIVE_INFINITY): boolean {
    const own = this.said.filter(({ from, to, view }) => from === replica && to.length > 0 && view <= upTo);
    return own.some((a) => own.some((b) => a.place === b.place && a.view === b.view && a.digest !== b.digest));
  }

  /** True if two replicas that were never set to lie have executed different batches. */
  get hasDiverged(): boolean {
    return new Set(this.executed.flatMap(({ replica, digest }) => (this.wasSetToLie(replica) ? [] : digest))).size > 1;
  }

  hasReplied(replica: number, value: string): boolean {
    return this.all("replied").some((event) => event.replica === replica && event.seq === this.seq && answerIn(event) === value);
  }
}

/** A screen shows only the beginning of a long operation, and then "…". */
function isShownAs(text: string, shown: string): boolean {
  if (!shown.includes("…")) return text === shown;
  const literal = shown.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");
  return new RegExp(`^${literal.replaceAll("…", ".+")}$`).test(text);
}

export function answerIn({ results: [first] }: Pick<Of<"replied" | "answered">, "results">): string {
  return first?.value ?? "no value";
}
