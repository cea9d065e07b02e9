import { isNatural, type Ports, range, replicaId, replicaPrincipal, type Signed } from "@bft/core";
import {
  type Begin,
  type Classic,
  type ClassicMessage,
  classicCodec,
  hasInput,
  MAX_ROUNDS,
  matches,
  type Packet,
  readMessage,
  readPattern,
  roundsOf,
  scopeText,
  signaturesIn,
  timingOf,
  ValueProofs,
  type WireMessage,
} from "@bft/core/classics";
import { signAs } from "@bft/lies";
import type { Delivery, Hearing, Plan, Telling, UntimedAction } from "../../plan/plan.ts";
import type { Wording } from "../../plan/wording.ts";
import { Inapplicable } from "./forger.ts";

/** A plan has one instance. */
export const PLANNED_INSTANCE = 1;

/** A packet on its way. */
export type Addressed = Readonly<{ to: number; signed: Signed<Packet> }>;

/** Begins the instance of a classic, and finds or makes the packets that the lines of its script name. */
export class ClassicScript {
  readonly #plan: Plan;
  readonly #classic: Classic;
  readonly #portsOf: (replica: number) => Ports;
  readonly #missed: Map<UntimedAction, string>;
  readonly #liars: readonly number[];
  readonly #sent: Addressed[] = [];
  /** The liars share their keys, and overhear everything. */
  readonly #proofs: ValueProofs;

  /**
   * @param missed gets the lines that cannot be carried out, each with the reason
   * @throws RangeError if the plan's inputs or coins don't fit the protocol
   */
  constructor(plan: Plan, classic: Classic, portsOf: (replica: number) => Ports, missed: Map<UntimedAction, string>) {
    this.#plan = plan;
    this.#classic = classic;
    this.#portsOf = portsOf;
    this.#missed = missed;
    this.#liars = [...plan.liars.map(({ replica }) => replica), ...plan.twins];
    this.#proofs = new ValueProofs(PLANNED_INSTANCE, (id) => (this.#liars.includes(id) ? portsOf(id) : null));
    const { inputs = [], actions, replicas } = plan;
    const lacking = range(replicas).find(
      (id) => hasInput(classic.problem, id) && !this.#liars.includes(id) && inputs[id] === null,
    );
    if (lacking !== undefined) throw new RangeError(`replica ${lacking} is correct, so it needs an input`);
    const sides = actions.flatMap((action) => (action.kind === "toss" ? action.value : []));
    const unknown = [...inputs, ...sides].find((value) => value !== null && !classic.values.includes(value));
    if (unknown !== undefined)
      throw new RangeError(`${plan.protocol} has no value ${unknown}; its values are: ${classic.values.join(", ")}`);
  }

  beginFor(
    { id: replica, isLying: behaves }: Readonly<{ id: number; isLying: boolean }>,
    absent: readonly number[],
  ): Signed<Begin> {
    const input = hasInput(this.#classic.problem, replica) ? (this.#plan.inputs?.[replica] ?? null) : null;
    const tosses = this.#plan.actions.flatMap((action) => (action.kind === "toss" && action.replica === replica ? action : []));
    const isLying = behaves || this.#liars.includes(replica);
    return this.#signed(replica, { kind: "begin", instance: PLANNED_INSTANCE, input, absent, isLying, seed: null, tosses });
  }

  overhear(to: number, signed: Signed): void {
    if (signed.kind !== "packet") return;
    const packet = signed as Signed<Packet>;
    this.#sent.push({ to, signed: packet });
    if (!this.#liars.includes(signed.signer.id)) this.#proofs.add(packet.message.proofs);
  }

  /** The packets that arrive because of this line. */
  packetsFor(action: Delivery | Telling | Hearing): readonly Addressed[] {
    if (action.kind === "hear") return action.replicas.flatMap((from) => this.#sentIn(action.round, from, action.replica));
    return this.#attempt(action, () => {
      if (action.receiver >= this.#plan.replicas) throw new Inapplicable(`replica ${action.receiver} does not exist`);
      return action.kind === "tell" ? this.#told(action) : [this.#delivered(action)];
    });
  }

  #sentIn(round: number, from: number, to: number): readonly Addressed[] {
    return this.#sent.filter((each) => each.to === to && each.signed.signer.id === from && each.signed.message.round === round);
  }

  #delivered({ message: wording, receiver }: Delivery): Addressed {
    if (typeof wording === "string") throw new Inapplicable("a message of a single-shot protocol must be named by what it says");
    const pattern = this.#read(wording, readPattern);
    const fits = ({ signed }: Addressed) => signed.message.messages.some((each) => matches(each as ClassicMessage, pattern));
    const found = this.#sentIn(this.#roundIn(wording), wording.signer.id, receiver).filter(fits)[wording.nth - 1];
    if (found === undefined) throw new Inapplicable(`replica ${wording.signer.id} has not sent this ${wording.kind}`);
    return found;
  }

  /** All that a liar tells one replica in one round is one packet. It leaves with the last of these lines. */
  #told(action: Telling): readonly Addressed[] {
    const { replica, receiver } = action;
    if (!("wording" in action)) throw new Inapplicable("a lie in a single-shot protocol must be written in words");
    if (!this.#liars.includes(replica)) throw new Inapplicable(`replica ${replica} is not listed under "liars"`);
    const round = this.#roundIn(action.wording);
    const onLink = this.#plan.actions
      .filter((each) => "wording" in each)
      .filter((each) => each.replica === replica && each.receiver === receiver);
    const lines = round === 0 ? [action] : onLink.filter(({ wording }) => wording.fields["round"] === round);
    if (lines.at(-1) !== action) return [];
    const messages = lines.flatMap((line) => this.#attempt(line, () => [this.#lieIn(line.wording)]));
    return [{ to: receiver, signed: this.#signed(replica, this.#proofs.packetOf(round, messages)) }];
  }

  #lieIn(wording: Wording): ClassicMessage {
    const message = this.#read(wording, readMessage);
    const forged = signaturesIn(message).find((each) => this.#proofs.proofOf(each) === null);
    if (forged !== undefined) throw new Inapplicable(`replica ${forged.from} has not signed ${forged.value}${scopeText(forged)}`);
    return message;
  }

  #read({ kind, fields: { round: _, ...fields } }: Wording, read: typeof readMessage): ClassicMessage {
    const message = read(this.#classic, this.#plan.replicas, { ...fields, kind });
    if (typeof message === "string") throw new Inapplicable(message);
    return message;
  }

  #roundIn({ fields: { round } }: Wording): number {
    const last = timingOf(this.#classic) === "asynchronous rounds" ? MAX_ROUNDS : roundsOf(this.#classic, this.#plan);
    if (last === 0 && round === undefined) return 0;
    if (isNatural(round) && round >= 1 && round <= last) return round;
    throw new Inapplicable(last === 0 ? "the protocol has no rounds" : `this message needs a round from 1 to ${last}`);
  }

  #signed<M extends WireMessage>(replica: number, message: M): Signed<M> {
    return signAs(replicaPrincipal(replicaId(replica)), this.#portsOf(replica), message, classicCodec.encode(message));
  }

  #attempt<Result>(action: UntimedAction, carryOut: () => readonly Result[]): readonly Result[] {
    try {
      return carryOut();
    } catch (error) {
      if (!(error instanceof Inapplicable)) throw error;
      this.#missed.set(action, error.message);
      return [];
    }
  }
}
