import { addProtocol, type CustomProtocol } from "@bft/core/protocols";
import { parseTranscript, simulate } from "@bft/sim";
import { expect } from "chai";

/** Its replicas execute what client 1 asks for, but nothing of client 0 until their timer has fired. */
function passingOver(timeoutMs: number): CustomProtocol {
  return {
    tolerates: "lies",
    clientsAsk: "all",
    messages: {},
    certificates: {},
    start(replica) {
      const postponed: NonNullable<ReturnType<typeof replica.take>>[] = [];
      let isFair = false;
      return {
        advance() {
          isFair ||= postponed.length > 0 && replica.waited("censored", timeoutMs, 0);
          for (let batch = replica.take({ except: isFair ? [] : postponed }); batch !== null;) {
            if (isFair || Reflect.get(batch, "commands")[0].client !== 0) return replica.execute(batch);
            postponed.push(batch);
            batch = replica.take({ except: postponed });
          }
        },
      };
    },
  };
}

function reportOn(timeoutMs: number) {
  const name = `./passing-over-${timeoutMs}.js`;
  addProtocol(name, passingOver(timeoutMs));
  const parsed = parseTranscript(`protocol: ${name}
clients: 2
liars: 3 silent
without: bounded-wait
script:
  0 ms  client 0 submits "set x a"
  5 ms  end of faults; clients are busy`);
  return simulate(parsed.ok ? parsed.transcript.plan : expect.fail(parsed.error));
}

describe("a request that the replicas pass over", () => {
  it("is a stall if they execute later ones for minutes", () => {
    expect(reportOn(Number.POSITIVE_INFINITY).violation?.what).to.match(/^the replicas have executed later requests for /);
  });

  it("is no stall while a timer of a day might still help", () => {
    const { violation, unconfirmed, stats } = reportOn(86_400_000);
    expect([violation, unconfirmed]).to.deep.equal([null, undefined]);
    expect(stats.executed).to.be.above(100);
  });
});
