import type { Plan } from "../plan/plan.js";
import { clipped, idList, readIds, readNumber, readWhole, Unreadable } from "./text.js";

/** A `name: value` line at the top of a transcript. */
export interface Setting {
  readonly name: string;
  /** A transcript omits the setting if it has this value. The value also applies to transcripts of earlier releases, which lack the setting. */
  readonly usual?: string;
  write(plan: Plan): string;
  /** Returns the plan with this setting applied. @throws Unreadable */
  read(plan: Plan, text: string): Plan;
}

interface Format<T> {
  readonly write: (value: T) => string;
  readonly read: (text: string, name: string) => T;
}

/** Keeps an untrusted file from using up all memory. A laptop cannot simulate this many replicas or clients anyway. */
export const COUNT_MAX = 1000;

const whole: Format<number> = { write: String, read: readWhole };
const ids: Format<readonly number[]> = { write: idList, read: readIds };
const milliseconds: Format<number> = {
  write: (ms) => `${ms} ms`,
  read: (text, name) => readNumber(match(/^(\S+) ms$/, text, `${name} must be a time such as 20 ms`)[0], name),
};
const word: Format<string> = { write: String, read: (text, name) => match(/^(\S{1,100})$/, text, `${name} must be one word`)[0] };
/** The name of a protocol can be a command, such as `python3 replica.py`. */
const words: Format<string> = {
  write: String,
  read: (text, name) => match(/^(\S.{0,299})$/, text, `${name} must be a name or a path`)[0],
};
const yesNo: Format<boolean> = {
  write: (value) => (value ? "yes" : "no"),
  read: (text, name) => oneOf(["yes", "no"], text, name) === "yes",
};
const share = within(readNumber, 0, 1, "a number ");
const count = (min: number) => within(readWhole, min, COUNT_MAX);
const reads: Format<"ordered" | "fast"> = { write: String, read: (text, name) => oneOf(["ordered", "fast"], text, name) };
const rates: Format<readonly number[]> = {
  write: (values) => values.join(" "),
  read: (text, name) => text.split(" ").map((rate) => readNumber(rate, name)),
};

function within(read: Format<number>["read"], min: number, max: number, what = ""): Format<number> {
  return {
    write: String,
    read(text, name) {
      const value = read(text, name);
      if (value < min || value > max) throw new Unreadable(`${name} must be ${what}from ${min} to ${max}, got ${clipped(text)}`);
      return value;
    },
  };
}

type Liar<K extends "replica" | "client"> = { readonly [key in K]: number } & { readonly behaviour: string };

/** Ids with their behaviours, for example `1 collude, 3 silent`. */
function liars<K extends "replica" | "client">(role: K): Format<readonly Liar<K>[]> {
  return {
    write: (all) => all.map((liar) => `${liar[role]} ${liar.behaviour}`).join(", ") || "none",
    read: (text, name) =>
      (text === "none" ? [] : text.split(", ")).map((each) => {
        const expected = `${name} must be ids with their behaviours, such as 1 silent`;
        const [id, behaviour] = match(/^(\d+) (\S{1,100})$/, each, expected);
        return { [role]: readWhole(id, name), behaviour } as Liar<K>;
      }),
  };
}

function ofPlan<K extends keyof Plan>(name: string, key: K, format: Format<Plan[K]>): Setting {
  return {
    name,
    write: (plan) => format.write(plan[key]),
    read: (plan, text) => ({ ...plan, [key]: format.read(text, name) }),
  };
}

function ofGroup<G extends "settings" | "network">(group: G) {
  return <K extends keyof Plan[G]>(name: string, key: K, format: Format<Plan[G][K]>): Setting => ({
    name,
    write: (plan) => format.write(plan[group][key]),
    read: (plan, text) => ({ ...plan, [group]: { ...plan[group], [key]: format.read(text, name) } }),
  });
}

const ofSettings = ofGroup("settings");
const ofNetwork = ofGroup("network");

/** A setting whose field is missing from the plan if it has the `usual` value. */
function rare<K extends "auth" | "inOrder">(name: string, key: K, usual: string, other: Plan["settings"][K] & string): Setting {
  const read = (plan: Plan, text: string) =>
    oneOf([usual, other], text, name) === usual ? plan : { ...plan, settings: { ...plan.settings, [key]: other } };
  return { name, usual, write: ({ settings }) => settings[key] ?? usual, read };
}

/** Covers the plan except `actions` and `heal`, which are in the script, and `network.once`. A transcript has each setting at most once. */
export const SETTINGS: readonly Setting[] = [
  ofPlan("seed", "seed", whole),
  ofPlan("protocol", "protocol", words),
  ofPlan("service", "service", word),
  ofPlan("f", "faults", count(0)),
  ofPlan("replicas", "replicas", count(1)),
  ofPlan("clients", "clients", count(0)),
  ofPlan("liars", "liars", liars("replica")),
  ofPlan("twins", "twins", ids),
  ofPlan("lying clients", "lyingClients", liars("client")),
  ofSettings("checkpoint interval", "checkpointInterval", whole),
  ofSettings("pipeline depth", "pipelineDepth", whole),
  ofSettings("batch operations", "batchOperationsMax", whole),
  ofSettings("client window", "clientWindow", whole),
  ofSettings("view change timeout", "viewChangeTimeoutMs", milliseconds),
  ofSettings("status interval", "statusIntervalMs", milliseconds),
  ofSettings("client retry", "clientRetryMs", milliseconds),
  ofSettings("reads", "reads", reads),
  ofSettings("compact log", "compact", yesNo),
  ofSettings("digests per step", "digestsPerStep", whole),
  { ...ofSettings("batch bytes", "batchBytesMax", whole), usual: "8192" },
  { ...ofSettings("operation steps", "operationSteps", whole), usual: "0" },
  { ...ofSettings("answer bytes", "answerBytesMax", whole), usual: "1048576" },
  rare("authentication", "auth", "signatures", "macs"),
  rare("requests in order", "inOrder", "some", "never"),
  ofSettings("clock rates", "clockRates", rates),
  ofNetwork("delay from", "delayMsMin", milliseconds),
  ofNetwork("delay to", "delayMsMax", milliseconds),
  ofNetwork("late", "late", share),
  ofNetwork("late to", "lateMsMax", milliseconds),
  ofNetwork("drop", "drop", share),
  ofNetwork("duplicate", "duplicate", share),
  { ...ofNetwork("echo", "echo", share), usual: "0" },
  ofNetwork("reorder", "reorder", yesNo),
];

function match(pattern: RegExp, text: string, expected: string): [string, string] {
  const found = pattern.exec(text);
  if (found === null) throw new Unreadable(`${expected}, got "${clipped(text)}"`);
  return [found[1] ?? "", found[2] ?? ""];
}

function oneOf<const T extends string>(known: readonly T[], text: string, name: string): T {
  const found = known.find((each) => each === text);
  if (found === undefined) throw new Unreadable(`${name} must be ${known.join(" or ")}, got "${clipped(text)}"`);
  return found;
}
