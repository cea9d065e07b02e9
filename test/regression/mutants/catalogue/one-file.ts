import { readFileSync } from "node:fs";
import { inProject } from "../../../support/project.ts";
import type { Edit, Mutant, OneFileProtocol } from "../mutant.ts";

type Bug = Omit<Mutant, "protocol" | "breaks" | "edits"> & Edit;

/** Reads the bugs in `<of>.json`. Their names begin with `of`. */
function bugsIn(protocol: OneFileProtocol, of: string = protocol): readonly Mutant[] {
  const bugs = JSON.parse(
    readFileSync(inProject("test", "regression", "mutants", "catalogue", `${of}.json`), "utf8"),
  ) as readonly Bug[];
  return bugs.map(({ find, replace, ...bug }) => ({
    ...bug,
    name: `${of}-${bug.name}`,
    protocol,
    isBlind: true,
    breaks: {},
    edits: [{ find, replace }],
  }));
}

/** Bugs in protocols that consist of one file. */
export const ONE_FILE: readonly Mutant[] = [
  ...bugsIn("hotstuff"),
  ...bugsIn("tendermint"),
  ...bugsIn("./pbft.js", "pbft-page"),
  ...bugsIn("./minimmit.js", "minimmit"),
];
