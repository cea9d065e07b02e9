import { moreThanFaulty, mostMissing, type QuorumSystem, votesNeeded } from "../../base/quorum.ts";
import { totalStake } from "../../base/stakes.ts";
import type { Protocol } from "../replication/protocol.ts";
import { hasShares } from "./budgets.ts";
import type { RuntimeProtocol } from "./expanded.ts";
import type { CertificateRule } from "./interface.ts";

type Sizes = Pick<Protocol, "replicasFor" | "quorums">;
type Size = Readonly<{ name: string; of: string; needed: number; isKept: boolean }>;

/** A cluster, in which all numbers are amounts of stake. */
interface Cluster {
  readonly system: QuorumSystem;
  readonly total: number;
  readonly liars: number;
  /** What is left if all that the protocol tolerates stay silent. */
  readonly sure: number;
  readonly sizes: readonly Size[];
  /** Such as `6 replicas`. */
  readonly text: string;
}

const FAULTS_CHECKED = 3;

/**
 * The sizes of a file's clusters and quorums.
 * @throws RangeError if they are unsafe, or can't be reached, for some f
 */
export function sizesOf(name: string, own: RuntimeProtocol, usual: Sizes & Pick<Protocol, "toleratesLies">): Sizes {
  const replicasFor = typeof own.replicas === "function" ? own.replicas : usual.replicasFor;
  const rules = Object.entries(own.certificates ?? {});
  const isKept = (name: string, rule: CertificateRule) => {
    const decides = own.paths?.some((path) => path.certificates.includes(name)) === true;
    return own.addedKinds !== undefined && (decides || rule.keep === true || rule.forward === true);
  };
  const hasSizes = rules.some(([, { votes }]) => typeof votes === "function");
  const keepsFewer = rules.some(([name, rule]) => isKept(name, rule) && (rule.fewer ?? 0) > 1);
  const isUsual = typeof own.replicas !== "function" && !hasShares(own.stakes);
  if (isUsual && !hasSizes && !keepsFewer && !own.paths?.length) return usual;

  function quorums(heads: number, faults: number, stakes?: readonly number[]): QuorumSystem {
    const total = totalStake({ replicas: heads, stakes });
    const fewest = replicasFor(faults);
    if (stakes === undefined && fewest < usual.replicasFor(faults) && total < usual.replicasFor(faults))
      throw new RangeError(`${name}: ${whyTooFew(usual, faults, fewest)}`);
    // With stakes, f must follow from them, which `usual` checks.
    if (stakes === undefined && !(total >= fewest))
      throw new RangeError(`${name} needs at least ${fewest} replicas to tolerate ${faults} faulty ones, not ${total}`);
    const system = usual.quorums(heads, faults, stakes);
    const cluster = {
      system,
      total,
      liars: usual.toleratesLies ? faults : 0,
      sure: total - mostMissing(system),
      sizes: rules.map(([name, rule]) => {
        const kept = isKept(name, rule);
        // `fewer` relies on the rules to count the proposal, but `bft` keeps and executes without asking them.
        return { name, of: rule.of, needed: votesNeeded(kept ? rule : { ...rule, fewer: 0 }, system), isKept: kept };
      }),
      text: stakes === undefined ? `${total} replicas` : `a total stake of ${total}`,
    };
    const why = whyNotKept(cluster) ?? (own.paths?.length ? whyNotDeclared(cluster, own) : whyNotGuessed(cluster));
    if (why !== null) throw new RangeError(`${name}: ${why}`);
    // The quorum doesn't grow with `decides`, so the rules can need more replicas than that: all but f and c.
    return own.paths?.length ? { ...system, crashes: system.crashes ?? 0 } : { ...system, quorum: grownQuorum(cluster) };
  }

  for (let faults = 1; faults <= FAULTS_CHECKED; faults++) {
    const replicas = replicasFor(faults);
    if (!Number.isSafeInteger(replicas))
      throw new RangeError(`${name}: replicas(${faults}) must return a whole number, not ${replicas}`);
    quorums(replicas, faults);
  }
  return { replicasFor, quorums };
}

/** The runtime has quorums of its own, such as those of checkpoints, and no message has a bound on its delay. */
function whyTooFew(
  { replicasFor, toleratesLies }: Sizes & Pick<Protocol, "toleratesLies">,
  faults: number,
  given: number,
): string {
  const [bound, fault] = toleratesLies ? ["3f+1", "lies"] : ["2f+1", "crashes"];
  return `"replicas" gives ${given} for f = ${faults}, but to tolerate ${fault} it must give at least ${bound} = ${replicasFor(faults)}. In bft, a message can take any time, so a protocol that relies on a bound on delays or on trusted hardware can't be expressed`;
}

/** Whether any two groups of these sizes share a replica that does not lie. */
export function mustMeet({ total, liars }: Pick<Cluster, "total" | "liars">, one: number, other: number): boolean {
  return one + other - total > liars;
}

/** Each certificate in the pool needs a vote of a correct replica, or liars could fill the pool by themselves. */
function whyNotKept({ sizes, liars, text }: Cluster): string | null {
  const broken = sizes.find(({ needed, isKept }) => isKept && !Number.isInteger(needed));
  if (broken !== undefined) return `with ${text}, the votes of "${broken.name}" are no whole number; round them with Math.ceil`;
  const cheap = sizes.find(({ needed, isKept }) => isKept && needed <= liars);
  return cheap === undefined ? null : `with ${text}, liars alone can form "${cheap.name}", so it can't be kept or forwarded`;
}

/** With `decides`: any two decisions share a correct voter, and one path needs no faulty replica. */
function whyNotDeclared(cluster: Cluster, { paths = [] }: RuntimeProtocol): string | null {
  const { sizes, total, liars, sure, text } = cluster;
  const impossible = sizes.find(({ needed }) => !(needed <= total));
  if (impossible !== undefined) return `with ${text}, "${impossible.name}" can't get its ${impossible.needed} votes`;
  const largest = paths.map(({ certificates }) =>
    sizes.filter(({ name }) => certificates.includes(name)).reduce((a, b) => (b.needed > a.needed ? b : a)),
  );
  const smallest = largest.reduce((a, b) => (b.needed < a.needed ? b : a));
  const { name, needed } = smallest;
  if (needed > sure)
    return `with ${text}, only ${sure} are sure to vote, but a decision needs ${needed} votes for "${name}"; add a slower path to decides`;
  if (mustMeet(cluster, needed, needed)) return null;
  const enough = Math.ceil((total + liars + 1) / 2);
  return `with ${text}, "${name}" decides with ${needed} votes, but two such groups need not share a correct replica; it needs ${enough} votes`;
}

/** The size of the largest certificate that the correct replicas can form alone. */
function grownQuorum({ system, sizes, sure }: Cluster): number {
  return Math.max(system.quorum, ...sizes.flatMap(({ needed }) => (needed <= sure ? needed : [])));
}

/** Without `decides`, any certificate of more than f+1 votes might decide. One of more than n-f-c is a fast path. */
function whyNotGuessed(cluster: Cluster): string | null {
  const { system, sizes, total, liars, sure, text } = cluster;
  const slow = sizes.filter(({ needed }) => needed <= sure);
  const hasSlowPath = slow.some(({ needed }) => needed > moreThanFaulty(system) || needed >= system.quorum);
  const tooLarge = sizes.find(({ needed }) => !(needed <= (hasSlowPath ? total : sure)));
  if (tooLarge !== undefined)
    return `a certificate needs ${tooLarge.needed} votes, but with ${text}, only ${sure} are sure to vote`;
  const quorum = grownQuorum(cluster);
  // With n = 3f+2p+1, a small certificate only protects the fast path, and a quorum of the same votes does the rest.
  const guardsFastPath = ({ of, needed }: Size) => {
    const alike = sizes.filter((each) => each.of === of);
    const hasQuorum = alike.some((each) => each.needed <= sure && mustMeet(cluster, each.needed, each.needed));
    return hasQuorum && alike.some((each) => each.needed > sure && mustMeet(cluster, each.needed, needed));
  };
  const isHarmless = (size: Size) =>
    size.needed <= moreThanFaulty(system) || mustMeet(cluster, size.needed, quorum) || guardsFastPath(size);
  const lonely = slow.find((size) => !isHarmless(size));
  if (lonely === undefined) return null;
  const other = slow.some(({ needed }) => needed === quorum) ? "the largest certificate" : "a quorum";
  return `with ${text}, the ${lonely.needed} votes of "${lonely.name}" and the ${quorum} of ${other} need not share a correct replica; "${lonely.name}" needs ${total + liars + 1 - quorum} votes`;
}
