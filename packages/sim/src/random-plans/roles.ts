import { bft } from "@bft/basics/commands";
import { Random } from "@bft/basics/random";
import {
  ascending,
  enoughForProgress,
  firstWith,
  isCustomModule,
  mostMissing,
  type ProtocolName,
  type QuorumSystem,
  quorumsIn,
  range,
  stakeOf,
  without,
} from "@bft/core";
import { faultyStakeFor, isOfUser, protocolNamed } from "@bft/core/protocols";
import { behaviourOf, CLIENT_BEHAVIOURS, CLIENT_DELAYS, CLIENT_EXCESSES, type Lie } from "@bft/lies";
import type { PlanOptions } from "../plan/option-list.ts";
import type { Ids, Plan } from "../plan/plan.ts";
import { sampleLiars, sampleWithin } from "../plan/stakes.ts";
import { simProtocolNamed } from "../protocols/registry.ts";
import { ANY } from "./options.ts";

/** The options of a seed, and the roles that it gives to replicas and clients (`withRoles`). */
export interface Draft extends PlanOptions {
  readonly seed: number;
  readonly system: QuorumSystem;
  readonly lying: Plan["liars"];
  readonly lyingClients: Plan["lyingClients"];
  readonly correct: Ids;
  readonly wiped: Ids;
  readonly faulty: Ids;
  readonly struck: Ids;
  readonly core: Ids;
}

/**
 * Draws the liars and these sets of replicas: `wiped` will lose their disks, `faulty` lie or are wiped, only `struck`
 * suffer crashes and broken links, and the `core` must recover after the faults.
 */
export function withRoles(seed: number, options: PlanOptions): Draft {
  const { protocol, scene, f, replicas, clients, liars, behaviour } = options;
  const { stakes } = options;
  const system = quorumsIn(protocolNamed(protocol), { replicas, faults: stakes ? faultyStakeFor(protocol, stakes) : f, stakes });
  const random = new Random(seed, "cast");
  const ids = range(replicas);
  const { lies } = simProtocolNamed(protocol);
  const usual = lies.filter(({ occasion }) => occasion.share === null);
  const isDrawn = ({ name, occasion }: Lie) => new Random(seed, `lie ${name}`).chance(occasion.share ?? 0);
  /** Some lies need a change of the members, or MACs. If the plan has what they need, it often gets such a lie. */
  const lieAbout = (event: Lie["occasion"]["needs"], happens: boolean, stream: string) => {
    const random = new Random(seed, stream);
    const fitting = lies.filter(({ occasion }) => occasion.needs === event);
    return happens && fitting.length > 0 && random.chance(0.4) ? random.pick(fitting) : undefined;
  };
  const aboutChanges = lieAbout("new-members", options.changes > 0, "lies about changes");
  const rare = aboutChanges ?? lieAbout("macs", options.auth === "macs", "lies about MACs") ?? lies.find(isDrawn);
  const shared = random.pick(usual).name;
  const together = random.chance(0.4);
  const anyLie = () => rare?.name ?? (together ? shared : random.pick(usual).name);
  const seats = scene === "none" || stakes ? sampleLiars(random, system, liars) : ids.slice(0, liars);
  const drawn = seats.map((replica) => ({ replica, behaviour: known(lies, behaviour === ANY ? anyLie() : behaviour) }));
  const lying = (stakes ? drawn : withBestSeat(random, protocol, drawn)).toSorted((a, b) => a.replica - b.replica);
  const correct = without(ids, ...lying.map(({ replica }) => replica));
  // After losing its disk, a replica counts as faulty until it votes again.
  const wiped = sampleWithin(random, system, correct, system.faults - stakeOf(system, seats), options.wipes);
  const faulty = [...without(ids, ...correct), ...wiped];
  const lyingClients = range(Math.min(options["lying-clients"], clients)).map((index) => {
    // Lies that aim at time are never drawn. They belong to `starvation` in options.ts, and to slowdown/.
    const { name } = random.pick(
      CLIENT_BEHAVIOURS.filter((each) => !CLIENT_DELAYS.includes(each.name) && !CLIENT_EXCESSES.includes(each.name)),
    );
    const pinned = options["client-behaviour"];
    return { client: clients - 1 - index, behaviour: known(CLIENT_BEHAVIOURS, pinned === ANY ? name : pinned) };
  });
  // `wipes` is capped, because each wipe takes its replica from `wiped`.
  const draft = { ...options, seed, system, lying, lyingClients, correct, wiped, wipes: wiped.length, faulty, struck: ids };
  if (!options["keep-up"] || options.changes > 0) return { ...draft, core: coreOf(random, draft) };
  const room = mostMissing(system) - stakeOf(system, faulty);
  const others = sampleWithin(new Random(seed, "struck"), system, without(correct, ...wiped), room);
  const struck = [...faulty, ...others];
  return { ...draft, struck, core: liars > f ? [] : without(correct, ...struck) };
}

function coreOf(random: Random, draft: Omit<Draft, "core">): Ids {
  const { protocol, scene, f, replicas, liars, changes, hiccups, trials, system, correct, wiped } = draft;
  if (liars > f) return [];
  // If the members change, every correct member of the last cluster must finish.
  if (changes > 0 || scene !== "none" || hiccups > 0 || (trials > 0 && !isOfUser(protocol))) return correct;
  if (draft.mode === "mixed") {
    // As many replicas stop for good as f and c allow beside the other faults.
    const room = random.chance(0.75) ? mostMissing(system) - stakeOf(system, draft.faulty) : 0;
    return without(correct, ...sampleWithin(random, system, without(correct, ...wiped), room));
  }
  // A user's own protocol has no rule that lets a replica vote again after it lost its disk.
  const firm = without(correct, ...wiped);
  if (random.chance(0.5)) return isOfUser(protocol) ? firm : correct;
  if (system.stakes) return ascending(firstWith(system, random.sample(firm, firm.length), enoughForProgress(system)));
  // Our protocols need only a quorum. Others promise progress only if at most f+c replicas are missing.
  return ascending(random.sample(firm, isOfUser(protocol) ? replicas - mostMissing(system) : system.quorum));
}

/**
 * Often makes the first liar the primary that its lie needs: replica 0 leads the first view, and replica 1 leads the
 * next one.
 */
function withBestSeat(random: Random, protocol: ProtocolName, liars: Plan["liars"]): Plan["liars"] {
  const [first, ...others] = liars;
  if (first === undefined) return liars;
  const { seat } = behaviourOf(protocol, first.behaviour).occasion;
  if (seat === null || others.some(({ replica }) => replica === seat) || random.chance(0.5)) return liars;
  return [{ ...first, replica: seat }, ...others];
}

function known(catalogue: readonly { readonly name: string }[], name: string): string {
  if (!isCustomModule(name) && !catalogue.some((each) => each.name === name))
    throw new RangeError(`unknown behaviour "${name.slice(0, 40)}"; list the known ones with: ${bft`byzantine --list`}`);
  return name;
}
