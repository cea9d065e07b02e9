import { CliError, refuseIfUnrunnable } from "@bft/basics/cli-error";
import { ClusterError, refusalOf } from "@bft/basics/errors";
import { type AnyCluster, type Cluster, refuseIfEnded } from "@bft/cluster/folder/cluster";
import { followed } from "@bft/cluster/folder/followed-cluster";
import { whyOutOfReach } from "@bft/cluster/running/stop";
import { KeyFileError } from "@bft/net";
import { nodesIn } from "@bft/nodes";
import { hasEnded, keepOperatorOutOfGit, loadCluster, refuseWithoutLog } from "@bft/replica";
import { Command, Flags, type Interfaces } from "@oclif/core";
import { USUAL_FOLDER, whyNoCluster } from "./nearby-cluster.ts";
import { Output } from "./output.ts";
import { catchSignals, type Signals } from "./signals.ts";

const jsonFlag = Flags.boolean({
  summary: "print JSON, one object per line; errors are {error: {code, message}}",
  helpGroup: "GLOBAL",
});

type FlagInput = Interfaces.FlagInput;
type ArgInput = Interfaces.ArgInput;

export interface Context {
  /** All arguments, for a command that is not `strict`. */
  readonly argv: readonly string[];
  readonly output: Output;
  readonly version: string;
  /**
   * From the first call until the command ends, signals no longer end the process.
   * The command must then stop by itself.
   */
  readonly signals: () => Signals;
  readonly oclif: Command;
}

/** A command: its help, its flags and its steps. */
export interface Definition<F extends FlagInput, A extends ArgInput, More> {
  readonly summary: string;
  /** Paragraphs. Those that begin with "With --json" appear only in the reference, to which the help then points. */
  readonly description: readonly string[];
  /** Each is a command, or `command # description`. */
  readonly examples: readonly string[];
  readonly args?: A;
  readonly flags?: F;
  readonly strict?: boolean;
  /** True if exit code 1 means that the command has found a violation. Errors of the command then have exit code 2. */
  readonly givesVerdict?: boolean;
  /** True if the command also works for a cluster that ended when the members changed. */
  readonly readsRecords?: boolean;
  /** True if `open` also accepts the cluster of a classic, which has no log. `openAny` always does. */
  readonly acceptsClassics?: boolean;
  /** Can return an exit code. */
  run(context: { flags: Interfaces.InferredFlags<F>; args: Interfaces.InferredArgs<A> } & Context & More): Promise<unknown>;
}

/**
 * Each file in commands/ exports one command; `status.ts` is an example.
 * Shared or long code goes into another folder, such as status/.
 * To act on a running cluster, use `anyClusterCommand`. To ask one of our own replicas, call `AdminClient.use`.
 */
export function command<F extends FlagInput, A extends ArgInput>(definition: Definition<F, A, unknown>): Command.Class {
  return class extends Command {
    static override summary = definition.summary;
    static override description = definition.description.join("\n\n");
    static override examples = definition.examples.map(example);
    static override args = definition.args ?? {};
    static override flags = { json: jsonFlag, ...definition.flags };
    static override strict = definition.strict ?? true;

    async run(): Promise<void> {
      const parsed = await this.parse();
      const { version } = this.config;
      let caught = null as Signals | null;
      const signals = () => (caught ??= catchSignals());
      const context = { output: new Output(parsed.flags["json"] === true), version, signals, oclif: this };
      const code = await definition.run({ ...parsed, ...context } as never).finally(() => caught?.dispose());
      if (typeof code === "number" && code !== 0) this.exit(code);
    }

    /** Leaves the error to `main.ts`, so that oclif does not print it in another format. */
    protected override async catch(thrown: Error): Promise<never> {
      const refusal = refusalOf(thrown);
      let error = thrown;
      if (thrown instanceof KeyFileError) error = new CliError("bad-key", thrown.message);
      else if (refusal !== null) error = new CliError("system", refusal);
      refuseIfUnrunnable(error);
      if (definition.givesVerdict && (error instanceof CliError || error instanceof ClusterError))
        throw new CliError(error.code, error.message, 2);
      throw error;
    }
  };
}

const dir = Flags.string({
  summary: "the cluster's folder",
  env: "BFT_DIR",
  default: USUAL_FOLDER,
  helpValue: "<folder>",
  helpGroup: "GLOBAL",
});

/** `open` throws if the cluster does not exist, cannot be read, or has ended. Only `openAny` accepts nodes. */
type InFolder = {
  readonly flags: { readonly dir: string };
  readonly open: () => Promise<Cluster>;
  readonly openAny: () => Promise<AnyCluster>;
};

export function folderCommand<F extends FlagInput, A extends ArgInput>(definition: Definition<F, A, InFolder>) {
  async function run(context: Context & InFolder) {
    const { dir } = context.flags;
    keepOperatorOutOfGit(dir);
    async function open(acceptsClassics = definition.acceptsClassics): Promise<Cluster> {
      if (!definition.readsRecords) refuseIfEnded(dir);
      const config = await loadCluster(dir);
      if (!acceptsClassics) refuseWithoutLog(config);
      return { dir, config: hasEnded(dir) ? config : await followed(dir, config) };
    }
    try {
      return await definition.run({ ...context, open, openAny: async () => nodesIn(dir) ?? open(true) } as never);
    } catch (error) {
      const code = error instanceof ClusterError ? error.code : null;
      const others = code === "cluster-damaged" ? whyOutOfReach(dir) : null;
      if (others !== null) throw new CliError("other-user", `the cluster in ${dir} can't be read, and ${others}`);
      throw (code === "no-cluster" ? whyNoCluster(dir) : null) ?? error;
    }
  }
  return command({ ...definition, flags: { dir, ...definition.flags }, run: run as never });
}

export function clusterCommand<F extends FlagInput, A extends ArgInput>(
  definition: Definition<F, A, { readonly cluster: Cluster }>,
) {
  return folderCommand<F, A>({
    ...definition,
    run: async (context) => definition.run({ ...context, cluster: await context.open() }),
  });
}

function example(text: string) {
  const [command = "", description] = text.split(" # ");
  return description === undefined ? command : { command, description };
}
