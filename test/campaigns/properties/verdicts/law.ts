import { Random } from "@bft/basics/random";
import type * as Protocols from "@bft/core/protocols";
import type * as Sim from "@bft/sim";
import type { Edit } from "../../../regression/mutants/mutant.ts";
import { protocolOf, SUBJECTS, type Subject, transcriptOf } from "./subjects.ts";
import { CHANGES, type Variant } from "./variants.ts";

/** The simulator of this checkout, or of another one. */
export type Simulator = Pick<typeof Sim, "simulate" | "parseTranscript"> & Pick<typeof Protocols, "addProtocol">;

/** A template, with or without a mistake, and a harmless change to it. */
export interface LawCase {
  readonly title: string;
  readonly subject: Subject;
  readonly mistake: readonly Edit[];
  readonly variant: Variant;
  readonly expected: "holds" | "liveness";
}

/** Each template and each of its mistakes, with each kind of change. The seed chooses the details of the changes. */
export function casesOf(seed: number): readonly LawCase[] {
  return SUBJECTS.flatMap((subject) =>
    Object.entries({ "is correct": [], ...subject.stalls }).flatMap(([does, mistake]) =>
      Object.entries(CHANGES)
        .filter(([kind]) => kind !== "otherLeaders" || subject.hasFixedLeaders !== true)
        .map(([kind, draw]): LawCase => {
          const variant = draw(new Random(seed, `${subject.template} ${does} ${kind}`));
          const title = `${subject.template} ${does}; ${variant.title}`;
          return { title, subject, mistake, variant, expected: mistake.length === 0 ? "holds" : "liveness" };
        }),
    ),
  );
}

let protocols = 0;

/** The violated rule, or else `holds` or `unconfirmed`, if the first leader fails. */
export function verdictOn(
  { subject, mistake, variant }: Pick<LawCase, "subject" | "mistake" | "variant">,
  { simulate, parseTranscript, addProtocol }: Simulator,
) {
  const name = `./variant-${protocols++}.js`;
  addProtocol(name, protocolOf(subject, mistake, variant));
  function planWithout(faulty: number) {
    const parsed = parseTranscript(transcriptOf(name, subject, faulty));
    if (!parsed.ok) throw new RangeError(parsed.error);
    return parsed.transcript.plan;
  }
  let leader = 0;
  const onWorld: Sim.Watcher["onWorld"] = (world) =>
    world.scheduler.at(0, () => {
      leader = world.replicas[0]?.status()?.primary ?? 0;
      world.end();
    });
  simulate(planWithout(1), null, [], { onWorld });
  const report = simulate(planWithout(leader));
  const verdict = report.violation?.checker ?? (report.unconfirmed === undefined ? "holds" : "unconfirmed");
  return { verdict, why: report.violation?.what ?? report.unconfirmed ?? "", report };
}
