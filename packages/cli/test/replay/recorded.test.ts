import { ClusterPaths, type ReplayWish, recordedParts } from "@bft/replica";
import { expect } from "chai";
import { CLUSTER, recordRun, request } from "../../../replica/test/recording/support.ts";
import { Folders } from "../../../replica/test/support/folders.ts";
import { listInputs } from "../../src/replay/input.ts";

describe("the list of recorded inputs", () => {
  const folders = new Folders();
  after(() => folders.remove());

  it("has the time of each input since the first one, and marks an input that cannot be decoded", async () => {
    const cluster = { clusterId: CLUSTER, protocol: "pbft", faults: 0, replicas: [{}], clients: [{}] };
    const wish = { dir: folders.make(), cluster, replica: 0, life: null } as unknown as ReplayWish;
    const strange = request(2);
    if (strange.kind !== "message") throw new Error("a request is a message");
    const damaged = { ...strange, signed: { ...strange.signed, payload: new Uint8Array([0xff]) } };
    await recordRun(new ClusterPaths(wish.dir).recording(0), [request(1), damaged]);

    const { inputs, recorded } = listInputs(wish, 2, 10);
    expect(recorded).to.deep.equal({ first: 1, last: 3 });
    expect(inputs.map(({ kind }) => kind)).to.deep.equal(["message", "damaged"]);
    expect(inputs[1]).to.include({ number: 3, text: null });
    const [start = 0, , last = 0] = [...recordedParts(wish)].flatMap((part) => (part.kind === "input" ? part.recorded.at : []));
    expect(inputs[1]?.sinceStartMs).to.be.closeTo(last - start, 0.001);
  });
});
