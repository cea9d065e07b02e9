import {
  amountText,
  ascending,
  capital,
  distinct,
  EMPTY_DIGEST,
  groupBy,
  listed,
  type OperationResult,
  operationText,
  replicaList,
  replicasDo,
  stakeOf,
  truthy,
  viewName,
} from "@bft/core";
import {
  type Account,
  type Act,
  answerOf,
  type Batch,
  correctExecutions,
  correctIn,
  type Execution,
  isSkipped,
  type Phase,
  resultsAt,
  tallyOf,
  type Version,
} from "./account.js";
import { deceivedIn, hasFetched, type Lie, liesIn, outcomeOf, type Refusal } from "./lies.js";

// The sentences about batches and lies. They can contain what clients wrote, so a terminal must escape them.

const NAME_LENGTH_MAX = 32;

function brief(text: string): string {
  const characters = [...text];
  return characters.length > NAME_LENGTH_MAX ? `${characters.slice(0, NAME_LENGTH_MAX - 1).join("")}…` : text;
}

const inQuotes = (text: string) => `"${brief(text)}"`;

export function operationsName(operations: readonly string[], count: number, mark: (text: string) => string = inQuotes): string {
  const [first = "", second] = operations.map(operationText);
  if (count < 2) return mark(first);
  if (count > 2 || second === undefined) return `${mark(first)} and ${count - 1} more`;
  return first === second ? `two copies of ${mark(first)}` : `${mark(first)} then ${mark(second)}`;
}

const unknownName = (batch?: Batch) => (batch?.isProposed === false ? "made-up proposal" : "proposal of unknown content");

/** What screens call a batch without requests. */
export const EMPTY_NAME = "an empty proposal";

function contentOf(batch: Batch | undefined, mark: (text: string) => string): string {
  if (batch?.operations == null) return `a ${unknownName(batch)}`;
  if (batch.internal !== undefined) return batch.internal;
  return batch.count > 0 ? operationsName(batch.operations, batch.count, mark) : EMPTY_NAME;
}

/** True if correct replicas have refused the proposal of this batch, and none has accepted or executed it. */
function isInvalid(account: Account, { digest }: Batch): boolean {
  if (account.liars.size === 0 || correctExecutions(account).some((each) => each.digest === digest)) return false;
  const proposals = account.acts.flatMap(({ phases: [proposal] }) => proposal?.messages ?? []);
  const fates = proposals.flatMap(({ says, to, fate }) => (says === digest && !account.liars.has(to) ? fate : []));
  return fates.includes("refused") && !fates.includes("counted");
}

/** Two batches can have the same operations, but they never get the same name. */
function nameWith(account: Account, digest: string | null, mark: (text: string) => string): string {
  // A liar's invalid copy must not take the name from the real batch.
  const batches = account.batches.toSorted((a, b) => Number(isInvalid(account, a)) - Number(isInvalid(account, b)));
  const place = batches.findIndex((each) => each.digest === digest);
  const batch = batches[place];
  const name = contentOf(batch, mark);
  const quoted = contentOf(batch, inQuotes);
  const alike = batches.slice(0, Math.max(0, place)).filter((each) => contentOf(each, inQuotes) === quoted);
  if (alike.length === 0) return name;
  return `another ${batch?.operations == null ? unknownName(batch) : name}${alike.length > 1 ? ` (${alike.length + 1})` : ""}`;
}

/** Names a batch by its operations, for tables. */
export function batchName(account: Account, digest: string | null): string {
  return nameWith(account, digest, (text) => text);
}

/** Names a batch by its operations, for sentences. */
export function batchText(account: Account, digest: string | null): string {
  return nameWith(account, digest, inQuotes);
}

/** What a sequence number stands for: the batches that were executed, or else what was asked for or proposed. */
export function subjectName(account: Account): string {
  const { request, batches } = account;
  const executed = batches.filter(({ digest }) => correctExecutions(account).some((each) => each.digest === digest));
  if (executed.length === 0 && request !== null)
    return operationsName(request.operations, request.operations.length, (text) => text);
  const names = (executed.length > 0 ? executed : batches.slice(0, 1)).map(({ digest }) => batchName(account, digest));
  return (names.length > 1 ? names.map(brief) : names).join(" vs ");
}

export function resultsText(results: readonly OperationResult[]): string {
  return results.map(({ ok, value }) => (ok ? (value ?? "no value") : `refused: ${value ?? ""}`)).join("; ");
}

export function answerText(results: readonly OperationResult[]): string {
  return results.length === 1 && results[0]?.ok && results[0].value === null ? "no value" : inQuotes(resultsText(results));
}

/** Returns text such as `"set x 1" to replicas 1 and 2, but "get x" to replica 3`. */
export function versionsText(versions: readonly NamedVersion[]): string {
  const joint = ({ isSecond }: NamedVersion) => (isSecond ? ", and then also " : ", but ");
  return versions.map((each, index) => `${index === 0 ? "" : joint(each)}${each.name} to ${replicaList(each.to)}`).join("");
}

type NamedVersion = { readonly name: string; readonly to: readonly number[]; readonly isSecond?: boolean };

export function lieText(account: Account, lie: Lie): string {
  const liar = `Replica ${lie.replica}`;
  if (lie.kind === "false-reply") return `${liar} lies to the client: it answers ${answerText(lie.results)}.`;
  const { name, isVote } = lie.phase;
  const refusalText = ({ by, because }: Refusal) =>
    `${capital(replicasDo(by, "refuse"))} the ${name} of replica ${lie.replica}: ${because}.`;
  if (lie.kind === "refused") return refusalText(lie);
  if (lie.kind === "unfounded") return `${liar} lies: its ${name} is for ${batchText(account, lie.says)}.`;
  // A reader expects the request first, and then the empty proposal.
  const placeOf = ({ says, isSecond }: Version) => (isSecond ? 2 : Number(says === EMPTY_DIGEST));
  const sorted = lie.versions.toSorted((a, b) => placeOf(a) - placeOf(b));
  const versions = versionsText(
    sorted.map((each) => ({ ...each, name: `${isVote ? "for " : ""}${batchText(account, each.says)}` })),
  );
  if (isVote) return `${liar} votes twice: it sends a ${name} ${versions}.`;
  return truthy([`${liar} lies: it proposes ${versions}.`, lie.refusal && refusalText(lie.refusal)]).join(" ");
}

/** Some protocols name their votes with a verb, which has no plural. */
export function votesName(word: string): string {
  return /(s|ed|^acknowledge)$/.test(word) ? "votes" : `${word}s`;
}

/** Whether the leader's proposal is one of the votes of this phase, as the pre-prepare is in PBFT (§4.2). */
export function countsProposal({ rules }: Account, act: Act, phase: Phase): boolean {
  return rules.proposalIsVote && act.kind === "round" && phase === act.phases[1];
}

/** What a quorum of this phase consists of. If a proposal is among them, they are not all "prepares". */
export function votesNameIn(account: Account, act: Act, phase: Phase): string {
  return countsProposal(account, act, phase) ? "votes" : votesName(phase.name);
}

/** The batches that have a quorum at a correct replica, with these replicas. */
export function winnersIn(account: Account, act: Act, phase: Phase): ReadonlyMap<string | null, readonly number[]> {
  const tallies = correctIn(account).map((id) => ({ id, ...tallyOf(account.rules, act, phase, id) }));
  const groups = groupBy(
    tallies.filter(({ hasQuorum }) => hasQuorum),
    ({ says }) => says,
  );
  return new Map([...groups].map(([says, some]) => [says, some.map(({ id }) => id)]));
}

/** Returns text such as `replica 2 executed "set x 1", but replica 3 executed "get x"`. */
export function divergenceText(account: Account, groups: readonly (readonly [Execution, ...Execution[]])[]): string {
  const names = groups.map(([{ digest }]) => batchText(account, digest));
  const parts = groups.map((group, index) => {
    const results = group[0].requests.flatMap((request) => request.results);
    const result = results.length > 0 && distinct(names).length < names.length ? ` with the result ${answerText(results)}` : "";
    const who = replicaList(group.map(({ replica }) => replica));
    return isSkipped(account, group[0])
      ? `${who} skipped ${names[index]} as a repeat`
      : `${who} executed ${names[index]}${result}`;
  });
  return parts.join(", but ");
}

export function caughtUpText({ down, executions }: Account): string | false {
  const ids = down.filter((id) => executions.some(({ replica }) => replica === id));
  return ids.length > 0 && `${capital(replicaList(ids))} caught up after a restart.`;
}

/** One sentence about the lies on a number. */
export interface Finding {
  /** `held`, `broken` and `open` say how the lies ended. */
  readonly kind: "lied" | "deceived" | "held" | "broken" | "open" | "hint";
  readonly text: string;
  /** Only if a lie has worked: the sentence of `text` that says why. */
  readonly why?: string;
}

/** Says who lied, who was deceived, and why the lie failed or worked. Empty if all replicas were honest and agree. */
export function findingsOf(account: Account): readonly Finding[] {
  const lies = liesIn(account);
  // A liar's later votes only back its first lie.
  const firsts = [...groupBy(lies, (lie) => `${lie.replica} ${lie.kind === "false-reply"}`).values()].map(([first]) => first);
  const deceived = deceptionText(account);
  const ending = endingOf(account, lies);
  return truthy<Finding>([
    ...firsts.map((lie) => ({ kind: "lied", text: lieText(account, lie) }) as const),
    deceived !== null && { kind: "deceived", text: deceived },
    ending,
    ending?.kind === "held" && !couldMislead(account, lies) && planHint(account),
  ]);
}

/** Charts and explanations keep only the text of a finding, because their JSON has no place for its kind. */
export function kindOfFinding(sentence: string): Finding["kind"] {
  // What a client wrote must not choose the colour.
  const text = sentence.replace(/"[^"]*"/g, '""');
  if (text.includes("The lie failed: ")) return "held";
  if (/The lie worked: |, but replicas? [^"]* (executed|skipped) /.test(text)) return "broken";
  if (/ (was|were) deceived[.,]/.test(text)) return "deceived";
  if (/So far, the lie has failed: |No correct replica has executed | show no contradiction\.$/.test(text)) return "open";
  return text.includes("have no common plan; ") ? "hint" : "lied";
}

/** Too many liars seldom break anything by chance. */
function planHint({ rules: { protocol, faults }, liars, acts }: Account): Finding | null {
  const ids = ascending(liars.keys());
  if (protocol !== "pbft" || ids.length <= faults || [...liars.values()].includes("collude")) return null;
  const leader = acts.at(-1)?.leader ?? null;
  const team = leader === null || ids.includes(leader) ? ids : ascending([leader, ...ids.slice(1)]);
  return { kind: "hint", text: `These liars have no common plan; try: bft byzantine ${team.join()} collude` };
}

function deceptionText(account: Account): string | null {
  const ids = ascending(new Set(account.acts.flatMap((act) => deceivedIn(account, act))));
  if (ids.length === 0) return null;
  const were = capital(replicasDo(ids, "were", "was"));
  const outcome = outcomeOf(account);
  const executions = correctExecutions(account).filter(({ replica }) => ids.includes(replica));
  if (outcome.kind === "diverged" || executions.length < ids.length) return `${were} deceived.`;
  const digest = executions[0]?.digest ?? null;
  const wasTold = executions.some((execution) => !hasFetched(account, execution));
  const name = batchText(account, digest);
  return `${were} deceived, but then ${wasTold ? `executed ${name}` : `fetched ${name} from the others, and executed it`}.`;
}

function endingOf(account: Account, lies: readonly Lie[]): Finding | null {
  const outcome = outcomeOf(account);
  const liars = ascending(account.liars.keys());
  if (outcome.kind === "diverged" || outcome.kind === "misled") {
    const harm = outcome.kind === "diverged" ? divergenceText(account, outcome.groups) : misledText(account);
    if (liars.length === 0) return { kind: "broken", text: `${capital(harm)}.` };
    const why = whyItWorked(account);
    return { kind: "broken", text: `The lie worked: ${harm}. ${why}`, why };
  }
  if (liars.length === 0) return null;
  if (lies.length === 0) {
    const who = `${capital(replicasDo(liars, "were", "was"))} set to lie (${listed(distinct(account.liars.values()))})`;
    return { kind: "open", text: `${who}, but the messages about this ${account.rules.words.seq} show no contradiction.` };
  }
  if (outcome.kind === "open")
    return { kind: "open", text: `No correct replica has executed this ${account.rules.words.seq} yet.` };
  const why = whyItFailed(account, lies);
  if (outcome.kind === "decided") return { kind: "open", text: `So far, the lie has failed: ${why}.` };
  return { kind: "held", text: `The lie failed: ${why}.` };
}

function misledText(account: Account): string {
  const [truth] = correctExecutions(account).flatMap((execution) => [resultsAt(account, execution) ?? []]);
  return `the client accepted ${answerText(answerOf(account)?.results ?? [])}, but the correct replicas got ${answerText(truth ?? [])}`;
}

function whyItWorked({ rules: { toleratesLies, faults, words, stakes }, liars }: Account): string {
  if (!toleratesLies) return `In this protocol, everybody believes the ${words.primary}.`;
  const lying = stakeOf({ stakes }, liars.keys());
  if (stakes) return `Liars hold stake ${lying}, and the cluster tolerates f = ${faults}; see: bft check`;
  if (liars.size > faults) return `There are ${liars.size} liars, but the cluster tolerates only f = ${faults}.`;
  return `The protocol should tolerate ${faults === 1 ? "one liar" : `${faults} liars`}; see: bft check`;
}

/** True if so many liars have sent the same false reply that a client would accept it. */
function couldMislead({ rules }: Account, lies: readonly Lie[]): boolean {
  const replies = lies.filter((lie) => lie.kind === "false-reply");
  const groups = [...groupBy(replies, ({ results }) => resultsText(results)).values()];
  return groups.some((group) => stakeOf(rules, distinct(group.map(({ replica }) => replica))) >= rules.answers);
}

function whyItFailed(account: Account, lies: readonly Lie[]): string {
  const { answers, words } = account.rules;
  const quorum = account.rules.needed.first;
  const digest = correctExecutions(account)[0]?.digest ?? null;
  const executed = batchText(account, digest);
  const lie = lies.find((each) => each.kind !== "false-reply");
  if (lie === undefined) {
    if (answerOf(account) === null) return "the client has not accepted the false answer";
    if (answers > 1 && couldMislead(account, lies))
      return "the liars sent enough matching replies, but the client got the true ones first";
    return answers > 1
      ? `the client believes only what ${amountText(account.rules, answers, "replicas")} say`
      : "the client took another replica's answer";
  }
  const { act } = lie;
  const [, votes] = act.phases;
  const winners = act.kind === "round" && votes !== undefined ? [...winnersIn(account, act, votes).keys()] : null;
  if (votes !== undefined && winners?.length === 1 && winners[0] === digest) {
    const needed = amountText(account.rules, quorum, `matching ${votesNameIn(account, act, votes)}`);
    const included = countsProposal(account, act, votes) ? ` (the ${act.phases[0]?.name} counts as one)` : "";
    return `a proposal needs ${needed}${included}, and only ${executed} got them`;
  }
  const isReplaced = account.acts.some((later) => later.kind === "round" && (later.view ?? 0) > (act.view ?? 0));
  if (winners?.length === 0 && isReplaced)
    return `no correct replica got ${amountText(account.rules, quorum, "matching votes")} in ${words.view} ${viewName(act.view ?? 0)}, and they executed ${executed} later`;
  return `the correct replicas executed only ${executed}`;
}
