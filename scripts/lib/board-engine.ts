import path from "node:path";
import { lessons } from "./lessons.ts";
import { inRoot } from "./paths.ts";

/** The levels that are no lessons, and whose files also have their repairs. */
const PUBLISHED = ["dbft", "zyzzyva"];

/**
 * Builds the code that plays the board's runs, with the protocols of all levels. The page runs it in a worker.
 * It needs the protocols in the bundle.
 */
export async function bundleEngine(): Promise<{ script: string; files: string[] }> {
  const { build } = await import("esbuild");
  const play = inRoot("packages", "play");
  const moduleOf = (name: string) => JSON.stringify(inRoot("packages", "cli", "bundle", "protocols", `${name}.js`));
  const names = ["pbft", ...lessons().map(({ name }) => name), ...PUBLISHED];
  const repaired = PUBLISHED.map((name) => `"./${name}-repaired.ts": level${names.indexOf(name)}.protocol(true)`);
  const contents = [
    'import { serve } from "./src/board/worker.ts";',
    ...names.map((name, index) => `import * as level${index} from ${moduleOf(name)};`),
    `serve({ ${[...names.map((name, index) => `"./${name}.ts": level${index}.default`), ...repaired].join(", ")} });`,
  ].join("\n");
  const { metafile, outputFiles } = await build({
    stdin: { contents, resolveDir: play },
    bundle: true,
    write: false,
    metafile: true,
    absWorkingDir: play,
    format: "esm",
    target: "es2022",
    legalComments: "none",
  });
  const files = Object.keys(metafile.inputs).filter((file) => file.includes("node_modules"));
  return { script: outputFiles[0]?.text ?? "", files: files.map((file) => path.join(play, file)) };
}
