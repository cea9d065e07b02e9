import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Program } from "@bft/sim/program";
import { FLAWS } from "../../packages/cli/src/flaws/catalogue.ts";
import { SmallEngine } from "../../packages/sim/test/program/small-engine.ts";
import { SmallTendermint } from "../../packages/sim/test/program/small-tendermint.ts";
import { edited, evaluated } from "../../test/regression/mutants/modules.ts";
import type { Edit } from "../../test/regression/mutants/mutant.ts";
import { inProject } from "../../test/support/project.ts";

/**
 * A protocol of one file with one small change. `about` says what a search needs to find it, and `without` names
 * the checkers that don't suit the protocol.
 */
export type Flawed = Edit &
  Readonly<{ name: string; protocol: string; about: string; what: string; without?: readonly string[]; replicas?: number }>;

/** Something that the search should find. Nobody may tune the search with a case that `isHeldOut`. */
export type Case = Readonly<{
  name: string;
  kind: "published" | "flawed" | "blind" | "planted" | "dags" | "stakes" | "restarts" | "programs";
  isHeldOut: boolean;
}>;

const read = (file: string) => JSON.parse(readFileSync(inProject("bench", "search", file), "utf8"));

const KNOWING: readonly Flawed[] = read("flawed.json");
/** A language model wrote these without a look at the search. */
const BLIND: readonly (Flawed & Pick<Case, "isHeldOut">)[] = read("blind.json");
/** These need links, uneven stakes or a restart. */
const OF_FEATURES: readonly (Flawed & Pick<Case, "kind">)[] = read("features.json");
export const FLAWED = [...KNOWING, ...BLIND, ...OF_FEATURES];

/** Engines that speak the lines of docs/reference/adapter-protocol.md, each with a mistake that allows a fork. */
export const PROGRAMS: Readonly<Record<string, () => Program>> = {
  "engine-oldest-lock": () => new SmallEngine({ mistake: "oldest lock" }),
  "engine-trusts-the-leader": () => new SmallEngine({ mistake: "trusts the leader" }),
  "engine-any-polka-unlocks": () => new SmallTendermint("any polka unlocks"),
  "engine-keeps-its-first-lock": () => new SmallTendermint("keeps its first lock"),
  "engine-forgets-its-lock": () => new SmallTendermint("forgets its lock in a crash"),
};

/** The planted bugs (test/regression/mutants) that random plans and single steps miss. */
const PLANTED = [
  "certificate-for-another-number",
  "certificate-with-prepares-of-another-view",
  "certificate-with-repeated-signers",
  "primary-vouches-twice-in-certificate",
  "vote-for-another-batch-vouches",
  "joins-highest-view",
  "joins-the-highest-view",
  "checkpoint-drops-batches-of-earlier-views",
  "restart-forgets-certificates-of-earlier-views",
  "power-failure-erases-only-known-votes",
  "fast-read-without-the-latest-change",
  "fast-reads-right-after-a-restart",
  "log-end-of-segment-not-synced",
  "start-stops-at-missing-earlier-log",
  "raft-commit-checks-last-term",
  "commits-entries-that-were-not-checked",
  "hotstuff-lock-compares-heights",
  "hotstuff-outside-id-without-parent",
  "minimmit-parent-of-any-view",
  "pbft-page-repeats-first-proof",
  "pbft-page-votes-without-batch",
  "tendermint-keep-first-lock",
  "certificates-skip-justifies",
];

const PLANTED_HELD_OUT = [
  "slow-snapshot-gets-no-more-time",
  "snapshot-transfer-starts-over",
  "hotstuff-outside-copies-unchecked",
  "hotstuff-outside-timeout-short-after-each-certificate",
  "hotstuff-unlinked-decision",
  "minimmit-votes-are-no-contradiction",
  "pbft-page-repeats-batches-it-lacks",
  "pbft-page-repeats-what-most-prove",
  "pbft-page-takes-batch-of-another-digest",
  "tendermint-forget-lock-on-restart",
  "tendermint-lock-in-valid-round",
];

/** The search was tuned on the published flaws, so none is held out. Of the flawed protocols, every second one is. */
export const CASES: readonly Case[] = [
  ...FLAWS.map(({ name }): Case => ({ name, kind: "published", isHeldOut: false })),
  ...KNOWING.map(({ name }, i): Case => ({ name, kind: "flawed", isHeldOut: i % 2 === 1 })),
  ...BLIND.map(({ name, isHeldOut }): Case => ({ name, kind: "blind", isHeldOut })),
  ...OF_FEATURES.map(({ name, kind }): Case => ({ name, kind, isHeldOut: false })),
  ...Object.keys(PROGRAMS).map((name): Case => ({ name, kind: "programs", isHeldOut: false })),
  ...PLANTED.map((name): Case => ({ name, kind: "planted", isHeldOut: false })),
  ...PLANTED_HELD_OUT.map((name): Case => ({ name, kind: "planted", isHeldOut: true })),
];

/** Some cases for tuning of each kind that fall within seconds. Only a case that is found can show the worth of an idea. */
export const SAMPLE = [
  ...["zyzzyva", "ibft-quorum", "ibft-seal", "two-phase-hotstuff", "dbft-four"],
  ...["simplex-finalizes-after-timeout", "simplex-ancestors-unlinked", "paxos-takes-lowest-ballot"],
  ...["paxos-promise-from-later-height", "tendermint-lock-round-less-height", "pbft-repeats-one-number"],
  ...["tendermint-prevote-restarts-timer", "minimmit-any-block-cancels-timer", "hotstuff-commit-across-one-gap"],
  ...["hotstuff-timeout-certificate-unlocks", "tendermint-nil-polka-unlocks", "pbft-new-proposal-clears-proof"],
  ...["minimmit-parent-of-any-view", "mysticeti-undecided-anchor", "cordial-asks-the-final-leader"],
  ...["aleo-commit", "mysticeti-jump", "bullshark-weak-links-count", "mysticeti-counts-heads", "bullshark-commits-with-f-votes"],
  ...["engine-oldest-lock", "engine-any-polka-unlocks", "engine-forgets-its-lock"],
];

/**
 * What the changed file exports. Each checkout changes its own file, because ours can need a later runtime.
 * @throws RangeError if the text to change does not occur exactly once
 */
export function moduleOf(flawed: Flawed, checkout = inProject()): unknown {
  const ofTests = inProject("test", "fixtures", "protocols", `${flawed.protocol}.js`);
  const file = existsSync(ofTests)
    ? ofTests
    : join(checkout, "packages", "core", "src", "protocols", "one-file", `${flawed.protocol}.ts`);
  return evaluated(edited(file, [flawed]), file, {})["default"];
}
