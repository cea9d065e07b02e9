import { messageIdOf, type ProtocolMessage, readBatch, type TraceEvent } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { contentOf, type Plan, simulate } from "@bft/sim";
import { expect } from "chai";
import { hash } from "../../../sim/src/world/script/content.ts";
import { type Counterexample, explainRecording, RunRecording, type Tracer } from "../../src/index.ts";
import { claimsIn } from "./claims.ts";

/** The report of a run, and the result of checking each of its claims. */
export function told(plan: Plan, tracer?: Tracer) {
  const events: TraceEvent[] = [];
  const recording = new RunRecording();
  const observe = (event: TraceEvent) => {
    events.push(event);
    recording.observe(event);
  };
  const { violation } = simulate(plan, observe, [], recording);
  if (violation === null) expect.fail("the run has no violation");
  const report = explainRecording(plan, recording, violation, tracer);
  const batches = recording.letters.flatMap(({ signed }) => protocolNamed(plan.protocol).batchesIn?.(signed, { hash }) ?? []);
  // Only proposals have their batches in the trace.
  const carried = recording.letters.flatMap(({ signed }) =>
    signed.kind === "own" ? (signed.message as ProtocolMessage).batches : [],
  );
  const others = carried.map((bytes) => {
    const commands = readBatch(bytes, hash(bytes))?.commands ?? [];
    return { digest: hash(bytes), operations: commands.flatMap(({ operations }) => operations) };
  });
  const own = recording.letters.filter(({ signed }) => signed.kind === "own");
  const decoded = own.map(({ signed, from, to }) => ({
    ...contentOf(protocolNamed(plan.protocol), signed),
    from,
    isToItself: to.has(from),
    id: messageIdOf(signed),
  }));
  const check = (some: Counterexample) => claimsIn(some, plan, events, [...others, ...batches], decoded);
  return { report, check, claims: check(report) };
}

/** The report of a run, all of whose claims must hold. */
export function trueStory(plan: Plan, tracer?: Tracer): Counterexample {
  const { report, claims } = told(plan, tracer);
  expect(claims.filter(([, holds]) => !holds)).to.deep.equal([]);
  return report;
}

export function textsIn({ scenes }: Counterexample, kind: Counterexample["scenes"][number]["kind"]): readonly string[] {
  return scenes.flatMap((scene) => (scene.kind === kind ? scene.beats.map(({ text }) => text) : []));
}
