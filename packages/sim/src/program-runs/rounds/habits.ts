import { distinct, groupBy, messageIdOf, range } from "@bft/core";
import { ask, at } from "../../plan/actions.ts";
import { blocksIn } from "../../program/invention.ts";
import type { Journal } from "../../program/journal.ts";
import type { Said as ProgramSaid } from "../../program/lines.ts";
import type { Topic } from "../../program/topic.ts";
import { simulate } from "../../run/simulate.ts";
import type { Step } from "../../world/environment.ts";
import { programRunOf, type World } from "../../world/world.ts";
import { type Trouble, worldOf } from "../worlds.ts";

/** What a program does when all is well, and when nothing is. Plans and the search use this to aim their faults. */
export interface Habits {
  /** The types of messages that each decision needs, in their order, such as proposal, prepare and commit. */
  readonly phases: readonly string[];
  /** The types of messages in a run without faults. Votes for nil don't count: even such a run can skip a round. */
  readonly usual: readonly string[];
  /** The types of messages that a replica sends only if nothing is decided, such as a round change. */
  readonly complaints: readonly string[];
  /** The time until the first complaint. */
  readonly timeoutMs: number;
  /** True if a replica that hears nobody goes from round to round. */
  readonly goesAlone: boolean;
  /** True if a replica votes although it has no proposal, as in Tendermint. */
  readonly votesNil: boolean;
  /** True if the program says for which value it votes. */
  readonly namesValues: boolean;
  /** True if each height has its own rounds. In PBFT and Simplex, views go on across heights. */
  readonly hasRoundsPerHeight: boolean;
  readonly firstHeight: number;
  /** True if proposals name their parents. */
  readonly isChained: boolean;
}

const REQUESTS = 6;
const TRIAL_MS = 60_000;
const MESSAGES_MAX = 1_000;
/** The timeout of a program that never complains. */
const USUAL_TIMEOUT_MS = 500;
const TIMEOUT_MS_MIN = 40;
const TIMEOUTS_WATCHED = 8;

/** A message in a trial. */
interface Said extends Topic {
  readonly at: number;
  readonly from: number;
  readonly vote: string | undefined;
  readonly hasParent: boolean;
  /** The message that its sender had just read, or else the one that it had sent just before. */
  readonly cause: Said | undefined;
}

interface Trial {
  readonly said: readonly Said[];
  /** The message that has led to the first decision. */
  readonly decisive: Said | undefined;
  readonly journal: Journal;
}

/** Measures the habits in two short runs, so that an adapter need not declare them. */
export function habitsOf(protocol: string): Habits {
  const requests = range(REQUESTS).flatMap((index) => at(0, ask(0, `set a ${index}`)));
  const calm = trial(protocol, { happens: requests, endsAt: 0, withinMs: TRIAL_MS });
  const { places, run, blocks } = calm.journal;
  const usual = typesOf(calm.said.filter(({ vote }) => vote !== "nil"));
  const phases = run.declared?.phases ?? phasesIn(calm);
  const firstRound = calm.said[0]?.round ?? 0;

  const isLater = ({ at, round }: Said) => at >= TIMEOUT_MS_MIN && round > firstRound;
  let endsAt = TRIAL_MS;
  const { said: alone } = trial(protocol, { happens: requests, endsAt, core: [] }, (said) => {
    if (isLater(said)) endsAt = Math.min(endsAt, TIMEOUTS_WATCHED * said.at);
    return said.at > endsAt;
  });
  const unusual = [...groupBy(alone, ({ type }) => type).values()].flatMap(([first]) =>
    usual.includes(first.type) ? [] : first,
  );
  const leaders = alone.filter(({ type }) => type === phases[0]).map(({ from }) => from);
  const nil = alone.find(({ type, from }) => type === phases[1] && !leaders.includes(from));
  // Beside a round change or a vote for nil, other messages only ask for what was lost, or repeat it.
  const complaints = unusual.some(isLater) || nil !== undefined ? unusual.filter(isLater) : unusual;
  // Some protocols have no message for complaints, and just vote for nothing, or in the next round.
  const first = [...complaints, nil, alone.find(isLater)].find((said) => said !== undefined && said.at >= TIMEOUT_MS_MIN);
  const lastVotes = calm.said.filter(({ type }) => type === phases.at(-1));
  return {
    phases,
    usual,
    complaints: typesOf(complaints),
    timeoutMs: Math.round(run.declared?.timeoutMs ?? first?.at ?? USUAL_TIMEOUT_MS),
    goesAlone: distinct(alone.map(({ round }) => round)).length > 2,
    votesNil: nil !== undefined,
    namesValues: lastVotes.some(({ vote }) => vote !== undefined),
    hasRoundsPerHeight: blocks.count > 0 && distinct(lastVotes.map(({ round }) => round)).length < REQUESTS / 2,
    isChained: run.declared !== null && calm.said.some(({ hasParent, vote }) => hasParent && vote !== undefined),
    firstHeight: places.length === 0 ? 1 : Math.min(...places.map(({ height }) => height)),
  };
}

function typesOf(said: readonly Said[]): readonly string[] {
  return distinct(said.map(({ type }) => type));
}

/** Follows the causes of the first decision backwards. What replicas only say beside it or after it is no phase. */
function phasesIn({ said, decisive }: Trial): readonly string[] {
  const chain: Said[] = [];
  for (let each = decisive; each !== undefined; each = each.cause) chain.unshift(each);
  // A greeting, or a request that is passed on, belongs to no round.
  const phases = typesOf(chain.filter(({ hasRound }) => hasRound || !decisive?.hasRound));
  return phases.length > 0 ? phases : typesOf(said);
}

/** Ends with the first message for which `isLast` is true. Without a core, no replica hears another one. */
function trial(protocol: string, trouble: Trouble, isLast = (_: Said) => false): Trial {
  const said: Said[] = [];
  const byId = new Map<string, Said>();
  let decisive: Said | undefined;
  let world: World;
  const journal = () => programRunOf(world).journal;

  function onStep({ process: from, input, honest }: Step): void {
    const read = input.kind === "message" ? byId.get(messageIdOf(input.signed)) : undefined;
    let previous: Said | undefined;
    for (const effect of honest) {
      if (effect.kind === "decided" || effect.kind === "executed") decisive ??= read;
      if (effect.kind !== "send" && effect.kind !== "broadcast") continue;
      const { signed } = effect;
      const vote = journal().voteIn(signed);
      const hasParent = blocksIn((signed.message as ProgramSaid).body).parent !== undefined;
      previous = { ...journal().topicOf(signed), at: world.scheduler.now, from, vote, hasParent, cause: read ?? previous };
      byId.set(messageIdOf(signed), previous);
      if (said.push(previous) >= MESSAGES_MAX || isLast(previous)) world.end();
    }
  }

  const onWorld = (created: World) => {
    world = created;
    // A cut would come too late for what a replica says as it starts.
    if (trouble.core?.length === 0) world.gates.stops = () => true;
  };
  const plan = worldOf(protocol, 1, { clients: 1, network: { delayMsMin: 5, delayMsMax: 5 }, ...trouble });
  simulate({ ...plan, without: ["too-early"] }, null, [], { onStep, onWorld });
  return { said, decisive, journal: journal() };
}
