import { areUneven, faultyStake, idList, isCustomModule, readStakes } from "@bft/core";
import { faultyStakeFor, protocolNamed } from "@bft/core/protocols";
import { classicPlan } from "../plan/classic.ts";
import type { Plan } from "../plan/plan.ts";
import { clipped, readIds, readNumber, readValue, readWhole, refuse, Unreadable } from "./text.ts";

export type Head = Plan & { readonly purpose: string };

/** A `name: value` line at the top of a transcript. */
export interface TranscriptSetting {
  readonly name: string;
  /** The value if the line is missing. Earlier releases have required the line unless it is here. */
  readonly usual?: string | undefined;
  write(head: Head): string;
  /** Stores the value in `head`. @throws Unreadable */
  read(head: Head, text: string): void;
}

interface Format<T> {
  readonly write: (value: T) => string;
  readonly read: (text: string, name: string) => T;
}

/** This limit for replicas and clients keeps an untrusted file from using up all memory. */
export const COUNT_MAX = 1000;

const whole: Format<number> = { write: String, read: readWhole };
const ids: Format<readonly number[]> = { write: idList, read: readIds };
const milliseconds: Format<number> = {
  write: (ms) => `${ms} ms`,
  read: (text, name) => readNumber(/^(\S+) ms$/.exec(text)?.[1] ?? refuse(`${name} must be a time such as 20 ms`, text), name),
};
const matching = (pattern: RegExp, what: string): Format<string> => ({
  write: String,
  read: (text, name) => (pattern.test(text) ? text : refuse(`${name} must be ${what}`, text)),
});
const yesNo = choice({ yes: true, no: false });
const share = within(readNumber, 0, 1);
const count = (min: number) => within(readWhole, min, COUNT_MAX);
const rates: Format<readonly number[]> = {
  write: (values) => values.join(" "),
  read: (text, name) => text.split(" ").map((rate) => readNumber(rate, name)),
};

const names: Format<readonly string[] | undefined> = {
  write: (all) => all?.join(", ") || "none",
  read: (text) => (text === "none" ? undefined : text.split(/, */)),
};

const stakes: Format<readonly number[] | undefined> = {
  write: (all) => all?.join(", ") ?? "none",
  read(text) {
    const read = text === "none" ? undefined : readStakes(text);
    if (typeof read === "string") throw new Unreadable(read);
    return read;
  },
};

const inputs: Format<Plan["inputs"]> = {
  write: (all) => all?.map((value) => value ?? "-").join(" ") ?? "none",
  read: (text) => (text === "none" ? undefined : text.split(/[ ,]+/).map((word) => (word === "-" ? null : readValue(word)))),
};

const roundLength: Format<number | undefined> = {
  write: (ms) => (ms === undefined ? "none" : milliseconds.write(ms)),
  read: (text, name) => (text === "none" ? undefined : milliseconds.read(text, name)),
};

function choice<const T>(values: Readonly<Record<string, T>>): Format<T> {
  const words = Object.keys(values);
  return {
    write: (value) => String(words.find((word) => values[word] === value)),
    read: (text, name) => (words.includes(text) ? (values[text] as T) : refuse(`${name} must be ${words.join(" or ")}`, text)),
  };
}

function within(read: Format<number>["read"], min: number, max: number): Format<number> {
  return {
    write: String,
    read(text, name) {
      const value = read(text, name);
      if (value < min || value > max) throw new Unreadable(`${name} must be from ${min} to ${max}, got ${clipped(text)}`);
      return value;
    },
  };
}

type Liar<K extends "replica" | "client"> = { readonly [key in K]: number } & { readonly behaviour: string };

function liars<K extends "replica" | "client">(role: K): Format<readonly Liar<K>[]> {
  return {
    write: (all) => all.map((liar) => `${liar[role]} ${liar.behaviour}`).join(", ") || "none",
    read: (text, name) =>
      (text === "none" ? [] : text.split(", ")).map((each) => {
        const expected = `${name} must be ids with their behaviours, such as 1 silent`;
        const [, id = "", behaviour] = /^(\d+) (\S{1,100})$/.exec(each) ?? refuse(expected, each);
        return { [role]: readWhole(id, name), behaviour } as Liar<K>;
      }),
  };
}

function settingsIn<Part>(partOf: (head: Head) => Part) {
  return <K extends keyof Part>(name: string, key: K, format: Format<Part[K]>, usual?: string): TranscriptSetting => ({
    name,
    usual,
    write: (head) => format.write(partOf(head)[key]),
    read(head, text) {
      const value = format.read(text, name);
      if (value !== undefined) partOf(head)[key] = value;
    },
  });
}

const ofPlan = settingsIn((head) => head);
const ofSettings = settingsIn((head) => head.settings);
const ofNetwork = settingsIn((head) => head.network);

const leaderOrders = choice({ "by head": "by-head", "by stake": undefined });

export const LEADERS = "replica.leaderAt";

/** This line matters only with uneven stakes. `usual` is for saved files of earlier releases that lack it. */
const leaders: TranscriptSetting = {
  name: LEADERS,
  usual: "by head",
  write: (head) => leaderOrders.write(areUneven(head.stakes) ? head.settings.leaders : "by-head"),
  read(head, text) {
    const order = leaderOrders.read(text, LEADERS);
    if (order !== undefined) Object.assign(head.settings, { leaders: order });
  },
};

export const SETTINGS: readonly TranscriptSetting[] = [
  ofPlan("purpose", "purpose", matching(/^.+$/, "one line that says what the scenario shows")),
  ofPlan("seed", "seed", whole),
  // A protocol can be a command, such as `python3 replica.py`.
  ofPlan("protocol", "protocol", matching(/^\S.{0,299}$/, "a name or a path")),
  ofPlan("service", "service", matching(/^\S{1,100}$/, "one word")),
  ofPlan("f", "faults", whole),
  ofPlan("replicas", "replicas", count(1)),
  ofPlan("inputs", "inputs", inputs, "none"),
  ofPlan("stakes", "stakes", stakes, "none"),
  leaders,
  ofPlan("clients", "clients", count(0)),
  ofPlan("liars", "liars", liars("replica")),
  ofPlan("twins", "twins", ids),
  ofPlan("lying clients", "lyingClients", liars("client")),
  ofPlan("without", "without", names, "none"),
  ofSettings("checkpoint interval", "checkpointInterval", whole),
  ofSettings("pipeline depth", "pipelineDepth", whole),
  ofSettings("batch operations", "batchOperationsMax", whole),
  ofSettings("client window", "clientWindow", whole),
  ofSettings("view change timeout", "viewChangeTimeoutMs", milliseconds),
  ofSettings("status interval", "statusIntervalMs", milliseconds),
  ofSettings("round", "roundMs", roundLength, "none"),
  ofSettings("client retry", "clientRetryMs", milliseconds),
  ofSettings("reads", "reads", choice({ ordered: "ordered", fast: "fast" })),
  ofSettings("compact log", "compact", yesNo),
  ofSettings("digests per step", "digestsPerStep", whole),
  ofSettings("batch bytes", "batchBytesMax", whole, "8192"),
  ofSettings("operation steps", "operationSteps", whole, "0"),
  ofSettings("answer bytes", "answerBytesMax", whole, "1048576"),
  ofSettings("authentication", "auth", choice({ signatures: undefined, macs: "macs" }), "signatures"),
  ofSettings("created by", "began", choice({ "this release": undefined, "an earlier release": "earlier" }), "this release"),
  ofSettings("requests in order", "inOrder", choice({ some: undefined, never: "never" }), "some"),
  ofSettings("calls", "calls", choice({ alone: undefined, shared: "shared" }), "alone"),
  ofSettings("clock rates", "clockRates", rates),
  ofNetwork("delay from", "delayMsMin", milliseconds),
  ofNetwork("delay to", "delayMsMax", milliseconds),
  ofNetwork("late", "late", share),
  ofNetwork("late to", "lateMsMax", milliseconds),
  ofNetwork("drop", "drop", share),
  ofNetwork("duplicate", "duplicate", share),
  ofNetwork("echo", "echo", share, "0"),
  ofNetwork("reorder", "reorder", yesNo),
  ofNetwork("repeated messages", "once", choice({ arrive: undefined, lost: true }), "arrive"),
  ofNetwork("links of liars", "fastLiars", choice({ usual: undefined, fast: true }), "usual"),
];

/**
 * Transcripts up to release 0.13.0 have these lines, with which they chose between the rules of several releases. There
 * is one set of rules, so the reader skips them.
 */
export const RETIRED_SETTINGS = ["idle replicas rest", "rules for load", "rules against delays", "clients pace", "fuzzed rounds"];

const NEEDED_BY_CLASSICS = ["protocol", "f", "replicas", "inputs", "liars"];

/** These stand in every transcript that bft writes, because they say what it is about. */
export const ALWAYS_WRITTEN = ["purpose", "protocol", "f", "replicas", "liars"];

/** Those of the search, but with a network that works. Transcripts depend on them, so they must not change. */
const DEFAULTS: Readonly<Record<string, string>> = {
  purpose: "not stated",
  seed: "1",
  service: "kv",
  liars: "none",
  twins: "none",
  "lying clients": "none",
  "checkpoint interval": "32",
  "pipeline depth": "1",
  "batch operations": "1",
  "client window": "16",
  "view change timeout": "5000 ms",
  "status interval": "1000 ms",
  "client retry": "5000 ms",
  reads: "ordered",
  "compact log": "no",
  "digests per step": "1",
  "delay from": "1 ms",
  late: "0",
  "late to": "5000 ms",
  drop: "0",
  duplicate: "0",
  reorder: "no",
};

/** These follow from the settings before them. */
const DERIVED: Readonly<Record<string, (head: Head) => string | undefined>> = {
  f: ({ stakes, protocol }) => String(stakes === undefined ? 1 : (faultsWithStakes(protocol, stakes) ?? faultyStake(stakes))),
  replicas: ({ stakes, protocol, faults }) => (stakes?.length ?? replicasOf(protocol, faults))?.toString(),
  clients: () => "2",
  "clock rates": ({ replicas }) => rates.write(new Array(replicas).fill(1)),
  "delay to": ({ network }) => milliseconds.write(network.delayMsMin),
};

/** Undefined for a user's module that can't be loaded, because it can have percentages of its own. */
export function faultsWithStakes(protocol: string, stakes: readonly number[]): number | undefined {
  try {
    return faultyStakeFor(protocol, stakes);
  } catch {
    return isCustomModule(protocol) ? undefined : faultyStake(stakes);
  }
}

/** Undefined for a program, which says its size only once it runs, and for a protocol that can't be loaded. */
function replicasOf(protocol: string, faults: number): number | undefined {
  try {
    return protocolNamed(protocol).replicasFor(faults);
  } catch {
    return undefined;
  }
}

/** Why a module or a built-in name gives no protocol. Null if it does, and for what can be the command of a program. */
export function whyUnloadable(protocol: string): string | null {
  if (!/^\S+\.[cm]?[jt]s$|^[\w-]+$/.test(protocol)) return null;
  try {
    protocolNamed(protocol);
    return null;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

/** A program can't be asked yet, and its transcripts speak of rounds. */
export function wordForViewIn(protocol: string): string {
  try {
    return protocolNamed(protocol).words.view;
  } catch {
    return "round";
  }
}

/** The value of a missing line, or undefined if the line is required. The settings before it must have been read. */
export function defaultOf({ name, usual, write }: TranscriptSetting, head: Head): string | undefined {
  const { protocol, inputs } = head;
  if (inputs === undefined || name === "purpose") return usual ?? DEFAULTS[name] ?? DERIVED[name]?.(head);
  return NEEDED_BY_CLASSICS.includes(name) ? usual : write({ ...classicPlan(protocol, { ...head, inputs }), purpose: "" });
}
