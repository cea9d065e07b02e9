import type { AbciMethod } from "../abci/messages.ts";
import type { AppFailure } from "./task.ts";

/**
 * What the engine checks, by the name that a finding has. The numbers are those in "Requirements for the Application"
 * (spec/abci/abci++_app_requirements.md of CometBFT 0.38). Requirement 1 is about speed, which no check judges.
 */
export const APP_CHECKS = {
  crash: "CometBFT stops when a call fails",
  hang: "CometBFT waits for each call without a limit",
  "proposal-size": "requirement 2: PrepareProposal returns at most max_tx_bytes",
  "honest-proposals": "requirement 3: a correct validator accepts the proposals of correct validators",
  "proposal-verdicts": "requirements 4 and 5: ProcessProposal depends only on its request and the committed state",
  "honest-extensions": "requirement 6: a correct validator accepts the vote extensions of correct validators",
  "extension-verdicts": "requirements 7 and 8: VerifyVoteExtension depends only on its request and the committed state",
  "wrong-hash": "requirements 9 to 12: the state and the results depend only on the decided blocks",
  "invalid-response": "CometBFT stops at a response that it cannot use",
  recovery: '"Crash Recovery": an application persists its state in Commit, and Info reports that state',
  "state-sync": '"State Sync": an application serves the snapshots that it lists, and restores those of a correct peer',
  "repeated-transactions": "not in the specification: a transaction that CheckTx refuses doesn't succeed a second time",
  "must-be-refused": "your lie says mustBeRefused",
  invariant: "your --invariant",
} as const;

export type AppCheck = keyof typeof APP_CHECKS;

/** A check that the application has failed. */
export class Breach extends Error {
  readonly check: AppCheck;
  /** What has broken, in words that stay the same with other replicas, heights and bytes. */
  readonly symptom: string;
  /** The nodes whose calls show it. The first is the one at which the engine has noticed it. */
  readonly nodes: readonly number[];
  /** The height of the call, which is an earlier one if a node executes a block again. */
  readonly height: number;
  readonly method: AbciMethod | null;
  readonly failure: AppFailure | null;

  constructor(
    check: AppCheck,
    about: Pick<Breach, "symptom" | "nodes" | "method" | "height"> & { what: string; failure?: AppFailure },
  ) {
    super(about.what);
    this.check = check;
    this.symptom = about.symptom;
    this.nodes = about.nodes;
    this.height = about.height;
    this.method = about.method;
    this.failure = about.failure ?? null;
  }
}

/** The chain cannot go on, but that is no fault of the application. */
export class ChainEnd extends Error {}

/** CometBFT's validation refuses a value. The caller knows which node has returned it. */
export class InvalidValue extends Error {}
