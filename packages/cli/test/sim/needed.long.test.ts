import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { range } from "@bft/core";
import { type Counterexample, explainPlan } from "@bft/counterexamples";
import { keptTranscript, type Plan, parseTranscript, simulate, writeTranscript } from "@bft/sim";
import { allowCustomModules, loadOwnProtocol } from "@bft/testing/user-code/custom-code";
import { expect } from "chai";
import { REPORT_CASES, type ReportCase, writeCase } from "../../../../bench/reports/cases.ts";
import { scaled } from "../../../../test/support/profile.ts";

// Holds a report against the lines of its transcript, which it reads as text.

const IN_CI = ["hotstuff-lock-compares-heights", "jolteon-volatile-vote", "pbft-page-accepts-anything-in-new-view"];

/** A lie or a restart, in the line with this index. A lie can also be a vote inside a certificate. */
type Deed = Readonly<{ index: number; replica: number; kind: string | null; view?: string | undefined }>;

/** Of the message itself, and not of a record in it. */
const viewIn = (text: string) => /^[^{]*\{?[^{]*?\b(?:view|round): (\d+)/.exec(text)?.[1];

function deedsIn(lines: readonly string[]): readonly Deed[] {
  const liars = (lines.find((line) => line.startsWith("liars:"))?.match(/\d+/g) ?? []).map(Number);
  return lines.flatMap((line, index): Deed[] => {
    const [, restarted] = / ms {2}restart (\d+)/.exec(line) ?? [];
    if (restarted !== undefined) return [{ index, replica: Number(restarted), kind: null }];
    const [, liar, kind] = / ms {2}liar (\d+) tells [\d, ]+: (?:bft:)?([\w-]+)/.exec(line) ?? [];
    if (kind === undefined) return [];
    const votes = [...line.matchAll(/\$kind: "([\w-]+)", \$from: (\d+|\[[\d, ]+\])([^$]*)/g)].flatMap(
      ([, vote = "", from = "", fields = ""]) =>
        liars
          .filter((id) => [JSON.parse(from)].flat().includes(id))
          .map((replica) => ({ index, replica, kind: vote, view: viewIn(fields) })),
    );
    // With `forward`, a liar only passes on a certificate.
    return kind === "forward" ? votes : [{ index, replica: Number(liar), kind, view: viewIn(line) }, ...votes];
  });
}

const withoutRanges = (text: string) =>
  text.replace(/(?<=^Replicas )(\d+) to (\d+)/, (_, from, to) => range(to - from + 1, Number(from)).join(", "));

/** Counts only what even a long report prints. */
function isNamed({ scenes, grid }: Counterexample, { replica, kind, view }: Deed): boolean {
  const namesView = (text: string) =>
    view === undefined || new RegExp(`(@|(view|round)s? (\\d+, |\\d+ and )*)${view}\\b|s between`).test(text);
  const sentences = scenes.flatMap(({ label, beats }) =>
    beats.filter(({ isOptional, text }) => !isOptional && namesView(`${label} ${text}`)).map(({ text }) => withoutRanges(text)),
  );
  const column = grid.columns.findIndex(({ replicas }) => replicas.includes(replica));
  const cells = grid.rows.flatMap(({ label, cells: row }) =>
    (row?.[column] ?? []).map(({ text }) => text).filter((text) => namesView(`${label} ${text}`)),
  );
  if (kind === null)
    return (
      cells.some((text) => /starts/.test(text)) ||
      sentences.some((text) => new RegExp(`\\b${replica}\\b[^.]*(start|stop)`).test(text))
    );
  const verbs = grid.legend.filter((entry) => entry.split(/ = sends | or /).includes(kind)).map((entry) => entry.split(" ")[0]);
  const says = new RegExp(
    `(^All|\\b${replica}(?: and \\d+|, \\d+)*) (also )?(sends?|signs?) [^.]*?\\b${kind}\\b|\\b${replica} signs .* in its ${kind}\\.`,
  );
  return sentences.some((text) => says.test(text)) || cells.some((text) => [kind, ...verbs].includes(text.split(" ")[0]));
}

describe("the report of a transcript in the benchmark", () => {
  let folder: string;
  before(() => {
    folder = mkdtempSync(path.join(tmpdir(), "bft-needed-"));
    allowCustomModules();
  });
  after(() => rmSync(folder, { recursive: true }));

  function planOf(lines: readonly string[]): Plan {
    const parsed = parseTranscript(lines.join("\n"));
    return parsed.ok ? parsed.transcript.plan : expect.fail(parsed.error);
  }

  function explained(subject: ReportCase) {
    const { protocol, transcript } = writeCase(subject, mkdtempSync(path.join(folder, "case-")));
    loadOwnProtocol(protocol);
    const plan = planOf([transcript]);
    const report = explainPlan(plan) ?? expect.fail("the run has no violation");
    // Old transcripts have the bytes of a lie, and new ones its fields.
    const lines = writeTranscript({ ...keptTranscript(subject.name, plan, report.violation), trace: null }).split("\n");
    const isNeeded = ({ index }: Deed) =>
      simulate(planOf(lines.toSpliced(index, 1))).violation?.checker !== report.violation.checker;
    const missingIn = (some: Counterexample) => deedsIn(lines).filter((deed) => !isNamed(some, deed) && isNeeded(deed));
    return { report, missingIn };
  }

  for (const subject of REPORT_CASES.filter(({ name }) => scaled(IN_CI.includes(name), true)))
    it(`names each lie and each restart without which ${subject.name} passes`, () => {
      const { report, missingIn } = explained(subject);
      expect(missingIn(report)).to.deep.equal([]);
    });

  it("would be refuted without its picture and its story", () => {
    const { report, missingIn } = explained(REPORT_CASES.find(({ name }) => name === "jolteon-volatile-vote") ?? expect.fail());
    const bare = { ...report, grid: { ...report.grid, rows: [] }, scenes: report.scenes.slice(0, 1) };
    expect(missingIn(bare).map(({ kind }) => kind)).to.include(null);
  });
});
