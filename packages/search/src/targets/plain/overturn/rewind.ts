import { ballotOf } from "../ballots.ts";
import { executedIn, type Snapshot, type Step, stepsOf } from "../cluster.ts";
import { type Ballot, type Envelope, type Post, votesIn } from "../envelopes.ts";
import type { NodeState } from "../node-state.ts";
import { replayed } from "../replay.ts";
import { isUnawareOf } from "../score.ts";

/**
 * Cuts a run down to the causes of its latest decision: one replica has made it, and each other one stops after the
 * last message that was needed. They then know as little as possible. No fork is lost, because the steps of any run can
 * be ordered so that the causes of its first decision come first (Lamport's happened-before).
 * Null if the shorter run has no such decision.
 */
export function rewound(from: Snapshot): Snapshot | null {
  const end = cutDownTo(from, [from.decision]);
  const { least, most } = end === null ? { least: 0, most: 0 } : executedIn(end);
  return end === null || least === most ? null : { ...end, isRewound: true };
}

/**
 * The same for a ballot that the liars can make a decision at any time. No replica has executed, so all can take part
 * in later views. A replica that has got past the ballot without learning of it keeps all its steps.
 */
export function rewoundToVotes(from: Snapshot, ballot: Ballot): Snapshot | null {
  const { roles, nodes, log, history } = from;
  const steps = stepsOf(history);
  const { least } = executedIn(from);
  const votes = log.filter(({ envelope }) => ballotOf(roles.setting, envelope)?.key === ballot.key);
  const unaware = roles.correct.filter((id) => isUnawareOf(ballot, nodes[id] as NodeState, least));
  const lastSteps = unaware.map((id) => steps.findLast(({ to }) => to === id) ?? null);
  return cutDownTo(from, [...votes.map(({ envelope }) => envelope.cause), ...lastSteps]);
}

/** The run with only these steps and their causes. It has no twins and no pending messages. */
function cutDownTo(from: Snapshot, last: readonly (object | null)[]): Snapshot | null {
  const { roles, nodes } = from;
  const steps = causesIn(from, last);
  const { end, ending } = replayed({ roles, firsts: nodes.map(({ first }) => first ?? 0), steps, isOrderOpen: true });
  if (ending !== null || end.history === null) return null;
  const lies = new Set(
    end.history.steps.flatMap((step) =>
      step.kind === "message" && roles.liars.includes(step.envelope.from) ? step.envelope : [],
    ),
  );
  const told = [...lies].map((envelope): Post => ({ envelope, to: null, author: envelope.from }));
  return { ...end, log: [...told, ...end.log] };
}

function causesIn({ roles, history }: Snapshot, last: readonly (object | null)[]): readonly Step[] {
  const needed = new Set(last);
  const active = new Set<number>();
  const need = (envelope: Envelope): void => {
    if (roles.correct.includes(envelope.from)) needed.add(envelope.cause);
    else votesIn(envelope).forEach(need);
  };
  const causes: Step[] = [];
  for (const step of stepsOf(history).toReversed()) {
    if (needed.has(step)) active.add(step.to);
    if (!active.has(step.to) && step.kind !== "start") continue;
    causes.push(step);
    if (step.kind === "message") need(step.envelope);
    if (step.kind === "batch") active.add(step.from);
  }
  return causes.reverse();
}
