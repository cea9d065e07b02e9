import { distinct, type TraceEvent, viewInEpoch } from "@bft/core";
import { wordsOf } from "@bft/core/protocols";
import type { Plan } from "@bft/sim";
import type { Counterexample } from "../../src/index.ts";

// Claims about the order of a picture's rows, and about the rounds and parents that a sentence names. They rest on the
// list of events and on the decoded messages, and share no code with the report.

/** A message of a one-file protocol, with its id in the trace. */
export type Decoded = Readonly<{
  id: string;
  from: number;
  isToItself: boolean;
  kind: string;
  fields: Readonly<Record<string, unknown>>;
}>;

type Claims = readonly (readonly [string, boolean])[];

const PHASES: Readonly<Record<string, number>> = { proposes: 0, "passes on": 0, votes: 1, commits: 2 };

export function orderClaimsIn(
  report: Counterexample,
  plan: Plan,
  events: readonly TraceEvent[],
  all: readonly Decoded[],
): Claims {
  const words = wordsOf(plan.protocol);
  const marks = report.grid.rows.flatMap(({ cells, view }, row) =>
    (cells ?? []).flatMap((cell, column) =>
      cell.map(({ text }) => ({ text, row, view, replica: report.grid.columns[column]?.replicas[0] ?? 0 })),
    ),
  );
  const steps = marks.flatMap((mark) => {
    const [, verb = "", sign] = /^(proposes|passes on|votes|commits) (\S+)/.exec(mark.text) ?? [];
    const phase = PHASES[verb] ?? -1;
    const own = all.filter(({ from, kind }) => from === mark.replica && kind === words.phases[phase]?.name);
    const [only, other] = own.filter(({ fields }) => fields[words.view] === viewInEpoch(mark.view ?? 0));
    // A trace doesn't show when a replica has told itself a message that it sends to others later.
    return only === undefined || other !== undefined || only.isToItself ? [] : { ...mark, verb, sign, phase, id: only.id };
  });
  const when = (kind: "sent" | "took", replica: number, id: string) =>
    events.findIndex((each) => each.kind === kind && each.replica === replica && each.id === id);
  const sent = steps.map((step) => ({ ...step, index: when("sent", step.replica, step.id) }));
  const ofCorrect = sent.filter(({ replica, index }) => !report.liars.includes(replica) && index >= 0);
  const claims = ofCorrect.flatMap(({ replica, row, index, view, sign, phase, verb, text }): Claims => {
    const earlier = ofCorrect.filter((each) => each.replica === replica && each.index < index);
    const basis = verb === "passes on" ? 0 : phase - 1;
    const alike = steps.filter((each) => each.view === view && each.sign === sign && each.phase === basis);
    const taken = alike.map((each) => ({ row: each.row, index: when("took", replica, each.id) }));
    const inTime = taken.filter((each) => each.index >= 0 && each.index < index).sort((a, b) => a.index - b.index);
    // A message leaves only once the disk is ready, so the last votes before it need not be its cause.
    const causes = inTime.slice(0, phase === 2 ? Math.max(1, 2 * plan.faults - 1) : 1);
    return [
      [`row ${row}, ${replica}: ${text} follows its earlier steps`, earlier.every((each) => each.row <= row)],
      [`row ${row}, ${replica}: ${text} follows its causes`, causes.every((each) => each.row <= row)],
    ];
  });
  const executed = distinct(marks.map(({ text }) => text).filter((text) => text.startsWith("EXECUTES")));
  const isFork = steps.length > 0 && / executed .*, but /.test(report.headline);
  return isFork ? [...claims, ["the picture has both executions", executed.length > 1]] : claims;
}

/** @param nameOf the name of the batch with this digest, such as `"set x a"` */
export function roundClaimsIn(
  report: Counterexample,
  plan: Plan,
  all: readonly Decoded[],
  nameOf: (digest: unknown) => string | undefined,
): Claims {
  const words = wordsOf(plan.protocol);
  const inView = (view?: string) => all.filter(({ fields }) => fields[words.view] === Number(view));
  const hasSent = (id?: string, kind?: string, view?: string) =>
    inView(view).some((each) => each.from === Number(id) && each.kind === kind);
  const parentsOf = ({ fields }: Decoded): readonly unknown[] => {
    const named = all.filter((each) => typeof fields["parent"] === "string" && each.fields["id"] === fields["parent"]);
    if (named.length > 0) return named.map((each) => each.fields["digest"]);
    const { digest: _own, batch: _batch, ...rest } = fields;
    return JSON.stringify(rest).match(/[0-9a-f]{64}/g) ?? [];
  };
  const isChild = (name?: string, view?: string) => inView(view).some((each) => parentsOf(each).map(nameOf).includes(name));
  const round = `${words.view} (\\d+)\\b(?!:\\d)`;
  const dated = `([a-z-]+)(?: for (?:[a-z -]|"[^"]*")+?)? in ${round}`;
  const checks: readonly (readonly [string, (...parts: string[]) => boolean])[] = [
    [`(\\d+) (?:sends|has sent) ${dated}`, hasSent],
    [`(\\d+) sends [^.]*, although it has sent ${dated}`, hasSent],
    [`a child of ("[^"]*") (?:in|of) ${round}`, isChild],
    [`^In ${round}[^.]*? for a child of ("[^"]*")(?! (?:in|of) )`, (view, name) => isChild(name, view)],
  ];
  const sentences = all.length === 0 ? [] : report.scenes.flatMap(({ beats }) => beats);
  return sentences.flatMap(({ text }) =>
    checks.flatMap(([pattern, holds]) =>
      [...text.matchAll(new RegExp(pattern, "g"))].map(([whole, ...parts]) => [whole, holds(...parts)] as const),
    ),
  );
}
