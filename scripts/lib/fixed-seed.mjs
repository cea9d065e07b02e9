// @ts-check
import { configureGlobal } from "fast-check";

// Mocha loads this file, so that the same commit always gets the same random inputs. FAST_CHECK_SEED=2 tries others.
configureGlobal({ seed: Number(process.env.FAST_CHECK_SEED ?? 1) });
