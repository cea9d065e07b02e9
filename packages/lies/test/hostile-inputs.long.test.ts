import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { Random } from "@bft/basics/random";
import { clientPrincipal, type Principal, type ReplicaConfig, replicaPrincipal, SERVICES, type Service } from "@bft/core";
import { type PbftMessage, type PbftSigned, pbftCodec, pbftReplica } from "@bft/core/pbft";
import { behavioursOf } from "@bft/lies";
import { expect } from "chai";
import * as fc from "fast-check";
import { TestCluster } from "../../core/test/support/cluster.ts";
import type { Behaviour, PbftEffect } from "../../core/test/support/cluster-types.ts";
import { batchOf, requestOf } from "../../core/test/support/forge.ts";
import { portsOf } from "../../core/test/support/keys.ts";
import { anyMessage } from "../../core/test/support/messages.ts";
import { contextOf, createPbftBehaviour } from "./support.ts";

type PbftInput = Parameters<Behaviour>[0];

const INPUTS = 600;
/** Number of messages that a liar can keep in addition to what an honest replica keeps. */
const KEPT_MAX = 160;

const TIMERS = ["status", "view-change", "", "lie: ", "lie: propose 0/1", "lie: twin status", "lie: twin view-change", "no such"];

/** Runs the garbage collector. Otherwise, we could not know which messages are still in use. */
function sweep(): void {
  setFlagsFromString("--expose-gc");
  (runInNewContext("gc") as () => void)();
  setFlagsFromString("--no-expose-gc");
}

const ANY: readonly PbftMessage[] = await fc.sample(anyMessage, { numRuns: 400 });

class Hostile {
  readonly #random: Random;

  constructor(seed: number) {
    this.#random = new Random(seed);
  }

  /** Returns a random message between any two members, or a timer that might not even exist. */
  input(): PbftInput {
    if (this.#random.chance(0.15)) return { kind: "timer-fired", timer: this.#random.pick(TIMERS) };
    const signer = this.#anyMember();
    const via = this.#random.chance(0.7) ? signer : this.#anyMember();
    if (this.#random.chance(0.3)) return { kind: "message", signed: this.#proposal(), via: replicaPrincipal(0 as never) };
    const message = this.#random.chance(0.5) ? this.#random.pick(ANY) : this.#likely();
    return { kind: "message", signed: this.#signed(signer, message), via };
  }

  /** Returns a proposal of the primary of view 0. There are often two different ones for the same sequence number. */
  #proposal(): PbftSigned {
    const request = requestOf(`set x ${this.#random.below(3)}`, 0, 1 + this.#random.below(40));
    // The helper uses different keys from this test.
    const { signer, payload } = request;
    const { digest, bytes } = batchOf({ ...request, signature: portsOf(signer).sign(payload) });
    const message = { kind: "pre-prepare", view: 0, seq: 1 + this.#random.below(16), digest } as PbftMessage;
    return { ...this.#signed(replicaPrincipal(0 as never), message), attachment: bytes } as PbftSigned;
  }

  /** Returns a vote, a proposal or a request that a replica in view 0 does not refuse immediately. */
  #likely(): PbftMessage {
    const { digest } = batchOf(requestOf(`set x ${this.#random.below(3)}`, 0, 1 + this.#random.below(40)));
    const seq = (1 + this.#random.below(16)) as never;
    const kind = this.#random.pick(["pre-prepare", "prepare", "commit", "request", "status"] as const);
    if (kind === "request") return requestOf("set x 1", this.#random.below(2), 1 + this.#random.below(1_000_000)).message;
    if (kind === "status") return { kind, view: 0 as never, inView: true, lastExecuted: 0 as never, stableSeq: 0 as never };
    return { kind, view: this.#random.below(2) as never, seq, digest };
  }

  #signed(signer: Principal, message: PbftMessage): PbftSigned {
    const payload = pbftCodec.encode(message);
    const attachment = this.#random.chance(0.3) ? new Uint8Array(this.#random.below(100)) : null;
    const signature = portsOf(signer).sign(payload);
    return { kind: message.kind, signer, message, payload, signature, attachment } as PbftSigned;
  }

  #anyMember(): Principal {
    const id = this.#random.below(4) as never;
    return this.#random.chance(0.3) ? clientPrincipal((id % 2) as never) : replicaPrincipal(id);
  }
}

const CONFIGS = new TestCluster().configs;

/** Creates a replica with the named behaviour, or an honest replica. */
function liarOf(name: string | null, self: number): (input: PbftInput) => readonly PbftEffect[] {
  const config = CONFIGS[self] as ReplicaConfig;
  const replica = pbftReplica(config, portsOf(replicaPrincipal(config.self)), SERVICES.get("kv") as Service);
  if (name === null) return (input) => replica.step(input);
  const behaviour = createPbftBehaviour(name, contextOf(config, [0, 2], 7));
  return (input) => behaviour(input, replica.step(input));
}

/** Expects that a liar sends only to other replicas, and forges no signature. */
function expectValid(effect: PbftEffect, self: number): void {
  if (effect.kind === "send") expect(effect.to).to.be.within(0, 3).and.not.equal(self);
  if (effect.kind !== "send" && effect.kind !== "broadcast" && effect.kind !== "reply") return;
  const { signer, payload, signature } = effect.signed;
  expect(portsOf(replicaPrincipal(0 as never)).verify(signer, payload, signature), "no forged signature").to.equal(true);
}

/** A replica that has received hostile inputs, and the messages among them. */
interface Attacked {
  readonly step: ReturnType<typeof liarOf>;
  readonly given: readonly WeakRef<object>[];
}

/** Gives a replica hostile inputs, and expects it to send only valid messages. */
function attack(name: string | null, self: number): Attacked {
  const step = liarOf(name, self);
  const hostile = new Hostile(self + 1);
  const given: WeakRef<object>[] = [];
  step({ kind: "start" });
  for (let i = 0; i < INPUTS; i++) {
    const input = hostile.input();
    if (input.kind === "message") given.push(new WeakRef(input.signed.payload));
    for (const effect of step(input)) expectValid(effect, self);
  }
  return { step, given };
}

const countKept = ({ given }: Attacked) => given.filter((each) => each.deref() !== undefined).length;

describe("a liar among liars", () => {
  /**
   * The liars that were attacked as replica 2. They stay in memory, because it is much faster to run the garbage collector only
   * once for all of them.
   */
  const attacked = new Map<string, Attacked>();
  const backup = (name: string): Attacked => {
    const known = attacked.get(name) ?? attack(name, 2);
    attacked.set(name, known);
    return known;
  };
  after(() => attacked.clear());

  for (const { name } of behavioursOf("pbft")) {
    it(`as replica 0, \`${name}\` handles ${INPUTS} hostile inputs without an exception`, () => void attack(name, 0));
    it(`as replica 2, \`${name}\` handles ${INPUTS} hostile inputs without an exception`, () => void backup(name));
  }

  it("every liar keeps only a limited number of messages in memory", async () => {
    const liars = behavioursOf("pbft").map(({ name }) => ({ name, liar: backup(name) }));
    const honest = attack(null, 2);
    await new Promise((done) => setImmediate(done));
    sweep();
    const max = countKept(honest) + KEPT_MAX;
    for (const { name, liar } of liars) expect(countKept(liar), name).to.be.at.most(max);
    // The replicas themselves must stay in memory until here.
    for (const { step } of [honest, ...liars.map(({ liar }) => liar)]) step({ kind: "timer-fired", timer: "no such" });
  });
});
