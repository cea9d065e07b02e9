// `node scripts/keep-release.ts VERSION COMMIT` keeps the core of a release in test/releases/cores. The simulator runs
// liars under its rules, and continues under today's (packages/sim/test/releases).
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { gzipSync } from "node:zlib";
import { build } from "esbuild";
import { inRoot, root } from "./lib/paths.ts";
import { runMain, UserError } from "./lib/say.ts";

/** The places of the list of protocols, in all releases. */
const PROTOCOLS = ["protocols/index.ts", "protocols.ts"];
/** The same for the protocols that tolerate lies, and that `bft new protocol` copies. */
const MODULES = {
  page: ["protocols/one-file/pbft.ts", "pbft/pbft.js"],
  minimmit: ["protocols/one-file/minimmit.ts", "minimmit/minimmit.js"],
  simplex: ["protocols/one-file/simplex.ts"],
};

function entryIn(src: string) {
  const find = (places: readonly string[]) => places.find((place) => existsSync(path.join(src, place)));
  const modules = Object.entries(MODULES).filter(([, places]) => find(places) !== undefined);
  return [
    `export { addProtocol, protocolNamed } from "./${find(PROTOCOLS)}";`,
    ...modules.map(([name, places]) => `import ${name} from "./${find(places)}";`),
    `export const modules = { ${modules.map(([name]) => name).join(", ")} };`,
  ].join("\n");
}

await runMain(async () => {
  const [version, commit] = process.argv.slice(2);
  if (version === undefined || commit === undefined) throw new UserError("usage: node scripts/keep-release.ts VERSION COMMIT");
  const folder = mkdtempSync(path.join(tmpdir(), "bft-release-"));
  try {
    const archive = execFileSync("git", ["archive", `${commit}:packages/core/src`], { cwd: root, maxBuffer: 1 << 28 });
    execFileSync("tar", ["x", "-C", folder], { input: archive });
    const { outputFiles } = await build({
      stdin: { contents: entryIn(folder), resolveDir: folder },
      absWorkingDir: folder,
      bundle: true,
      format: "cjs",
      packages: "external",
      write: false,
    });
    const file = inRoot("test", "releases", "cores", `${version}.cjs.gz`);
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, gzipSync(outputFiles.map(({ text }) => text).join(""), { level: 9 }));
    console.log(`wrote ${path.relative(root, file)}`);
    return 0;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});
