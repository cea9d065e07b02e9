import { type NetworkPlan, NO_FAULTS } from "../../src/plan/plan.ts";

export const WHOLE: NetworkPlan = { delayMsMin: 1, delayMsMax: 5, ...NO_FAULTS };
