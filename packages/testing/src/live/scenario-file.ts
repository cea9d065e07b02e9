import { resolve } from "node:path";
import { type Step, stepText } from "@bft/cluster/loop/steps";
import { isCustomModule, stakesField, truthy } from "@bft/core";
import { faultyStakeFor } from "@bft/core/protocols";
import { loadSystem } from "@bft/nodes";
import { parseScenario, type ScenarioStep, withIds } from "@bft/sim/scenario";
import { LUCK_MARK } from "../folder/saved.ts";
import { ASSUMED_LUCK, type Luck } from "../pipeline/luck.ts";
import type { ClusterSetup, LiveSize } from "./system.ts";

/** Without the user's command, the replay of such a finding would look as if the bug had gone. */
const INVARIANT_ID = /^invariant-[0-9a-f]{8}$/;

/** Quotes a value unless YAML certainly reads it as this text. */
function scalar(text: string): string {
  if (/^[\w.][\w .,+/"-]*$/.test(text) && text === text.trim()) return text;
  // The reader counts open brackets, to refuse deep files.
  return JSON.stringify(text).replaceAll("[", "\\x5b").replaceAll("{", "\\x7b");
}

export function stepLine(step: Step): string {
  return `- ${stepText(step).replace(/ (.*)/s, (_, rest: string) => `: ${scalar(rest)}`)}`;
}

export function scenarioText({ system, size }: ClusterSetup, name: string, about: string, steps: readonly Step[]): string {
  const lines = truthy([
    `name: ${name}`,
    `about: ${scalar(about)}`,
    "protocol" in system && `protocols: [${JSON.stringify(system.protocol)}]\nservice: ${scalar(system.service)}`,
    size.stakes ? `stakes: [${size.stakes.join(", ")}]` : `f: ${size.faults}`,
    "steps:",
    ...steps.map((step) => `  ${stepLine(step)}`),
  ]);
  return `${lines.join("\n")}\n`;
}

/** Reads a saved scenario, which then ends with a check. @throws Error with the reason why `bft test` cannot play it */
export function readScenario(
  text: string,
  setup: ClusterSetup,
): Readonly<{ name: string; about: string; size: LiveSize; steps: readonly Step[]; luck: Luck }> {
  const { system } = setup;
  const parsed = parseScenario(text, null, "node" in system ? loadSystem(system.node) : undefined);
  if (!parsed.ok) throw new Error(`line ${parsed.problems[0]?.line}: ${parsed.problems[0]?.message}`);
  const { scenario } = parsed;
  const steps = (scenario.plays[0]?.steps ?? []).map((step) => stepOf(step, setup));
  if (!steps.some((step) => step.kind === "load" && step.seed !== null)) throw new Error('it has no step such as "load: 1"');
  if (INVARIANT_ID.test(scenario.name) && setup.invariant === undefined) throw new Error("it needs --invariant");
  const { stakes } = scenario;
  const faults = stakes === undefined || "node" in system ? scenario.faults : faultyStakeFor(system.protocol, stakes);
  const size = { faults, ...stakesField(scenario) };
  return {
    name: scenario.name,
    about: scenario.about,
    size,
    luck: luckIn(text),
    steps: steps.at(-1)?.kind === "check" ? steps : [...steps, { kind: "check" }],
  };
}

function luckIn(text: string): Luck {
  const [, shown, runs] = new RegExp(`^${LUCK_MARK}(\\d{1,6}) of (\\d{1,6})\\b`, "m").exec(text) ?? [];
  if (shown === undefined) return ASSUMED_LUCK.scenario;
  if (Number(shown) > Number(runs)) throw new Error(`it cannot have shown in ${shown} of ${runs} runs`);
  return { shown: Number(shown), runs: Number(runs) };
}

function stepOf(step: ScenarioStep, { system, upgrade, lie }: ClusterSetup): Step {
  function refuse(why: string): never {
    throw new Error(`step ${step.number} ${why}`);
  }
  switch (step.kind) {
    case "wait":
    case "load":
    case "check":
      return step;
    case "submit":
    case "cast":
    case "replace":
    case "grow":
    case "shrink":
    case "show":
    case "wait-until":
    case "expect":
      return refuse("is no fault, wait, load or check; play such a file with bft scenario run");
    default: {
      const fault = withIds(step, (parts) =>
        parts.map((part) => (part.kind === "id" ? part.id : refuse("must name replicas by id"))),
      );
      // A program that only a file names must never run. A node's lie runs with the user's permissions too.
      if (fault.kind === "byzantine" && "node" in system && isCustomModule(fault.behaviour ?? ""))
        return lie !== undefined && resolve(lie) === resolve(fault.behaviour ?? "")
          ? fault
          : refuse(`needs --behaviour ${fault.behaviour}`);
      if (fault.kind !== "restart") return fault;
      const given = (flag: "program" | "app") =>
        fault[flag] !== undefined && fault[flag] !== "default" && { [flag]: upgrade[flag] ?? refuse(`needs --next-${flag}`) };
      return { ...fault, ...given("program"), ...given("app") };
    }
  }
}
