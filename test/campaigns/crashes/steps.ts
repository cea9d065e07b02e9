import { STEPS_HERE } from "./here.js";
import { STEPS_ON_HOSTS } from "./hosts.js";
import { STEPS_OF_RELEASES } from "./releases.js";
import type { Step } from "./step.js";

export const STEPS: Readonly<Record<string, Step>> = { ...STEPS_HERE, ...STEPS_ON_HOSTS, ...STEPS_OF_RELEASES };
