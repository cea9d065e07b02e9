import { rmSync } from "node:fs";
import { join } from "node:path";
import { protocolNamed } from "@bft/core/protocols";
import { untilRecovered } from "../../test/campaigns/soak/recovery.ts";
import { bench, throughput, withCluster } from "../bench-command.ts";
import { runLoad, steadyLoad } from "../load.ts";
import { row, type Section } from "../report.ts";
import type { Settings } from "../settings.ts";

const KEYS = 1_000_000;
const OPERATIONS = 100;
const PATIENCE_MS = 600_000;

/** Measures how long replicas with a large state take to recover while clients continue to work. */
export async function recovery({ protocol, progress }: Settings): Promise<Section> {
  const { title, replicasFor } = protocolNamed(protocol);
  const replicas = replicasFor(1);
  const last = replicas - 1;
  return withCluster(["--protocol", protocol], async (lab) => {
    const dir = lab.cluster;
    progress(1, 5, "writing the keys");
    await runLoad({ dir, clients: 16, operations: KEYS, operationsPerRequest: 200, keys: KEYS });
    progress(2, 5, "finding the highest load");
    const most = throughput(
      await bench(lab, "--clients", "16", "--ops-per-request", `${OPERATIONS}`, "--keys", `${KEYS}`, "--duration", "20s"),
    );
    const steady = await steadyLoad({ dir, clients: 16, operationsPerRequest: OPERATIONS, keys: KEYS }, most / 2);
    const crash = async (id: number, losesDisk: boolean) => {
      await lab.kill(id);
      if (losesDisk) rmSync(join(dir, `replica-${id}`), { recursive: true });
      await lab.restart(id);
    };
    const recovered = () => untilRecovered(lab, replicas, new AbortController().signal, PATIENCE_MS);
    const recoveryS = async (losesDisk: boolean) => {
      const began = performance.now();
      await crash(last, losesDisk);
      await recovered();
      return (performance.now() - began) / 1000;
    };
    progress(3, 5, "a restart");
    const restartedS = await recoveryS(false);
    progress(4, 5, "an empty disk");
    const emptyDiskS = await recoveryS(true);
    progress(5, 5, "one more crash");
    await crash(last, true);
    steady.longestGapMs();
    // The replica without its disk does not know the leader yet.
    const { primary } = (await lab.status(0)).machine;
    await crash(primary ?? 0, false);
    await recovered();
    const gapS = steady.longestGapMs() / 1000;
    await steady.stop();
    return {
      title: `${title}, recovery with ${KEYS.toLocaleString("en-US")} keys under half of the highest load`,
      about:
        "How long does a replica take until it votes again and has caught up? In the last row, the leader crashes and restarts while another replica fetches the state.",
      rows: [
        row("highest load: 16 clients, 100 writes per request", most, "op/s"),
        row("restarted replica", restartedS, "s"),
        row("replica with an empty disk", emptyDiskS, "s"),
        row("longest time without an answer after one more crash", gapS, "s"),
      ],
    };
  });
}
