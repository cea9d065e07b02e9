import { distinct, runsOf, sum } from "@bft/core";
import { type ChainMessage, isOwnModule, moduleOf } from "@bft/nodes/cosmos";
import { cuts } from "../reduce.ts";
import type { ChainScript } from "../run.ts";
import type { ScriptStep, Sending } from "../step.ts";
import { FAULT_FIELDS, withoutFields } from "../symptom.ts";
import { idsMadeBy, renumbered } from "./ids.ts";

// Simpler scripts for a chain of the Cosmos SDK. The heights stay until the end, because most halts wait for a period.

const DEFAULT_MS = 1_000;

type Present = () => ChainScript;

const kindOf = (message: ChainMessage) => message["@type"].slice(1);

function messagesIn({ steps }: ChainScript): readonly ChainMessage[] {
  return steps.flatMap(({ signed = [] }) => signed.flatMap(({ messages }) => messages));
}

/** In the order of their names. */
export function kindsIn(script: ChainScript): readonly string[] {
  return distinct(messagesIn(script).map(kindOf)).sort();
}

/** Those that have succeeded in a block. */
export function executedKindsIn({ steps }: ChainScript): readonly string[] {
  const sent = steps.flatMap(({ signed = [] }) => signed);
  const executed = sent.filter(({ failure, simulatedBy }) => failure === undefined && simulatedBy === undefined);
  return distinct(executed.flatMap(({ messages }) => messages.map(kindOf)));
}

function keeping(script: ChainScript, isKept: (message: ChainMessage, sending: Sending) => boolean): ChainScript {
  const ids = script.steps.flatMap(({ signed = [] }) =>
    signed.flatMap((sending) =>
      sending.messages.flatMap((message, at) =>
        idsMadeBy(message, sending.made?.[at]).map((id) => ({ ...id, isGone: !isKept(message, sending) })),
      ),
    ),
  );
  function smaller(sending: Sending): Sending[] {
    const kept = [...sending.messages.entries()].filter(([, message]) => isKept(message, sending));
    const messages = kept.map(([, message]) => renumbered(message, message, ids));
    const made = sending.made && { made: kept.map(([at, message]) => renumbered(sending.made?.[at] ?? {}, message, ids)) };
    return kept.length > 0 ? [{ ...sending, messages, ...made }] : [];
  }
  const steps = script.steps.map(({ signed = [], ...step }) => {
    const left = signed.flatMap(smaller);
    return { ...step, ...(left.length > 0 && { signed: left }) };
  });
  return { ...script, steps };
}

/** Most bugs need no fault, no simulation, no failed transaction, and only the chain's own modules. */
export function* broadCuts(present: Present): Generator<ChainScript> {
  if (messagesIn(present()).length === 0) return;
  const ways: readonly ((script: ChainScript) => ChainScript)[] = [
    (script) => keeping(script, (_, { simulatedBy }) => simulatedBy === undefined),
    (script) => withoutFields(script, FAULT_FIELDS.flat()),
    (script) => keeping(script, (_, { failure }) => failure === undefined),
    (script) => (kindsIn(script).some((kind) => isOwnModule(moduleOf(kind))) ? keeping(script, isOwn) : script),
  ];
  yield ways.reduce((script, way) => way(script), present());
  for (const way of ways) yield way(present());
  // Each later attempt is quicker without the faults that don't matter, above all without restarts.
  for (const fields of FAULT_FIELDS) yield withoutFields(present(), fields);
}

const isOwn = (message: ChainMessage) => isOwnModule(moduleOf(kindOf(message)));

/** Afterwards, each kind that is left is needed. */
export function* kindCuts(present: Present): Generator<ChainScript> {
  const withKinds = (kinds: readonly string[]) => keeping(present(), (message) => kinds.includes(kindOf(message)));
  yield* cuts(() => kindsIn(present()), withKinds);
  if (kindsIn(present()).length === 1) yield withKinds([]);
}

export function* messageCuts(present: Present): Generator<ChainScript> {
  if (messagesIn(present()).length === 0) return;
  yield* broadCuts(present);
  yield* kindCuts(present);
  function withMessages(messages: readonly ChainMessage[]): ChainScript {
    const kept = new Set(messages);
    return keeping(present(), (message) => kept.has(message));
  }
  yield* cuts(() => messagesIn(present()), withMessages);
  yield withoutIdleHeights(present());
}

/** Each run of heights at which only time passes becomes one height. The first block is always empty. */
function withoutIdleHeights(script: ChainScript): ChainScript {
  const isIdle = (step: ScriptStep | undefined) => step !== undefined && Object.keys(step).every((field) => field === "ms");
  const runs = runsOf(script.steps.slice(1), ([first], step) => isIdle(first) && isIdle(step));
  const merged = runs.map((run) => (run.length === 1 ? run[0] : { ms: sum(run, ({ ms = DEFAULT_MS }) => ms) }));
  return { ...script, steps: [...script.steps.slice(0, 1), ...merged] };
}
