import { replicasNamed, replicasThat, timeSpan } from "@bft/basics/format";
import { clamp, sum, truthy } from "@bft/core";
import type { Crash } from "@bft/counterexamples";
import { harmOf } from "@bft/observe";
import { mightBeSlow } from "../check/nodes/liveness.ts";
import type { CheckLine } from "../check/report.ts";
import { type Ballot, nonVotersIn } from "./non-voters.ts";

/** One check of a repaired cluster. */
export interface Look {
  readonly checks: readonly CheckLine[];
  /** The replicas that should be working. A height is null if the replica doesn't answer. */
  readonly replicas: readonly Readonly<{ id: number; height: number | null; isDown: boolean; hangs?: string | undefined }>[];
  /** Whether a request of the load has got through since the repair. True if there is no load. */
  readonly isServed: boolean;
  /** A fork that too many faults excuse also excuses the stall that follows. */
  readonly hasFork?: boolean;
  /** Set if the nodes show their votes. */
  readonly ballot?: Ballot;
  readonly tookMs: number;
}

/** A promise that the cluster has broken. */
export interface Violation {
  readonly checker: string;
  readonly what: string;
  /** See `CheckLine`. Symptoms come from this text. */
  readonly verbatim?: string;
  readonly replicas: readonly number[];
  readonly height: number | null;
  /** For a stall: whether other replicas go on. */
  readonly isPartial?: boolean;
  /** For a stall: whether a program never opens its port. */
  readonly isAtStart?: boolean;
  /** For a crash: the error in the log. */
  readonly cause?: Crash | null;
}

/** The verdict on an episode. */
export type Ruling = Readonly<{ kind: "holds" } | { kind: "violated"; violation: Violation } | { kind: "unknown"; why: string }>;

const PATIENCE = {
  leastMs: 40_000,
  /** Timeouts that double during faults can be as long as those faults, and the next one twice as long. */
  perFaultMs: 3,
  /** A replica that restarts can need longer than a new cluster. */
  perStartMs: 5,
  /** With more waiting processes than this for each core, the patience grows in proportion. */
  calmLoad: 3,
  factorMax: 4,
  /** A cluster that keeps moving gets so many times the patience to arrive. */
  whileMoving: 3,
};
/** An unknown verdict that is no matter of speed seldom changes. */
const UNKNOWN_LOOKS = 3;
/** The worst harm comes first, so that a known finding hides no worse one. These are checks, or their harms. */
const ORDER = ["fork", "durability", "wrong-answer", "evidence", "crash", "honest-proposals"];

/** How long a cluster must stand still before that is a finding. */
export function patienceOf({ startMs, faultMs, loadPerCore }: Readonly<Record<"startMs" | "faultMs" | "loadPerCore", number>>) {
  const forLoad = PATIENCE.leastMs * clamp(loadPerCore / PATIENCE.calmLoad, 1, PATIENCE.factorMax);
  return Math.max(forLoad, PATIENCE.perFaultMs * faultMs, PATIENCE.perStartMs * startMs);
}

/** Judges the looks since a repair, oldest first. Null means that it needs another look. */
export function rulingOn(looks: readonly Look[], patienceMs: number): Ruling | null {
  const last = looks.at(-1);
  if (last === undefined) return null;
  const broken = brokenIn(last);
  const certain = broken.find(({ name, mightRecover }) => name !== "liveness" && !mightRecover) ?? lostIn(looks);
  if (certain !== undefined) return violatedBy(certain, broken, certain.name === "honest-proposals" ? haltIn(last) : null);
  const doubt = doubtIn(last);
  if (doubt === null) return { kind: "holds" };

  const stalled = stalledIn(looks);
  if (stalled.length > 1 && timeOf(stalled) >= patienceMs) return stallOf(last, stalled);
  const isEnough = isLate(last)
    ? timeOf(looks) >= PATIENCE.whileMoving * patienceMs
    : last.isServed || last.hasFork || timeOf(looks) >= patienceMs;
  const alike = looks.filter((look) => isLate(look) === isLate(last));
  if (!isEnough || alike.length < UNKNOWN_LOOKS) return null;
  const lost = broken.find(({ name }) => name === "durability");
  if (lost === undefined) return { kind: "unknown", why: doubt };
  return timeOf(looks) >= patienceMs ? violatedBy(lost) : null;
}

/** Judges the user's own invariant, which is asked only once all other checks hold. */
export function rulingOnInvariant(check: CheckLine): Ruling {
  if (check.verdict === "violated") return violatedBy(check);
  return check.verdict === "holds" ? { kind: "holds" } : { kind: "unknown", why: `--invariant: ${check.why}` };
}

const timeOf = (looks: readonly Look[]) => sum(looks, ({ tookMs }) => tookMs);
const lineOf = ({ checks }: Look, wanted: string) => checks.find(({ name }) => name === wanted);
const lowestIn = ({ replicas }: Look) => Math.min(...replicas.map(({ height }) => height ?? 0));

function brokenIn({ checks }: Look): readonly CheckLine[] {
  const rank = ({ name }: CheckLine) => {
    const index = ORDER.indexOf(harmOf(name) ?? name);
    return index < 0 ? ORDER.length : index;
  };
  return checks.filter(({ verdict }) => verdict === "violated").sort((a, b) => rank(a) - rank(b));
}

/** A crash beside a worse harm can be its cause. */
function violatedBy(
  { name, why, verbatim, replicas, seq }: CheckLine,
  broken: readonly CheckLine[] = [],
  effect: string | null = null,
): Ruling {
  const crash = broken.find((each) => each.name === "broke" && name !== "broke");
  const what = truthy([why, crash?.why, effect]).join("; also, ");
  return { kind: "violated", violation: { checker: name, what, ...(verbatim && { verbatim }), replicas, height: seq } };
}

/** One look is too short for a stall of its own, but tells what a refusal has done. */
function haltIn(look: Look): string | null {
  const liveness = lineOf(look, "liveness");
  if (liveness?.verdict !== "violated") return null;
  const hasHitAll = look.replicas.every(({ id }) => liveness.replicas.includes(id));
  return hasHitAll ? `the chain seems to have halted: ${liveness.why}` : liveness.why;
}

/** A request is lost if a working cluster lacks it twice. */
function lostIn(looks: readonly Look[]): CheckLine | undefined {
  const works = (look: Look) => look.isServed && lineOf(look, "liveness")?.verdict === "holds";
  const lines = looks.slice(-2).flatMap((look) => (works(look) ? (lineOf(look, "durability") ?? []) : []));
  return lines.filter(({ verdict }) => verdict === "violated")[1];
}

function doubtIn({ checks, replicas, isServed }: Look): string | null {
  const open = checks.find(({ verdict }) => verdict !== "holds");
  if (open !== undefined) return open.why ?? open.name;
  const silent = replicas.filter(({ height }) => height === null).map(({ id }) => id);
  if (silent.length > 0) return `${replicasThat(silent, "does", "do")} not answer`;
  return isServed ? null : "no request of the load has got through since the faults ended";
}

/** Whether the cluster is behind, and no fault explains it. */
function isLate(look: Look): boolean {
  if (look.hasFork) return false;
  // Something else might have killed that replica, or taken its port.
  if (look.replicas.some(({ isDown }) => isDown)) return false;
  const liveness = lineOf(look, "liveness");
  if (liveness?.verdict === "unknown") return mightBeSlow(liveness);
  return brokenIn(look).length > 0 || look.replicas.some(({ height }) => height === null);
}

/** The latest looks in which the cluster was late, and did not move. */
function stalledIn(looks: readonly Look[]): readonly Look[] {
  const hasMoved = (look: Look, before: Look | undefined) => before !== undefined && lowestIn(look) > lowestIn(before);
  // Blocks that no request gets into are no progress.
  const isUseless = (look: Look) => !look.isServed && lineOf(look, "liveness")?.verdict === "violated";
  const isStalled = (look: Look, index: number) => isLate(look) && (isUseless(look) || !hasMoved(look, looks[index - 1]));
  return looks.slice(looks.findLastIndex((look, index) => !isStalled(look, index)) + 1);
}

function stallOf(last: Look, stalled: readonly Look[]): Ruling {
  const ms = timeOf(stalled);
  const lost = brokenIn(last).find(({ name }) => name === "durability");
  const liveness = lineOf(last, "liveness");
  if (lost !== undefined) return violatedBy(lost);
  const hanging = last.replicas.find(({ hangs }) => hangs !== undefined);
  if (hanging !== undefined) {
    const what = `replica ${hanging.id} does not start again: ${hanging.hangs}, and the check has waited for ${timeSpan(ms)}`;
    return { kind: "violated", violation: { checker: "liveness", what, replicas: [hanging.id], height: null, isAtStart: true } };
  }
  const slowest = last.replicas.filter(({ height }) => (height ?? 0) === lowestIn(last)).map(({ id }) => id);
  const isNamed = liveness?.verdict === "violated";
  const replicas = isNamed ? liveness.replicas : slowest;
  const isPartial = last.isServed && replicas.length < last.replicas.length;
  const running = last.replicas.filter(({ height }) => height !== null).map(({ id }) => id);
  const ballots = stalled.map(({ ballot = [] }) => ballot);
  const what = truthy([
    isNamed ? liveness.why : `${replicasNamed(slowest)} did not catch up`,
    `that has lasted for ${timeSpan(ms)}`,
    !isPartial && nonVotersIn(ballots, running),
  ]).join("; ");
  return { kind: "violated", violation: { checker: "liveness", what, replicas, height: null, isPartial } };
}
