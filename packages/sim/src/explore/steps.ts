import { getOrCreate } from "../collections.js";
import type { Content, Message } from "./messages.js";
import type { Cause } from "./processes.js";
import type { Outcome, Replicas, State } from "./replicas.js";

/**
 * Finds all states and steps of each replica on its own, as if each message that any replica says in any run were always there. Many of them are
 * impossible in a cluster, but only this part runs the real code, and it does so once for each step. Yields after each state.
 */
export function* findSteps(replicas: Replicas): Generator<void> {
  const tried = new Map<State, Attempts>();
  for (let known = -1; known < replicas.messages.changes; ) {
    known = replicas.messages.changes;
    // The loop also visits the states that it adds.
    for (const state of replicas.states) {
      if (state.broke === null && !replicas.unborn.includes(state))
        getOrCreate(tried, state, () => new Attempts(replicas, state)).update();
      yield;
    }
  }
}

/** What has been tried with one state. */
class Attempts {
  readonly #replicas: Replicas;
  readonly #state: State;
  /** For each sequence of messages, the timers that it starts. Null if no more messages can follow. */
  readonly #timers = new Map<string, readonly string[] | null>();
  /** The results of the real code. Sequences that differ only in their signers can share one. */
  readonly #outcomes = new Map<string, Outcome>();
  /** For each topic, how many messages there were when it was last tried. */
  readonly #tried = new Map<string, number>();
  /** After these messages, the replica asks for something and saves nothing. It reads an answer only while it still knows them. */
  readonly #questions: (readonly Message[])[] = [];
  readonly #hasTimers: boolean;

  constructor(replicas: Replicas, state: State) {
    this.#replicas = replicas;
    this.#state = state;
    this.#hasTimers = state.view < replicas.firstView + replicas.bound.timeouts;
    if (this.#hasTimers) for (const timer of replicas.awake(state).timers) this.#outcomeOf([], timer);
  }

  /** Tries what has become possible with new messages. */
  update(): void {
    const readable = this.#readableAfter([]);
    const proposals = readable.filter((message) => message.isProposal && this.#attempt([message]));
    const topics = new Map<string, Message[]>();
    for (const message of readable) if (!message.isProposal) getOrCreate(topics, message.topic, () => []).push(message);
    for (const [topic, votes] of topics) {
      const about = proposals.filter((proposal) => topic.startsWith(`${proposal.topic} `));
      const size = about.length + votes.length + votes.filter((vote) => !this.#isLie(vote)).length;
      if (this.#tried.get(topic) === size) continue;
      this.#tried.set(topic, size);
      const silent = this.#causeAnything(votes) ? this.#combine([], votes, this.#canMix(votes)) : votes;
      for (const proposal of about) if (this.#causeAnything(silent, [proposal])) this.#combine([proposal], votes, false);
    }
    for (const heard of this.#questions)
      for (const answer of this.#readableAfter(heard).filter((message) => !readable.includes(message)))
        getOrCreate(this.#timers, keyOf([...heard, answer]), () => this.#outcomeOf([...heard, answer], null).timers);
  }

  #readableAfter(heard: readonly Message[]): readonly Message[] {
    const replicas = this.#replicas;
    const { machine } = replicas.awake(this.#state, [...replicas.requests, ...heard]);
    return replicas.messages.all.filter((message) => {
      const { content, signed } = message;
      const canLie = replicas.bound.liars > 0 && content.isSent;
      const arrives = !this.#isLie(message) || (canLie && !replicas.isRefused(this.#state, message));
      return arrives && machine.reasonToDrop(signed.signer, signed.message) === null;
    });
  }

  #isLie({ receivers }: Message): boolean {
    return ((receivers >> this.#state.replica) & 1) === 0;
  }

  /** Whether votes that say different things can count together. If there are many, one replica after the other says the next thing. */
  #canMix(votes: readonly Message[]): boolean {
    const contents = [...new Set(votes.map(({ content }) => content))];
    const signers = [...new Set(votes.map(({ signer }) => signer))];
    if (contents.length <= signers.length || new Set(votes.map(({ view }) => view)).size > 1) return true;
    return this.#causeAnything(contents.map(({ bySigner }, i) => bySigner[signers[i % signers.length] as number] as Message));
  }

  /**
   * Tries each set of votes from different replicas whose subsets have no visible effect, after a proposal or without one. Returns as many
   * equal votes of each content as have no such effect.
   */
  #combine(proposal: readonly Message[], votes: readonly Message[], canMix: boolean): readonly Message[] {
    const { quorum, bound } = this.#replicas;
    const most = new Map<Content, readonly Message[]>();
    let [silent, left]: [readonly (readonly Message[])[], readonly Message[]] = [[[]], votes];
    for (let size = 1; size <= quorum && silent.length > 0; size++) {
      const longer = silent.flatMap((heard) =>
        left.filter((vote) => heard.every((earlier) => canFollow(earlier, vote, canMix))).map((vote) => [...heard, vote]),
      );
      silent = longer
        .filter((heard) => heard.filter((vote) => this.#isLie(vote)).length <= bound.liars)
        .filter((heard) => this.#attempt([...proposal, ...heard]));
      for (const heard of silent) {
        const { content } = heard[0] as Message;
        if (heard.every((vote) => vote.content === content)) most.set(content, heard);
      }
      if (size > 1) continue;
      left = silent.flat();
      if (!this.#causeAnything(left, proposal)) return left;
    }
    return [...most.values()].flat();
  }

  /** Tries these messages, unless fewer have an effect, and then each timer that only all of them start. Returns whether more can follow. */
  #attempt(heard: readonly Message[]): boolean {
    const started = getOrCreate(this.#timers, keyOf(heard), () => {
      const earlier = heard.flatMap((_, i) => this.#timers.get(keyOf(heard.toSpliced(i, 1))));
      if (earlier.includes(null)) return null;
      const { steps, timers } = this.#outcomeOf(heard, null);
      if (heard.length > 1 && steps.some(({ after }) => after === this.#state)) this.#questions.push(heard);
      for (const timer of timers ?? []) if (this.#hasTimers && !earlier.includes(timer)) this.#outcomeOf(heard, timer);
      return timers;
    });
    return started !== null;
  }

  #outcomeOf(heard: readonly Message[], timer: string | null): Outcome {
    const causes = timer === null ? heard : [...heard, this.#replicas.timer(timer)];
    // The host counts votes in the order of their arrival, whoever has signed them. PBFT sorts them by their signers.
    const isAlike = heard.length > 1 && this.#replicas.protocol.isHosted === true;
    const key = isAlike ? keyOf(heard.map(({ content }) => content.bySigner[0] as Message)) : keyOf(heard);
    const outcome = getOrCreate(this.#outcomes, `${key} ${timer}`, () => this.#replicas.attempt(this.#state, causes));
    for (const step of outcome.steps) step.causes.push(causes);
    return outcome;
  }

  /** Whether all these votes together have a visible effect. If not, no part of them is tried. */
  #causeAnything(votes: readonly Message[], proposal: readonly Message[] = []): boolean {
    const replicas = this.#replicas;
    // Equal votes follow each other. The host shows the latest vote of each replica, but PBFT keeps the first, so each must come first once.
    const firsts = replicas.protocol.isHosted === true ? [null] : new Set(votes.map(({ content }) => content));
    return [...firsts].some((first) => {
      const live = replicas.awake(this.#state);
      const isVisible = (cause: Cause) => replicas.isVisible(this.#state.replica, replicas.run(live, cause));
      return [...proposal, ...votes.filter(({ content }) => content === first), ...votes].some((message) => {
        live.timers.clear();
        return isVisible(message) || (this.#hasTimers && [...live.timers].some((timer) => isVisible(replicas.timer(timer))));
      });
    });
  }
}

function keyOf(heard: readonly Message[]): string {
  return heard.map(({ id }) => id).join();
}

/** Each set is tried in one order. */
function canFollow(earlier: Message, later: Message, canMix: boolean): boolean {
  return earlier.id < later.id && earlier.signer !== later.signer && (canMix || earlier.content === later.content);
}
