import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Lab } from "../../support/lab.ts";
import { inProject } from "../../support/project.ts";

/** Where `file` has a comment with the habit's name, such as `habits.go:45`. */
export function placeOf(habit: string, file: string): string {
  const lines = readFileSync(inProject("test/toolchains/adapters", file), "utf8").split("\n");
  return `${file}:${1 + lines.findIndex((line) => line.endsWith(`// ${habit}`))}`;
}

/** `place` is the first line of source that the output names. */
export async function searchWith(lab: Lab, habit: string, program: string) {
  const flags = ["--liars", "0", "--seeds", "3", "--jobs", "1"];
  // This process remembers each program by its command, so that must differ between labs.
  const command = `env HABIT=${habit} "${join(lab.dir, program)}"`;
  const { code, stdout, stderr } = await lab.run("sim", "run", "--protocol", command, ...flags);
  const output = stdout + stderr;
  return { code, output, place: /\bat \S*\/(\w+\.(?:go|rs):\d+)/.exec(output)?.[1] };
}
