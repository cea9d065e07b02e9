import { readFileSync } from "node:fs";
import path from "node:path";
import { filesIn, inRoot } from "./paths.ts";

/**
 * The table in a package's README lists its folders, and each may import only from the rows before it.
 * The row `*.ts` stands for the files outside the folders that have no row of their own.
 * @param name of a package
 * @returns the imports that break this order, and the folders that the table lacks
 */
export function wrongImports(name: string): string[] {
  const readme = readFileSync(inRoot("packages", name, "README.md"), "utf8");
  const [table = ""] = /^\| folder\b.*\n(?:\|.*\n)+/m.exec(readme) ?? [];
  const layers = Array.from(table.matchAll(/^\| `([\w.*-]+)` \|/gm), ([, folder]) => folder);
  const layerOf = (file: string) => {
    const top = file.split(path.sep)[0] ?? "";
    const isLoose = top.endsWith(".ts") && top !== "index.ts" && !layers.includes(top);
    return layers.indexOf(isLoose ? "*.ts" : top);
  };
  const source = inRoot("packages", name, "src");
  const files = filesIn(source).filter((file) => /\.tsx?$/.test(file) && file !== "index.ts");
  return files.flatMap((file) => {
    if (layerOf(file) < 0) return [`packages/${name}/README.md has no row for ${file}`];
    const imports = readFileSync(path.join(source, file), "utf8").matchAll(/(?: from |\bimport\()"(\.[^"]+)"/g);
    const targets = Array.from(imports, ([, target = ""]) => path.join(path.dirname(file), target));
    const later = targets.filter((target) => layerOf(target) < 0 || layerOf(target) > layerOf(file));
    return later.map((target) => `packages/${name}/src/${file} must not import ${target}; see packages/${name}/README.md`);
  });
}
