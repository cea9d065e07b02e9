import { distinct, range } from "@bft/core";
import {
  advance,
  begin,
  type Classic,
  type ClassicState,
  endRound,
  inboxOf,
  newlyTold,
  type Opening,
  possibleMessages,
  type Seat,
  seatsOf,
  signaturesOfLiars,
  subsets,
  type Told,
} from "@bft/core/classics";

// This enumeration shares no code with the search. It writes out each inbox and each order of arrival.

/** The states of the correct replicas at the end of a run. */
export type Ending = readonly ClassicState[];

export function combinations<Item>(lists: readonly (readonly Item[])[]): Item[][] {
  return lists.reduce<Item[][]>((all, list) => all.flatMap((some) => list.map((item) => [...some, item])), [[]]);
}

function unique<Item>(items: readonly Item[]): Item[] {
  return [...new Map(items.map((item) => [JSON.stringify(item), item])).values()];
}

function liesTo({ classic, replicas, id }: Seat, liars: readonly number[], sent: readonly Told[]): readonly Told[] {
  const signatures = signaturesOfLiars(classic, { replicas, liars }, sent);
  const messages = Object.keys(classic.messages).flatMap((kind) => [
    ...possibleMessages(classic, replicas, signatures, { kind }),
  ]);
  return liars.flatMap((from) => messages.map((message) => ({ round: 0, from, to: id, message })));
}

/** A step can toss one coin. With `waitsFor`, each replica must tell all in each round, and await the same kind. */
export function endingsOfRounds(classic: Classic, opening: Opening, rounds: number): readonly Ending[] {
  const seats = seatsOf(classic, opening);
  const awaited = classic.waitsFor?.(opening);
  function asHeard(inbox: readonly Told[]): readonly (readonly Told[])[] {
    if (awaited === undefined) return [inbox];
    const counting = inbox.filter(({ message }) => message.kind === (classic.waitsForKind?.(1) ?? message.kind));
    const groups = [...subsets(distinct(counting.map(({ from }) => from)))].filter(({ length }) => length === awaited - 1);
    return groups.map((group) => inbox.filter(({ from }) => group.includes(from)));
  }
  const sides = awaited === undefined ? [0] : classic.values;
  let worlds = [{ states: seats.map((seat) => begin(seat, () => 0)), sent: [] as Told[] }];
  for (const _ of range(rounds)) {
    const next = worlds.flatMap(({ states, sent: earlier }) => {
      const told = states.flatMap((state, index) => newlyTold(seats[index] as Seat, null, state));
      const sent = [...earlier, ...told];
      const results = seats.map((seat, index) => {
        const truths = told.filter(({ to }) => to === seat.id);
        const inboxes = [...subsets(liesTo(seat, opening.liars, sent))].flatMap((lies) => asHeard([...truths, ...lies]));
        return unique(
          inboxes.flatMap((inbox) =>
            sides.map((side) => endRound(seat, states[index] as ClassicState, inboxOf(inbox), () => side)),
          ),
        );
      });
      return combinations(results).map((after) => ({
        states: after,
        sent: sent.filter(({ message }) => "signatures" in message),
      }));
    });
    worlds = unique(next);
  }
  return worlds.map(({ states }) => states);
}

/** Each situation in which all messages of correct replicas have arrived. */
export function endingsOfDeliveries(classic: Classic, opening: Opening): readonly Ending[] {
  const seats = seatsOf(classic, opening);
  const worlds = new Map([["", { states: seats.map((seat) => begin(seat, () => 0)), arrived: [] as string[] }]]);
  const endings: Ending[] = [];
  for (const { states, arrived } of worlds.values()) {
    const sent = states.flatMap((state, index) => newlyTold(seats[index] as Seat, null, state));
    const hasArrived = (told: Told) => arrived.includes(JSON.stringify(told));
    if (sent.every((told) => opening.liars.includes(told.to) || hasArrived(told))) endings.push(states);
    for (const [index, seat] of seats.entries()) {
      const all = [...sent.filter(({ to }) => to === seat.id), ...liesTo(seat, opening.liars, sent)];
      const inbox = all.filter(hasArrived);
      for (const told of all.filter((each) => !inbox.includes(each))) {
        const state = advance(seat, states[index] as ClassicState, inboxOf([...inbox, told]));
        const world = { states: states.with(index, state), arrived: [...arrived, JSON.stringify(told)].sort() };
        worlds.set(JSON.stringify(world), world);
      }
    }
  }
  return unique(endings);
}
