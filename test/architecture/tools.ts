import { execFile } from "node:child_process";
import { cp, mkdir, mkdtemp, realpath, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { inProject } from "../support/project.ts";

const packages = ["core", "basics", "net", "modules", "replica", "nodes", "observe", "lies", "sim", "cluster", "testing", "cli"];

/** Source files by their path in the project. */
export type Sources = ReadonlyMap<string, string>;

/** A problem that a tool found. `rule` is the linter's rule or the compiler's error code. */
export interface Finding {
  readonly file: string;
  readonly rule: string;
  readonly message: string;
}

/** Runs a tool and returns its output. Ignores the exit code, because the tool is expected to find problems. */
function outputOf(tool: string, args: readonly string[], cwd: string): Promise<string> {
  return new Promise((resolve) => {
    execFile(process.execPath, [inProject("node_modules", tool), ...args], { cwd, maxBuffer: 2 ** 26 }, (_, stdout) =>
      resolve(stdout),
    );
  });
}

/** Calls `use` with a temporary copy of the project that has its configuration and manifests, but only these source files. */
async function inCopy<T>(sources: Sources, use: (dir: string) => Promise<T>): Promise<T> {
  const dir = await realpath(await mkdtemp(path.join(tmpdir(), "bft-architecture-")));
  try {
    const manifests = packages.map((name) => `packages/${name}/package.json`);
    for (const file of [
      "biome.json",
      "package.json",
      "tsconfig.base.json",
      "packages/core/tsconfig.json",
      "scripts/lint",
      ...manifests,
    ]) {
      await cp(inProject(file), path.join(dir, file), { recursive: true });
    }
    for (const modules of ["node_modules", ...packages.map((name) => `packages/${name}/node_modules`)]) {
      await symlink(inProject(modules), path.join(dir, modules), "junction");
    }
    for (const [file, source] of sources) {
      await mkdir(path.dirname(path.join(dir, file)), { recursive: true });
      await writeFile(path.join(dir, file), source);
    }
    return await use(dir);
  } finally {
    await rm(dir, { recursive: true, force: true });
  }
}

interface BiomeReport {
  readonly diagnostics: readonly {
    readonly category: string;
    readonly message: string;
    readonly location: { readonly path: string };
  }[];
}

export function lint(sources: Sources): Promise<readonly Finding[]> {
  return inCopy(sources, async (dir) => {
    const args = ["lint", "--reporter=json", "--max-diagnostics=none", "packages"];
    const report = JSON.parse(await outputOf("@biomejs/biome/bin/biome", args, dir)) as BiomeReport;
    return report.diagnostics.map(({ category, message, location }) => ({
      file: location.path,
      rule: category.slice(category.lastIndexOf("/") + 1),
      message,
    }));
  });
}

/** Compiles these source files as a part of packages/core. */
export function compile(sources: Sources): Promise<readonly Finding[]> {
  return inCopy(sources, async (dir) => {
    const output = await outputOf("typescript/bin/tsc", ["--noEmit", "--pretty", "false", "-p", "packages/core"], dir);
    return [...output.matchAll(/^(\S+)\(\d+,\d+\): error (TS\d+): (.*)$/gm)].map(([, file = "", rule = "", message = ""]) => ({
      file,
      rule,
      message,
    }));
  });
}
