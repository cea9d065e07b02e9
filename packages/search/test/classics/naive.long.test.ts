import { Random } from "@bft/basics/random";
import { distinct, range } from "@bft/core";
import {
  CLASSICS,
  type Classic,
  type ClassicReplica,
  hasInput,
  judge,
  type Opening,
  roundsOf,
  seatsOf,
  signaturesIn,
  type Value,
} from "@bft/core/classics";
import { finished } from "@bft/sim";
import { expect } from "chai";
import { seeds } from "../../../../test/support/profile.ts";
import { searchClassic } from "../../src/classics/index.ts";
import { combinations, type Ending, endingsOfDeliveries, endingsOfRounds } from "./naive.ts";

function brokenBySearch(classic: Classic, opening: Opening): readonly string[] {
  const { findings, crashes, coverage } = finished(searchClassic(classic, opening));
  expect([coverage.isComplete, coverage.samples, crashes]).to.eql([true, 0, []]);
  return findings.map(({ breach }) => breach.promise).sort();
}

function endingsOf(classic: Classic, opening: Opening): readonly Ending[] {
  const rounds = roundsOf(classic, opening);
  return rounds === 0 ? endingsOfDeliveries(classic, opening) : endingsOfRounds(classic, opening, rounds);
}

function brokenNaively(classic: Classic, opening: Opening): readonly string[] {
  const breaches = endingsOf(classic, opening).flatMap((states) => {
    const outputs = seatsOf(classic, opening).flatMap(({ id }, index) =>
      (states[index]?.outputs ?? []).map((value) => ({ round: 0, replica: id, value })),
    );
    return judge({ ...opening, problem: classic.problem, outputs, isOver: true, loop: null });
  });
  return distinct(breaches.map(({ promise }) => promise)).sort();
}

const MARKS = 4;
const MESSAGES = {
  plain: { say: { value: "value | null" } },
  twoKinds: { say: { value: "value" }, other: {} },
  signed: { say: { value: "value", signatures: "signatures" } },
} as const;

/** What a random protocol does with a replica's last mark. */
type Finish = (replica: ClassicReplica, mark: number) => void;

/** Rules whose questions, messages and next mark are random functions of the mark and of the answers so far. */
function randomClassic(seed: number, shape: Partial<Classic>, finish: Finish): Classic {
  const start: Classic["start"] = (replica) => {
    const my = replica.remember({ mark: 0, steps: 0 });
    const draw = (count: number, ...about: readonly unknown[]) =>
      new Random(seed, JSON.stringify([replica.id, my, about])).below(count);
    function send(): void {
      const value = draw(2, "value");
      replica.tell({ kind: "say", value, ...(shape.messages === MESSAGES.signed && { signatures: [replica.sign(value)] }) });
    }
    function listen(): unknown {
      const answers: unknown[] = [];
      for (const _ of range(3)) {
        const fields = [{}, { value: 0 }, { value: 1 }][draw(3, answers)];
        const wantsAll = shape.messages === MESSAGES.twoKinds && draw(2, "all", answers) === 0;
        const question = { kind: "say", ...fields };
        const heard = wantsAll ? replica.heardAll(question) : [...replica.heard(question)];
        answers.push(Array.from(heard, ([from, message]) => [from, message.value, signaturesIn(message).length > 1]));
      }
      return answers;
    }
    function receive(): void {
      const answers = listen();
      const side = shape.waitsFor !== undefined && draw(4, "toss") === 0 && replica.coin();
      if (draw(3 ** replica.faults, "moves", answers, side) === 0) my.mark = draw(MARKS, answers);
      if (++my.steps < (replica.rounds || 2)) return;
      finish(replica, my.mark);
      replica.stop();
    }
    function advance(): void {
      send();
      if (draw(3, "acts", listen()) === 0) receive();
    }
    return shape.rounds === undefined ? { advance } : { send, receive };
  };
  return { problem: "reliable broadcast", values: [0, 1], messages: MESSAGES.plain, ...shape, start };
}

describe("the search of classics, beside a naive enumeration", () => {
  const dolevStrong = CLASSICS["dolev-strong"];
  const TEXTBOOK = {
    "phase king": CLASSICS["phase-king"],
    "Dolev-Strong": dolevStrong,
    "Dolev-Strong in one round": { ...dolevStrong, rounds: () => 1 },
  };
  for (const [name, classic] of Object.entries(TEXTBOOK)) {
    it(`finds the same broken promises in ${name} with three replicas, for each liar and all inputs`, () => {
      // A lying sender has 2^16 sets of chains for each second round, so Dolev-Strong gets those only in one round.
      for (const liar of classic === dolevStrong ? [1, 2] : range(3)) {
        const choices = range(3).map((id) => (id !== liar && hasInput(classic.problem, id) ? [0, 1] : [null]));
        for (const inputs of combinations<Value | null>(choices)) {
          const opening = { replicas: 3, faults: 1, liars: [liar], inputs };
          expect(brokenBySearch(classic, opening), JSON.stringify(opening)).to.eql(brokenNaively(classic, opening));
        }
      }
    });
  }

  const ONE_LIAR = { replicas: 3, faults: 1, liars: [0], inputs: [null, null, null] };
  const TWO_LIARS = { replicas: 4, faults: 2, liars: [0, 3], inputs: [null, null, null, null] };
  const SHAPES: readonly (readonly [string, Partial<Classic>, Opening, number])[] = [
    ["synchronous rounds", { rounds: () => 2 }, ONE_LIAR, 6],
    ["two liars", { rounds: () => 1 }, TWO_LIARS, 4],
    ["signatures", { rounds: () => 1, messages: MESSAGES.signed }, ONE_LIAR, 4],
    ["asynchronous rounds and coins", { rounds: () => 2, waitsFor: () => 2 }, ONE_LIAR, 6],
    ["heardAll", { rounds: () => 2, messages: MESSAGES.twoKinds }, ONE_LIAR, 4],
    ["waitsForKind", { rounds: () => 2, waitsFor: () => 2, waitsForKind: () => "say", messages: MESSAGES.twoKinds }, ONE_LIAR, 4],
    ["no rounds", {}, ONE_LIAR, 10],
  ];
  for (const [title, shape, opening, count] of SHAPES) {
    it(`reaches the same pairs of states in random protocols with ${title}`, () => {
      const answers = new Set<boolean>();
      for (const seed of seeds(count / 2, 2 * count)) {
        // The outputs of this copy spell the mark.
        const spelled = [[0], [1], [0, 1], [1, 0]];
        const telltale = randomClassic(seed, shape, (replica, mark) => spelled[mark]?.map(replica.output));
        const reached = endingsOf(telltale, opening).map((states) =>
          states.map(({ outputs }) => spelled.findIndex((each) => each.join() === outputs.join())),
        );
        for (const pair of combinations([range(MARKS), range(MARKS)])) {
          // Replicas 1 and 2 disagree if both end with their mark, and break totality if only one does.
          const probe = randomClassic(seed, shape, ({ id, output }, mark) => mark === pair[id - 1] && output(id - 1));
          const hits = reached.map((marks) => marks.filter((mark, index) => mark === pair[index]).length);
          const expected = [...(hits.includes(2) ? ["agreement"] : []), ...(hits.includes(1) ? ["totality"] : [])];
          expect(brokenBySearch(probe, opening), `seed ${seed}, marks ${pair}`).to.eql(expected);
          answers.add(hits.includes(2));
        }
      }
      expect([...answers]).to.have.members([true, false]);
    });
  }
});
