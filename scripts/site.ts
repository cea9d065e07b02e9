// `npm run site` builds the website into build/site, and `npm run site -- dev` shows it. Further words go to VitePress.
import { cpSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { buildProgram } from "./build.ts";
import { run } from "./lib/child.ts";
import { installIn } from "./lib/install.ts";
import { inRoot } from "./lib/paths.ts";
import { runMain, UserError } from "./lib/say.ts";
import { sitePages } from "./site/pages.ts";

const site = inRoot("site");
/** `srcDir` in site/.vitepress/config.mjs. */
const source = path.join(site, "build");

async function writeSource() {
  rmSync(source, { recursive: true, force: true });
  for (const [file, text] of await sitePages()) {
    mkdirSync(path.dirname(path.join(source, file)), { recursive: true });
    writeFileSync(path.join(source, file), text);
  }
  // VitePress copies this folder as it is.
  const files = path.join(source, "public");
  // An example's README is one of the pages.
  const filter = (file: string) => !file.endsWith(".md");
  for (const folder of [source, files])
    cpSync(inRoot("docs", "examples"), path.join(folder, "docs", "examples"), { recursive: true, filter });
  cpSync(inRoot("packages", "cli", "bundle", "play.html"), path.join(files, "play.html"));
  const packing = await run("npm", ["pack", "--ignore-scripts", "--silent", "--pack-destination", files], { capture: true });
  if (packing.code !== 0) throw new UserError(`npm could not pack bft:\n${packing.output}`);
}

await runMain(async () => {
  const [command = "build", ...options] = process.argv.slice(2);
  await buildProgram();
  await installIn(site, ["--ignore-workspace"]);
  await writeSource();
  const vitepress = path.join(site, "node_modules", "vitepress", "bin", "vitepress.js");
  return (await run(process.execPath, [vitepress, command, site, ...options])).code;
});
