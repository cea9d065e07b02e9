import { parseDuration } from "@bft/basics/duration";
import { FAULT_WORDS, kindsOf, parseFaultWithOptions } from "@bft/basics/faults";
import { accept, type Parsed, refuse } from "@bft/basics/parsed";
import {
  distinct,
  faultyStake,
  isCustomModule,
  isObject,
  type ProtocolName,
  range,
  readStakes,
  type Staked,
  stakesField,
  truthy,
  whyNoMessageKinds,
  whyNoStakes,
} from "@bft/core";
import { ALL_PROTOCOL_NAMES, DEFAULT_PROTOCOL, PROTOCOL_NAMES, protocolNamed } from "@bft/core/protocols";
import { behavioursOf, CLIENT_BEHAVIOURS } from "@bft/lies";
import * as v from "valibot";
import { CLIENTS_MAX } from "../../plan/plan.ts";
import { TOPICS } from "../play/topics.ts";
import type { Action, ScenarioStep, Show, SimSettings, Submission } from "../scenario.ts";
import { selectorsFor } from "../selector.ts";
import { conditionSchemas, requestReader } from "./conditions.ts";
import { expected, notOneOf, quoted } from "./mistakes.ts";
import { fields, identifier, isIdentifier, listOf, oneOf, PROTOCOL, reads, SERVICE, text, whole } from "./schemas.ts";
import { type Path, type Problem, YamlFile } from "./yaml-file.ts";

/** A scenario says what happens to a cluster, and what must then be true (docs/reference/scenarios.md). */
export interface Scenario extends Staked {
  readonly name: string;
  readonly about: string;
  readonly question: string | null;
  readonly faults: number;
  readonly service: string;
  /** Only if the scenario always runs in the simulator. */
  readonly sim?: SimSettings;
  /** Each protocol has its own steps. */
  readonly plays: readonly { readonly protocol: ProtocolName; readonly steps: readonly ScenarioStep[] }[];
}

type ParsedScenario =
  { readonly ok: true; readonly scenario: Scenario } | { readonly ok: false; readonly problems: readonly Problem[] };

type Nodes = Readonly<{ title: string; tolerates: "lies" | "crashes" }>;

const STEPS_MAX = 100;
/** A finding of `bft test` has the steps of a whole run. */
const STEPS_UNDER_LOAD_MAX = 5_000;
const FAULTS_MAX = 5;

const REPLICAS_MAX = 16;
const TIMES_MAX = 200;

const SIM = v.pipe(
  reads((value) => accept(value === "true" ? {} : value)),
  fields("true, or settings such as { replicas: 5 }", "a setting of the simulator", {
    replicas: v.optional(whole("the number of replicas", 1, REPLICAS_MAX)),
    "checkpoint interval": v.optional(whole("the checkpoint interval", 2, 128)),
    reads: v.optional(oneOf("ordered or fast", ["ordered", "fast"])),
    "lying client": v.optional(
      oneOf(
        "a lie of a client",
        CLIENT_BEHAVIOURS.map(({ name }) => name),
      ),
    ),
  }),
  v.transform(
    ({ "checkpoint interval": checkpointInterval, "lying client": lyingClient, ...others }): SimSettings => ({
      ...others,
      checkpointInterval,
      lyingClient,
    }),
  ),
);

const SCENARIO = fields("the fields of a scenario: name, about, steps", "a field of a scenario", {
  name: identifier("the scenario's name"),
  about: text("what the scenario shows"),
  question: v.optional(text("a question")),
  protocols: v.optional(listOf(PROTOCOL, "a list of protocols, such as [pbft, raft]", 8)),
  f: v.optional(whole("f", 0, FAULTS_MAX)),
  /** `stakesIn` reads them, because it needs their commas. */
  stakes: v.optional(v.unknown()),
  service: SERVICE,
  sim: v.optional(SIM),
  /** Only counts the steps. `stepReader` reads them later, once for each protocol. */
  steps: reads((value) => {
    if (!Array.isArray(value) || value.length === 0) return expected("a list of steps, each beginning with a dash", value);
    const most = value.some((step) => isObject(step) && "load" in step) ? STEPS_UNDER_LOAD_MAX : STEPS_MAX;
    if (value.length <= most) return accept(value.length);
    return refuse(`a scenario has at most ${most} steps, but this has ${value.length}`);
  }),
});

/**
 * Reads an untrusted scenario. `guest` is one more protocol to play; if it tolerates lies, it gets the steps for PBFT.
 * With `nodes`, only they play: the steps for PBFT if they tolerate lies, and otherwise those for Raft.
 */
export function parseScenario(source: string, guest: ProtocolName | null = null, nodes?: Nodes): ParsedScenario {
  const file = new YamlFile(source, "a scenario needs name, about and steps");
  const head = file.problems.length > 0 ? null : file.read([], SCENARIO);
  if (head === null) return { ok: false, problems: file.problems };
  const { name, about, question = null, f, service, sim, steps } = head;
  const stakes = head.stakes === undefined ? undefined : stakesIn(file);
  if (stakes === null) return { ok: false, problems: file.problems };
  if (stakes && f !== undefined) file.report(["f"], "f follows from the stakes; omit it");
  if (stakes && sim?.replicas !== undefined)
    file.report(["sim", "replicas"], "the number of replicas follows from the stakes; omit it");
  const faults = stakes ? faultyStake(stakes) : (f ?? 1);
  const { protocols = stakes ? ALL_PROTOCOL_NAMES.filter((each) => protocolNamed(each).acceptsStakes) : PROTOCOL_NAMES } = head;
  const players = nodes ? [nodes.tolerates === "lies" ? DEFAULT_PROTOCOL : "raft"] : distinct(truthy([...protocols, guest]));
  const plays = players.map((protocol) => {
    const refusal = stakes && !nodes && whyNoStakes(protocolNamed(protocol));
    if (refusal) file.report(["stakes"], refusal);
    const like = !protocols.includes(protocol) && protocolNamed(protocol).toleratesLies ? DEFAULT_PROTOCOL : protocol;
    const needed = protocolNamed(protocol).replicasFor(faults);
    const size = { replicas: stakes?.length ?? sim?.replicas ?? needed, faults, stakes };
    if (!stakes && size.replicas < needed)
      file.report(["sim", "replicas"], `with f = ${faults}, ${protocol} needs at least ${needed} replicas`);
    const readStep = stepReader(file.forProtocol(protocol, like), protocol, like, size, nodes !== undefined);
    return { protocol: nodes?.title ?? protocol, steps: truthy<ScenarioStep>(range(steps).map(readStep)) };
  });
  file.refuseCutValues();
  if (file.problems.length > 0) return { ok: false, problems: file.problems };
  return {
    ok: true,
    scenario: { name, about, question, faults, ...stakesField({ stakes }), service, ...(sim && { sim }), plays },
  };
}

function stakesIn(file: YamlFile): readonly number[] | null {
  const stakes = readStakes(file.listAt(["stakes"]));
  if (typeof stakes !== "string") return stakes;
  file.report(["stakes"], stakes);
  return null;
}

const CHANGES = ["replace", "grow", "shrink"] as const;
const VERBS = ["submit", "cast", ...FAULT_WORDS, ...CHANGES, "wait", "wait until", "expect", "show", "load", "check"] as const;
const STEP_MS_MAX = 60_000;
const DEFAULT_WITHIN_MS = 15_000;
const UNANSWERED_AFTER_MS = 3_000;
const NAMES_MAX = 50;

const EXAMPLES: Readonly<Record<string, string>> = {
  byzantine: "byzantine: 1 silent",
  partition: "partition: 0,1 2,3",
  link: "link: 0 2 --delay 50ms",
  heal: "heal",
};

const timeSpan = reads((value) => {
  if (typeof value !== "string") return expected("a time span such as 500ms or 10s", value);
  const parsed = parseDuration(value);
  return parsed.ok && parsed.value > STEP_MS_MAX ? refuse(`"${value}" is too long; a step lasts at most 1m`) : parsed;
});

const LOAD_SEED = reads<number | null>((value) => {
  if (value === "off") return accept(null);
  return typeof value === "string" && /^\d{1,9}$/.test(value)
    ? accept(Number(value))
    : expected("a seed such as 1, or off", value);
});
const NO_VALUE = reads((value) => (value === null || value === "" ? accept(null) : expected("nothing after check", value)));

type OptionsOf<E extends v.ObjectEntries> = v.InferOutput<v.StrictObjectSchema<E, undefined>>;

const VERB = reads((value) => {
  if (!isObject(value)) return expected('a step such as "kill: 2"', value);
  const [verb, ...more] = VERBS.filter((each) => Object.hasOwn(value, each));
  const [word = ""] = Object.keys(value);
  if (verb === undefined) return refuse(notOneOf(word, "a step", VERBS));
  if (more.length === 0) return accept(verb);
  return refuse(`a step can do only one thing, but this has ${[verb, ...more].join(" and ")}; start another step with a dash`);
});

const NAMES = "names for replicas, such as { old: primary, late: one backup }";
const OPERATIONS = listOf(text("an operation, such as set x 1", 1000), "operations", 100);

const WITHIN = { within: v.optional(timeSpan, `${DEFAULT_WITHIN_MS}ms`) };

const SUBMIT_OPTIONS = {
  by: v.optional(identifier("the name of a client")),
  as: v.optional(identifier("the name of a request")),
  answer: v.optional(oneOf("an answer", ["now", "later", "none", "maybe"]), "now"),
  gives: v.optional(
    reads((value): Parsed<Submission["gives"]> => {
      if (value === "any") return accept({ kind: "any" });
      if (value === null || typeof value === "string") return accept({ kind: "value", value });
      const not = isObject(value) && Object.keys(value).join() === "not" ? value["not"] : undefined;
      if (not === null || typeof not === "string") return accept({ kind: "not", value: not });
      return expected('a result such as "1", null for no value, or { not: "1" }', value);
    }),
    "any",
  ),
  within: v.optional(timeSpan),
  times: v.optional(whole("how often to submit it", 1, TIMES_MAX), "1"),
};

const SHOWN_TOPICS = listOf(oneOf("something to show", TOPICS), "what to show, such as [views, state]", TOPICS.length);
const ROW_PARTS = v.optional(listOf(text("a part of a row", 200), "parts of rows", 20));

interface Size extends Staked {
  readonly replicas: number;
  readonly faults: number;
}

/** Read the steps in order, because a step can use names that earlier steps defined. */
function stepReader(file: YamlFile, protocol: ProtocolName, like: ProtocolName, size: Size, isForNodes: boolean) {
  const { faults, stakes } = size;
  const selectors = selectorsFor(size.replicas, faults, stakes);
  const clients = new Set<string>();
  const requests: string[] = [];

  const replicas = reads((value) => {
    const words = Array.isArray(value) && value.every((each) => typeof each === "string") ? value.join(",") : value;
    return typeof words === "string" ? selectors.parse(words) : expected("replicas, such as 2, primary or one backup", value);
  });

  const roles = v.pipe(
    reads((value) => (isObject(value) ? accept({ ...value }) : expected(NAMES, value))),
    v.maxEntries(NAMES_MAX, `expected ${NAMES}, at most ${NAMES_MAX}`),
    v.record(v.pipe(v.string(), isIdentifier("the name of a replica")), replicas),
  );

  const { conditions, expectations } = conditionSchemas(replicas, requests);

  function submission(path: Path, operations: readonly string[], options: OptionsOf<typeof SUBMIT_OPTIONS>): Submission {
    const { by = null, as = null, answer, gives, within, times } = options;
    if (by !== null && clients.add(by).size >= CLIENTS_MAX)
      file.report([...path, "by"], `${quoted(by)} is one client too many; a scenario can name at most ${CLIENTS_MAX - 1}`);
    if (as !== null && requests.includes(as))
      file.report([...path, "as"], `an earlier request already has the name "${as}"; choose another name`);
    if (gives.kind !== "any" && (answer === "none" || answer === "later"))
      file.report([...path, "gives"], "gives is the expected answer, but this step does not wait for one");
    if (times > 1 && (as !== null || answer !== "now"))
      file.report([...path, "times"], "a repeated request has no name, and waits for each answer; omit times, or as and answer");
    if (as !== null) requests.push(as);
    const withinMs = within ?? (answer === "none" ? UNANSWERED_AFTER_MS : DEFAULT_WITHIN_MS);
    return { kind: "submit", operations, by, as, answer, gives, withinMs, times };
  }

  const showOptions = {
    on: v.optional(replicas),
    since: v.optional(reads(requestReader(requests))),
    has: ROW_PARTS,
    lacks: ROW_PARTS,
  };

  function showing(topics: Show["topics"], { on, since, has = [], lacks = [] }: OptionsOf<typeof showOptions>): Show {
    return { kind: "show", topics, on: on ?? null, since: since ?? null, has, lacks };
  }

  function newFaults(verb: "grow" | "shrink") {
    const present = selectors.present.faults;
    const isPossible = (next: number) => (verb === "grow" ? next > present : next < present);
    return v.pipe(
      whole(`the new f (as in "${verb}: 2")`, 1, FAULTS_MAX),
      v.check(isPossible, ({ input }) => `the cluster has f = ${present} at this step, so it cannot ${verb} to f = ${input}`),
    );
  }

  const faultWith = (verb: string) =>
    reads((value) => {
      if (value !== null && typeof value !== "string")
        return expected(`a string as on the command line, such as "${EXAMPLES[verb] ?? `${verb}: 0,1`}"`, value);
      if (verb === "byzantine" && /^client\b/.test(value ?? ""))
        return refuse(
          'a client lies for a whole simulated run; instead of this step, write "sim: { lying client: split-request }"',
        );
      const fault = parseFaultWithOptions(`${verb} ${value ?? ""}`, selectors);
      const kinds = fault.ok && fault.value.kind === "link" ? kindsOf(fault.value.impairment ?? {}) : null;
      const noKind = kinds && whyNoMessageKinds(protocolNamed(protocol), kinds);
      if (noKind !== null) return refuse(`${noKind}; nodes have no --kind at all`);
      const lie = fault.ok && fault.value.kind === "byzantine" ? fault.value.behaviour : null;
      // The stage of nodes knows their lies.
      if (isForNodes) return fault;
      if (fault.ok && "seed" in fault.value) return refuse("only a node's lie to its application has a --seed; use --node");
      if (lie === null || isCustomModule(lie)) return fault;
      const known = behavioursOf(protocol).map(({ name }) => name);
      return known.includes(lie) ? fault : refuse(notOneOf(lie, "a behaviour of this protocol", known));
    });

  /** Returns null if the step is invalid, or if it is only for other protocols. */
  return (index: number): ScenarioStep | null => {
    const path = ["steps", index];
    const only = file.read([...path, "only"], v.optional(listOf(PROTOCOL, "protocols", 8)));
    if (only === null || (only !== undefined && !only.includes(protocol) && !only.includes(like))) return null;
    const value = file.valueAt(path);
    // A step can be a plain string, such as `- heal` or `- kill 0`.
    const [, word = "", rest] = /^(\S*)\s*(.*)/s.exec(typeof value === "string" ? value : "") ?? [];
    const written = typeof value === "string" ? { [word]: rest } : value;
    const step = isObject(written) ? Object.fromEntries(Object.entries(written).map(inPresentWords)) : written;
    const verb = file.read(path, VERB, step);
    if (verb === null) return null;

    const read = <T, E extends v.ObjectEntries>(
      schema: v.GenericSchema<unknown, T>,
      make: (value: T, options: OptionsOf<E>) => Action,
      options: E = {} as E,
    ): ScenarioStep | null => {
      const entries = { [verb]: schema, ...options, say: v.optional(text("a sentence")), only: v.optional(v.unknown()) };
      const found = file.read(path, fields(`a ${verb} step`, `a part of a ${verb} step`, entries), step);
      if (found === null) return null;
      return { number: index + 1, say: found.say ?? null, ...make(found[verb] as T, found as OptionsOf<E>) };
    };
    if (stakes && ["replace", "grow", "shrink"].includes(verb)) {
      file.report(path, "the members of a cluster with stakes cannot change");
      return null;
    }
    switch (verb) {
      case "submit":
        return read(OPERATIONS, (operations, options) => submission(path, operations, options), SUBMIT_OPTIONS);
      case "show":
        return read(SHOWN_TOPICS, showing, showOptions);
      case "cast":
        return read(roles, (named) => {
          selectors.roles.push(...Object.keys(named));
          return { kind: "cast", roles: Object.entries(named).map(([role, ids]) => ({ role, replicas: ids })) };
        });
      case "replace":
        return read(replicas, (who) => ({ kind: "replace", replicas: who }));
      case "grow":
      case "shrink":
        return read(newFaults(verb), (next) => {
          Object.assign(selectors.present, { faults: next, replicas: protocolNamed(protocol).replicasFor(next) });
          return { kind: verb, faults: next };
        });
      case "load":
        return read(LOAD_SEED, (seed) => ({ kind: "load", seed }));
      case "check":
        return read(NO_VALUE, () => ({ kind: "check" }));
      case "wait":
        return read(timeSpan, (ms) => ({ kind: "wait", ms }));
      case "wait until":
        return read(conditions, (wanted, { within }) => ({ kind: "wait-until", conditions: wanted, withinMs: within }), WITHIN);
      case "expect":
        return read(expectations, (wanted) => ({ kind: "expect", expectations: wanted }));
      default:
        return read(faultWith(verb), (fault) => fault);
    }
  };
}

/**
 * Translates the syntax of the first release: `lie: { replica: 2, behaviour: silent }`, `honest: 2`,
 * `partition: [[0, 1], [2]]`, `kill: [0, 1]` and `heal: all`.
 */
function inPresentWords([word, value]: readonly [string, unknown]): readonly [string, unknown] {
  if (word === "lie" && isObject(value)) {
    const { replica, replicas = replica, behaviour } = value;
    return ["byzantine", `${replicasText(replicas) ?? ""} ${behaviour ?? ""}`];
  }
  if (word === "lie") return ["byzantine", value];
  if (word === "honest") return ["byzantine", `${replicasText(value) ?? ""} off`];
  if (word === "partition" && Array.isArray(value)) return [word, value.map((group) => replicasText(group) ?? "").join(" ")];
  if (word === "kill" || word === "restart") return [word, replicasText(value) ?? value];
  return [word, word === "heal" && value === "all" ? null : value];
}

function replicasText(value: unknown): string | null {
  if (Array.isArray(value)) return value.flat(10).join();
  return typeof value === "string" ? value : null;
}
