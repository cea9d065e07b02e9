import { range, type TraceEvent, without } from "@bft/core";
import {
  type Account,
  type AccountStep,
  batchName,
  outcomeOf,
  shownRound,
  stepsOf,
  subjectName,
  summaryOf,
} from "@bft/observe/account";
import type { Chart, ChartMessage } from "@bft/observe/chart";
import { buildChart } from "@bft/observe/chart/build";
import { gridLines } from "../../src/dashboard/figure/grid.ts";
import { lineText } from "../../src/terminal/line.ts";
import { falseCells } from "./cell-claims.ts";
import { falseSentences } from "./claims.ts";
import { isTrueItem } from "./history-claims.ts";
import type { Played } from "./played.ts";
import type { Look } from "./random-run.ts";
import { historyOf, rowOf } from "./screens.ts";
import { type Said, Truth } from "./truth.ts";

// The claims about the figure, the list, the chart and the history of a run.

/** The figure as a reader sees it: the text of each cell by column and row, and the batch behind each letter. */
function readFigure(account: Account, step: AccountStep) {
  const [head = "", , ...rows] = gridLines(account, step, { columns: 300, rows: 40, data: null }).map(lineText);
  const starts = [0, ...[...head.matchAll(/\S+( \S+)*/g)].map(({ index }) => index)];
  const cells = starts.map((from, column) => rows.map((row) => row.slice(from, starts[column + 1]).trim()));
  const names = new Map(
    [...(rows.at(-1) ?? "").matchAll(/([A-H]) = (.*?)(?: {3}|$)/g)].map(([, letter, name]) => [letter, name]),
  );
  return { cells, nameOf: (letter: string) => names.get(letter.toUpperCase()) ?? `the unknown letter ${letter}` };
}

/** A count below the quorum counts the capital letters beside it. If they differ, it says which. */
function isCountTrue(count: string, signs: readonly string[]): boolean {
  const [, have, letter] = /^(\d+)\/\d+(?: for ([A-Z]))?$/.exec(count) ?? [];
  const counted = signs.filter((sign) => /[A-Z]/.test(sign));
  if (have === undefined) return count.endsWith("✓");
  return (
    Number(have) === counted.filter((sign) => sign === (letter ?? counted[0])).length && (!!letter || new Set(counted).size < 2)
  );
}

function falseLights(account: Account, step: AccountStep, truth: Truth): readonly string[] {
  const act = account.acts[step.act];
  if (act?.kind !== "round") return [];
  const { view, phases } = act;
  const { quorum, replicas } = account.rules;
  const { cells, nameOf } = readFigure(account, step);
  const sent = (place: number, letter: string, from: number, to: number) =>
    truth
      .messages(place, view, nameOf(letter))
      .some((each) => each.from === from && (from === to || each.to.includes(to) || truth.hasTaken(to, each)));

  function isTrue(cell: string, place: number, id: number): boolean {
    if (cell === "") return truth.hasCrashed(id);
    if (cell.includes(" to "))
      return cell.split(", ").every((part) => {
        const [letter = "", , ...to] = part.split(" ");
        return (to[0] === "all" ? range(replicas).filter((each) => each !== id) : to.map(Number)).every((each) =>
          sent(place, letter, id, each),
        );
      });
    if (place === 0)
      return (
        /[A-H]/.test(cell) === truth.voters(id, 0, view, /[A-H]/.test(cell) ? nameOf(cell) : null).length > 0 ||
        /[a-h✗]/.test(cell) ||
        truth.hasCrashed(id)
      );
    const [marks = "", count = ""] = cell.split("  ");
    const signs = marks.split(" ");
    if (count === "")
      return truth.hasCrashed(id) || !truth.messages(place, view).some(({ from, to }) => from === id && to.length > 0);
    const most = Math.max(...signs.map((sign) => (/[A-H]/.test(sign) ? signs.filter((each) => each === sign).length : 0)));
    const hasArrived = (from: number) => truth.voters(id, place, view, null).includes(from);
    return (
      count.endsWith("✓") === most >= quorum &&
      isCountTrue(count, signs) &&
      signs.every((sign, from) => {
        if (/[A-H]/.test(sign)) return truth.voters(id, place, view, nameOf(sign)).includes(from);
        if (/[a-h]/.test(sign)) return sent(place, sign, from, id);
        if (sign === "○") return truth.hasCrashed(from);
        // A vote that has arrived must not look missing. A replica that was down counts nothing until the decision.
        return sign === "✗" || from === id || !hasArrived(from) || truth.hasCrashed(id) || truth.hasCrashed(from);
      })
    );
  }

  /** The machine knows whose commits it has counted. */
  function agreesWithMachine(id: number): boolean {
    const own = truth.run.protocol === "pbft" ? truth.run.quorums?.get(`${id} ${account.seq}`) : undefined;
    const cell = cells[3]?.[id] ?? "";
    if (
      own?.view !== view ||
      step.reached < 3 ||
      !cell.endsWith("✓") ||
      truth.hasCrashed(id) ||
      truth.events !== truth.run.events
    )
      return true;
    return own.commits.every((from) => /[A-Ha-h]/.test(cell.split(" ")[from] ?? ""));
  }

  function isReplyTrue(cell: string, id: number): boolean {
    if (cell.startsWith("▲")) return truth.wasSetToLie(id) && truth.hasReplied(id, cell.slice(2));
    if (cell.endsWith(" skipped") && !cell.startsWith("fetches")) return truth.hasSkipped(id, nameOf(cell[0] ?? ""));
    if (cell.startsWith("fetches ")) return truth.hasExecuted(id, nameOf(cell[8] ?? ""));
    return /^[A-H]/.test(cell)
      ? truth.hasExecuted(id, nameOf(cell[0] ?? ""))
      : truth.executed.every(({ replica }) => replica !== id);
  }

  const isAccepted = step.reached > phases.length && cells.at(-1)?.[replicas]?.endsWith("✓");
  if (isAccepted && truth.all("answered").every(({ seq }) => seq !== account.seq)) return ["the client has accepted nothing"];
  return range(replicas).flatMap((id) => {
    const role = cells[0]?.[id] ?? "";
    const checks = [
      (!role.includes("down") || truth.hasCrashed(id)) && (!role.includes("▲") || truth.wasSetToLie(id)),
      ...range(Math.min(step.reached, phases.length)).map((place) => isTrue(cells[place + 1]?.[id] ?? "", place, id)),
      step.reached <= phases.length || isReplyTrue(cells.at(-1)?.[id] ?? "", id),
      agreesWithMachine(id),
    ];
    return checks.flatMap((holds, column) => (holds ? [] : `replica ${id}, column ${column}: ${cells[column]?.[id]}`));
  });
}

/** The row of a number in the list: lies and divergence must show, and only there. */
function falseRow(account: Account, truth: Truth): readonly string[] {
  const row = rowOf(account, truth.run.protocol);
  const text = lineText(row);
  const lights = text.match(/(?<= )[●◆▲△○·A-H]{3,}(?= )/g) ?? [];
  const view = account.acts.findLast(({ kind }) => kind === "round")?.view ?? null;
  const [, named] = /^\D*\d+ +(\d+) /.exec(text) ?? [];
  const namedView = named === undefined ? view : Number(named);
  const areVotesTrue = lights.slice(1, -1).every((cell, index) =>
    [...cell].every((sign, id) => {
      const hasVoted = truth.messages(index + 1, namedView).some(({ from }) => from === id);
      return /[●◆▲△]/.test(sign) ? hasVoted : !hasVoted || truth.hasCrashed(id);
    }),
  );
  const areExecutionsTrue = [...(lights.at(-1) ?? "")].every(
    (sign, id) => sign === "▲" || /[●A-H]/.test(sign) === truth.executed.some(({ replica }) => replica === id),
  );
  const hasLie = range(truth.run.replicas).some((id) => truth.isTwoFaced(id, view ?? 0) && !truth.hasCrashed(id));
  const isGreen = row.some(({ tone }) => tone === "good");
  const isMarked = !truth.hasDiverged || text.includes("DIVERGED");
  return areVotesTrue && areExecutionsTrue && isMarked && (!hasLie || (!isGreen && text.includes("lied"))) ? [] : [text];
}

/** No two batches have one name, and the title names each batch that a correct replica has executed. */
function falseNames(account: Account, truth: Truth): readonly string[] {
  const names = account.batches.map(({ digest }) => batchName(account, digest));
  const title = subjectName(account);
  const isInTitle = (digest: string) => title.split(" vs ").some((name) => name.endsWith("…") || truth.isCalled(digest, name));
  const isTitleTrue = truth.executed.every(({ replica, digest }) => truth.wasSetToLie(replica) || isInTitle(digest));
  return [...(new Set(names).size < names.length ? [names.join(" = ")] : []), ...(isTitleTrue ? [] : [`the title ${title}`])];
}

/** An arrow crosses no cut that the chart shows, and each message that a cut has stopped has that cut above it. */
function falseArrows({ messages, marks, lanes }: Chart): readonly string[] {
  const isCut = ({ from, to, sentRow }: ChartMessage) =>
    marks
      .filter(({ kind, lane, row }) => lane === from && row <= sentRow && (kind === "link" || kind === "started"))
      .findLast(({ kind, text }) => kind === "started" || text.split(":")[0]?.match(/\d+/g)?.includes(String(lanes[to]?.id)))
      ?.text.endsWith(": cut") === true;
  const hasAnswered = ({ to, view, digest }: ChartMessage) =>
    messages.some((each) => each.from === to && each.phase === "prepare" && each.view === view && each.digest === digest);
  const isTaken = ({ id, to }: ChartMessage) =>
    messages.some((each) => each.id === id && each.to === to && each.fate === "taken");
  return messages.flatMap((message) => {
    const { from, to, label, phase, arrivedRow, because } = message;
    if (lanes[from]?.role !== "replica" || lanes[to]?.role !== "replica") return [];
    const name = `the ${label} from ${lanes[from]?.name} to ${lanes[to]?.name}`;
    if (isCut(message) && arrivedRow !== null) return `${name} crosses a cut`;
    if (because === "its link is cut" && !isCut(message)) return `${name} is lost at a cut that is not drawn`;
    // A new-view contains pre-prepares too.
    const isAnnounced = messages.some((each) => each.phase === "new-view" && each.view === message.view);
    const isUsed = phase === "pre-prepare" && because === "duplicate" && !isAnnounced && hasAnswered(message);
    return isUsed && !isTaken(message) ? `${name} is called too late, but was answered` : [];
  });
}

function falseChart(run: Played, truth: Truth, place: Parameters<typeof falseSentences>[1]): readonly string[] {
  const drawn = buildChart({ ...run, faults: 1 }, { kind: "seq", seq: truth.seq }, (observe) => run.events.forEach(observe));
  if (!drawn.ok) return [];
  const { findings = [], marks, messages, lanes } = drawn.chart;
  const executions = marks.filter(({ kind }) => kind === "executed");
  return [
    ...falseArrows(drawn.chart),
    ...findings.flatMap((text) => falseSentences(text, place)),
    ...(truth.hasDiverged && new Set(executions.map(({ text }) => text)).size < 2 ? ["the executions look equal"] : []),
    ...messages.flatMap(({ lying, from, label }) =>
      lying && !truth.wasSetToLie(lanes[from]?.id ?? -1) ? `an honest ${label} is marked` : [],
    ),
    ...messages.flatMap(({ detail }) => (/another batch|[0-9a-f]{8}/.test(detail ?? "") ? `a batch is called ${detail}` : [])),
  ];
}

/** The votes that the figure has shown with this fate. */
function votesIn({ acts }: Account, wanted: "counted" | "refused"): readonly string[] {
  return acts.flatMap(({ kind, view, phases }) =>
    phases.flatMap(({ name, messages }) =>
      messages.flatMap(({ from, to, says, fate }) => (fate === wanted ? `${kind} ${view} ${name} ${from}>${to} ${says}` : [])),
    ),
  );
}

/** A PBFT backup holds a proposal while it waits for vouchers. If it then finds a forged request, it drops the proposal. */
function droppedAsForged(truth: Truth, events: readonly TraceEvent[]): readonly string[] {
  return events.flatMap((event) => {
    if (event.kind !== "dropped" || event.id !== null || event.reason !== "request-signature-invalid") return [];
    const hasVoted = ({ view, digest }: Said) =>
      truth.messages(1, view).some((vote) => vote.from === event.replica && vote.digest === digest);
    const held = truth.messages(0, null).filter((each) => event.from === `replica ${each.from}` && !hasVoted(each));
    return held.flatMap(({ view, from, digest }) =>
      ["pre-prepare", "prepare"].map((name) => `round ${view} ${name} ${from}>${event.replica} ${digest}`),
    );
  });
}

function falseSummary(account: Account, truth: Truth): readonly string[] {
  const sentences = outcomeOf(account).kind === "open" ? [] : summaryOf(account);
  const viewOf = (kind: string) => (kind === "plain" ? (shownRound(account)?.view ?? null) : null);
  const where = { ...account.rules, request: account.request, truth, place: 1 };
  return sentences.flatMap(({ kind, text }) => falseSentences(text, { ...where, view: viewOf(kind) }));
}

function falseAccount(account: Account, truth: Truth): readonly string[] {
  const steps = stepsOf(account);
  const where = { ...account.rules, request: account.request, truth };
  const inSteps = steps.flatMap((step, index) => {
    const act = account.acts[step.act];
    const view = step.name === "outcome" ? null : (act?.view ?? null);
    const found = falseSentences(step.text, { ...where, view, place: act?.kind === "round" ? step.reached - 1 : -1 });
    const endsAct = step.act !== steps[index + 1]?.act;
    return endsAct ? [...found, ...falseLights(account, step, truth), ...falseCells(account, step, truth)] : found;
  });
  const hasChart = truth.events === truth.run.events && (account.liars.size > 0 || truth.all("link-fault").length > 0);
  const inChart = hasChart ? falseChart(truth.run, truth, { ...where, view: null, place: 1 }) : [];
  return [...falseRow(account, truth), ...falseNames(account, truth), ...inSteps, ...falseSummary(account, truth), ...inChart];
}

/** Only a restart of its receiver, or a forged request, takes away a vote that an earlier look has shown. */
function vanishedVotes(account: Account, truth: Truth, earlier: Look): readonly string[] {
  const before = earlier.accounts.find(({ seq }) => seq === account.seq);
  if (before === undefined) return [];
  const since = truth.events.slice(earlier.events.length);
  const forged = droppedAsForged(truth, since);
  const refused = votesIn(account, "refused").filter((vote) => forged.includes(vote));
  const restarted = since.flatMap((event) => (event.kind === "started" ? `>${event.replica} ` : []));
  const lasting = votesIn(before, "counted").filter((vote) => !restarted.some((receiver) => vote.includes(receiver)));
  return without(lasting, ...votesIn(account, "counted"), ...refused).map((vote) => `${vote} has disappeared`);
}

/** Everything in these looks that is false, or that no claim knows. */
export function falseClaimsOfRun(run: Played, looks: readonly Look[]): readonly string[] {
  return looks.flatMap(({ events, accounts, dashboard }, index) => {
    const earlier = looks[index - 1];
    const inAccounts = accounts.flatMap((account) => {
      const truth = new Truth(run, account.seq, events);
      const found = [...falseAccount(account, truth), ...(earlier ? vanishedVotes(account, truth, earlier) : [])];
      return found.map((problem) => `number ${account.seq} after ${events.length} events: ${problem}`);
    });
    const rows = dashboard === null ? [] : historyOf(dashboard, 100);
    return [...inAccounts, ...rows.filter((row) => !isTrueItem(new Truth(run, 0, events), row))];
  });
}
