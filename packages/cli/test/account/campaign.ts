// `npm run campaign -- screens` compares the claims about screens with new random runs and lectures, and shrinks each
// disagreement to a script. Either the screen or the claim is then wrong, and somebody must judge which.

import { randomInt } from "node:crypto";
import { parseArgs } from "node:util";
import { range } from "@bft/core";
import { ALL_PROTOCOL_NAMES } from "@bft/core/protocols";
import { type Judgement, judge } from "./judge.ts";
import { randomLecture } from "./lecture.ts";
import { RARE_FAULTS, RUN_SHARES, randomRun } from "./random-run.ts";
import { parseScript, type Script, scriptText } from "./script.ts";
import { shrunk } from "./shrink.ts";

const USAGE = `usage: npm run campaign -- screens [--seed N] [--rounds N]   looks for false claims
       npm run campaign -- screens --showing WORDS            looks for a script in which a screen shows these words
       npm run campaign -- screens --play SCRIPT              prints what the screens show in this script`;

/** For each protocol, a round has so many lectures with f = 1, and one with f = 2. */
const LECTURES = 6;
/** No round draws more scripts of one kind. */
const SEEDS_PER_ROUND = 100;

const say = (text: string) => process.stdout.write(`${text}\n`);

function* scriptsOf(round: number): Generator<Script> {
  const seeds = (count: number) => range(count, round * SEEDS_PER_ROUND);
  for (const [protocol, share] of Object.entries(RUN_SHARES))
    for (const seed of seeds(share)) yield randomRun(protocol, seed).script;
  for (const faults of Object.values(RARE_FAULTS)) for (const seed of seeds(1)) yield randomRun("pbft", seed, faults).script;
  for (const protocol of ALL_PROTOCOL_NAMES)
    for (const faults of [1, 2])
      for (const seed of seeds(faults === 1 ? LECTURES : 1))
        yield* [...randomLecture(protocol, faults, seed)].slice(-1).map(({ script }) => script);
}

function judgeOrCatch(script: Script): Judgement {
  try {
    return judge(script);
  } catch (error) {
    return { problems: [`throws ${error}`], shown: [] };
  }
}

/** Problems that differ only in numbers and operations count as one. */
const kindOf = (problem: string) => problem.replace(/"[^"]*"|\d+(?:(?:, | and | to )\d+)*/g, "");

/** Returns the number of different disagreements. */
function disagreements(rounds: readonly number[]): number {
  const kinds = new Set<string>();
  for (const round of rounds) {
    say(`seed ${round}`);
    for (const script of scriptsOf(round)) {
      const [kind] = judgeOrCatch(script).problems.map(kindOf);
      if (kind === undefined || kinds.has(kind)) continue;
      kinds.add(kind);
      const problemIn = (each: Script) => judgeOrCatch(each).problems.find((problem) => kindOf(problem) === kind);
      const small = shrunk(script, (each) => problemIn(each) !== undefined);
      say(`\n${problemIn(small)}\n${scriptText(small)}\n`);
    }
  }
  return kinds.size;
}

function scriptShowing(words: string, rounds: readonly number[]): Script | null {
  const isWanted = (script: Script) => {
    const { problems, shown } = judgeOrCatch(script);
    return problems.length === 0 && shown.some((text) => text.includes(words));
  };
  for (const round of rounds) for (const script of scriptsOf(round)) if (isWanted(script)) return shrunk(script, isWanted);
  return null;
}

function main(): number {
  const text = { type: "string" } as const;
  const { values } = parseArgs({ options: { seed: text, rounds: text, showing: text, play: text, help: { type: "boolean" } } });
  const [first, count] = [Number(values.seed ?? randomInt(1, 1_000_000)), Number(values.rounds ?? 6)];
  if (values.help === true || ![first, count].every((each) => Number.isInteger(each) && each > 0)) {
    say(USAGE);
    return values.help === true ? 0 : 2;
  }
  if (values.play !== undefined) {
    const { problems, shown } = judge(parseScript(values.play).script);
    say([...new Set(shown), ...problems.map((problem) => `PROBLEM: ${problem}`)].join("\n"));
    return problems.length === 0 ? 0 : 1;
  }
  if (values.showing !== undefined) {
    const script = scriptShowing(values.showing, range(count, first));
    say(script === null ? "no script shows that; try more --rounds" : `${scriptText(script)} => ${values.showing}`);
    return script === null ? 1 : 0;
  }
  const found = disagreements(range(count, first));
  say(`disagreements: ${found}${found === 0 ? "" : "; test/README.md says how to judge them"}`);
  return found === 0 ? 0 : 1;
}

process.exitCode = main();
