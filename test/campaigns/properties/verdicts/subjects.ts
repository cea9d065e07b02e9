import { readFileSync } from "node:fs";
import type { CustomProtocol } from "@bft/core/protocols";
import { edited, evaluated } from "../../../regression/mutants/modules.ts";
import type { Edit } from "../../../regression/mutants/mutant.ts";
import { inProject } from "../../../support/project.ts";
import type { Variant } from "./variants.ts";

/** A template, and mistakes that stall it if an early leader fails. */
export interface Subject {
  readonly template: string;
  readonly stalls: Readonly<Record<string, readonly Edit[]>>;
  /** Its rules depend on the order of leaders, or name none for some rounds. */
  readonly hasFixedLeaders?: true;
  readonly toleratesOnlyCrashes?: true;
}

const replacing = (find: string, replace: string): Edit => ({ find, replace });
const NO_LATER_PROPOSAL = replacing("self === proposer ?", "self === proposer && round === 0 ?");

export const SUBJECTS: readonly Subject[] = [
  {
    template: "tendermint",
    stalls: {
      "never leaves a round": [replacing('if (isOver("precommit")) startRound(round + 1);', "")],
      "proposes only in round 0": [NO_LATER_PROPOSAL],
      "proposes only in round 0, with unbounded timeouts": [NO_LATER_PROPOSAL, replacing("Math.min(round, doublings)", "round")],
      "proposes only in round 0, with linear timeouts": [
        NO_LATER_PROPOSAL,
        replacing("2 ** Math.min(round, doublings)", "(doublings - 8 + round / 2)"),
      ],
    },
  },
  {
    template: "simplex",
    stalls: {
      "never skips a view": [replacing('replica.tell({ kind: "dummy", view: my.view });', "")],
      "proposes only on a notarized block": [replacing("if (!batch) return;", "if (!batch || !my.tip) return;")],
    },
  },
  {
    template: "hotstuff",
    stalls: {
      "never sends its timeout": [replacing('replica.tell({ kind: "timeout", view });', "")],
      "proposes only on a certified block": [
        replacing("|| my.voted >= view) return;\n      if (viewOf", "|| my.voted >= view || !my.qc) return;\n      if (viewOf"),
      ],
    },
  },
  {
    template: "pbft",
    stalls: {
      "never sends a new-view": [
        replacing('if (V !== null) replica.tell({ kind: "new-view"', 'if (false) replica.tell({ kind: "new-view"'),
      ],
      "never times out": [replacing("if (isLate) startViewChange(view + 1);", "")],
    },
  },
  {
    template: "minimmit",
    stalls: {
      "proposes only on a notarized block": [
        replacing("if (undecided === null) return;", "if (undecided === null || !my.parent) return;"),
      ],
    },
  },
  {
    template: "two-paths",
    stalls: { "proposes only in view 0": [replacing("replica.id === leader &&", "replica.id === leader && view === 0 &&")] },
  },
  {
    template: "paxos",
    hasFixedLeaders: true,
    toleratesOnlyCrashes: true,
    stalls: { "needs the promises of all": [replacing("promises.length >= replica.quorum", "promises.length >= replicas")] },
  },
  {
    template: "mysticeti",
    hasFixedLeaders: true,
    stalls: { "never commits": [replacing('if (verdict !== "skip") replica.commit(verdict);', "")] },
  },
  {
    template: "bullshark",
    hasFixedLeaders: true,
    stalls: { "waits for a leader for ever": [replacing('!replica.waited("leader", timeout, round)', "true")] },
  },
];

export function protocolOf({ template }: Subject, mistake: readonly Edit[], { editsOf, wrap }: Variant): CustomProtocol {
  const file = inProject("packages", "core", "src", "protocols", "one-file", `${template}.ts`);
  const edits = [...mistake, ...(editsOf?.(readFileSync(file, "utf8")) ?? [])];
  const protocol = evaluated(edited(file, edits), file, {})["default"] as CustomProtocol;
  return wrap?.(protocol) ?? protocol;
}

/** One request, and one replica that fails from the start. Nothing else goes wrong, so `bounded-wait` judges the run. */
export function transcriptOf(name: string, { toleratesOnlyCrashes }: Subject, faulty: number): string {
  const core = [0, 1, 2].filter((id) => id !== faulty).join(", ");
  return `protocol: ${name}
liars: ${toleratesOnlyCrashes ? "none" : `${faulty} silent`}
delay to: 5 ms

script:
  ${toleratesOnlyCrashes ? `0 ms  kill ${faulty}` : ""}
  0 ms  client 0 submits "set x a"
  0 ms  end of faults; ${toleratesOnlyCrashes ? `${core} must finish; ` : ""}clients are idle
`;
}
