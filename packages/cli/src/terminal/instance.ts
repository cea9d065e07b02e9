import { verdictText } from "@bft/cluster/classic/words";
import { tooFewText } from "@bft/cluster/model/classic";
import { range } from "@bft/core";
import type { Classic, Value } from "@bft/core/classics";
import { titleOf } from "@bft/core/protocols";
import { type InstanceBreach, type InstanceRun, pitfallsIn } from "@bft/observe";
import { type Line, paragraph, span } from "./line.ts";
import { runLines } from "./rounds.ts";

export const INSTANCE_TONES = { holds: "good", violated: "bad", "assumption-broken": "warn", open: "warn" } as const;

/** One instance of a classic: its title, its picture in at most `rows` rows, and its verdict. */
export function instanceLines(
  protocol: string,
  classic: Classic,
  run: InstanceRun,
  columns: number,
  rows = Number.POSITIVE_INFINITY,
): readonly Line[] {
  const { instance, replicas, faults, verdict } = run;
  const tooFew = verdict.kind === "violated" ? tooFewText(protocol, replicas, faults) : null;
  const remark = verdict.kind === "assumption-broken" ? "that is no bug of the protocol, and no pass" : tooFew;
  return [
    [span(`${titleOf(protocol)}, instance ${instance}`, "strong"), span(`  ${replicas} replicas, f = ${faults}`, "dim")],
    ...runLines(classic, run, columns, { rows }),
    ...paragraph(verdictText(run), columns, INSTANCE_TONES[verdict.kind]),
    ...(remark === null ? [] : paragraph(remark, columns, "dim")),
    ...pitfallLines(classic, run, columns),
  ];
}

export function pitfallLines(classic: Classic, run: InstanceRun, columns: number): readonly Line[] {
  const pitfalls = run.verdict.kind === "violated" ? pitfallsIn(classic, run) : [];
  return pitfalls.flatMap((text) => paragraph(text, columns, "warn", span("hint: ", "dim")));
}

/** By replica. Undefined for a liar, and for a replica without an output. */
export function outputsOf({ replicas, outputs }: InstanceRun): readonly (Value | null | undefined)[] {
  return range(replicas).map((id) => outputs.find(({ replica }) => replica === id)?.value);
}

/** This format is stable: fields can be added, but existing ones never change. */
export function instanceJson(run: InstanceRun) {
  const { instance, problem, inputs, liars, down, round, verdict, told, missed, coins } = run;
  const outputs = outputsOf(run);
  const breaches: readonly InstanceBreach[] = verdict.breaches;
  return {
    instance,
    problem,
    inputs,
    outputs: outputs.map((value) => value ?? null),
    withoutOutput: outputs.flatMap((value, id) => (value === undefined ? id : [])),
    liars,
    down,
    rounds: round,
    verdict: verdict.kind,
    summary: verdictText(run),
    breaches,
    told,
    missed,
    coins,
  };
}
