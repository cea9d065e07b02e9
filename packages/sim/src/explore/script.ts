import type { Signed } from "@bft/core";
import type { Action, Plan } from "../plan/plan.js";
import { proofsIn } from "./contents.js";
import { liesOf } from "./liar.js";
import type { Message } from "./messages.js";
import { begun, extend, withScript } from "./plan.js";
import { arrivalOf, type Cause, RESTART, signedBy } from "./processes.js";
import type { Replicas, Step } from "./replicas.js";

export type Taken = { readonly step: Step; readonly causes: readonly Cause[] };

/**
 * Returns a plan that repeats a run of the search, or null if that is impossible. The search ignores who signed a certificate.
 * So the script uses the messages that the replicas really send in this run, and the liars build their messages from those.
 */
export function scripted(plan: Plan, replicas: Replicas, run: readonly Taken[], hasRestarts: boolean): Plan | null {
  const { messages, protocol } = replicas;
  const sent = new Map<string, Signed>();
  const onSent = ({ signed }: { readonly signed: Signed }) => {
    sent.set(messages.contentOf(signed), signed);
    for (const { signerId, ...vote } of proofsIn(protocol, signed.message).flatMap(({ votes }) => votes)) {
      const inside = signedBy(signerId, { ...vote, kind: vote.message.kind, attachment: null });
      if (!sent.has(messages.contentOf(inside))) sent.set(messages.contentOf(inside), inside);
    }
  };
  const lies = liesOf(replicas);
  const real = (message: Message): Signed | null =>
    plan.heal.core.includes(message.signer) ? (sent.get(messages.contentOf(message.signed)) ?? null) : lies.made(message, real);

  const world = begun(plan, onSent);
  const script: Action[] = [...plan.actions];
  for (const { step, causes } of run)
    for (const cause of hasRestarts ? withRestarts(step, causes) : withoutRestarts(step, causes, run)) {
      const signed = "content" in cause ? real(cause as Message) : undefined;
      if (signed === null) return null;
      for (const action of extend(script, plan, step.before.replica, signed === undefined ? cause : arrivalOf(signed))) {
        world.scheduler.runTo(action.at);
        world.carryOut(action);
      }
    }
  return withScript(plan, script);
}

function withRestarts({ requests, restarts }: Step, causes: readonly Cause[]): readonly Cause[] {
  const restart = [RESTART, ...requests];
  return [...restart, ...causes, ...Array.from({ length: restarts }, () => restart).flat()];
}

/** A replica gets the requests only once: at its start, in the order in which it later proposes them. */
function withoutRestarts({ before }: Step, causes: readonly Cause[], run: readonly Taken[]): readonly Cause[] {
  if (causes.length > 0) return causes;
  const own = run.map(({ step }) => step).filter((step) => step.before.replica === before.replica);
  return (own.find(({ said }) => said.some(({ message }) => message.isProposal)) ?? (own[0] as Step)).requests;
}
