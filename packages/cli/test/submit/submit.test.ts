import { Readable } from "node:stream";
import { ClusterError } from "@bft/basics/errors";
import { expect } from "chai";
import { InputLines } from "../../src/submit/input.ts";

async function read(text: string): Promise<string[]> {
  const requests = new InputLines(Readable.from([text])).requestsUntil(new AbortController().signal);
  // The command connects to the cluster before it reads its input. It must not lose any lines in the meantime.
  await new Promise(setImmediate);
  const operations: string[] = [];
  for await (const request of requests) operations.push(...request);
  return operations;
}

describe("bft submit", () => {
  it("reads one request per line, and skips empty lines and comments", async () => {
    expect(await read("set x 1\n\n  get x  \r\n# a comment\nset y 2")).to.deep.equal(["set x 1", "get x", "set y 2"]);
  });

  it("refuses an endless line", async () => {
    function* endless() {
      yield "set x 1\n";
      for (;;) yield "a".repeat(1 << 16);
    }
    const requests = new InputLines(Readable.from(endless())).requestsUntil(new AbortController().signal);
    expect((await requests.next()).value).to.deep.equal(["set x 1"]);
    expect(String(await requests.next().catch((error) => error))).to.contain("line 2: this line has more than 4 MB");
  });

  it("names the lines that were executed, refused or too large", async () => {
    const input = new InputLines(Readable.from(["# a comment\nset x 1\n\nput y\nset z 3\nset large 4\n"]));
    for await (const _ of input.requestsUntil(new AbortController().signal));
    expect(input.answered([{ ok: true, value: "ok" }])).to.equal(null);
    expect(input.answered([{ ok: false, value: "no such operation" }])).to.equal("line 4 was refused: no such operation");
    expect(input.progressText(1)).to.equal(
      "the first 2 operations (up to line 4) were executed, the next 1 might still be executed, and nothing after that was submitted",
    );
    expect(input.named(new ClusterError("operation-too-large", "too large"))).to.include({ message: "line 6: too large" });
  });

  it("names the line with a no-break space", async () => {
    const failed = await read("get x\n\nset\u00a0x 1").catch((error: Error) => error.message);
    expect(failed).to.match(/^line 3: "set.x 1" contains a no-break space/);
  });

  it("fails if the input contains no operations", async () => {
    const failed = await read("\n# nothing\n").catch((error: Error) => error);
    expect(failed).to.include({ code: "nothing-to-submit", exitCode: 1 });
  });
});
