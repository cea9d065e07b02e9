import { distinct, range, without } from "@bft/core";
import { parseDuration } from "./duration.ts";
import { shareIn } from "./numbers.ts";
import { accept, type Parsed, refuse } from "./parsed.ts";
import {
  type KillOptions,
  optionWords,
  parseKillOptions,
  parseRestartOptions,
  type RestartOptions,
  shown,
} from "./process-faults.ts";

export {
  firstRefusal,
  KILL_WITHIN_MS,
  type KillOptions,
  type KillPoint,
  killOptionsOf,
  type NodePart,
  ONLY_NEEDS_NODES,
  optionWords,
  type RestartOptions,
  restartOptionsOf,
} from "./process-faults.ts";

export const LINK_FIELDS = ["delayMs", "jitterMs", "drop", "duplicate", "reorder"] as const;

/** `drop`, `duplicate` and `reorder` are the fractions of messages that are lost, sent twice or overtaken. */
export interface LinkImpairment extends Readonly<Record<(typeof LINK_FIELDS)[number], number>> {
  /** The kinds of message that are affected, such as `prepare,commit`. By default, all are. Read it with `kindsOf`. */
  readonly kind?: string;
}

/** The kinds of message that a link's fault affects, or null if it affects all kinds. */
export function kindsOf({ kind }: Pick<LinkImpairment, "kind">): readonly string[] | null {
  return kind === undefined ? null : kind.split(",");
}

/** Whether a link's fault affects messages of this kind. */
export function affectsKind(fault: Pick<LinkImpairment, "kind">, kind: string): boolean {
  return kindsOf(fault)?.includes(kind) ?? true;
}

/** In the `drops` of a trace's `link-fault` event, this stands for all kinds of message. */
export const EVERY_KIND = "*";

export const SOUND: LinkImpairment = { delayMs: 0, jitterMs: 0, drop: 0, duplicate: 0, reorder: 0 };
export const CUT: LinkImpairment = { ...SOUND, drop: 1 };

/** A fault, or the repair of a fault. `R` stands for one or more replicas. */
export type Fault<R = readonly number[]> = Readonly<
  | ({ kind: "kill"; replicas: R } & KillOptions)
  | ({ kind: "restart"; replicas: R } & RestartOptions)
  /** With `pause`, a process keeps its memory and its connections, but sends nothing. */
  | { kind: "pause" | "resume"; replicas: R }
  /** A `behaviour` of null makes the replicas honest again. Only a node's lie to its application has a `seed`. */
  | { kind: "byzantine"; replicas: R; behaviour: string | null; seed?: number }
  /** With `oneWay`, only messages from the first group to the second are lost. */
  | { kind: "partition"; groups: readonly R[]; oneWay?: boolean }
  /** An `impairment` of null repairs the link. */
  | { kind: "link"; from: R; to: R; oneWay?: boolean; impairment: LinkImpairment | null }
  | { kind: "heal" }
>;

type Parser = <R>(words: readonly string[], replicas: ReplicaWords<R>) => Parsed<Fault<R>>;

/** Each reads the words after the fault's name. */
const PARSERS: Readonly<Record<Fault["kind"], Parser>> = {
  kill: onReplicas("kill"),
  restart: onReplicas("restart"),
  pause: onReplicas("pause"),
  resume: onReplicas("resume"),
  byzantine: parseLie,
  partition: parsePartition,
  link: parseLink,
  heal: parseHeal,
};

export const FAULT_WORDS = Object.keys(PARSERS) as readonly Fault["kind"][];

export function parseEach<T>(texts: readonly string[], parse: (text: string) => Parsed<T>): Parsed<readonly T[]> {
  const all = texts.map(parse);
  return all.find((each) => !each.ok) ?? accept(all.flatMap((each) => (each.ok ? [each.value] : [])));
}

/** How a fault names replicas. `split` divides a fault into words, but keeps a name such as `one backup` together. */
export interface ReplicaWords<R> {
  split(text: string): readonly string[];
  parse(text: string): Parsed<R>;
}

const IDS: ReplicaWords<readonly number[]> = {
  split: (text) => text.split(/\s+/),
  parse: (text) =>
    /^\d{1,3}(,\d{1,3})*$/.test(text)
      ? accept(text.split(",").map(Number))
      : refuse(`${shown(text)} is neither the id of a replica nor a list such as 0,1`),
};

/** In transcripts, a list of replicas can be empty. */
export const IDS_OR_NONE: typeof IDS = { ...IDS, parse: (text) => (text === "none" ? accept([]) : IDS.parse(text)) };

/** The name of a built-in lie, or the path of a file that defines a lie. */
const LIE = /^[a-z][a-z0-9-]{0,99}$|^\S{0,200}(\/\S{1,200}|\.[cm]?[jt]s)$/;

export function parseFault(text: string): Parsed<Fault> {
  return parseFaultWith(text, IDS);
}

export function parseFaultWith<R>(text: string, replicas: ReplicaWords<R>): Parsed<Fault<R>> {
  const [word = "", ...all] = replicas.split(text.trim());
  const kind = FAULT_WORDS.find((each) => each === word);
  if (kind === undefined) return refuse(`${shown(word)} is not a fault; available faults: ${FAULT_WORDS.join(", ")}`);
  return PARSERS[kind](all, replicas);
}

/** Also reads the options of faults. They can name programs, so no text from a browser may get here. */
export function parseFaultWithOptions<R>(text: string, replicas: ReplicaWords<R>): Parsed<Fault<R>> {
  const [, lie, seed] = /^(\s*byzantine\b.*?)\s--seed\b(.*)$/s.exec(text) ?? [];
  if (lie !== undefined) return withSeed(parseFaultWith(lie, replicas), seed?.trim() ?? "");
  const [, head = text, tail = ""] = /^(\s*(?:kill|restart)\b.*?)\s(--.*)$/s.exec(text) ?? [];
  const fault = parseFaultWith(head, replicas);
  if (!fault.ok || tail === "") return fault;
  const options = fault.value.kind === "kill" ? parseKillOptions(tail) : parseRestartOptions(tail);
  return options.ok ? accept({ ...fault.value, ...options.value }) : options;
}

export const LIE_SEED_MAX = 999_999_999;

function withSeed<R>(fault: Parsed<Fault<R>>, text: string): Parsed<Fault<R>> {
  if (!fault.ok || fault.value.kind !== "byzantine") return fault;
  const isSeed = /^\d+$/.test(text) && Number(text) <= LIE_SEED_MAX;
  return isSeed ? accept({ ...fault.value, seed: Number(text) }) : refuse(`--seed needs a whole number up to ${LIE_SEED_MAX}`);
}

function unknownOption(kind: Fault["kind"], words: readonly string[]): Parsed<never> | null {
  const option = words.find((each) => each.startsWith("--"));
  return option === undefined ? null : refuse(`${kind} has no option ${shown(option)}`);
}

function onReplicas(kind: "kill" | "restart" | "pause" | "resume"): Parser {
  return (words, replicas) => {
    const [who, ...more] = words;
    const refusal = unknownOption(kind, words);
    if (refusal !== null) return refusal;
    if (who === undefined || more.length > 0) return refuse(`${kind} needs the id of a replica, or several ids such as 0,1`);
    const named = replicas.parse(who);
    return named.ok ? accept({ kind, replicas: named.value }) : named;
  };
}

function parseLie<R>(words: readonly string[], replicas: ReplicaWords<R>): Parsed<Fault<R>> {
  const [who, behaviour = "equivocate", ...more] = words;
  const refusal = unknownOption("byzantine", words);
  if (refusal !== null) return refusal;
  if (who === undefined || more.length > 0 || !LIE.test(behaviour))
    return refuse("byzantine needs a replica and a behaviour, such as: byzantine 1 silent");
  const liars = replicas.parse(who);
  if (!liars.ok) return liars;
  return accept({ kind: "byzantine", replicas: liars.value, behaviour: behaviour === "off" ? null : behaviour });
}

function parsePartition<R>(words: readonly string[], replicas: ReplicaWords<R>): Parsed<Fault<R>> {
  const rest = without(words, "--one-way");
  const refusal = unknownOption("partition", rest);
  if (refusal !== null) return refusal;
  if (rest.length === 0) return refuse("partition needs groups of replicas, such as: partition 0,1 2,3");
  const groups = parseEach(rest, (group) => replicas.parse(group));
  if (!groups.ok) return groups;
  return accept({ kind: "partition", groups: groups.value, ...(rest.length < words.length && { oneWay: true }) });
}

function parseHeal(words: readonly string[]): Parsed<{ kind: "heal" }> {
  if (words.length === 0) return accept({ kind: "heal" });
  return unknownOption("heal", words) ?? refuse("heal takes no arguments; it heals all links");
}

const LINK_DELAY_MS_MAX = 60_000;
const optionOf = (field: string) => `--${field.replace(/Ms$/, "")}`;

/** A scenario reads `0 all` as one name, like `2 backups`. If no second name follows, these are the link's two ends. */
function withBothEnds(words: readonly string[]): readonly string[] {
  const [first = "", ...rest] = words;
  const ends = /^(.*\d) (\S+)$/.exec(first)?.slice(1);
  return ends !== undefined && rest[0]?.startsWith("--") ? [...ends, ...rest] : words;
}

function parseLink<R>(all: readonly string[], replicas: ReplicaWords<R>): Parsed<Fault<R>> {
  const [from, to, ...words] = withBothEnds(all);
  const example = "such as: link 0 2 --delay 50ms";
  if (from === undefined || to === undefined) return refuse(`link needs two replicas and an option, ${example}`);
  const [a, b] = [replicas.parse(from), replicas.parse(to)];
  if (!a.ok) return a;
  if (!b.ok) return b;
  const options = words.filter((each) => each !== "--one-way");
  if (options.length === 0) return refuse(`link needs an option, ${example}`);
  const link = { kind: "link", from: a.value, to: b.value, ...(options.length < words.length && { oneWay: true }) } as const;
  if (options.includes("--off"))
    return options.length === 1
      ? accept({ ...link, impairment: null })
      : refuse("--off removes all faults from the link; omit the other options");
  const impairment = parseImpairment(options);
  return impairment.ok ? accept({ ...link, impairment: impairment.value }) : impairment;
}

function parseImpairment(options: readonly string[]): Parsed<LinkImpairment> {
  const impairment = { ...SOUND };
  const kindLists: string[] = [];
  for (let index = 0; index < options.length; index += 2) {
    const [option = "", text = ""] = options.slice(index, index + 2);
    if (option === "--kind") {
      kindLists.push(text);
      continue;
    }
    const field = LINK_FIELDS.find((each) => optionOf(each) === option);
    if (field === undefined)
      return refuse(
        `link has no option ${shown(option)}; it has ${LINK_FIELDS.map(optionOf).join(", ")}, --kind, --one-way and --off`,
      );
    const parsed = field.endsWith("Ms") ? parseDuration(text) : parseShare(text);
    if (!parsed.ok) return refuse(`${option}: ${parsed.error}`);
    if (parsed.value > LINK_DELAY_MS_MAX) return refuse(`${option}: a delay can be at most ${LINK_DELAY_MS_MAX / 1000}s`);
    impairment[field] = parsed.value;
  }
  if (kindLists.length === 0) return accept(impairment);
  const kind = parseKinds(kindLists);
  if (!kind.ok) return kind;
  const hasOnlyKinds = 2 * kindLists.length === options.length;
  if (hasOnlyKinds) return refuse("--kind needs a fault for these messages, such as --drop 1");
  return accept({ ...impairment, kind: kind.value });
}

const KIND = /^\w[\w. -]{0,99}$/;
/** The admin socket of a replica accepts no longer string. */
const KINDS_LENGTH_MAX = 1_000;

/** Joins the values of all `--kind` options, each a name or a list, into the `kind` of a `LinkImpairment`. */
export function parseKinds(lists: readonly string[]): Parsed<string> {
  const kinds = distinct(lists.flatMap((list) => list.split(",")).map((kind) => kind.trim()));
  if (!kinds.every((kind) => KIND.test(kind)))
    return refuse("--kind needs a kind of message, such as commit, or a list such as prepare,commit");
  const joined = kinds.join(",");
  return joined.length > KINDS_LENGTH_MAX ? refuse(`--kind takes at most ${KINDS_LENGTH_MAX} characters`) : accept(joined);
}

/** Also accepts the form `1e-7`, because `faultText` writes very small numbers that way. */
function parseShare(text: string): Parsed<number> {
  const value = shareIn(text);
  return value !== null ? accept(value) : refuse(`${shown(text)} is not a number from 0 to 1, such as 0.1`);
}

/**
 * `parseFaultWithOptions` reads this text back.
 * A link from or to no replicas is written with `none`, which only `IDS_OR_NONE` can read.
 */
export function faultText(fault: Fault): string {
  const oneWay = "oneWay" in fault && fault.oneWay ? " --one-way" : "";
  switch (fault.kind) {
    case "byzantine":
      return `byzantine ${fault.replicas.join()} ${fault.behaviour ?? "off"}${fault.seed === undefined ? "" : ` --seed ${fault.seed}`}`;
    case "partition":
      return `partition ${fault.groups.join(" ")}${oneWay}`;
    case "link":
      return `link ${fault.from.join() || "none"} ${fault.to.join() || "none"} ${impairmentText(fault.impairment)}${oneWay}`;
    case "heal":
      return "heal";
    case "kill":
    case "restart":
      return [fault.kind, fault.replicas.join(), ...optionWords(fault)].join(" ");
    case "pause":
    case "resume":
      return `${fault.kind} ${fault.replicas.join()}`;
  }
}

function impairmentText(impairment: LinkImpairment | null): string {
  if (impairment === null) return "--off";
  const options = LINK_FIELDS.flatMap((field) =>
    impairment[field] === 0 ? [] : [`${optionOf(field)} ${impairment[field]}${field.endsWith("Ms") ? "ms" : ""}`],
  );
  const faults = options.join(" ") || "--drop 0";
  return impairment.kind === undefined ? faults : `${faults} --kind ${impairment.kind}`;
}

/** Adds a group with the remaining replicas, unless a one-way partition already has two groups. */
export function allGroups(groups: readonly (readonly number[])[], replicas: number, oneWay = false) {
  const rest = without(range(replicas), ...groups.flat());
  return rest.length === 0 || (oneWay && groups.length > 1) ? groups : [...groups, rest];
}

/** The lie whose liars are accomplices even if they are told one after the other. */
export const COLLUDE = "collude";

/** The replicas that share a plan after these are told to lie. `colluding` are those that collude already. */
export function teamOf(replicas: readonly number[], behaviour: string | null, colluding: readonly number[]): readonly number[] {
  return behaviour === COLLUDE ? [...replicas, ...colluding.filter((id) => !replicas.includes(id))] : replicas;
}
