import { readFileSync } from "node:fs";
import { addProtocol } from "@bft/core/protocols";
import { RunRecording } from "@bft/counterexamples";
import { type Plan, simulate, type World } from "@bft/sim";
import { expect } from "chai";
import { inManual } from "../../../../test/support/project.ts";
import { contentOf } from "../../src/world/script/content.ts";
import { planOf } from "../flaws/play.ts";

/** The snippets of docs/protocols/idioms.md, by their headings. */
export const IDIOMS = new Map(
  readFileSync(inManual("idioms"), "utf8")
    .split(/^## /m)
    .flatMap((section) =>
      [...section.matchAll(/^```js\n(.*?)^```/gms)].map(([, code]) => [section.split("\n")[0], code] as const),
    ),
);

/** The lines of a script without their times, 10 ms apart, and the network and the liar that it needs. */
export type Script = Readonly<{ lines: readonly string[]; liar?: number; drop?: number }>;

/** A run of four replicas that follow one of these snippets. */
export function idiomPlan(heading: string, script: Script): Promise<Plan> {
  return snippetPlan(heading, IDIOMS.get(heading) ?? expect.fail(heading), script);
}

/** @param fields those of a module, as code */
export async function snippetPlan(heading: string, fields: string, { lines, liar, drop = 0 }: Script): Promise<Plan> {
  const code = `export default { tolerates: "lies", clientsAsk: "all", ${fields} };`;
  const protocol = `./${heading.replaceAll(" ", "-")}.js`;
  addProtocol(protocol, (await import(`data:text/javascript,${encodeURIComponent(code)}`)).default);
  const timed = [...lines, "end of faults; none must finish within 1 ms"].map((line, i) => `\n  ${10 * (i + 1)} ms  ${line}`);
  const plan = planOf(protocol, { script: timed.join("") });
  return {
    ...plan,
    network: { ...plan.network, drop },
    liars: liar === undefined ? [] : [{ replica: liar, behaviour: "silent" }],
  };
}

/** Runs a plan that must end without a violation. */
export function played(plan: Plan) {
  const recording = new RunRecording();
  const worlds: World[] = [];
  const onWorld = (world: World) => {
    worlds.push(world);
    recording.onWorld(world);
  };
  const { violation, stats } = simulate(plan, recording.observe, [], { ...recording, onWorld });
  expect(violation).to.equal(null);
  const { scripted, replicas, protocol } = worlds[0] ?? expect.fail("the run has not begun");
  const letters = recording.letters.map((letter) => ({ ...letter, ...contentOf(protocol.core, letter.signed) }));
  return {
    stats,
    missed: [...scripted.missed.values()],
    memoryOf: (replica: number) => replicas[replica]?.remembered() ?? {},
    sent: (kind: string, from: number) => letters.filter((each) => each.kind === kind && each.from === from),
  };
}
