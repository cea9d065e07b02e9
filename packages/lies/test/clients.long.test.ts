import { Random } from "@bft/basics/random";
import {
  Client,
  type ClientEffect,
  type ClientInput,
  type ClientMessage,
  clientId,
  clientPrincipal,
  NO_OPERATION,
  type ReplicaId,
  type SignedOf,
} from "@bft/core";
import { type PbftMessage, pbftCodec, type Request } from "@bft/core/pbft";
import { expect } from "chai";
import * as fc from "fast-check";
import { type Envelope, TestCluster } from "../../core/test/support/cluster.ts";
import { byReplica } from "../../core/test/support/forge.ts";
import { portsOf } from "../../core/test/support/keys.ts";
import { anyMessage } from "../../core/test/support/messages.ts";
import { FIRST_SESSION } from "../../core/test/support/session.ts";
import { CLIENT_BEHAVIOURS, type ClientBehaviour, type ClientLiarContext, createClientBehaviour } from "../src/clients.ts";
import { meddleAlso, received } from "./received.ts";
import { watched } from "./support.ts";

const LIAR = 1;
const SHAPE = { self: clientId(LIAR), replicas: 4, window: 16 };

function contextOf(seed = 1): ClientLiarContext {
  return { ...SHAPE, ports: portsOf(clientPrincipal(SHAPE.self)), random: new Random(seed) };
}

/** A client with an honest state machine inside. The behaviour decides what the client really sends. */
class LyingClient extends Client {
  readonly #behaviour: ClientBehaviour;

  constructor(behaviour: ClientBehaviour) {
    super(
      { ...SHAPE, answers: 2, liars: 1, quorum: 3, asks: "primary-of-view", retryMs: 300, ...FIRST_SESSION, reads: "ordered" },
      portsOf(clientPrincipal(SHAPE.self)),
    );
    this.#behaviour = behaviour;
  }

  override step(input: ClientInput): readonly ClientEffect[] {
    return this.#behaviour(input, super.step(input));
  }
}

interface Scene {
  readonly cluster: TestCluster;
  /** The liar's own requests, without those that replicas relay. */
  readonly sent: { readonly to: number; readonly message: Request; readonly envelope: Envelope }[];
}

/**
 * A cluster of correct replicas with an honest client 0 and a lying client 1. The liar's messages arrive as they would over TCP.
 */
function clientIn(name: string, seed = 1): Scene {
  const cluster = new TestCluster();
  const liar = new LyingClient(createClientBehaviour(name, contextOf(seed)));
  cluster.clients[LIAR] = liar;
  for (let id = 0; id < 4; id++) liar.step({ kind: "link", replica: id as ReplicaId, up: true, hint: 0 });
  const sent: Scene["sent"] = [];
  meddleAlso(cluster, (envelope) => {
    const { from, to, signed } = envelope;
    if (from.role !== "client" || from.id !== LIAR) return [envelope];
    if (signed.kind === "request") sent.push({ to: to.id, message: signed.message, envelope });
    return received(envelope);
  });
  watched(cluster);
  return { cluster, sent };
}

/** Lets both clients work, and checks the answers to the honest one. */
function work({ cluster }: Scene, rounds: number): void {
  for (let i = 1; i <= rounds; i++) {
    if (cluster.clients[LIAR]?.canSubmit === true) cluster.submit(`set theirs ${i}`, LIAR);
    expect(cluster.ask(`set mine ${i}`).results).to.deep.equal([{ ok: true, value: "ok" }]);
    if (cluster.clients[LIAR]?.canSubmit === true) cluster.submit(["get theirs", `set other ${i}`], LIAR);
    expect(cluster.ask("get mine").results).to.deep.equal([{ ok: true, value: String(i) }]);
  }
  cluster.run(6000);
}

/** Everything that each replica executed, with one line per request. */
function histories(cluster: TestCluster): string[][] {
  return cluster.configs.map(({ self }) =>
    cluster
      .effectsOf(self, "executed")
      .flatMap(({ seq, requests }) =>
        requests.map(({ client, timestamp, operations, results }) =>
          JSON.stringify([seq, client, timestamp, operations, results]),
        ),
      ),
  );
}

function executedOfLiar(cluster: TestCluster): { readonly timestamp: number; readonly operations: readonly string[] }[] {
  return cluster.effectsOf(0, "executed").flatMap(({ requests }) => requests.filter(({ client }) => client === LIAR));
}

const isSigned = ({ envelope }: Scene["sent"][number]): boolean =>
  portsOf(clientPrincipal(SHAPE.self)).verify(envelope.signed.signer, envelope.signed.payload, envelope.signed.signature);

/** The version of each request that each replica got, by timestamp. */
function versions(sent: Scene["sent"]): Map<number, Map<number, string>> {
  const byReceiver = new Map<number, Map<number, string>>();
  for (const each of sent) {
    const to = byReceiver.get(each.message.timestamp) ?? new Map<number, string>();
    to.set(each.to, JSON.stringify([each.message.operations, each.message.readOnly, isSigned(each)]));
    byReceiver.set(each.message.timestamp, to);
  }
  return byReceiver;
}

const CHECKS: Readonly<Record<string, (scene: Scene) => void>> = {
  "same-timestamp": ({ cluster, sent }) => {
    expect(sent.every(isSigned)).to.equal(true);
    for (const [timestamp, byReceiver] of versions(sent)) {
      expect([...byReceiver.keys()].sort()).to.deep.equal([0, 1, 2, 3]);
      expect(new Set(byReceiver.values()).size, `requests under timestamp ${timestamp}`).to.equal(2);
    }
    expect(executedOfLiar(cluster).length).to.be.greaterThan(10);
  },
  "split-request": ({ cluster, sent }) => {
    for (const [timestamp, byReceiver] of versions(sent))
      expect(new Set(byReceiver.values()).size, `under ${timestamp}`).to.equal(4);
    expect(executedOfLiar(cluster).length).to.be.greaterThan(10);
  },
  "backwards-timestamps": ({ cluster, sent }) => {
    const firsts = [...new Set(sent.map(({ message }) => message.timestamp as number))];
    expect(firsts).to.deep.equal([...firsts].sort((a, b) => b - a));
    expect(firsts.length).to.be.greaterThan(10);
    expect(executedOfLiar(cluster).length).to.be.greaterThan(10);
  },
  "maximal-timestamps": ({ cluster, sent }) => {
    for (const { message } of sent) expect(message.timestamp).to.be.within(2 ** 40 - 16, 2 ** 40);
    expect(executedOfLiar(cluster).length).to.be.greaterThan(10);
  },
  "use-up-timestamps": ({ cluster }) => {
    const timestamps = cluster.effectsOf(1, "executed").flatMap(({ requests }) => requests.map(({ timestamp }) => timestamp));
    expect(Math.max(...timestamps)).to.be.at.least(2 ** 52 - 1);
  },
  "no-ops": ({ cluster, sent }) => {
    expect(new Set(sent.flatMap(({ message }) => message.operations))).to.deep.equal(new Set([NO_OPERATION]));
    expect(executedOfLiar(cluster).length).to.be.greaterThan(10);
  },
  "replay-requests": ({ cluster, sent }) => {
    const again = sent.length - new Set(sent.map(({ message }) => message.timestamp)).size;
    expect(again).to.be.greaterThan(20);
    const reasons = [0, 1, 2, 3].flatMap((id) => cluster.effectsOf(id, "dropped").map(({ reason }) => reason));
    expect(reasons).to.include("request-already-executed");
    expect(executedOfLiar(cluster).length).to.be.greaterThan(10);
  },
  "bad-signatures": ({ cluster, sent }) => {
    expect(sent.length).to.be.greaterThan(10);
    expect(sent.some(isSigned)).to.equal(false);
    expect(executedOfLiar(cluster)).to.deep.equal([]);
  },
  accomplice: ({ cluster, sent }) => {
    expect(sent.every(isSigned)).to.equal(true);
    const receivers = new Set([...versions(sent).values()].map((byReceiver) => byReceiver.size));
    expect(
      [1, 4].filter((count) => receivers.has(count)),
      "to one replica each, or to all",
    ).to.have.length(1);
    expect(receivers.size).to.equal(1);
    expect(executedOfLiar(cluster).length).to.be.greaterThan(5);
  },
  "tell-few": ({ cluster, sent }) => {
    expect(sent.every(isSigned)).to.equal(true);
    for (const byReceiver of versions(sent).values()) expect(byReceiver.size).to.be.within(1, 3);
    expect(executedOfLiar(cluster).length).to.be.greaterThan(0);
  },
  "broken-chain": ({ sent }) => {
    expect(sent.every(isSigned)).to.equal(true);
    const receivers = versions(sent);
    for (const { message } of sent) expect(receivers.get(message.timestamp)?.size).to.equal(message.previous === null ? 3 : 4);
    expect(sent[0]?.message.previous, "the first request of a chain comes last").to.not.equal(null);
    expect(sent.some(({ message }) => message.previous === null)).to.equal(true);
  },
};

describe("lying clients", () => {
  it("every lie has a test and a description", () => {
    expect(CLIENT_BEHAVIOURS.map(({ name }) => name)).to.deep.equal(Object.keys(CHECKS));
    for (const { summary, holds } of CLIENT_BEHAVIOURS) {
      expect(summary).to.have.length.greaterThan(20);
      expect(holds).to.have.length.greaterThan(20);
    }
  });

  it("an unknown lie is rejected with a list of the known lies", () => {
    expect(() => createClientBehaviour("fib", contextOf())).to.throw(
      RangeError,
      /unknown client behaviour "fib"; available behaviours: same-timestamp, split-request/,
    );
  });

  for (const name of Object.keys(CHECKS))
    for (const seed of [1, 2])
      it(`\`${name}\` does not affect an honest client (seed ${seed})`, () => {
        const scene = clientIn(name, seed);
        work(scene, 12);
        CHECKS[name]?.(scene);
        const [first, ...others] = histories(scene.cluster);
        for (const each of others) expect(each).to.deep.equal(first);
        const requests = scene.cluster.effectsOf(0, "executed").flatMap((effect) => effect.requests);
        expect(new Set(requests.map(({ client, timestamp }) => `${client}/${timestamp}`)).size).to.equal(requests.length);
        expect(requests.filter(({ client }) => client === 0)).to.have.length(24);
        for (const id of [0, 1, 2, 3]) expect(scene.cluster.status(id).view).to.equal(0);
      });

  for (const name of Object.keys(CHECKS))
    it(`when the primary crashes, \`${name}\` does not affect an honest client`, () => {
      const scene = clientIn(name);
      work(scene, 6);
      scene.cluster.kill(0);
      work(scene, 8);
      CHECKS[name]?.(scene);
      scene.cluster.start(0);
      scene.cluster.run(5000);
      const last = scene.cluster.configs.map(({ self }) => scene.cluster.status(self).lastExecuted);
      expect(new Set(last).size).to.equal(1);
      const [, one, ...others] = histories(scene.cluster);
      for (const each of others) expect(each).to.deep.equal(one);
    });

  for (const name of Object.keys(CHECKS))
    it(`500 hostile inputs cause no exception in the code of \`${name}\``, async () => {
      const context = contextOf();
      const behaviour = createClientBehaviour(name, context);
      const client = new Client(
        { ...SHAPE, answers: 2, liars: 1, quorum: 3, asks: "primary-of-view", retryMs: 300, ...FIRST_SESSION, reads: "ordered" },
        context.ports,
      );
      const give = (input: ClientInput, more: readonly ClientEffect[]): void => {
        const honest = [...client.step(input), ...more];
        for (const effect of behaviour(input, honest))
          if (effect.kind === "send" && !honest.includes(effect))
            expect(effect.signed.signer).to.deep.equal(clientPrincipal(SHAPE.self));
      };
      for (let id = 0; id < 4; id++) give({ kind: "link", replica: id as ReplicaId, up: true, hint: null }, []);
      for (const [i, message] of (await fc.sample(anyMessage, { numRuns: 500 })).entries()) {
        const signed = byReplica(i % 4, message) as SignedOf<PbftMessage>;
        const payload = pbftCodec.encode(message);
        const own = { ...signed, signer: clientPrincipal(SHAPE.self), payload } as SignedOf<PbftMessage>;
        give(
          { kind: "message", signed: signed as unknown as SignedOf<ClientMessage> },
          own.kind === "request" ? [{ kind: "send", to: 2 as ReplicaId, signed: own }] : [],
        );
        if (client.canSubmit) give({ kind: "submit", operations: [`set k ${i}`] }, []);
        if (i % 10 === 0) give({ kind: "timer-fired", timer: "retry 1" }, []);
      }
    });
});
