import { closeSync, existsSync, openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { pino } from "pino";
import { textLog } from "../../src/replica/run-replica.ts";
import { Folders } from "../support/folders.ts";

describe("a replica's text log", () => {
  const folders = new Folders();
  afterEach(() => folders.remove());

  it("contains one line for each message", () => {
    const path = join(folders.make(), "replica.log");
    const file = openSync(path, "a");
    const text = pino({}, textLog(file));
    text.info("first");
    text.fatal("second");
    closeSync(file);
    expect(readFileSync(path, "utf8")).to.match(/^\{.*"first"\}\n\{.*"second"\}\n$/);
  });

  it("drops messages if the disk is full", function () {
    // Only Linux has this file. Every write to it fails as if the disk were full.
    if (!existsSync("/dev/full")) return this.skip();
    const file = openSync("/dev/full", "w");
    const text = pino({}, textLog(file));
    text.info("first");
    text.fatal("second");
    closeSync(file);
  });
});
