import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { inRoot } from "./paths.ts";

const folder = inRoot("packages", "core", "src", "protocols", "lessons");

/** Each lesson is PBFT on one page with a small change (packages/core/src/protocols/lessons/README.md). */
export function lessons(): { name: string; change: string; source: string }[] {
  const whole = readFileSync(path.join(folder, "..", "one-file", "pbft.ts"), "utf8");
  return readdirSync(folder)
    .filter((file) => file.endsWith(".diff") && !file.startsWith("."))
    .map((file) => {
      const change = readFileSync(path.join(folder, file), "utf8");
      const [title, ...places] = change.trimEnd().split("\n\n");
      const heading = `/**\n * ${title}: a lesson that is broken on purpose, at the comment "Flaw". The other comments describe the whole PBFT.\n *\n`;
      const titled = whole.replace("/**\n", heading).replace(/title: ".*"/, `title: "${title}"`);
      return {
        name: path.basename(file, ".diff"),
        change,
        source: places.reduce((text, place) => changed(text, place, file), titled),
      };
    });
}

/** @param place lines that begin with a minus, a plus or a space */
function changed(source: string, place: string, file: string) {
  const without = (sign: string) =>
    place
      .split("\n")
      .flatMap((line) => (line.startsWith(sign) ? [] : `\n${line.slice(1)}`))
      .join("");
  const parts = source.split(`${without("+")}\n`);
  if (parts.length !== 2) throw new Error(`${file} no longer fits pbft.ts, which must have these lines once:${without("+")}`);
  return parts.join(`${without("-")}\n`);
}
