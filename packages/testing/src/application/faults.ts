/**
 * What the simulation can do to an application, by the names of `--faults` and `--without`. Real nodes have the first
 * six too.
 */
export const SIMULATED_FAULTS = [
  "app-lie",
  "lie",
  "kill",
  "outage",
  "wipe",
  "state-sync",
  "rounds",
  "queries",
  "long-gaps",
  "small-limits",
] as const;
export type SimulatedFault = (typeof SIMULATED_FAULTS)[number];
