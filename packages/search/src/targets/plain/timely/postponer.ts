import { range } from "@bft/core";
import type { Envelope } from "../envelopes.ts";
import type { Repertoire } from "../forgery/repertoire.ts";
import type { PlainNode } from "../node.ts";

/** Whether the lies restart or cancel a timer that is due `now`, and leave the replica in its view. */
export function putsOff(node: PlainNode, timer: string, lies: readonly Envelope[], now: number): boolean {
  const trial = node.tryOut(lies, now);
  if (trial?.node.view !== node.view || trial.node.executed > node.executed) return false;
  const after = trial.node.state.timers.find(({ name, fired }) => name === timer && !fired);
  // A timer also ends for a good reason, but then the replica has something to say.
  return after === undefined ? trial.said.length === 0 : after.due > now;
}

/**
 * Lies that might put a timer off. Those that have done so before come first, and then their variations.
 * @param known the latest comes last
 */
export function* postponingLies(
  node: PlainNode,
  known: readonly Envelope[],
  repertoire: Repertoire,
  { attempts, now }: Readonly<{ attempts: number; now: number }>,
): Iterable<Envelope | null> {
  const { forger } = repertoire;
  const last = known.at(-1);
  yield* known;
  if (last !== undefined) {
    const heard = node.state.heard[last.message.kind]?.findLast(({ from }) => from === last.from) ?? last;
    yield forger.inView(last, heard.view + 1);
  }
  for (const _ of range(attempts)) {
    if (last !== undefined) yield forger.instead(last);
    yield repertoire.draw(node, now);
  }
}
