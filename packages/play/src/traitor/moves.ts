import { range, without } from "@bft/core";
import {
  type Attack,
  distinctSignatures,
  hasSignatures,
  type Passage,
  play,
  roundsOf,
  SENDER,
  type Told,
  type Value,
} from "@bft/core/classics";
import type { Level } from "./levels.ts";

export const RETREAT = 0;
export const ATTACK = 1;

/** Whom the student plays, and what the commander orders unless it lies. */
export interface Role {
  readonly level: Level;
  readonly traitor: number;
  readonly order: Value;
}

function noAttack({ level: { generals }, order }: Role): Attack {
  const inputs = range(generals).map((id) => (id === SENDER ? order : null));
  return { replicas: generals, faults: 1, liars: [], inputs, script: [], missed: [], coins: [], lastRound: null };
}

/** What the generals tell each other if nobody lies. */
export function loyalMessages(role: Role): readonly Told[] {
  return play(role.level.classic, noAttack(role)).told;
}

/** The traitor says what a loyal general would say. */
export function truthfulAttack(role: Role): Attack {
  const loyal = noAttack(role);
  const script = loyalMessages(role).filter(({ from }) => from === role.traitor);
  return { ...loyal, liars: [role.traitor], inputs: loyal.inputs.with(role.traitor, null), script };
}

/** Where the traitor can speak. A commander can also try to hand out a signed order late. */
export function turnsOf(role: Role): readonly Passage[] {
  const { classic, generals } = role.level;
  if (role.traitor !== SENDER || !hasSignatures(classic)) return truthfulAttack(role).script;
  const rounds = range(roundsOf(classic, noAttack(role)), 1);
  return rounds.flatMap((round) => without(range(generals), SENDER).map((to) => ({ round, from: SENDER, to })));
}

/** The messages between loyal generals that the student can delay. */
export function delaysOf(role: Role): readonly Passage[] {
  const loyal = loyalMessages(role).filter(({ from, to }) => from !== role.traitor && to !== role.traitor && to !== SENDER);
  return loyal.filter(({ round }) => round === role.level.lateRound).map(({ round, from, to }) => ({ round, from, to }));
}

/** What the traitor can say in one turn, in the order in which clicks offer it. */
export function movesIn(role: Role, turn: Passage): readonly (readonly Told[])[] {
  const both = hasSignatures(role.level.classic) ? [[ATTACK, RETREAT]] : [];
  return [[ATTACK], [RETREAT], ...both, []].map((values) => values.map((value) => saying(role, turn, value)));
}

export function saying({ level, traitor, order }: Role, turn: Passage, value: Value): Told {
  if (!hasSignatures(level.classic)) return { ...turn, message: { kind: "order", value, via: without([SENDER], traitor) } };
  // A loyal commander has signed only its real order.
  const signers = value === order ? [SENDER, traitor] : [traitor];
  return { ...turn, message: { kind: "chain", value, signatures: distinctSignatures(signers.map((from) => ({ from, value }))) } };
}

/** Each attack that a student can click. */
export function allAttacks(level: Level): readonly Attack[] {
  return range(level.generals).flatMap((traitor) => {
    const orders = traitor === SENDER ? [ATTACK] : [ATTACK, RETREAT];
    return orders.flatMap((order) => attacksOf({ level, traitor, order }));
  });
}

function attacksOf(role: Role): readonly Attack[] {
  let scripts: readonly (readonly Told[])[] = [[]];
  for (const turn of turnsOf(role))
    scripts = scripts.flatMap((script) => movesIn(role, turn).map((move) => [...script, ...move]));
  const truthful = truthfulAttack(role);
  const delays = [[], ...delaysOf(role).map((passage) => [passage])];
  return scripts.flatMap((script) => delays.map((missed) => ({ ...truthful, script, missed })));
}
