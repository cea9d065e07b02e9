import { existsSync, readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect } from "chai";
import { inProject } from "../support/project.ts";

const bundle = inProject("packages", "cli", "bundle");
/** Error messages and imports identify libraries even in minified code. */
const LARGE = {
  bundler: /\bfrom\s*"esbuild"/,
  parser: /Assigning to rvalue/,
  plots: /Unrecognized signal name/,
  "PNG renderer": /resvg_new/,
};

/** Returns a file and all files that it imports. With `dynamic`, this includes files that it loads with `import()`. */
function loadedBy(file: string, dynamic: boolean, seen = new Set<string>()): ReadonlySet<string> {
  if (seen.has(file) || !existsSync(file)) return seen;
  seen.add(file);
  const pattern = dynamic ? /(?:\bfrom|\bimport)\s*\(?\s*"(\.[^"]+)"/g : /(?:\bfrom|\bimport)\s*"(\.[^"]+)"/g;
  for (const [, name = ""] of readFileSync(file, "utf8").matchAll(pattern))
    loadedBy(path.resolve(path.dirname(file), name), dynamic, seen);
  return seen;
}

/** Returns which of the large libraries these files contain. */
function largeLibrariesIn(files: ReadonlySet<string>): readonly string[] {
  const texts = [...files].map((file) => readFileSync(file, "utf8"));
  return Object.entries(LARGE).flatMap(([name, sign]) => (texts.some((text) => sign.test(text)) ? name : []));
}

describe("large libraries", () => {
  const commands = readdirSync(path.join(bundle, "commands"), { recursive: true, encoding: "utf8" }).filter((file) =>
    file.endsWith(".js"),
  );

  for (const file of [
    "start.cjs",
    "main.js",
    "replica-main.cjs",
    "replica.cjs",
    ...commands.map((command) => `commands/${command}`),
  ])
    it(`are not loaded when ${file} starts`, () => {
      expect(largeLibrariesIn(loadedBy(path.join(bundle, file), false))).to.deep.equal([]);
    });

  it("can be loaded on demand", () => {
    const onDemand = (command: string) => largeLibrariesIn(loadedBy(path.join(bundle, "commands", command), true));
    expect(onDemand("up.js")).to.include.members(["bundler", "parser"]);
    expect(onDemand("bench.js")).to.include.members(["plots", "PNG renderer"]);
  });
});

describe("the simulator and the search", () => {
  /** Their sources in a file of the bundle, and in the files that it can load later. */
  function sourcesIn(file: string): readonly string[] {
    return [...loadedBy(path.join(bundle, file), true)]
      .flatMap((each): string[] => JSON.parse(readFileSync(`${each}.map`, "utf8")).sources)
      .filter((source) => /\/(sim|search)\/src\//.test(source));
  }

  // `bft up` starts replica-main.cjs, which can require the other CommonJS files. `bft run` is a replica itself.
  const commonJs = readdirSync(bundle).filter((file) => file.endsWith(".cjs"));
  for (const file of [...commonJs, "commands/run.js"])
    it(`are not loaded by a replica through ${file}, even if it lies`, () => {
      expect(sourcesIn(file)).to.deep.equal([]);
    });

  it("are loaded by the threads of bft sim explore", () => {
    expect(sourcesIn("search-worker.js").join()).to.include("/sim/src/").and.include("/search/src/");
  });
});
