import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { ClusterClient } from "@bft/replica";
import { Lab } from "../../support/lab.ts";

/**
 * Changes a cluster again and again while clients use it, one replica lies, and others are killed: `npm run campaign -- members`. Each client
 * counts up its own number and checks every answer, so it notices a lost, repeated or wrong request.
 */
const CHANGES = 20;
const CLIENTS = 8;
const LIAR = 1;
const PAUSE_MS = 1_500;

const print = (line: string) => process.stdout.write(`${line}\n`);

class Counter {
  readonly #client: ClusterClient;
  readonly #name: string;
  count = 0;
  longestMs = 0;

  constructor(client: ClusterClient, name: string) {
    this.#client = client;
    this.#name = name;
  }

  async run(stop: AbortSignal): Promise<void> {
    while (!stop.aborted) {
      const began = performance.now();
      const { results } = await this.#client.submit([`add ${this.#name}`], { timeoutMs: 60_000, linger: false });
      this.longestMs = Math.max(this.longestMs, performance.now() - began);
      this.count += 1;
      const { ok, value } = results[0] ?? { ok: false, value: null };
      if (!ok || value !== String(this.count)) throw new Error(`${this.#name} is ${value}, but ${this.count} was expected`);
      await setTimeout(20);
    }
  }

  close(): Promise<void> {
    return this.#client.close();
  }
}

/** The code of the replicated service. Only the version changes. */
function writeService(lab: Lab, version: number): string {
  const file = join(lab.dir, "counters.js");
  writeFileSync(
    file,
    `export default {
  execute(store, operation) {
    if (operation === "version") return "${version}";
    const name = operation.slice(4);
    const next = Number(store.get(name) ?? 0) + 1;
    store.put(name, String(next));
    return String(next);
  },
};
`,
  );
  return file;
}

const lab = await Lab.open();
try {
  await lab.ok("up", "--detach", "--f", "2", "--service", writeService(lab, 0));
  await lab.ok("byzantine", String(LIAR), "equivocate");
  const stop = new AbortController();
  const counters = await Promise.all(
    Array.from({ length: CLIENTS }, async (_, id) => new Counter(await ClusterClient.open(lab.cluster), `counter-${id}`)),
  );
  const running = Promise.all(counters.map((counter) => counter.run(stop.signal)));
  running.catch((error: unknown) => {
    print(`failed: ${String(error)}`);
    process.exitCode = 1;
    stop.abort();
  });
  for (let i = 0; i < CHANGES && !stop.signal.aborted; i++) {
    // The highest ids go when the cluster shrinks, so replace and kill the others.
    const killed = 2 + (i % 2);
    const replaced = 4 + (i % 3);
    await lab.kill(killed);
    for (const counter of counters) counter.longestMs = 0;
    const change =
      [["service", "upgrade", writeService(lab, i + 1)], ["replace", String(replaced)], ["grow"], ["shrink"]][i % 4] ?? [];
    const said = await lab.ok(...change);
    await setTimeout(PAUSE_MS);
    const longestMs = Math.max(...counters.map((counter) => counter.longestMs));
    print(
      `${i + 1}: bft ${change[0]}, without replica ${killed}: longest answer ${Math.round(longestMs)} ms; ${said.trim().split("\n").at(-1)}`,
    );
    await lab.restart(killed);
    await setTimeout(PAUSE_MS);
  }
  stop.abort();
  await running;
  const total = counters.reduce((sum, { count }) => sum + count, 0);
  for (const counter of counters) await counter.close();
  print(`${total} requests were answered, each with the right number`);
  const { code, stdout } = await lab.run("check");
  print(stdout.trim());
  if (code !== 0) process.exitCode = 1;
} finally {
  await lab.close();
}
process.exit();
