import { misuse } from "@bft/basics/cli-error";
import { manualPage } from "@bft/basics/manual";
import { stakesFrom } from "@bft/cluster/folder/stakes";
import { WIRE_LIMITS } from "@bft/core";
import { CLASSIC_REPLICAS_MAX } from "@bft/core/classics";
import { ROUND_MS_MAX } from "@bft/replica";
import { folderCommand } from "../command-line/command.ts";
import {
  authFlag,
  durationFlag,
  faultsFlag,
  flagsFor,
  nodeFlags,
  numberFlag,
  portsFlag,
  serviceFlag,
  settingFlags,
  switchFlag,
  textFlag,
} from "../command-line/flags.ts";
import { refuseIdleCrypto } from "../status/unauthenticated.ts";
import { regionsOf, runCluster, startFlags } from "../up/up.ts";

const { protocol, ...rareSettings } = settingFlags;

const VIEW_TIMEOUT_MS = { min: 100, max: 3_600_000 };

function viewTimeoutOf(ms: number | undefined): number | undefined {
  if (ms === undefined) return undefined;
  if (ms < VIEW_TIMEOUT_MS.min || ms > VIEW_TIMEOUT_MS.max) throw misuse("--view-timeout must be from 100ms to 1h");
  return Math.ceil(ms);
}

export default folderCommand({
  summary: "start a cluster of replicas and watch it",
  description: [
    "It resumes the cluster in the folder, or creates a new one. PBFT, the default protocol, needs 3f+1 replicas, of which f can crash or lie. Multi-Paxos and Raft need 2f+1 replicas, of which f can crash. An existing cluster keeps settings that you omit.",
    `With --replicas, f is the most that so many replicas allow, and the quorum follows from both. With --f as well, there can be too few, and then no guarantee holds (${manualPage("faults")}).`,
    `Single-shot protocols keep no log, and decide one value for each bft submit: oral-messages, phase-king, dolev-strong, bracha and ben-or (${manualPage("single-shot")}).`,
    "In a terminal, you see the dashboard. Ctrl-C or q stops all replicas, and the next bft up continues with their data. If some replicas cannot start, the others run without them.",
    'With --json, the command prints one object per line. The first is {event: "up", ..., replicas: [{id, pid, address, metrics, recovers}], failed: [{id, why}]}. With --detach, it is the only one.',
    "Exit codes: 0 after an orderly stop; 1 if no replica could start or, with --detach, if too few are running to answer requests.",
  ],
  examples: [
    "bft up # four replicas, one of which can crash or lie",
    "bft up --f 2 --detach # seven replicas in the background",
    "bft up --replicas 3 --f 1 # one replica too few, so one liar can cause a fork",
    "bft up --protocol raft # three replicas that trust their leader",
    `bft up --protocol tendermint --stakes 4,3,2,1 # votes count by stake (${manualPage("runtime")})`,
    "bft up --protocol oral-messages --replicas 3 # three generals, of whom one can be a traitor",
    `bft up --node cometbft # four unchanged validators, with the program from the PATH (${manualPage("nodes")})`,
    "bft up --view-timeout 20s # leave time to talk through a view change",
    "bft up --checkpoint-interval 2 # see a checkpoint after every second sequence number",
    "bft up --service bank # replicate bank accounts instead of a key-value store",
    `bft up --service ./votes.js # replicate your own service (${manualPage("services")})`,
    "bft up --regions us-west-2,eu-west-1,ap-southeast-2 # delay messages as if the replicas were on three continents",
    `bft up --metrics 9464 # serve metrics for Prometheus on ports 9464, 9465, … (${manualPage("metrics")})`,
    "bft up --fresh # delete the cluster in the folder and start a new one",
  ],
  flags: {
    replicas: numberFlag(
      "number of replicas; with --f, there can be too few (default: the fewest that tolerate f)",
      2,
      CLASSIC_REPLICAS_MAX,
    ),
    f: faultsFlag("1, or the most that --replicas allows; 0 needs --node", 0),
    protocol,
    stakes: textFlag("stake of each replica; less than a third of the total can be faulty", "<a,b,…>", {
      exclusive: ["f", "replicas"],
    }),
    service: serviceFlag("kv"),
    fresh: switchFlag("delete the existing cluster and its data, and create a new one"),
    ...startFlags,
    ...flagsFor("single-shot protocols", {
      round: durationFlag("the time that each round can take (default: 500ms)"),
    }),
    ...flagsFor("nodes of other systems", nodeFlags),
    ...flagsFor("tuning and measuring", {
      regions: textFlag(
        "delay messages as if the replicas were spread over these regions of AWS; off undoes that",
        "<a,b,…|off>",
      ),
      "view-timeout": durationFlag(
        "how long replicas wait before they replace a leader (default: 1.5s, or what --regions and the host need); Tendermint waits 1/4 of it in each step, and HotStuff 1/4 for a view, or 1/16 for a silent leader",
      ),
      "checkpoint-interval": numberFlag(
        "a new cluster takes a checkpoint (in Raft and Multi-Paxos, a snapshot) after this many sequence numbers (default: 128, or less in a large cluster)",
        2,
        WIRE_LIMITS.slotsMax / 2,
      ),
      ...rareSettings,
      auth: authFlag,
      metrics: portsFlag("replica i serves metrics for Prometheus on port <port> + i; auto uses free ports (default: off)"),
    }),
  },
  async run({ flags, ...context }) {
    refuseIdleCrypto(flags.auth, flags.crypto);
    const stakes = flags.stakes === undefined ? undefined : stakesFrom(flags.stakes);
    const roundMs = flags.round === undefined ? undefined : Math.ceil(flags.round);
    if (roundMs !== undefined && (roundMs < 1 || roundMs > ROUND_MS_MAX)) throw misuse("--round must be from 1ms to 1h");
    const viewChangeMs = viewTimeoutOf(flags["view-timeout"]);
    const given = { ...flags, checkpointInterval: flags["checkpoint-interval"] };
    return runCluster(
      { ...given, roundMs, viewChangeMs, stakes, faults: flags.f, basePort: flags.port, ...regionsOf(flags.regions) },
      context,
    );
  },
});
