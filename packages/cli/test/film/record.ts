/** `npm run examples -- film` makes the film in README.md again. */

import { writeFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { serialize } from "node:v8";
import { brotliCompressSync } from "node:zlib";
import { loadCluster } from "@bft/replica";
import { Lab } from "../../../../test/support/lab.ts";
import { filmedCommands } from "../../../../test/support/readme.ts";
import { detailsReader } from "../../src/dashboard/read-details.ts";
import type { DashboardAction } from "../../src/dashboard/state.ts";
import { running } from "../../src/running/running.ts";
import { FILM, filmOf, framesOf, RECORDING, type Recording, storeFor } from "./film.ts";

/** How long the film stays with each of README's commands, and the keys of the dashboard that set the speed for it. */
const SCENES = [
  { ms: 500, keys: "+" },
  { ms: 5000, keys: "" },
  { ms: 900, keys: "" },
  { ms: 4700, keys: "+" },
  { ms: 900, keys: "" },
  { ms: 900, keys: "--" },
  { ms: 15_000, keys: "" },
];

async function record(lab: Lab): Promise<Recording> {
  const commands = filmedCommands();
  if (commands.length !== SCENES.length) throw new Error("README's first block has changed; give each command a scene");
  await lab.ok(...(commands[0]?.words ?? []), "--detach");
  // The dashboard shows the folder as it was named.
  process.chdir(lab.dir);
  const cluster = { dir: ".bft", config: await loadCluster(".bft") };
  const start = { facts: running(cluster).facts, beganMs: Date.now() };
  const store = storeFor(start);
  const moments: Recording["moments"][number][] = [];
  const keep = (action: (typeof moments)[number]["action"]) => moments.push({ atMs: Date.now() - start.beganMs, action });
  function dispatch(action: DashboardAction): void {
    keep(action);
    store.dispatch(action);
    if (action.kind === "tick") void readDetails(store.state);
  }
  const watcher = running(cluster).watch(dispatch);
  const readDetails = detailsReader(watcher.watch, dispatch);
  await setTimeout(300);
  for (const [index, { line, words }] of commands.entries()) {
    const { ms = 0, keys = "" } = SCENES[index] ?? {};
    keep({ kind: "typed", line });
    for (const input of keys) dispatch({ kind: "key", press: { input }, atMs: Date.now() });
    await Promise.all([setTimeout(ms), index > 0 && lab.ok(...words)]);
  }
  watcher.stop();
  return { ...start, moments };
}

const lab = await Lab.open();
const recording = await record(lab).finally(() => lab.close());
writeFileSync(RECORDING, brotliCompressSync(serialize(recording)));
writeFileSync(FILM, filmOf(recording, framesOf(recording)));
process.exit();
