import { linkSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import { mountPointsIn, requireCopyable, requireOwnFolder, requireWipeable } from "../src/own-folder.ts";

describe("a node's folder with a link", () => {
  let dir: string;
  const at = (path = "") => join(dir, "cluster/replica-0/node", path);
  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), "bft-links-"));
    for (const folder of [at("config"), at("data"), join(dir, "outside/node")]) mkdirSync(folder, { recursive: true });
    writeFileSync(at("config/key"), "");
  });
  afterEach(() => rmSync(dir, { recursive: true }));

  function refused(): string {
    const guards = {
      wipe: () => requireWipeable(at(), ["config", "data/vote"], false),
      edit: () => requireWipeable(at(), ["config", "data/vote"], true),
      twin: () => requireCopyable(at()),
    };
    const names = Object.entries(guards).flatMap(([name, guard]) => {
      try {
        requireOwnFolder(join(dir, "cluster"), at());
        guard();
        return [];
      } catch (error) {
        expect(error).to.have.property("code", "refused");
        return name;
      }
    });
    return names.join(" ");
  }

  for (const [link, target, wanted] of [
    ["..", "/outside", "wipe edit twin"],
    [".", "/outside", "wipe edit twin"],
    ["data", "/outside", "wipe edit twin"],
    ["config", "data", "wipe edit"],
    ["config", "/outside", "edit twin"],
    ["data/vote", "/outside/missing", "edit twin"],
    ["data/blocks", "/outside", "twin"],
    ["config/same", "/cluster/replica-0/node/config/key", "twin"],
    ["config/same", "../../node/config/key", "twin"],
    ["config/same", "key", ""],
  ] as const)
    it(`from ${link} to ${target} refuses: ${wanted || "nothing"}`, () => {
      rmSync(at(link), { recursive: true, force: true });
      symlinkSync(target.startsWith("/") ? dir + target : target, at(link));
      expect(refused()).to.equal(wanted);
    });

  it("refuses to edit a file that has another name", () => {
    linkSync(at("config/key"), join(dir, "outside/key"));
    expect(refused()).to.equal("edit");
  });

  it("knows mount points whose names have spaces", () => {
    expect(mountPointsIn("36 35 98:0 /a /my\\040disk rw - ext4 /dev/sda rw\n")).to.eql(["/my disk"]);
  });
});
