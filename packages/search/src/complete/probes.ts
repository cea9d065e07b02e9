import { Random } from "@bft/basics/random";
import { distinct, listed, range } from "@bft/core";
import { type Cause, run } from "../replicas/processes.ts";
import type { Message } from "./messages.ts";
import { isVisible, type Replicas, type State, type Step } from "./replicas.ts";
import { isLieTo, readableIn } from "./steps.ts";

// `findSteps` gives a replica only votes of one kind at a time, and takes one signer for another. A rule that waits for
// a mix of votes, or for a certain replica, would never fire, and the search would call its protocol safe. So probes
// look for such rules: each gives a replica all messages of a few signers, in a random order, until it acts. The probe
// then drops each message that was not needed. If the search doesn't know that step, or knows it only with more
// signers, it gets the step from the probe, and goes on from there.
//
// Many correct protocols have such steps, as when messages of any kinds make a replica give up a view. But the probes
// are only samples. So if a replica votes or executes on a mix, and no step of the search lets it do the same with as
// few signers, the search has missed a rule on which safety rests, and proves nothing.

/** For each state, so many probes with each number of signers. A single signer is the most dangerous: it can lie. */
const PROBES = { ofEachSigner: 2, ofPairs: 3, ofAll: 2 };

/** Adds the steps that it finds. Describes the first one that breaks an assumption, or returns null. */
export function* probe(replicas: Replicas): Generator<void, string | null> {
  const random = new Random(1, "probes");
  let broken: string | null = null;
  for (const state of [...replicas.states]) {
    if (state.broke !== null || replicas.initial.includes(state)) continue;
    const knownSteps = [...state.steps.values()].map((step) => ({ step, signers: fewestSignersOf(step) }));
    const known = [...state.exits, ...knownSteps.flatMap(({ step }) => step.causes)];
    const actsAlone = new Set(known.flatMap((causes) => (causes.length === 1 ? causes : [])));
    const quiet = readableIn(replicas, state, []).filter((each) => each.signer !== state.replica && !actsAlone.has(each));
    const others = distinct(quiet.map(({ signer }) => signer));
    const groups = [
      ...others.flatMap((signer) => range(PROBES.ofEachSigner).map(() => [signer])),
      ...range(PROBES.ofPairs).map(() => random.sample(others, Math.min(2, others.length))),
      ...range(PROBES.ofAll).map(() => random.sample(others, others.length)),
    ];
    for (const signers of groups) {
      const liars = signers.slice(0, replicas.bound.liars);
      const offered = quiet.filter(
        (each) => signers.includes(each.signer) && (!isLieTo(state, each) || liars.includes(each.signer)),
      );
      const needed = neededOf(replicas, state, random.sample(offered, offered.length));
      yield;
      if (needed === null) continue;
      const most = signersOf(needed).length;
      const usual = knownSteps.flatMap((each) => (each.signers <= most ? deedsOf(replicas, each.step) : []));
      const isUsual = (steps: readonly Step[]) =>
        steps.every((step) => deedsOf(replicas, step).every((deed) => usual.includes(deed)));
      const steps = learn(replicas, state, needed);
      if (isUsual(steps)) continue;
      // The order of the messages often breaks a tie. The search has then missed a variant of the rule, not the rule.
      const inOrder = learn(
        replicas,
        state,
        needed.toSorted((a, b) => a.id - b.id),
      );
      if (inOrder.length === 0 || !isUsual(inOrder)) broken ??= describe(replicas, state, needed);
    }
  }
  return broken;
}

/** A part of these messages that makes the replica act, and from which none can be dropped. Null if it doesn't act. */
function neededOf(replicas: Replicas, state: State, messages: readonly Message[]): readonly Message[] | null {
  function untilItActs(some: readonly Message[]): readonly Message[] | null {
    const live = replicas.awake(state);
    const last = some.findIndex((message) => isVisible(state.replica, run(live, message)));
    return last < 0 ? null : some.slice(0, last + 1);
  }
  let needed = untilItActs(messages);
  for (let at = (needed?.length ?? 0) - 2; needed !== null && at >= 0; at = Math.min(at, needed.length - 1) - 1)
    needed = untilItActs(needed.toSpliced(at, 1)) ?? needed;
  return needed;
}

/** The steps that these messages cause. The search gets them, unless it knows them with as few signers. */
function learn(replicas: Replicas, state: State, messages: readonly Message[]): readonly Step[] {
  const { steps } = replicas.attempt(state, messages);
  for (const step of steps) if (fewestSignersOf(step) > signersOf(messages).length) step.causes.push(messages);
  return steps;
}

/** What a step does that safety can rest on: the votes and proposals that it sends, and what it executes. */
function deedsOf({ protocol }: Replicas, { before, after, said }: Step): readonly (Message | string)[] {
  const isOfPhase = (message: Message) => protocol.words.phases.some(({ name }) => name === kindOf(protocol, message));
  const votes = said.map(({ message }) => message).filter((message) => message.isProposal || isOfPhase(message));
  return after.executed === before.executed ? votes : [...votes, after.executed];
}

function fewestSignersOf({ causes }: Step): number {
  return causes.reduce((fewest, each) => Math.min(fewest, signersOf(each).length), Number.POSITIVE_INFINITY);
}

function kindOf({ plain }: Replicas["protocol"], { signed }: Message): string {
  return (plain?.read(signed.message) ?? signed.message).kind;
}

function signersOf(causes: readonly Cause[]): readonly number[] {
  return distinct(causes.flatMap((cause) => (cause.kind === "message" ? cause.signed.signer.id : [])));
}

function describe({ protocol }: Replicas, { replica }: State, needed: readonly Message[]): string {
  const messages = listed(needed.map((message) => `a ${kindOf(protocol, message)} of replica ${message.signer}`));
  return `replica ${replica} votes or executes on a mix of messages that the search doesn't try: ${messages}`;
}
