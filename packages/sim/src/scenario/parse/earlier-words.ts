import { isObject } from "../../collections.js";

/**
 * Translates the syntax of the first release: `lie: { replica: 2, behaviour: silent }`, `honest: 2`, `partition: [[0, 1], [2]]`,
 * `kill: [0, 1]` and `heal: all`. Leaves all other steps as they are.
 */
export function inPresentWords(step: unknown): unknown {
  if (!isObject(step)) return step;
  const fields = Object.entries(step).map(([word, value]): readonly [string, unknown] => {
    switch (word) {
      case "lie": {
        if (!isObject(value)) return ["byzantine", value];
        const { replica, replicas = replica, behaviour } = value;
        return ["byzantine", `${replicasText(replicas) ?? ""} ${behaviour ?? ""}`];
      }
      case "honest":
        return ["byzantine", `${replicasText(value) ?? ""} off`];
      case "partition":
        return [word, Array.isArray(value) ? value.map((group) => replicasText(group) ?? "").join(" ") : value];
      case "kill":
      case "restart":
        return [word, replicasText(value) ?? value];
      case "heal":
        return [word, value === "all" ? null : value];
      default:
        return [word, value];
    }
  });
  return Object.fromEntries(fields);
}

/** The first release wrote replicas as a text or as a list, possibly nested. Returns null for anything else. */
function replicasText(value: unknown): string | null {
  if (Array.isArray(value)) return value.flat(10).join();
  return typeof value === "string" ? value : null;
}
