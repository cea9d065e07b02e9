import { Random } from "@bft/basics/random";
import {
  type ClientId,
  clientCodec,
  clientPrincipal,
  type Effect,
  type Input,
  type Machine,
  type MessageBase,
  NOTHING_SAVED,
  type Principal,
  type Protocol,
  type ProtocolName,
  type ReplicaId,
  type Request,
  range,
  replicaPrincipal,
  SERVICES,
  type Service,
  type Signed,
  type SignedOf,
  type Timestamp,
} from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { behaviourOf, behavioursOf } from "@bft/lies";
import { expect } from "chai";
import { matrix, SEEDS } from "../../../../test/support/profile.ts";
import { portsOf } from "../../../core/test/support/keys.ts";
import { ANY_ORDER } from "../../../core/test/support/session.ts";
import { contextOf } from "../support.ts";
import { configOf } from "./config.ts";

type AnyEffect = Effect<MessageBase>;
type Step = (input: Input<MessageBase>) => readonly AnyEffect[];

interface Letter {
  readonly to: number;
  readonly signed: Signed;
  readonly via: Principal;
}

const STEPS = 1000;
const LETTERS_MAX = 400;

/**
 * Three replicas, some of them liars. Messages and timers arrive in random order, and some messages arrive twice. Replicas can
 * disagree here, but must not throw an exception or forge a signature.
 */
class Chaos {
  /** The number of readable messages and the number of unreadable ones. */
  readonly messages = { read: 0, refused: 0 };
  readonly #protocol: Protocol;
  readonly #random: Random;
  readonly #lies: ReadonlyMap<number, string>;
  readonly #steps: Step[] = [];
  readonly #machines: Machine<MessageBase>[] = [];
  readonly #letters: Letter[] = [];
  readonly #timers = new Set<string>();
  /** A flood repeats one message many thousands of times. */
  readonly #readings = new WeakMap<Signed, Signed | null>();
  #timestamp = 0;

  /** @param lies the behaviour of each liar, by replica */
  constructor(name: ProtocolName, lies: ReadonlyMap<number, string>, seed: number) {
    this.#protocol = protocolNamed(name);
    this.#random = new Random(seed);
    this.#lies = lies;
    for (let id = 0; id < 3; id++) {
      const config = configOf(id);
      const ports = portsOf(replicaPrincipal(config.self));
      const machine = this.#protocol.replica(config, ports, SERVICES.get("kv") as Service, NOTHING_SAVED);
      this.#machines.push(machine);
      const lie = lies.get(id) ?? null;
      const context = contextOf(config, [...lies.keys()], seed);
      const behaviour = lie === null ? null : behaviourOf(name, lie).create(context);
      this.#steps.push((input) => {
        const honest = machine.step(input);
        return behaviour === null ? honest : behaviour(input, honest);
      });
    }
    for (let id = 0; id < 3; id++) this.#give(id, { kind: "start" });
  }

  /** The highest sequence number that a correct replica has executed. */
  get executed(): number {
    const correct = this.#machines.filter((_, id) => !this.#lies.has(id));
    return Math.max(...correct.map((machine) => machine.inspect().lastExecuted));
  }

  step(): void {
    const draw = this.#random.next();
    const timers = [...this.#timers];
    if (draw < 0.1) this.#ask();
    else if ((draw < 0.16 || this.#letters.length === 0) && timers.length > 0) this.#fire(this.#random.pick(timers));
    else if (this.#letters.length > 0) this.#deliver();
  }

  #ask(): void {
    const client = this.#random.below(2) as ClientId;
    const timestamp = ++this.#timestamp as Timestamp;
    const message: Request = {
      kind: "request",
      client,
      ...ANY_ORDER,
      timestamp,
      operations: [`set x ${timestamp}`],
      readOnly: false,
      oldest: timestamp,
      repliers: null,
    };
    const payload = clientCodec.encode(message);
    const signer = clientPrincipal(client);
    const signature = portsOf(signer).sign(payload);
    const signed: Signed = { kind: "request", signer, message, payload, signature, attachment: null };
    for (let to = 0; to < 3; to++) this.#letters.push({ to, signed, via: signer });
  }

  #fire(name: string): void {
    this.#timers.delete(name);
    const [id, ...timer] = name.split("/");
    this.#give(Number(id), { kind: "timer-fired", timer: timer.join("/") });
  }

  #deliver(): void {
    const at = this.#random.below(this.#letters.length);
    const letter = this.#letters[at] as Letter;
    if (this.#random.chance(0.9)) this.#letters.splice(at, 1);
    this.#give(letter.to, { kind: "message", signed: letter.signed as SignedOf<MessageBase>, via: letter.via });
  }

  #give(id: number, input: Input<MessageBase>): void {
    const step = this.#steps[id] as Step;
    for (const effect of step(input)) this.#carryOut(id, effect);
  }

  #carryOut(id: number, effect: AnyEffect): void {
    if (effect.kind === "start-timer") this.#timers.add(`${id}/${effect.timer}`);
    if (effect.kind === "cancel-timer") this.#timers.delete(`${id}/${effect.timer}`);
    if (effect.kind === "reply") this.#read(effect.signed as Signed);
    if (effect.kind === "send") this.#post(id, effect.to, effect.signed as Signed);
    if (effect.kind !== "broadcast") return;
    for (let to = 0; to < 3; to++) if (to !== id) this.#post(id, to, effect.signed as Signed);
  }

  #post(from: number, to: number, signed: Signed): void {
    if (!(to >= 0 && to <= 2) || to === from) expect.fail(`replica ${from} sends to ${to}, not to another replica that exists`);
    const read = this.#read(signed);
    if (read === null) return;
    this.#letters.push({ to, signed: read, via: replicaPrincipal(from as ReplicaId) });
    while (this.#letters.length > LETTERS_MAX) this.#letters.splice(this.#random.below(this.#letters.length), 1);
  }

  #read(signed: Signed): Signed | null {
    if (!this.#readings.has(signed)) this.#readings.set(signed, this.#decode(signed));
    const read = this.#readings.get(signed) ?? null;
    this.messages[read === null ? "refused" : "read"] += 1;
    return read;
  }

  /** Returns a message as its receiver reads it, or null if it is unreadable. Fails if the signature is forged. */
  #decode(signed: Signed): Signed | null {
    const { signer, payload, signature } = signed;
    expect(portsOf(signer).verify(signer, payload, signature), "no forged signature").to.equal(true);
    const decoded = this.#protocol.codec.decode(payload);
    return decoded.ok ? { ...signed, kind: decoded.message.kind, message: decoded.message } : null;
  }
}

/** The liar as leader and as follower, alone and together with a second liar that sends random values. */
function castsWith(lie: string): readonly (readonly (readonly [number, string])[])[] {
  const noise = [2, "fuzz-any"] as const;
  return [0, 1].flatMap((liar) => [[[liar, lie] as const], [[liar, lie] as const, noise]]);
}

describe("a liar among crash-tolerant replicas", () => {
  for (const protocol of ["raft", "multipaxos"] as const)
    for (const { name } of matrix(behavioursOf(protocol), ({ name }) => name !== "flood" || protocol === "raft"))
      it(`\`${name}\` causes no exception when events occur in random order (${protocol})`, () => {
        let [executed, read, refused] = [0, 0, 0];
        // A huge term soon silences Raft, and endless elections rarely leave it a leader. So both need more runs.
        const casts = range(name === "huge-view" || name === "endless-elections" ? 5 : 1).flatMap(() => castsWith(name));
        const runs = SEEDS.flatMap((first) => casts.map((cast, index) => ({ cast, seed: first + index - 1 })));
        for (const { cast, seed } of runs) {
          const chaos = new Chaos(protocol, new Map(cast), seed);
          for (let i = 0; i < STEPS; i++) chaos.step();
          executed += chaos.executed;
          read += chaos.messages.read;
          refused += chaos.messages.refused;
        }
        expect(read, "messages arrive").to.be.greaterThan(200);
        if (name === "edge-values") expect(refused, "unreadable messages").to.be.greaterThan(50);
        // A flood takes most of the steps, because this test delivers one message at a time.
        if (name !== "huge-view" && name !== "flood") expect(executed, "replicas execute batches").to.be.greaterThan(5);
      });
});
