import { CliError } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { dirFlag } from "@bft/basics/errors";
import type { Fault } from "@bft/basics/faults";
import { groupOf, type Members } from "../folder/cluster.ts";

/** The state of a process that exists. */
export type UpState = "starting" | "running" | "paused";

/** Throws if the fault names a replica that does not exist. Otherwise, it sorts the replicas. */
export function withExisting<Checked extends Fault>(fault: Checked, config: Members): Checked {
  return "replicas" in fault ? { ...fault, replicas: groupOf(fault.replicas.join(), config) } : fault;
}

/** @param start the command that starts the replica */
export function downError(dir: string, id: number, start = `restart ${id}`): CliError {
  return new CliError("not-running", `replica ${id} is not running; start it with: bft ${start}${dirFlag(dir)}`);
}

export function refuseSecondPause(dir: string, id: number, state: UpState): void {
  if (state === "paused") throw pausedError(dir, id, "already-paused", "is already paused");
}

export function refuseIfPaused(dir: string, id: number, state: UpState): void {
  if (state === "paused") throw pausedError(dir, id, "paused", "is paused and cannot receive commands");
}

export function refuseUnlessPaused(id: number, state: UpState): void {
  if (state !== "paused") throw new CliError("not-paused", `replica ${id} is not paused`);
}

function pausedError(dir: string, id: number, code: string, what: string): CliError {
  return new CliError(code, `replica ${id} ${what}; resume it with: ${bft`resume ${id}`}${dirFlag(dir)}`);
}

/** @param leader the protocol's word, such as `primary` */
export function noLeaderError(dir: string, leader: string): CliError {
  return new CliError("no-replica", `no replica is the ${leader} at the moment; see: ${bft`status`}${dirFlag(dir)}`);
}
