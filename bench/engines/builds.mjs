// @ts-check
// Builds and lints an adapter with one version of its engine, in build/engines.
import { hash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { textsIn } from "../../scripts/lib/adapters.ts";
import { run } from "../../scripts/lib/child.ts";
import { inRoot } from "../../scripts/lib/paths.ts";
import { codeOf, say, UserError } from "../../scripts/lib/say.ts";

/** @typedef {import("../../scripts/lib/adapters.ts").Engine} Engine */

const env = { ...process.env, CARGO_TARGET_DIR: path.resolve(process.env.CARGO_TARGET_DIR || inRoot("build/engines/target")) };

/**
 * @param {string} cwd
 * @param {string} command
 * @param {...string} args
 */
async function mustRun(cwd, command, ...args) {
  const { code, output } = await run(command, args, { capture: true, cwd, env }).catch((error) => {
    throw codeOf(error) === "ENOENT" ? new UserError(`${command} is not on the PATH; install it, or name another engine`) : error;
  });
  if (code !== 0) throw new UserError(`${[command, ...args].join(" ")} failed in ${cwd}:\n${output}`);
  return output;
}

/**
 * @param {string} folder
 * @param {[file: string, text: string][]} texts
 */
function writeSources(folder, texts) {
  mkdirSync(folder, { recursive: true });
  for (const old of readdirSync(folder)) if (old !== ".bft-sim") rmSync(path.join(folder, old), { recursive: true });
  for (const [file, text] of texts) {
    mkdirSync(path.dirname(path.join(folder, file)), { recursive: true });
    writeFileSync(path.join(folder, file), text);
  }
}

/** This file has the digest of the sources from which the program in its folder was built. */
const STAMP = ".built-from";

/**
 * Returns the folder with the program `replica`. Transcripts of earlier searches stay there.
 * @param {Engine} engine
 * @param {string} version
 */
export async function buildEngine(engine, version) {
  const folder = inRoot("build", "engines", engine.folder, version);
  const source = inRoot("adapters", engine.folder);
  const texts = Object.entries({ ...textsIn(source), ...textsIn(path.join(source, "versions", version)) });
  const digest = hash("sha256", JSON.stringify(texts.filter(([file]) => !/\.(md|txt)$/.test(file))));
  const stamp = path.join(folder, STAMP);
  if (existsSync(stamp) && existsSync(path.join(folder, "replica")) && readFileSync(stamp, "utf8") === digest) return folder;
  say(`building ${engine.name} ${version} ...`);
  writeSources(folder, texts);
  // All other modules keep their pinned versions, so only the engine differs.
  const isOtherGo = engine.language === "go" && version !== engine.version;
  if (isOtherGo) await mustRun(folder, "go", "mod", "edit", `-replace=${engine.package}=${engine.package}@${version}`);
  await mustRun(folder, "sh", "build.sh", ...(isOtherGo ? ["-mod=mod"] : []));
  writeFileSync(stamp, digest);
  return folder;
}

/**
 * Clippy links nothing, so it needs no C library. These settings replace the scripts that would build the two slowest.
 * Each begins with the `links` name of a crate. If that name changes, Cargo ignores the setting and builds the library.
 */
const WITHOUT_C_LIBRARIES = [
  "zstd.rustc-link-lib=[]",
  'aws_lc_0_48_0.rustc-cfg=["universal", "aws_lc_has_native_private_seed"]',
  'aws_lc_0_48_0.include=""',
  'aws_lc_0_48_0.libcrypto=""',
];

/**
 * Builds no program, and compiles the dependencies without optimization, because CI begins with empty caches.
 * @param {Engine} engine
 */
export async function lint(engine) {
  const folder = inRoot("build", "engines", engine.folder, "lint");
  writeSources(folder, Object.entries(textsIn(inRoot("adapters", engine.folder))));
  if (engine.language === "rust") {
    await mustRun(folder, "cargo", "fmt", "--check");
    const host = /^host: (\S+)/m.exec(await mustRun(folder, "rustc", "--version", "--verbose"))?.[1];
    const settings = ["profile.dev.debug=false", ...WITHOUT_C_LIBRARIES.map((setting) => `target.${host}.${setting}`)];
    await mustRun(
      folder,
      "cargo",
      "clippy",
      "--locked",
      ...settings.flatMap((each) => ["--config", each]),
      "--",
      "-D",
      "warnings",
    );
    return;
  }
  const unformatted = await mustRun(folder, "gofmt", "-l", ".");
  if (unformatted !== "") throw new UserError(`run gofmt -w on these files in adapters/${engine.folder}:\n${unformatted}`);
  await mustRun(folder, "go", "vet", "-gcflags=all=-N -l -dwarf=false", ".");
}
