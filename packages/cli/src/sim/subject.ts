import { readFileSync, statSync } from "node:fs";
import { ALL_PROTOCOL_NAMES, DEFAULT_PROTOCOL } from "@bft/core/protocols";
import { decodeText, shellWord } from "@bft/replica";
import { ANY, drawPlan, type OptionInfo, type Pins, PLAN_OPTIONS, type Plan, parseTranscript } from "@bft/sim";
import { asMisuse, CliError, didYouMean, misuse, whyUnreadable } from "../command-line/errors.js";
import { allowOwnModules, allowProgram, allowService, isProgram } from "../command-line/own-code.js";
import { behaviourNamed } from "../faults/behaviours.js";

const SHORT = ["f", "protocol", "service", "liars", "behaviour"] as const;

export type PinFlags = { readonly [Name in (typeof SHORT)[number]]?: string | undefined } & {
  readonly set?: readonly string[] | undefined;
};

/** The pinned options with their values as text, for worker threads and suggested commands. */
export type PinTexts = readonly (readonly [name: string, text: string])[];

/** In the order of `PLAN_OPTIONS`. @throws CliError if an option does not exist or is given twice */
export function pinTextsOf(flags: PinFlags): PinTexts {
  const texts = new Map<string, string>();
  const short = SHORT.flatMap((name) => (flags[name] === undefined ? [] : `${name}=${flags[name]}`));
  for (const text of [...short, ...(flags.set ?? [])]) {
    const [, name = "", value = ""] = /^([^=]+)=(.*)$/s.exec(text) ?? [];
    if (name === "") throw misuse(`--set takes an option and its value, such as --set drop=0.3, not "${text}"`);
    if (texts.has(name)) throw misuse(`${name} is set twice; omit one of them`);
    texts.set(optionNamed(name).name, value);
  }
  const position = (name: string) => PLAN_OPTIONS.findIndex((option) => option.name === name);
  return [...texts].sort(([a], [b]) => position(a) - position(b));
}

/** Also loads a user's own service, and starts a protocol that is a program. @throws CliError if a value is invalid */
export async function pinsOf(texts: PinTexts): Promise<Pins> {
  allowOwnModules();
  const { service, protocol = DEFAULT_PROTOCOL } = Object.fromEntries(texts);
  await allowService(service);
  allowProgram(protocol);
  return Object.fromEntries(texts.map(([name, text]) => [name, pinnedValue(optionNamed(name), text, protocol)]));
}

function pinnedValue(option: OptionInfo, text: string, protocol: string): string | number | boolean {
  const known = ALL_PROTOCOL_NAMES.find((name) => name === protocol);
  if (option.name === "behaviour" && text !== ANY && known !== undefined) behaviourNamed(known, text);
  return asMisuse(() => option.parse(text));
}

function optionNamed(name: string): OptionInfo {
  const option = PLAN_OPTIONS.find((each) => each.name === name);
  if (option !== undefined) return option;
  const names = PLAN_OPTIONS.map((each) => each.name);
  throw misuse(`there is no option "${name}"${didYouMean(name, names)}; to see all options: bft sim run --list`);
}

export function withLike(texts: PinTexts, like: number | null): PinTexts {
  return like === null ? texts : [...texts, ["like", String(like)]];
}

export function pinFlagsText(texts: PinTexts): string {
  const flags = texts.map(([name, text]) =>
    SHORT.some((short) => short === name) ? ` --${name} ${shellWord(text)}` : ` --set ${shellWord(`${name}=${text}`)}`,
  );
  return flags.join("");
}

const FILE_BYTES_MAX = 64 * 1024 * 1024;

const COMPLETE = "a transcript already contains its seed and all options; omit either the file or the other flags";

/** The run to replay or shrink: a seed's plan or a transcript. @throws CliError */
export async function subjectOf(file: string | undefined, { seed, ...flags }: PinFlags & { seed?: number | undefined }) {
  const texts = pinTextsOf(flags);
  if (file === undefined) {
    if (seed === undefined) throw misuse("name a seed, such as --seed 7, or the file of a transcript");
    const pins = await pinsOf(texts);
    return { plan: planOf(seed, pins), name: `seed ${seed}`, transcript: null, pins };
  }
  if (seed !== undefined || texts.some(([name]) => name !== "protocol")) throw misuse(COMPLETE);
  const parsed = parseTranscript(textOf(file));
  if (!parsed.ok) throw new CliError("bad-transcript", `${file}, ${parsed.error}`, 2);
  const { transcript } = parsed;
  const { protocol, service } = transcript.plan;
  await allowService(service);
  // Require the user's consent, because anybody can write a command into a transcript.
  if (isProgram(protocol) && flags.protocol !== protocol)
    throw misuse(`${file} runs a program on your computer; if you trust it, add: --protocol ${shellWord(protocol)}`);
  if (!isProgram(protocol) && flags.protocol !== undefined) throw misuse(COMPLETE);
  allowProgram(protocol);
  return { plan: transcript.plan, name: file, transcript, pins: {} };
}

export function planOf(seed: number, pins: Pins): Plan {
  return explaining(`seed ${seed}`, () => drawPlan(seed, pins));
}

/** `act` creates or runs the plan called `name`. @throws CliError if the plan is impossible */
export function explaining<T>(name: string, act: () => T): T {
  return asMisuse(act, `${name}: `);
}

function textOf(file: string): string {
  try {
    const { size } = statSync(file);
    if (size > FILE_BYTES_MAX) throw new Error(`it is too large (${size} bytes)`);
    return decodeText(readFileSync(file));
  } catch (error) {
    const why = whyUnreadable(error);
    throw new CliError("no-transcript", `${file} cannot be read as a transcript: ${why}; use a file that bft sim has saved`, 2);
  }
}
