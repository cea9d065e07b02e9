import { clamp, range, without } from "@bft/core";
import { lagMsOf } from "@bft/observe";
import { kill, powerCut, restart } from "../plan/actions.ts";
import { lyingReplicas, type Trial } from "../plan/plan.ts";
import { freshWork } from "../plan/workload.ts";
import type { World } from "./world.ts";

/** The first pause between two looks at the cluster. Later pauses grow, because a stuck cluster can run for minutes. */
const LOOK_AFTER_MS = 50;
const PAUSE_SHARE = 1 / 10;
const BUSY_MS = 100;
/** Without a deadline, timeouts can grow to years. So the pauses of busy clients grow, too. */
const BUSY_SHARE = 1 / 1_000;
/** If a replica is down, clients stay busy this long. By then, the others have discarded batches that it missed. */
const BUSY_WITHOUT_ONE_MS = 4_000;

/** Ends the faults, and runs the trials (`Heal` in plan/plan.ts). */
export function recover(world: World): void {
  const { plan, network, replicas, clients } = world;
  const { deaf = [], mute = [], trials = [] } = plan.heal;
  if (plan.heal.core.length === 0) return world.end();
  // A replica can have failed while the checker `broke` is left out. If it can't restart, the core can't be judged.
  // A script that itself stops a replica has asked for its restart.
  const isScripted = (id: number) => plan.actions.some((action) => "replica" in action && action.replica === id);
  const hasFailed = (id: number) => replicas[id]?.up === false && !isScripted(id);
  if (world.protocol.program?.forbidsRestarts && [...plan.heal.core, ...deaf, ...mute].some(hasFailed)) return world.end();
  const running = [...firstCoreOf(world), ...lyingReplicas(plan), ...deaf, ...mute];
  world.ambushes.length = 0;
  world.strikes.clear();
  network.heal();
  world.gates.heal();
  for (const { process } of [...replicas, ...clients]) {
    network.cut([process], deaf);
    network.cut(mute, [process]);
  }
  for (const replica of replicas) {
    replica.steady();
    if (running.includes(replica.id) || replica.joined !== world.clusters.first) world.start(replica);
    else replica.crash(0, 0, "process");
  }
  if (plan.heal.cutAfterMs !== undefined) world.scheduler.after(plan.heal.cutAfterMs, () => world.end());
  world.beginTimely();
  finishOn(world, null, () => tryOn(world, trials));
}

/** If the members change, nobody knows in advance who will form a quorum. So the core then has all correct replicas. */
function firstCoreOf({ plan, hasChanges }: World): readonly number[] {
  return hasChanges ? without(range(plan.replicas), ...lyingReplicas(plan)) : plan.heal.core;
}

function coreOf(world: World): readonly number[] {
  const { first, latest } = world.clusters;
  const core = firstCoreOf(world);
  if (latest === first) return core;
  return range(latest.replicas).filter((id) => world.replicas[id]?.joined !== first || core.includes(id));
}

/** The plan chose `trial` for the first cluster. A later cluster might be too small for it. */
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
  if (trial.kind !== "blackout") world.caused.add("trials");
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

/**
 * Calls `next` once the core, except `down`, has caught up, and all clients have their answers.
 * Ends the run if its deadline has passed.
 */
function finishOn(world: World, down: number | null, next: () => void): void {
  const { scheduler, plan } = world;
  const { withinMs, clients: load, answersOnly } = plan.heal;
  const began = scheduler.now;
  const deadline = began + (withinMs ?? Number.POSITIVE_INFINITY);
  // A power failure can undo executions. The replicas must then execute up to this number again.
  const executedBefore = world.executed;
  const coreNow = () => coreOf(world).filter((id) => id !== down);
  world.tell({ kind: "healed", core: coreNow(), ...(withinMs !== undefined && { withinMs }) });
  const correct = world.clients.filter((client) => !client.isLying);
  const openWork = () => correct.flatMap(({ unanswered }) => unanswered);
  const submit = () => {
    for (const client of correct) if (client.unanswered.length === 0) client.submit(freshWork(plan.service, client.id));
  };
  // The cluster must also answer new requests, not only the earlier ones.
  if (load !== "idle") for (const client of correct) client.submit(freshWork(plan.service, client.id));
  const first = new Set(openWork());
  const isBusy = load === "busy";
  const busyUntil = isBusy && world.replicas.some(({ up }) => !up) ? began + BUSY_WITHOUT_ONE_MS : began;
  let isSettled = false;
  const keepBusy = () => {
    if (isSettled) return;
    submit();
    scheduler.after(withinMs === undefined ? Math.max(BUSY_MS, BUSY_SHARE * (scheduler.now - began)) : BUSY_MS, keepBusy);
  };
  if (isBusy) keepBusy();

  function lookLater(executed: number): void {
    // A run can end while a replica lacks the batches of the last pause.
    // So no pause may exceed the lag that the liveness checker allows.
    const pauseMsMax = withinMs === undefined ? Number.POSITIVE_INFINITY : lagMsOf(withinMs);
    const pauseMs = clamp(PAUSE_SHARE * (scheduler.now - began), LOOK_AFTER_MS, pauseMsMax);
    scheduler.at(Math.min(deadline, scheduler.now + pauseMs), () => look(executed));
  }

  /**
   * Under load, some replica is always behind.
   * So each only has to reach `executed`, the highest sequence number at the last look.
   */
  function look(executed: number): void {
    const core = coreNow();
    for (const replica of world.replicas) replica.followOperator();
    if (scheduler.now >= deadline) return world.end();
    const states = core.map((id) => world.replicas[id]?.status() ?? null);
    const isInLatest = core.every((id) => world.replicas[id]?.cluster === world.clusters.latest);
    const hasCaughtUp = isInLatest && states.every((state) => state?.abstaining === null && state.lastExecuted >= executed);
    const isWaiting = openWork().some((work) => first.has(work));
    if (answersOnly || hasCaughtUp) {
      isSettled ||= !isWaiting && scheduler.now >= busyUntil;
      if (isSettled && openWork().length === 0) return next();
    }
    // Keep submitting while old requests wait, to test that the cluster answers those even under load.
    if (load !== "idle" && isWaiting) submit();
    lookLater(Math.max(executedBefore, ...states.map((state) => state?.lastExecuted ?? 0)));
  }
  lookLater(Number.POSITIVE_INFINITY);
}
