import { getOrCreate, range } from "@bft/core";
import {
  distinctSignatures,
  fingerprintOf,
  type Heard,
  hasSignatures,
  newlyTold,
  type Seat,
  type Signature,
  signaturesOfLiars,
} from "@bft/core/classics";
import { everyWay } from "./choices.ts";
import { Vocabulary } from "./liar.ts";
import { type CorrectReplica, LIMITS, type Task, TooLarge, type Work } from "./task.ts";
import { firstTurn, nextTurn, senderGroupsOf, type Turn } from "./turn.ts";

/** A state of one correct replica. Equal states are the same object. */
export interface Local extends CorrectReplica {
  readonly key: number;
  /** Identifies its outputs and its error. */
  readonly resultKey: number;
  /** What it tells in this round, by receiver. */
  readonly mail: readonly Readonly<{ key: number; heard: readonly Heard[] }>[];
}

/**
 * One turn for each state that a replica can be in after a round.
 * The key identifies those states, and which of them need a coin.
 */
export type Options = Readonly<{ key: number; turns: readonly Turn<Local>[] }>;

/** What the liars can say in a round. */
export type LiarKnowledge = Readonly<{ key: number; vocabulary: Vocabulary }>;

/** Finds all that certain liars can make of one replica in one round, and keeps the results. */
export class Outcomes {
  readonly #task: Task;
  readonly #replicas: number;
  readonly #liars: readonly number[];
  readonly #hasSignatures: boolean;
  readonly #keys = new Map<string, number>();
  readonly #locals = new Map<string, Local>();
  readonly #knowledge = new Map<string, LiarKnowledge>();
  readonly #options = new Map<string, Options>();
  #kept = 0;

  constructor(task: Task, replicas: number, liars: readonly number[]) {
    this.#task = task;
    this.#replicas = replicas;
    this.#liars = liars;
    this.#hasSignatures = hasSignatures(task.classic);
  }

  /** The liars rush: they get the signatures of a round before they speak in it. */
  knowledgeWith(earlier: LiarKnowledge | null, locals: readonly Local[]): LiarKnowledge {
    const { classic } = this.#task;
    if (earlier !== null && !this.#hasSignatures) return earlier;
    const told = locals.flatMap(({ mail }) => mail.flatMap(({ heard }) => heard));
    const kept: readonly Signature[] = earlier?.vocabulary.signatures ?? [];
    const signatures = distinctSignatures([
      ...kept,
      ...signaturesOfLiars(classic, { replicas: this.#replicas, liars: this.#liars }, told),
    ]);
    return getOrCreate(this.#knowledge, JSON.stringify(signatures), () => ({
      key: this.#knowledge.size,
      vocabulary: new Vocabulary(classic, this.#replicas, signatures),
    }));
  }

  atStart(seat: Seat): Work<Options> {
    return this.#collect(everyWay((choose) => firstTurn(this.#task, seat, choose)));
  }

  /** The options of each replica. @throws TooLarge */
  *afterRound(locals: readonly Local[], knowledge: LiarKnowledge): Work<readonly Options[]> {
    const all: Options[] = [];
    for (const local of locals) {
      let key = `${local.key} ${knowledge.key}`;
      for (const { mail } of locals) key += ` ${mail[local.seat.id]?.key}`;
      let options = this.#options.get(key);
      if (options === undefined) {
        options = yield* this.#tryAll(local, locals, knowledge);
        this.#options.set(key, options);
      }
      all.push(options);
    }
    return all;
  }

  *#tryAll(local: Local, locals: readonly Local[], knowledge: LiarKnowledge): Work<Options> {
    const mails = locals.map(({ seat, mail }) => ({ from: seat.id, ...mail[local.seat.id] }));
    const truths = mails.flatMap(({ heard }) => heard ?? []);
    const best = new Map<Local, Turn<Local>>();
    for (const audible of senderGroupsOf(local, truths, this.#liars)) {
      // Of a sender that the replica doesn't hear, it only matters whether it has spoken.
      const heardKeys = mails.map(({ from, key, heard }) => (audible?.includes(from) ? key : heard?.length === 0));
      const key = `${local.key} ${knowledge.key} hears ${audible}: ${heardKeys}`;
      const options = this.#options.get(key) ?? (yield* this.#collect(this.#everyTurn(local, truths, audible, knowledge)));
      this.#options.set(key, options);
      for (const turn of options.turns) keepSimpler(best, turn);
    }
    return this.#optionsOf(best);
  }

  #everyTurn(local: Local, truths: readonly Heard[], audible: readonly number[] | null, { vocabulary }: LiarKnowledge) {
    return everyWay((choose) => {
      const pick = <Lie>(open: readonly Lie[]) => [undefined, ...open][choose(open.length + 1)];
      const turn = nextTurn(this.#task, local, truths, audible, { liars: this.#liars, vocabulary, choose, pick });
      if (vocabulary.isCut) throw new TooLarge("a liar has too many messages to choose from");
      if (turn !== null && turn.singleChoices > LIMITS.singleChoices)
        throw new TooLarge("heardAll leaves the liars too many sets of messages; heard with more fields leaves fewer");
      return turn;
    });
  }

  *#collect(turns: Iterable<Turn | null>): Work<Options> {
    const best = new Map<Local, Turn<Local>>();
    for (const turn of turns) {
      this.#task.counts.choices += 1;
      if (turn !== null) keepSimpler(best, { ...turn, after: this.#localOf(turn.after) });
      yield;
    }
    return this.#optionsOf(best);
  }

  #optionsOf(best: ReadonlyMap<Local, Turn<Local>>): Options {
    const turns = [...best.values()];
    this.#keep(turns.length);
    return { key: this.#keyOf(turns.map(({ after, coins }) => `${after.key} ${coins.length > 0}`).sort()), turns };
  }

  #localOf(replica: CorrectReplica): Local {
    const { seat, state, error } = replica;
    return getOrCreate(this.#locals, JSON.stringify([seat.id, seat.input, error]) + fingerprintOf(seat, state), () => {
      const told = newlyTold(seat, null, state);
      this.#keep(1 + told.length);
      const mail = range(seat.replicas).map((receiver) => {
        const heard = told.filter(({ to }) => to === receiver);
        return { key: this.#keyOf(heard.map(({ message }) => message)), heard };
      });
      return { ...replica, key: this.#locals.size, resultKey: this.#keyOf([state.outputs, error]), mail };
    });
  }

  #keyOf(data: unknown): number {
    return getOrCreate(this.#keys, JSON.stringify(data), () => this.#keys.size);
  }

  #keep(count: number): void {
    this.#kept += count;
    if (this.#kept > LIMITS.kept) throw new TooLarge("a replica has too many states");
  }
}

/** Coins count first, because only a turn without one can repeat forever. */
function keepSimpler(best: Map<Local, Turn<Local>>, turn: Turn<Local>): void {
  const rival = best.get(turn.after);
  const excess = rival && (turn.coins.length - rival.coins.length || turn.lies.length - rival.lies.length);
  if (excess === undefined || excess < 0) best.set(turn.after, turn);
}
