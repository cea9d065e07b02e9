import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CliError } from "@bft/basics/cli-error";
import { expect } from "chai";
import { loadExperiment, reopenStore } from "../../src/experiment/store.ts";

describe("An experiment's file", () => {
  const folder = mkdtempSync(join(tmpdir(), "bft-experiment-"));
  after(() => rmSync(folder, { recursive: true }));

  it("has each of its problems reported once", () => {
    const file = join(folder, "geo.yaml");
    writeFileSync(file, "name: geo\nreplicas: four\nload: { clients: 0 }\n");
    const reported: string[] = [];
    const load = () => loadExperiment(file, "1", (problem) => reported.push(problem));
    expect(load).to.throw(/not a valid experiment: 2 problems; docs/);
    expect(reported).to.have.length(2);
    expect(reported[0]).to.match(/geo\.yaml:2:11: expected the number of replicas/);
  });

  it("is not the folder with its results", () => {
    writeFileSync(join(folder, "manifest.json"), "{}");
    expect(() => loadExperiment(folder, "1", () => undefined)).to.throw(CliError, /has the results .*: bft experiment verify /);
    expect(() => loadExperiment(`${folder}/gone.yaml`, "1", () => undefined)).to.throw(
      CliError,
      "cannot be read: there is no such file",
    );
  });

  it("names a file with a lie that does not exist", () => {
    const file = join(folder, "lie.yaml");
    writeFileSync(file, "name: lie\nreplicas: 4\nload: { clients: 1 }\nfaults: { lie: byzantine 0 ./no-lie.js @1s }\n");
    const load = () => loadExperiment(file, "1", () => undefined);
    expect(load).to.throw(CliError, /lie\.yaml: there is no file \.\/no-lie\.js/);
  });

  it("cannot be repeated without the user's own modules, and says so", () => {
    const sources = { version: "1", source: "", files: {}, modules: { "./not-here.js": "" } };
    expect(() => reopenStore("geo", sources)).to.throw("geo was made with ./not-here.js, which is not here");
  });
});
