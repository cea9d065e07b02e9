import { statSync } from "node:fs";
import { misuse } from "@bft/basics/cli-error";
import { bft, shellOperation } from "@bft/basics/commands";
import { parseDuration } from "@bft/basics/duration";
import { orNull } from "@bft/basics/errors";
import { manualPage } from "@bft/basics/manual";
import { bytesIn, shareIn, wholeNumberIn } from "@bft/basics/numbers";
import { isCustomModule, viewNamed } from "@bft/core";
import { BUILT_IN_NAMES } from "@bft/core/protocols";
import { type GenesisChoices, NODE_NAMES } from "@bft/nodes";
import { CLIENTS_MAX, FAULTS_MAX } from "@bft/replica";
import { Args, Flags, type Interfaces } from "@oclif/core";

type Setting = "helpValue" | "helpGroup" | "hidden" | "exclusive" | "dependsOn" | "aliases" | "multipleNonGreedy";
type Other<Default = undefined> = Partial<Pick<Interfaces.OptionFlag<string>, Setting>> & { readonly default?: Default };

type Flag<Value, Default> = Default extends undefined ? Interfaces.OptionFlag<Value | undefined> : Interfaces.OptionFlag<Value>;

/** Puts the flags into one of oclif's help groups. The help lists them under the heading "FLAGS FOR <purpose>". */
export function flagsFor<F extends Interfaces.FlagInput>(purpose: string, flags: F): F {
  const grouped = Object.entries(flags).map(([name, flag]) => [name, { ...flag, helpGroup: purpose }]);
  return Object.fromEntries(grouped);
}

export function textFlag<D extends string | undefined = undefined>(summary: string, helpValue: string, other: Other<D> = {}) {
  return Flags.string({ summary, helpValue, ...other }) as Flag<string, D>;
}

export function fileFlag<D extends string | undefined = undefined>(summary: string, other?: Other<D>) {
  return textFlag(summary, "<file>", other);
}

export function listFlag(summary: string, helpValue: string, other: Other = {}) {
  return Flags.string({ summary, helpValue, multiple: true, ...other });
}

export function switchFlag(summary: string, other: Partial<Interfaces.BooleanFlag<boolean>> = {}) {
  return Flags.boolean({ summary, ...other });
}

export function choiceFlag<const T extends string, D extends T | undefined = undefined>(
  options: readonly T[],
  summary: string,
  other: Other<D> = {},
) {
  return Flags.string({ options, summary, ...other }) as Flag<T, D>;
}

function millisecondsOf(text: string, name: string): number {
  const parsed = parseDuration(text);
  if (!parsed.ok) throw misuse(`--${name}: ${parsed.error}`);
  return parsed.value;
}

/** Reads a time span such as `10s`, in milliseconds. */
export function durationFlag<D extends string | undefined = undefined>(summary: string, preset?: D, other: Other = {}) {
  const flag = Flags.custom<number>({ parse: async (text, _, { name }) => millisecondsOf(text, name) });
  const defaults = preset === undefined ? {} : { default: millisecondsOf(preset, summary), defaultHelp: async () => preset };
  return flag({ summary, helpValue: "<time>", ...defaults, ...other }) as Flag<number, D>;
}

/** `read` returns null if the text is not what is `expected`. */
function flagKind<Value>(helpValue: string, expected: string, read: (text: string) => Value | null) {
  const flag = Flags.custom<unknown>({
    async parse(text, _, { name }) {
      const value = read(text);
      if (value === null) throw misuse(`--${name} must be ${expected}, not "${text}"`);
      return value;
    },
  });
  return <D extends Value | undefined = undefined>(summary: string, other: Other<D> = {}) =>
    flag({ summary, helpValue, ...other }) as Flag<Value, D>;
}

function wholeNumber(text: string, min: number, max: number): number | null {
  const number = wholeNumberIn(text);
  return number >= min && number <= max ? number : null;
}

export const NUMBER_MAX = Number.MAX_SAFE_INTEGER;

export function numberFlag<D extends number | undefined = undefined>(
  summary: string,
  min: number,
  max: number,
  other?: Other<D>,
) {
  const flag = flagKind("<number>", `a whole number from ${min} to ${max}`, (text) => wholeNumber(text, min, max));
  return flag(summary, other);
}

export function bytesFlag<D extends number | undefined = undefined>(summary: string, max: number, other?: Other<D>) {
  const read = (text: string) => (bytesIn(text) >= 1 && bytesIn(text) <= max ? bytesIn(text) : null);
  return flagKind("<number>", `a whole number from 1 to ${max}, or a size such as 1KiB`, read)(summary, other);
}

export const viewFlag = flagKind(
  "<view>",
  "a view such as 3 or 1:3",
  (text) => viewNamed(text) ?? (/^\d{1,15}$/.test(text) ? Number(text) : null),
);

export const portsFlag = flagKind("<port|auto|off>", "auto, off or a port from 1024 to 65535", (text) =>
  text === "auto" || text === "off" ? text : wholeNumber(text, 1024, 65_535),
);

export const shareFlag = flagKind("<0..1>", "a number from 0 to 1, such as 0.1", shareIn);

export function portFlag(summary: string, other: Other = {}) {
  return numberFlag(`${summary}; 0 picks any free port`, 0, 65_535, { helpValue: "<port>", ...other });
}

export function pictureWidthFlag(preset: number) {
  return numberFlag("width of the picture in millimetres; a column of a paper has about 84", 40, 1_000, { default: preset });
}

export function requiredArg(description: string) {
  return Args.string({ required: true, description });
}

/** By default, oclif takes whatever is piped into a command for a missing argument. */
export function optionalArg(description: string) {
  return Args.string({ description, ignoreStdin: true });
}

export function listArg(description: string) {
  return Args.string({ required: true, multiple: true, description });
}

export const replicaArg = requiredArg("id of a replica, such as 0, or primary");

export const replicasArg = listArg("id of a replica, such as 0; several, such as 0,1; or the word primary or all");

export function faultsFlag(preset: string, least = 1) {
  const summary = `number of faulty replicas to tolerate (default: ${preset})`;
  return numberFlag(summary, least, FAULTS_MAX, { helpValue: `<${least}-${FAULTS_MAX}>` });
}

export function serviceFlag(preset: string) {
  return textFlag(`service to replicate: kv, bank, counter or your own module (default: ${preset})`, "<name|./file.js>");
}

const AUTH = `how to authenticate messages (default: signatures); macs is faster, but proves fewer lies (${manualPage("inspect")})`;

export const safeAuthFlag = choiceFlag(["signatures", "macs"], AUTH);

export const authFlag = choiceFlag(
  ["signatures", "macs", "none"],
  `${AUTH}; with none, ANYONE CAN IMPERSONATE ANYONE, so use it only for measurements`,
);

/** The variable BFT_TOKEN is safer than the flag, because other users of the machine can see the command line. */
export function tokenFlag(summary: string) {
  return Flags.string({ summary: `${summary}; it is safer to set BFT_TOKEN`, env: "BFT_TOKEN", helpValue: "<secret>" });
}

function isExecutable(file: string): boolean {
  const found = /\.[cm]?[jt]sx?$/.test(file) ? null : orNull(() => statSync(file));
  return found?.isFile() === true && (found.mode & 0o111) !== 0;
}

export function protocolFlag(summary: string) {
  return Flags.string({
    summary,
    helpValue: "<name|./file.js>",
    parse: async (name) => checkedProtocol(name),
  });
}

/** @throws CliError unless real replicas can run it */
export function checkedProtocol(name: string): string {
  // Screens and papers write "PBFT" and "Multi-Paxos".
  const plain = (text: string) => text.toLowerCase().replaceAll("-", "");
  const builtIn = BUILT_IN_NAMES.find((each) => plain(each) === plain(name));
  if (builtIn !== undefined) return builtIn;
  if (name === "three-generals") throw misuse(`${name} is a lesson; to run it: ${bft`up --protocol oral-messages --replicas 3`}`);
  if (NODE_NAMES.includes(name)) throw misuse(`${name} is a program, not a protocol of bft; try: ${bft`up --node ${name}`}`);
  if (isExecutable(name)) {
    const nodes = `to run it unchanged, describe it for bft up --node (${manualPage("nodes")})`;
    throw misuse(`${name} is a program, not a module; ${nodes}; if it is an adapter, try: ${bft`test ${name}`}`);
  }
  if (isCustomModule(name)) return name;
  if (/\s/.test(name))
    throw misuse(`programs such as "${name}" run only in the simulator; try: ${bft`test`} ${shellOperation(name)}`);
  throw misuse(`unknown protocol "${name}"; use ${BUILT_IN_NAMES.join(", ")} or the path of your own module`);
}

export const nodeFlags = {
  node: textFlag(
    `run unchanged nodes of another system: cometbft, cosmos, etcd or your own file (${manualPage("nodes")})`,
    "<name|./file.ts>",
  ),
  app: textFlag(
    "with --node: the nodes' application; for cometbft, noop (default), kvstore or a command; for cosmos, the chain's program",
    "<name|command>",
  ),
};

export const genesisFlags = {
  genesis: textFlag("for CometBFT: the chain's genesis file; bft replaces its validators", "<file>"),
  "vote-extensions": switchFlag("for CometBFT: turn on vote extensions from the first block"),
  examples: textFlag(
    `for cosmos: transactions for the load, as tx … --generate-only prints them (${manualPage("cosmos")})`,
    "<file|folder>",
  ),
  "gas-prices": textFlag("for cosmos: what the load pays for a unit of gas (default: from the genesis)", "<0.025uatom>"),
};

type GenesisFlags = Readonly<
  Partial<Record<"genesis" | "examples" | "gas-prices", string | undefined>> & { "vote-extensions"?: boolean | undefined }
>;

/** The values of `genesisFlags`, as `createNodes` takes them. */
export function genesisChoicesIn(flags: GenesisFlags): GenesisChoices {
  const { examples, "gas-prices": gasPrices } = flags;
  if (gasPrices !== undefined && !/^\d{1,30}(\.\d{1,18})?[a-z][\w/:.-]{2,127}$/i.test(gasPrices))
    throw misuse(`--gas-prices needs one price with its token, such as 0.025uatom, not "${gasPrices}"`);
  return {
    ...(examples !== undefined && { examples }),
    ...(gasPrices !== undefined && { gasPrices }),
    ...(flags.genesis !== undefined && { genesis: flags.genesis }),
    ...(flags["vote-extensions"] && { voteExtensions: true }),
  };
}

export const settingFlags = {
  protocol: protocolFlag(
    "how the replicas agree: pbft, multipaxos, raft, hotstuff, tendermint, bullshark, mysticeti or your own module (default: pbft)",
  ),
  durability: choiceFlag(
    ["fsync", "buffered"],
    "fsync survives a power failure; buffered is faster, but survives only process crashes (default: fsync)",
  ),
  reads: choiceFlag(["ordered", "fast"], "with fast, reads are not ordered, but writes wait for more replies (default: ordered)"),
  trace: choiceFlag(
    ["full", "off"],
    "whether to record all events (default: full); bft check, trace, explain, evidence and replay need them",
  ),
  crypto: choiceFlag(
    ["native", "noble"],
    "how to compute signatures (default: native); noble is pure JavaScript, and about 20 times slower",
  ),
  clients: numberFlag("number of clients that can connect at once (default: 32)", 32, CLIENTS_MAX),
};

export const invariantFlag = Flags.string({
  summary: `for nodes: a command that checks the state of one node, and exits with 1 if that is wrong (${manualPage("app-simulation")})`,
  helpValue: "<command>",
  async parse(command) {
    if (command.trim() === "") throw misuse("--invariant needs a command; an empty one would always hold");
    return command;
  },
});
