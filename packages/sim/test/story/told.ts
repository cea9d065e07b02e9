import type { TraceEvent } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { type Plan, Recording, type Story, simulate, storyFrom, type Tracer } from "@bft/sim";
import { expect } from "chai";
import { hash } from "../../src/world/script/content.js";
import { claimsIn } from "./claims.js";

/** The story of a run, and the result of checking each of its claims. */
export function told(plan: Plan, tracer?: Tracer) {
  const events: TraceEvent[] = [];
  const recording = new Recording();
  const observe = (event: TraceEvent) => {
    events.push(event);
    recording.observe(event);
  };
  const { violation } = simulate(plan, observe, [], recording);
  if (violation === null) expect.fail("the run has no violation");
  const story = storyFrom(plan, recording, violation, tracer);
  const lies = recording.letters.filter(({ reaction }) => reaction === null);
  const batches = lies.flatMap(({ signed }) => protocolNamed(plan.protocol).batchesIn?.(signed, { hash }) ?? []);
  return { story, claims: claimsIn(story, plan, events, batches) };
}

/** The story of a run, all of whose claims must hold. */
export function trueStory(plan: Plan, tracer?: Tracer): Story {
  const { story, claims } = told(plan, tracer);
  expect(claims.filter(([, holds]) => !holds)).to.deep.equal([]);
  return story;
}

export function textsIn({ scenes }: Story, kind: Story["scenes"][number]["kind"]): readonly string[] {
  return scenes.flatMap((scene) => (scene.kind === kind ? scene.beats.map(({ text }) => text) : []));
}
