import { setImmediate } from "node:timers/promises";
import { getHeapStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect } from "chai";
import { watchHeap } from "../../src/replica/load.ts";

describe("watchHeap", () => {
  it("warns if a full garbage collection leaves the heap almost full", async () => {
    const used = getHeapStatistics().used_heap_size;
    const large = watchHeap(() => expect.fail("this heap has enough room"), 100 * used);
    let isWarned = false;
    const small = watchHeap(() => {
      isWarned = true;
    }, used / 100);
    expect(small().heapAlmostFull).to.equal(false);
    setFlagsFromString("--expose-gc");
    runInNewContext("gc")();
    // Node.js reports a collection only when something else wakes its event loop.
    while (!isWarned) await setImmediate();
    expect([small().heapAlmostFull, large().heapAlmostFull]).to.deep.equal([true, false]);
  });
});
