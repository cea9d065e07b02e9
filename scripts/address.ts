// `npm run format` writes the address of the repository into the docs. It comes from `repository` in package.json, and can be empty.
import { readFileSync, writeFileSync } from "node:fs";
import { inRoot } from "./lib/paths.ts";

const { name, version, repository }: { name: string; version: string; repository: string } = JSON.parse(
  readFileSync(inRoot("package.json"), "utf8"),
);

export const address = repository;
/** `npm pack` writes this file. */
export const packageFile = `${name}-${version}.tgz`;

export const fence = "```";

/** For each page, the text between the two comments `address`. */
const texts = {
  "README.md":
    address === ""
      ? "The repository has no public address yet. Whoever has a clone can copy it, or pass on the file that `npm pack` writes in it."
      : `${fence}\ngit clone ${address} bft\ncd bft\n./bft up\n${fence}`,
  "docs/clusters/clients.md": [
    `${fence}sh`,
    ...(address === "" ? [] : [`npm install git+${address}    # npm 12 also needs --allow-git=root`]),
    `npm install ./${packageFile}    # ${address === "" ? "" : "or "}the file that npm pack writes in a clone`,
    "npx bft up                         # in a second terminal",
    fence,
  ].join("\n"),
};

/** Returns the pages that have another address, with the text that they should have. */
export function wrongAddresses() {
  return Object.entries(texts).flatMap(([file, text]) => {
    const now = readFileSync(inRoot(file), "utf8");
    const then = now.replace(/(<!-- address -->\n).*?(<!-- \/address -->)/s, (_, before, after) => `${before}${text}\n${after}`);
    return now === then ? [] : [{ file, text: then }];
  });
}

if (import.meta.main) for (const { file, text } of wrongAddresses()) writeFileSync(inRoot(file), text);
