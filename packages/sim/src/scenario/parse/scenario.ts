import { isOwnModule, type ProtocolName, SERVICES } from "@bft/core";
import { ALL_PROTOCOL_NAMES, DEFAULT_PROTOCOL, PROTOCOL_NAMES, protocolNamed } from "@bft/core/protocols";
import * as v from "valibot";
import { behavioursOf } from "../../byzantine/index.js";
import { isObject } from "../../collections.js";
import { accept, FAULT_WORDS, type Fault, type Parsed, parseDuration, parseFaultWith, refuse } from "../../faults.js";
import { CLIENTS_MAX } from "../../plan/plan.js";
import { type Selector, selectorsFor } from "../../selector.js";
import { type Action, PHASES, type Scenario, type Step, type Submission } from "../scenario.js";
import { inPresentWords } from "./earlier-words.js";
import { expected, fields, identifier, isIdentifier, listOf, notOneOf, oneOf, quoted, reads, text } from "./schemas.js";
import { type Path, type Problem, YamlFile } from "./yaml-file.js";

export type ParsedScenario =
  | { readonly ok: true; readonly scenario: Scenario }
  | { readonly ok: false; readonly problems: readonly Problem[] };

const STEPS_MAX = 100;
const PROTOCOL = oneOf("a protocol", ALL_PROTOCOL_NAMES, isOwnModule);

const SCENARIO = fields("the fields of a scenario: name, about, steps", "a field of a scenario", {
  name: identifier("the scenario's name"),
  about: text("what the scenario shows"),
  question: v.optional(text("a question")),
  protocols: v.optional(listOf(PROTOCOL, "a list of protocols, such as [pbft, raft]", 8)),
  f: v.optional(
    reads((value) =>
      typeof value === "string" && /^[0-5]$/.test(value)
        ? accept(Number(value))
        : expected("f, a whole number from 0 to 5", value),
    ),
    "1",
  ),
  service: v.optional(oneOf("a service", [...SERVICES.keys()], isOwnModule), "kv"),
  /** This field only counts the steps. Later, `stepReader` reads the content of each step, once for each protocol. */
  steps: reads((value) => {
    if (!Array.isArray(value) || value.length === 0) return expected("a list of steps, each beginning with a dash", value);
    return value.length <= STEPS_MAX
      ? accept(value.length)
      : refuse(`a scenario has at most ${STEPS_MAX} steps, but this has ${value.length}`);
  }),
});

/**
 * Reads a scenario from an untrusted source. Lists the problems in the order in which they appear in the file.
 * @param guest an extra protocol that the scenario need not name. If it tolerates lies, it gets the steps and values for PBFT
 */
export function parseScenario(source: string, guest: ProtocolName | null = null): ParsedScenario {
  const file = new YamlFile(source);
  const head = file.problems.length > 0 ? null : file.read([], SCENARIO);
  if (head === null) return { ok: false, problems: file.problems };
  const { name, about, question = null, protocols = PROTOCOL_NAMES, f: faults, service, steps } = head;
  const plays = [...new Set([...protocols, ...(guest === null ? [] : [guest])])].map((protocol) => {
    const isGuest = protocol === guest && !protocols.includes(guest);
    const like = isGuest && protocolNamed(guest).toleratesLies ? DEFAULT_PROTOCOL : protocol;
    const readStep = stepReader(file.forProtocol(protocol, like), protocol, like, faults);
    return { protocol, steps: Array.from({ length: steps }, (_, index) => readStep(index)).filter((step) => step !== null) };
  });
  if (file.problems.length > 0) return { ok: false, problems: file.problems };
  return { ok: true, scenario: { name, about, question, faults, service, plays } };
}

const CHANGES = ["replace", "grow", "shrink"] as const;
const VERBS = ["submit", "cast", ...FAULT_WORDS, ...CHANGES, "wait", "wait until", "expect"] as const;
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

type OptionsOf<E extends v.ObjectEntries> = v.InferOutput<v.StrictObjectSchema<E, undefined>>;

const VERB = reads((value) => {
  if (!isObject(value)) return expected('a step such as "kill: 2"', value);
  const [verb, ...more] = VERBS.filter((each) => Object.hasOwn(value, each));
  const [word = ""] = Object.keys(value);
  if (verb === undefined) return refuse(notOneOf(word, "a step", VERBS));
  if (more.length === 0) return accept(verb);
  return refuse(`a step can do only one thing, but this has ${[verb, ...more].join(" and ")}; start another step with a dash`);
});

const VERDICT = v.optional(oneOf("held or broken", ["held", "broken"]));
const NAMES = "names for replicas, such as { old: primary, late: one backup }";
const OPERATIONS = listOf(text("an operation, such as set x 1", 1000), "operations", 100);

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
};

const LOCATED = ["executed", "not executed", "phase", "primary"];

function conditionsOf<E extends v.ObjectEntries>(example: string, a: string, entries: E) {
  const what = `a condition such as ${example}`;
  return v.pipe(
    fields(what, a, entries),
    v.check((found) => Object.keys(found).length > 0, `this is empty; expected ${what}`),
    v.check(
      (found) => !("on" in found) || LOCATED.some((name) => name in found),
      "on says where to look, but nothing says what to look for",
    ),
  );
}

/** Reads the steps for one protocol. The steps must be read in order, because a step can use names that earlier steps defined. */
function stepReader(file: YamlFile, protocol: ProtocolName, like: ProtocolName, faults: number) {
  const selectors = selectorsFor(protocolNamed(protocol).replicasFor(faults), faults);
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

  const readRequest = (value: unknown): Parsed<string> => {
    if (typeof value !== "string") return expected("the name of a request", value);
    if (requests.includes(value)) return accept(value);
    const known = requests.length === 0 ? "no request has a name" : `the named requests are: ${requests.join(", ")}`;
    return refuse(`no earlier step submits a request as ${quoted(value)}; ${known}`);
  };
  const several = v.optional(listOf(reads(readRequest), "names of requests", 100));
  const upTo = v.optional(
    reads((value): Parsed<string | number> => {
      return typeof value === "string" && /^\d{1,6}$/.test(value) ? accept(Number(value)) : readRequest(value);
    }),
  );

  const state = {
    answered: several,
    unanswered: several,
    executed: upTo,
    "not executed": upTo,
    phase: v.optional(oneOf("a phase", PHASES)),
    primary: v.optional(oneOf("known or changed", ["known", "changed"])),
    on: v.optional(replicas),
  };
  const judged = { agreement: VERDICT, validity: VERDICT, linearizability: VERDICT, safety: VERDICT };
  const conditions = conditionsOf("{ executed: 3 }", "something to wait for", state);
  const expectations = conditionsOf("{ agreement: held }", "something to expect", {
    ...judged,
    evidence: v.optional(replicas),
    ...state,
  });

  function submission(path: Path, operations: readonly string[], options: OptionsOf<typeof SUBMIT_OPTIONS>): Submission {
    const { by = null, as = null, answer, gives, within } = options;
    if (by !== null && clients.add(by).size >= CLIENTS_MAX)
      file.report([...path, "by"], `${quoted(by)} is one client too many; a scenario can name at most ${CLIENTS_MAX - 1}`);
    if (as !== null && requests.includes(as))
      file.report([...path, "as"], `an earlier request already has the name "${as}"; choose another name`);
    if (gives.kind !== "any" && (answer === "none" || answer === "later"))
      file.report([...path, "gives"], "gives is the expected answer, but this step does not wait for one");
    if (as !== null) requests.push(as);
    const withinMs = within ?? (answer === "none" ? UNANSWERED_AFTER_MS : DEFAULT_WITHIN_MS);
    return { kind: "submit", operations, by, as, answer, gives, withinMs };
  }

  function newFaults(verb: "grow" | "shrink", value: unknown): Parsed<number> {
    const present = selectors.present.faults;
    if (typeof value !== "string" || !/^[1-5]$/.test(value)) return expected(`the new f, such as "${verb}: 2"`, value);
    const isRight = verb === "grow" ? Number(value) > present : Number(value) < present;
    return isRight
      ? accept(Number(value))
      : refuse(`the cluster has f = ${present} at this step, so it cannot ${verb} to f = ${value}`);
  }

  /** The syntax is that of the command line, but replicas can also be described in words, such as `one backup`. */
  function readFault(verb: string, value: unknown): Parsed<Fault<Selector>> {
    if (value !== null && typeof value !== "string")
      return expected(`a text as on the command line, such as "${EXAMPLES[verb] ?? `${verb}: 0,1`}"`, value);
    const fault = parseFaultWith(`${verb} ${value ?? ""}`, selectors);
    if (!fault.ok || fault.value.kind !== "byzantine" || fault.value.behaviour === null) return fault;
    const { behaviour } = fault.value;
    const known = behavioursOf(protocol).map(({ name }) => name);
    if (known.includes(behaviour) || isOwnModule(behaviour)) return fault;
    return refuse(notOneOf(behaviour, "a behaviour of this protocol", known));
  }

  /** Returns null if the step is invalid, or if it is only for other protocols. */
  return (index: number): Step | null => {
    const path = ["steps", index];
    const only = file.read([...path, "only"], v.optional(listOf(PROTOCOL, "protocols", 8)));
    if (only === null || (only !== undefined && !only.includes(protocol) && !only.includes(like))) return null;
    const value = file.valueAt(path);
    // A step can be a plain string, such as `- heal` or `- kill 0`.
    const step = inPresentWords(
      typeof value === "string" ? { [/^\S*/.exec(value)?.[0] ?? ""]: value.replace(/^\S*\s*/, "") } : value,
    );
    const verb = file.read(path, VERB, step);
    if (verb === null) return null;

    const read = <T, E extends v.ObjectEntries>(
      schema: v.GenericSchema<unknown, T>,
      make: (value: T, options: OptionsOf<E>) => Action,
      options: E = {} as E,
    ): Step | null => {
      const entries = { [verb]: schema, ...options, say: v.optional(text("a sentence")), only: v.optional(v.unknown()) };
      const found = file.read(path, fields(`a ${verb} step`, `a part of a ${verb} step`, entries), step);
      if (found === null) return null;
      return { number: index + 1, say: found.say ?? null, ...make(found[verb] as T, found as OptionsOf<E>) };
    };
    switch (verb) {
      case "submit":
        return read(OPERATIONS, (operations, options) => submission(path, operations, options), SUBMIT_OPTIONS);
      case "cast":
        return read(roles, (named) => {
          selectors.roles.push(...Object.keys(named));
          return { kind: "cast", roles: Object.entries(named).map(([role, ids]) => ({ role, replicas: ids })) };
        });
      case "replace":
        return read(replicas, (who) => ({ kind: "replace", replicas: who }));
      case "grow":
      case "shrink":
        return read(
          reads((value) => newFaults(verb, value)),
          (next) => {
            Object.assign(selectors.present, { faults: next, replicas: protocolNamed(protocol).replicasFor(next) });
            return { kind: verb, faults: next };
          },
        );
      case "wait":
        return read(timeSpan, (ms) => ({ kind: "wait", ms }));
      case "wait until":
        return read(
          conditions,
          (wanted, { within }) => ({ kind: "wait-until", conditions: wanted, withinMs: within ?? DEFAULT_WITHIN_MS }),
          { within: v.optional(timeSpan) },
        );
      case "expect":
        return read(expectations, (wanted) => ({ kind: "expect", expectations: wanted }));
      default: {
        const fault = reads((words) => readFault(verb, words));
        return read(fault, (found) => found);
      }
    }
  };
}
