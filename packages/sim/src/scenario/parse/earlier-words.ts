import { isObject } from "@bft/core";

/**
 * Translates the syntax of the first release: `lie: { replica: 2, behaviour: silent }`, `honest: 2`, `partition: [[0, 1], [2]]`,
 * `kill: [0, 1]` and `heal: all`. Leaves all other steps as they are.
 */
export function inPresentWords(step: unknown): unknown {
  return isObject(step) ? Object.fromEntries(Object.entries(step).map(translated)) : step;
}

function translated([word, value]: readonly [string, unknown]): readonly [string, unknown] {
  if (word === "lie" && isObject(value)) {
    const { replica, replicas = replica, behaviour } = value;
    return ["byzantine", `${replicasText(replicas) ?? ""} ${behaviour ?? ""}`];
  }
  if (word === "lie") return ["byzantine", value];
  if (word === "honest") return ["byzantine", `${replicasText(value) ?? ""} off`];
  if (word === "partition" && Array.isArray(value)) return [word, value.map((group) => replicasText(group) ?? "").join(" ")];
  if (word === "kill" || word === "restart") return [word, replicasText(value) ?? value];
  return [word, word === "heal" && value === "all" ? null : value];
}

/** The first release wrote replicas as a text or as nested lists. */
function replicasText(value: unknown): string | null {
  if (Array.isArray(value)) return value.flat(10).join();
  return typeof value === "string" ? value : null;
}
