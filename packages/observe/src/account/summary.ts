import {
  amountText,
  ascending,
  capital,
  EMPTY_DIGEST,
  listed,
  moreThanFaulty,
  replicaList,
  replicasDo,
  truthy,
  without,
} from "@bft/core";
import { type Account, type Act, answerOf, correctExecutions, tallyOf, toldIn } from "./account.ts";
import { chainOf, chainText } from "./chain.ts";
import { type Finding, findingsOf, lieFinding } from "./findings.ts";
import { hiddenLiesIn } from "./hidden-lies.ts";
import { type Lie, liesIn, outcomeOf } from "./lies.ts";
import { changeBefore, decidedByText, learnedText, shownRound } from "./proof.ts";
import type { AccountSentence } from "./steps.ts";
import { answerText, batchText, carriedText, caughtUpText, executionWords, proposerRole, winnersIn } from "./words.ts";

/** One sentence of a summary. */
export interface SummarySentence extends AccountSentence {
  /** If there is no room for all sentences, those with the highest number go first. */
  readonly spare: 0 | 1 | 2 | 3;
}

const plain = (text: string | false | null, spare: SummarySentence["spare"]): SummarySentence | false =>
  !!text && { text, kind: "plain", spare };

/** The whole story of a decided number, for a reader who hasn't watched its replay. */
export function summaryOf(account: Account): readonly SummarySentence[] {
  const lies = liesIn(account);
  const findings = findingsOf(account);
  const isTold = lies.length > 0 || hiddenLiesIn(account).some(({ kind }) => kind !== "mute");
  if (isTold || findings.some(({ kind }) => kind === "broken")) return lieSummary(account, lies, findings);
  const round = shownRound(account);
  return truthy([
    plain(round !== undefined && (carriedText(account, round) ?? proposalText(account, round)), 1),
    plain(round !== undefined && decisionText(account, round), 1),
    plain(executedText(account), 0),
    plain(learnedText(account), 1),
    plain(caughtUpText(account), 2),
    plain(acceptedText(account), 1),
    ...findings.map((finding) => ({ ...finding, spare: finding.kind === "open" ? 3 : 0 }) as const),
  ]);
}

/** Such as `a view change` or `an election`. Of a one-file protocol, traces show only that replicas timed out. */
export function changeName({ rules }: Account, { view }: Act): string {
  const name = view === null ? "timeout" : rules.words.viewChange;
  if (/\d$/.test(name)) return name;
  return `${/^[aeiou]/.test(name) ? "an" : "a"} ${name}`;
}

function proposalText(account: Account, round: Act): string | false {
  const { leader } = round;
  if (leader === null) return false;
  const change = changeBefore(account, round);
  const after = change === undefined ? "" : `after ${changeName(account, change)}, `;
  return capital(
    `${after}replica ${leader}, ${proposerRole(account, round)}, proposed ${batchText(account, toldIn(round, leader))}.`,
  );
}

function decisionText(account: Account, round: Act): string | false {
  const { rules } = account;
  const chain = chainOf(account);
  if (chain !== null) return chainText(account, chain);
  const votes = round.phases.filter(({ isVote }) => isVote);
  const proposed = round.leader === null ? null : toldIn(round, round.leader);
  const hasQuorums = votes.every((phase) => winnersIn(account, round, phase).has(proposed));
  const decidedBy = decidedByText(account);
  if (decidedBy !== null && (!hasQuorums || rules.fastPath !== undefined || rules.needed.first !== rules.needed.last))
    return `The proposal was ${decidedBy}.`;
  const where = votes.length > 1 ? ` in ${listed(votes.map(({ name }) => name))}` : "";
  return hasQuorums && `The proposal got the needed quorum: ${amountText(rules, rules.needed.last, "matching votes")}${where}.`;
}

function executedText(account: Account): string | false {
  const executions = correctExecutions(account).filter(({ replica }) => !account.down.includes(replica));
  const who = capital(replicaList(ascending(executions.map(({ replica }) => replica))));
  const [first] = executions;
  return first !== undefined && `${who} ${executionWords(account, first, { execute: "executed", skip: "skipped" })}.`;
}

function acceptedText(account: Account): string | false {
  const { rules } = account;
  const answer = answerOf(account);
  if (answer === null) return false;
  const accepted = `The client accepted ${answerText(answer.results)}`;
  if (rules.answers <= 1) return `${accepted} from the first reply.`;
  const isAboveLiars = rules.toleratesLies && rules.stakes === undefined && rules.answers === moreThanFaulty(rules);
  const doubt = rules.faults === 1 ? "one could be a lie" : `up to ${rules.faults} could be lies`;
  const why = isAboveLiars ? `, since ${doubt}` : "";
  return `${accepted} after ${amountText(rules, rules.answers, "matching replies")}${why}.`;
}

/** Tells one lie in full, because the other liars mostly back it. */
function lieSummary(account: Account, lies: readonly Lie[], findings: readonly Finding[]): readonly SummarySentence[] {
  const [first] = lies;
  const isBroken = findings.some(({ kind }) => kind === "broken");
  const endings = findings.flatMap(({ kind, text, lead, why }): SummarySentence[] => {
    if (kind === "lied") return first === undefined ? [{ kind, text, lead, spare: 0 }] : [];
    if (kind === "deceived") return [{ kind, text, lead, spare: isBroken ? 3 : 1 }];
    if (why === undefined) return [{ kind, text, lead, spare: 0 }];
    return [
      { kind, text: text.slice(0, -why.length).trimEnd(), lead, spare: 0 },
      { kind: "plain", text: why, spare: 2 },
    ];
  });
  const helpers = first === undefined ? false : helpersOf(account, first, lies);
  return truthy<SummarySentence>([
    first !== undefined && { ...lieFinding(account, first), spare: 0 },
    helpers !== false && { ...helpers, spare: 1 },
    ...endings,
  ]);
}

function helpersOf(account: Account, first: Lie, lies: readonly Lie[]): AccountSentence | false {
  const ids = without(ascending(new Set(lies.map(({ replica }) => replica))), first.replica);
  if (ids.length === 0) return false;
  const lead = `${capital(replicasDo(ids, "lie"))} too`;
  const too = (rest = "") => ({ kind: "lied", lead, text: `${lead}${rest}.` }) as const;
  if (first.kind !== "two-faced" || outcomeOf(account).kind !== "diverged") return too();
  const { act } = first;
  const [, votes] = act.phases;
  if (votes === undefined) return too();
  // The sentence about the lie names the empty proposal last, too.
  const winners = [...winnersIn(account, act, votes)].sort(([a], [b]) => Number(a === EMPTY_DIGEST) - Number(b === EMPTY_DIGEST));
  const quorums = winners.map(([, [counter = 0]]) => replicaList(tallyOf(account.rules, act, votes, counter).voters));
  return quorums.length === 2 ? too(`, so there are two quorums: ${quorums.join(", and ")}`) : too();
}
