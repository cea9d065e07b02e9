import { misuse } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { shellWord } from "@bft/basics/errors";
import { LIE_SEED_MAX } from "@bft/basics/faults";
import { manualPage } from "@bft/basics/manual";
import { isNodes, refuseIfStopped } from "@bft/cluster/folder/cluster";
import { truthy, without } from "@bft/core";
import { DEFAULT_PROTOCOL } from "@bft/core/protocols";
import { clusterExists } from "@bft/replica";
import { folderCommand } from "../command-line/command.ts";
import { numberFlag, optionalArg, switchFlag, textFlag } from "../command-line/flags.ts";
import { clientBehaviourNamed, clientLiesLines, refuseOtherCommand } from "../faults/behaviours.ts";
import { runLyingClient } from "../faults/client-lies.ts";
import { listNodeLies, makeNodesLie } from "../faults/node-lies.ts";
import { makeReplicasLie } from "../faults/replica-lies.ts";
import { running } from "../running/running.ts";
import { noteUnauthenticated } from "../status/unauthenticated.ts";

export default folderCommand({
  summary: "turn replicas or a client into liars",
  description: [
    "A lying replica runs the normal protocol but changes the messages that it sends. It can sign only with its own key. Replicas named in the same command share a plan, and so do all replicas that collude. A restarted replica is honest again.",
    `A node (bft up --node) gets a twin with the same key, which a kill or a restart ends. The command waits until a block proves that it signed twice, and otherwise ends with exit code 1 (${manualPage("nodes")}).`,
    `A validator of CometBFT can also lie to the application, with a false proposal, commit or vote extension. The command waits for its turn, and says what has become of the lie. If the lie has no chance, the exit code is 1 (${manualPage("app-simulation")}).`,
    "With client instead of an id, a client sends a burst of deceptive requests, and the command reports how the replicas responded.",
    "With --json: {replica, replicas, behaviour, liars}, where liars lists all current liars. A lie to the application adds lies: [{replica, lie, told, whyNot, ...}]. For a client: {client, behaviour, liesTold, messages, replies, answered, contradicted, reasons, ...}. With --list: {behaviours: [{group, name, summary, holds}]}.",
  ],
  examples: [
    "bft byzantine 0 # while replica 0 is the primary, it sends conflicting proposals",
    "bft byzantine 2 wrong-reply",
    "bft byzantine 2 --off",
    "bft byzantine 0,1 collude # two liars share a plan; if f = 1, that is one liar too many",
    "bft byzantine 1 tx-invalid # a validator of CometBFT proposes garbage to your application",
    "bft byzantine client same-timestamp # a client lies, and the replicas stay honest",
    "bft byzantine --list # the lies to start with; --all adds the others",
    "bft byzantine --list --protocol raft # list the lies that break Raft",
    'bft byzantine --list --protocol "python3 replica.py" # list what a copy of your program can do to the others',
  ],
  args: {
    replica: optionalArg("a replica id (0), several ids (0,1), or the word primary, all or client"),
    behaviour: optionalArg(
      "name of a lie, or a file that defines your own, such as ./attack.js (default: equivocate, or same-timestamp for a client)",
    ),
  },
  flags: {
    off: switchFlag("make the replicas honest again"),
    list: switchFlag("list the lies to start with"),
    all: switchFlag("with --list: list all lies, with their effects"),
    protocol: textFlag("with --list: show the lies for this protocol (default: the cluster's)", "<name|./file.js|command>"),
    requests: numberFlag("number of requests that a lying client sends", 1, 10_000, { default: 20 }),
    seed: numberFlag(
      "for a node's lie to its application: always this variant (default: the next one at each turn)",
      0,
      LIE_SEED_MAX,
    ),
  },
  strict: false,
  async run({ open, openAny, output, argv, ...typed }) {
    refuseMoreWords(argv);
    const { args, flags } = withoutDashes(typed);
    if (flags.list) {
      const cluster = flags.protocol === undefined && clusterExists(flags.dir) ? await openAny() : null;
      if (cluster !== null && isNodes(cluster)) return listNodeLies(running(cluster), output);
      const { listLies } = await import("../faults/simulated-lies.ts");
      return listLies(flags.protocol ?? cluster?.config.protocol ?? DEFAULT_PROTOCOL, flags, output);
    }
    if (flags.all) throw misuse(`--all works only with --list; to make all replicas honest: ${bft`byzantine all --off`}`);
    if (flags.protocol !== undefined) throw misuse("--protocol works only with --list, because a cluster has its own protocol");
    if (args.replica === "client") {
      if (flags.off) throw misuse("a client stops lying when the command ends, so there is nothing to switch off");
      const behaviour = clientBehaviourNamed(args.behaviour ?? "same-timestamp");
      const cluster = await open();
      refuseIfStopped(cluster);
      const lies = await runLyingClient(cluster, behaviour.name, flags.requests);
      output.answer(lies, clientLiesLines(lies, behaviour));
      return noteUnauthenticated(output, cluster.config);
    }
    refuseMisplacedWords({ args, flags });
    if (args.replica === undefined)
      throw misuse(`name the replica that should lie, such as: ${bft`byzantine 0`}; to see all lies: ${bft`byzantine --list`}`);
    const cluster = await openAny();
    const { seed } = flags;
    const behaviour = flags.off ? null : (args.behaviour ?? "equivocate");
    if (isNodes(cluster))
      return makeNodesLie(running(cluster), args.replica, { behaviour, ...(seed !== undefined && { seed }) }, output);
    if (seed !== undefined) throw misuse("--seed works only for a node's lie to its application (bft up --node)");
    if (args.behaviour !== undefined) refuseOtherCommand(args.behaviour, args.replica, cluster.config.protocol);
    return makeReplicasLie(cluster, args.replica, behaviour, output);
  },
});

/** A third word usually means that replicas were separated by spaces. */
function refuseMoreWords(words: readonly string[]): void {
  if (words.length <= 2) return;
  const ids = words.filter((word) => /^[\d,]+$/.test(word));
  const lie = without(words, ...ids).map(shellWord);
  if (ids.length < 2 || lie.length > 1) throw misuse(`unexpected argument "${words[2]}"; see: ${bft`byzantine --help`}`);
  throw misuse(`separate several replicas with commas: ${[bft`byzantine`.typed(), ids.join(), ...lie].join(" ")}`);
}

interface Typed {
  readonly args: Readonly<Record<"replica" | "behaviour", string | undefined>>;
  readonly flags: Readonly<Record<"off" | "list", boolean>>;
}

function refuseMisplacedWords({ args, flags }: Typed): void {
  if (flags.off && args.behaviour !== undefined) throw misuse("--off makes the replica honest; omit the behaviour");
  if (args.behaviour !== undefined && /^[\d,]+$/.test(args.behaviour))
    throw misuse(
      /^[\d,]+$/.test(args.replica ?? "")
        ? `separate several replicas with commas: ${bft`byzantine ${args.replica},${args.behaviour}`}`
        : `name the replica before the lie: ${bft`byzantine ${args.behaviour} ${args.replica}`}`,
    );
}

const OFF = /^(off|stop|honest|none)$/i;

/** People type `byzantine 1 off`, `byzantine off` and `byzantine list`. */
function withoutDashes<T extends Typed>({ args, flags }: T): Pick<Typed, "args"> & Pick<T, "flags"> {
  const words = truthy([args.replica, args.behaviour]);
  const [replica, behaviour] = words.filter((word) => !OFF.test(word));
  const off = flags.off || words.some((word) => OFF.test(word));
  const list = flags.list || replica === "list";
  return { args: { replica: replica ?? (off ? "all" : undefined), behaviour }, flags: { ...flags, off, list } };
}
