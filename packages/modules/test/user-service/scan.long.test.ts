import { MerkleStore } from "@bft/core";
import { expect } from "chai";
import { build } from "../../src/user-service/build.ts";
import { UserService, WHOLE_SCANS } from "../../src/user-service/user-service.ts";
import { Folder } from "./support/folder.ts";
import { run } from "./support/service.ts";

describe("store.scan() in a service", () => {
  const folder = new Folder();
  after(() => folder.remove());

  it("returns every entry, except in code that an earlier release has built", async () => {
    const { code } = await build(folder.write("count.js", "export default (store) => store.scan().length;"));
    const store = new MerkleStore();
    for (let i = 0; i < 10_001; i++) store.put(String(i), "");
    const countWith = (built: string) => run(new UserService({ code: built, defaultName: "count" }), "", store).value;
    expect([code, code.replace(WHOLE_SCANS, "")].map(countWith)).to.deep.equal(["10001", "10000"]);
  });
});
