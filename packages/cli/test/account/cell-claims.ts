import { range } from "@bft/core";
import type { Account, AccountStep } from "@bft/observe/account";
import { requestTable } from "../../src/dashboard/overview/request-table.ts";
import { answerIn, type Truth } from "./truth.ts";

/** Where a cell of the first page stands. `place` is 0 for the proposal, and 1 or 2 for a vote. */
interface CellPlace {
  readonly truth: Truth;
  readonly id: number;
  readonly view: number | null;
  readonly place: number;
  readonly quorum: number;
}

type CellClaim = readonly [pattern: RegExp, holds: (place: CellPlace, ...groups: string[]) => boolean];

const sentBy = ({ truth, id, view, place }: CellPlace, name: string | null = null) =>
  truth.messages(place, view, name).filter(({ from }) => from === id);
/** A name that is cut says nothing that could be false. */
const named = (name: string) => (name.endsWith("…") || name === "it" ? null : name);
const hasExecuted = ({ truth, id }: CellPlace, name: string | null) =>
  name === null ? truth.executed.some(({ replica }) => replica === id) : truth.hasExecuted(id, name);

/** The most votes for one proposal that have reached the replica. */
function mostVotes({ truth, id, view, place }: CellPlace): number {
  const taken = truth.messages(place, view).filter((each) => truth.hasTaken(id, each));
  return Math.max(
    0,
    ...taken.map(({ digest }) => new Set(taken.flatMap((each) => (each.digest === digest ? each.from : []))).size),
  );
}

function areSlots(slots: string, have: string, needed: number): boolean {
  return slots === "" || slots === `${"●".repeat(Number(have))}${"○".repeat(Math.max(0, needed - Number(have)))} `;
}

const isShortOf = (p: CellPlace, slots: string, have: string, needed = `${p.quorum}`) =>
  Number(needed) === p.quorum && Number(have) < p.quorum && Number(have) <= mostVotes(p) && areSlots(slots, have, p.quorum);

const VOTES: readonly CellClaim[] = [
  [
    /^(●+ |)(\d+)(?: votes: a quorum| votes ✓| ✓)$/,
    (p, slots, have) => +have >= p.quorum && +have <= mostVotes(p) && areSlots(slots, have, p.quorum),
  ],
  [/^(\d+) votes?$/, (p, have) => +have <= mostVotes(p) && +have < p.quorum],
  [/^([●○]+ |)(\d+)(?: of (\d+) needed)$/, isShortOf],
  [/^([●○]+ |)(\d+), needs (\d+)$/, isShortOf],
  [/^○+$/, (p) => mostVotes(p) < p.quorum || p.truth.wasFaulty(p.id)],
  [/^([●○]+ )only (\d+)$/, isShortOf],
  [/^votes (?:twice|\d times)$/, (p) => new Set(sentBy(p).map(({ digest }) => digest)).size > 1],
  [/^(?:sends its )?vote to replica (\d+)$/, (p, to) => sentBy(p).some((each) => each.to.includes(Number(to)))],
  [/^votes$/, (p) => sentBy(p).length > 0],
  [/^no vote$/, (p) => sentBy(p).every(({ to }) => to.length === 0) || p.truth.wasFaulty(p.id)],
  [/^votes for (.*)$/, (p, name) => p.truth.wasSetToLie(p.id) && sentBy(p, named(name)).length > 0],
  [/^(?:false vote|is refused|sends an invalid \S+)$/, (p) => p.truth.wasSetToLie(p.id) && sentBy(p).length > 0],
];

const PROPOSALS: readonly CellClaim[] = [
  [/^(?:sends \d different|two|\d) proposals$/, (p) => new Set(sentBy(p).map(({ digest }) => digest)).size > 1],
  [/^(?:is refused|sends an invalid \S+)$/, (p) => p.truth.wasSetToLie(p.id) && sentBy(p).length > 0],
  [/^proposes (.*)$/, (p, name) => sentBy(p, named(name)).length > 0],
  [/^gets nothing$/, ({ truth, id, view }) => truth.voters(id, 0, view, null).length === 0 || truth.wasFaulty(id)],
  [/^(?:refuses it|(?:has )?moved on)$/, ({ truth, id }) => truth.all("dropped").some(({ replica }) => replica === id)],
  [/^(?:gets )?(.*)$/, ({ truth, id, view }, name) => truth.voters(id, 0, view, named(name)).length > 0],
];

const proposalsAt = ({ truth, id, view }: CellPlace) =>
  truth.messages(0, view).flatMap((each) => (truth.hasTaken(id, each) ? each.digest : []));
const executedBy = ({ truth, id }: CellPlace) => truth.executed.flatMap(({ replica, digest }) => (replica === id ? digest : []));

/** "it" is the proposal that the replica got in this view. If it got none, "it" is the request in the title. */
function hasExecutedItsProposal(place: CellPlace): boolean {
  const got = proposalsAt(place);
  return executedBy(place).some((digest) => (got.length === 0 ? !place.truth.hasDiverged : got.includes(digest)));
}

const REPLIES: readonly CellClaim[] = [
  [/^(?:falsely )?replies "?(.*?)"?$/, ({ truth, id }, value) => truth.wasSetToLie(id) && truth.hasReplied(id, value)],
  [/^false reply$/, ({ truth, id }) => truth.wasSetToLie(id)],
  [/^(?:has not executed it|not yet)$/, (p) => !hasExecuted(p, null)],
  [/^caught up after its restart$/, (p) => p.truth.hasCrashed(p.id) && hasExecuted(p, null)],
  [/^caught up(?: from the others)?$/, (p) => p.truth.hasLearned(p.id)],
  [
    /^skips it(?: (.*))?$/,
    ({ truth, id }, how) =>
      truth.executed.some((each) => each.replica === id && each.requests.length === 0) &&
      (!how || truth.isSkipTrue(id, undefined, how)),
  ],
  [
    /^executes a part(?: of it)?$/,
    ({ truth, id }) => truth.executed.some((each) => each.replica === id && each.requests.length > 0 && each.skipped),
  ],
  [/^fetches another$/, (p) => hasExecuted(p, null) && proposalsAt(p).some((digest) => !executedBy(p).includes(digest))],
  [/^executes it$/, hasExecutedItsProposal],
  [/^(?:fetches and executes|fetches|executes) (.*)$/, (p, name) => hasExecuted(p, named(name))],
];

const hasSent = ({ truth, id }: CellPlace, ...kinds: string[]) =>
  truth.all("sent").some(({ replica, statement }) => replica === id && kinds.includes(statement.kind));
const hasEntered = ({ truth, id, view }: CellPlace) =>
  truth.all("view-entered").some((each) => each.replica === id && each.view === view);

const CHANGES: readonly CellClaim[] = [
  [/^asks for view (\d+)$/, (p, view) => Number(view) === p.view && hasSent(p, "view-change")],
  [/^(○+)$/, (p, slots) => slots.length === p.quorum],
  [/^asks for votes$/, (p) => hasSent(p, "candidate")],
  [/^times out$/, (p) => hasSent(p, "other") && p.truth.hasTimedOut(p.id)],
  [/^gives up$/, (p) => hasSent(p, "other")],
  [/^votes$/, (p) => hasSent(p, "promise")],
  [
    /^no vote$/,
    ({ truth, id, view }) =>
      !truth.all("sent").some(({ replica, statement: s }) => replica === id && s.kind === "promise" && s.view === view) ||
      truth.wasFaulty(id),
  ],
  [/^begins view (\d+)$/, (p, view) => Number(view) === p.view && hasSent(p, "new-view")],
  [/^enters view (\d+)$/, (p, view) => Number(view) === p.view && hasEntered(p)],
  [/^(?:is refused|sends an invalid \S+)$/, ({ truth, id }) => truth.wasSetToLie(id)],
  [
    /^([●○]+ |)(?:only )?(\d+)/,
    (p, slots, have) =>
      areSlots(slots, have, p.quorum) && (p.truth.run.protocol !== "pbft" || Number(have) <= p.truth.askers(p.id, p.view).length),
  ],
];

function holds(claims: readonly CellClaim[], text: string, place: CellPlace): boolean {
  const [known, isTrue] = claims.find(([pattern]) => pattern.test(text)) ?? [];
  return isTrue?.(place, ...(known?.exec(text)?.slice(1) ?? [])) ?? false;
}

function isRoleTrue(role: string, { truth, id, view }: CellPlace, isRound: boolean): boolean {
  const proposes = truth.messages(0, view).some(({ from }) => from === id);
  if (role.endsWith(" down")) return truth.hasCrashed(id);
  if (/lies|liar/.test(role) && !truth.wasSetToLie(id)) return false;
  if (role.endsWith("deceived")) return truth.said.some(({ from }) => truth.isTwoFaced(from));
  return !isRound || !/^(primary|leader|proposer)/.test(role) || proposes;
}

/** Returns each wording of each cell of the first page that is false, or that no claim knows. */
export function falseCells(account: Account, step: AccountStep, truth: Truth): readonly string[] {
  const act = account.acts[step.act];
  if (act === undefined) return [];
  const { rows, client } = requestTable(account, step, true);
  const claimsAt = (place: number) => {
    if (act.kind === "change") return CHANGES;
    return place === act.phases.length ? REPLIES : place === 0 ? PROPOSALS : VOTES;
  };
  const cells = rows.flatMap(({ id, role, cells }) => {
    const where = { truth, id, view: act.view, quorum: account.rules.quorum, place: 0 };
    const roleText = `${role.name} ${role.remark?.[0] ?? ""}`.trim();
    const wrong = range(step.reached).flatMap((place) =>
      (cells[place]?.wordings ?? []).filter((text) => !holds(claimsAt(place), text, { ...where, place })),
    );
    return [...(isRoleTrue(roleText, where, act.kind === "round") ? [] : [roleText]), ...wrong].map(
      (text) => `replica ${id}: ${text}`,
    );
  });
  const [, accepted] = /accepts "?(.*?)"?$/.exec(client?.wordings[0] ?? "") ?? [];
  const isAnswered = truth.all("answered").some((event) => event.seq === truth.seq && answerIn(event) === accepted);
  return accepted === undefined || isAnswered ? cells : [...cells, `the client: accepts ${accepted}`];
}
