// `npm run reference` writes the pages of docs/reference that come from the code. A test fails if one is outdated.
import { readFileSync, writeFileSync } from "node:fs";
import { posix } from "node:path";
import { buildProgram } from "./build.ts";
import { importSource, inRoot } from "./lib/paths.ts";
import { runMain } from "./lib/say.ts";
import { commandsPage } from "./reference/commands.ts";
import { liesPage, reasonsPage, withCheckersTable, withMetricsTable } from "./reference/lists.ts";
import { withPassTables } from "./reference/passes.ts";
import { typesPage } from "./reference/types.ts";

const NOTICE = "<!-- `npm run reference` writes this page from the code. Don't edit it. -->";

/** @param page within docs */
const link = (text: string, page: string | undefined = "") => `[${text}](${posix.relative("reference", page)})`;

/** Returns the text of each generated page, by its path in the repository. */
export async function referencePages() {
  const { PAGES: pages } = await importSource("basics/src/manual.ts");
  const texts = {
    commands: commandsPage(),
    lies: await liesPage(),
    refused: await reasonsPage(),
    "protocol-types": typesPage("protocol", "protocols", link("the tutorial", pages["tutorial-protocol"])),
    "lie-types": typesPage("lie", "lies", link("the page on lies", pages.faults)),
    "service-types": typesPage("service", "services", link("the page on services", pages.services)),
    "node-types": typesPage("node", "nodes", link("the page on your own node", pages["node-files"])),
    "client-types": typesPage("client", "clients", link("the page on the client", pages.clients)),
  };
  const generated = new Map(
    Object.entries(texts).map(([name, text]) => [`docs/${pages[name]}`, `${text.trimEnd()}\n\n${NOTICE}\n`]),
  );
  const passes = `docs/${pages.passes}`;
  generated.set(passes, withPassTables(readFileSync(inRoot(passes), "utf8")));
  const metrics = `docs/${pages.metrics}`;
  generated.set(metrics, await withMetricsTable(readFileSync(inRoot(metrics), "utf8")));
  const checkers = `docs/${pages.checkers}`;
  return generated.set(checkers, await withCheckersTable(readFileSync(inRoot(checkers), "utf8")));
}

if (import.meta.main) {
  await runMain(async () => {
    await buildProgram();
    for (const [file, text] of await referencePages()) writeFileSync(inRoot(file), text);
    return 0;
  });
}
