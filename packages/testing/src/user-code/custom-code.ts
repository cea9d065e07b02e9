import { existsSync } from "node:fs";
import { asMisuse, misuse } from "@bft/basics/cli-error";
import { adviceAbout, getOrCreate, isCustomModule } from "@bft/core";
import { BUILT_IN_NAMES, type CustomProtocol, protocolNamed, readProtocolsWith } from "@bft/core/protocols";
import type { Crash, Tracer } from "@bft/counterexamples";
import { Programs } from "@bft/grader";
import { lieOf, readLiesWith } from "@bft/lies";
import type { Bundle } from "@bft/modules";
import { tellSupervisor } from "@bft/modules/supervised";
import { openUserService } from "@bft/replica";
import { addService, type Pins } from "@bft/sim";
import { addSimProtocol, type ProgramProtocol, programProtocol } from "@bft/sim/program";
import { bundled } from "../base/bundled.ts";
import { inspectedService } from "./differences.ts";
import { commandFor, directCommand } from "./program-command.ts";
import { SimulatedModule, type UnusedCode } from "./simulated-module.ts";
import { openReports, warn, warnOrAbandon } from "./warnings.ts";

const modules = new Map<string, SimulatedModule>();

function read(name: string): SimulatedModule {
  return getOrCreate(modules, name, () => new SimulatedModule(name));
}

/** From now on, this name stands for the bundle, and no file is read. */
export function allowBundle(name: string, bundle: Bundle): void {
  getOrCreate(modules, name, () => new SimulatedModule(name, warnOrAbandon, bundle));
}

export function allowCustomModules(): void {
  openReports();
  readProtocolsWith((name) => read(name).protocol());
  readLiesWith((name) => lieOf(read(name).lie(), name));
}

/** Null unless `name` is a user's module that this thread has loaded. */
export function unusedIn(name: string | undefined): UnusedCode | null {
  return modules.get(name ?? "")?.unused ?? null;
}

/** Null unless `name` is a user's module that has thrown an error in this thread. */
export function latestCrashIn(name: string): Crash | null {
  return modules.get(name)?.latestCrash ?? null;
}

/** Lets a counterexample quote the lines of a protocol. Undefined unless it is a user's, with certificates. */
export function tracerFor(name: string): Tracer | undefined {
  const module = isCustomModule(name) && protocolNamed(name).plain !== undefined ? modules.get(name) : undefined;
  return module && ((run) => module.whileSliced((slicer) => run(() => slicer.endStep())));
}

/** What a table of messages would add to a user's protocol. Null if it has one, or if `name` is no such protocol. */
export function adviceFor(name: string): string | null {
  return modules.has(name) ? adviceAbout(name, read(name).declared as CustomProtocol) : null;
}

export function loadOwnProtocol(name: string): void {
  if (!isCustomModule(name)) throw misuse(`"${name}" is not a module of your own, such as ./mine.js`);
  allowCustomModules();
  asMisuse(() => protocolNamed(name));
}

export async function allowService(name: string | undefined): Promise<void> {
  if (name === undefined || !isCustomModule(name)) return;
  tellSupervisor({ kind: "runs", name });
  const built = await inspectedService(name);
  addService(
    name,
    openUserService(built, (error) => warn(`an operation of ${name} has failed: ${error}`)),
  );
}

/** True for a command such as `python3 replica.py`, and for a file that is not a JavaScript module. */
export function isProgram(name: string): boolean {
  if (BUILT_IN_NAMES.includes(name)) return false;
  return existsSync(name) ? !/\.[cm]?[jt]s$/.test(name) : /\S\s+\S/.test(name);
}

let programs: Programs | null = null;
const allowed = new Map<string, ProgramProtocol>();

/** The program that `allowProgram` has registered under this name, or null. */
export function programNamed(name: string): ProgramProtocol | null {
  return allowed.get(name) ?? null;
}

/** Gives the next run new processes. A signal to the whole job also ends those that wait for a run. */
export function renewPrograms(): void {
  programs?.renew();
  for (const program of allowed.values()) program.renew();
}

/** Makes the protocol and the service of these options known to the simulator in this thread. */
export async function loadUserCode({ service, protocol }: Pick<Pins, "service" | "protocol">): Promise<void> {
  allowCustomModules();
  await allowService(service);
  allowProgram(protocol);
}

/** If `name` is a program, registers it as a protocol for the simulator in this thread. */
export function allowProgram(name: string | undefined): ProgramProtocol | null {
  if (name === undefined || !isProgram(name)) return null;
  if (allowed.has(name)) return programNamed(name);
  if (process.platform === "win32") throw misuse("programs in other languages need Linux or macOS; on Windows, run bft in WSL");
  const command = existsSync(name) ? commandFor(name) : directCommand(name);
  programs ??= new Programs({ watchdog: bundled("watchdog.js"), forkServer: bundled("fork-server.py"), hearsObstacles: true });
  const running = programs;
  const unusable = running.whyUnusable(command);
  if (unusable !== null) throw misuse(`the program "${name}" ${unusable}`);
  const protocol = programProtocol(name, () => running.start(command));
  addSimProtocol(protocol);
  allowed.set(name, protocol);
  return protocol;
}
