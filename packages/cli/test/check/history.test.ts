import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { checkClients } from "@bft/cluster/check/history";
import { checkHistoryFile } from "@bft/cluster/check/history-file";
import { type TraceEvent, treeOf } from "@bft/core";
import { ExecutedOrder } from "@bft/observe";
import type { ClusterConfig } from "@bft/replica";
import { expect } from "chai";
import { historyLines } from "../../src/check/lines.ts";

/** A history of one write, and one read that returned this value. */
function history(read: string | null, service = "kv"): string {
  const at = (id: number, operation: string, value: string | null) => ({
    client: 0,
    id,
    operations: [operation],
    readOnly: false,
    invoked: id,
    returned: id + 0.5,
    results: [{ ok: true, value }],
  });
  return JSON.stringify({ version: 1, service, operations: [at(1, "set x 1", "ok"), at(2, "get x", read)] });
}

describe("bft check --history", () => {
  const folder = mkdtempSync(join(tmpdir(), "bft-history-"));
  after(() => rmSync(folder, { recursive: true }));

  function file(text: string | Buffer): string {
    const path = join(folder, "history.json");
    writeFileSync(path, text);
    return path;
  }

  it("succeeds if a read returns the written value", async () => {
    const { verdict, summary, checks } = await checkHistoryFile(file(history("1")));
    expect({ verdict, summary }).to.deep.equal({ verdict: "holds", summary: "holds" });
    expect(checks[0]).to.deep.include({ name: "linearizability", looked: "2 requests from 1 client" });
  });

  it("reports a violation if a read does not return the written value", async () => {
    const { verdict, checks } = await checkHistoryFile(file(history(null)));
    expect(verdict).to.equal("violated");
    expect(checks[0]?.why).to.match(/get x/);
  });

  it("has nothing to judge if no request was answered", async () => {
    const unanswered = { client: 0, id: 1, operations: ["set x 1"], readOnly: false, invoked: 1, returned: null, results: null };
    const { verdict, checks } = await checkHistoryFile(
      file(JSON.stringify({ version: 1, service: "kv", operations: [unanswered] })),
    );
    expect(verdict).to.equal("unknown");
    expect(checks[0]?.why).to.equal("no request was answered, so there is nothing to judge");
  });

  it("reads a history of Jepsen, and says if its verdict depends on the first value", async () => {
    const read = (value: string) => file(`0\t:invoke\t:read\tnil\r\n0\t:ok\t:read\t${value}\r\n`);
    const checked = async (path: string, initial?: string) => (await checkHistoryFile(path, initial)).checks[0];
    expect(await checked(read("nil"))).to.include({ verdict: "holds", looked: "1 request from 1 client" });
    expect(await checked(read("0"), "0")).to.include({ verdict: "holds" });
    expect((await checked(read('""')))?.looked).to.include('if the first value is ""');
    const zero = await checked(read("0"));
    expect(zero?.verdict).to.equal("unknown");
    expect(zero?.why).to.match(/add --initial 0 or --initial nil$/);
    expect((await checked(read("0"), "nil"))?.why).to.match(/Process 0's :read \(line 1\) got 0 instead of nil\.$/);
    const seven = await checked(read("7"));
    expect(seven?.verdict).to.equal("violated");
    expect(seven?.why).to.include("It would hold if the first value were 7");
    expect(await checked(read("0"), "[0").catch(String)).to.include("--initial must be one value");
  });

  for (const [title, text, says] of [
    ["an empty file", "\n", /history\.json is empty/],
    [
      "a history of a queue",
      "0 :invoke :enqueue 1",
      /like a history of Jepsen, but line 1 has :enqueue, which belongs to a queue/,
    ],
    [
      "an operation that the service lacks",
      history("1").replace("set x", "write x"),
      /line 1: the service kv has no operation "write"/,
    ],
    [
      "a store that confirms its writes in another way",
      history("1").replace('"value":"ok"', '"value":"OK"'),
      /line 1: expected "ok" .* got "OK"/,
    ],
    ["a file that is not a history", "[]", /history\.json is not a client history: the file: expected an object/],
    ["a service that does not come with bft", history("1", "mine"), /uses the service "mine"; bft check supports only kv/],
  ] as const)
    it(`rejects ${title}`, async () => {
      const failed = await checkHistoryFile(file(text)).catch((error: Error) => error);
      expect(failed).to.deep.include({ code: "bad-history", exitCode: 2 });
      expect((failed as Error).message).to.match(says);
    });

  it("says in one line how it has read the file", async () => {
    const report = await checkHistoryFile(file("0 :invoke :read nil\n0 :ok :read nil"));
    const texts = historyLines(report, 80).map((line) => line.map(({ text }) => text).join(""));
    expect(texts.slice(1)).to.deep.equal(["read as Jepsen's log: one register, first value nil", "holds"]);
  });

  it("names the kind of a file that is not a text", async () => {
    expect(await checkHistoryFile(file(gzipSync(history("1")))).catch(String)).to.include("is compressed with gzip; unpack it");
    expect(await checkHistoryFile(file("JEPSEN\0\0\0\x01")).catch(String)).to.include("check the history.edn beside it");
  });

  it("names the history in the folder of a Jepsen run", async () => {
    writeFileSync(join(folder, "history.edn"), "");
    expect(await checkHistoryFile(folder).catch(String)).to.include(`bft check --history ${join(folder, "history.edn")}`);
  });

  it("fails if the history file does not exist", async () => {
    const failed = await checkHistoryFile(join(folder, "none.json")).catch((error: Error) => error);
    expect(failed).to.deep.include({ code: "no-history", exitCode: 2 });
  });
});

describe("bft check, if the beginning of the traces is gone", () => {
  /** Judges `get x` at sequence number 2, which returned 1, with this entry in the state that one replica has kept. */
  function checked(
    entry: readonly [string, string],
    encryption: "tls" | "none",
    operations = ["get x"],
    otherEngine: string | null = null,
  ) {
    const order = new ExecutedOrder();
    const results = operations.map(() => ({ ok: true, value: "1" }));
    const request = { client: 0, timestamp: 1, operations, results } as never;
    order.add({ seq: 2, requests: [request] } as never);
    const events = [
      { at: 1, kind: "invoked", client: 0, timestamp: 1, operations, readOnly: false },
      { at: 2, kind: "answered", client: 0, timestamp: 1, seq: 2, results },
    ] as unknown as readonly TraceEvent[];
    const histories = { events, damage: [], ended: false, earlier: new Map(), since: 1 } as never;
    const config = { service: "kv", module: null, encryption, initial: null } as unknown as ClusterConfig;
    const stateAfter = () => ({ seq: 1, root: treeOf([entry]) });
    const { verdict, why } = checkClients({ dir: ".", config }, { histories, stateAfter, otherEngine }, events, order);
    return [verdict, why?.split("; ").at(-1) ?? null];
  }

  it("uses the state that a replica has kept", () => {
    expect(checked(["s/x", "1"], "tls")).to.deep.equal(["holds", null]);
    expect(checked(["s/x", "2"], "none")[0]).to.equal("violated");
  });

  it("does not accuse the replicas if they ran the user's code with another version of Unicode or V8", () => {
    const [verdict, why] = checked(["s/x", "2"], "none", ["get x"], "Unicode 3.0");
    expect(verdict).to.equal("unknown");
    expect(why).to.match(/^but the replicas ran the code with Unicode 3\.0, and this Node\.js has Unicode [\d.]+, V8/);
  });

  it("does not accuse the cluster because of what one replica on another machine says", () => {
    expect(checked(["s/x", "2"], "tls")).to.deep.equal([
      "unknown",
      "but only one replica knows the state before these requests, and it could lie",
    ]);
    const [verdict, why] = checked(["o/kmine", "{"], "tls", ["\0once mine 1", "get x"]);
    expect(verdict).to.equal("unknown");
    expect(why).to.match(/^the kept state after sequence number 1 cannot be used/);
  });
});
