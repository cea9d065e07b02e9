import { ProgramError } from "@bft/sim/program";
import { protocolOf } from "./support.ts";

let count = 0;

/**
 * A program with ticks that never decides. Its heartbeats tell how much it has read, so any wrong line shows in a trace.
 * `isSpeaking` says at which ticks it sends one.
 */
export function ticking({ isSpeaking, hasBatches = true, ticksOfSilenceMax = Infinity, noise = () => 0, uses = ["time"] }) {
  const counts = { trips: 0, starts: 0 };
  const protocol = protocolOf(`ticking ${count++}`, () => {
    const state = { id: 0, ticks: 0, read: 0, heardAt: 0 };
    const tick = { do: "timer", name: "tick", ms: 100 };
    const actionsFor = (line) => {
      state.read = (31 * state.read + (line.now ?? 0) + line.type.length) % 1_000_003;
      if (line.type === "init") {
        state.id = line.id;
        counts.starts += 1;
        return [{ do: "declare", tolerates: "lies", signs: true, uses, phases: ["proposal", "vote"], timeoutMs: 300 }, tick];
      }
      if (line.type === "message") state.heardAt = state.ticks;
      if (line.type !== "timer") return [];
      if (++state.ticks - state.heardAt > ticksOfSilenceMax) throw new ProgramError("ended instead of answering");
      const body = { type: "heartbeat", read: state.read + noise(state.ticks) };
      return isSpeaking(state.ticks, state.id) ? [tick, { do: "send", to: "all", body }] : [tick];
    };
    const askAll = (lines) => {
      counts.trips += 1;
      return lines.map((line) => JSON.stringify(actionsFor(JSON.parse(line))));
    };
    return { ask: (line) => askAll([line])[0], ...(hasBatches && { askAll }), end() {} };
  });
  return { protocol, counts };
}
