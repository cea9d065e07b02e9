import { ascending, distinct, EMPTY_DIGEST, groupBy, type OperationResult, sameResults, without } from "@bft/core";
import {
  type Account,
  type Act,
  answerOf,
  correctExecutions,
  correctIn,
  type Delivery,
  type Execution,
  isComplete,
  type Phase,
  resultsAt,
  toldIn,
  type Version,
  versionsOf,
} from "./account.ts";
import { falsehoodOf, seenTruths } from "./falsehood.ts";

/** The correct replicas that have refused a message as invalid, and the reason of the first one. */
export type Refusal = { readonly by: readonly number[]; readonly because: string };

/** Something false that a liar said about one number. `refusal` is set if some replicas got only invalid versions. */
export type Lie = { readonly replica: number } & (
  | ({ readonly act: Act; readonly phase: Phase } & (
      | { readonly kind: "two-faced"; readonly versions: readonly Version[]; readonly refusal: Refusal | null }
      /** A vote for a batch that the leader proposed to nobody. */
      | { readonly kind: "unfounded"; readonly says: string }
      | ({ readonly kind: "refused" } & Refusal)
    ))
  | { readonly kind: "false-reply"; readonly results: readonly OperationResult[] }
);

export function liesIn(account: Account): readonly Lie[] {
  if (account.liars.size === 0) return [];
  const liars = ascending(account.liars.keys());
  const told = account.acts.flatMap((act) =>
    act.phases.flatMap((phase) => liars.flatMap((replica) => lieIn(account, act, phase, replica) ?? [])),
  );
  return [...told, ...falseReplies(account)];
}

function lieIn({ liars }: Account, act: Act, phase: Phase, replica: number): Lie | null {
  const where = { replica, act, phase };
  const [proposal] = act.phases;
  const versions = versionsOf(phase, replica);
  // This vote is only the proposal again.
  const isProposal = (version: Version) => proposal?.messages.some(({ from, says }) => from === replica && says === version.says);
  if (phase === act.phases[1] && act.kind === "round" && versions.every(isProposal)) return null;
  const said = versions.flatMap(({ says }) => says ?? []);
  const truths = seenTruths(proposal?.messages.map(({ says }) => says) ?? []);
  const refused = phase.messages.filter(({ from, to, fate }) => from === replica && fate === "refused" && !liars.has(to));
  const kind = falsehoodOf({ isLiar: liars.has(replica), said, truths, isRefused: refused.length > 0 });
  if (kind === null) return null;
  if (kind === "two-faced") {
    // A replica also refuses a valid message that contradicts an earlier one.
    const invalid = refused.filter(({ to }) => toldIn(act, to) === null);
    const refusal = phase === proposal && invalid.length > 0 ? refusalOf(invalid) : null;
    return { ...where, kind, versions: versions.map((each) => heard(act, phase, replica, each)), refusal };
  }
  if (kind === "unfounded") return { ...where, kind, says: said[0] ?? "" };
  return { ...where, kind, ...refusalOf(refused) };
}

function refusalOf(refused: readonly Delivery[]): Refusal {
  return { by: ascending(distinct(refused.map(({ to }) => to))), because: refused[0]?.because ?? "" };
}

/** Leaves out the receivers that were down, unless no other receiver remains. */
function heard({ down }: Act, { messages }: Phase, liar: number, version: Version): Version {
  const hasArrived = (id: number) => messages.some(({ from, to, fate }) => from === liar && to === id && fate === "counted");
  const to = version.to.filter((id) => !down.includes(id) || hasArrived(id));
  return to.length === 0 ? version : { ...version, to };
}

/** A reply is false if no correct replica got that result. */
function falseReplies(account: Account): readonly Lie[] {
  if (account.liars.size === 0) return [];
  const keyOf = (results: readonly OperationResult[]) => JSON.stringify(results.map(({ ok, value }) => [ok, value]));
  const truths = seenTruths(trueResults(account).map(keyOf));
  return account.replies.flatMap(({ replica, results }): Lie[] => {
    const isFalse = falsehoodOf({ isLiar: account.liars.has(replica), said: [keyOf(results)], truths }) !== null;
    return isFalse ? [{ kind: "false-reply", replica, results }] : [];
  });
}

function trueResults(account: Account): readonly (readonly OperationResult[])[] {
  return correctExecutions(account).flatMap((execution) => {
    const results = resultsAt(account, execution);
    return results === null ? [] : [results];
  });
}

/** The correct replicas that a two-faced leader told another batch than the one that won, or than most were told. */
export function deceivedIn(account: Account, act: Act): readonly number[] {
  const [proposal] = act.phases;
  if (act.kind !== "round" || proposal === undefined || act.leader === null) return [];
  if (!account.liars.has(act.leader) || versionsOf(proposal, act.leader).length < 2) return [];
  const told = correctIn(account).filter((id) => toldIn(act, id) !== null);
  const executed = distinct(correctExecutions(account).map(({ digest }) => digest));
  // If a fork has a request on one side and nothing on the other, only the other side was deceived.
  const requests = without(executed, EMPTY_DIGEST);
  if (requests.length > 1) return told;
  const groups = [...groupBy(told, (id) => toldIn(act, id))].sort(([, a], [, b]) => b.length - a.length);
  const winner = requests[0] ?? executed[0] ?? groups[0]?.[0];
  return told.filter((id) => toldIn(act, id) !== winner);
}

/** True if a deceived replica executed a batch that no leader had proposed to it. */
export function hasFetched(account: Account, { replica, digest }: Execution): boolean {
  const { acts } = account;
  return acts.some((act) => deceivedIn(account, act).includes(replica)) && acts.every((act) => toldIn(act, replica) !== digest);
}

/**
 * `diverged`: correct replicas executed different things, each group the same.
 * `misled`: the client accepted a result that no correct replica got.
 * `decided`: the correct replicas that have executed the number agree, but some that are up have not.
 */
export type Outcome =
  | { readonly kind: "open" | "decided" | "complete" | "misled" }
  | { readonly kind: "diverged"; readonly groups: readonly (readonly [Execution, ...Execution[]])[] };

export function outcomeOf(account: Account): Outcome {
  const contentOf = ({ digest, requests }: Execution) => JSON.stringify([digest, requests.map(({ results }) => results)]);
  const placeOf = ({ digest }: Execution) => account.batches.findIndex((batch) => batch.digest === digest);
  const executions = correctExecutions(account).toSorted((a, b) => placeOf(a) - placeOf(b) || a.replica - b.replica);
  const groups = [...groupBy(executions, contentOf).values()];
  if (groups.length === 0) return { kind: "open" };
  if (groups.length > 1) return { kind: "diverged", groups };
  const [answer, [truth]] = [answerOf(account), trueResults(account)];
  if (answer !== null && truth !== undefined && !sameResults(answer.results, truth)) return { kind: "misled" };
  return { kind: isComplete(account) ? "complete" : "decided" };
}
