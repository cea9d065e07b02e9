import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import type { CheckReport } from "../support/check-report.ts";
import { Lab } from "../support/lab.ts";

const ALL = [0, 1, 2, 3];

describe("bft check after the disks have lost acknowledged writes", () => {
  let lab: Lab;
  beforeEach(async () => {
    lab = await Lab.open();
    await lab.up();
  });
  afterEach(() => lab.close());

  const folderOf = (id: number) => join(lab.cluster, `replica-${id}`);

  /** Writes three times. Then these folders go back to the time after the first write. */
  async function goBack(folders: readonly string[]): Promise<void> {
    await lab.converge(ALL, (await lab.submit("set x 1")).seq);
    await lab.down();
    for (const [index, folder] of folders.entries()) cpSync(folder, join(lab.dir, `old-${index}`), { recursive: true });
    await lab.up();
    for (const value of [2, 3]) await lab.ok("submit", `set x ${value}`, "--timeout", "60s");
    await lab.down();
    for (const [index, folder] of folders.entries()) {
      rmSync(folder, { recursive: true });
      cpSync(join(lab.dir, `old-${index}`), folder, { recursive: true });
    }
    await lab.up();
  }

  async function durability() {
    const { code, stdout } = await lab.run("check", "--json", "--within", "2s");
    return { code, ...(JSON.parse(stdout) as CheckReport).checks.find(({ name }) => name === "durability") };
  }

  it("finds that all logs have gone back, and can't know it while a replica is down", async () => {
    await goBack(ALL.map((id) => lab.logFolder(id)));
    expect(await durability()).to.deep.include({ code: 1, verdict: "violated", seq: 2, replicas: [] });
    await lab.kill(3);
    expect(await durability()).to.include({ code: 2, verdict: "unknown" });
  });

  it("finds it if the traces have gone back too, even after later writes and a change of the members", async () => {
    await goBack(ALL.map(folderOf));
    await lab.ok("replace", "3");
    for (const value of [1, 2, 3]) await lab.submit(`set y ${value}`);
    expect(await durability()).to.include({ code: 1, verdict: "violated" });
  });

  it("finds that all disks are empty", async () => {
    await lab.ok("submit", "set x 1", "--timeout", "60s");
    await lab.down();
    for (const id of ALL) rmSync(folderOf(id), { recursive: true });
    await lab.run("up", "--detach");
    expect(await durability()).to.include({ code: 1, verdict: "violated", seq: 1 });
  });

  it("holds if only one log has gone back", async () => {
    await goBack([lab.logFolder(3)]);
    expect(await durability()).to.include({ verdict: "holds" });
  });
});
