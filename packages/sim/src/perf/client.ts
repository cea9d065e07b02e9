import {
  Client,
  type ClientConfig,
  type ClientEffect,
  type ClientInput,
  clientPrincipal,
  type Outcome,
  type Signed,
} from "@bft/core";
import { timersOf } from "../world/scheduler.ts";
import { type Computer, meteredPorts } from "./computer.ts";
import type { Environment } from "./replica.ts";

/** A request that a program wants to send now. */
export interface NextRequest {
  readonly operations: readonly string[];
  onSent?(request: Signed): void;
  onAnswer(outcome: Outcome): void;
}

/** A client whose work takes virtual time. */
export interface MeasuredClient {
  readonly computer: Computer;
  take(input: ClientInput): void;
  /** Makes the client ask its program for requests. */
  wake(): void;
}

/** After each input, the client takes requests from `next` while its window has room. */
export function measuredClient(
  config: ClientConfig,
  computer: Computer,
  world: Environment,
  next: () => NextRequest | null,
): MeasuredClient {
  const { scheduler, costs, isTrusted } = world;
  const principal = clientPrincipal(config.self);
  const machine = new Client(config, meteredPorts(principal, costs, computer, isTrusted));
  const timers = timersOf(scheduler, 1, (timer) => take({ kind: "timer-fired", timer }));
  const open = new Map<number, NextRequest>();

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
    while (machine.canSubmit) {
      const request = next();
      if (request === null) break;
      for (const effect of machine.step({ kind: "submit", operations: request.operations, replies: "enough" })) {
        if (effect.kind === "submitted") open.set(effect.timestamp, request);
        if (effect.kind === "send") request.onSent?.(effect.signed);
        effects.push(effect);
      }
    }
    for (const { kind } of effects) if (kind === "send") computer.spend(costs.send);
    return () => effects.forEach(carryOut);
  }

  function carryOut(effect: ClientEffect): void {
    if (effect.kind === "send") world.send(computer, principal, { role: "replica", id: effect.to }, effect.signed, 0);
    if (effect.kind === "start-timer") timers.start(effect.timer, effect.delayMs);
    if (effect.kind === "cancel-timer") timers.cancel(effect.timer);
    if (effect.kind !== "accepted") return;
    const request = open.get(effect.outcome.timestamp);
    open.delete(effect.outcome.timestamp);
    request?.onAnswer(effect.outcome);
  }

  function wake(): void {
    if (machine.canSubmit) computer.run(() => submit([]));
  }

  return { computer, take, wake };
}
