import { type PbftSigned, readBatch } from "@bft/core/pbft";
import { expect } from "chai";
import { liarIn, meddleAlso, served, survivesAnything } from "./received.ts";
import { ofKind } from "./support.ts";

describe("lies to clients", () => {
  it("`wrong-timestamp` shifts the timestamp of each reply by one", () => {
    const { cluster, sent } = liarIn(1, "wrong-timestamp");
    served(cluster, 12);
    const timestamps = ofKind(sent, "reply").map(({ message }) => message.timestamp as number);
    expect(timestamps).to.have.length(24);
    for (const [i, timestamp] of timestamps.entries()) expect(Math.abs(timestamp - (i + 1))).to.equal(1);
    expect(new Set(timestamps.map((timestamp, i) => timestamp - (i + 1)))).to.deep.equal(new Set([1, -1]));
  });

  it("`wrong-timestamp` cannot make a client mistake one result for another", () => {
    const { cluster, sent } = liarIn(1, "wrong-timestamp");
    // The liar's reply reaches the client first.
    meddleAlso(cluster, (envelope) =>
      envelope.signed.kind === "reply" && envelope.from.id !== 1 ? [{ ...envelope, delayMs: 50 }] : [envelope],
    );
    for (let i = 1; i <= 16; i++) cluster.submit([`set x ${i}`, "get x"]);
    cluster.runUntil(() => cluster.accepted() === 16);
    const wanted = new Map(
      cluster.effectsOf(0, "executed").flatMap(({ requests }) => requests.map((r) => [r.timestamp, r.results])),
    );
    for (const { timestamp, results } of cluster.outcomes.get(0) ?? []) expect(results).to.deep.equal(wanted.get(timestamp));
    const executed = cluster
      .effectsOf(1, "executed")
      .flatMap(({ requests }) => requests.map(({ timestamp }) => timestamp as number));
    const replied = ofKind(sent, "reply").map(({ message }) => message.timestamp as number);
    expect(replied).to.have.length(16);
    for (const [i, timestamp] of replied.entries()) expect(Math.abs(timestamp - (executed[i] as number))).to.equal(1);
  });

  for (const reads of ["ordered", "fast"] as const)
    it(`\`stale-read\` can answer ${reads} reads with the previous value`, () => {
      const { cluster, sent } = liarIn(1, "stale-read", { reads });
      for (let i = 1; i <= 12; i++) {
        expect(cluster.ask(`set x ${i}`).results).to.deep.equal([{ ok: true, value: "ok" }]);
        cluster.submit("get x", 0, true);
        cluster.runUntil(() => cluster.accepted() === 2 * i);
        expect(cluster.outcomes.get(0)?.at(-1)?.results).to.deep.equal([{ ok: true, value: String(i) }]);
      }
      cluster.settle();
      const values = ofKind(sent, "reply").map(({ message }) => message.results[0]?.value);
      const lies = Array.from({ length: 12 }, (_, i) => values[2 * i + 1] !== String(i + 1));
      const stale = lies.flatMap((lie, i) => ["ok", lie ? (i === 0 ? null : String(i)) : String(i + 1)]);
      expect(values).to.deep.equal(stale);
      // The liar lies about all ordered reads, but only about half of the fast ones.
      const { least, most } = reads === "ordered" ? { least: 12, most: 12 } : { least: 1, most: 11 };
      expect(lies.filter((lie) => lie).length).to.be.within(least, most);
      const outcomes = (cluster.outcomes.get(0) ?? []).map(({ timestamp }) => cluster.clients[0]?.outcome(timestamp));
      const disagreed = outcomes.map((outcome) => outcome?.disagreed.map(({ replica }) => replica as number));
      expect(disagreed, "the client sees who lied").to.deep.equal(lies.flatMap((lie) => [[], lie ? [1] : []]));
    });

  it("`stale-read` answers a retransmitted read with the same stale value", () => {
    const { cluster, sent } = liarIn(1, "stale-read");
    served(cluster, 2);
    const read = sent.flatMap(({ signed }) => (signed.kind === "reply" && signed.message.timestamp === 4 ? [signed] : []))[0];
    const request = cluster
      .effectsOf(0, "broadcast")
      .flatMap(({ signed }) =>
        signed.kind === "pre-prepare" ? [readBatch(signed.attachment as Uint8Array, signed.message.digest)] : [],
      )
      .flatMap((batch) => batch?.requests ?? [])
      .find(({ message }) => message.timestamp === 4);
    expect(request?.message.operations).to.deep.equal(["get x"]);
    const { signerId, message, payload, signature } = request as NonNullable<typeof request>;
    const signed = { kind: "request", signer: { role: "client", id: signerId }, message, payload, signature, attachment: null };
    const effects = cluster.deliver(1, signed as unknown as PbftSigned);
    const again = effects.flatMap((effect) => (effect.kind === "reply" && effect.signed.kind === "reply" ? [effect.signed] : []));
    expect(again.map(({ message: { results } }) => results)).to.deep.equal([[{ ok: true, value: "1" }]]);
    expect(read?.message.results).to.deep.equal([{ ok: true, value: "1" }]);
  });

  it("`wrong-timestamp` survives 500 hostile inputs", () => survivesAnything("wrong-timestamp"));
});
