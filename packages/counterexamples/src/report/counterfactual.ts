import { bytesEqual, distinct, type Input } from "@bft/core";
import { Checks, harmOf, isLead } from "@bft/observe";
import { factsOf, hasRandomNetwork, invariantsOf, type Plan, simulate, type Watcher, type World } from "@bft/sim";
import type { Letter, RecordedReaction } from "../recording/notes.ts";
import type { TraceSlice } from "../recording/trace-slice.ts";
import type { Pointer } from "./drafts.ts";

// A report calls a step a cause only if the run without that step ends without the violation.

/** A changed run gets twice the steps of the report, and so many more. */
const SPARE_STEPS = 3_000;
/** All changed runs of one report share so many steps, because the user waits for them. */
const STEPS_MAX = 50_000;
/** The report of a loop ends after its first turns. A run that has left the loop needs few further steps. */
const IN_LOOP = { spareSteps: 500, runs: 2 };
/** After the faults, a cluster that stores nothing and enters no round in so many steps has come to rest. */
const RESTING_STEPS = 1_000;
const stepsSpent = new WeakMap<TraceSlice, number>();
/** The steps of each changed run so far. */
const ticks = new WeakMap<World, number>();

/** Any change shifts the later draws of a random network. But one that duplicates every message draws nothing. */
export function dependsOnChance({ plan }: TraceSlice): boolean {
  const { network } = plan;
  return hasRandomNetwork(network.duplicate === 1 ? { ...plan, network: { ...network, duplicate: 0 } } : plan);
}

/** Such as `fork`, to follow the word "no". Other rules than the broken one can still fail in a changed run. */
export function harmName({ violation }: TraceSlice): string {
  return harmOf(violation.checker)?.replace("-", " ") ?? "such violation";
}

/**
 * Runs a changed plan. Other invariants must not end it early. A script that lacks a step often stalls, which says
 * nothing about safety. A run that is cut short is not harmless, because the violation might only be late.
 */
export function isHarmless(slice: TraceSlice, plan: Plan, watcher: Omit<Watcher, "onStep">): boolean {
  const { checker, isAtLimit, witness } = slice.violation;
  const isLoop = witness?.kind === "loop";
  const ownSteps = 2 * slice.end + (isLoop ? IN_LOOP.spareSteps : SPARE_STEPS);
  const stepsMax = isLoop ? Math.min(STEPS_MAX, IN_LOOP.runs * ownSteps) : STEPS_MAX;
  let steps = stepsSpent.get(slice) ?? 0;
  // At a limit, each such run could wait for a program that hangs.
  if (isAtLimit || steps >= stepsMax) return false;
  const lastStep = Math.min(stepsMax, steps + ownSteps);
  const all = [...new Checks(factsOf(plan)).names, ...invariantsOf(plan).map((each) => each.checker)];
  const others = all.filter((name) => name !== checker && (isLead(name) || harmOf(name) === "stall"));
  // An engine can make empty blocks without end. It is enough that all replicas have left the report's height behind.
  const behind = new Set(slice.correct);
  let lastChange = steps;
  const onWorld = (world: World) => {
    watcher.onWorld?.(world);
    world.onStep = ({ replica, honest }) => {
      if (honest.some((each) => each.kind === "decided" && each.height > slice.seq)) behind.delete(replica);
      const isChange = honest.some(({ kind }) => kind === "persist" || kind === "round-entered");
      if (isChange || world.scheduler.now <= plan.heal.at) lastChange = steps;
      ticks.set(world, (ticks.get(world) ?? 0) + 1);
      if (++steps === lastStep) world.end();
    };
  };
  const without = distinct([...(plan.without ?? []), ...others]);
  const { violation, undecided, unconfirmed } = simulate({ ...plan, without }, null, [], { ...watcher, onWorld });
  stepsSpent.set(slice, steps);
  const isSettled = behind.size === 0 || steps - lastChange > RESTING_STEPS;
  const isFinished = steps < lastStep || (isSettled && harmOf(checker) !== "stall");
  const mightStall = unconfirmed !== undefined && harmOf(checker) === "stall";
  return violation === null && !undecided && !mightStall && isFinished;
}

function isHarmlessWithout(slice: TraceSlice, isWithheld: (replica: number, input: Input, now: number) => boolean): boolean {
  return isHarmless(slice, slice.plan, {
    onWorld(world) {
      world.withholds = (replica, input) => isWithheld(replica, input, world.scheduler.now);
    },
  });
}

/** A block of a DAG can also arrive inside the answer to a fetch. */
function among(letters: readonly Letter[]): (input: Input) => boolean {
  return (input) => {
    if (input.kind !== "message") return false;
    const { signed } = input;
    const { author, payload } =
      signed.kind === "fetched-block" ? Object(signed.message) : { ...signed, author: signed.signer.id };
    return letters.some((each) => each.from === author && bytesEqual(each.signed.payload, payload));
  };
}

/** Whether the violation goes away if these messages reach nobody. */
export function needsMessages(slice: TraceSlice, letters: readonly Letter[]): boolean {
  const isWithheld = among(letters);
  return isHarmlessWithout(slice, (_, input) => isWithheld(input));
}

/** Whether the violation goes away if the replica gets these messages just before the timer of this step fires. */
export function isHarmlessIfFirst(
  slice: TraceSlice,
  letters: readonly Letter[],
  { replica, cause, at, tick }: RecordedReaction,
): boolean {
  return isHarmless(slice, slice.plan, {
    onWorld(world) {
      let hasDelivered = false;
      world.withholds = (id, input) => {
        const isTheStep = input.kind === "timer-fired" && id === replica && input.timer === cause && world.scheduler.now === at;
        const member = world.replicas[id];
        if (!isTheStep || hasDelivered || member === undefined || (ticks.get(world) ?? 0) < tick - 1) return false;
        hasDelivered = true;
        for (const { signed } of letters) member.take({ kind: "message", signed, via: signed.signer });
        // A message can start the timer anew.
        return member.timers.dueAt(input.timer) !== null;
      };
    },
  });
}

/** Whether the violation goes away if the replicas don't get the inputs of these steps, and nobody their messages. */
export function needsSteps(slice: TraceSlice, pointers: readonly Pointer[]): boolean {
  if (dependsOnChance(slice)) return false;
  const isSent = among(pointers.filter((each) => "kind" in each));
  const reactions = [...slice.reactions, ...slice.executions.flatMap(({ reaction }) => reaction ?? [])];
  const steps = reactions.filter(({ tick }) => pointers.some((each) => each.tick === tick));
  const tests = steps.map(({ replica, cause, at }) => {
    const isMessage = among(cause instanceof Object ? [cause] : []);
    return (id: number, input: Input, now: number) =>
      id === replica && (input.kind === "timer-fired" ? input.timer === cause && now === at : isMessage(input));
  });
  return isHarmlessWithout(slice, (replica, input, now) => isSent(input) || tests.some((test) => test(replica, input, now)));
}
