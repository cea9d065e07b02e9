import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { range } from "@bft/core";
import { Lab } from "../../test/support/lab.ts";
import { inProject } from "../../test/support/project.ts";
import { withCluster } from "../bench-command.ts";
import { usageOf } from "../servers.ts";
import { type Programs, type Setup, type Tally, withPrograms } from "./programs.ts";

// Each function makes one run on a new cluster with the defaults of `bft up`.

export const BURST = 640;
export const OVERLOAD = 5;
/** The default of `connect()` and of the gateway. */
const TIMEOUT_MS = 10_000;
/** By then, the calls that come next in a client's queue have waited for their whole timeout. */
export const LEAD_IN_SECONDS = 14;
export const SLICE_SECONDS = 6;

/** The programs of a load. A closed loop with `open` and `calls` measures the capacity. */
export type Workload = Pick<Setup, "programs" | "valueBytes" | "writesPerCall"> &
  Readonly<{ open: number; calls: number; usesGateway?: true }>;

export const LARGE: Workload = { programs: 16, valueBytes: 60_000, writesPerCall: 1, open: 16, calls: BURST };
export const SMALL: Workload = { programs: 16, valueBytes: 100, writesPerCall: 2, open: 128, calls: 5_000 };

const rateOf = ({ answered, seconds }: Tally) => answered / seconds;
const viewOf = async (lab: Lab) => (await lab.status(2, 60_000)).machine.view;

function setupOf(lab: Lab, workload: Workload, clone = inProject(), timeoutMs = TIMEOUT_MS): Setup {
  return { ...workload, clone, dir: lab.cluster, timeoutMs };
}

async function warmClosedLoop(programs: Programs, { open, calls }: Workload): Promise<Tally> {
  await programs.run({ open, calls: calls / 2 });
  return programs.run({ open, calls });
}

export function burstRun(protocol: string) {
  return withCluster(["--protocol", protocol], async (lab) => {
    const figures = await withPrograms(setupOf(lab, LARGE, inProject(), 60_000), async (programs) => {
      const usual = await warmClosedLoop(programs, LARGE);
      const view = await viewOf(lab);
      const { seconds, answered } = await programs.run({ open: BURST, calls: BURST });
      return { seconds, ratio: seconds / usual.seconds, lost: BURST - answered, views: (await viewOf(lab)) - view };
    });
    return { ...figures, holds: (await lab.run("check")).code === 0 };
  });
}

/** @param clone that of the clients and the gateway; the replicas are always those of this clone */
export function overloadRun(protocol: string, workload: Workload, clone: string, sliceCount: number) {
  const measure = async (lab: Lab, programs: Programs) => {
    const capacity = rateOf(await warmClosedLoop(programs, workload));
    const view = await viewOf(lab);
    const perSecond = OVERLOAD * capacity;
    await programs.run({ perSecond, seconds: LEAD_IN_SECONDS });
    const slices = [];
    for (const _ of range(sliceCount)) {
      const tally = await programs.run({ perSecond, seconds: SLICE_SECONDS });
      const megabytes = (pid: number) => usageOf(pid).residentBytes / 1e6;
      const memory = { replicaMb: Math.max(...lab.pids().map(megabytes)), programsMb: megabytes(programs.pid) };
      slices.push({ perSecond: rateOf(tally), offered: tally.made / tally.seconds / capacity, ...memory });
    }
    return { capacity, slices, views: (await viewOf(lab)) - view };
  };
  return withCluster(["--protocol", protocol, "--clients", "128"], (lab) => {
    const through = (gatewayPort?: number) =>
      withPrograms({ ...setupOf(lab, workload, clone), gatewayPort }, (programs) => measure(lab, programs));
    return workload.usesGateway ? withGateway(lab, clone, through) : through();
  });
}

async function withGateway<T>(lab: Lab, clone: string, work: (port: number) => Promise<T>): Promise<T> {
  const args = [join(clone, "packages", "cli", "bin", "bft.js"), "gateway", "--dir", lab.cluster, "--http", "0", "--json"];
  const child = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "inherit"] });
  const ended = once(child, "exit");
  try {
    const [line] = await once(createInterface({ input: child.stdout }), "line", { signal: AbortSignal.timeout(60_000) });
    return await work((JSON.parse(line) as { readonly http: number }).http);
  } finally {
    child.kill("SIGKILL");
    await ended;
  }
}

const LIAR_SECONDS_MAX = 60;

/** The seconds until PBFT replaces a primary that begins to lie under an overload, or infinity. */
export function liarRun(lie: string): Promise<number> {
  return withCluster([], (lab) =>
    withPrograms(setupOf(lab, LARGE), async (programs) => {
      const perSecond = OVERLOAD * rateOf(await programs.run({ open: LARGE.open, calls: BURST / 2 }));
      await programs.run({ perSecond, seconds: 2 });
      const view = await viewOf(lab);
      await lab.lie(await lab.leader(), lie);
      const began = performance.now();
      const seconds = () => (performance.now() - began) / 1000;
      while (seconds() < LIAR_SECONDS_MAX) {
        await programs.run({ perSecond, seconds: 0.2 });
        if ((await viewOf(lab)) > view) return seconds();
      }
      return Number.POSITIVE_INFINITY;
    }),
  );
}

/** The seconds from killing the leader until each program has an answer. Replicas and clients are those of `clone`. */
export async function failoverRun(protocol: string, clone: string): Promise<number> {
  const lab = await Lab.open(join(clone, "packages", "cli"));
  lab.reusesProcesses = false;
  try {
    await lab.ok("up", "--detach", "--protocol", protocol);
    return await withPrograms(setupOf(lab, LARGE, clone, 60_000), async (programs) => {
      const { open } = LARGE;
      await programs.run({ open, calls: 4 * open });
      await lab.kill(await lab.leader());
      return (await programs.run({ open, calls: open })).seconds;
    });
  } finally {
    await lab.close();
  }
}
