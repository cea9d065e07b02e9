import { invariant } from "@bft/core";
import type { Classic } from "@bft/core/classics";
import { type Plan, simulate } from "@bft/sim";
import { type Output, outputWidth, saveFile } from "../command-line/output.ts";
import { svgScreen } from "../picture/svg-screen.ts";
import { explaining } from "../sim/subject.ts";
import { instanceJson, instanceLines } from "../terminal/instance.ts";
import type { Size } from "./state.ts";

/** The transcript of an attack on a classic. */
export type KeptAttack = Readonly<{ file: string; classic: Classic; plan: Plan }>;

/** One picture shows the whole attack, so there is nothing to step through. */
export function printAttack(
  { file, classic, plan }: KeptAttack,
  svg: string | undefined,
  { columns }: Size,
  output: Output,
): void {
  const { instance } = explaining(file, () => simulate(plan));
  invariant(instance !== undefined, "the plan of a classic runs an instance");
  const linesFor = (width: number) => instanceLines(plan.protocol, classic, instance, width);
  if (svg === undefined) return output.answer({ instance: instanceJson(instance) }, linesFor(outputWidth(100)));
  saveFile(svg, "--svg", svgScreen(`bft dashboard ${file}`, columns, linesFor(columns)));
  output.answer({ svg, page: "overview" }, `${svg}: the picture of the run`);
}
