import { clamp, range, without } from "@bft/core";
import { lagMsOf } from "../checkers/liveness.js";
import { kill, powerCut, restart } from "../plan/deeds.js";
import { lyingReplicas, type Trial } from "../plan/plan.js";
import { freshWork } from "../plan/workload.js";
import { nextFromOperator } from "./clusters.js";
import type { World } from "./world.js";

/** The first pause between two looks at the cluster. Later pauses grow, because a stuck cluster can run for minutes. */
const LOOK_AFTER_MS = 50;
const LOOK_LATER = 1 / 10;
const BUSY_MS = 100;
/** If a replica is down, clients stay busy this long, so that the replica misses more batches than the others keep. */
const BUSY_WITHOUT_ONE_MS = 4_000;

/** Ends the faults, and runs the trials (`Heal` in plan/plan.ts). The core is the set of replicas that must recover. */
export function recover(world: World): void {
  const { plan, network, replicas, clients } = world;
  const { deaf = [], trials = [] } = plan.heal;
  if (plan.heal.core.length === 0) return world.end();
  const running = [...firstCoreOf(world), ...lyingReplicas(plan), ...deaf];
  world.ambushes.length = 0;
  network.heal();
  for (const { process } of [...replicas, ...clients]) network.cut([process], deaf);
  for (const replica of replicas) {
    replica.steady();
    if (running.includes(replica.id) || replica.joined !== world.clusters.first) world.start(replica);
    else replica.crash(0, 0, "process");
  }
  finishOn(world, null, () => tryOn(world, trials));
}

/** If the members change, the plan can't know who will form a quorum. So all correct replicas must finish. */
function firstCoreOf({ plan, hasChanges }: World): readonly number[] {
  return hasChanges ? without(range(plan.replicas), ...lyingReplicas(plan)) : plan.heal.core;
}

/** The members of the latest cluster that were in the first core, or have joined since. */
function coreOf(world: World): readonly number[] {
  const { first, latest } = world.clusters;
  const core = firstCoreOf(world);
  if (latest === first) return core;
  return range(latest.replicas).filter((id) => world.replicas[id]?.joined !== first || core.includes(id));
}

/** After a change of the members, the cluster might not tolerate `trial`. */
function isPossible(world: World, trial: Trial): boolean {
  const { latest, first } = world.clusters;
  if (latest === first || trial.kind === "blackout") return true;
  const { kind, replica } = trial;
  const core = coreOf(world);
  const liars = latest.members.filter(({ isLying }) => isLying).length;
  return core.includes(replica) && core.length > latest.system.quorum && (kind === "kill" || liars < latest.faults);
}

function tryOn(world: World, [trial, ...later]: readonly Trial[]): void {
  if (trial === undefined) return world.end();
  const next = () => tryOn(world, later);
  if (!isPossible(world, trial)) return next();
  const struck = trial.kind === "blackout" ? world.replicas.flatMap(({ id, up }) => (up ? [id] : [])) : [trial.replica];
  for (const replica of struck) {
    if (trial.kind === "blackout") world.carryOut(powerCut(replica, 0, Number.MAX_SAFE_INTEGER));
    else world.carryOut(trial.kind === "kill" ? kill(replica) : { kind: "wipe", replica });
  }
  const comeBack = () => {
    for (const replica of struck) world.carryOut(restart(replica));
    finishOn(world, null, next);
  };
  return trial.kind === "kill" ? finishOn(world, trial.replica, comeBack) : comeBack();
}

/** Calls `next` once the core, except `down`, has caught up, and all clients have their answers. Ends the run if time is up. */
function finishOn(world: World, down: number | null, next: () => void): void {
  const { scheduler, plan } = world;
  const { withinMs, clients: load, answersOnly } = plan.heal;
  const began = scheduler.now;
  // A power failure can undo executions. The replicas must then get at least this far again.
  const { executed: executedBefore } = world;
  const coreNow = () => coreOf(world).filter((id) => id !== down);
  world.tell({ kind: "healed", core: coreNow(), withinMs });
  const correct = world.clients.filter((client) => !client.isLying);
  const submit = () => {
    for (const client of correct) if (client.unanswered.length === 0) client.submit(freshWork(plan.service, client.id));
  };
  // The cluster must also answer new requests, not only the earlier ones.
  if (load !== "idle") for (const client of correct) client.submit(freshWork(plan.service, client.id));
  const first = new Set(correct.flatMap(({ unanswered }) => unanswered));
  const isBusy = load === "busy";
  const busyUntil = isBusy && world.replicas.some(({ up }) => !up) ? began + BUSY_WITHOUT_ONE_MS : began;
  let isSettled = false;
  const keepBusy = () => {
    if (isSettled) return;
    submit();
    scheduler.after(BUSY_MS, keepBusy);
  };
  if (isBusy) keepBusy();

  function lookLater(executed: number): void {
    // A replica can lack what was executed during the last pause. So no pause may exceed the lag that the checker allows.
    const pauseMs = clamp(LOOK_LATER * (scheduler.now - began), LOOK_AFTER_MS, lagMsOf(withinMs));
    scheduler.at(Math.min(began + withinMs, scheduler.now + pauseMs), () => {
      const core = coreNow();
      for (const replica of world.replicas) {
        const next = nextFromOperator(replica);
        if (next !== null) replica.follow(next);
      }
      const states = core.map((id) => world.replicas[id]?.status() ?? null);
      const isInLatest = core.every((id) => world.replicas[id]?.cluster === world.clusters.latest);
      // Clients can keep the cluster busy forever, so compare with what was executed at the last look.
      const agree =
        answersOnly || (isInLatest && states.every((state) => state?.abstaining === null && state.lastExecuted >= executed));
      const open = correct.flatMap(({ unanswered }) => unanswered);
      if (scheduler.now >= began + withinMs) return world.end();
      const isWaiting = open.some((work) => first.has(work));
      isSettled ||= agree && !isWaiting && scheduler.now >= busyUntil;
      if (agree && open.length === 0 && (isSettled || !isBusy)) return next();
      // New requests show whether earlier ones get answers even under load.
      if (load !== "idle" && isWaiting) submit();
      lookLater(Math.max(executedBefore, ...states.map((state) => state?.lastExecuted ?? 0)));
    });
  }
  lookLater(Number.POSITIVE_INFINITY);
}
