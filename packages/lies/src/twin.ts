import { type Input, type MessageBase, NOTHING_SAVED } from "@bft/core";
import { type Behaviour, type Effects, isMessage, type Liar } from "./lie.ts";

/** Gives inputs to a second replica inside a liar, and returns its messages and timers. */
export type SecondReplica<M extends MessageBase> = (...received: readonly Input<M>[]) => Effects<M>;

/** An honest replica inside a liar, with the same key but no disk. The names of its timers begin with `timers`. */
export function secondReplica<M extends MessageBase>(
  { protocol, context: { config, ports, service } }: Pick<Liar<M>, "protocol" | "context">,
  timers: string,
): SecondReplica<M> {
  const machine = protocol.replica(config, ports, service, NOTHING_SAVED);
  let started = false;

  return (...received: readonly Input<M>[]): Effects<M> => {
    const inputs: Input<M>[] = started ? [] : [{ kind: "start" }];
    started = true;
    for (const input of received) {
      if (input.kind === "message") inputs.push(input);
      if (input.kind === "timer-fired" && input.timer.startsWith(timers))
        inputs.push({ kind: "timer-fired", timer: input.timer.slice(timers.length) });
    }
    return inputs
      .flatMap((input) => machine.step(input))
      .map((effect) => ("timer" in effect ? { ...effect, timer: timers + effect.timer } : effect))
      .filter((effect) => "timer" in effect || isMessage(effect));
  };
}

const TIMERS = "lie: twin ";

/** Two honest replicas with one key (Bano et al., "Twins", OPODIS '21), one for each half of the cluster. */
export function twin(liar: Liar): Behaviour {
  const [first, second] = liar.halves;
  const other = secondReplica(liar, TIMERS);
  /**
   * A request that the second replica gets late: after the next request, or just before one of its own timers fires.
   * So the second replica sees the requests in another order than the first one.
   */
  let held: Input | null = null;

  const reordered = (input: Input): readonly Input[] => {
    const isRequest = input.kind === "message" && input.signed.kind === "request";
    const isTimer = input.kind === "timer-fired" && input.timer.startsWith(TIMERS);
    if (!isRequest && !isTimer) return [input];
    const earlier = held;
    held = isRequest && earlier === null ? input : null;
    if (earlier === null) return isTimer ? [input] : [];
    return isTimer ? [earlier, input] : [input, earlier];
  };

  const toHalf = (effects: Effects, half: typeof first) =>
    effects.flatMap((effect) => {
      if (effect.kind !== "send" && effect.kind !== "broadcast") return [effect];
      return liar.sendWithin(half, liar.receivers(effect), effect.signed);
    });

  return (input, honest) => [
    ...toHalf(honest, first),
    ...toHalf(other(...reordered(input)), second).filter(({ kind }) => kind !== "reply"),
  ];
}
