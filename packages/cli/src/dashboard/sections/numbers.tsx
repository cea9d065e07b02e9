import { glyphs, printable, shorten, timeSpan } from "@bft/basics/format";
import { distinct, range, replicaList, truthy, viewName } from "@bft/core";
import { wordsOf } from "@bft/core/protocols";
import {
  type Account,
  answerOf,
  chainOf,
  deceivedIn,
  isEmpty,
  type Lie,
  liesIn,
  outcomeOf,
  type Phase,
  resultsText,
  sendersIn,
  shownRound,
  tookMs,
} from "@bft/observe/account";
import { type Line, lineWidth, type Span, span, type Tone } from "../../terminal/line.ts";
import { type ColumnOf, column, columnsThatFit, headLine, tableLines } from "../../terminal/table.ts";
import { letterOf } from "../figure/cells.ts";
import { subjectOf } from "../figure/figure.tsx";
import type { DashboardState } from "../state.ts";
import { firstShown, type Height, Rows, section } from "./parts.tsx";

const SUBJECT_MIN = 30;

/** The list of the latest numbers. Each light stands for what one replica has sent or done. */
export const Numbers = section<Height & { readonly columns: number }>((state, { rows, columns }) => (
  <Rows of={numberLines(state, rows, columns)} width={columns} />
));

export function numberLines(
  { accounts, cluster, cursor, replay }: DashboardState,
  rows: number,
  columns: number,
): readonly Line[] {
  const room = rows - 1;
  if (accounts.length === 0 || room < 1) return [];
  const chosen = accounts.findIndex(({ seq }) => seq === cursor);
  const first = Math.max(0, chosen < 0 ? accounts.length - room : firstShown(accounts.length, room, chosen));
  const shown = accounts.slice(first, first + room);
  const [head, ...lines] = tableLines(columnsFor(cluster.facts.protocol, shown, columns - 1), shown);
  const pointer = (index: number) => span(shown[index]?.seq === replay.account?.seq ? glyphs.chosen : " ", "strong");
  return [[span(" "), ...head], ...lines.map((line, index) => [pointer(index), ...line])];
}

function columnsFor(protocol: string, accounts: readonly Account[], room: number): readonly ColumnOf<Account>[] {
  const words = wordsOf(protocol);
  const replicas = Math.max(...accounts.map(({ rules }) => rules.replicas));
  const lies = new Map(accounts.map((account) => [account, liesIn(account)]));
  const left = (title: string, width: number, priority: number, cell: (account: Account, lies: readonly Lie[]) => Span) =>
    column(title, width, priority, (account: Account) => cell(account, lies.get(account) ?? []), "left");
  const all = [
    column(words.seq, String(accounts.at(-1)?.seq).length, 100, ({ seq }: Account) => span(`${seq}`, "strong")),
    column(words.view, 4, 50, (account: Account) => span(viewText(account), "dim")),
    ...words.phases.map(({ name }, index) =>
      left(name, replicas, index === 0 ? 60 : 80 + index, (...of) => phaseLights(...of, index)),
    ),
    left("executed", replicas, 90, executedLights),
    column("took", 6, 40, (account: Account) => span(tookText(account), "dim")),
    left("operation", SUBJECT_MIN, 95, subject),
  ];
  const columns = columnsThatFit(all, room);
  const spare = room - lineWidth(headLine(columns));
  return columns.map((each) => (each.title === "operation" ? { ...each, width: each.width + spare } : each));
}

function viewText(account: Account): string {
  const view = shownRound(account)?.view ?? null;
  const last = account.acts.at(-1);
  const wanted = last?.kind === "change" && outcomeOf(account).kind === "open" ? last.view : null;
  return `${view === null ? "" : viewName(view)}${wanted === null ? "" : `→${viewName(wanted)}`}`;
}

function tookText(account: Account): string {
  // In a chain, an empty block stays open until the next request comes. Nobody has waited for it.
  const ms = isEmpty(account) && chainOf(account) !== null ? null : tookMs(account);
  return ms === null ? "" : timeSpan(ms);
}

/** In the first phase, a light says that the replica has the proposal. In the others, it says that it has voted. */
function phaseLights(account: Account, lies: readonly Lie[], index: number): Span {
  const act = shownRound(account);
  const phase = act?.phases[index];
  if (act === undefined || phase === undefined) return span("");
  const deceived = deceivedIn(account, act);
  const lit = index === 0 ? holdersIn(phase) : sendersIn(phase);
  const signs = range(account.rules.replicas).map((id) => {
    if (lies.some((lie) => lie.kind !== "false-reply" && lie.phase === phase && lie.replica === id)) return glyphs.lying;
    if (!lit.includes(id)) return act.down.includes(id) ? glyphs.down : glyphs.off;
    if (deceived.includes(id)) return glyphs.deceived;
    return id === act.leader ? glyphs.primary : glyphs.on;
  });
  return span(signs.join(""), toneOf(account, lies));
}

function holdersIn({ messages }: Phase): readonly number[] {
  return messages.flatMap(({ from, to, fate }) => (fate === "counted" || fate === "late" ? [from, to] : from));
}

function executedLights(account: Account, lies: readonly Lie[]): Span {
  const differ = distinct(account.executions.map(({ digest }) => digest)).length > 1;
  const signs = range(account.rules.replicas).map((id) => {
    const execution = account.executions.find(({ replica }) => replica === id);
    if (lies.some((lie) => lie.kind === "false-reply" && lie.replica === id)) return glyphs.lying;
    if (execution === undefined) return account.down.includes(id) ? glyphs.down : glyphs.off;
    return differ ? letterOf(account, execution.digest) : glyphs.on;
  });
  return span(signs.join(""), toneOf(account, lies));
}

/** Only a number without any liar is green. */
function toneOf(account: Account, lies: readonly Lie[]): Tone {
  const { kind } = outcomeOf(account);
  if (kind === "diverged" || kind === "misled") return "bad";
  if (lies.length > 0) return "lying";
  if (kind === "open") return "warn";
  return account.liars.size > 0 ? "plain" : "good";
}

function subject(account: Account, lies: readonly Lie[]): Span {
  const { kind } = outcomeOf(account);
  const liars = distinct(lies.map(({ replica }) => replica));
  const answer = answerOf(account);
  const result = answer === null ? "" : ` → ${printable(resultsText(answer.results))}`;
  const notes = truthy([
    kind === "diverged" && "DIVERGED",
    kind === "misled" && "WRONG ANSWER",
    liars.length > 0 && `${replicaList(liars)} lied`,
    account.acts.some((act) => act.kind === "change") && account.rules.words.viewChange,
    kind === "open" && "waits",
  ]);
  const what = shorten(subjectOf(account), notes.length > 0 ? 32 : 48) + (notes.length > 0 ? "" : result);
  const tone = toneOf(account, lies);
  return span(truthy([what, notes.join(", ")]).join(` ${glyphs.separator} `), tone === "good" ? "plain" : tone);
}
