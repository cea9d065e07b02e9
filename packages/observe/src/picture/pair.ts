import { capital, listed, sameItems } from "@bft/core";
import { type Breach, type Classic, type ClassicRun, judge, messageKey, SENDER, type Value } from "@bft/core/classics";
import { passageKey } from "./lies.ts";
import { GENERALS, type Names, type PicturePair, REPLICAS } from "./model.ts";
import { pictureOfRun } from "./picture.ts";

/** Another run, in which `replica` has the same input and hears the same. */
export interface SecondRun {
  readonly replica: number;
  readonly run: ClassicRun;
}

/** @throws RangeError if the replica can tell the runs apart */
export function pictureOfPair(classic: Classic, first: ClassicRun, { replica: witness, run: second }: SecondRun): PicturePair {
  if (knowledgeOf(first, witness) !== knowledgeOf(second, witness))
    throw new RangeError(`replica ${witness} can tell the two runs apart`);
  const names = classic.problem === "broadcast" && sameItems(classic.values, [0, 1]) ? GENERALS : REPLICAS;
  const runs = Object.entries({ A: first, B: second });
  const passages = runs
    .flatMap(([, run]) => pictureOfRun(classic, run, { layout: "arrow" }).rows)
    .flatMap((row) => (row.kind === "arrow" ? row.passage : []));
  const choices = classic.values.map((value) => {
    const harms = runs.flatMap(([letter, run]) => {
      const harm = harmOf(run, witness, value, names);
      return harm === null ? [] : `${harm} in run ${letter}`;
    });
    return `If it ${names.acts(value)}, it ${listed(harms) || "breaks no property in these two runs"}.`;
  });
  return {
    runs: runs.map(([letter, run]) => ({
      title: `Run ${letter}: ${listed(run.liars.map(names.replica)) || "nobody"} ${run.liars.length > 1 ? "lie" : "lies"}`,
      picture: pictureOfRun(classic, run, { layout: "arrow", names, passages }),
    })),
    witness,
    premise: `${capital(names.replica(witness))} hears the same in both runs: compare the boxes. It can't tell who the ${names.liar} is, so it must do the same in both.`,
    choices,
  };
}

function knowledgeOf({ inputs, told, missed, coins }: ClassicRun, id: number): string {
  const late = new Set(missed.map(passageKey));
  const heard = told.filter((each) => each.to === id && !late.has(passageKey(each)));
  const messages = heard.map((each) => `${passageKey(each)} ${messageKey(each.message)}`).sort();
  return JSON.stringify([inputs[id], messages, coins.filter(({ replica }) => replica === id)]);
}

/** What the judge would say if only the output of the witness were this value. */
function harmOf(run: ClassicRun, witness: number, value: Value, names: Names): string | null {
  const others = run.outputs.filter(({ replica }) => replica !== witness && !run.liars.includes(replica));
  const isInvalid = ({ promise }: Breach) => promise === "validity";
  if (judge({ ...run, isOver: false, loop: null, outputs: [{ round: 0, replica: witness, value }] }).some(isInvalid)) {
    if (run.problem === "agreement") return "ignores the input of all correct replicas";
    return `disobeys the ${names.loyal} ${names.title(SENDER)}`;
  }
  const other = others.find((output) => output.value !== value);
  return other === undefined ? null : `disagrees with the ${names.loyal} ${names.title(other.replica)}`;
}
