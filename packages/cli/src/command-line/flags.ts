import { isOwnModule, viewNamed } from "@bft/core";
import { ALL_PROTOCOL_NAMES } from "@bft/core/protocols";
import { CLIENTS_MAX, FAULTS_MAX } from "@bft/replica";
import { parseDuration } from "@bft/sim/faults";
import { Args, Flags, type Interfaces } from "@oclif/core";
import { misuse } from "./errors.js";

type Other = Pick<Partial<Interfaces.OptionFlag<string>>, "helpValue" | "exclusive" | "dependsOn" | "aliases">;

export function textFlag(summary: string, helpValue: string, other: Other = {}) {
  return Flags.string({ summary, helpValue, ...other });
}

export function fileFlag(summary: string, other: Other = {}) {
  return textFlag(summary, "<file>", other);
}

export function switchFlag(summary: string, other: Pick<Interfaces.BooleanFlag<boolean>, "char" | "exclusive"> = {}) {
  return Flags.boolean({ summary, ...other });
}

export function requiredArg(description: string) {
  return Args.string({ required: true, description });
}

type NumberFlag<D> = D extends undefined ? Interfaces.OptionFlag<number | undefined> : Interfaces.OptionFlag<number>;

function millisecondsOf(text: string, name: string): number {
  const parsed = parseDuration(text);
  if (!parsed.ok) throw misuse(`--${name}: ${parsed.error}`);
  return parsed.value;
}

/** Reads a time span such as `10s`, in milliseconds. */
export function durationFlag<D extends string | undefined = undefined>(
  summary: string,
  preset?: D,
  other: Other = {},
): NumberFlag<D> {
  const flag = Flags.custom<number>({
    summary,
    helpValue: "<time>",
    parse: async (text, _, { name }) => millisecondsOf(text, name),
  });
  const defaults = preset === undefined ? {} : { default: millisecondsOf(preset, summary), defaultHelp: async () => preset };
  return flag({ ...defaults, ...other }) as NumberFlag<D>;
}

function isWholeNumber(text: string, min: number, max: number): boolean {
  return /^\d+$/.test(text) && Number(text) >= min && Number(text) <= max;
}

export function wholeNumberFlag<D extends number | undefined = undefined>(
  summary: string,
  min: number,
  max: number,
  other: Other & { default?: D } = {},
): NumberFlag<D> {
  const flag = Flags.custom<number>({
    async parse(text, _context, { name }) {
      if (isWholeNumber(text, min, max)) return Number(text);
      throw misuse(`--${name} must be a whole number from ${min} to ${max}, not "${text}"`);
    },
  });
  return flag({ summary, ...other }) as NumberFlag<D>;
}

export const numberFlag: typeof wholeNumberFlag = (summary, min, max, other) =>
  wholeNumberFlag(summary, min, max, { helpValue: "<number>", ...other });

export function pictureWidthFlag(preset: number) {
  return wholeNumberFlag("width of the picture in millimetres; a column of a paper has about 84", 40, 1_000, { default: preset });
}

export function choiceFlag<const T extends readonly string[]>(options: T, summary: string, other: Other = {}) {
  return Flags.option({ options, summary, ...other })();
}

export const viewFlag = Flags.custom<number>({
  helpValue: "<view>",
  async parse(text, _context, { name }) {
    const view = viewNamed(text) ?? (/^\d{1,15}$/.test(text) ? Number(text) : null);
    if (view === null) throw misuse(`--${name} must be a view such as 3 or 1:3, not "${text}"`);
    return view;
  },
});

export const portsFlag = Flags.custom<number | "auto" | "off">({
  helpValue: "<port|auto|off>",
  async parse(text, _context, { name }) {
    if (text === "auto" || text === "off") return text;
    if (isWholeNumber(text, 1024, 65_535)) return Number(text);
    throw misuse(`--${name} must be auto, off or a port from 1024 to 65535, not "${text}"`);
  },
});

export const shareFlag = Flags.custom<number>({
  helpValue: "<0..1>",
  async parse(text, _context, { name }) {
    if (/^(\d+|\d*\.\d+)$/.test(text) && Number(text) <= 1) return Number(text);
    throw misuse(`--${name} must be a number from 0 to 1, such as 0.1, not "${text}"`);
  },
});

export const replicaArg = requiredArg("id of a replica, such as 0");

export const replicasArg = Args.string({
  required: true,
  multiple: true,
  description: "id of a replica, such as 0, or several, such as 0,1",
});

export function faultsFlag(preset: string) {
  const summary = `number of faulty replicas to tolerate (default: ${preset})`;
  return wholeNumberFlag(summary, 1, FAULTS_MAX, { helpValue: `<1-${FAULTS_MAX}>` });
}

export function serviceFlag(summary: string, other: Other = {}) {
  return textFlag(summary, "<name|./file.js>", other);
}

/** The variable BFT_TOKEN is safer than the flag, because other users of the machine can see the command line. */
export function tokenFlag(summary: string) {
  return Flags.string({ summary: `${summary}; it is safer to set BFT_TOKEN`, env: "BFT_TOKEN", helpValue: "<secret>" });
}

export function protocolFlag(summary: string, other: Other = {}) {
  return Flags.string({
    ...other,
    summary,
    helpValue: "<name|./file.js>",
    parse: async (name) => {
      if (ALL_PROTOCOL_NAMES.includes(name) || isOwnModule(name)) return name;
      if (/\s/.test(name))
        throw misuse(`programs such as "${name}" run only in the simulator; try: bft sim run --protocol "${name}"`);
      throw misuse(`unknown protocol "${name}"; use ${ALL_PROTOCOL_NAMES.join(", ")} or the path of your own module`);
    },
  });
}

export const settingFlags = {
  protocol: protocolFlag(
    "how the replicas agree: pbft, multipaxos, raft, hotstuff, tendermint or your own module (default: pbft)",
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
  clients: wholeNumberFlag("number of clients that can connect at once (default: 32)", 32, CLIENTS_MAX),
};
