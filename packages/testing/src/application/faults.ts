export const ONLY_SIMULATED_FAULTS = ["rounds", "queries", "long-gaps", "small-limits"] as const;

/** What the simulation can do to an application, by the names of `--faults` and `--without`. */
export const SIMULATED_FAULTS = ["app-lie", "lie", "kill", "outage", "wipe", "state-sync", ...ONLY_SIMULATED_FAULTS] as const;
export type SimulatedFault = (typeof SIMULATED_FAULTS)[number];
