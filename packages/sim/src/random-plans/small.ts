import { protocolNamed } from "@bft/core/protocols";
import type { Pins } from "../plan/option-list.ts";
import { drawOptions } from "./options.ts";

/**
 * The options of `size=small`. A small run has a quarter of the messages, but reveals most bugs as often as a full one.
 * Pinned options override them.
 */
export function smallPins(seed: number, pins: Pins): Pins {
  // The scene `excess` is small anyway. A pinned `f` keeps the seed from drawing another scene.
  if (drawOptions(seed, pins).scene === "excess") return pins;
  const drawn = drawOptions(seed, { f: 1, ...pins });
  const { mode, scene, protocol, f, requests, trials, healed, hiccups, trouble } = drawn;
  // These choose their own size.
  if (mode === "views" || mode === "twins" || scene !== "none") return { f, ...pins };
  const clients = Math.min(drawn.clients, Math.max(3, drawn["lying-clients"] + 1));
  const cluster = { f, replicas: protocolNamed(protocol).replicasFor(f), clients };
  const faults = { trials: Math.min(trials, 1), trouble: hiccups > 0 ? trouble : Math.min(trouble, 4_000) };
  return { ...cluster, ...faults, requests: Math.min(requests, 8), healed: healed === "busy" ? "few" : healed, ...pins };
}
