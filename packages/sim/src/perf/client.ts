import { Client, type ClientConfig, type ClientEffect, type ClientInput, clientPrincipal } from "@bft/core";
import { timersOf } from "../world/scheduler.js";
import { type Computer, Queue } from "./computer.js";
import { meteredPorts } from "./costs.js";
import type { Surroundings } from "./replica.js";

type Answer = Readonly<{ dueMs: number; operations: number }>;

/** A client that submits requests in the order in which they are due, as soon as its window has room. */
export function measuredClient(
  config: ClientConfig,
  computer: Computer,
  { scheduler, costs, isTrusted, send }: Surroundings,
  next: () => readonly string[],
  onAnswer: (answer: Answer) => void,
) {
  const principal = clientPrincipal(config.self);
  const machine = new Client(config, meteredPorts(principal, costs, computer, isTrusted));
  const timers = timersOf(scheduler, 1, (timer) => take({ kind: "timer-fired", timer }));
  /** When each of the waiting requests was due. */
  const due = new Queue<number>();
  const open = new Map<number, Answer>();

  function take(input: ClientInput): void {
    computer.run(() => {
      if (input.kind === "message") {
        const isKnown = input.signed.kind === "reply" && machine.isKnown(input.signed.message);
        computer.spend(costs.receive + (isKnown ? 0 : costs.verify));
      }
      return submit([...machine.step(input)]);
    });
  }

  function submit(effects: ClientEffect[]): () => void {
    while (due.length > 0 && machine.canSubmit) {
      const [dueMs, operations] = [due.shift() ?? 0, next()];
      for (const effect of machine.step({ kind: "submit", operations, replies: "enough" })) {
        if (effect.kind === "submitted") open.set(effect.timestamp, { dueMs, operations: operations.length });
        effects.push(effect);
      }
    }
    for (const { kind } of effects) if (kind === "send") computer.spend(costs.send);
    return () => effects.forEach(carryOut);
  }

  function carryOut(effect: ClientEffect): void {
    if (effect.kind === "send") send(computer, principal, { role: "replica", id: effect.to }, effect.signed, 0);
    if (effect.kind === "start-timer") timers.start(effect.timer, effect.delayMs);
    if (effect.kind === "cancel-timer") timers.cancel(effect.timer);
    if (effect.kind !== "accepted") return;
    const answer = open.get(effect.outcome.timestamp);
    open.delete(effect.outcome.timestamp);
    if (answer !== undefined) onAnswer(answer);
  }

  function request(): void {
    due.push(scheduler.now);
    if (machine.canSubmit) computer.run(() => submit([]));
  }

  return { computer, take, request };
}
