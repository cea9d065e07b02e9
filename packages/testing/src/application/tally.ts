import { counted } from "@bft/basics/format";
import { manualPage } from "@bft/basics/manual";
import { missesFor } from "@bft/basics/pass/judge";
import type { Count, Observed } from "@bft/basics/pass/requirements";
import { objectOf, truthy } from "@bft/core";
import { type AppLie, bytesOfOperation, type HeightResult, type HeightStep, type SimulatedChain } from "@bft/nodes/simulation";
import type { ApplicationCoverage } from "../report/application-coverage.ts";
import { anyFaultIn, requestedCounts } from "../report/live-coverage.ts";
import type { Largest } from "./draw.ts";
import { SIMULATED_FAULTS, type SimulatedFault } from "./faults.ts";
import { LieChoice } from "./lie-choice.ts";
import type { ChainLoad } from "./load.ts";
import { type ApplicationOptions, isInvented } from "./options.ts";
import { CHAIN_RATES } from "./rates.ts";

const CUT_ADVICE = "change the genesis or the load so that this doesn't happen, or test real nodes with --node";
/** A lie waits for a height with transactions, so in a short test the liar can get nearly all of them. */
const HONEST_TURNS_MIN = 5;
const ONLY_LIARS = "transactions have succeeded only in the blocks of a liar; check that PrepareProposal keeps them";
const ONE_BY_ONE =
  "several calls of CheckTx at once, as CometBFT sends them: the application didn't answer such a group in time, so bft sent one call at a time";
const STRANDED = "a node's return after an outage if retain_height has pruned its missing blocks, because no snapshot was there";
const NO_LIAR = "no validator has less than a third of the power";
const NO_EXTENSIONS = "the chain has no vote extensions; if your application has them, add --vote-extensions";

/** What the chains of one search have done. */
export class ChainTally {
  readonly lies: LieChoice;
  readonly counts = { chains: 0, blocks: 0, sent: 0, succeeded: 0, invariants: 0 };
  readonly largest: Largest = { validators: 0, transaction: 0, injected: 0 };
  /** The latest reason for which a transaction has not come, or not succeeded. */
  lastRefusal: string | null = null;
  /** Set once the load or the invariant has called a method of RPC that the simulation lacks. */
  whyUnknown: string | null = null;
  hasDrawnDowntime = false;
  hasExtensions = false;
  /** Set if a silence has vanished when the calls came one at a time. */
  hangsOnlyInGroups = false;
  readonly doubts: string[] = [];
  /** Why chains have ended early. */
  readonly cuts: string[] = [];
  readonly whyNot = new Map<SimulatedFault, string>();
  readonly #options: ApplicationOptions;
  readonly #faults = objectOf(SIMULATED_FAULTS, () => 0) as Record<SimulatedFault, number>;
  readonly #turns = { fruitful: 0, failed: 0 };
  /** The lie of `--behaviour`, if it has a proposal and an extension. It has a verdict even with its proposal alone. */
  readonly #lieOfBoth: AppLie | undefined;
  #falseExtensions = 0;
  /** The heights with new transactions and no false proposal, and what has succeeded without such a proposal. */
  readonly #honest = { turns: 0, succeeded: 0 };
  #loadFailure: string | null = null;
  #hasLiar = false;
  #hasStrandedNode = false;
  /** The present and the longest absence of a node, in heights. */
  readonly #absence = { now: 0, most: 0 };

  constructor(options: ApplicationOptions, lies: readonly AppLie[]) {
    const { lie: only } = options.setup;
    this.#options = options;
    this.#lieOfBoth = lies.find(({ name, proposal, extension }) => name === only && proposal && extension);
    this.lies = new LieChoice(
      options.faults.includes("app-lie") ? lies.filter(({ name }) => only === undefined || name === only) : [],
    );
  }

  noteHeight(step: HeightStep, result: HeightResult, chain: SimulatedChain): void {
    const { counts, largest } = this;
    const txs = step.txs ?? [];
    counts.blocks += 1;
    counts.sent += txs.length;
    counts.succeeded += result.succeeded;
    if (step.proposal === undefined) {
      this.#honest.turns += Math.sign(txs.length);
      this.#honest.succeeded += result.succeeded;
    }
    largest.validators = Math.max(largest.validators, chain.ledger.validators.members.length);
    largest.transaction = txs.reduce((most, tx) => Math.max(most, bytesOfOperation(tx).length), largest.transaction);
    largest.injected = Math.max(largest.injected, result.injectedBytes);
    this.hasExtensions ||= chain.hasExtensions;
    this.#hasLiar ||= chain.mayLie;
    this.#hasStrandedNode ||= chain.hasStrandedNode;
    this.#absence.now = chain.faults.includes("outage") ? this.#absence.now + 1 : 0;
    this.#absence.most = Math.max(this.#absence.most, this.#absence.now);
    if (step.wipe?.syncs && !chain.faults.includes("state-sync"))
      this.whyNot.set("state-sync", "the application has listed no snapshot with chunks for an earlier height");
    if (step.wipe && !step.wipe.syncs && !chain.faults.includes("wipe")) this.whyNot.set("wipe", "no other node had all blocks");
    if (step.absent !== undefined && !chain.faults.includes("outage"))
      this.whyNot.set("outage", "the other validators are no quorum");
  }

  /** For each step, also for one that has ended its chain. */
  noteFaults(faults: SimulatedChain["faults"], attempts: SimulatedChain["attempts"]): void {
    for (const fault of faults) this.#faults[fault] += 1;
    for (const attempt of attempts) this.lies.note(attempt);
    this.#falseExtensions += attempts.filter(({ told }) => told?.part === "extension").length;
    this.#faults["app-lie"] += attempts.filter(({ told }) => told !== null).length;
  }

  get hasTriedLimits(): boolean {
    return this.#faults["small-limits"] > 0;
  }

  noteSmallLimits(): void {
    this.#faults["small-limits"] += 1;
  }

  noteLoad({ turns, lastFailure }: ChainLoad): void {
    this.#turns.fruitful += turns.fruitful;
    this.#turns.failed += turns.failed;
    this.#loadFailure = lastFailure ?? this.#loadFailure;
  }

  get observed(): Observed<"application"> {
    const { faults, requested, setup } = this.#options;
    const { coverage, whyUnknown, doubts, cuts } = this;
    const { succeeded, invariants, chains } = this.counts;
    const { fruitful, failed } = this.#turns;
    const advice = isInvented(setup)
      ? `if that is about fees, give --gas-prices (${manualPage("cosmos")})`
      : `give bft transactions that your application accepts, with --load (${manualPage("app-simulation")})`;
    const refusal = whyUnknown ?? this.lastRefusal ?? "none has got into a block";
    const served = this.#honest.turns < HONEST_TURNS_MIN ? succeeded : this.#honest.succeeded;
    const unserved = succeeded > 0 ? ONLY_LIARS : `no transaction has succeeded: ${refusal}; ${advice}`;
    const doubtful = `the invariant had no verdict in ${doubts.length} of ${counted(invariants, "check")}: ${doubts[0]}`;
    // A load that has given nothing explains why no transaction has succeeded.
    const isSilent = fruitful === 0 && failed > 0;
    return {
      subject: "application",
      counts: {
        verdicts: missesFor([doubts.length > 0 ? doubtful : succeeded > 0 && whyUnknown]),
        chains: [{ seen: chains - cuts.length, of: chains, why: cuts[0] && `${cuts[0]}; ${CUT_ADVICE}` }],
        "any-fault": [anyFaultIn(coverage, faults)],
        fault: requestedCounts(requested, coverage),
        lie: this.#extensionCounts(),
        load: isInvented(setup)
          ? []
          : [{ seen: fruitful, of: fruitful + failed, why: whyUnknown ?? this.#loadFailure ?? undefined }],
        service: isSilent ? [] : [{ seen: served, why: unserved }],
        invariant:
          setup.invariant === undefined ? [] : [{ seen: invariants, why: "no chain has reached a check", lacksTime: true }],
      },
    };
  }

  #extensionCounts(): readonly Count[] {
    if (this.#lieOfBoth === undefined) return [];
    const why = this.hasExtensions ? "it has changed no extension" : NO_EXTENSIONS;
    return [{ seen: this.#falseExtensions, why: `the extension of ${this.#lieOfBoth.name} was never told: ${why}` }];
  }

  get notTested(): readonly string[] {
    const { failed, fruitful } = this.#turns;
    return truthy([
      this.#hasStrandedNode && STRANDED,
      this.hangsOnlyInGroups && ONE_BY_ONE,
      this.cuts.length > 0 && `the rest of ${counted(this.cuts.length, "chain")}, because ${this.cuts[0]}`,
      failed > 0 && failed <= fruitful && `${failed} of ${counted(failed + fruitful, "turn")} of the load: ${this.#loadFailure}`,
      this.#absence.most > 0 &&
        this.#absence.most < CHAIN_RATES.downtime.heights &&
        `a validator that is away for more than ${counted(this.#absence.most, "block")}`,
    ]);
  }

  get coverage(): ApplicationCoverage {
    const { faults: allowed, requested, replayFlags } = this.#options;
    const { counts: lies, reasons } = this.lies;
    const hasPlayed = this.counts.blocks > 0;
    const leftOut = SIMULATED_FAULTS.filter((fault) => !allowed.includes(fault));
    const whyNot = {
      ...objectOf(Object.keys(reasons), (name) => `at its last turn, ${reasons[name]}`),
      ...(hasPlayed && !this.hasExtensions && objectOf(this.lies.needingExtensions, () => NO_EXTENSIONS)),
      ...Object.fromEntries(this.whyNot),
      ...(hasPlayed && !this.#hasLiar && objectOf(["app-lie", "lie", ...Object.keys(lies)], () => NO_LIAR)),
      ...objectOf(leftOut, () => "left out by your flags"),
    };
    const [ofLie] = Object.keys(lies).flatMap((name) => (whyNot as Record<string, string>)[name] ?? []);
    return {
      ...this.counts,
      faults: { ...this.#faults },
      lies,
      whyNot: { ...(ofLie && { "app-lie": ofLie }), ...whyNot },
      requested,
      replayFlags,
    };
  }
}
