import { STEPS_HERE } from "./here.ts";
import { STEPS_ON_HOSTS } from "./hosts.ts";
import { STEPS_OF_RELEASES } from "./releases.ts";
import type { Step } from "./step.ts";

export const STEPS: Readonly<Record<string, Step>> = { ...STEPS_HERE, ...STEPS_ON_HOSTS, ...STEPS_OF_RELEASES };
