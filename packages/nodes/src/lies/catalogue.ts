import { FORGERIES, MINORITIES, REPEATED_VOTES } from "./commits.ts";
import { FALSE_EXTENSIONS, PLAUSIBLE_EXTENSIONS } from "./extensions.ts";
import type { AppLie } from "./lie.ts";
import {
  EXCESSES,
  INJECTED_MUTATIONS,
  INVALID_TRANSACTIONS,
  MUTATIONS,
  OMISSIONS,
  PLAUSIBLE_TRANSACTIONS,
  REORDERINGS,
  REPETITIONS,
} from "./transactions.ts";

const NO_TRANSACTIONS = "it had too few transactions to work with; it needs some that your application accepts while it lies";
const NO_EXTENSION = "no variant has changed its vote extension";
const ABOUT_COMMITS = { needs: ["injection"], lacks: "no variant has changed the commit" } as const;

/**
 * The built-in lies to an application. A new one also needs a row in docs/nodes/simulation.md.
 * A test begins with the first variant of each lie.
 * Saved scenarios choose a variant by its position, so add a new variant at the end of its list.
 */
export const APP_LIES: readonly AppLie[] = [
  { name: "tx-omit", summary: "leaves transactions out of its proposal", proposal: OMISSIONS, lacks: NO_TRANSACTIONS },
  { name: "tx-reorder", summary: "proposes transactions in another order", proposal: REORDERINGS, lacks: NO_TRANSACTIONS },
  {
    name: "tx-repeat",
    summary: "proposes a transaction twice, or one of an earlier block",
    proposal: REPETITIONS,
    lacks: NO_TRANSACTIONS,
  },
  {
    name: "tx-invalid",
    summary: "proposes garbage, or what CheckTx has refused",
    proposal: INVALID_TRANSACTIONS,
    lacks: "its proposal was full",
  },
  {
    name: "tx-mutate",
    summary: "changes a number, a field or a bit in a client's transaction",
    proposal: MUTATIONS,
    lacks: NO_TRANSACTIONS,
  },
  {
    name: "tx-plausible",
    summary: "changes a number in a transaction to one that might be valid",
    proposal: PLAUSIBLE_TRANSACTIONS,
    lacks: "it had no transaction with a number",
  },
  { name: "tx-oversize", summary: "proposes a huge transaction, or a thousand", proposal: EXCESSES, lacks: NO_TRANSACTIONS },
  {
    name: "tx-injected",
    summary: "damages a transaction that the application itself has added",
    proposal: INJECTED_MUTATIONS,
    needs: ["injection"],
    lacks: "no variant has changed that transaction",
  },
  { name: "commit-minority", summary: "injects a commit whose votes are no quorum", commit: MINORITIES, ...ABOUT_COMMITS },
  {
    name: "commit-repeat",
    summary: "injects a commit that has one vote several times",
    commit: REPEATED_VOTES,
    ...ABOUT_COMMITS,
  },
  {
    name: "commit-forge",
    summary: "injects a commit with false powers, signatures or validators",
    commit: FORGERIES,
    ...ABOUT_COMMITS,
  },
  {
    name: "extension-false",
    summary: "signs a vote extension that is damaged, stale or huge",
    extension: FALSE_EXTENSIONS,
    needs: ["extensions"],
    lacks: NO_EXTENSION,
  },
  {
    name: "extension-plausible",
    summary: "signs a vote extension with a false number that might be valid",
    extension: PLAUSIBLE_EXTENSIONS,
    needs: ["extensions"],
    lacks: "its vote extension has no number that bft can find",
  },
  {
    name: "extension-late",
    summary: "sends such an extension after the decision, when nobody verifies it",
    extension: FALSE_EXTENSIONS,
    isLate: true,
    needs: ["extensions"],
    lacks: NO_EXTENSION,
  },
  {
    name: "extension-inject",
    summary: "signs such an extension, and injects it into its own proposal",
    extension: FALSE_EXTENSIONS,
    smuggles: true,
    needs: ["extensions", "injection"],
    lacks: NO_EXTENSION,
  },
];
