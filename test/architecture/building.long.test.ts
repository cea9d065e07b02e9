import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect } from "chai";
import { plainEnvironment } from "../support/environment.ts";
import { inProject } from "../support/project.ts";

describe("the build", () => {
  it("writes the same protocols if TMPDIR is in node_modules, where pnpm puts it for root", () => {
    const TMPDIR = mkdtempSync(inProject("node_modules", ".tmp-"));
    const code = 'process.stdout.write((await import("./scripts/lib/protocol-files.ts")).protocolFiles()["protocols/pbft.js"])';
    const options = { cwd: inProject(), env: { ...plainEnvironment(), TMPDIR }, encoding: "utf8" } as const;
    const { stdout, stderr } = spawnSync(process.execPath, ["--input-type=module", "--eval", code], options);
    rmSync(TMPDIR, { recursive: true });
    expect(stdout, stderr).to.equal(readFileSync(inProject("packages", "cli", "bundle", "protocols", "pbft.js"), "utf8"));
  });
});

describe("a clone", () => {
  let clone: string;
  beforeEach(() => {
    clone = realpathSync(mkdtempSync(path.join(tmpdir(), "bft-clone-")));
    for (const part of ["scripts", "package.json", "packages/cli/bin"])
      cpSync(inProject(part), path.join(clone, part), { recursive: true });
  });
  afterEach(() => rmSync(clone, { recursive: true }));

  const write = (file: string, text: string) => {
    mkdirSync(path.dirname(path.join(clone, file)), { recursive: true });
    writeFileSync(path.join(clone, file), text, { mode: 0o755 });
  };
  const node = (args: readonly string[], env = plainEnvironment()) =>
    spawnSync(process.execPath, args, { cwd: clone, env, encoding: "utf8" });

  describe("that was built", () => {
    const SOURCE = "packages/core/src/a.ts";
    const withSources = (code: string) =>
      node(["--input-type=module", "--eval", `import * as s from "./scripts/lib/sources.ts"; ${code}`]).stdout.trim();
    const state = () => withSources("console.log([s.isUntouched(), s.isBuiltFrom(s.stampOf())].join())");
    const writeAt = (seconds: number, text: string) => {
      write(SOURCE, text);
      utimesSync(path.join(clone, SOURCE), seconds, seconds);
    };
    beforeEach(() => {
      for (const file of ["packages/cli/oclif.manifest.json", "packages/cli/bundle/start.cjs", "node_modules/esbuild"])
        write(file, "");
      writeAt(1_000, "one");
      withSources("s.saveStamp(s.stampOf())");
    });

    it("notices a change that keeps the file's size and time", () => {
      expect(state()).to.equal("true,true");
      writeAt(1_000, "two");
      expect(state()).to.equal("false,false");
    });

    it("passes the quick check of each start only until a source is changed, added or deleted", () => {
      const isQuick = () => node(["--print", 'require("./scripts/lib/untouched.cjs").isProgramUntouched()']).stdout.trim();
      const changes = [
        () => writeAt(1_000, "two"),
        () => write("packages/core/src/b.ts", ""),
        () => rmSync(path.join(clone, SOURCE)),
      ];
      for (const change of changes) {
        withSources("s.saveStamp(s.stampOf()); s.confirmUntouched()");
        expect(isQuick()).to.equal("true");
        change();
        expect([isQuick(), withSources("console.log(s.confirmUntouched())")]).to.deep.equal(["false", "false"]);
      }
    });

    it("needs no build for a file whose time is in the future, but needs one after a deletion", () => {
      writeAt(4e9, "one");
      expect(state()).to.equal("false,true");
      rmSync(path.join(clone, SOURCE));
      expect(state()).to.equal("false,false");
    });
  });

  it("gives its tools the real path in PWD, even if the user has reached it through a link", () => {
    const code = 'await (await import("./scripts/lib/child.ts")).run("printenv", ["PWD"])';
    expect(node(["--input-type=module", "--eval", code], { ...plainEnvironment(), PWD: "/a/link" }).stdout).to.equal(
      `${clone}\n`,
    );
  });

  describe("whose install fails", () => {
    /** Only a stand-in for npm is on the PATH. */
    function install(printed: string, variables = {}) {
      write("bin/npm", `#!/bin/sh\n/usr/bin/env > variables\nprintf '${printed}'\nexit 7`);
      return node(["scripts/build.ts"], { PATH: path.join(clone, "bin"), ...variables })
        .stderr.trimEnd()
        .split("\n")
        .at(-1);
    }

    it("names the cause, and guesses none", () => {
      expect(install("npm error code ENOSPC")).to.match(/^error: pnpm@\S+ could not be installed, because the disk is full$/);
      expect(install("npm error code ENOTFOUND")).to.match(/cannot be reached; check the network$/);
      expect(install("npm warn ECONNRESET, trying again\\nnpm error odd")).to.match(/ended with code 7, after the lines above$/);
    });

    it("also understands the words of pnpm", () => {
      expect(install("HTTP status client error (401 Unauthorized)")).to.match(/refuses you; check your .npmrc$/);
      expect(install("HTTP status client error (404 Not Found)")).to.match(/lacks a package; check your .npmrc$/);
      expect(install("error sending request: client error (Connect)")).to.match(/cannot be reached; check the network$/);
    });

    it("has passed on the registry under the name that pnpm reads", () => {
      install("", { npm_config_registry: "r" });
      expect(readFileSync(path.join(clone, "variables"), "utf8")).to.match(/^pnpm_config_registry=r$/m);
    });

    it("has passed on npm's cache, but not --global or --dry-run", () => {
      install("", {
        npm_config_global: "true",
        NPM_CONFIG_DRY_RUN: "true",
        npm_config_location: "global",
        npm_config_cache: "c",
      });
      const settings = readFileSync(path.join(clone, "variables"), "utf8").match(/^npm_config_(?!fetch).*/gim);
      expect(settings).to.deep.equal(["npm_config_cache=c"]);
    });
  });
});
