import { unmetJson } from "@bft/basics/pass/judge";
import type { CounterexampleLines } from "./report.ts";
import { storedCounts } from "./stored.ts";
import type { TestVerdict } from "./verdict.ts";

/** What `bft test --json` prints. Programs rely on these names, so they must not change. */
export type VerdictJson = ReturnType<typeof verdictJson>;

export function verdictJson(verdict: TestVerdict) {
  return {
    outcome: verdict.outcome,
    inconclusive: verdict.isInconclusive,
    protocol: verdict.protocol,
    folder: verdict.folder,
    seeds: verdict.seeds,
    unit: verdict.unit,
    shards: verdict.shards,
    findings: verdict.findings.map(findingJson),
    absent: verdict.absent,
    replays: verdict.replays,
    tried: storedCounts(verdict),
    notTried: verdict.notTried,
    fields: verdict.fields,
    notTested: verdict.notTested,
    classic: verdict.singleShot,
    neverRan: verdict.neverRan,
    tooShort: verdict.tooShort,
    unconfirmedRuns: verdict.unconfirmedRuns,
    notes: verdict.notes,
    obstacles: verdict.obstacles,
    unmet: unmetJson(verdict.unmet),
    processorMs: verdict.cpuMs,
    live: verdict.live,
    application: verdict.application,
    interrupted: verdict.isInterrupted,
  };
}

function findingJson(finding: TestVerdict["findings"][number]) {
  const { isReplayed: _isReplayed, text: _text, formerIds: _formerIds, counterexample, suspects = [], ...shown } = finding;
  return { ...shown, story: plainText(counterexample), suspects };
}

function plainText(lines: CounterexampleLines): readonly string[] {
  return lines.map((line) => line.map(({ text }) => text).join(""));
}
