import { randomInt } from "node:crypto";
import { range, sum, truthy } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { FREEDOMS, merged, planFor, type SearchOptions, SLOW_RUNS, type Survey, seedFor } from "@bft/search";
import type { Plan } from "@bft/sim";
import type { Context } from "../command-line/command.js";
import { programNamed } from "../command-line/custom-code.js";
import type { Shard } from "../experiment/shard.js";
import { notTriedIn } from "../explore/lines.js";
import { processorMs } from "../explore/processor-time.js";
import { limitsOf, phaseLines, UNLISTED, unusedLiesIn } from "../explore/program-lines.js";
import { USUAL_BOUND } from "../explore/searching.js";
import { compileLess } from "../sim/engine.js";
import { ProgressLine } from "../sim/lines.js";
import { explaining, type PinTexts, pinsOf } from "../sim/subject.js";
import { timeSpan } from "../terminal/text.js";
import { withinBudget } from "../user-code/supervised.js";
import { Findings } from "./findings.js";
import { codeOf, prepareFolder } from "./folder.js";
import type { HuntNews, HuntOrder } from "./hunt.js";
import { triedText } from "./lines.js";
import type { Report } from "./report.js";
import { huntInThreads } from "./threads.js";

/** What the user asks of `bft test`. */
export interface TestOrder {
  readonly protocol: string;
  readonly folder: string;
  readonly texts: PinTexts;
  readonly faults: Pick<SearchOptions, "liars" | "crashes" | "mayGrow">;
  readonly budgetMs: number;
  readonly jobs: number;
  readonly seed: number | null;
  readonly shard: Shard | null;
  readonly known: ReadonlyMap<string, string>;
}

const SEED_MAX = 1_000_000;
/** The supervisor, which ends code that blocks, waits this much longer. On a busy machine, one stall takes minutes. */
const GRACE_MS = 300_000;
/** Shrinking comes on top of the budget. */
const SHRINKING = { share: 0.25, msMax: 60_000 };

/** Replays the kept findings, searches, and shrinks what is new. */
export async function runTest(order: TestOrder, context: Context): Promise<Report> {
  compileLess();
  const { protocol, folder, texts, faults, budgetMs, shard } = order;
  const pins = await pinsOf(texts);
  const plan = explaining("the search", () => planFor(pins, []));
  const options = JSON.stringify({ ...texts, ...faults, searches: budgetMs > 0 });
  const test = { protocol, code: codeOf(protocol), release: context.version, options, seed: order.seed };
  const program = programNamed(protocol);
  if (program?.core.toleratesLies === true) context.output.lines(phaseLines(program));
  prepareFolder(folder);

  const seed = order.seed ?? 1 + randomInt(SEED_MAX);
  const { stopped } = context.signals();
  const findings = new Findings(folder, protocol, pins.without ?? []);
  const line = new ProgressLine(true);
  const news = await withinBudget(GRACE_MS, async () => {
    await findings.replayKept(stopped, (file) => line.update(() => `replaying ${file}`));
    if (budgetMs === 0 || stopped()) return [];
    return withinBudget(budgetMs + GRACE_MS, () => search({ ...order, seed }, findings, line, context));
  }).finally(() => line.clear());
  const isInterrupted = stopped();
  const shrinkingMs = Math.min(SHRINKING.share * budgetMs, SHRINKING.msMax);
  const entries = await withinBudget(shrinkingMs + GRACE_MS, async () => {
    await findings.shrink(shrinkingMs, stopped);
    return findings.finish(order.known);
  });

  const survey = merged(news.map((each) => each.survey));
  return {
    test,
    shard,
    isProgram: program !== null,
    seed,
    isInterrupted,
    replays: findings.replays,
    findings: entries,
    tried: triedIn(news),
    ...gapsOf(plan, survey),
    unused: truthy(news.map(({ unused }) => unused)),
    obstacles: truthy([
      survey.program?.different,
      news.some(({ isStuck }) => isStuck) &&
        "a run did not end, minutes after the budget; look for an endless loop in the protocol",
    ]),
    endedAt: Date.now(),
    processorMs: Math.round(processorMs()),
  };
}

async function search(order: TestOrder & { seed: number }, findings: Findings, line: ProgressLine, { signals }: Context) {
  const { texts, faults, budgetMs, jobs, seed, known } = order;
  const shard = order.shard?.index ?? 1;
  const orderFor = (thread: number): HuntOrder => ({
    texts,
    budgetMs,
    stale: findings.stale,
    // The complete search would do the same everywhere.
    options: { ...faults, seed: seedFor(seed, `${shard} ${thread}`), bound: shard === 1 && thread === 0 ? USUAL_BOUND : null },
  });
  const beganMs = performance.now();
  const news = await huntInThreads(orderFor(0), range(jobs).slice(1).map(orderFor), {
    stopped: signals().stopped,
    onSighting: (sighting) => findings.add(sighting),
    onNews(all) {
      const elapsedMs = performance.now() - beganMs;
      const found = findings.count(known);
      const counts = `${found.new} new, ${found.known} known`;
      line.update(() => `${timeSpan(elapsedMs)} of ${timeSpan(budgetMs)} · ${counts} · ${triedText(triedIn(all))}`);
    },
  });
  return news;
}

function triedIn(news: readonly HuntNews[]): Report["tried"] {
  const { viewByView, complete, randomRuns, randomPlans, crashRuns, slowRuns } = merged(news.map(({ survey }) => survey));
  return {
    views: viewByView?.views ?? 0,
    runs: randomRuns + randomPlans + crashRuns + slowRuns,
    unexamined: sum(news, ({ skipped }) => skipped),
    unconfirmed: complete.unconfirmed + (viewByView?.unconfirmed ?? 0),
  };
}

function gapsOf(plan: Plan, survey: Survey): Pick<Report, "notTried" | "notTested"> {
  const program = programNamed(plan.protocol);
  const lies = program === null || survey.program === undefined ? [] : unusedLiesIn(program, survey.program);
  const lacksSlowLinks = program === null && protocolNamed(plan.protocol).usesRuntime === true && survey.slowRuns < SLOW_RUNS;
  return {
    notTried: truthy([
      ...notTriedIn({ survey, plan }).map(({ fault }) => FREEDOMS[fault]),
      lacksSlowLinks && "slow links",
      ...lies.map((name) => `the lie ${name}`),
    ]),
    notTested: [
      ...(plan.without ?? []).map((name) => `what ${name} would find`),
      ...(program === null ? [] : [...limitsOf(program), ...(program.declared?.notTested ?? [UNLISTED])]),
    ],
  };
}
